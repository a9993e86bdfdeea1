package io.quorate.sstable.row;

import java.util.concurrent.TimeUnit;

/**
 * Selects the data that a merge leaves out after it has been applied. Tombstones are purged when
 * all replicas have received them, and all older data that they may cover is part of the merge.
 *
 * @param beforeSeconds purges tombstones that were made before this wall time
 * @param belowTimestampMicros purges only tombstones with a lower timestamp
 * @param sinceMicros leaves out all data with a lower timestamp, also values. Replicas that are
 *     known to have the same older data compare only the rest
 * @param lag keeps the tombstones and expired values that an absent replica still needs
 */
public record Purge(long beforeSeconds, long belowTimestampMicros, long sinceMicros, Lag lag) {
  public static final Purge NONE = new Purge(0, Long.MIN_VALUE);

  /**
   * The state of a replica that may lack recent writes. It may still have the older values that a
   * tombstone or an expired value covers.
   *
   * @param receivedSeconds the replica has the data whose write and timestamp are before this wall
   *     time
   */
  public record Lag(long receivedSeconds) {
    /** No replica is absent. */
    public static final Lag NONE = new Lag(Long.MAX_VALUE);

    /** Returns whether the replica needs a tombstone or an expired value. */
    public boolean needs(long timestampMicros, long writtenSeconds) {
      return writtenSeconds >= receivedSeconds
          || timestampMicros >= TimeUnit.SECONDS.toMicros(receivedSeconds);
    }
  }

  /** A purge without absent replicas. */
  public Purge(long beforeSeconds, long belowTimestampMicros, long sinceMicros) {
    this(beforeSeconds, belowTimestampMicros, sinceMicros, Lag.NONE);
  }

  /** Leaves out only tombstones. */
  public Purge(long beforeSeconds, long belowTimestampMicros) {
    this(beforeSeconds, belowTimestampMicros, Long.MIN_VALUE);
  }

  /** Leaves out only data with a lower timestamp. */
  public static Purge olderThan(long sinceMicros) {
    return new Purge(0, Long.MIN_VALUE, sinceMicros);
  }

  /** Returns the same purge for a table with an absent replica. */
  public Purge with(Lag absent) {
    return new Purge(beforeSeconds, belowTimestampMicros, sinceMicros, absent);
  }

  /** Returns the same purge, but only of data with a lower timestamp. */
  public Purge below(long timestampMicros) {
    return new Purge(
        beforeSeconds, Math.min(belowTimestampMicros, timestampMicros), sinceMicros, lag);
  }

  /** Returns whether a tombstone is left out. */
  boolean drops(long timestampMicros, long localSeconds) {
    return drops(timestampMicros, localSeconds, localSeconds);
  }

  /**
   * Returns whether a tombstone or an expired value is left out.
   *
   * @param writtenSeconds wall time of its write
   * @param goneSeconds wall time of the deletion or the expiry
   */
  public boolean drops(long timestampMicros, long writtenSeconds, long goneSeconds) {
    return isOld(timestampMicros)
        || (goneSeconds < beforeSeconds
            && timestampMicros < belowTimestampMicros
            && !lag.needs(timestampMicros, writtenSeconds));
  }

  /** Returns whether an expired value is left out. */
  boolean dropsExpired(long timestampMicros, int ttlSeconds, long expiresAtSeconds) {
    return drops(timestampMicros, expiresAtSeconds - ttlSeconds, expiresAtSeconds);
  }

  boolean drops(Deletion deletion) {
    return drops(deletion.timestampMicros(), deletion.localSeconds());
  }

  /** Returns whether data is left out because of its timestamp. */
  boolean isOld(long timestampMicros) {
    return timestampMicros < sinceMicros;
  }

  /** Returns whether values are left out, too. */
  public boolean hasValues() {
    return sinceMicros != Long.MIN_VALUE;
  }

  /** Returns whether nothing is left out. */
  public boolean isNone() {
    return beforeSeconds == 0 && !hasValues();
  }
}
