package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** If this breaks, the driver increases the load of an overloaded cluster. */
class OverloadTest {
  private static final Response TOO_BUSY = new Response.Failure(ErrorCode.OVERLOADED, "too busy");

  @Test
  void aRequestRefusedByABusyNodeGoesToAnother() {
    try (ScriptedCluster cluster = new ScriptedCluster(3);
        Session session = cluster.connect()) {
      cluster.awaitConnections(session);
      cluster.node(1).answers(request -> TOO_BUSY);
      for (int i = 0; i < 300; i++) {
        session.execute("INSERT");
      }
      assertThat(cluster.node(1).asked()).isBetween(1, 110);
    }
  }

  @Test
  void aNodeThatHasJustReturnedGetsNoMoreRequestsThanItAnswers() throws IOException {
    try (ScriptedCluster cluster = new ScriptedCluster(3);
        Session session = cluster.connect()) {
      cluster.awaitConnections(session);
      cluster.node(1).closeConnections();
      Statement read = Statement.of("SELECT");
      while (cluster.node(1).asked() == 0) {
        session.execute(read);
      }
      cluster.node(1).answers(request -> null);
      for (int i = 1; i <= 90; i++) {
        int before = askedOfAll(cluster);
        session.executeAsync(read);
        while (askedOfAll(cluster) == before) {
          Thread.onSpinWait();
        }
      }
      assertThat(cluster.node(1).asked()).as("30 without a slow start").isLessThan(20);
    }
  }

  private static int askedOfAll(ScriptedCluster cluster) {
    return cluster.node(0).asked() + cluster.node(1).asked() + cluster.node(2).asked();
  }

  /** A node can seem silent because it is overloaded. */
  @Test
  void oneOfTenStatementsMayBeRetriedForASilentNode() {
    AtomicInteger statements = new AtomicInteger(Integer.MAX_VALUE - 5_000);
    RetryBudget budget = new RetryBudget(statements);
    assertThat(retried(budget)).isEqualTo(RetryBudget.BURST);
    statements.addAndGet(50);
    assertThat(retried(budget)).isEqualTo(5);
    statements.addAndGet(1_000_000);
    assertThat(retried(budget)).isEqualTo(RetryBudget.BURST);
  }

  private static int retried(RetryBudget budget) {
    int count = 0;
    while (budget.take()) {
      count++;
    }
    return count;
  }

  @Test
  void inAnOverloadedClusterFewNodesAreTried() {
    try (ScriptedCluster cluster = new ScriptedCluster(3);
        Session session = cluster.connect()) {
      cluster.awaitConnections(session);
      for (int i = 0; i < 3; i++) {
        cluster.node(i).answers(request -> TOO_BUSY);
      }
      int requests = 300;
      Statement insert = Statement.of("INSERT").withTimeout(Duration.ofMillis(20));
      for (int i = 0; i < requests; i++) {
        // On a busy machine, the time can also be over before the request is sent.
        assertThatThrownBy(() -> session.execute(insert))
            .isInstanceOfAny(ServerException.class, ConnectionException.class);
      }
      int asked = cluster.node(0).asked() + cluster.node(1).asked() + cluster.node(2).asked();
      assertThat(asked).isBetween(1, 2 * requests - 1);
    }
  }
}
