package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Request;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** If this breaks, an application cannot log in, or locks itself out with a wrong password. */
class LoginTest {
  private final ScriptedCluster cluster = new ScriptedCluster(2);

  @AfterEach
  void stop() {
    cluster.close();
  }

  private SessionBuilder builder() {
    return Session.builder()
        .contactPoint(cluster.node(0).address())
        .contactPoint(cluster.node(1).address());
  }

  private long logins(int node) {
    return cluster.node(node).ownRequests().stream()
        .filter(Request.AuthResponse.class::isInstance)
        .count();
  }

  @Test
  void thePasswordIsSentOnlyToNodesThatAskForIt() {
    cluster.node(0).demandsLogin("\0anna\0sésame");
    SessionBuilder builder = builder().credentials("anna", "sésame");
    try (Session session = builder.build()) {
      cluster.awaitConnections(session);
    }
    assertThat(logins(0)).isPositive();
    assertThat(logins(1)).isZero();
    assertThat(builder.config().toString()).doesNotContain("sésame");
  }

  @Test
  void aWrongPasswordIsTriedOnce() {
    cluster.node(0).demandsLogin("\0anna\0right");
    cluster.node(1).demandsLogin("\0anna\0right");
    assertThatThrownBy(() -> builder().credentials("anna", "wrong").build())
        .isInstanceOfSatisfying(
            ServerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BAD_CREDENTIALS));
    assertThatThrownBy(() -> builder().build()).hasMessageContaining("requires a login");
    assertThat(logins(0) + logins(1)).isEqualTo(1);
  }

  @Test
  void aNodeThatRefusesTheLoginIsNotAskedAgainAtOnce() throws InterruptedException {
    cluster.node(1).demandsLogin("\0anna\0new");
    try (Session session = builder().credentials("anna", "old").build()) {
      Thread.sleep(1_000); // after other failures, the driver connects five times in this second
      session.execute("INSERT");
      assertThat(logins(1)).isLessThanOrEqualTo(1);
    }
  }
}
