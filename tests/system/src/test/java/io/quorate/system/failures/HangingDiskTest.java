package io.quorate.system.failures;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateException;
import io.quorate.client.Session;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a node whose disk hangs looks healthy, and requests wait for it. A frozen file
 * system blocks the write before the sync, which the simulated disk does not.
 */
@Tag("soak")
class HangingDiskTest {
  private static final int ROWS = 60;

  @TempDir Path directory;

  @Test
  void theNodeIsNotReadyAndTheOthersAvoidIt() throws IOException {
    try (LoopDisk disk = LoopDisk.mount(directory, 2L << 30);
        TestCluster cluster = new TestCluster(directory)) {
      cluster.with("seeds: [" + cluster.address(1) + "]");
      cluster.start(1, "data_directory: " + disk.path().resolve("data")).start(2).start(3);
      cluster.awaitSettled();
      cluster.shell(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 3}; CREATE TABLE app.t (k int PRIMARY KEY, v int)");
      String hanging = cluster.address(1);
      try (Session second = cluster.connect(2);
          Session third = cluster.connect(3)) {
        update("healthy", List.of(second, third));
        disk.setFrozen(true);
        try {
          second.execute("UPDATE app.t SET v = 0 WHERE k = -1");
          TestTimeout.await().until(() -> !isReady(hanging));
          assertThat(Clients.tool(hanging, 0, "info")).contains("the disk is hanging");
          assertThat(Clients.tool(cluster.address(2), 0, "status")).containsIgnoringCase("slow");
          assertThat(update("one disk hangs", List.of(second, third))).as("failures").isZero();
        } finally {
          disk.setFrozen(false);
        }
        TestTimeout.await().until(() -> isReady(hanging));
        assertThat(Clients.tool(hanging, 0, "info")).doesNotContain("the disk is hanging");
      }
    }
  }

  private static boolean isReady(String address) {
    return Clients.admin(address).ask("GET", "/health/ready", Map.of()).isOk();
  }

  /** Sends conditional updates and transactions, and returns the number of those that fail. */
  private static int update(String phase, List<Session> sessions) {
    int failures = 0;
    for (String statement :
        List.of(
            "UPDATE app.t SET v = 1 WHERE k = %d IF v != -1",
            "BEGIN TRANSACTION UPDATE app.t SET v = 2 WHERE k = %1$d;"
                + " UPDATE app.t SET v = 2 WHERE k = 10%1$d; COMMIT TRANSACTION")) {
      int slow = 0;
      for (int key = 0; key < ROWS; key++) {
        long beganNanos = System.nanoTime();
        try {
          sessions.get(key % 2).execute(statement.formatted(key));
        } catch (QuorateException e) {
          System.out.println(e.getMessage());
          failures++;
        }
        slow += System.nanoTime() - beganNanos > 400_000_000 ? 1 : 0;
      }
      System.out.printf("%s: %d of %d took over 400 ms: %s%n", phase, slow, ROWS, statement);
    }
    return failures;
  }
}
