package io.quorate.admin.consistency;

import io.quorate.coordinator.replica.Reconciliation;
import io.quorate.sstable.row.Deletion;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentReader.Entry;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * Compares the rows that a client has got with the rows of several replicas.
 *
 * <p>A difference is not always a missed write. The write may have been under way, it may change a
 * column that was not selected, or it may delete a row that does not exist. So the check takes only
 * the writes from before the read, and applies them to a copy of the client's rows. The read was
 * stale if that changes which rows exist, or a cell that the statement needs.
 */
final class StaleReadCheck {
  private final FragmentWriter old = new FragmentWriter().begin();
  private final long beforeMicros;
  private long newestMicros = Long.MIN_VALUE;

  /** A summary of the rows that exist, and of the live cells that the statement needs. */
  private record LiveValues(long hashOfRowKeys, long cells, long sumOfTimestamps) {}

  private StaleReadCheck(long beforeMicros) {
    this.beforeMicros = beforeMicros;
  }

  /**
   * Returns the timestamp of the newest write that a read has missed; empty if it was not stale.
   *
   * @param beforeMicros only writes with a lower timestamp count
   */
  static OptionalLong newestMissed(
      ReadResult got, List<ReadResult> ofReplicas, ReadLimits limits, long beforeMicros) {
    List<ReadResult> all = new ArrayList<>(List.of(got));
    for (ReadResult each : ofReplicas) {
      byte[] old = new StaleReadCheck(beforeMicros).oldPart(each.fragment());
      all.add(new ReadResult(old, each.liveRows(), each.reached()));
    }
    byte[] missing = Reconciliation.of(all, limits).missingIn(got.fragment());
    if (missing == null) {
      return OptionalLong.empty();
    }
    StaleReadCheck missed = new StaleReadCheck(beforeMicros);
    byte[] repaired =
        new FragmentMerger().begin().add(got.fragment()).add(missed.oldPart(missing)).merge();
    return live(repaired, limits).equals(live(got.fragment(), limits))
        ? OptionalLong.empty()
        : OptionalLong.of(missed.newestMicros);
  }

  private byte[] oldPart(byte[] fragment) {
    FragmentReader reader = new FragmentReader().reset(fragment);
    Deletion deletion = reader.partitionDeletion();
    if (!deletion.isNone() && takes(deletion.timestampMicros())) {
      old.partitionDeletion(deletion.timestampMicros(), deletion.date());
    }
    for (Entry entry = reader.next(); entry != Entry.END; entry = reader.next()) {
      if (entry != Entry.RANGE_TOMBSTONE) {
        addOldPart(reader.rowKey(), reader.row(new RowReader()));
      } else if (takes(reader.timestampMicros())) {
        old.rangeTombstone(reader.rangeTombstone());
      }
    }
    return old.finish();
  }

  private void addOldPart(byte[] key, RowReader row) {
    old.beginRow(key);
    if (row.hasLiveness() && takes(row.livenessTimestampMicros())) {
      old.rowLiveness(row.livenessTimestampMicros(), row.livenessTtlSeconds(), row.livenessDate());
    }
    if (row.hasDeletion() && takes(row.deletionTimestampMicros())) {
      old.rowDeletion(row.deletionTimestampMicros(), row.deletionDate());
    }
    while (row.nextCell()) {
      if (takes(row.timestampMicros())) {
        old.copyCell(row);
      }
    }
    old.endRow();
  }

  /** Returns whether a write is old enough, and notes its timestamp if it is. */
  private boolean takes(long timestampMicros) {
    if (timestampMicros >= beforeMicros) {
      return false;
    }
    newestMicros = Math.max(newestMicros, timestampMicros);
    return true;
  }

  private static LiveValues live(byte[] fragment, ReadLimits limits) {
    long rows = 0;
    long cells = 0;
    long sum = 0;
    FragmentReader reader = new FragmentReader().reset(fragment);
    while (reader.nextRow()) {
      RowReader row = reader.row(new RowReader());
      boolean exists = row.hasLiveness() && !row.livenessExpired(limits.nowSeconds());
      while (row.nextCell()) {
        if (row.isLiveCell(limits.nowSeconds())) {
          exists = true;
          if (limits.cells().wants(row)) {
            cells++;
            sum += row.timestampMicros();
          }
        }
      }
      if (exists && !reader.isStaticRow()) {
        rows = 31 * rows + Arrays.hashCode(reader.rowKey());
      }
    }
    return new LiveValues(rows, cells, sum);
  }
}
