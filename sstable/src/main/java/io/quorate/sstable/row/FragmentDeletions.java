package io.quorate.sstable.row;

import io.quorate.sstable.row.FragmentReader.Entry;
import org.jspecify.annotations.Nullable;

/** Separates the deletions of a fragment from its values. */
public final class FragmentDeletions {
  private FragmentDeletions() {}

  /** Returns a fragment that has only the deletions of another one; null if there are none. */
  public static byte @Nullable [] of(byte[] fragment) {
    if (!hasAny(fragment)) {
      return null;
    }
    FragmentReader in = new FragmentReader().reset(fragment);
    FragmentWriter out = new FragmentWriter().begin();
    out.partitionDeletion(in.partitionDeletion());
    RowReader row = new RowReader();
    for (Entry entry = in.next(); entry != Entry.END; entry = in.next()) {
      if (entry == Entry.RANGE_TOMBSTONE) {
        out.rangeTombstone(in.rangeTombstone());
      } else if (hasAny(in.row(row))) {
        copy(in.row(row), out.beginRow(in.rowKey()));
      }
    }
    return out.finish();
  }

  private static void copy(RowReader row, FragmentWriter out) {
    if (row.hasDeletion()) {
      out.rowDeletion(row.deletionTimestampMicros(), row.deletionDate());
    }
    while (row.nextCell()) {
      if (row.isTombstone() || row.isComplexDeletion()) {
        out.copyCell(row);
      }
    }
    out.endRow();
  }

  private static boolean hasAny(byte[] fragment) {
    FragmentReader in = new FragmentReader().reset(fragment);
    RowReader row = new RowReader();
    for (Entry entry = in.next(); entry != Entry.END; entry = in.next()) {
      if (entry == Entry.RANGE_TOMBSTONE || hasAny(in.row(row))) {
        return true;
      }
    }
    return !in.partitionDeletion().isNone();
  }

  private static boolean hasAny(RowReader row) {
    while (row.nextCell()) {
      if (row.isTombstone() || row.isComplexDeletion()) {
        return true;
      }
    }
    return row.hasDeletion();
  }
}
