package io.quorate.sstable.block;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.StoreKey;
import java.util.Arrays;

/**
 * Reads the entries of a packed data block ({@link BlockPacker} draws it) in order. Each key is
 * copied to an array. A value is completed in place: the bytes that it shares with the previous
 * value are written before it, over bytes that were read already. So a block can be read only once.
 *
 * <p>The checksum was verified before. An invalid structure leads to a {@link MalformedException}
 * or an {@link IndexOutOfBoundsException}. Reused, not thread-safe.
 */
public final class PackedEntries {
  private final Partitioner partitioner;
  private final ByteReader in = new ByteReader();

  /** Allocated with the first block, because reads from the cache have no packed blocks. */
  public byte[] key = RowKeys.LOWEST;

  public int keyLength;

  /** Number of bytes that the key shares with the previous key. */
  int shared;

  /** True if the token is the one that the partitioner gives. */
  public boolean hasPartitionersToken;

  /** Offset of the value in the block. */
  public int valueOffset;

  public int valueLength;

  /** The control byte of the entry. */
  int control;

  int partitionLength;

  /** The first 16 bytes of the value. */
  private long valueStart;

  private long valueSecond;

  public PackedEntries(Partitioner partitioner) {
    this.partitioner = partitioner;
  }

  /**
   * Takes a block, which is the first part of an array and will be changed. Moves before the first
   * entry.
   */
  public void over(byte[] packed, int length) {
    if (key.length == 0) {
      key = new byte[128];
    }
    in.over(packed, 0, length - Integer.BYTES);
    keyLength = 0;
    partitionLength = 0;
    valueLength = 0;
  }

  /**
   * Moves to the first entry of a partition, unless the current one belongs to it. This is faster
   * than {@link #next}, since a token is computed only when the key of the partition is equal.
   *
   * @param bound a key; its token and its partition are compared
   * @return false if the rest of the block has no such partition. Then the block is used up
   */
  public boolean findPartition(byte[] bound, int length) {
    int prefix = length < 10 ? 0 : 10 + ByteReader.unsignedShortAt(bound, 8);
    if (prefix == 0 || prefix > length) {
      return false;
    }
    if (partitionLength == prefix && StoreKey.hasPrefix(key, 0, keyLength, bound, prefix)) {
      return true;
    }
    while (next(false)) {
      if (isAtStartOf(bound, prefix)) {
        return true;
      }
    }
    return false;
  }

  /** Compares the partition after {@code next(false)}, and completes the key if it is equal. */
  private boolean isAtStartOf(byte[] bound, int prefix) {
    if (partitionLength != prefix || !Arrays.equals(key, 8, prefix, bound, 8, prefix)) {
      return false;
    }
    if (hasPartitionersToken) {
      ByteWriter.setLong(key, 0, partitioner.token(key, 10, prefix - 10) ^ Long.MIN_VALUE);
    }
    return ByteReader.longAt(key, 0) == ByteReader.longAt(bound, 0);
  }

  /** Ends the block early. */
  public void end() {
    in.over(RowKeys.LOWEST, 0, 0);
  }

  /** The array that holds the values. */
  public byte[] bytes() {
    return in.bytes();
  }

  public boolean next() {
    return next(true);
  }

  /**
   * @param computesToken if false, the key has 0 in place of a token that the partitioner gives
   */
  private boolean next(boolean computesToken) {
    if (!in.hasRemaining()) {
      return false;
    }
    control = in.readByte();
    if ((control & BlockPacker.PARTITION) != 0) {
      readPartition(computesToken);
    } else {
      readRow();
    }
    int valueShared = control & BlockPacker.VALUE_SHARED;
    if (valueShared > valueLength) {
      throw new MalformedException(
          "a value shares more bytes than the previous value has, before " + in.position());
    }
    int rest = in.readLength();
    if (valueShared > 0) {
      restoreValue(valueShared);
    }
    valueOffset = in.position() - valueShared;
    valueLength = valueShared + rest;
    keepValueStart(valueShared);
    in.skipChecked(rest);
    return true;
  }

