package io.quorate.system.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a step of Cassandra's runbooks for data centres is refused, or is undone. */
@Tag("soak")
class DatacenterRunbooksTest {
  private static final String ALTER =
      "ALTER KEYSPACE app WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': ";

  @TempDir Path directory;

  private TestCluster cluster;

  /** Nodes 1 to 3 are in the first data centre, and nodes 4 and 5 in the second. */
  @BeforeEach
  void start() throws IOException {
    cluster = new TestCluster(directory).startNodes(3);
    cluster.start(4, "datacenter: dc2\n").start(5, "datacenter: dc2\n").awaitSettled();
    TestTimeout.await().until(this::doAllVote);
    cluster.shell(
        ALTER.replace("ALTER", "CREATE")
            + "2}; CREATE TABLE app.t (k int PRIMARY KEY);"
            + " CONSISTENCY QUORUM; INSERT INTO app.t (k) VALUES (4711)");
  }

  private boolean doAllVote() {
    String status = cluster.tool(0, "raft", "status");
    return !status.contains("Learners")
        && cluster.running().stream().allMatch(n -> status.contains(cluster.address(n) + ":"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void addTheDatacenter() {
    cluster.shell(ALTER + "2, 'dc2': 2}");
    cluster.awaitSettled();
  }

  private void stop(int number) {
    cluster.stop(number);
    TestTimeout.await()
        .until(() ->
            cluster.tool(0, "status").matches("(?s).*DN[*]? +" + cluster.address(number) + ".*"));
  }

  private void assertTheDatacenterIsRetired() {
    assertThat(cluster.shell("DESCRIBE KEYSPACE app")).doesNotContain("dc2");
    assertThat(cluster.shell("CONSISTENCY ALL; SELECT * FROM app.t")).contains("4711");
  }

  /** The change waits for node 4, so it still runs when node 5 stops. */
  @Test
  void nodesThatStopDuringTheChangeAreRemovedOneByOne() {
    addTheDatacenter();
    stop(4);
    cluster.shell(ALTER + "2}");
    stop(5);

    assertThat(cluster.tool(0, "removenode", "--force", cluster.address(4)))
        .contains("gives up the writes");
    cluster.tool(0, "removenode", "--force", cluster.address(5));
    assertTheDatacenterIsRetired();
  }

  @Test
  void aDeadDatacenterIsTakenOutOfTheKeyspaceFirst() {
    addTheDatacenter();
    stop(4);
    stop(5);

    assertThat(cluster.shell(ALTER + "2}")).contains("Too many nodes of dc2 are down");
    cluster.tool(0, "removenode", cluster.address(4));
    cluster.tool(0, "removenode", cluster.address(5));
    assertTheDatacenterIsRetired();
  }

  @Test
  void noStepHasToWaitForTheOneBefore() {
    cluster.shell(ALTER + "3}; " + ALTER + "1}; " + ALTER + "3, 'dc2': 1}");
    Clients.tool(cluster.address(4), 0, "rebuild", "datacenter1");
    cluster.shell(ALTER + "3, 'dc2': 2}; " + ALTER + "2}");
    Clients.tool(cluster.address(4), 0, "decommission");
    Clients.tool(cluster.address(5), 0, "decommission");
    assertTheDatacenterIsRetired();
  }
}
