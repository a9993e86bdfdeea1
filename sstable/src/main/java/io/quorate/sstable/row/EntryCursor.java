package io.quorate.sstable.row;

import java.io.IOException;

/**
 * A cursor over the entries of a memtable or an SSTable, in the order of {@link StoreKey}. After a
 * move has returned true, the fields have the current entry. They are valid until the next move.
 * Not thread-safe.
 */
public abstract class EntryCursor {
  protected byte[] keyBytes = RowKeys.LOWEST;
  protected int keyOffset;
  protected int keyLength;
  protected byte[] valueBytes = RowKeys.LOWEST;
  protected int valueOffset;
  protected int valueLength;

  /** See {@link #hasPartitionersToken()}. */
  protected boolean hasPartitionersToken;

  /** Upper bound of the timestamps in the memtable or SSTable. */
  public long newestMicros() {
    return Long.MAX_VALUE;
  }

  /** Upper bound of the timestamps in the pieces of split rows. */
  protected long newestPieceMicros() {
    return newestMicros();
  }

  /**
   * Returns the range tombstones of a partition. Reading them does not move this cursor. They are
   * valid until this method is called again.
   *
   * @param key begins with the partition's part of the {@link StoreKey}
   */
  public abstract RangeTombstones rangeTombstones(byte[] key);

  /**
   * Promises that only the entries of one partition are wanted. A move forward may then return
   * false where it would reach a later partition.
   *
   * @param partition the partition's part of the {@link StoreKey}
   */
  public void confineTo(byte[] partition) {}

  /** Returns whether the entry is a row or a piece of one, and not a deletion of several rows. */
  public final boolean isOfRow() {
    return StoreKey.isOfRow(keyBytes, keyOffset, keyLength);
  }

  /** Returns the length of the {@link StoreKey} of the row to which the entry belongs. */
  public final int rowLength() {
    return StoreKey.rowLength(keyBytes, keyOffset, keyLength, valueBytes, valueOffset);
  }

  /** Moves to the first entry whose key is not below the given one. */
  public abstract boolean seekAtOrAfter(byte[] key, int length) throws IOException;

  /** Moves to the last entry whose key is below the given one. */
  public abstract boolean seekBefore(byte[] key, int length) throws IOException;

  public abstract boolean next() throws IOException;

  public abstract boolean previous() throws IOException;

  /** The array that holds the key. */
  public final byte[] keyBytes() {
    return keyBytes;
  }

  public final int keyOffset() {
    return keyOffset;
  }

  public final int keyLength() {
    return keyLength;
  }

  /** The array that holds the value. */
  public final byte[] valueBytes() {
    return valueBytes;
  }

  public final int valueOffset() {
    return valueOffset;
  }

  public final int valueLength() {
    return valueLength;
  }

  /**
   * Returns whether the token is known to be the one that the {@link Partitioner} gives for the
   * key.
   */
  public final boolean hasPartitionersToken() {
    return hasPartitionersToken;
  }
}
