package io.quorate.sstable;

import io.quorate.sstable.row.ReadResult;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a page of a range has of each partition. It is called in the order of the ring, on
 * the thread that reads, and by one thread at a time. Its results do not change where a page ends.
 */
@FunctionalInterface
public interface PartitionMapper {
  /** Keeps all rows. */
  PartitionMapper WHOLE = (token, key, rows) -> rows.fragment();

  /** Returns the fragment for the page; null to leave the partition out. */
  byte @Nullable [] map(long token, byte[] key, ReadResult rows);
}
