package io.quorate.sstable.file;

import io.quorate.sstable.block.KeyStep;
import io.quorate.sstable.row.Outlier;
import io.quorate.sstable.row.Outlier.Kind;
import io.quorate.sstable.row.Outlier.Place;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.StoreKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link Outlier}s of an SSTable while it is written. Small data costs a few additions
 * and comparisons: a key is copied only when its partition, row or collection has reached a
 * minimum. A row may arrive as several consecutive entries. Not thread-safe.
 */
final class OutlierCollector {
  // Data is an outlier if it reaches one of these minimums.
  private static final int MIN_BYTES = 64 << 10;
  private static final int MIN_ITEMS = 1_000;
  private static final int MIN_TOMBSTONES = 100;

  /** With this number of outliers, those are dropped that cannot be among the largest. */
  private static final int MAX_FOUND = 1_024;

  private final Tally partition = new Tally(Kind.PARTITION);
  private final Tally row = new Tally(Kind.ROW);
  private final Tally collection = new Tally(Kind.COLLECTION);
  private List<Outlier> found = new ArrayList<>();

  /** The length of the current row's {@link StoreKey}; 0 before the first row of a partition. */
  private int rowKeyEnd;

  /** The column of the current collection; -1 before the first collection of a row. */
  private int columnId = -1;

  /** The figures of the current partition, row or collection. */
  private final class Tally {
    private final Kind kind;
    private long bytes;
    private long items;
    private long tombstones;

    /** Null until a minimum is reached. */
    private @Nullable Place place;

    Tally(Kind kind) {
      this.kind = kind;
    }

    void add(byte[] key, int keyEnd, long moreBytes, long moreItems, long moreTombstones) {
      bytes += moreBytes;
      items += moreItems;
      tombstones += moreTombstones;
      if ((bytes >= MIN_BYTES || items >= MIN_ITEMS || tombstones >= MIN_TOMBSTONES)
          && place == null) {
        place = Place.of(kind, key, keyEnd, kind == Kind.COLLECTION ? columnId : 0);
      }
    }

    void end() {
      if (place != null) {
        keep(new Outlier(place, bytes, items, tombstones));
        place = null;
      }
      bytes = 0;
      items = 0;
      tombstones = 0;
    }
  }

  void beginPartition() {
    partition.end();
    rowKeyEnd = 0;
  }

  /**
   * Begins a row. Not called for further entries of the same row.
   *
   * @param keyLength the length of the row's {@link StoreKey}
   */
  void beginRow(int keyLength) {
    row.end();
    partition.items++;
    rowKeyEnd = keyLength;
    columnId = -1;
  }

  /** Adds the current cell of a reader, which is an element of a collection or its deletion. */
  void addElement(KeyStep step, RowReader cell) {
    if (cell.columnId() != columnId) {
      collection.end();
      columnId = cell.columnId();
    }
    int tombstones = cell.isTombstone() || cell.isComplexDeletion() ? 1 : 0;
    collection.add(
        step.key, rowKeyEnd, cell.pathLength() + cell.valueLength(), 1 - tombstones, tombstones);
  }

  /** Adds an entry to the current partition, and to the current row if there is one. */
  void addEntry(KeyStep step, int bytes, long cells, long tombstones) {
    partition.add(step.key, step.partitionLength, bytes, 0, tombstones);
    if (rowKeyEnd > 0) {
      row.add(step.key, rowKeyEnd, bytes, cells, tombstones);
    }
  }

  private void keep(Outlier outlier) {
    found.add(outlier);
    if (found.size() == MAX_FOUND) {
      found = new ArrayList<>(Outlier.top(found, Outlier.MAX_KEPT));
    }
  }

  /** Ends the collection. Called once. */
  List<Outlier> outliers() {
    partition.end();
    row.end();
    collection.end();
    return Outlier.top(found, Outlier.MAX_KEPT);
  }
}
