package io.quorate.sstable.file;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Lifetime;

/**
 * The statistics by which compaction judges the expiring values of an SSTable.
 *
 * <pre>
 * Expiries := lastWriteSeconds i64 | longestLifetimeSeconds i64 | expiringBytes i64
 * </pre>
 *
 * @param lastWriteSeconds wall time of the last write of a tombstone or an expiring value; 0 if
 *     there is none
 * @param longestLifetimeSeconds the longest {@link Lifetime} of all values; at least 0
 * @param expiringBytes size of the expiring values, without their keys and timestamps
 */
public record Expiries(long lastWriteSeconds, long longestLifetimeSeconds, long expiringBytes) {
  void write(ByteWriter out) {
    out.putLong(lastWriteSeconds);
    out.putLong(longestLifetimeSeconds);
    out.putLong(expiringBytes);
  }

  static Expiries read(ByteReader in) {
    return new Expiries(in.readLong(), in.readLong(), in.readLong());
  }
}
