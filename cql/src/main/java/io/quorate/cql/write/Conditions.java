package io.quorate.cql.write;

import io.quorate.cql.expression.ColumnSlots;
import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.Markers;
import io.quorate.cql.expression.RowBuffer;
import io.quorate.cql.expression.RowSource;
import io.quorate.cql.expression.WantedCells;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.ParsedStatement.Conditions.Kind;
import io.quorate.cql.parser.Relation.Operator;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.request.ValueSlot;
import io.quorate.cql.where.TypedRelation;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.ByteComparable;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.ElementCursor;
import io.quorate.protocol.types.NormalForm;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The IF clause of a statement, with the rules of Apache Cassandra 5.0 for null: a missing value is
 * equal to null and to an empty collection, differs from every other value, and is never less or
 * greater than one.
 *
 * <p>Created when the statement is planned. Immutable.
 *
 * @param isOfStaticRow whether EXISTS means the static row, because the statement writes only that
 */
public record Conditions(
    TableMetadata table, Kind kind, boolean isOfStaticRow, List<Condition> columns) {

  /**
   * A condition on a column.
   *
   * @param type type of the values that are compared
   * @param element index or key of an element; null for the whole column
   * @param field index of a field; negative for the whole column
   * @param values the values on the right; several for IN
   */
  record Condition(
      ColumnMetadata column,
      CqlType type,
      @Nullable Expression element,
      int field,
      Operator operator,
      List<Expression> values) {}

  boolean isEmpty() {
    return kind == Kind.NONE;
  }

  /**
   * Returns the columns that a refused statement shows; all of the table if the list is empty. As
   * in Cassandra, the static columns come last.
   */
  public List<ColumnMetadata> shown() {
    return columns.stream()
        .map(Condition::column)
        .distinct()
        .sorted(Comparator.comparing(ColumnMetadata::isStatic))
        .toList();
  }

  /** Returns whether a condition is about a row, and not about the static columns. */
  public boolean areOnRow() {
    return switch (kind) {
      case NONE -> false;
      case EXISTS, NOT_EXISTS -> !isOfStaticRow;
      case COLUMNS -> columns.stream().anyMatch(each -> !each.column().isStatic());
    };
  }

  /** Returns whether a condition is about the static columns. */
  public boolean areOnStaticRow() {
    return kind == Kind.COLUMNS
        ? columns.stream().anyMatch(each -> each.column().isStatic())
        : kind != Kind.NONE && isOfStaticRow;
  }

  /**
   * Refuses different kinds of conditions on one row. The static columns count as a row.
   *
   * @param row key of the row of these conditions; null if they are only about the static row
   * @param kinds the kinds of the earlier conditions in the partition, by row. Gets these ones
   */
  public void checkKind(byte @Nullable [] row, Map<byte[], Kind> kinds) {
    if (areOnRow() && row != null) {
      checkKind(kinds.putIfAbsent(row, kind));
    }
    if (areOnStaticRow()) {
      checkKind(kinds.putIfAbsent(RowKey.staticRow(), kind));
    }
  }

  private void checkKind(@Nullable Kind earlier) {
    if (earlier != null && earlier != kind) {
      throw RequestException.invalid(
          kind != Kind.COLUMNS && earlier != Kind.COLUMNS
              ? "Cannot mix IF EXISTS and IF NOT EXISTS conditions for the same row"
              : "Cannot mix IF conditions and IF %sEXISTS for the same row"
                  .formatted(kind == Kind.EXISTS ? "" : "NOT "));
    }
  }

  // ---- planning

  static List<Condition> onColumns(
      TableMetadata table, ParsedStatement.Conditions parsed, ExpressionBuilder expressions) {
    return parsed.columns().stream().map(each -> condition(table, each, expressions)).toList();
  }

  private static Condition condition(
      TableMetadata table, ParsedStatement.Condition parsed, ExpressionBuilder expressions) {
    ColumnMetadata column = Schema.column(table, parsed.column());
    if (column.isPrimaryKey()) {
      throw RequestException.invalid(
          "PRIMARY KEY column '" + column.name() + "' cannot have IF conditions");
    }
    if (column.type() == Scalar.COUNTER) {
      throw RequestException.invalid("Conditions on counters are not supported");
    }
    ColumnSpec spec = Schema.spec(table, column);
    CqlType type = column.type();
    Expression element = null;
    int field = -1;
    Term key = parsed.element();
    String fieldName = parsed.field();
    if (key != null) {
      CqlType keyType =
          switch (column.type()) {
            case ListType list -> {
              type = list.element();
              yield Scalar.INT;
            }
            case MapType map -> {
              type = map.value();
              yield map.key();
            }
            default ->
                throw RequestException.invalid(
                    "Invalid element access syntax for "
                        + (column.type() instanceof SetType ? "set" : "non-collection")
                        + " column "
                        + column.name());
          };
      String name = column.type() instanceof ListType ? "idx" : "key";
      element = expressions.build(key, Markers.as(spec, name + "(" + column.name() + ")", keyType));
    } else if (fieldName != null) {
      if (!(column.type() instanceof UserType user)) {
        throw RequestException.invalid(
            "Invalid field access syntax for non-UDT column " + column.name());
      }
      field = user.fieldIndex(fieldName);
      if (field < 0) {
        throw RequestException.invalid(
            "Unknown field " + fieldName + " for column " + column.name());
      }
      type = user.fieldTypes().get(field);
    }
    Operator operator = parsed.operator();
    if (operator.isRange() && type.mentions(Scalar.DURATION)) {
      throw RequestException.invalid(
          "Slice conditions ( " + operator + " ) are not supported on durations");
    }
    if (operator == Operator.CONTAINS || operator == Operator.CONTAINS_KEY) {
      type = TypedRelation.elementType(column, operator);
    }
    ColumnSpec receiver = spec;
    if (fieldName != null) {
      receiver = Markers.as(spec, column.name() + "." + fieldName, type);
    } else if (operator == Operator.CONTAINS_KEY) {
      receiver = Markers.as(spec, "key(" + column.name() + ")", type);
    } else if (element != null || operator == Operator.CONTAINS) {
      receiver = Markers.as(spec, "value(" + column.name() + ")", type);
    }
    return new Condition(
        column,
        type,
        element,
        field,
        operator,
        values(parsed.value(), receiver, operator, expressions));
  }

  /** IN with a marker is kept as one expression whose value is a list. */
  private static List<Expression> values(
      Term value, ColumnSpec receiver, Operator operator, ExpressionBuilder expressions) {
    if (value instanceof Term.InList list) {
      return list.elements().stream().map(each -> expressions.build(each, receiver)).toList();
    }
    ColumnSpec single =
        operator == Operator.IN
            ? Markers.as(
                receiver, "in(" + receiver.name() + ")", new ListType(receiver.type(), true))
            : receiver;
    return List.of(expressions.build(value, single));
  }

  // ---- evaluation

  /**
   * Adds the cells that the conditions compare, and those that a refusal shows. Of a large set or
   * map, a refusal shows the elements that were read.
   */
  public void addCellsTo(WantedCells cells, ExecutionContext context) {
    for (Condition condition : columns) {
      boolean isOfKey =
          condition.operator() == Operator.CONTAINS_KEY
              || (condition.operator() == Operator.CONTAINS
                  && condition.column().type() instanceof SetType);
      Expression element = isOfKey ? condition.values().getFirst() : condition.element();
      byte[] key =
          element == null || !WantedCells.hasKeys(condition.column())
              ? null
              : element.bytes(context);
      cells.addElements(condition.column(), key, key);
    }
    if (kind == Kind.NOT_EXISTS) {
      table.columns().stream()
          .filter(column -> column.isStatic() == isOfStaticRow)
          .forEach(cells::addColumn);
    }
  }

  /**
   * Returns whether the conditions hold.
   *
   * @param fragment rows of the partition
   * @param row key of the row that the statement writes; null if it writes only the static row
   */
  public boolean hold(
      byte[] key, byte[] fragment, byte @Nullable [] row, ExecutionContext context) {
    List<Slice> slices = row == null ? List.of() : List.of(Slice.ofRow(row));
    byte[] own =
        new FragmentMerger()
            .begin()
            .add(fragment)
            .merge(new ReadLimits(slices, true, false, Integer.MAX_VALUE, context.nowSeconds()))
            .fragment();
    context.work().examined(fragment.length);
    context.work().beginRow();
    List<ColumnMetadata> needed = shown();
    RowBuffer buffer = new RowBuffer(needed.size(), context);
    RowSource source = new RowSource(ColumnSlots.of(table, needed), buffer);
    source.begin(context.coordinator().token(key), key, own, false);
    boolean exists = source.next();
    if (kind == Kind.EXISTS) { // NOT EXISTS has read all columns
      source.requireDecided(isOfStaticRow || row == null ? RowKeys.staticRow() : row);
    }
    return switch (kind) {
      case NONE -> true;
      case EXISTS -> isOfStaticRow ? source.hasStatic() : exists;
      case NOT_EXISTS -> !(isOfStaticRow ? source.hasStatic() : exists);
      case COLUMNS -> {
        for (Condition condition : columns) {
          byte[] value = buffer.copy(needed.indexOf(condition.column()));
          if (!holds(condition, value, context)) {
            yield false;
          }
        }
        yield true;
      }
    };
  }

  private static boolean holds(
      Condition condition, byte @Nullable [] column, ExecutionContext context) {
    Operator operator = condition.operator();
    if (operator == Operator.CONTAINS || operator == Operator.CONTAINS_KEY) {
      return contains(condition, column, context);
    }
    byte[] value = part(condition, column, context);
    if (operator == Operator.IN) {
      byte[] stored = sortKey(condition.type(), value);
      return alternatives(condition, context).stream()
          .anyMatch(each -> Arrays.equals(stored, sortKey(condition.type(), each)));
    }
    byte[] expected = normal(condition.type(), bound(condition.values().get(0), context));
    if (operator == Operator.EQUAL || operator == Operator.NOT_EQUAL) {
      return isEqual(condition.type(), value, expected) == (operator == Operator.EQUAL);
    }
    if (expected == null) {
      throw RequestException.invalid(
          "Invalid comparison with null for operator \"" + operator + "\"");
    }
    if (condition.type().isMultiCell() && orNull(condition.type(), expected) == null) {
      throw RequestException.invalid(
          "Invalid comparison with an empty %s for operator \"%s\""
              .formatted(condition.type().kind().name().toLowerCase(Locale.ROOT), operator));
    }
    return value != null
        && operator.holds(ByteComparable.compare(condition.type(), value, expected));
  }

  private static boolean isEqual(
      CqlType type, byte @Nullable [] value, byte @Nullable [] expected) {
    byte[] one = orNull(type, value);
    byte[] other = orNull(type, expected);
    return (one == null || other == null)
        ? one == null && other == null
        : ByteComparable.compare(type, one, other) == 0;
  }

  /** Returns bytes that are the same for all values that are {@linkplain #isEqual equal}. */
  private static byte @Nullable [] sortKey(CqlType type, byte @Nullable [] value) {
    byte[] present = orNull(type, value);
    return present == null ? null : ByteComparable.sortKey(type, present);
  }

  /** An empty collection that is not frozen is not stored, so it is the same as null. */
  private static byte @Nullable [] orNull(CqlType type, byte @Nullable [] value) {
    boolean isEmpty =
        value != null
            && type.isCollection()
            && !type.isFrozen()
            && !ElementCursor.ofCollection(value, 0, value.length, 1).next();
    return isEmpty ? null : value;
  }

  /** Clients send the elements of a set or map in any order. The stored ones are sorted. */
  private static byte @Nullable [] normal(CqlType type, byte @Nullable [] value) {
    return value == null || !type.isMultiCell()
        ? value
        : NormalForm.of(type.freeze(), value, 0, value.length);
  }

  private static byte @Nullable [] bound(Expression expression, ExecutionContext context) {
    ValueSlot slot = new ValueSlot();
    expression.evaluate(context, slot);
    if (slot.isUnset()) {
      throw RequestException.invalid("Invalid 'unset' value in condition");
    }
    return slot.copy();
  }

  private static List<byte @Nullable []> alternatives(
      Condition condition, ExecutionContext context) {
    List<byte @Nullable []> values = new ArrayList<>();
    Expression first = condition.values().isEmpty() ? null : condition.values().get(0);
    boolean isListed =
        first != null
            && condition.values().size() == 1
            && first.type() instanceof ListType list
            && list.element().equals(condition.type());
    if (!isListed) {
      ValueSlot slot = new ValueSlot();
      for (Expression each : condition.values()) {
        each.evaluate(context, slot);
        if (!slot.isUnset()) {
          values.add(normal(condition.type(), slot.copy()));
        }
      }
      return values;
    }
    byte[] listed = bound(Objects.requireNonNull(first), context);
    if (listed == null) {
      throw RequestException.invalid("Invalid null list in IN condition");
    }
    ElementCursor cursor = ElementCursor.ofCollection(listed, 0, listed.length, 1);
    while (cursor.next()) {
      values.add(normal(condition.type(), cursor.copy()));
    }
    return values;
  }

  /** Returns the value that is compared: the column, or one of its elements or fields. */
  private static byte @Nullable [] part(
      Condition condition, byte @Nullable [] column, ExecutionContext context) {
    Expression elementKey = condition.element();
    if (elementKey == null && condition.field() < 0) {
      return column;
    }
    byte[] key = elementKey == null ? null : bound(elementKey, context);
    if (elementKey != null && key == null) {
      throw RequestException.invalid(
          "Invalid null value for "
              + (condition.column().type() instanceof ListType ? "list" : "map")
              + " element access");
    }
    int index = condition.field();
    if (key != null && condition.column().type() instanceof ListType) {
      if (key.length != Integer.BYTES) {
        throw RequestException.invalid("Invalid empty value for list element access");
      }
      index = BigEndian.readInt(key, 0);
      if (index < 0) {
        throw RequestException.invalid("Invalid negative list index " + index);
      }
    }
    if (column == null) {
      return null;
    }
    if (condition.column().type() instanceof MapType map && key != null) {
      byte[] wanted = sortKey(map.key(), key);
      ElementCursor cursor = ElementCursor.ofCollection(column, 0, column.length, 2);
      while (cursor.next()) {
        byte[] candidate = cursor.copy();
        cursor.next();
        if (Arrays.equals(sortKey(map.key(), candidate), wanted)) {
          return cursor.copy();
        }
      }
      return null;
    }
    ElementCursor cursor =
        key == null
            ? ElementCursor.ofTuple(column, 0, column.length)
            : ElementCursor.ofCollection(column, 0, column.length, 1);
    for (int i = 0; cursor.next(); i++) {
      if (i == index) {
        return cursor.copy();
      }
    }
    return null;
  }

  private static boolean contains(
      Condition condition, byte @Nullable [] column, ExecutionContext context) {
    byte[] wanted = bound(condition.values().get(0), context);
    if (wanted == null) {
      throw RequestException.invalid(
          "Invalid comparison with null for operator \"" + condition.operator() + "\"");
    }
    if (column == null) {
      return false;
    }
    byte[] wantedKey = sortKey(condition.type(), wanted);
    int perEntry = condition.column().type() instanceof MapType ? 2 : 1;
    int which = perEntry == 2 && condition.operator() == Operator.CONTAINS ? 1 : 0;
    ElementCursor cursor = ElementCursor.ofCollection(column, 0, column.length, perEntry);
    for (int i = 0; cursor.next(); i++) {
      if (i % perEntry == which
          && Arrays.equals(sortKey(condition.type(), cursor.copy()), wantedKey)) {
        return true;
      }
    }
    return false;
  }
}
