package io.quorate.paxos.transaction;

import io.quorate.coordinator.replica.Reconciliation;
import io.quorate.coordinator.request.RowCompletion;
import io.quorate.coordinator.request.Transaction;
import io.quorate.coordinator.request.Transaction.Part;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows that one attempt locks in one partition. A scan needs only the beginning of its range.
 * An ordinary read tells how far that reaches, and the locked rows have to confirm it.
 *
 * <p>Example: a partition has a million events, and a transaction asks for the latest one. The read
 * finds event 1,000,000. The attempt locks the range from there on, so no newer event can be added.
 * If that event was deleted before the lock, the next attempt reads again, and locks a few more.
 *
 * @param shortened the scans that {@code rows} does not cover, each cut to its covered beginning
 */
record RowsToLock(TableMetadata table, ReadLimits rows, List<ReadLimits> shortened) {
  private static final int MAX_SPARE_DOUBLINGS = 10;

  /** Returns all rows that a part may need. */
  static RowsToLock widest(Part part) {
    return of(part, part.scans(), List.of());
  }

  private static RowsToLock of(Part part, List<ReadLimits> scans, List<ReadLimits> shortened) {
    ReadLimits named = part.rows();
    if (scans.isEmpty()) {
      return new RowsToLock(part.table(), named, shortened);
    }
    List<Slice> slices = new ArrayList<>(named.slices());
    scans.forEach(scan -> slices.addAll(scan.slices()));
    return new RowsToLock(
        part.table(),
        new ReadLimits(
            Slice.union(slices),
            named.includeStatic(),
            false,
            Integer.MAX_VALUE,
            named.nowSeconds(),
            named.cells()),
        shortened);
  }

  /**
   * Finds the rows of a part, with one read for each of its scans.
   *
   * @param misses the number of attempts whose locked rows have not sufficed
   * @param reader reads rows of the partition
   */
  static void find(
      Part part,
      int misses,
      BiConsumer<ReadLimits, Consumer<ReadResult>> reader,
      Consumer<RowsToLock> then) {
    List<ReadLimits> covered = new ArrayList<>();
    List<ReadLimits> shortened = new ArrayList<>();
    long spare = (1L << Math.min(2 * misses, MAX_SPARE_DOUBLINGS)) - 1;
    for (ReadLimits scan : part.scans()) {
      int rows = (int) Math.min(Integer.MAX_VALUE, scan.liveRows() + spare);
      findEnd(
          part.table(),
          scan,
          scan.withLiveRows(rows).withCells(part.rows().cells()),
          reader,
          reached -> {
            if (reached == null) {
              covered.add(scan);
            } else {
              covered.add(scan.upTo(reached));
              shortened.add(covered.getLast());
            }
            if (covered.size() == part.scans().size()) {
              then.accept(of(part, covered, shortened));
            }
          });
    }
    if (part.scans().isEmpty()) {
      then.accept(widest(part));
    }
  }

  /**
   * Reads twice as many rows each time, until enough of them are visible.
   *
   * @param then gets the end of these rows; null if the scan needs its whole range
   */
  private static void findEnd(
      TableMetadata table,
      ReadLimits scan,
      ReadLimits asked,
      BiConsumer<ReadLimits, Consumer<ReadResult>> reader,
      Consumer<byte @Nullable []> then) {
    reader.accept(
        asked,
        found -> {
          if (found.reached() == null || hasAllRows(table, found.fragment(), scan)) {
            then.accept(found.reached());
          } else if (found.liveRows() < asked.liveRows()
              || found.fragment().length > Transaction.MAX_BYTES) {
            then.accept(null); // no answer holds more
          } else {
            findEnd(table, scan, asked.withLiveRows(2 * asked.liveRows()), reader, then);
          }
        });
  }

  /** Returns whether each scan finds all its rows among those that were locked. */
  boolean suffice(byte[] fragment, long nowSeconds) {
    return shortened.stream().allMatch(scan -> hasAllRows(table, fragment, scan.at(nowSeconds)));
  }

  /** Returns whether a fragment has as many rows as a scan needs, without the hidden ones. */
  private static boolean hasAllRows(TableMetadata table, byte[] fragment, ReadLimits scan) {
    ReadResult all = Reconciliation.limited(fragment, scan.withLiveRows(Integer.MAX_VALUE));
    int visible = all.liveRows();
    FragmentReader rows = new FragmentReader().reset(all.fragment());
    while (rows.nextRow()) {
      if (!rows.isStaticRow()
          && rows.row(new RowReader()).isLive(scan.nowSeconds())
          && !RowCompletion.isVisible(table, rows.row(new RowReader()), scan.nowSeconds())) {
        visible--; // replicas count a row that has only cells of dropped columns
      }
    }
    return visible >= scan.liveRows();
  }
}
