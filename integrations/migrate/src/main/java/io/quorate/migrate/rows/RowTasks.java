package io.quorate.migrate.rows;

import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs the work for single rows on virtual threads, and bounds the memory of all these rows. Safe
 * for concurrent use.
 */
final class RowTasks {
  private static final int MAX_BYTES = 32 << 20;

  /** The stack of a thread, and the statements of its row. */
  private static final int TASK_BYTES = 4 << 10;

  private final Semaphore memory = new Semaphore(MAX_BYTES, true);
  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();

  /** Lets all further calls throw. Only the first failure is kept. */
  void fail(RuntimeException cause) {
    failure.compareAndSet(null, cause);
  }

  void throwIfFailed() {
    RuntimeException first = failure.get();
    if (first != null) {
      throw first;
    }
  }

  /** The tasks that one thread starts and waits for. */
  final class Group {
    private final Phaser running = new Phaser(1);

    /** Starts a task. Waits while the other tasks have too much memory. */
    void start(long rowBytes, Runnable task) {
      throwIfFailed();
      int bytes = (int) Math.min(TASK_BYTES + rowBytes, MAX_BYTES);
      memory.acquireUninterruptibly(bytes);
      running.register();
      Thread.startVirtualThread(() -> {
        try {
          throwIfFailed();
          task.run();
        } catch (RuntimeException e) {
          fail(e);
        } catch (Error e) {
          fail(new IllegalStateException(e));
        } finally {
          memory.release(bytes);
          running.arriveAndDeregister();
        }
      });
    }

    /** Waits until all tasks have succeeded. */
    void await() {
      running.arriveAndAwaitAdvance();
      throwIfFailed();
    }
  }
}
