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

  /** At this backlog, merges no longer pause, and writes may be 0.4 times as fast. */
  public static final int PACED = 8;

  /** Above this backlog, writes are refused if a delay does not slow them down enough. */
  public static final int REFUSED = 16;

  /** Lasting load keeps the backlog below this one, and lets it swing by ten runs. */
  private static final int USUAL = 24;

  /** This backlog has the least rate of writes, which any strategy can sustain. */
  public static final int SLOWEST = 36;

  /**
   * Above this backlog, a table that the writers of all tables share refuses them. A replica that
   * delays alone can hold stays below it: one merge takes up to {@link #SLOWEST} runs, which count
   * until it ends, and as many may arrive meanwhile.
   */
  public static final int SHARED_REFUSED = 2 * SLOWEST;

  /**
   * Returns the rate of writes, as a multiple of the speed of merges. It is a half at five runs, a
   * third at ten, and so on. So it falls early, and changes little while runs pile up during a long
   * merge. Above {@link #USUAL} it also halves with each four runs, which limits the backlog.
   */
  public double rateFactor() {
    int counted = Math.min(runs, SLOWEST);
    return Math.pow(0.5, Math.max(0, counted - USUAL) / 4.0) / (1 + counted / 5.0);
  }

  /** Returns whether the backlog has grown beyond that of the least rate. */
  public boolean isFarBehind() {
    return pacesWrites && runs > SLOWEST;
  }

  /** Returns 0 if merges keep up, and at least 1 if they must not pause. */
  public double urgency() {
    return pacesWrites ? 1 : (double) runs / PACED;
  }
}
