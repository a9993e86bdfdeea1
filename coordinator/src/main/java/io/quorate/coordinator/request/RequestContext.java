package io.quorate.coordinator.request;

import io.quorate.coordinator.tracing.Trace;
import io.quorate.protocol.ConsistencyLevel;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of one request to the {@link Coordinator}, besides its rows.
 *
 * @param deadlineNanos on the monotonic clock of the environment
 * @param trace receives the steps of the request; null if it is not traced
 * @param session the causal context of the client; null if it has none. Reads of one partition and
 *     writes support it. Such a read returns nothing older than the client has read or written
 *     before
 * @param isBatch whether the role or the connection of the client is batch work
 * @param heldBytes the memory that the statement holds while this request runs
 */
public record RequestContext(
    ConsistencyLevel level,
    long deadlineNanos,
    @Nullable Trace trace,
    @Nullable CausalSession session,
    boolean isBatch,
    long heldBytes) {

  public RequestContext(
      ConsistencyLevel level,
      long deadlineNanos,
      @Nullable Trace trace,
      @Nullable CausalSession session,
      boolean isBatch) {
    this(level, deadlineNanos, trace, session, isBatch, 0);
  }

  /** Creates the context of a request without a trace and without a causal context. */
  public RequestContext(ConsistencyLevel level, long deadlineNanos) {
    this(level, deadlineNanos, null, null, false);
  }

  /** Returns this context for a statement that holds some memory already. */
  public RequestContext holding(long bytes) {
    return new RequestContext(level, deadlineNanos, trace, session, isBatch, bytes);
  }
}
