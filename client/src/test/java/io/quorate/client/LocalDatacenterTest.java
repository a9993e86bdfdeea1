package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.ConsistencyLevel;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** If this breaks, a LOCAL_ level counts the replicas of another data centre. */
class LocalDatacenterTest {
  private static final Statement WRITE =
      Statement.of("UPDATE t SET v = 1").withConsistency(ConsistencyLevel.QUORUM);
  private static final Statement LOCAL_WRITE = WRITE.withConsistency(ConsistencyLevel.LOCAL_QUORUM);

  private final ScriptedCluster cluster = new ScriptedCluster(2);
  private final ScriptedCluster.Node local = cluster.node(0);
  private final ScriptedCluster.Node remote = cluster.node(1);

  LocalDatacenterTest() {
    remote.datacenter = "dc2";
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** The session has a connection to both nodes from the start. */
  private SessionBuilder throughRemote() {
    return Session.builder().contactPoint(remote.address()).localDatacenter("dc1");
  }

  @Test
  void aMisspeltDatacenterIsRefused() {
    assertThatThrownBy(throughRemote().localDatacenter("DC1")::build)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'DC1': choose one of [dc1, dc2]");
  }

  @Test
  void onlyStatementsWithoutALocalLevelGoAbroad() {
    local.answers(request -> ScriptedCluster.UNAVAILABLE);
    try (Session session =
        throughRemote()
            .consistency(ConsistencyLevel.QUORUM)
            .serialConsistency(ConsistencyLevel.LOCAL_SERIAL)
            .build()) {
      Statement lock = Statement.of("UPDATE t SET v = 1 IF v = 0");
      for (Statement each : List.of(LOCAL_WRITE, lock, Statement.of("BEGIN TRANSACTION"))) {
        assertThatThrownBy(() -> session.execute(each)).isInstanceOf(ServerException.class);
      }
      session.execute(WRITE);
      session.execute(lock.withSerialConsistency(ConsistencyLevel.SERIAL));
      assertThat(remote.asked()).isEqualTo(2);
    }
  }

  @Test
  @Timeout(60)
  void nodesOfTwoDatacentersSwapTheirAddresses() throws Exception {
    try (Session session = throughRemote().build()) {
      UUID localId = local.hostId;
      local.hostId = remote.hostId;
      local.datacenter = "dc2";
      remote.hostId = localId;
      remote.datacenter = "dc1";
      local.closeConnections(); // no event tells the session of the swap
      while (remote.asked() == 0) {
        session.executeAsync(LOCAL_WRITE).exceptionally(error -> null).join();
        assertThat(local.asked()).isZero();
      }
    }
  }

  @Test
  void theApplicationCanAskForFailover() {
    local.answers(request -> ScriptedCluster.UNAVAILABLE);
    try (Session session = throughRemote().remoteFailover().copy().build()) {
      session.execute(LOCAL_WRITE);
      assertThatThrownBy(() -> session.execute(WRITE.inLocalDatacenter().withPageSize(1)))
          .isInstanceOf(ServerException.class);
    }
  }

  @Test
  void theFirstContactPointDecidesEvenIfItIsDown() {
    local.stop();
    try (Session session =
        Session.builder().contactPoint(local.address()).contactPoint(remote.address()).build()) {
      assertThatThrownBy(() -> session.execute(LOCAL_WRITE))
          .hasMessageContaining("no node is connected in the local data centre dc1");
    }
  }

  @Test
  @Timeout(60)
  void theDatacenterStaysWhenAnotherOneTellsTheTopology() throws InterruptedException {
    try (Session session = cluster.connect()) {
      CountDownLatch readAgain = new CountDownLatch(1);
      session.cluster().onSchemaChange(readAgain::countDown);
      local.stop();
      readAgain.await();
      assertThatThrownBy(() -> session.execute(LOCAL_WRITE))
          .isInstanceOf(ConnectionException.class);
      assertThat(remote.asked()).isZero();
    }
  }
}
