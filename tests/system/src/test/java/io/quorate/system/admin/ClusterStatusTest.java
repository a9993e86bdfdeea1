package io.quorate.system.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import io.quorate.node.TestTimeout;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, an administrator does not see which node is out of service, and why. */
@Tag("soak")
class ClusterStatusTest {
  private static final Subnet SUBNET = Subnet.reserve();

  @TempDir Path directory;

  private InProcessNode start(int number) throws Exception {
    String seeds = TestCluster.settings(SUBNET, 2);
    return new InProcessNode(directory, SUBNET.address(number), seeds);
  }

  private static void awaitStatus(InProcessNode node, String... expected) {
    TestTimeout.await().untilAsserted(() -> assertThat(node.tool(0, "status")).contains(expected));
  }

  @Test
  void drainedAndSilentNodesAreMarked() throws Exception {
    try (InProcessNode first = start(1)) {
      InProcessNode second = start(2);
      try {
        first.awaitReady();
        second.awaitReady();
        awaitStatus(first, "2 of 2 nodes up");
        writeWhileDown(first, second);
        String drained = "problems of " + SUBNET.address(2) + ":\n  this node was drained";
        // The drained node does not follow the state of the others, so the first one is asked.
        for (InProcessNode asked : new InProcessNode[] {first, second}) {
          awaitStatus(
              asked,
              "\nUN  " + SUBNET.address(1) + " ",
              "\nDN  " + SUBNET.address(2) + " ",
              drained);
        }
        assertThat(second.tool(0, "info")).contains("State               DRAINED\n", "drained");
        assertThat(second.tool(1, "enablebinary")).contains("serves clients after a restart");
      } finally {
        second.close();
      }
      awaitStatus(
          first,
          "\nUN   " + SUBNET.address(1) + " ",
          "\nDN*  " + SUBNET.address(2) + " ",
          "* does not answer");
    }
  }

  /** Drains a node, and deletes the hints for the writes that it misses. */
  private static void writeWhileDown(InProcessNode up, InProcessNode down) throws Exception {
    try (CqlSession session = up.connect()) {
      session.execute(
          "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 2}");
      session.execute("CREATE TABLE app.t (k int PRIMARY KEY)");
      assertThat(down.tool(0, "drain")).isEqualTo("drained\n");
      awaitStatus(up, "1 of 2 nodes up");
      session.execute("INSERT INTO app.t (k) VALUES (1)");
      TestTimeout.await().until(() -> up.tool(0, "info").contains("1 pending"));
      assertThat(up.tool(0, "truncatehints", SUBNET.address(2))).isEqualTo("deleted 1 hint\n");
      assertThat(up.tool(0, "info")).contains("0 pending");
    }
  }
}
