package io.quorate.sstable.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * The data of one partition in SSTables that a merge consults, but does not replace. The merge
 * leaves out the data that they cover, and takes nothing from them. Equal data does not count as
 * covered, so two merges never rely on each other's copy. Not thread-safe.
 */
public final class OutsideRows {
  private final PartitionMerger deletions = new PartitionMerger();
  private final Purge withoutVersions;

  /** The cursors that have not reached the end of the partition. */
  private final List<RowCursor> cursors = new ArrayList<>();

  /**
   * @param withoutVersions the purge of a row that none of these SSTables has
   */
  public OutsideRows(List<PartitionCursor> sources, Purge withoutVersions) throws IOException {
    this.withoutVersions = withoutVersions;
    for (PartitionCursor source : sources) {
      source.addDeletionsTo(deletions);
      if (source.seekAtOrAfter(RowKeys.LOWEST)) {
        cursors.add(source);
      }
    }
    deletions.mergeDeletions();
  }

  /** Returns the deletion of the partition or of a range that covers a row. */
  Deletion covering(byte[] key) throws IOException {
    RangeTombstone range = RowKeys.isStatic(key, 0, key.length) ? null : deletions.nextRange(key);
    return range != null && Arrays.equals(range.start(), key)
        ? range.deletion().or(deletions.partitionDeletion())
        : deletions.partitionDeletion();
  }

  /** Adds the versions of a row, and returns the purge of that row. The keys must ascend. */
  Purge addVersions(byte[] key, RowMerger row, Purge ofPartition) throws IOException {
    Purge purge = withoutVersions;
    row.beginOutside();
    for (Iterator<RowCursor> all = cursors.iterator(); all.hasNext(); ) {
      RowCursor cursor = all.next();
      if (compare(key, cursor) > 0 && !cursor.seekAtOrAfter(key)) {
        all.remove();
      } else if (compare(key, cursor) == 0) {
        row.add(cursor);
        purge = ofPartition;
      }
    }
    return purge;
  }

  private static int compare(byte[] key, RowCursor cursor) {
    return RowKeys.compare(key, cursor.keyBytes, cursor.keyOffset, cursor.keyLength);
  }
}