  private void readPartition(boolean computesToken) {
    long tokenBefore = keyLength == 0 ? 0 : ByteReader.longAt(key, 0);
    int lengthBefore = partitionLength;
    boolean ownToken = (control & BlockPacker.TOKEN) != 0;
    long token = ownToken ? in.readLong() : 0;
    if ((control & BlockPacker.SAME_LENGTH) == 0) {
      partitionLength = 10 + in.readUnsignedShort();
    } else if (lengthBefore == 0) {
      throw new MalformedException("the first entry of a block shares its key");
    }
    int partitionKeyAt = in.position();
    int partitionKeyLength = partitionLength - 10;
    in.skip(partitionKeyLength);
    if (!ownToken && computesToken) {
      token = partitioner.token(in.bytes(), partitionKeyAt, partitionKeyLength) ^ Long.MIN_VALUE;
    }
    hasPartitionersToken = !ownToken;
    shared = Long.numberOfLeadingZeros(token ^ tokenBefore) / Byte.SIZE;
    if ((control & BlockPacker.SAME_ROW) == 0) {
      int rowLength = in.readLength();
      keyLength = partitionLength + rowLength;
      reserve();
      ByteWriter.copy(in.bytes(), in.position(), key, partitionLength, rowLength);
      in.skipChecked(rowLength);
    } else if (partitionLength != lengthBefore) {
      int rowLength = keyLength - lengthBefore;
      keyLength = partitionLength + rowLength;
      reserve();
      System.arraycopy(key, lengthBefore, key, partitionLength, rowLength);
    }
    putPartition(token, partitionKeyAt, partitionKeyLength);
  }

  private void readRow() {
    shared = partitionLength + in.readUvarint();
    if (partitionLength == 0 || shared > keyLength) {
      throw new MalformedException(
          "a row key shares more bytes than the previous key has, before " + in.position());
    }
    int rest = in.readLength();
    keyLength = shared + rest;
    reserve();
    ByteWriter.copy(in.bytes(), in.position(), key, shared, rest);
    in.skipChecked(rest);
  }

  /** Writes the partition's part of the key. The row key after it stays as it is. */
  private void putPartition(long token, int offset, int length) {
    ByteWriter.setLong(key, 0, token);
    if (length == 16) {
      // Written in the same words in which the key is read later. Otherwise the read would have to
      // wait.
      byte[] bytes = in.bytes();
      long first = ByteReader.longAt(bytes, offset);
      long second = ByteReader.longAt(bytes, offset + 8);
      long row = ByteReader.longAt(key, 24) & -1L >>> 16;
      ByteWriter.setLong(key, 8, 16L << 48 | first >>> 16);
      ByteWriter.setLong(key, 16, first << 48 | second >>> 16);
      ByteWriter.setLong(key, 24, second << 48 | row);
    } else {
      ByteWriter.setShort(key, 8, length);
      System.arraycopy(in.bytes(), offset, key, 10, length);
    }
  }

  /** Leaves room after the key, so that short copies can write more bytes than needed. */
  private void reserve() {
    if (keyLength > key.length - ByteWriter.SHORT_COPY) {
      key = Arrays.copyOf(key, 2 * keyLength + ByteWriter.SHORT_COPY);
    }
  }

  /** Writes the bytes that the value shares with the previous value before the rest of it. */
  private void restoreValue(int count) {
    byte[] bytes = in.bytes();
    int at = in.position();
    if (at >= 16) {
      // The bytes before were read already, so more of them than needed can be overwritten.
      int dropBits = (16 - count) * Byte.SIZE;
      if (dropBits >= Long.SIZE) {
        ByteWriter.setLong(bytes, at - 8, valueStart >>> (dropBits - Long.SIZE));
      } else {
        long end = (valueSecond >>> dropBits) | (valueStart << (Long.SIZE - dropBits));
        ByteWriter.setLong(bytes, at - 16, valueStart >>> dropBits);
        ByteWriter.setLong(bytes, at - 8, end);
      }
      return;
    }
    for (int i = 0; i < count; i++) {
      long word = i < 8 ? valueStart : valueSecond;
      bytes[at - count + i] = (byte) (word >>> (56 - 8 * (i & 7)));
    }
  }

  /**
   * Stores the first bytes of the value for the next entry. The shared bytes are known already.
   * Reading them again would mean to wait for the write that has just restored them.
   */
  private void keepValueStart(int sharedBytes) {
    byte[] bytes = in.bytes();
    int at = in.position();
    if (at > bytes.length - 16) {
      keepValueStartAtEnd();
      return;
    }
    long first = ByteReader.longAt(bytes, at);
    long second = ByteReader.longAt(bytes, at + 8);
    int bits = sharedBytes % 8 * Byte.SIZE;
    long knownBits = ~(-1L >>> bits);
    if (sharedBytes < 8) {
      valueStart = (valueStart & knownBits) | (first >>> bits);
      valueSecond = (first << (63 - bits) << 1) | (second >>> bits);
    } else {
      valueSecond = (valueSecond & knownBits) | (first >>> bits);
    }
  }

  private void keepValueStartAtEnd() {
    valueStart = 0;
    valueSecond = 0;
    for (int i = 0; i < Math.min(valueLength, 16); i++) {
      long bits = (in.bytes()[valueOffset + i] & 0xFFL) << (56 - 8 * (i & 7));
      valueStart |= i < 8 ? bits : 0;
      valueSecond |= i < 8 ? 0 : bits;
    }
  }
}
