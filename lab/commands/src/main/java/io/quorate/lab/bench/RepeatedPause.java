package io.quorate.lab.bench;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cluster.Suspension;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Suspends a process for 100 ms in each second, as garbage collections would.
 *
 * <p>The process does not stay suspended when the benchmark ends. One thread suspends and resumes
 * it, and holds the lock meanwhile. {@link #close} and the shutdown of the JVM, for example by
 * Ctrl-C, wait for that lock and then prevent further pauses.
 */
final class RepeatedPause implements AutoCloseable {
  static final long PAUSE_MILLIS = 100;
  private static final long EVERY_MILLIS = 1_000;

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
  private final long pid;
  private final Runnable onFailure;
  private boolean ended;
  private @Nullable CommandFailed failure;

  private RepeatedPause(long pid, Runnable onFailure) {
    this.pid = pid;
    this.onFailure = onFailure;
  }

  /**
   * Starts the pauses. The first one begins after half a second.
   *
   * @param onFailure called when the process cannot be suspended or resumed; {@link #close} then
   *     throws the reason
   */
  static RepeatedPause start(long pid, Runnable onFailure) {
    RepeatedPause started = new RepeatedPause(pid, onFailure);
    Runtime.getRuntime().addShutdownHook(new Thread(started::end, "end the pauses"));
    started.timer.scheduleAtFixedRate(
        started::pause, EVERY_MILLIS / 2, EVERY_MILLIS, TimeUnit.MILLISECONDS);
    return started;
  }

  private synchronized void pause() {
    if (ended) {
      return;
    }
    try {
      try {
        Suspension.suspend(pid);
        Thread.sleep(PAUSE_MILLIS);
      } finally {
        Suspension.resume(pid);
      }
    } catch (CommandFailed e) {
      ended = true;
      failure = e;
      onFailure.run();
    } catch (InterruptedException e) {
      // Nothing interrupts this thread. The process is resumed in any case.
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void end() {
    ended = true;
  }

  @Override
  public synchronized void close() {
    end();
    timer.shutdown();
    if (failure != null) {
      throw failure;
    }
  }
}
