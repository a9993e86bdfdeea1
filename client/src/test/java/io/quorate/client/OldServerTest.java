package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** If this breaks, {@code quorate migrate} cannot connect to Cassandra 3.11 or ScyllaDB. */
class OldServerTest {
  @Test
  void aServerWithoutPeersV2AndWithOtherTokensIsUsed() {
    try (ScriptedCluster cluster = new ScriptedCluster(1)) {
      cluster.node(0).actsAsCassandra3();
      try (Session session = cluster.connect()) {
        session.execute("INSERT");
      }
      assertThat(cluster.node(0).asked()).isEqualTo(1);
    }
  }
}
