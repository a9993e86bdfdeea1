package io.quorate.system.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.RestoreAnswers;
import io.quorate.admin.api.RingAnswers;
import io.quorate.admin.api.RingAnswers.RaftState;
import io.quorate.client.Session;
import io.quorate.lab.AllCommands;
import io.quorate.node.TestTimeout;
import io.quorate.system.Clients;
import io.quorate.system.TestCluster;
import io.quorate.system.TestLauncher;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a restore depends on the command that follows it, or on the node it asked. */
@Tag("soak")
class KilledRestoreTest {
  private static final int ROWS = 30;

  @Test
  void aRestoreGoesOnAfterKillOfNodetoolAndOfTheAskedNode(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory).forked().startNodes(3)) {
      try (Session session = cluster.connect(2)) {
        session.execute(
            "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy',"
                + " 'replication_factor': 1}");
        session.execute("CREATE TABLE ks.t (k int PRIMARY KEY)");
        for (int key = 0; key < ROWS; key++) {
          session.execute("INSERT INTO ks.t (k) VALUES (" + key + ")");
        }
        cluster.tool(0, "backup", "one");
        session.execute("DROP KEYSPACE ks");
      }

      TestTimeout.await().until(() -> ring(cluster).voters().size() == 3);
      String leaderAddress = String.valueOf(ring(cluster).leader());
      int leader =
          IntStream.rangeClosed(1, 3)
              .filter(number -> leaderAddress.contains(cluster.address(number) + ":"))
              .findAny()
              .orElseThrow();
      int killed = leader % 3 + 1;
      int slow = killed % 3 + 1;
      String asked = cluster.address(killed);
      String other = cluster.address(leader);

      // The suspended node holds up the restore. It must begin before that node counts as down,
      // so it does not wait for the start of a JVM. The command then follows it.
      cluster.forkedNode(slow).suspend(true);
      Clients.admin(asked).send(RestoreAnswers.RESTORE, Map.of("name", "one"));
      Path output = directory.resolve("output");
      Process nodetool =
          new ProcessBuilder(
                  TestLauncher.java(
                      AllCommands.class.getName(), "nodetool", "-h", asked, "restore", "one"))
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      try {
        TestTimeout.await()
            .untilAsserted(() ->
                assertThat(output).content().contains("waiting for " + cluster.address(slow)));
        assertThat(Clients.tool(other, 0, "tasks", "list"))
            .containsPattern("restore +one +RUNNING");
        assertThat(Clients.tool(other, 1, "restore", "one", "--replace"))
            .contains("a restore of one is running");
      } finally {
        nodetool.destroyForcibly().waitFor();
        cluster.kill(killed);
        cluster.forkedNode(slow).suspend(false);
      }

      // The two other nodes create the schema, and then wait for the killed one.
      TestTimeout.await().until(() -> status(other).contains("verifying at 1 node"));
      cluster.start(killed);
      TestTimeout.await().until(() -> status(other).startsWith("restored one at 3 nodes: 1 table"));
      cluster.awaitSettled();
      try (Session session = cluster.connect(killed)) {
        assertThat(session.execute("SELECT k FROM ks.t").rows()).hasSize(ROWS);
      }
      assertThat(cluster.tool(1, "restore", "--cancel")).contains("no restore is running");
    }
  }

  private static RaftState ring(TestCluster cluster) {
    return Clients.admin(cluster.address(1)).send(RingAnswers.RAFT);
  }

  private static String status(String address) {
    return Clients.tool(address, 0, "restore", "--status");
  }
}
