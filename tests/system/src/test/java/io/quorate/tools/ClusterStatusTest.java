package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, an administrator does not see which node is out of service, and why. */
class ClusterStatusTest {
  private static final String SUBNET = "127.0.69.";

  @TempDir Path directory;

  private TestServer start(int number) throws Exception {
    String seeds = "seeds: [" + SUBNET + "1, " + SUBNET + "2]\n";
    return new TestServer(directory, SUBNET + number, seeds);
  }

  private static void awaitStatus(TestServer node, String... expected) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> assertThat(node.tool(0, "status")).contains(expected));
  }

  @Test
  void drainedAndSilentNodesAreMarked() throws Exception {
    try (TestServer first = start(1)) {
      TestServer second = start(2);
      try {
        first.awaitReady();
        second.awaitReady();
        awaitStatus(first, "2 of 2 nodes up");
        writeWhileDown(first, second);
        String drained = "problems of " + SUBNET + "2:\n  this node was drained";
        // The drained node does not follow the state of the others, so the first one is asked.
        for (TestServer asked : new TestServer[] {first, second}) {
          awaitStatus(asked, "\nUN  " + SUBNET + "1 ", "\nDN  " + SUBNET + "2 ", drained);
        }
        assertThat(second.tool(0, "info")).contains("State               DRAINED\n", "drained");
        assertThat(second.tool(1, "enablebinary")).contains("serves clients after a restart");
      } finally {
        second.close();
      }
      awaitStatus(first, "\nUN   " + SUBNET + "1 ", "\nDN*  " + SUBNET + "2 ", "* does not answer");
    }
  }

  /** Drains a node, and deletes the hints for the writes that it misses. */
  private static void writeWhileDown(TestServer up, TestServer down) throws Exception {
    try (CqlSession session = up.connect()) {
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 2}");
      session.execute("CREATE TABLE app.t (k int PRIMARY KEY)");
      assertThat(down.tool(0, "drain")).isEqualTo("drained\n");
      awaitStatus(up, "1 of 2 nodes up");
      session.execute("INSERT INTO app.t (k) VALUES (1)");
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> up.tool(0, "info").contains("1 pending"));
      assertThat(up.tool(0, "truncatehints", SUBNET + "2")).isEqualTo("deleted 1 hint\n");
      assertThat(up.tool(0, "info")).contains("0 pending");
    }
  }
}
