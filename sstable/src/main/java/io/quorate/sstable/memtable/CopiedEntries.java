package io.quorate.sstable.memtable;

import io.quorate.sstable.row.EntryCursor;

/**
 * Entries copied out of a memtable, for a read that continues while the shard changes the memtable.
 * Owned by the thread that reads.
 */
public final class CopiedEntries {
  private final EntryTree tree = new EntryTree(new Entries());

  /** Adds an entry whose key was not added before. */
  public void add(byte[] key, byte[] value, int valueOffset, int valueLength) {
    tree.findOrAdd(key, key.length, value, valueOffset, valueLength);
  }

  /** The entries in order. Valid until the next {@link #add}. */
  public EntryCursor cursor() {
    return tree.cursor();
  }
}
