package io.quorate.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Tells a {@link StatementObserver} about an execution. */
final class ObservedExecution {
  private static final System.Logger LOG = System.getLogger(StatementObserver.class.getName());

  private ObservedExecution() {}

  @SuppressWarnings("FutureReturnValueIgnored") // the callbacks pass each outcome on
  static CompletableFuture<ResultPage> start(
      StatementObserver observer,
      Statement statement,
      Function<Statement, CompletableFuture<ResultPage>> execute) {
    StatementObserver.Ending ending;
    try {
      ending = observer.begun(statement);
    } catch (RuntimeException e) {
      log(e);
      return execute.apply(statement);
    }
    CompletableFuture<ResultPage> running = execute.apply(statement);
    CompletableFuture<ResultPage> observed = new CompletableFuture<>();

    running.whenComplete((page, failure) -> {
      try {
        ending.ended(failure == null ? null : BlockingCall.unwrapped(failure));
      } catch (RuntimeException e) {
        log(e);
      } finally {
        if (failure == null) {
          observed.complete(page);
        } else {
          observed.completeExceptionally(failure);
        }
      }
    });
    // If the application cancels the future, the retries end.
    observed.whenComplete((page, failure) -> running.cancel(false));
    return observed;
  }

  private static void log(RuntimeException e) {
    LOG.log(System.Logger.Level.WARNING, "a statement observer failed", e);
  }
}
