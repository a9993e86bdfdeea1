package io.quorate.client;

import org.jspecify.annotations.Nullable;

/**
 * Is told when each statement of a session begins and ends, for example to record a timer of
 * Micrometer or a span of OpenTelemetry. Each page of a result counts as a statement. Retries do
 * not: they are a part of its time.
 *
 * <p>The methods must not block. An exception of theirs is logged, and does not affect the
 * statement.
 */
@FunctionalInterface
public interface StatementObserver {
  /**
   * Called before a statement is sent, on the thread that executes it.
   *
   * @param statement its {@code toString} is the CQL text, without the bound values
   */
  Ending begun(Statement statement);

  /** Receives the end of one statement. */
  @FunctionalInterface
  interface Ending {
    /**
     * Called once, before the application gets the result. Usually runs on a thread of the driver.
     *
     * @param failure null if the statement has succeeded
     */
    void ended(@Nullable Throwable failure);
  }
}
