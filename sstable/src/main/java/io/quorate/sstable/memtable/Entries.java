package io.quorate.sstable.memtable;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.EntryCursor;
import java.util.Arrays;

/**
 * The keys and values of a memtable, as bytes in a {@link Slab}. An entry is identified by its
 * address and never moves; {@link EntryTree} keeps the order.
 *
 * <pre>
 * Entry := keyLength i32 | valueLength i32 | key | place, at least 8 bytes
 *   place := the value
 *          | valueAddress i32 | valueCapacity i32     if the sign bit of keyLength is set
 * </pre>
 *
 * <p>A value follows its key until it outgrows its place. Then it moves to another address, with
 * room to grow. Owned by its memtable; not thread-safe until frozen.
 */
final class Entries {
  /** An address at which no entry can be: it is too near to the end of the last chunk. */
  static final int NONE = -1;

  private static final int VALUE_LENGTH = 4;
  private static final int KEY = 8;
  private static final int MOVED = 1 << 31;
  private static final int LEAST_PLACE = 8;
  private static final int CACHE_LINE_BYTES = 64;

  private final Slab slab = new Slab();

  /** Adds an entry with a new key. */
  int add(byte[] key, int keyLength, byte[] value, int offset, int valueLength) {
    int entry = slab.allocate(KEY + keyLength + Math.max(LEAST_PLACE, valueLength));
    byte[] chunk = slab.chunk(entry);
    int at = Slab.offset(entry);
    ByteWriter.setInt(chunk, at, keyLength);
    ByteWriter.setInt(chunk, at + VALUE_LENGTH, valueLength);
    System.arraycopy(key, 0, chunk, at + KEY, keyLength);
    System.arraycopy(value, offset, chunk, at + KEY + keyLength, valueLength);
    return entry;
  }

  byte[] keyBytes(int entry) {
    return slab.chunk(entry);
  }

  static int keyOffset(int entry) {
    return Slab.offset(entry) + KEY;
  }

  int keyLength(int entry) {
    return header(entry) & ~MOVED;
  }

  boolean hasKey(int entry, byte[] key, int length) {
    byte[] chunk = slab.chunk(entry);
    int at = Slab.offset(entry);
    return (ByteReader.intAt(chunk, at) & ~MOVED) == length
        && Arrays.equals(chunk, at + KEY, at + KEY + length, key, 0, length);
  }

  private int header(int entry) {
    return ByteReader.intAt(slab.chunk(entry), Slab.offset(entry));
  }

  int valueLength(int entry) {
    return ByteReader.intAt(slab.chunk(entry), Slab.offset(entry) + VALUE_LENGTH);
  }

  /** The length to which the value can grow without moving. */
  private int valueCapacity(int entry) {
    int header = header(entry);
    if (header < 0) {
      return ByteReader.intAt(slab.chunk(entry), placeOffset(entry) + 4);
    }
    // Allocated was at least the room for the present length.
    int fixed = KEY + header;
    return Slab.rounded(fixed + Math.max(LEAST_PLACE, valueLength(entry))) - fixed;
  }

  private int placeOffset(int entry) {
    return keyOffset(entry) + keyLength(entry);
  }

  byte[] valueBytes(int entry) {
    byte[] chunk = slab.chunk(entry);
    return header(entry) < 0 ? slab.chunk(ByteReader.intAt(chunk, placeOffset(entry))) : chunk;
  }

  int valueOffset(int entry) {
    int place = placeOffset(entry);
    return header(entry) < 0 ? Slab.offset(ByteReader.intAt(slab.chunk(entry), place)) : place;
  }

  /**
   * Replaces a value. When it outgrows its place, the new place has at least {@code capacity}
   * bytes.
   */
  void setValue(int entry, byte[] value, int offset, int length, int capacity) {
    if (length > valueCapacity(entry)) {
      move(entry, Math.max(length, capacity));
    }
    System.arraycopy(value, offset, valueBytes(entry), valueOffset(entry), length);
    ByteWriter.setInt(slab.chunk(entry), Slab.offset(entry) + VALUE_LENGTH, length);
  }

  /** Moves a value to a new place of {@code capacity} bytes. */
  private void move(int entry, int capacity) {
    int address = slab.allocate(capacity);
    System.arraycopy(
        valueBytes(entry),
        valueOffset(entry),
        slab.chunk(address),
        Slab.offset(address),
        valueLength(entry));
    byte[] chunk = slab.chunk(entry);
    int place = placeOffset(entry);
    ByteWriter.setInt(chunk, Slab.offset(entry), keyLength(entry) | MOVED);
    ByteWriter.setInt(chunk, place, address);
    ByteWriter.setInt(chunk, place + 4, capacity);
  }

  /** A cursor over the entries of a memtable. */
  abstract static class Cursor extends EntryCursor {

    final void stand(Entries entries, int entry) {
      byte[] chunk = entries.slab.chunk(entry);
      int at = Slab.offset(entry);
      int header = ByteReader.intAt(chunk, at);
      int place = at + KEY + (header & ~MOVED);
      keyBytes = chunk;
      keyOffset = at + KEY;
      keyLength = header & ~MOVED;
      valueLength = ByteReader.intAt(chunk, at + VALUE_LENGTH);
      if (header < 0) {
        int address = ByteReader.intAt(chunk, place);
        valueBytes = entries.slab.chunk(address);
        valueOffset = Slab.offset(address);
      } else {
        valueBytes = chunk;
        valueOffset = place;
      }
    }
  }

  /** Touches the cache lines of a short entry, so that a later read does not wait for them. */
  int fetch(int entry) {
    byte[] chunk = slab.chunk(entry);
    int at = Slab.offset(entry);
    int last = chunk.length - 1;
    return chunk[at]
        + chunk[Math.min(at + CACHE_LINE_BYTES, last)]
        + chunk[Math.min(at + 2 * CACHE_LINE_BYTES, last)];
  }

  long dataBytes() {
    return slab.allocatedBytes();
  }

  boolean isFull() {
    return slab.isFull();
  }

  long memoryBytes() {
    return slab.memoryBytes();
  }
}
