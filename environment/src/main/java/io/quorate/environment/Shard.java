package io.quorate.environment;

import java.util.concurrent.Executor;

/**
 * One event loop: a thread, its slices of the token range, and its timers. Tasks run one at a time.
 * Tasks from the same thread run in submission order. A task must never block.
 *
 * <p>There is no order between senders. A shard collects its tasks for other shards, and submits
 * them later. If A hands x to C and then y to B, a task that y hands to C may run before x. Only a
 * task that A hands to itself finds all earlier tasks of A in their queues.
 */
public interface Shard extends Executor {

  /** The position among the node's shards, from 0. */
  int index();

  /** Returns whether the calling thread is this shard. */
  boolean isCurrent();

  /** Runs {@code task} at once if this shard calls, and otherwise as {@link #execute} does. */
  default void dispatch(Runnable task) {
    if (isCurrent()) {
      task.run();
    } else {
      execute(task);
    }
  }

  /** Runs {@code task} on this shard after {@code delayNanos}. May be called from any thread. */
  Timer schedule(long delayNanos, Runnable task);

  /**
   * Runs {@code task} on this shard after its current work and after all input that has arrived.
   * Must be called on the shard itself. Use it to send the output of several requests together. The
   * task may run after tasks that were submitted later.
   */
  void afterCurrentBatch(Runnable task);

  /**
   * Runs {@code task} when this shard has read its sockets again, and has run the tasks that follow
   * from that. Must be called on the shard itself.
   */
  default void whenIdle(Runnable task) {
    schedule(0, task);
  }

  /**
   * Returns the limit for a cache or a queue that each shard has. It is lower than the full limit
   * if many shards share a small heap ({@link ProcessLimits}), but at least 1.
   */
  default int scaled(int fullLimit) {
    return fullLimit;
  }
}
