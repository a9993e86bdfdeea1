package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.CausalContext;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, an application believes that it reads its own writes, and does not. */
class CausalScopeTest {
  private static final UUID A = new UUID(0, 1);
  private static final UUID B = new UUID(0, 2);

  private static CausalScope scope(UUID... replicas) {
    CausalScope scope = new CausalScope();
    scope.add(CausalContext.EMPTY.with(1, List.of(replicas)));
    return scope;
  }

  @Test
  void anotherProcessContinuesWithTheText() {
    CausalScope scope = scope(A, B);
    assertThat(scope.text()).matches("[A-Za-z0-9_-]+");
    CausalScope other = CausalScope.of(scope.text());
    assertThat(other.text()).isEqualTo(scope.text());
    other.add(scope(B).text());
    assertThat(other.text()).isEqualTo(scope(B).text());
  }

  @Test
  void aDamagedTextIsRefused() {
    for (String text : List.of("?", "AAAA", scope(A).text().substring(3))) {
      assertThatThrownBy(() -> CausalScope.of(text))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageStartingWith("not a valid causal scope");
    }
  }

  /** Apache Cassandra ignores the context. */
  @Test
  void aNodeThatIgnoresTheScopeIsNoticed() {
    try (ScriptedCluster cluster = new ScriptedCluster(1);
        Session session = cluster.connect()) {
      assertThat(session.execute("INSERT").rows()).isEmpty();
      assertThatThrownBy(() -> session.execute(Statement.of("INSERT").withScope(new CausalScope())))
          .isInstanceOf(ConnectionException.class)
          .hasMessageContaining("ignored its causal scope");
    }
  }
}
