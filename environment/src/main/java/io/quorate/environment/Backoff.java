package io.quorate.environment;

import java.util.concurrent.TimeUnit;

/**
 * The pauses between the attempts of one operation: exponential backoff with jitter. The limit of a
 * pause doubles with each failure, up to a bound. A pause is a random time between half of its
 * limit and the limit, so nodes that have failed together do not retry together.
 *
 * <p>Safe for concurrent use.
 */
public final class Backoff {
  private final Randomness random;
  private final long firstNanos;
  private final long longestNanos;
  private long limitNanos;

  /**
   * @param firstMillis limit of the first pause
   * @param longestMillis limit of all pauses
   */
  public Backoff(Randomness random, long firstMillis, long longestMillis) {
    Invariant.check(
        0 < firstMillis && firstMillis <= longestMillis,
        "limits of a backoff",
        firstMillis,
        longestMillis);
    this.random = random;
    this.firstNanos = TimeUnit.MILLISECONDS.toNanos(firstMillis);
    this.longestNanos = TimeUnit.MILLISECONDS.toNanos(longestMillis);
    this.limitNanos = firstNanos;
  }

  /** For a refusal that soon ends by itself, such as during an election: 20 to 100 ms. */
  public static Backoff afterRefusal(Randomness random) {
    return new Backoff(random, 20, 100);
  }

  /** For a failure of a disk or of another node: 250 ms to 1 s. */
  public static Backoff afterFailure(Randomness random) {
    return new Backoff(random, 250, 1_000);
  }

  /** For background work whose attempts are expensive, and for which no client waits: 2 to 5 s. */
  public static Backoff ofBackgroundWork(Randomness random) {
    return new Backoff(random, 2_000, 5_000);
  }

  /** Counts a failure, and returns the pause before the next attempt. */
  public synchronized long nextNanos() {
    long limit = limitNanos;
    limitNanos = Math.min(2 * limit, longestNanos);
    return limit - random.nextLong(limit / 2);
  }

  /** Begins again with the shortest pause. Called after a success. */
  public synchronized void reset() {
    limitNanos = firstNanos;
  }
}
