package io.quorate.sstable.strategy;

/**
 * The space on a disk, and the limits of compaction that follow from it.
 *
 * <p><i>Garbage</i> is data that was overwritten or deleted, and that a merge would leave out. A
 * <i>fragment</i> is one of the SSTables into which the result of a large merge is cut.
 *
 * @param freeBytes the space that new SSTables may take
 */
public record DiskSpace(long freeBytes, long totalBytes) {
  /** The limit of {@link #allowedGarbage}. Below it, merges would do little but rewrite. */
  private static final double LEAST_GARBAGE = 0.05;

  /**
   * Returns the garbage that a table may have, as a share of its live data.
   *
   * <pre>
   * disk in use   up to 25 %   40 %   50 %   80 %   from 90 %
   * garbage       1.0          0.55   0.25   0.1    0.05
   * </pre>
   */
  public double allowedGarbage() {
    double free = (double) freeBytes / totalBytes;
    return Math.clamp(Math.max(free / 2, 3 * free - 1.25), LEAST_GARBAGE, 1);
  }

  /** Returns the garbage that is not worth a merge. In 1,000 tables it takes 1.5 % of the disk. */
  public long negligibleBytes() {
    return totalBytes >> 16;
  }

  /** Returns whether the disk is more than half full with some further bytes. */
  public boolean isHalfFullWith(long bytes) {
    return freeBytes - bytes < totalBytes / 2;
  }

  /**
   * Returns the size of a table's fragments. A merge needs room for about one of each run. An
   * overwritten table may have smaller ones, so that this room is also small beside the table.
   */
  public long fragmentBytes(long tableBytes, boolean isOverwritten) {
    long most = Math.max(1, totalBytes / 256);
    return isOverwritten ? Math.clamp(tableBytes / 32, leastFragmentBytes(), most) : most;
  }

  /** Returns the least size of fragments, which limits the number of SSTables on a node. */
  public long leastFragmentBytes() {
    return Math.max(1, totalBytes / 4096);
  }

  /**
   * Returns the space that must be left after SSTables of snapshots were rewritten. Their old files
   * stay, so the next merges do not get this space back.
   */
  public long marginBytes(long pinnedBytes) {
    return Math.min(3 * pinnedBytes, totalBytes / 8);
  }
}
