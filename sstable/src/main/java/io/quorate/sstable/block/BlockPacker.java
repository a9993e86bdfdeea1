package io.quorate.sstable.block;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.StoreKey;

/**
 * Packs entries into a data block, as it is stored in a file. {@link BlockUnpacker} makes it
 * searchable.
 *
 * <pre>
 * Packed := entry* | unpackedLength u32
 * Entry  := control u8
 *         | [token i64 with its sign bit flipped]                  if TOKEN
 *         | [keyLength u16]                                        if PARTITION, not SAME_LENGTH
 *         | [key]                                                  if PARTITION
 *         | [rowLength uvarint | row]                              if PARTITION, not SAME_ROW
 *         | [rowShared uvarint | rowRest uvarint | rest of row]    unless PARTITION
 *         | valueRest uvarint | rest of value
 *   control: 80 PARTITION (another than that of the entry before), 40 SAME_LENGTH of its key and
 *            20 SAME_ROW as in the entry before, 10 TOKEN (not the one that the {@link Partitioner}
 *            gives); the low four bits tell how many bytes the value shares with the value before,
 *            from its start
 * </pre>
 *
 * <p>The first entry of a block has PARTITION and shares nothing. So a packed block begins with a
 * byte of 80 or more, while unpacked blocks begin with 0. Values mostly share their flags and the
 * high bytes of their timestamps.
 *
 * <p>Reused, not thread-safe.
 */
public final class BlockPacker {
  static final int PARTITION = 0x80;
  static final int SAME_LENGTH = 0x40;
  static final int SAME_ROW = 0x20;
  static final int TOKEN = 0x10;
  static final int VALUE_SHARED = 0x0F;

  /** Greatest size of an entry without its key and value: the control byte and three lengths. */
  private static final int MOST_BESIDES = 1 + 3 * 5;

  private final Partitioner partitioner;
  private final ByteWriter out = new ByteWriter(8 << 10);
  private int entryCount;
  private int unpackedBytes;

  /** The first bytes of the previous value. */
  private long valueStart;

  private long valueSecond;
  private int valueLengthBefore;

  public BlockPacker(Partitioner partitioner) {
    this.partitioner = partitioner;
  }

  public void clear() {
    out.clear();
    entryCount = 0;
    unpackedBytes = 0;
    valueLengthBefore = 0;
  }

  /**
   * Adds an entry.
   *
   * @param step the key, compared with the previous key, which may be in another block
   * @param hasPartitionersToken whether the token is known to be the partitioner's
   */
  public void add(
      KeyStep step, boolean hasPartitionersToken, byte[] value, int valueOffset, int valueLength) {
    boolean first = entryCount == 0;
    boolean samePartition = !first && !step.newPartition;
    int sharedUnpacked =
        BlockUnpacker.isRestart(entryCount)
            ? 0
            : samePartition ? step.shared : Math.min(step.shared, 8);
    unpackedBytes += BlockUnpacker.entryBytes(sharedUnpacked, step.keyLength, valueLength);
    entryCount++;
    int valueShared = valueShared(value, valueOffset, valueLength);
    // Reserved once, since many short pieces follow.
    out.reserve(MOST_BESIDES + step.keyLength + valueLength);
    int keyEnd =
        samePartition
            ? addRow(step, valueShared)
            : addPartition(step, first, hasPartitionersToken, valueShared);
    out.setLength(
        setLengthPrefixed(keyEnd, value, valueOffset + valueShared, valueLength - valueShared));
  }

  /** Writes a byte string with its length before it, and returns the offset after it. */
  private int setLengthPrefixed(int at, byte[] bytes, int offset, int length) {
    int start = ByteWriter.setUvarint(out.bytes(), at, length);
    ByteWriter.copy(bytes, offset, out.bytes(), start, length);
    return start + length;
  }

  /** Number of bytes at the start of a value that the previous value has, too. */
  private int valueShared(byte[] value, int offset, int length) {
    long start = start(value, offset, length);
    long second = start(value, offset + 8, length - 8);
    long differing = start ^ valueStart;
    int shared =
        differing != 0
            ? Long.numberOfLeadingZeros(differing) / Byte.SIZE
            : 8 + Long.numberOfLeadingZeros(second ^ valueSecond) / Byte.SIZE;
    int limit = Math.min(length, valueLengthBefore);
    valueStart = start;
    valueSecond = second;
    valueLengthBefore = length;
    return Math.min(shared, Math.min(limit, VALUE_SHARED));
  }

  /** The first eight bytes, filled up with zeros. */
  private static long start(byte[] bytes, int offset, int length) {
    if (length >= 8) {
      return ByteReader.longAt(bytes, offset);
    }
    long start = 0;
    for (int i = 0; i < length; i++) {
      start |= (bytes[offset + i] & 0xFFL) << (56 - 8 * i);
    }
    return start;
  }

  /** Writes an entry of a new partition up to its value, and returns the offset after it. */
  private int addPartition(
      KeyStep step, boolean first, boolean hasPartitionersToken, int valueShared) {
    byte[] key = step.key;
    int partition = step.partitionLength;
    boolean sameLength = step.sameLength && !first;
    boolean sameRow = step.sameRow && !first;
    boolean ownToken =
        !hasPartitionersToken
            && StoreKey.token(key, 0) != partitioner.token(key, 10, partition - 10);
    byte[] to = out.bytes();
    int at = out.length();
    to[at++] =
        (byte)
            (PARTITION
                | (sameLength ? SAME_LENGTH : 0)
                | (sameRow ? SAME_ROW : 0)
                | (ownToken ? TOKEN : 0)
                | valueShared);
    if (ownToken) {
      ByteWriter.setLong(to, at, ByteReader.longAt(key, 0));
      at += Long.BYTES;
    }
    int from = sameLength ? 10 : 8;
    ByteWriter.copy(key, from, to, at, partition - from);
    at += partition - from;
    return sameRow ? at : setLengthPrefixed(at, key, partition, step.keyLength - partition);
  }

  /** Writes another row of the partition up to its value, and returns the offset after it. */
  private int addRow(KeyStep step, int valueShared) {
    out.bytes()[out.length()] = (byte) valueShared;
    int at =
        ByteWriter.setUvarint(out.bytes(), out.length() + 1, step.shared - step.partitionLength);
    return setLengthPrefixed(at, step.key, step.shared, step.keyLength - step.shared);
  }

  public boolean isEmpty() {
    return entryCount == 0;
  }

  public int sizeBytes() {
    return out.length() + 4;
  }

  /** Ends the block. The result is valid until {@link #clear}. */
  public ByteWriter finish() {
    out.putInt(unpackedBytes + BlockUnpacker.restartBytes(entryCount));
    return out;
  }
}
