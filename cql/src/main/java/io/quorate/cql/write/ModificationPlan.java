package io.quorate.cql.write;

import io.quorate.coordinator.request.Coordinator.TableMutation;
import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.WantedCells;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.ValueSlot;
import io.quorate.cql.where.AllowedValues;
import io.quorate.cql.where.ClusteringRestriction;
import io.quorate.cql.where.ClusteringSlices;
import io.quorate.cql.where.NamedRow;
import io.quorate.cql.where.Restrictions;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CompositeKey;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.KeyForms;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The plan that converts an INSERT, UPDATE or DELETE into mutations. Created when the statement is
 * prepared. Immutable, safe for concurrent use.
 *
 * <p>The row is encoded here, and only here. Values are copied from the request's frame into the
 * mutation, which is then sent, logged and stored.
 *
 * @param restrictions the partitions and rows to write
 * @param staticOperations the changes of the static row, by column id
 * @param rowOperations the changes of each row, by column id
 * @param marksRow whether the rows exist even if all their columns are null (INSERT)
 * @param target the kind of data that is written
 * @param conditions the IF clause
 * @param checksKeys whether the key has constraints that apply. A DELETE may name any key
 */
public record ModificationPlan(
    TableMetadata table,
    Restrictions restrictions,
    List<ColumnOperation> staticOperations,
    List<ColumnOperation> rowOperations,
    boolean marksRow,
    Target target,
    @Nullable Expression timestamp,
    @Nullable Expression timeToLive,
    Conditions conditions,
    boolean checksKeys) {

  private static final int MAX_TTL_SECONDS = 20 * 365 * 24 * 60 * 60;

  /** The limit of work that each byte of a repeated addition uses. Its cells are much larger. */
  private static final int PENDING_BYTES = 64;

  /** The kind of data that a statement writes. */
  enum Target {
    /** Columns of the static row only. */
    STATIC_ROW,
    /** Columns of rows whose complete key is given. */
    ROWS,
    /** Whole rows, given by their keys or by ranges. */
    DELETED_ROWS,
    DELETED_PARTITION
  }

  public ModificationPlan withTimestamp(Expression newTimestamp) {
    return with(restrictions, staticOperations, rowOperations, newTimestamp);
  }

  /**
   * Returns a plan that writes the same rows at each evaluation ({@link AllowedValues#evaluated}).
   */
  public ModificationPlan withEvaluatedRows(ExecutionContext context) {
    return with(
        restrictions.withEvaluatedRows(context), staticOperations, rowOperations, timestamp);
  }

  private ModificationPlan with(
      Restrictions rows,
      List<ColumnOperation> ofStaticRow,
      List<ColumnOperation> ofRows,
      @Nullable Expression time) {
    return new ModificationPlan(
        table,
        rows,
        ofStaticRow,
        ofRows,
        marksRow,
        target,
        time,
        timeToLive,
        conditions,
        checksKeys);
  }

  public boolean isConditional() {
    return !conditions.isEmpty();
  }

  /** Returns whether the statement deletes a partition, or rows without naming their whole keys. */
  public boolean deletesRange() {
    return target == Target.DELETED_PARTITION
        || (target == Target.DELETED_ROWS && !restrictions.fixes(table.clustering().getLast()));
  }

  /** Returns whether a change depends on its own row, or on a row that a LET has read. */
  public boolean dependsOnRead() {
    return Stream.concat(staticOperations.stream(), rowOperations.stream())
        .anyMatch(ColumnOperation::dependsOnRead);
  }

  public boolean deletesRows() {
    return target == Target.DELETED_PARTITION || target == Target.DELETED_ROWS;
  }

  /** Returns whether the statement changes static columns, or deletes the partition. */
  public boolean writesStatic() {
    return !staticOperations.isEmpty() || target == Target.DELETED_PARTITION;
  }

  /** Returns whether the statement needs stored values, such as the elements of lists. */
  public boolean readsRows() {
    return readsRows(rowOperations) || readsRows(staticOperations);
  }

  /** Returns whether the statement changes elements of a list without replacing it. */
  public boolean changesListElements() {
    return changesListElements(rowOperations) || changesListElements(staticOperations);
  }

  private static boolean changesListElements(List<ColumnOperation> operations) {
    for (int i = 0; i < operations.size(); i++) {
      if (operations.get(i).isPartial() && operations.get(i).column().type() instanceof ListType) {
        return true;
      }
    }
    return false;
  }

  /** Returns the ids of the lists whose elements the statement changes. */
  public Set<Integer> changedLists() {
    return !changesListElements()
        ? Set.of()
        : Stream.concat(staticOperations.stream(), rowOperations.stream())
            .filter(each -> each.column().type() instanceof ListType && each.column().isMultiCell())
            .map(each -> each.column().id())
            .collect(Collectors.toSet());
  }

  /** Returns whether the key of a row has a value such as {@code uuid()}. */
  public boolean hasVolatileKey() {
    return restrictions.partitionKey().values().stream().anyMatch(AllowedValues::isVolatile)
        || restrictions.clustering().stream().anyMatch(ClusteringRestriction::isVolatile);
  }

  /** Returns the columns whose stored values the statement needs. */
  public List<ColumnMetadata> readColumns() {
    return Stream.concat(staticOperations.stream(), rowOperations.stream())
        .filter(ColumnOperation::readsRow)
        .map(ColumnOperation::column)
        .distinct()
        .toList();
  }

  /** Returns whether the statement has an assignment such as {@code n = n + 1}, but no counter. */
  public boolean addsToStoredValue() {
    return readsRows() && readColumns().stream().anyMatch(column -> !column.isMultiCell());
  }

  private static boolean readsRows(List<ColumnOperation> operations) {
    for (int i = 0; i < operations.size(); i++) {
      if (operations.get(i).readsRow()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the mutation of one partition; empty if there is nothing to write.
   *
   * @param stored its rows; may be null unless the statement {@link #readsRows}
   */
  public byte[] change(
      byte[] key, @Nullable StoredCells stored, ExecutionContext context, FragmentWriter writer) {
    long timestampMicros = timestampMicros(context);
    CellChanges changes =
        new CellChanges(writer, table, timestampMicros, ttlSeconds(context), context);
    if (stored != null) {
      changes.useStored(stored);
    }
    MutationList out = new MutationList(writer, context);
    write(key, context, out, changes, timestampMicros);
    List<TableMutation> change = out.finish();
    return change.isEmpty() ? new byte[0] : change.getFirst().mutation();
  }

  /** Adds the cells that the statement reads or changes. Of sets and maps, only the elements. */
  public void addCellsTo(WantedCells cells, byte[] key, ExecutionContext context) {
    List<ColumnOperation> ofStaticRow = addWholeColumns(staticOperations, cells);
    List<ColumnOperation> ofRows = addWholeColumns(rowOperations, cells);
    if (ofStaticRow.isEmpty() && ofRows.isEmpty()) {
      return;
    }
    byte[] change =
        with(restrictions, ofStaticRow, ofRows, timestamp)
            .change(key, null, context, new FragmentWriter());
    if (change.length > 0) {
      cells.addChanged(Mutation.of(change));
    }
  }

  /** Adds the columns that are needed whole. Returns the operations on known elements. */
  private static List<ColumnOperation> addWholeColumns(
      List<ColumnOperation> operations, WantedCells cells) {
    List<ColumnOperation> onElements = new ArrayList<>();
    for (ColumnOperation operation : operations) {
      // A new element of a list must be newer than all stored ones, because that gives its place.
      boolean needsList = operation.isPartial() && operation.column().type() instanceof ListType;
      if (operation.column().isMultiCell() && !needsList && !operation.dependsOnRead()) {
        onElements.add(operation);
      } else {
        cells.addColumn(operation.column());
      }
    }
    return onElements;
  }

  /** Returns the rows that the statement writes, or whose conditions it checks. */
  public List<Slice> rows(ExecutionContext context) {
    return switch (target) {
      case STATIC_ROW -> List.of();
      case DELETED_PARTITION -> List.of(Slice.ALL);
      case ROWS, DELETED_ROWS -> ClusteringSlices.of(restrictions.clustering(), context);
    };
  }

  /**
   * Returns the key of the row on which the conditions are checked; null if they are only about the
   * static row.
   *
   * @param rows the result of {@link #rows}
   */
  public byte @Nullable [] conditionalRow(List<Slice> rows) {
    if (table.clustering().isEmpty()) {
      return RowKey.onlyRow();
    }
    return rows.isEmpty() ? null : rows.get(0).start();
  }

  /** Adds the changes of all partitions that the statement writes. */
  void write(ExecutionContext context, MutationList out) {
    write(context, out, 0);
  }

  /** The same, with a timestamp that is some time ahead. */
  void write(ExecutionContext context, MutationList out, long leadMicros) {
    long timestampMicros = timestampMicros(context) + leadMicros;
    List<byte[]> keys = restrictions.keys(table.partitionKey().size(), context);
    CellChanges changes =
        new CellChanges(out.writer(), table, timestampMicros, ttlSeconds(context), context);
    for (int i = 0; i < keys.size(); i++) {
      write(keys.get(i), context, out, changes, timestampMicros);
    }
  }

  private void write(
      byte[] key,
      ExecutionContext context,
      MutationList out,
      CellChanges changes,
      long timestampMicros) {
    FragmentWriter writer = out.writer();
    changes.beginPartition(table.id(), key);
    boolean onlyRows = target == Target.ROWS && staticOperations.isEmpty() && changesRows();
    ByteSink single =
        onlyRows && !changes.usesStored() && !checksKeys ? singleRowKey(context) : null;
    if (single != null) {
      out.beginRow(this, key, single);
      changes.beginRow(single);
      writeRow(context, writer, changes, timestampMicros);
      return;
    }
    if (checksKeys) {
      int count = table.partitionKey().size();
      checkKey(
          table.partitionKey(),
          count == 1 ? List.of(key) : CompositeKey.decode(key, count),
          context);
    }
    out.begin(this, key);
    switch (target) {
      case DELETED_PARTITION -> writer.partitionDeletion(timestampMicros, context.deletionDate());
      case DELETED_ROWS -> deleteRows(context, writer, timestampMicros);
      case STATIC_ROW -> writeStaticRow(1, context, writer, changes);
      case ROWS -> {
        if (!staticOperations.isEmpty() && !namesNoRow(context)) {
          writeStaticRow(staticRounds(context), context, writer, changes);
        }
        writeRows(context, writer, changes, timestampMicros);
      }
    }
  }

  private static void checkKey(
      List<ColumnMetadata> columns, List<byte[]> values, ExecutionContext context) {
    for (int i = 0; i < columns.size(); i++) {
      Constraints.check(columns.get(i), values.get(i), context.work());
    }
  }

  private boolean changesRows() {
    return marksRow || !rowOperations.isEmpty();
  }

  /** Returns whether a clustering column has an {@code IN} without values. */
  private boolean namesNoRow(ExecutionContext context) {
    for (ClusteringRestriction restriction : restrictions.clustering()) {
      AllowedValues values = restriction.equal();
      if (values != null && !values.isOne() && values.evaluate(context).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the statement adds to counters. Others on the same tables delete. */
  boolean isIncrement() {
    return table.isCounter()
        && Stream.concat(staticOperations.stream(), rowOperations.stream())
            .anyMatch(operation -> operation instanceof ColumnOperation.Increment);
  }

  /** As in Cassandra, a statement adds to a static counter or list once for each of its rows. */
  private int staticRounds(ExecutionContext context) {
    if (staticOperations.stream().noneMatch(ColumnOperation::isAddition)) {
      return 1;
    }
    return (int)
        ClusteringSlices.prefixes(restrictions.clustering(), context).stream()
            .map(ByteBuffer::wrap)
            .distinct()
            .count();
  }

  private void writeStaticRow(
      int rounds, ExecutionContext context, FragmentWriter writer, CellChanges changes) {
    if (!staticOperations.isEmpty()) {
      byte[] rowKey = RowKey.staticRow();
      writer.beginRow(rowKey);
      changes.beginRow(rowKey);
      apply(staticOperations, rounds, context, writer, changes);
      writer.endRow();
    }
  }

  private void writeRows(
      ExecutionContext context, FragmentWriter writer, CellChanges changes, long timestampMicros) {
    if (!changesRows()) {
      return;
    }
    for (NamedRow row : NamedRow.all(restrictions.clustering(), context)) {
      if (checksKeys) {
        checkKey(table.clustering(), row.values(), context);
      }
      writer.beginRow(row.key());
      byte[] originalKey = row.originalKey(table.clustering());
      if (originalKey != null) {
        writer.originalKey(timestampMicros, originalKey);
      }
      changes.beginRow(row.key());
      writeRow(context, writer, changes, timestampMicros);
    }
  }

  private void writeRow(
      ExecutionContext context, FragmentWriter writer, CellChanges changes, long timestampMicros) {
    if (marksRow) {
      int ttlSeconds = changes.ttlSeconds();
      if (ttlSeconds > 0) {
        IrreversibleStep.EXPIRY_OF_A_WRITE.reached();
        writer.rowLiveness(timestampMicros, ttlSeconds, changes.expiryDate());
      } else {
        writer.rowLiveness(timestampMicros);
      }
    }
    apply(rowOperations, 1, context, writer, changes);
    writer.endRow();
  }

  /** Returns the key of the row in the usual case: one row, which needs no original key. */
  private @Nullable ByteSink singleRowKey(ExecutionContext context) {
    ByteSink key = new ByteSink(32);
    if (table.clustering().isEmpty()) {
      key.write(RowKey.onlyRow());
      return key;
    }
    ValueSlot slot = new ValueSlot();
    long valueBytes = 0;
    for (ClusteringRestriction restriction : restrictions.clustering()) {
      if (!(restriction.equal() instanceof AllowedValues.One one)
          || restriction.columns().size() > 1) {
        return null;
      }
      ColumnMetadata column = restriction.columns().get(0);
      one.expression().evaluate(context, slot);
      AllowedValues.One.present(slot, column.name());
      valueBytes += slot.length;
      if (!KeyForms.isRebuilt(column.type(), slot.bytes, slot.offset, slot.length)) {
        return null;
      }
      ClusteringSlices.appendComponent(column, slot.bytes, slot.offset, slot.length, key);
    }
    NamedRow.checkLength(valueBytes, key.length());
    return key;
  }

  /**
   * Writes the cells of one row.
   *
   * @param rounds the number of times that additions are applied
   */
  private static void apply(
      List<ColumnOperation> operations,
      int rounds,
      ExecutionContext context,
      FragmentWriter writer,
      CellChanges changes) {
    for (int next = 0; next < operations.size(); ) {
      int first = next;
      int id = operations.get(first).column().id();
      changes.begin(id);
      while (next < operations.size() && operations.get(next).column().id() == id) {
        changes.beginOperation(operations.get(next));
        operations.get(next++).apply(context, changes);
        context.changeSize().check(writer.sizeBytes());
      }
      for (int round = 1; round < rounds; round++) {
        repeatAdditions(operations.subList(first, next), context, changes);
      }
      changes.end();
    }
  }

  private static void repeatAdditions(
      List<ColumnOperation> operations, ExecutionContext context, CellChanges changes) {
    for (ColumnOperation operation : operations) {
      context.work().examined(0);
      if (operation.isAddition()) {
        operation.apply(context, changes);
        context.work().computed((long) PENDING_BYTES * Math.max(0, changes.slot().length));
      }
    }
  }

  private void deleteRows(ExecutionContext context, FragmentWriter writer, long timestampMicros) {
    if (restrictions.namesRows(table)) {
      for (NamedRow row : NamedRow.all(restrictions.clustering(), context)) {
        writer.beginRow(row.key()).rowDeletion(timestampMicros, context.deletionDate()).endRow();
      }
      return;
    }
    for (Slice slice : ClusteringSlices.of(restrictions.clustering(), context)) {
      writer.rangeTombstone(slice.start(), slice.end(), timestampMicros, context.deletionDate());
    }
  }

  private long timestampMicros(ExecutionContext context) {
    if (table.isCounter()) {
      // A deletion with the time of a client that is ahead would hide later increments.
      return context.serverTimestampMicros();
    }
    if (timestamp == null) {
      return defaultTimestampMicros(context);
    }
    ValueSlot slot = new ValueSlot();
    timestamp.evaluate(context, slot);
    if (slot.isUnset()) {
      return defaultTimestampMicros(context);
    }
    if (slot.isNull() || slot.length != Long.BYTES) {
      throw RequestException.invalid("Invalid null value of timestamp");
    }
    long micros = BigEndian.readLong(slot.bytes, slot.offset);
    if (micros == Long.MIN_VALUE) {
      throw RequestException.invalid(
          "Out of bound timestamp, must be in [" + -Long.MAX_VALUE + ", " + Long.MAX_VALUE + "]");
    }
    context.useClientTimestamp(micros, table);
    return micros;
  }

  private long defaultTimestampMicros(ExecutionContext context) {
    long micros = context.timestampMicros();
    if (micros == context.parameters().timestampMicros()) {
      context.useDriverTimestamp(micros, table);
    }
    return micros;
  }

  private int ttlSeconds(ExecutionContext context) {
    int seconds = givenTtlSeconds(context);
    if (seconds > 0 && context.coordinator().isTimeDisputed()) {
      throw new RequestException(
          ErrorCode.IS_BOOTSTRAPPING,
          "this node takes no writes with a TTL until another node confirms its clock. Either the"
              + " clock is behind the last repair round, or the node has heard only one other node, and"
              + " one of their clocks is ahead of the other. Check the clocks");
    }
    return seconds;
  }

  private int givenTtlSeconds(ExecutionContext context) {
    if (timeToLive == null) {
      return table.options().defaultTimeToLiveSeconds();
    }
    ValueSlot slot = new ValueSlot();
    timeToLive.evaluate(context, slot);
    if (slot.isUnset()) {
      return table.options().defaultTimeToLiveSeconds();
    }
    if (slot.isNull() || slot.length == 0) {
      return 0;
    }
    int seconds = BigEndian.readInt(slot.bytes, slot.offset);
    if (seconds < 0) {
      throw RequestException.invalid("A TTL must be greater or equal to 0, but was " + seconds);
    }
    if (seconds > MAX_TTL_SECONDS) {
      throw RequestException.invalid(
          "ttl is too large. requested (" + seconds + ") maximum (" + MAX_TTL_SECONDS + ")");
    }
    return seconds;
  }
}
