package io.quorate.system.failures;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a node whose disk is 80 % full refuses writes, or cannot take a backup or give
 * rows to a new node. A real node fills an ext4 file system of 3 GiB to 80 %. Then its rows are
 * overwritten three times in 20 minutes. {@code -Dquorate.disk.minutes} shortens the run, at the
 * same rate of writes.
 */
@Tag("manual")
class NearlyFullDiskTest {
  private static final long DISK_BYTES = 3L << 30;
  private static final int VALUE_BYTES = 8_000;
  private static final int MINUTES = Integer.getInteger("quorate.disk.minutes", 20);
  private static final int OVERWRITE_SECONDS = 400;
  private static final int MOST_IN_FLIGHT = 64;

  @TempDir Path directory;
  private @Nullable LoopDisk mounted;
  private final Semaphore inFlight = new Semaphore(MOST_IN_FLIGHT);
  private final AtomicReference<@Nullable Throwable> refusal = new AtomicReference<>();

  /** The number of writes to each row so far. */
  private final List<Integer> versions = new ArrayList<>();

  @AfterEach
  void unmount() throws IOException {
    if (mounted != null) {
      mounted.close();
    }
  }

  @Test
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void aNodeAtEightyPercentTakesOverwritesABackupAndANewNode() throws Exception {
    mounted = LoopDisk.mount(directory, DISK_BYTES);
    Path disk = mounted.path();
    FileStore store = Files.getFileStore(disk);
    try (TestCluster cluster = new TestCluster(directory).forked()) {
      String both = "shards: 2\nmemtable_bytes: 33554432\nseeds: [" + cluster.address(1) + "]";
      cluster.with(both).start(1, "data_directory: " + disk.resolve("data"));
      try (CqlSession session = cluster.driver().build()) {
        session.execute(
            "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
                + " 'replication_factor': 1}");
        session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v blob)");
        PreparedStatement insert = session.prepare("INSERT INTO app.t (k, v) VALUES (?, ?)");
        // A running compaction takes space for a while, so the load goes on after each one.
        while (usedShare(store) < 0.8) {
          while (versions.size() % 64 != 63 || usedShare(store) < 0.8) {
            versions.add(0);
            write(session, insert, versions.size() - 1);
          }
          Thread.sleep(5_000);
        }
        overwrite(cluster, session, insert, store);
        assertThat(cluster.tool(0, "info")).contains("no problems");

        cluster.start(2);
        cluster.awaitSettled();
        PreparedStatement select = session.prepare("SELECT v FROM app.t WHERE k = ?");
        for (int key = 0; key < versions.size(); key += 37) {
          assertThat(session.execute(select.bind(key)).one().getByteBuffer(0))
              .isEqualTo(value(key));
        }
        System.out.println(cluster.tool(0, "status"));
      }
    }
  }

  private void overwrite(
      TestCluster cluster, CqlSession session, PreparedStatement insert, FileStore store)
      throws Exception {
    int rows = versions.size();
    double liveBytes = (double) rows * VALUE_BYTES;
    double compactedBefore = metric(cluster, "quorate_compactions_written_bytes_total");
    System.out.printf("%.0f MB of live rows; %.3f in use%n", liveBytes / 1e6, usedShare(store));
    Random random = new Random(1);
    CompletableFuture<String> backup = null;
    double mostShare = 0;
    double leastShare = 1;
    long mostBytes = 0;
    long writes = 0;
    long beginNanos = System.nanoTime();
    for (int tenths = 1; tenths <= MINUTES * 600; tenths++) {
      for (; writes < (long) rows * tenths / (10 * OVERWRITE_SECONDS); writes++) {
        write(session, insert, random.nextInt(rows));
      }
      TimeUnit.NANOSECONDS.sleep(beginNanos + tenths * 100_000_000L - System.nanoTime());
      mostShare = Math.max(mostShare, usedShare(store));
      leastShare = Math.min(leastShare, usedShare(store));
      mostBytes = Math.max(mostBytes, sstableBytes());
      if (tenths == MINUTES * 300) {
        backup = CompletableFuture.supplyAsync(() -> cluster.tool(0, "backup", "full"));
      }
      if (tenths % 300 == 0) {
        System.out.printf(
            "%4d s: %.3f in use, at most %.3f%n", tenths / 10, usedShare(store), mostShare);
      }
    }
    inFlight.acquire(MOST_IN_FLIGHT);
    double compacted = metric(cluster, "quorate_compactions_written_bytes_total") - compactedBefore;
    System.out.printf(
        "%d writes; %.3f to %.3f of the disk in use; SSTables at most %.2f times the live rows;"
            + " write amplification %.1f%n",
        writes, leastShare, mostShare, mostBytes / liveBytes, 1 + compacted / writes / VALUE_BYTES);
    assertThat(refusal.get()).isNull();
    assertThat(backup.get()).contains("is complete");
    assertThat(mostBytes / liveBytes).isLessThan(1.5);
    assertThat(metric(cluster, "quorate_compactions_failed_total")).isZero();
  }

  private void write(CqlSession session, PreparedStatement insert, int key)
      throws InterruptedException {
    assertThat(refusal.get()).isNull();
    inFlight.acquire();
    versions.set(key, versions.get(key) + 1);
    session
        .executeAsync(insert.bind(key, value(key)))
        .whenComplete((_, failure) -> {
          refusal.compareAndSet(null, failure);
          inFlight.release();
        });
  }

  private ByteBuffer value(int key) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom((long) key << 32 | versions.get(key)).nextBytes(value);
    return ByteBuffer.wrap(value);
  }

  private static double usedShare(FileStore store) throws IOException {
    return 1 - (double) store.getUsableSpace() / store.getTotalSpace();
  }

  /** Includes the files that are being written. A file that was just deleted has the length 0. */
  private long sstableBytes() {
    long bytes = 0;
    for (var table : mounted.path().resolve("data/storage/tables").toFile().listFiles()) {
      for (var file : table.listFiles()) {
        bytes += file.length();
      }
    }
    return bytes;
  }

  private static double metric(TestCluster cluster, String name) throws IOException {
    try (var in =
        URI.create("http://" + cluster.address(1) + ":7080/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
          .findFirst()
          .orElseThrow();
    }
  }
}
