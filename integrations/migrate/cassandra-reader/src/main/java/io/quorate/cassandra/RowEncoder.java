package io.quorate.cassandra;

import io.quorate.cassandra.WantedTable.Wanted;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.cassandra.db.ClusteringBound;
import org.apache.cassandra.db.ClusteringPrefix;
import org.apache.cassandra.db.LivenessInfo;
import org.apache.cassandra.db.context.CounterContext;
import org.apache.cassandra.db.marshal.CompositeType;
import org.apache.cassandra.db.marshal.EmptyType;
import org.apache.cassandra.db.marshal.ListType;
import org.apache.cassandra.db.rows.Cell;
import org.apache.cassandra.db.rows.ColumnData;
import org.apache.cassandra.db.rows.ComplexColumnData;
import org.apache.cassandra.db.rows.RangeTombstoneMarker;
import org.apache.cassandra.db.rows.Row;
import org.apache.cassandra.db.rows.Unfiltered;
import org.apache.cassandra.db.rows.UnfilteredRowIterator;
import org.apache.cassandra.io.util.DataOutputPlus;
import org.apache.cassandra.utils.ByteBufferUtil;
import org.jspecify.annotations.Nullable;

/**
 * Writes merged partitions in the terms of the target's table. Used by one thread.
 *
 * <pre>
 *   answer    = {partition} END
 *   partition = PARTITION {value} deletedMicros:long  [STATIC row]  {ROW {value} row | RANGE range}
 *   row       = markerMicros:long markerExpiry:long deletedMicros:long {column} -1:short
 *   column    = position:short deletedMicros:long count:int {cell}
 *   cell      = path:value value writeMicros:long expiry:long
 *   range     = bound bound deletedMicros:long
 *   bound     = isInclusive:boolean count:short {value}
 *   value     = length:int bytes, with the length -1 for null
 * </pre>
 *
 * <p>An absent time is the smallest long. An expiry is in seconds since 1970: the largest long for
 * never, and 0 for a tombstone. A range follows the rows in it.
 */
final class RowEncoder {
  static final int END = 0;
  static final int FAILED = 1;
  static final int TEXT = 2;
  private static final int PARTITION = 3;
  private static final int STATIC = 4;
  private static final int ROW = 5;
  private static final int RANGE = 6;

  private final WantedTable table;
  private final DataOutputPlus out;
  private final Map<ByteBuffer, Integer> positions = new HashMap<>();

  RowEncoder(WantedTable table, DataOutputPlus out) {
    this.table = table;
    this.out = out;
    for (List<Wanted> columns : List.of(table.statics(), table.regular())) {
      for (int i = 0; i < columns.size(); i++) {
        positions.put(ByteBufferUtil.bytes(columns.get(i).name()), i);
      }
    }
  }

  /** Reads each item completely before it writes any of it, so that a failure can follow. */
  void write(UnfilteredRowIterator partition) throws IOException {
    ByteBuffer key = partition.partitionKey().getKey();
    ByteBuffer[] parts =
        partition.metadata().partitionKeyType instanceof CompositeType composite
            ? composite.split(key)
            : new ByteBuffer[] {key};
    out.writeByte(PARTITION);
    for (ByteBuffer part : parts) {
      write(part);
    }
    out.writeLong(partition.partitionLevelDeletion().markedForDeleteAt());
    if (!partition.staticRow().isEmpty()) {
      out.writeByte(table.clustering().isEmpty() ? ROW : STATIC);
      write(partition.staticRow());
    }
    ClusteringBound<?> start = ClusteringBound.BOTTOM;
    while (partition.hasNext()) {
      Unfiltered next = partition.next();
      if (partition.metadata().comparator.size() != table.clustering().size()) {
        throw new Unreadable(
            "the files of %s have clustering columns that the target lacks. If Thrift has written them, run ALTER TABLE ... DROP COMPACT STORAGE in the source"
                .formatted(table.name()));
      }
      if (next instanceof Row row) {
        out.writeByte(ROW);
        writeValues(row.clustering());
        write(row);
      } else if (next instanceof RangeTombstoneMarker marker) {
        if (marker.isClose(false)) {
          out.writeByte(RANGE);
          write(start);
          write(marker.closeBound(false));
          out.writeLong(marker.closeDeletionTime(false).markedForDeleteAt());
        }
        if (marker.isOpen(false)) {
          start = marker.openBound(false);
        }
      }
    }
  }

  private void write(ClusteringBound<?> bound) throws IOException {
    out.writeBoolean(bound.isInclusive());
    out.writeShort(bound.size());
    writeValues(bound);
  }

  private void writeValues(ClusteringPrefix<?> prefix) throws IOException {
    for (int i = 0; i < prefix.size(); i++) {
      write(prefix.bufferAt(i));
    }
  }

  private void write(Row row) throws IOException {
    LivenessInfo marker = row.primaryKeyLivenessInfo();
    long markerMicros = marker.timestamp();
    long markerExpiry = marker.isExpiring() ? marker.localExpirationTime() : Long.MAX_VALUE;
    long deletedMicros = row.deletion().time().markedForDeleteAt();
    // A compact table that has only keys stores an empty cell in place of the row marker.
    for (ColumnData data : row) {
      if (data.column().type instanceof EmptyType && data instanceof Cell<?> cell) {
        if (cell.isTombstone()) {
          deletedMicros = Math.max(deletedMicros, cell.timestamp());
        } else {
          markerMicros = cell.timestamp();
          markerExpiry = expiry(cell);
        }
      }
    }
    out.writeLong(markerMicros);
    out.writeLong(markerExpiry);
    out.writeLong(deletedMicros);
    for (ColumnData data : row) {
      if (!(data.column().type instanceof EmptyType)) {
        write(data);
      }
    }
    out.writeShort(-1);
  }

  private void write(ColumnData data) throws IOException {
    out.writeShort(Objects.requireNonNull(positions.get(data.column().name.bytes)));
    if (data instanceof ComplexColumnData cells) {
      out.writeLong(cells.complexDeletion().markedForDeleteAt());
      out.writeInt(cells.cellsCount());
      for (Cell<?> cell : cells) {
        boolean isList = data.column().type instanceof ListType;
        writeCell(isList ? ByteBufferUtil.EMPTY_BYTE_BUFFER : cell.path().get(0), cell);
      }
    } else {
      out.writeLong(Long.MIN_VALUE);
      out.writeInt(1);
      writeCell(ByteBufferUtil.EMPTY_BYTE_BUFFER, (Cell<?>) data);
    }
  }

  private void writeCell(ByteBuffer path, Cell<?> cell) throws IOException {
    write(path);
    write(
        cell.isCounterCell()
            ? ByteBufferUtil.bytes(CounterContext.instance().total(cell))
            : cell.buffer());
    out.writeLong(cell.timestamp());
    out.writeLong(expiry(cell));
  }

  private static long expiry(Cell<?> cell) {
    return cell.isTombstone() ? 0 : cell.isExpiring() ? cell.localDeletionTime() : Long.MAX_VALUE;
  }

  private void write(@Nullable ByteBuffer value) throws IOException {
    out.writeInt(value == null ? -1 : value.remaining());
    if (value != null) {
      out.write(value);
    }
  }
}
