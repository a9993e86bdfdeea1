package io.quorate.cql.write;

import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.cql.expression.Expression;
import io.quorate.cql.functions.Arithmetic;
import io.quorate.cql.functions.ScalarFunction;
import io.quorate.cql.request.ElementIds;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.ValueSlot;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.ElementCell;
import io.quorate.protocol.types.ElementCursor;
import io.quorate.protocol.types.Parts;
import io.quorate.sstable.index.VectorMeasure;
import io.quorate.sstable.index.VectorSpace;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The change of one column in each row that a statement writes. Immutable. */
sealed interface ColumnOperation {
  ColumnMetadata column();

  /** Adds the changes to {@code changes}. */
  void apply(ExecutionContext context, CellChanges changes);

  /**
   * {@code c = value}.
   *
   * @param space that of the column's vector index; null if it has none
   */
  record Assign(ColumnMetadata column, Expression value, @Nullable VectorSpace space)
      implements ColumnOperation {
    static Assign of(TableMetadata table, ColumnMetadata column, Expression value) {
      ColumnIndex index = ColumnIndex.ofVectors(table, column);
      return new Assign(column, value, index == null ? null : index.space());
    }

    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      ValueSlot slot = changes.slot();
      value.evaluate(context, slot);
      if (slot.isUnset()) {
        return;
      }
      if (space != null && !slot.isNull()) {
        String refusal =
            space.measure().refusal(VectorMeasure.floats(slot.bytes, slot.offset, slot.length));
        if (refusal != null) {
          throw RequestException.invalid(refusal);
        }
      }
      if (!column.type().isMultiCell()) {
        if (column.type().isCollection() && !slot.isNull()) {
          context.largeData().checkFrozen(column, slot, context);
        }
        changes.set(null, slot);
        return;
      }
      changes.replaceAll();
      if (!slot.isNull()) {
        ElementIds ids = context.elementIds();
        Supplier<UUID> next =
            column.type() instanceof ListType
                ? ids.ofNewList(changes.place(), slot, changes.timestampMicros())
                : ids::next;
        putAll(column.type(), slot.bytes, slot.offset, slot.length, next, changes);
      }
    }
  }

  /**
   * An {@link Assign} or a {@link Compute} whose value is checked, because its column has
   * constraints.
   */
  record Checked(ColumnOperation assign) implements ColumnOperation {
    @Override
    public ColumnMetadata column() {
      return assign.column();
    }

    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      assign.apply(context, changes);
      Constraints.check(column(), changes.slot(), context.work());
    }
  }

  /** {@code c = c + value}. */
  record Append(ColumnMetadata column, Expression value) implements ColumnOperation {
    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      ValueSlot slot = changes.slot();
      value.evaluate(context, slot);
      if (!slot.isAbsent()) {
        ElementIds ids = context.elementIds();
        putAll(column.type(), slot.bytes, slot.offset, slot.length, ids::next, changes);
      }
    }
  }

  /** {@code c = c + amount} or {@code c = c - amount}, for counters. */
  record Increment(ColumnMetadata column, Expression amount, boolean isNegative)
      implements ColumnOperation {
    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      ValueSlot slot = changes.slot();
      amount.evaluate(context, slot);
      if (slot.isUnset()) {
        return;
      }
      if (slot.isNull() || slot.length != Long.BYTES) {
        throw RequestException.invalid("Invalid null value for counter increment");
      }
      long value = BigEndian.readLong(slot.bytes, slot.offset);
      if (isNegative && value == Long.MIN_VALUE) {
        throw RequestException.invalid(
            "The negation of "
                + value
                + " overflows supported counter precision (signed 8 bytes integer)");
      }
      changes.increment(isNegative ? -value : value);
    }
  }

  /**
   * {@code c = c + operand} and the like in a transaction or a conditional update, for a column
   * with one cell. As in Cassandra, a column without a value stays without one, and an empty number
   * is refused.
   *
   * @param isOperandFirst whether the form is {@code c = operand + c}
   */
  record Compute(
      ColumnMetadata column, ScalarFunction operator, Expression operand, boolean isOperandFirst)
      implements ColumnOperation {
    private static final Set<CqlType> FIXED_INTEGERS =
        Set.of(Scalar.TINYINT, Scalar.SMALLINT, Scalar.INT, Scalar.BIGINT);

    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      ValueSlot slot = changes.slot();
      operand.evaluate(context, slot);
      if (slot.isUnset()) {
        return;
      }
      if (slot.isNull() || (slot.length == 0 && !((Scalar) operand.type()).isText())) {
        throw RequestException.invalid(
            "Invalid null value for an addition to, or subtraction from, column " + column.name());
      }
      byte[] amount = Objects.requireNonNull(slot.copy());
      Expression given = Expression.Constant.of(operand.type(), amount);
      byte[] old = changes.replacedValue();
      if (old != null && old.length == 0 && !((Scalar) column.type()).isText()) {
        throw RequestException.invalid(
            "Cannot add to, or subtract from, the empty value in column %s. Set the column first"
                .formatted(column.name()));
      }
      Expression stored = Expression.Constant.of(column.type(), old);
      List<Expression> arguments = isOperandFirst ? List.of(given, stored) : List.of(stored, given);
      new Expression.Applied(column.type(), operator, arguments).evaluate(context, slot);
      if (!slot.isNull()) {
        if (old != null && FIXED_INTEGERS.contains(column.type())) {
          checkRange(
              new BigInteger(old),
              new BigInteger(amount),
              new BigInteger(slot.bytes, slot.offset, slot.length));
        }
        changes.set(null, slot);
      }
    }

    /** Cassandra would store the result of an overflow, such as a negative balance. */
    private void checkRange(BigInteger old, BigInteger amount, BigInteger result) {
      boolean adds = "+".equals(Arithmetic.symbol(operator.name()));
      if (!result.equals(adds ? old.add(amount) : old.subtract(amount))) {
        throw RequestException.invalid(
            "The new value of column %s is outside the range of %s. Nothing was changed. Use a larger type, such as varint"
                .formatted(column.name(), column.type()));
      }
    }
  }

  /** {@code c = value + c}, for lists. */
  record Prepend(ColumnMetadata column, Expression value) implements ColumnOperation {
    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      ValueSlot slot = changes.slot();
      value.evaluate(context, slot);
      if (slot.isAbsent()) {
        return;
      }
      // Paths descend, so the last element is added first and gets the greatest path.
      ElementCursor cursor = ElementCursor.ofCollection(slot.bytes, slot.offset, slot.length, 1);
      ArrayDeque<byte[]> reversed = new ArrayDeque<>();
      while (cursor.next()) {
        reversed.push(element(cursor));
      }
      for (byte[] element : reversed) {
        changes.put(timePath(context.elementIds().nextDescending()), element);
      }
    }
  }

  /** {@code c = c - value}: elements of a set, keys of a map. */
  record Remove(ColumnMetadata column, Expression keys) implements ColumnOperation {
    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      ValueSlot slot = changes.slot();
      keys.evaluate(context, slot);
      if (slot.isAbsent()) {
        return;
      }
      CqlType keyType = ((SetType) keys.type()).element();
      ElementCursor cursor = ElementCursor.ofCollection(slot.bytes, slot.offset, slot.length, 1);
      while (cursor.next()) {
        changes.remove(ElementCell.path(keyType, element(cursor)));
      }
    }
  }

  /** {@code l = l - values}: all elements that have the same bytes as one of the values. */
  record RemoveValues(ColumnMetadata column, Expression values) implements ColumnOperation {
    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      byte[] list = values.bytes(context);
      if (list == null) {
        return;
      }
      Set<byte[]> removed = new TreeSet<>(Arrays::compareUnsigned);
      Parts.split(column.type(), list).forEach(value -> removed.add(Objects.requireNonNull(value)));
      changes
          .list(context.work())
          .forEach((path, value) -> {
            context.work().examined(value.length);
            if (removed.contains(value)) {
              changes.remove(path);
            }
          });
    }
  }

  /** {@code l[index] = value}. */
  record SetAtIndex(ColumnMetadata column, Expression index, Expression value)
      implements ColumnOperation {
    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      byte[] path =
          pathAt(
              Objects.requireNonNull(index.bytes(context)), context, changes, "set an element on");
      ValueSlot slot = changes.slot();
      value.evaluate(context, slot);
      if (!slot.isUnset()) {
        changes.set(path, slot);
      }
    }
  }

  /** {@code DELETE l[index]}. */
  record DeleteAtIndex(ColumnMetadata column, Expression index) implements ColumnOperation {
    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      byte[] given = index.bytes(context);
      if (given != null) {
        changes.remove(pathAt(given, context, changes, "delete an element from"));
      }
    }
  }

  /** {@code m[key] = value}. */
  record PutEntry(ColumnMetadata column, Expression key, Expression value)
      implements ColumnOperation {
    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      byte[] keyBytes = Objects.requireNonNull(key.bytes(context));
      byte[] path = ElementCell.path(key.type(), keyBytes);
      ValueSlot slot = changes.slot();
      value.evaluate(context, slot);
      byte[] bytes = slot.copy();
      if (bytes != null) {
        changes.put(path, ElementCell.value((MapType) column.type(), keyBytes, bytes));
      } else if (!slot.isUnset()) {
        changes.remove(path);
      }
    }
  }

  /** {@code u.field = value}. */
  record SetField(ColumnMetadata column, int field, Expression value) implements ColumnOperation {
    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      ValueSlot slot = changes.slot();
      value.evaluate(context, slot);
      if (!slot.isUnset()) {
        changes.set(fieldPath(field), slot);
      }
    }
  }

  /** {@code DELETE c}. */
  record DeleteColumn(ColumnMetadata column) implements ColumnOperation {
    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      if (column.isMultiCell()) {
        changes.removeAll();
      } else {
        changes.remove(null);
      }
    }
  }

  /** {@code DELETE m[key]}, and {@code DELETE s[element]} of a set. */
  record DeleteEntry(ColumnMetadata column, Expression key) implements ColumnOperation {
    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      changes.remove(ElementCell.path(key.type(), Objects.requireNonNull(key.bytes(context))));
    }
  }

  /** {@code DELETE u.field}. */
  record DeleteField(ColumnMetadata column, int field) implements ColumnOperation {
    @Override
    public void apply(ExecutionContext context, CellChanges changes) {
      changes.remove(fieldPath(field));
    }
  }

  /** Returns the path of the element of a list that has an index. */
  private static byte[] pathAt(
      byte[] encodedIndex, ExecutionContext context, CellChanges changes, String action) {
    if (encodedIndex.length == 0) {
      throw RequestException.invalid("Invalid empty value for list index");
    }
    int index = BigEndian.readInt(encodedIndex, 0);
    List<byte[]> paths = List.copyOf(changes.list(context.work()).keySet());
    if (paths.isEmpty()) {
      throw RequestException.invalid("Attempted to " + action + " a list which is null");
    }
    if (index < 0 || index >= paths.size()) {
      throw RequestException.invalid(
          "List index " + index + " out of bound, list has size " + paths.size());
    }
    return paths.get(index);
  }

  private static byte[] element(ElementCursor cursor) {
    byte[] element = cursor.copy();
    if (element == null) {
      throw RequestException.invalid("null is not supported inside collections");
    }
    return element;
  }

  /** The path of a field of a user type: its position in two bytes. */
  static byte[] fieldPath(int field) {
    return new byte[] {(byte) (field >>> 8), (byte) field};
  }

  private static byte[] timePath(UUID timeUuid) {
    ByteSink bytes = new ByteSink(16);
    bytes.writeUuid(timeUuid);
    return ByteComparable.encode(CqlType.Scalar.TIMEUUID, bytes.toByteArray());
  }

  private static void putAll(
      CqlType type, byte[] bytes, int offset, int length, Supplier<UUID> ids, CellChanges changes) {
    switch (type) {
      case ListType list -> {
        ElementCursor cursor = ElementCursor.ofCollection(bytes, offset, length, 1);
        while (cursor.next()) {
          changes.put(timePath(ids.get()), element(cursor));
        }
      }
      case SetType set -> {
        ElementCursor cursor = ElementCursor.ofCollection(bytes, offset, length, 1);
        while (cursor.next()) {
          byte[] element = element(cursor);
          changes.put(ElementCell.path(set.element(), element), ElementCell.value(set, element));
        }
      }
      case MapType map -> {
        ElementCursor cursor = ElementCursor.ofCollection(bytes, offset, length, 2);
        while (cursor.next()) {
          byte[] key = element(cursor);
          cursor.next();
          changes.put(
              ElementCell.path(map.key(), key), ElementCell.value(map, key, element(cursor)));
        }
      }
      case UserType user -> {
        ElementCursor cursor = ElementCursor.ofTuple(bytes, offset, length);
        for (int field = 0; cursor.next(); field++) {
          if (!cursor.isNull()) {
            changes.put(fieldPath(field), element(cursor));
          }
        }
      }
      default -> throw new IllegalStateException(type + " is stored as one cell");
    }
  }

  /** Returns whether a statement may combine this with other operations on the same column. */
  default boolean isPartial() {
    return !(this instanceof Assign
        || this instanceof Checked
        || this instanceof Compute
        || this instanceof DeleteColumn);
  }

  /** Returns whether the operation has another result when it is applied twice. */
  default boolean isAddition() {
    return this instanceof Increment
        || (column().type() instanceof ListType
            && (this instanceof Append || this instanceof Prepend));
  }

  /** Returns whether the operation needs the stored value of its column. */
  default boolean readsRow() {
    return this instanceof RemoveValues
        || this instanceof SetAtIndex
        || this instanceof DeleteAtIndex
        || this instanceof Compute
        || (this instanceof Checked checked && checked.assign.readsRow());
  }

  /** Returns whether the change depends on its own row, or on a row that a LET has read. */
  default boolean dependsOnRead() {
    return switch (this) {
      case Assign assign -> assign.value.dependsOnRead();
      case Checked checked -> checked.assign.dependsOnRead();
      case Append append -> append.value.dependsOnRead();
      case Prepend prepend -> prepend.value.dependsOnRead();
      case Remove remove -> remove.keys.dependsOnRead();
      case PutEntry put -> put.key.dependsOnRead() || put.value.dependsOnRead();
      case SetField set -> set.value.dependsOnRead();
      case DeleteEntry delete -> delete.key.dependsOnRead();
      case Compute _, RemoveValues _, SetAtIndex _, DeleteAtIndex _ -> true;
      case Increment _, DeleteColumn _, DeleteField _ -> false;
    };
  }
}
