package io.quorate.sstable.row;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The range tombstones of one partition in a memtable, an SSTable or a fragment. They are disjoint,
 * and one of them is found without reading the others. Not thread-safe.
 */
public interface RangeTombstones {
  /** Returns the first range that ends after a bound; null if there is none. */
  @Nullable RangeTombstone firstEndingAfter(byte[] bound) throws IOException;

  /** Returns the last range that starts before a bound; null if there is none. */
  @Nullable RangeTombstone lastStartingBefore(byte[] bound) throws IOException;

  /** Upper bound of the timestamps. */
  long newestMicros();
}
