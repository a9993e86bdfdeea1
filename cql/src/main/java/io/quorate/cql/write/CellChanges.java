package io.quorate.cql.write;

import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.ValueSlot;
import io.quorate.cql.request.Work;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.ByteSink;
import io.quorate.sstable.row.FragmentWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of one column in a statement, and writes them as cells.
 *
 * <p>A column such as {@code int} has one cell. A collection has a cell for each element. The
 * <em>path</em> of such a cell identifies the element: the key of a map entry, for example. The row
 * format wants the deletion of the whole collection first, and then the cells sorted by path. So
 * the changes of a collection are kept until {@link #end}. Two operations on one path have the same
 * timestamp, so they are merged as replicas would: a deletion wins, or else the greater value.
 *
 * <p>Reused for all columns of a statement; not thread-safe.
 */
final class CellChanges {
  private final FragmentWriter writer;
  private final long timestampMicros;
  private final int ttlSeconds;
  private final long deletionDate;
  private final long expiryDate;

  private final ValueSlot slot = new ValueSlot();
  private final Map<byte[], Change> byPath = new TreeMap<>(Arrays::compareUnsigned);
  private long deletedUpToMicros;
  private int columnId;
  private int operation;

  /** The stored rows and the key of the current row, if an operation needs them. */
  private @Nullable StoredCells stored;

  private byte @Nullable [] rowKey;
  private @Nullable ByteSink singleRowKey;
  private @Nullable UUID table;
  private byte @Nullable [] partitionKey;

  /** The earlier changes of a transaction; null if they are not checked. */
  private @Nullable ChangedValues changed;

  /** The sum of the amounts to add to a counter; null for other columns. */
  private @Nullable Long increment;

  private static final long NOTHING_DELETED = Long.MIN_VALUE;

  private record Change(int operation, byte @Nullable [] value) {
    Change merge(Change later) {
      boolean stays =
          operation != later.operation
              && (value == null
                  || (later.value != null && Arrays.compareUnsigned(value, later.value) > 0));
      return stays ? this : later;
    }
  }

  /**
   * Creates a collector.
   *
   * @param ttlSeconds 0 for values that do not expire
   */
  CellChanges(
      FragmentWriter writer,
      TableMetadata table,
      long timestampMicros,
      int ttlSeconds,
      ExecutionContext context) {
    this.writer = writer;
    this.timestampMicros = timestampMicros;
    this.ttlSeconds = ttlSeconds;
    this.deletionDate = context.deletionDate();
    this.expiryDate = ttlSeconds > 0 ? context.expiryDate(table, ttlSeconds) : 0;
  }

  long expiryDate() {
    return expiryDate;
  }

  /** Begins the changes of a partition. */
  void beginPartition(UUID tableId, byte[] key) {
    table = tableId;
    partitionKey = key;
  }

  /** Returns a value that is equal for all changes of the current column of the current row. */
  Object place() {
    ByteBuffer row =
        singleRowKey == null
            ? ByteBuffer.wrap(Objects.requireNonNull(rowKey))
            : ByteBuffer.wrap(singleRowKey.array(), 0, singleRowKey.length());
    ByteBuffer partition = ByteBuffer.wrap(Objects.requireNonNull(partitionKey));
    return List.of(Objects.requireNonNull(table), partition, row, columnId);
  }

  long timestampMicros() {
    return timestampMicros;
  }

  int ttlSeconds() {
    return ttlSeconds;
  }

  void useStored(StoredCells cells) {
    stored = cells;
    changed = cells.changed();
  }

  boolean usesStored() {
    return stored != null;
  }

  void beginRow(byte[] key) {
    rowKey = key;
    singleRowKey = null;
  }

  /** Begins the only row of a statement that reads nothing, without a copy of its key. */
  void beginRow(ByteSink key) {
    singleRowKey = key;
  }

  void beginOperation(ColumnOperation next) {
    operation++;
    if (changed != null) {
      changed.begin(next);
    }
  }

  private void check(byte @Nullable [] path) {
    if (changed != null) {
      changed.add(Objects.requireNonNull(rowKey), path);
    }
  }

  /** Returns the stored value of a column with one cell, which the operation will replace. */
  byte @Nullable [] replacedValue() {
    check(null);
    return Objects.requireNonNull(stored).value(Objects.requireNonNull(rowKey), columnId);
  }

  /** Returns the elements of the column's list by path, after the earlier operations. */
  NavigableMap<byte[], byte[]> list(Work work) {
    NavigableMap<byte[], byte[]> elements =
        Objects.requireNonNull(stored).elements(Objects.requireNonNull(rowKey), columnId);
    work.examined((long) elements.size() * Long.BYTES);
    byPath.forEach((path, change) -> elements.compute(path, (same, old) -> change.value()));
    return elements;
  }

  void begin(int column) {
    columnId = column;
    deletedUpToMicros = NOTHING_DELETED;
    increment = null;
  }

  /** A reusable slot for the value of the current operation. */
  ValueSlot slot() {
    return slot;
  }

  /**
   * Sets a cell, or deletes it if the value is null.
   *
   * @param path null for a column with one cell
   */
  void set(byte @Nullable [] path, ValueSlot value) {
    if (value.isNull()) {
      remove(path);
    } else if (path == null) {
      check(null);
      value(null, value.bytes, value.offset, value.length);
    } else {
      change(path, value.copy());
    }
  }

  void put(byte[] path, byte[] value) {
    change(path, value);
  }

  private void change(byte[] path, byte @Nullable [] value) {
    check(path);
    byPath.merge(path, new Change(operation, value), Change::merge);
  }

  /** Adds to a counter. The leader of the partition will store the total. */
  void increment(long amount) {
    increment = increment == null ? amount : increment + amount;
  }

  void remove(byte @Nullable [] path) {
    if (path == null) {
      check(null);
      writer.tombstone(columnId, null, timestampMicros, deletionDate);
    } else {
      change(path, null);
    }
  }

  /**
   * Deletes the old elements of a collection, before new ones are set. The deletion is one
   * microsecond older than the new elements, so that it does not delete them too.
   */
  void replaceAll() {
    check(null);
    byPath.clear();
    deletedUpToMicros = timestampMicros - 1;
  }

  void removeAll() {
    check(null);
    byPath.clear();
    deletedUpToMicros = timestampMicros;
  }

  void end() {
    if (deletedUpToMicros != NOTHING_DELETED) {
      writer.complexDeletion(columnId, deletedUpToMicros, deletionDate);
    }
    if (increment != null) {
      byte[] amount = ByteBuffer.allocate(Long.BYTES).putLong(increment).array();
      writer.cell(columnId, null, timestampMicros, amount);
    }
    if (byPath.isEmpty()) {
      return;
    }
    byPath.forEach((path, change) -> {
      byte[] value = change.value();
      if (value == null) {
        writer.tombstone(columnId, path, timestampMicros, deletionDate);
      } else {
        value(path, value, 0, value.length);
      }
    });
    byPath.clear();
  }

  private void value(byte @Nullable [] path, byte[] bytes, int offset, int length) {
    writer.cell(columnId, path, timestampMicros, ttlSeconds, expiryDate, bytes, offset, length);
  }
}
