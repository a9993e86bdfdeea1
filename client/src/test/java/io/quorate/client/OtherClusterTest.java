package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Request;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** If this breaks, a session writes to another cluster that has got the address of a node. */
@Timeout(60)
class OtherClusterTest {
  @Test
  void aNodeOfAnotherClusterGetsNoStatement() throws Exception {
    replaceTheNode(false);
  }

  @Test
  void cassandraIsAskedByAQuery() throws Exception {
    replaceTheNode(true);
  }

  @Test
  void anotherClusterOfTheSameNameGetsNoStatement() throws Exception {
    try (ScriptedCluster cluster = new ScriptedCluster(2);
        Session session = cluster.connect()) {
      cluster.awaitConnections(session);
      ScriptedCluster.Node node = cluster.node(1);
      node.stranger = UUID.randomUUID();
      node.ownRequests().clear();
      node.closeConnections();
      while (node.ownRequests().stream().filter(Request.Startup.class::isInstance).count() < 3) {
        write(session);
        assertThat(node.asked()).isZero();
      }
    }
  }

  @Test
  void anEmptyClusterOfTheSameNameGetsNoStatement() throws Exception {
    try (ScriptedCluster cluster = new ScriptedCluster(1);
        Session session = cluster.connect()) {
      ScriptedCluster.Node node = cluster.node(0);
      node.hostId = UUID.randomUUID();
      node.clusterId = "second";
      node.closeConnections();
      while (!write(session).contains("another cluster with the name 'ours'")) {
        assertThat(node.asked()).isZero();
        Thread.sleep(10);
      }
    }
  }

  @Test
  void aReplacedNodeIsFoundAtTheContactPoint() throws Exception {
    try (ScriptedCluster cluster = new ScriptedCluster(1);
        Session session = cluster.connect()) {
      cluster.node(0).hostId = UUID.randomUUID();
      cluster.node(0).closeConnections();
      while (!write(session).isEmpty()) {
        Thread.sleep(10);
      }
      assertThat(cluster.node(0).asked()).isPositive();
    }
  }

  private static void replaceTheNode(boolean isCassandra) throws Exception {
    try (ScriptedCluster cluster = new ScriptedCluster(1)) {
      cluster.ignoresRequestIds = isCassandra;
      ScriptedCluster.Node node = cluster.node(0);
      try (Session session = cluster.connect()) {
        node.clusterName = "theirs";
        node.closeConnections();
        while (!write(session).contains("belongs to the cluster 'theirs', not to 'ours'")) {
          assertThat(node.asked()).isZero();
          Thread.sleep(10);
        }
        node.clusterName = "ours";
        while (!write(session).isEmpty()) {
          Thread.sleep(10);
        }
        assertThat(node.asked()).isPositive();
      }
    }
  }

  /** Returns the error, or an empty string. */
  private static String write(Session session) {
    Statement write = Statement.of("INSERT").withTimeout(Duration.ofMillis(200));
    return session
        .executeAsync(write)
        .handle((page, error) -> error == null ? "" : error.toString())
        .join();
  }
}
