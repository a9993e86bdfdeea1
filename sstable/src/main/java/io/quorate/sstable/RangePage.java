package io.quorate.sstable;

import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Partitions in order.
 *
 * @param partitions each has a canonical, non-empty fragment, which may have tombstones only
 * @param liveRows number of visible regular rows in them
 * @param resume start of the next page; null at the end of the range. A page can be short or empty
 *     without being the last one
 */
public record RangePage(
    List<PartitionRows> partitions, int liveRows, @Nullable RangePosition resume) {
  /** The memory of a partition, besides the bytes of its key and its fragment. */
  private static final int PARTITION_BYTES = 64;

  /** Returns the memory that this page takes. */
  long sizeBytes() {
    long bytes = 0;
    for (PartitionRows partition : partitions) {
      bytes += PARTITION_BYTES + partition.key().length + partition.fragment().length;
    }
    return bytes;
  }
}
