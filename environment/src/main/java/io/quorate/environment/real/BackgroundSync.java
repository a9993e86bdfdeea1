package io.quorate.environment.real;

import io.quorate.environment.Background;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Syncs a file in the background while more is written to it, one sync at a time. The threads are
 * reused. The operating system reports a lost write only once, so a failed sync is remembered until
 * {@link #await} has reported it. Used by the thread that writes the file.
 */
final class BackgroundSync {
  private static final Executor THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("sync-behind").daemon().factory());

  private @Nullable FutureTask<@Nullable Void> begun;

  /** Starts a sync, unless one is running or has failed. */
  void begin(Background.Part sync) {
    FutureTask<@Nullable Void> before = begun;
    if (before != null && before.state() != Future.State.SUCCESS) {
      return;
    }
    FutureTask<@Nullable Void> next =
        new FutureTask<>(() -> {
          sync.run();
          return null;
        });
    begun = next;
    THREADS.execute(next);
  }

  /**
   * Waits for the sync that was started.
   *
   * @throws IOException when it failed; the contents since the last successful sync are unknown
   */
  void await() throws IOException {
    FutureTask<@Nullable Void> last = begun;
    if (last == null) {
      return;
    }
    try {
      last.get();
    } catch (ExecutionException e) {
      throw new IOException(
          "an earlier sync in the background failed: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for a sync in the background", e);
    }
  }
}
