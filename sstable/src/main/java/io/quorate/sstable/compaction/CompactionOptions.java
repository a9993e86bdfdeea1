package io.quorate.sstable.compaction;

/**
 * The resources that compaction may use on a node.
 *
 * @param threads the most threads of all compactions. A small heap allows fewer
 * @param bytesPerSecond limit for the reads of all of them; 0 for no limit
 * @param maxSpaceShare share of the free disk space that all of them may use, above 0, up to 1
 * @param stepEntries number of entries after which a compaction pauses for other work
 * @param isAutomatic whether compactions begin when they are due. Requested work runs in any case
 * @param strong decides which SSTables get strong compression
 */
public record CompactionOptions(
    int threads,
    long bytesPerSecond,
    double maxSpaceShare,
    int stepEntries,
    boolean isAutomatic,
    StrongCompression strong) {
  public static final CompactionOptions DEFAULT = new CompactionOptions(1, 0, 0.8, 16 << 10);

  public CompactionOptions {
    if (threads < 1
        || bytesPerSecond < 0
        || !(maxSpaceShare > 0 && maxSpaceShare <= 1)
        || stepEntries < 1) {
      throw new IllegalArgumentException("options of compaction are out of range");
    }
  }

  /** Creates options with automatic compactions. */
  public CompactionOptions(
      int threads, long bytesPerSecond, double maxSpaceShare, int stepEntries) {
    this(threads, bytesPerSecond, maxSpaceShare, stepEntries, true, StrongCompression.DEFAULT);
  }

  public CompactionOptions withThreads(int next) {
    return new CompactionOptions(
        next, bytesPerSecond, maxSpaceShare, stepEntries, isAutomatic, strong);
  }

  public CompactionOptions withAutomatic(boolean next) {
    return new CompactionOptions(threads, bytesPerSecond, maxSpaceShare, stepEntries, next, strong);
  }

  public CompactionOptions with(StrongCompression next) {
    return new CompactionOptions(
        threads, bytesPerSecond, maxSpaceShare, stepEntries, isAutomatic, next);
  }
}
