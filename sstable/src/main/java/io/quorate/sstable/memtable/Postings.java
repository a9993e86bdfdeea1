package io.quorate.sstable.memtable;

import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.EntryCursor;

/** The postings of one index of a memtable. They are always sorted. Owned by the memtable. */
final class Postings extends PostingCollector {
  private final Entries entries = new Entries();
  private final EntryTree tree = new EntryTree(entries, true);

  Postings(SecondaryIndex index) {
    super(index);
  }

  @Override
  void store(byte[] key, int keyLength, ByteWriter value) {
    tree.findOrAdd(key, keyLength, value.bytes(), 0, value.length());
  }

  /** Returns a cursor over the postings in order. It is valid until the next row is added. */
  EntryCursor cursor() {
    return tree.cursor();
  }

  @Override
  public long memoryBytes() {
    return tree.entryCount() == 0 ? 0 : entries.memoryBytes() + tree.memoryBytes();
  }

  boolean isFull() {
    return entries.isFull();
  }
}
