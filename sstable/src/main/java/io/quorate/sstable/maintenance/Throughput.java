package io.quorate.sstable.maintenance;

import io.quorate.environment.Clock;
import io.quorate.environment.Throttle;

/**
 * Limits the bytes that compactions read a second. The limit depends on the load of the busiest
 * shard, and on the <i>backlog</i>: the work of the due compactions.
 *
 * <ul>
 *   <li>An idle node compacts at the configured rate.
 *   <li>Under load, compaction <i>yields</i>: the limit falls, down to a quarter, and jobs often
 *       offer their core to other threads.
 *   <li>The larger the backlog is, the less compaction yields. It does not yield at all if 32
 *       SSTables are to be merged, or if two minutes of work wait. So load cannot starve it.
 *   <li>Beyond two minutes of work, the limit rises, so that SSTables do not pile up.
 * </ul>
 *
 * <p>Safe for concurrent use.
 */
final class Throughput {
  /** A shard has up to this load without requests, from timers and gossip. */
  private static final double IDLE_LOAD = 0.05;

  /** From this load of a shard on, compaction yields as much as it can. */
  private static final double HIGH_LOAD = 0.5;

  /** The share of the configured rate that compaction always keeps. */
  private static final double LEAST_SHARE = 0.25;

  /** Up to this backlog, compaction keeps up with the flushes. */
  private static final double USUAL_SSTABLES = 8;

  /** The backlog at which yielding ends, because each further SSTable slows down reads. */
  static final int URGENT_SSTABLES = 32;

  /**
   * If the waiting work would take longer than this, the limit rises in proportion. A large
   * compaction takes minutes, and small ones that wait meanwhile are no reason for more load.
   */
  private static final double USUAL_WAIT_SECONDS = 120;

  private static final double MOST_RAISE = 4;

  private final Throttle throttle;
  private long bytesPerSecond;
  private long waitingBytes;
  private int dueSSTables;
  private double load;

  /** The degree to which compaction yields, from 0 to 1. */
  private double yielding;

  Throughput(Clock clock, long bytesPerSecond) {
    this.throttle = new Throttle(clock, bytesPerSecond);
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Sets the configured rate; 0 for no limit, also under load. */
  synchronized void set(long bytes) {
    bytesPerSecond = bytes;
    adapt();
  }

  /**
   * Notes the backlog.
   *
   * @param sstables number of inputs of the due compactions, running or waiting
   * @param bytes size of the inputs of the due compactions that wait for others to end
   */
  synchronized void setBacklog(int sstables, long bytes) {
    dueSSTables = sstables;
    waitingBytes = bytes;
    adapt();
  }

  /** Notes the result of {@link ShardLoad#busiest}. */
  synchronized void setLoad(double busiest) {
    load = busiest;
    adapt();
  }

  private void adapt() {
    long rate = bytesPerSecond == 0 ? CompactionOptions.DEFAULT.bytesPerSecond() : bytesPerSecond;
    double behind = waitingBytes / (rate * USUAL_WAIT_SECONDS);
    double crowded = (dueSSTables - USUAL_SSTABLES) / (URGENT_SSTABLES - USUAL_SSTABLES);
    double urgency = Math.min(1, Math.max(behind, crowded));
    yielding = Math.clamp((load - IDLE_LOAD) / (HIGH_LOAD - IDLE_LOAD), 0, 1) * (1 - urgency);
    double factor = Math.clamp(behind, 1, MOST_RAISE) * (1 - yielding * (1 - LEAST_SHARE));
    throttle.limitTo((long) Math.ceil(bytesPerSecond * factor));
  }

  synchronized boolean isYielding() {
    return yielding > 0;
  }

  /** Time to wait after reading bytes, so that the limit is kept. */
  long pauseNanos(long bytes) {
    return throttle.pauseNanos(bytes);
  }
}
