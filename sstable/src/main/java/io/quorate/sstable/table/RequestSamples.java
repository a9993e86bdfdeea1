package io.quorate.sstable.table;

import io.quorate.environment.Histogram;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The durations of some requests for one table: the first ones of each shard, and later a random
 * sample. So most requests read no clock. A request of the sample counts as many times as there are
 * requests between two of them.
 *
 * <p>Safe for concurrent use. The shards share the counters, which would otherwise take 100 MB for
 * 1,000 tables on 96 shards.
 */
public final class RequestSamples {
  /** The number of reads, and of writes, that are all measured. */
  public static final int FIRST = 1_000;

  /** Durations in microseconds, up to 67 s. */
  private static final int DURATIONS = 52;

  /** Numbers of SSTables, up to 255. */
  private static final int SSTABLES = 16;

  private static final int READS = 0;
  private static final int WRITES = READS + DURATIONS;
  private static final int SEARCHED = WRITES + DURATIONS;

  private final AtomicLongArray counts = new AtomicLongArray(SEARCHED + SSTABLES);

  /**
   * Adds a read.
   *
   * @param sstables number of SSTables that it has searched
   * @param weight number of reads for which it counts
   */
  public void read(long nanos, int sstables, int weight) {
    add(READS, DURATIONS, nanos / 1_000, weight);
    add(SEARCHED, SSTABLES, sstables, weight);
  }

  /**
   * Adds a write.
   *
   * @param weight number of writes for which it counts
   */
  public void write(long nanos, int weight) {
    add(WRITES, DURATIONS, nanos / 1_000, weight);
  }

  private void add(int first, int buckets, long value, int weight) {
    counts.addAndGet(first + Math.min(Histogram.bucketOf(value), buckets - 1), weight);
  }

  Histogram readMicros() {
    return histogram(READS, DURATIONS);
  }

  Histogram writeMicros() {
    return histogram(WRITES, DURATIONS);
  }

  Histogram sstablesPerRead() {
    return histogram(SEARCHED, SSTABLES);
  }

  private Histogram histogram(int first, int buckets) {
    long[] values = new long[buckets];
    for (int i = 0; i < buckets; i++) {
      values[i] = counts.get(first + i);
    }
    return new Histogram(values);
  }
}
