package io.quorate.sstable.strategy;

/**
 * An SSTable, described for a {@link CompactionStrategy}.
 *
 * @param run the same number for all fragments of a {@link Run}
 * @param level level in {@link Leveled}; 0 with other strategies
 * @param partitions number of partitions
 * @param busy whether it is being compacted
 */
public record CompactionCandidate(
    long number,
    long run,
    long bytes,
    long minToken,
    long maxToken,
    long maxTimestampMicros,
    long partitions,
    int level,
    boolean busy) {

  boolean overlaps(long fromToken, long toToken) {
    return minToken <= toToken && maxToken >= fromToken;
  }

  public CompactionCandidate asBusy() {
    return new CompactionCandidate(
        number, run, bytes, minToken, maxToken, maxTimestampMicros, partitions, level, true);
  }
}
