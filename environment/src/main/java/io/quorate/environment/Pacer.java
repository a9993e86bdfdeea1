package io.quorate.environment;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Sets the pace of all background work of a node, by shares of time. A job works for one step,
 * reports how long that took, and gets its pause. Time includes the waits for a core and for the
 * disk, so the pace fits any machine. A node without clients never pauses.
 *
 * <pre>
 * class      work                                     share while clients send requests
 * needed     flushes, due merges                      a quarter of each thread, up to all of it
 * elastic    streaming, repair, hints, backups,       a quarter of the threads of one job,
 *            index builds, cleanup                    for all jobs together
 * optional   strong compression                       a twentieth of them
 * </pre>
 *
 * <p>Safe for concurrent use.
 */
public final class Pacer {
  private static final int NEEDED_PARTS = 4;
  private static final int ELASTIC_PARTS = 4;
  private static final int OPTIONAL_PARTS = 20;

  /** Each elastic job works for at least one in so many parts of its time. */
  private static final int LEAST_JOB_PARTS = 12;

  /** A node has up to so many requests a second without clients, from canaries and monitoring. */
  private static final double IDLE_REQUESTS = 10;

  /** From so many requests a second on, the shares apply in full. */
  private static final double BUSY_REQUESTS = 50;

  private static final long MEASURED_NANOS = 500_000_000;

  /**
   * A longer step has waited for a slow sync or a distant node, which is no reason to pause longer.
   */
  private static final long LONGEST_STEP_NANOS = 100_000_000;

  /** A shorter pause is not worth a timer. The next pause of the class includes it. */
  private static final long SHORTEST_PAUSE_NANOS = 1_000_000;

  private final Clock clock;
  private final Shard shard;
  private final Background background;
  private final int threads;

  /** The times until which the work so far uses up the share of each class. */
  private final AtomicLong elasticPaidNanos = new AtomicLong(Long.MIN_VALUE);

  private final AtomicLong optionalPaidNanos = new AtomicLong(Long.MIN_VALUE);
  private final AtomicLong overlappingEndNanos = new AtomicLong(Long.MIN_VALUE);

  /** The degree to which background work yields, from 0 to 1. */
  private volatile double yielding;

  private volatile boolean hasHadClients;

  public Pacer(Environment environment) {
    this.clock = environment.clock();
    this.background = environment.background();
    this.threads = environment.parallelism().threads();
    this.shard = environment.shards().get(0);
  }

  /**
   * Begins to measure the load. The CPU time of the shards would not do: it includes repairs and
   * streams, and it leaves out the clients that wait for the disk.
   *
   * @param served returns the number of requests that this node has coordinated for clients, or has
   *     answered for their coordinators
   */
  public void watch(LongSupplier served) {
    yielding = 1; // a node that returns gets its hints before its first measurement
    measure(served);
  }

  private void measure(LongSupplier served) {
    long before = served.getAsLong();
    long beganNanos = clock.nanos();
    shard.schedule(
        MEASURED_NANOS,
        () -> {
          double seconds = Math.max(MEASURED_NANOS, clock.nanos() - beganNanos) / 1e9;
          follow((served.getAsLong() - before) / seconds);
          measure(served);
        });
  }

  /** Yielding ends only after four calm measurements, because stuck clients send nothing either. */
  private void follow(double requestsPerSecond) {
    double least = yielding - 0.25;
    double load = (requestsPerSecond - IDLE_REQUESTS) / (BUSY_REQUESTS - IDLE_REQUESTS);
    if (load > 0) {
      hasHadClients = true;
    }
    yielding = Math.clamp(Math.max(load, least), 0, 1);
  }

  /** Returns whether clients send requests. Then steps should be short. */
  public boolean isYielding() {
    return hasHadClients && yielding > 0;
  }

  /**
   * Returns the pause after a step of needed work.
   *
   * @param urgency 0 if the work keeps up with the writes. From 1 on, it does not pause
   */
  public long afterNeeded(long workedNanos, double urgency) {
    return (long) (paidNanos(workedNanos) * (NEEDED_PARTS - 1) * Math.clamp(1 - urgency, 0, 1));
  }

  /**
   * Returns the pause after a step of elastic work. Jobs take turns in the order of their calls.
   */
  public long afterElastic(long workedNanos) {
    return inProportion(pay(elasticPaidNanos, ELASTIC_PARTS, workedNanos), workedNanos);
  }

  /** The same for steps that mostly wait together, as writes do. Each moment counts only once. */
  public long afterOverlapping(long beganNanos) {
    long now = clock.nanos();
    long countedUntil = overlappingEndNanos.getAndAccumulate(now, Math::max);
    long pauseNanos =
        pay(elasticPaidNanos, ELASTIC_PARTS, now - Math.max(beganNanos, countedUntil));
    return inProportion(pauseNanos, now - beganNanos);
  }

  /**
   * A job with many short steps must not wait after each of them for a long step of another job.
   */
  private static long inProportion(long pauseNanos, long workedNanos) {
    return Math.min(pauseNanos, Math.max(0, workedNanos) * LEAST_JOB_PARTS);
  }

  /** Returns the pause after a step of optional work. */
  public long afterOptional(long workedNanos) {
    return pay(optionalPaidNanos, OPTIONAL_PARTS, workedNanos);
  }

  private long paidNanos(long workedNanos) {
    return (long) (Math.clamp(workedNanos, 0, LONGEST_STEP_NANOS) * yielding);
  }

  private long pay(AtomicLong paidUntilNanos, int parts, long workedNanos) {
    long costNanos = paidNanos(workedNanos) * parts / threads;
    long now = clock.nanos();
    long beganNanos = now - Math.clamp(workedNanos, 0, LONGEST_STEP_NANOS);
    // A greater debt would never be waited for, and would outlast the jobs that have caused it.
    long latestNanos = now + 2L * parts * LONGEST_STEP_NANOS;
    long pauseNanos =
        paidUntilNanos.updateAndGet(
                paid -> Math.min(Math.max(paid, beganNanos) + costNanos, latestNanos))
            - now;
    return pauseNanos < SHORTEST_PAUSE_NANOS || yielding == 0 ? 0 : pauseNanos;
  }

  /**
   * Begins elastic work that keeps its thread, such as the check of a whole file. That thread calls
   * the result after each small piece of work, and sleeps there. Not for shards.
   */
  public Runnable beginBlocking() {
    AtomicLong beganNanos = new AtomicLong(clock.nanos());
    return () -> {
      long workedNanos = clock.nanos() - beganNanos.get();
      if (workedNanos >= SHORTEST_PAUSE_NANOS) {
        background.sleep(afterElastic(workedNanos));
        beganNanos.set(clock.nanos());
      }
    };
  }
}
