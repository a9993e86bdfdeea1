package io.quorate.system.size;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.CheckupAnswers;
import io.quorate.admin.api.CheckupAnswers.Checkup;
import io.quorate.client.PreparedStatement;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.environment.real.Impairment;
import io.quorate.node.TestTimeout;
import io.quorate.node.config.Machine;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, memory that multiplies with the shards ends a large node during a fault. */
@Tag("soak")
class ManyShardsTest {
  private static final int SHARDS = 96;
  private static final List<String> INDEXED = List.of("ks.a", "ks.b");
  private static final int SSTABLES = 24;
  private static final int ROWS_PER_SSTABLE = 400;
  private static final int TAGS = 200;
  private static final int VALUE_BYTES = 128 << 10;

  /** Without limits, the writes during a fault would fill the heap. */
  private static final long WRITES_PER_FAULT = Machine.leastHeapBytes(SHARDS) / VALUE_BYTES;

  @TempDir Path directory;
  @AutoClose private ForkedNode large;
  @AutoClose private ForkedNode peer;
  @AutoClose private Session session;

  private final Semaphore inFlight = new Semaphore(4 * SHARDS);
  private final Set<Integer> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger failed = new AtomicInteger();
  private final byte[] value = new byte[VALUE_BYTES];
  private int nextKey;

  @Test
  void aNodeWithTheLeastHeapSurvivesIndexBuildsAHangingPeerAndAHangingDisk() throws Exception {
    Path impairment = directory.resolve("impairment");
    start(impairment);
    fillIndexedTables();
    report("filled");

    INDEXED.forEach(table -> session.execute("CREATE INDEX ON " + table + " (tags)"));
    TestTimeout.await()
        .until(() -> {
          load(SHARDS);
          return session.execute("SELECT * FROM system.\"IndexInfo\"").rows().size()
              == INDEXED.size();
        });
    report("index builds");

    peer.suspend(true);
    load(WRITES_PER_FAULT);
    assertThat(report("hanging peer")).as("failed requests").isPositive();
    peer.suspend(false);
    awaitBothReplicas();

    new Impairment(0, Set.of(), 30_000).write(impairment);
    TestTimeout.await().until(() -> large.output().contains("sync_ms 30000"));
    load(WRITES_PER_FAULT);
    assertThat(report("hanging disk")).as("failed requests").isPositive();
    Impairment.NONE.write(impairment);
    awaitBothReplicas();

    checkRows();
    assertThat(large.log())
        .doesNotContain("OutOfMemory", "OutOfDirectMemory", "a task failed", "may be too small");
    Checkup checkup = Clients.admin(large.address()).send(CheckupAnswers.CHECKUP);
    assertThat(checkup.sizes())
        .filteredOn(node -> node.shards() == SHARDS)
        .hasSize(1)
        .allMatch(node -> node.diskBytes() > 0)
        .allSatisfy(node -> assertThat(peakBytes()).isLessThan(node.neededMemoryBytes()));
  }

  private void start(Path impairment) throws IOException {
    Subnet subnet = Subnet.reserve();
    String settings = "seeds: " + subnet.address(1) + "\nwrite_request_timeout_ms: 5000\n";
    List<String> java =
        TestLauncher.java(
            "-XX:ActiveProcessorCount=" + SHARDS,
            "-Xmx" + Machine.leastHeapBytes(SHARDS),
            "-XX:-UseSerialGC",
            "-XX:+UseG1GC",
            "-XX:ParallelGCThreads=2",
            "-D" + Impairment.PROPERTY + "=" + impairment);
    // A cache that stays empty would hide other memory from the check of the peak.
    String own = "shards: " + SHARDS + "\nblock_cache_bytes: " + (64 << 20);
    large = new ForkedNode(directory, subnet.address(1), settings + own, java);
    large.awaitReady();
    peer = new ForkedNode(directory, subnet.address(2), settings, TestLauncher.java("-Xmx1g"));
    peer.awaitReady();
    session =
        Clients.builder()
            .contactPoint(large.address())
            .onlyContactPoints()
            .consistency(ConsistencyLevel.ONE)
            .build();
    session.execute(
        "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}");
    session.execute("CREATE TABLE ks.blobs (k int PRIMARY KEY, n int, v blob)");
  }

