package io.quorate.sstable.row;

/**
 * A tombstone of a row, a range, a collection or a partition. It deletes all data that it covers
 * and whose timestamp is not greater. Of two deletions the one with the greater timestamp wins,
 * then the one with the greater date.
 *
 * @param timestampMicros greatest timestamp of the deleted data
 * @param date see {@link Dates}
 */
public record Deletion(long timestampMicros, long date) implements Comparable<Deletion> {

  /** No deletion. */
  public static final Deletion NONE = new Deletion(Long.MIN_VALUE, 0);

  static Deletion read(ByteReader in) {
    return new Deletion(in.readLong(), Dates.read(in));
  }

  void write(ByteWriter out) {
    out.putLong(timestampMicros);
    Dates.write(out, date);
  }

  /** Returns the wall time of the deletion, by which it is purged. */
  public long localSeconds() {
    return Dates.seconds(date);
  }

  public boolean isNone() {
    return timestampMicros == Long.MIN_VALUE;
  }

  public boolean covers(long otherTimestampMicros) {
    return otherTimestampMicros <= timestampMicros && !isNone();
  }

  /**
   * Returns whether this deletes everything that is not newer than a timestamp, deletions included.
   * At an equal timestamp another deletion could still win by its date.
   */
  public boolean deletesAllUpTo(long newestMicros) {
    return newestMicros < timestampMicros;
  }

  public boolean supersedes(Deletion other) {
    return compareTo(other) > 0;
  }

  public Deletion or(Deletion other) {
    return other.supersedes(this) ? other : this;
  }

  @Override
  public int compareTo(Deletion other) {
    int byTimestamp = Long.compare(timestampMicros, other.timestampMicros);
    return byTimestamp != 0 ? byTimestamp : Dates.compare(date, other.date);
  }
}
