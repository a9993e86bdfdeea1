package io.quorate.coordinator.read;

import io.quorate.coordinator.replica.ViewRow;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.metadata.schema.ViewKeys;
import io.quorate.sstable.index.KeyRange;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.StoreKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the rows of a {@link ViewRead} by their keys in the view, and writes them as the fragments
 * that a table with these keys would return. Owned by its read.
 */
final class ViewRows {
  private final ViewKeys keys;
  private final KeyRange range;

  /** The rows in the order in which they are read. */
  private final NavigableMap<byte[], ViewRow> rows;

  /** The key up to which the rows are complete; null for the end of the range. */
  private byte @Nullable [] reached;

  private long sizeBytes;

  ViewRows(ViewKeys keys, KeyRange range) {
    this.keys = keys;
    this.range = range;
    this.rows = new TreeMap<>(range::compare);
  }

  /**
   * Adds a row, unless its key is unknown. The partition keys 2.5 and 2.50 of a table are the same
   * clustering value in a view. Of two such rows, each read chooses the same.
   */
  void add(ViewRow row) {
    ViewKeys.Key key = row.key();
    if (key != null) {
      sizeBytes += row.stored().fragment().length;
      rows.merge(
          key.bytes(),
          row,
          (one, other) ->
              Arrays.compareUnsigned(one.candidate(), other.candidate()) <= 0 ? one : other);
    }
  }

  /** Removes the rows after a key, before which no further row will be added. */
  void endAt(byte @Nullable [] key) {
    reached = key;
    if (key != null) {
      rows.tailMap(key, false).clear();
    }
  }

  int count() {
    return rows.size();
  }

  long sizeBytes() {
    return sizeBytes;
  }

  @Nullable ViewRow first() {
    return rows.isEmpty() ? null : rows.firstEntry().getValue();
  }

  /** Returns the first rows, if all are in one partition. */
  ReadResult ofPartition(int limit) {
    List<ViewRow> wanted = new ArrayList<>(rows.size());
    byte[] last = reached;
    int live = 0;
    for (ViewRow row : rows.values()) {
      wanted.add(row);
      if (row.isLive() && ++live == limit) {
        last = key(row).bytes();
        break;
      }
    }
    byte[] fragment = fragment(range.reversed() ? wanted.reversed() : wanted);
    return new ReadResult(fragment, live, last == null ? null : rowKey(last));
  }

  /** Returns another answer for a row under the key of that row. */
  ReadResult part(ViewRow row, byte[] fragment) {
    FragmentWriter out = new FragmentWriter().begin();
    write(key(row), fragment, out);
    return new ReadResult(out.finish(), 1, null);
  }

  /** Returns the first rows of each partition. */
  Coordinator.RangeRows ofRange(int limitOfPartition) {
    List<PartitionRows> partitions = new ArrayList<>();
    RangePosition next = reached == null ? null : position(reached, rowKey(reached));
    Iterator<ViewRow> all = rows.values().iterator();
    ViewRow row = all.hasNext() ? all.next() : null;
    while (row != null) {
      byte[] first = key(row).bytes();
      int length = StoreKey.partitionLength(first, 0);
      List<ViewRow> wanted = new ArrayList<>();
      int live = 0;
      while (row != null && hasPrefix(key(row).bytes(), first, length)) {
        if (live < limitOfPartition) {
          wanted.add(row);
          live += row.isLive() ? 1 : 0;
        }
        row = all.hasNext() ? all.next() : null;
      }
      partitions.add(
          new PartitionRows(
              StoreKey.token(first, 0), StoreKey.partitionKey(first), fragment(wanted)));
      if (live == limitOfPartition && reached != null && hasPrefix(reached, first, length)) {
        next = position(first, RowKeys.highest());
      }
    }
    return new Coordinator.RangeRows(partitions, next);
  }

  private static boolean hasPrefix(byte[] key, byte[] prefix, int length) {
    return StoreKey.hasPrefix(key, 0, key.length, prefix, length);
  }

  private static ViewKeys.Key key(ViewRow row) {
    return Objects.requireNonNull(row.key());
  }

  private static byte[] rowKey(byte[] key) {
    return Arrays.copyOfRange(key, StoreKey.partitionLength(key, 0), key.length);
  }

  private static RangePosition position(byte[] key, byte[] afterRow) {
    return new RangePosition(StoreKey.token(key, 0), StoreKey.partitionKey(key), afterRow);
  }

  private byte[] fragment(List<ViewRow> ascending) {
    FragmentWriter out = new FragmentWriter().begin();
    for (ViewRow row : ascending) {
      write(key(row), row.stored().fragment(), out);
    }
    return out.finish();
  }

  private void write(ViewKeys.Key key, byte[] stored, FragmentWriter out) {
    FragmentReader row = ViewRow.atRow(stored);
    if (row != null) {
      int start = StoreKey.partitionLength(key.bytes(), 0);
      out.movedRow(key.bytes(), start, key.bytes().length - start, keys.originalKey(key), row);
    }
  }
}