  /** Writes as many SSTables as the node has threads for index builds. */
  private void fillIndexedTables() {
    for (String table : INDEXED) {
      session.execute(
          "CREATE TABLE "
              + table
              + " (k int PRIMARY KEY, tags set<int>) WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'enabled': false}");
    }
    for (int file = 0; file < SSTABLES; file++) {
      for (String table : INDEXED) {
        PreparedStatement insert =
            session.prepare("INSERT INTO " + table + " (k, tags) VALUES (?, ?)");
        IntStream.range(file * ROWS_PER_SSTABLE, (file + 1) * ROWS_PER_SSTABLE)
            .mapToObj(
                k -> insert.bind(k, Set.copyOf(IntStream.range(k, k + TAGS).boxed().toList())))
            .map(
                row -> session.executeAsync(row.withConsistency(ConsistencyLevel.ALL).idempotent()))
            .toList()
            .forEach(CompletableFuture::join);
      }
      large.tool(0, "flush");
    }
  }

  /** Sends writes, and some reads, scans and conditional updates. */
  private void load(long writes) throws Exception {
    PreparedStatement insert = session.prepare("INSERT INTO ks.blobs (k, v) VALUES (?, ?)");
    for (int i = 0; i < writes; i++) {
      int key = nextKey++;
      send(insert.bind(key, ByteBuffer.wrap(value)), () -> acknowledged.add(key));
      if (key % 64 == 0) {
        send(Statement.of("SELECT * FROM ks.blobs WHERE k = " + key / 2), () -> {});
        send(Statement.of("SELECT * FROM ks.blobs LIMIT 20"), () -> {});
        send(
            Statement.of("UPDATE ks.blobs SET n = 1 WHERE k = " + ~key + " IF n = null"), () -> {});
      }
    }
    assertThat(large.process().isAlive()).as(large.log()).isTrue();
  }

  private void send(Statement statement, Runnable succeeded) throws InterruptedException {
    inFlight.acquire();
    session
        .executeAsync(statement)
        .whenComplete((page, failure) -> {
          if (failure == null) {
            succeeded.run();
          } else {
            if (failed.incrementAndGet() <= 3) {
              System.out.println("failed: " + failure);
            }
          }
          inFlight.release();
        });
  }

  /** Waits for all requests of a phase, and returns the number of failed ones. */
  private int report(String phase) throws IOException {
    TestTimeout.await().until(() -> inFlight.availablePermits() == 4 * SHARDS);
    System.out.printf(
        "%s: %d of %d writes acknowledged, %d requests failed, peak %d MiB resident%n",
        phase, acknowledged.size(), nextKey, failed.get(), peakBytes() >> 20);
    return failed.getAndSet(0);
  }

  private long peakBytes() throws IOException {
    String status = Files.readString(Path.of("/proc/" + large.process().pid() + "/status"));
    return Long.parseLong(status.replaceAll("(?s).*VmHWM:\\s+(\\d+).*", "$1")) << 10;
  }

  private void awaitBothReplicas() {
    TestTimeout.await()
        .ignoreExceptions()
        .untilAsserted(() -> keys("UPDATE ks.blobs SET n = 2 WHERE k = -1"));
  }

  private void checkRows() {
    assertThat(acknowledged).hasSizeGreaterThan(1_000);
    TestTimeout.await()
        .ignoreExceptions()
        .untilAsserted(() -> {
          assertThat(keys("SELECT k FROM ks.blobs").containsAll(acknowledged))
              .as("all acknowledged rows are there")
              .isTrue();
          for (String table : INDEXED) {
            assertThat(keys("SELECT k FROM " + table + " WHERE tags CONTAINS 1000")).hasSize(TAGS);
          }
        });
  }

  private Set<Integer> keys(String cql) {
    return session.execute(Statement.of(cql).withConsistency(ConsistencyLevel.ALL)).stream()
        .map(row -> row.getInt("k"))
        .collect(Collectors.toSet());
  }
}
