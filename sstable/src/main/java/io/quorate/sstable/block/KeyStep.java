package io.quorate.sstable.block;

import io.quorate.environment.Invariant;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.StoreKey;
import java.util.Arrays;

/**
 * Compares the key of an entry with the previous key while an SSTable is written. The result tells
 * the order, whether a new partition begins, and which bytes can be left out. Reused, not
 * thread-safe.
 */
public final class KeyStep {
  /** A copy of the current key. */
  public byte[] key = new byte[64];

  public int keyLength;
  public int partitionLength;

  /** Number of bytes that the key shares with the previous key. */
  public int shared;

  /** True if the key belongs to another partition than the previous key. True for the first key. */
  public boolean newPartition;

  /** True if the partition's part of the key is as long as that of the previous key. */
  boolean sameLength;

  /** True if the partition is new but the row key is the same. */
  public boolean sameRow;

  /** Takes the next key, which must be above the current one. */
  public void to(byte[] next, int offset, int length) {
    int partitionBefore = partitionLength;
    partitionLength = StoreKey.partitionLength(next, offset);
    shared = shared(next, offset, length);
    checkOrder(next, offset, length);
    newPartition = shared < partitionLength;
    sameLength = partitionLength == partitionBefore;
    sameRow =
        newPartition
            && keyLength > 0
            && length - partitionLength == keyLength - partitionBefore
            && isRow(next, offset + partitionLength, partitionBefore);
    if (length > key.length) {
      key = new byte[2 * length];
    }
    ByteWriter.copy(next, offset, key, 0, length);
    keyLength = length;
  }

  /** Number of shared bytes. Keys of different partitions mostly differ in the token. */
  private int shared(byte[] next, int offset, int length) {
    if (keyLength == 0) {
      return 0;
    }
    long differing = ByteReader.longAt(next, offset) ^ ByteReader.longAt(key, 0);
    if (differing != 0) {
      return Long.numberOfLeadingZeros(differing) / Byte.SIZE;
    }
    int limit = Math.min(keyLength, length);
    int mismatch = Arrays.mismatch(key, 0, limit, next, offset, offset + limit);
    return mismatch < 0 ? limit : mismatch;
  }

  private void checkOrder(byte[] next, int offset, int length) {
    boolean above =
        shared == keyLength
            ? length > shared
            : shared < length && (next[offset + shared] & 0xFF) > (key[shared] & 0xFF);
    Invariant.check(above, "entries are written in order");
  }

  /**
   * Compares the row keys with a loop. They are mostly short, and a method call would take longer.
   */
  private boolean isRow(byte[] next, int offset, int rowBefore) {
    for (int i = rowBefore; i < keyLength; i++) {
      if (key[i] != next[offset + i - rowBefore]) {
        return false;
      }
    }
    return true;
  }
}
