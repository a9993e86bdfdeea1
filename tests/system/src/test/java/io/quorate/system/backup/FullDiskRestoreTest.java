package io.quorate.system.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a restore needs room for each replica, or empties a table that it cannot fill.
 * Each of three nodes has an ext4 file system, which the rows fill to 70 %.
 */
@Tag("soak")
class FullDiskRestoreTest {
  private static final int VALUE_BYTES = 200_000;

  @TempDir Path directory;
  private final List<Path> disks = new ArrayList<>();

  private static boolean run(String script) throws Exception {
    return new ProcessBuilder("sh", "-c", script).start().waitFor() == 0;
  }

  private Path mount(int number) throws Exception {
    Path disk = Files.createDirectory(directory.resolve("disk" + number));
    String script = "truncate -s 600M @.img && mkfs.ext4 -q -m 0 @.img && mount -o loop @.img @";
    assumeTrue(run(script.replace("@", disk.toString())), "needs root, to mount a file system");
    disks.add(disk);
    return disk;
  }

  @AfterEach
  void unmount() throws Exception {
    for (Path disk : disks) {
      assertThat(run("umount -l " + disk)).isTrue();
    }
  }

  @Test
  void threeReplicasNeedRoomForOneCopy() throws Exception {
    try (TestCluster cluster = new TestCluster(directory).forked()) {
      // Unflushed canaries would keep up to 512 MiB of commit log, more than these disks can spare.
      cluster.with(
          "canary_interval: 0s\nmemtable_bytes: 16777216\ncommitlog_segment_bytes: 1048576\nseeds: ["
              + cluster.address(1)
              + "]");
      for (int number = 1; number <= 3; number++) {
        cluster.start(number, "data_directory: " + mount(number).resolve("data"));
      }
      cluster.awaitSettled();
      try (CqlSession session = cluster.driver().build()) {
        int rows = fill(session);
        cluster.tool(0, "backup", "monday");
        session.execute("DELETE FROM app.t WHERE k = 0");
        for (Path disk : disks) {
          FileStore store = Files.getFileStore(disk);
          assertThat((double) store.getUsableSpace() / store.getTotalSpace()).isLessThan(0.31);
        }

        cluster.tool(0, "restore", "monday", "--replace");
        assertRows(session, rows);

        // A snapshot keeps the present files, so their truncation would free nothing.
        cluster.tool(0, "snapshot", "-t", "kept");
        assertThat(cluster.tool(1, "restore", "monday", "--replace"))
            .containsIgnoringWhitespaces("No table was emptied");
        assertRows(session, rows);
      }
    }
  }

  /** Returns the number of rows. */
  private int fill(CqlSession session) throws IOException {
    session.execute(
        "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
    session.execute("CREATE TABLE app.t (k int PRIMARY KEY, v blob)");
    PreparedStatement insert = session.prepare("INSERT INTO app.t (k, v) VALUES (?, ?)");
    FileStore disk = Files.getFileStore(disks.getFirst());
    int rows = (int) ((disk.getUsableSpace() - 0.3 * disk.getTotalSpace()) / VALUE_BYTES);
    assertThat((long) rows * VALUE_BYTES).isGreaterThan(disk.getTotalSpace() / 2);
    for (int key = 0; key < rows; key++) {
      session.execute(insert.bind(key, value(key)).setConsistencyLevel(ConsistencyLevel.ALL));
    }
    return rows;
  }

  private static ByteBuffer value(int key) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(key).nextBytes(value);
    return ByteBuffer.wrap(value);
  }

  /** Each read asks one replica, so no other one hides a missing row. */
  private static void assertRows(CqlSession session, int rows) {
    PreparedStatement select = session.prepare("SELECT v FROM app.t WHERE k = ?");
    for (int key = 0; key < rows; key++) {
      assertThat(
              session
                  .execute(select.bind(key).setConsistencyLevel(ConsistencyLevel.ONE))
                  .one()
                  .getByteBuffer(0))
          .isEqualTo(value(key));
    }
  }
}
