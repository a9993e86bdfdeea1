package io.quorate.sstable.table;

/**
 * The extent to which the merges of a table are behind its writes.
 *
 * @param runs the sorted runs over one token, beyond those that the strategy leaves alone
 * @param isOfGarbage whether the runs stand for too much garbage on a full disk
 * @param pacesWrites true from more than {@link #PACED} runs on, until none is left. False while
 *     the table cannot be merged, because then slower writes would not help
 */
public record Backlog(int runs, boolean isOfGarbage, boolean pacesWrites) {
  public static final Backlog NONE = new Backlog(0, false, false);

  /** At this backlog, merges no longer pause, and writes may be as fast as they are. */
  public static final int PACED = 8;

  /** Above this backlog, writes are refused if a delay does not slow them down enough. */
  public static final int REFUSED = 16;

  /** So many further runs halve the rate of writes. */
  private static final double HALVING = 4;

  /** This backlog has the least rate of writes, which any strategy can sustain. */
  public static final int SLOWEST = 32;

  /** Returns the rate of writes, as a multiple of the speed of merges. */
  public double rateFactor() {
    return Math.pow(2, (PACED - Math.min(runs, SLOWEST)) / HALVING);
  }

  /** Returns 0 if merges keep up, and at least 1 if they must not pause. */
  public double urgency() {
    return pacesWrites ? 1 : (double) runs / PACED;
  }
}
