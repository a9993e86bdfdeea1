package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.util.concurrent.FastThreadLocalThread;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** If this breaks, a loop of asynchronous statements fills the heap. */
class PendingCallsTest {
  private static final long LONG_NANOS = Duration.ofMinutes(5).toNanos();

  @Test
  void aSessionHasABoundedNumberOfStatementsWithoutAnAnswer() throws Exception {
    try (ScriptedCluster cluster = new ScriptedCluster(1);
        Session session = cluster.connect()) {
      cluster.node(0).answers(request -> null);
      Statement read = Statement.of("SELECT 1").withTimeout(Duration.ofMinutes(5));
      for (int i = 0; i < 8_192; i++) {
        assertThat(session.executeAsync(read)).isNotDone();
      }
      assertThatThrownBy(() -> session.executeAsync(read.withTimeout(Duration.ofMillis(1))).join())
          .hasMessageContaining("not sent, because 8192 others have no answer");
    }
  }

  @Test
  void aCallWaitsUntilAnotherOneHasEnded() {
    PendingCalls pending = new PendingCalls(1_000_000);
    pending.begin(2_000_000, LONG_NANOS);
    CompletableFuture<Void> second = CompletableFuture.runAsync(() -> pending.begin(1, LONG_NANOS));
    assertThatThrownBy(() -> pending.begin(1, 1_000)).isInstanceOf(ConnectionException.class);
    assertThat(second).isNotDone();
    pending.end(2_000_000);
    second.join();
  }

  @Test
  void anEventLoopHasRoomOfItsOwnAndNeverWaits() {
    PendingCalls pending = new PendingCalls(1_000_000);
    pending.begin(1_200_000, LONG_NANOS);
    Runnable call = () -> pending.begin(900_000, LONG_NANOS);
    Executor loop = task -> new FastThreadLocalThread(task).start();
    CompletableFuture.runAsync(call, loop).join();
    assertThatThrownBy(CompletableFuture.runAsync(call, loop)::join)
        .hasCauseInstanceOf(ConnectionException.class);
  }

  @Test
  void theValuesOfTextsAndOfBatchesCount() {
    Statement large = Statement.of("INSERT", new byte[10_000], List.of("x".repeat(10_000)));
    assertThat(large.idempotent().valueBytes()).isBetween(20_000L, 21_000L);
    assertThat(Statement.batch(List.of(large, large)).valueBytes()).isBetween(40_000L, 42_000L);
  }
}
