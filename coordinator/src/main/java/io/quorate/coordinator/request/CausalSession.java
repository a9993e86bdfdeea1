package io.quorate.coordinator.request;

import io.quorate.protocol.CausalContext;
import java.util.function.Consumer;

/**
 * The {@link CausalContext} of a client during one statement. Each read and each write of the
 * statement updates it before its answer.
 *
 * <p>Owned by one shard at a time.
 */
public final class CausalSession {
  private final Consumer<CausalContext> changed;
  private CausalContext context;

  /**
   * @param changed receives the context for the client's next request, after each change
   */
  public CausalSession(CausalContext context, Consumer<CausalContext> changed) {
    this.context = context;
    this.changed = changed;
  }

  public CausalContext context() {
    return context;
  }

  public void change(CausalContext next) {
    context = next;
    changed.accept(next);
  }

  /** Marks the context as full if it has no room for a number of further partitions. */
  public void reserve(int partitions) {
    if (!context.isFull() && !context.hasRoomFor(partitions)) {
      change(context.filled());
    }
  }
}
