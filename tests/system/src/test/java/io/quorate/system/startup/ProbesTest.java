package io.quorate.system.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.tools.cli.AdminClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a rolling restart loses the quorum or never ends, or a node that is stuck is
 * never restarted.
 */
@Tag("soak")
class ProbesTest {
  private final Subnet subnet = Subnet.reserve();

  @TempDir Path directory;

  private String probe(int node, String name, Map<String, String> parameters) {
    return Clients.admin(subnet.address(node))
        .ask("GET", "/health/" + name, parameters)
        .body()
        .strip();
  }

  private void awaitReadiness(int node, String expected) {
    TestTimeout.await()
        .untilAsserted(() -> assertThat(probe(node, "ready", Map.of())).isEqualTo(expected));
  }

  private void setSecret(int node, String letter) throws IOException {
    Files.writeString(
        Files.createDirectories(directory.resolve(subnet.address(node))).resolve("secret"),
        letter.repeat(32));
  }

  @Test
  void aNodeIsReadyWhenTheOthersCanRelyOnIt() throws Exception {
    for (int node = 1; node <= 3; node++) {
      setSecret(node, "a");
    }
    try (TestCluster cluster =
        new TestCluster(directory, subnet)
            .forked()
            .with("cluster_secret_file: secret")
            .startNodes(3)) {
      cluster.shell(
          "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}; CREATE TABLE k.t (id int PRIMARY KEY)");
      Statement write = Statement.of("INSERT INTO k.t (id) VALUES (1)");
      cluster.session().execute(write.withConsistency(ConsistencyLevel.ALL));
      cluster.running().forEach(node -> awaitReadiness(node, "ready"));

      // With a wrong secret, node 3 is cut off.
      cluster.stop(3);
      setSecret(3, "b");
      cluster.start(3);
      assertThat(probe(3, "ready", Map.of()))
          .isEqualTo("not ready: this node reaches only 1 of 3 nodes");
      assertThat(probe(3, "ready", Map.of("for", "clients"))).isEqualTo("ready");
      assertThat(probe(3, "live", Map.of())).isEqualTo("live");
      assertThat(probe(1, "ready", Map.of())).isEqualTo("ready");
      try (Session session = cluster.connect(3)) {
        session.execute(write.withConsistency(ConsistencyLevel.ONE));
      }

      // The next node may go at the moment at which this one is ready.
      setSecret(3, "a");
      awaitReadiness(3, "ready");
      cluster.stop(2);
      cluster.session().execute(write.withConsistency(ConsistencyLevel.QUORUM));

      // A start from cold, while node 2 stays dead.
      cluster.kill(1);
      cluster.kill(3);
      cluster.start(1).start(3);
      awaitReadiness(3, "not ready: waiting for 1 of the other nodes to reach this node");
      awaitReadiness(1, "not ready: waiting for 1 of the other nodes to reach this node");
      TestTimeout.await()
          .until(() ->
              cluster.forkedNode(3).output().contains("reach this node: " + cluster.address(2)));
      cluster.running().forEach(node -> awaitReadiness(node, "ready"));
    }
  }

  @Test
  void oneStuckShardFailsTheProbeAtTheOthers() {
    Semaphore stuck = new Semaphore(0);
    try (InProcessNode node = new InProcessNode(directory, subnet.address(1), "").awaitReady()) {
      node.environment().shards().get(1).execute(stuck::acquireUninterruptibly);
      try {
        TestTimeout.await()
            .ignoreExceptions()
            .until(() ->
                new AdminClient(node.address(), 7080, 1_000)
                    .ask("GET", "/health/live", Map.of())
                    .body()
                    .contains("not live: shard 1 is stuck"));
      } finally {
        stuck.release();
      }
      TestTimeout.await().until(() -> probe(1, "live", Map.of()).equals("live"));
    }
  }
}
