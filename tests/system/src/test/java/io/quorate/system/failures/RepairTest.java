package io.quorate.system.failures;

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

/** If this breaks, a node that was down for long lacks writes until they are read. */
@Tag("ci")
class RepairTest {
  private static final Subnet SUBNET = Subnet.reserve();

  @TempDir Path directory;

  /** The nodes keep no hints that are older than a millisecond. */
  private InProcessNode start(int number) throws Exception {
    String settings = TestCluster.settings(SUBNET, 2) + "max_hint_window_ms: 1";
    return new InProcessNode(directory, SUBNET.address(number), settings);
  }

  private static void awaitUp(InProcessNode node, int count) {
    TestTimeout.await()
        .untilAsserted(() -> assertThat(node.tool(0, "status")).contains(count + " of 2 nodes up"));
  }

  @Test
  void aNodeGetsTheWritesThatNobodyKeptForIt() throws Exception {
    try (InProcessNode first = start(1)) {
      try (InProcessNode second = start(2).awaitReady()) {
        first.awaitReady();
        awaitUp(first, 2);
        try (CqlSession session = first.connect()) {
          session.execute(
              "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy',"
                  + " 'replication_factor': 2}");
          session.execute("CREATE TABLE app.t (k int PRIMARY KEY)");
        }
        assertThat(second.tool(0, "repair", "app")).startsWith("app.t: no differences\n");
      }
      awaitUp(first, 1);
      try (CqlSession session = first.connect()) {
        for (int k = 0; k < 1_000; k++) {
          session.execute("INSERT INTO app.t (k) VALUES (" + k + ")");
        }
      }
      assertThat(first.tool(1, "repair", "app.t")).contains(SUBNET.address(2) + ":", "is down");
      try (InProcessNode second = start(2).awaitReady()) {
        awaitUp(first, 2);
        // The node also repairs itself, perhaps at this moment.
        assertThat(second.tool(0, "repair", "-pr", "--full", "app")).endsWith("repaired 1 table\n");
        assertThat(first.tool(0, "repair", "app")).endsWith("repaired 1 table\n");
        assertThat(second.tool(0, "repair", "app"))
            .isEqualTo("app.t: no differences\nrepaired 1 table\n");
        assertThat(second.tool(0, "tasks", "list")).contains("repair", "token ranges differed");
      }
    }
  }
}
