package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** If this breaks, an application sees an error when all nodes are busy for a moment. */
class RefusalTest {
  private static final Response TOO_BUSY = new Response.Failure(ErrorCode.OVERLOADED, "too busy");

  private final ScriptedCluster cluster = new ScriptedCluster(3);
  private final Session session = cluster.connect();

  RefusalTest() {
    cluster.awaitConnections(session);
  }

  @AfterEach
  void close() {
    session.close();
    cluster.close();
  }

  /** Returns the number of requests, which all nodes refuse until it reaches a limit. */
  private AtomicInteger refuse(int limit) {
    AtomicInteger requests = new AtomicInteger();
    for (int i = 0; i < 3; i++) {
      cluster
          .node(i)
          .answers(request ->
              requests.incrementAndGet() <= limit ? TOO_BUSY : Response.VoidResult.INSTANCE);
    }
    return requests;
  }

  /** The nodes have not executed it, so even an increment is safe to retry. */
  @Test
  void aStatementIsTriedAgainAfterAPause() {
    AtomicInteger requests = refuse(5);
    session.execute("UPDATE t SET v = v + 1");
    assertThat(requests).hasValue(6);
  }

  @Test
  void theErrorComesAfterTheLastPause() {
    AtomicInteger requests = refuse(Integer.MAX_VALUE);
    assertThatThrownBy(() -> session.execute("UPDATE t SET v = 1"))
        .isInstanceOf(ServerException.class)
        .hasMessage("too busy");
    assertThat(requests)
        .hasValueBetween(RetryBackoff.MAX_ROUNDS + 1, 3 * (RetryBackoff.MAX_ROUNDS + 1));
  }

  /** So the application gets the refusal of the node, and not a timeout. */
  @Test
  void noPauseEndsAfterTheTimeLimit() {
    assertThat(RetryBackoff.isAllowed(0, 10, 11)).isTrue();
    assertThat(RetryBackoff.isAllowed(0, 10, 10)).isFalse();
  }

  @Test
  void aStatementThatWaitsForItsNextTryFailsWhenTheSessionIsClosed() {
    refuse(Integer.MAX_VALUE);
    CompletableFuture<ResultPage> result = session.executeAsync("UPDATE t SET v = 1");
    session.close();
    assertThat(result.handle((page, error) -> error).orTimeout(10, TimeUnit.SECONDS).join())
        .isInstanceOfAny(ServerException.class, ConnectionException.class);
  }

  @Test
  void theDriverMakesPausesThatGrow() {
    for (int number = 0; number < RetryBackoff.MAX_ROUNDS; number++) {
      long longest = TimeUnit.MILLISECONDS.toNanos(10L << number);
      for (int i = 0; i < 100; i++) {
        assertThat(RetryBackoff.delayNanos(number)).isBetween(longest / 2, longest);
      }
    }
  }
}
