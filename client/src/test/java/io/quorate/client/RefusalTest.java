package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import java.time.Duration;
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

  /** The nodes have not executed it, so even an increment is safe to repeat. */
  @Test
  void aStatementIsTriedAgainAfterAPause() {
    AtomicInteger requests = refuse(5);
    session.execute("UPDATE t SET v = v + 1");
    assertThat(requests).hasValue(6);
  }

  @Test
  void theErrorComesWithinTheTimeLimit() {
    refuse(Integer.MAX_VALUE);
    Statement update = Statement.of("UPDATE t SET v = 1").withTimeout(Duration.ofMillis(300));
    long begin = System.nanoTime();
    assertThatThrownBy(() -> session.execute(update))
        .isInstanceOf(RequestError.class)
        .hasMessage("too busy");
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(2));
  }

  @Test
  void aStatementThatWaitsForItsNextTryFailsWhenTheSessionIsClosed() {
    refuse(Integer.MAX_VALUE);
    CompletableFuture<ResultPage> result = session.executeAsync("UPDATE t SET v = 1");
    session.close();
    assertThat(result.handle((page, error) -> error).orTimeout(10, TimeUnit.SECONDS).join())
        .isInstanceOfAny(RequestError.class, ConnectionError.class);
  }

  @Test
  void theDriverMakesPausesThatGrow() {
    for (int number = 0; number < RetryPauses.MAX_PAUSES; number++) {
      long longest = TimeUnit.MILLISECONDS.toNanos(10L << number);
      for (int i = 0; i < 100; i++) {
        assertThat(RetryPauses.pauseNanos(number)).isBetween(longest / 2, longest);
      }
    }
  }
}
