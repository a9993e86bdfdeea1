package io.quorate.simulation.threads;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Chooses the points at which threads pause. It chooses by time and not by count, so that a flush
 * gets as many pauses as the much more frequent reads. A <em>path</em> is the last three points of
 * a thread. Its chance grows with the time since any thread took it, up to one in eight.
 *
 * <p>Real threads share a plan without a lock. A lost update only changes a chance.
 */
public final class PausePlan {
  private static final int PATHS = 1 << 16;
  private static final double SHORTEST_SHARE = 1.0 / 500;

  private final RandomGenerator random;
  private final long longestNanos;
  private final long[] takenNanos = new long[PATHS];
  private long pauses;

  /** Draws the longest pause from 2, 8 and 32 ms. */
  public PausePlan(RandomGenerator random) {
    this.random = random;
    this.longestNanos = TimeUnit.MILLISECONDS.toNanos(2L << 2 * random.nextInt(3));
  }

  /** Returns the number of pauses so far. */
  public long pauses() {
    return pauses;
  }

  /** Pauses a thread at a point, or does nothing. */
  void reach(WatchedThread thread, String point) {
    thread.path = (thread.path << 6 ^ point.hashCode() * 0x9E3779B9 >>> 16) & PATHS - 1;
    long nowNanos = thread.nanos();
    long idleNanos = nowNanos - takenNanos[thread.path];
    takenNanos[thread.path] = nowNanos;
    long periodNanos = 100 * longestNanos;
    if (random.nextDouble() * periodNanos >= Math.min(idleNanos, periodNanos / 8)) {
      return;
    }
    boolean servesRequests =
        thread.name().startsWith("shard") || thread.name().startsWith("commitlog");
    long mostNanos = servesRequests ? longestNanos : 10 * longestNanos;
    // A thread pauses for at most a quarter of its time.
    if (thread.restedUntilNanos <= nowNanos + 4 * mostNanos && thread.mayPause()) {
      long nanos = (long) (mostNanos * StrictMath.pow(SHORTEST_SHARE, random.nextDouble()));
      thread.restedUntilNanos = Math.max(thread.restedUntilNanos, nowNanos) + 4 * nanos;
      pauses++;
      thread.pause(nanos, point);
    }
  }
}
