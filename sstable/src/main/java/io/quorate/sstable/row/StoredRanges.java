package io.quorate.sstable.row;

import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The range tombstones of one partition in an SSTable. Each is an entry between the partition's
 * head and its rows, so the index of the SSTable finds it like a row. Not thread-safe.
 *
 * <pre>
 * key   := partition | 00 | end
 * value := timestampMicros i64 | Date | start
 * </pre>
 */
public final class StoredRanges implements RangeTombstones {
  static final int PREFIX = 0;

  private final EntryCursor entries;
  private final ByteWriter key = new ByteWriter(64);
  private final int prefixLength;

  /** The range at which the cursor is; null if it is not at a range. */
  private @Nullable RangeTombstone current;

  /**
   * @param partition begins with the partition's part of the {@link StoreKey}
   * @param entries a cursor over the SSTable, which this object moves
   */
  public StoredRanges(byte[] partition, EntryCursor entries) {
    this.entries = entries;
    key.put(partition, 0, StoreKey.partitionLength(partition, 0));
    key.putByte(PREFIX);
    this.prefixLength = key.length;
  }

  /** Appends the rest of a range's key to that of its partition, and writes its value. */
  public static void write(RangeTombstone range, ByteWriter key, ByteWriter value) {
    key.putByte(PREFIX);
    key.put(range.end());
    range.deletion().write(value);
    value.put(range.start());
  }

  /** Returns the deletion in the value of a range. */
  public static Deletion deletion(byte[] value, int offset, int length) {
    ByteReader in = new ByteReader();
    in.over(value, offset, length);
    return Deletion.read(in);
  }

  /** Returns the range at which a cursor is. */
  public static RangeTombstone read(EntryCursor entry) {
    int endOffset = entry.keyOffset + StoreKey.partitionLength(entry.keyBytes, entry.keyOffset) + 1;
    byte[] end = Arrays.copyOfRange(entry.keyBytes, endOffset, entry.keyOffset + entry.keyLength);
    ByteReader in = new ByteReader();
    in.over(entry.valueBytes, entry.valueOffset, entry.valueLength);
    Deletion deletion = Deletion.read(in);
    return new RangeTombstone(in.readBytes(in.end - in.position), end, deletion);
  }

  @Override
  public @Nullable RangeTombstone firstEndingAfter(byte[] bound) throws IOException {
    if (current != null && Arrays.compareUnsigned(current.end(), bound) <= 0) {
      RangeTombstone next = stand(entries.next());
      if (next == null || Arrays.compareUnsigned(next.end(), bound) > 0) {
        return next;
      }
    }
    keyOf(bound).putByte(0);
    return stand(entries.seekAtOrAfter(key.bytes, key.length));
  }

  @Override
  public @Nullable RangeTombstone lastStartingBefore(byte[] bound) throws IOException {
    if (current != null && Arrays.compareUnsigned(current.start(), bound) >= 0) {
      RangeTombstone previous = stand(entries.previous());
      if (previous == null || Arrays.compareUnsigned(previous.start(), bound) < 0) {
        return previous;
      }
    }
    keyOf(bound);
    RangeTombstone around = stand(entries.seekAtOrAfter(key.bytes, key.length));
    return around != null && Arrays.compareUnsigned(around.start(), bound) < 0
        ? around
        : stand(entries.seekBefore(key.bytes, key.length));
  }

  private ByteWriter keyOf(byte[] end) {
    key.length = prefixLength;
    key.put(end);
    return key;
  }

  private @Nullable RangeTombstone stand(boolean found) {
    boolean isRange =
        found
            && StoreKey.hasPrefix(
                entries.keyBytes, entries.keyOffset, entries.keyLength, key.bytes, prefixLength);
    current = isRange ? read(entries) : null;
    return current;
  }

  @Override
  public long newestMicros() {
    return entries.newestMicros();
  }
}
