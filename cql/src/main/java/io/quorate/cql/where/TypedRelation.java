package io.quorate.cql.where;

import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.Markers;
import io.quorate.cql.parser.Relation;
import io.quorate.cql.parser.Relation.Operator;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One relation of a WHERE clause whose columns and types were checked. Immutable.
 *
 * @param columns one column, or consecutive clustering columns
 * @param isTuple whether the columns are written in parentheses
 * @param operator {@code =} for an {@code IN} with one value
 * @param comparedType the type of the values
 * @param elementKey the key in {@code m[key] = value}
 */
public record TypedRelation(
    List<ColumnMetadata> columns,
    boolean isTuple,
    Operator operator,
    CqlType comparedType,
    @Nullable Expression elementKey,
    AllowedValues values) {

  /** Checks a relation on columns, which excludes {@code token()}. */
  static TypedRelation of(TableMetadata table, Relation written, ExpressionBuilder expressions) {
    Relation relation =
        written.operator() == Operator.IN
                && written.value() instanceof Term.InList list
                && list.elements().size() == 1
            ? new Relation(written.target(), Operator.EQUAL, list.elements().getFirst())
            : written;
    if (relation.target() instanceof Relation.Columns) {
      return ofTuple(table, tupleColumns(table, written), relation, expressions);
    }
    ColumnMetadata column = Schema.column(table, relation.target().columns().getFirst());
    Operator operator = relation.operator();
    ColumnSpec receiver = Schema.spec(table, column);
    Expression key = null;
    if (operator.isRange()) {
      refuseDurations(column.type(), "Slice restrictions");
    }
    if (relation.target() instanceof Relation.Element element) {
      MapType map = mapType(column, operator);
      key = expressions.build(element.key(), part(receiver, "key", map.key()));
      receiver = part(receiver, "value", map.value());
    } else if (operator.isAboutElements()) {
      String name = operator.isAboutKeys() ? "key" : "value";
      receiver = part(receiver, name, elementType(column, operator));
    } else {
      refuseMultiCell(column, written.operator());
    }
    AllowedValues values = values(column, receiver, relation, expressions);
    return new TypedRelation(List.of(column), false, operator, receiver.type(), key, values);
  }

  ColumnMetadata first() {
    return columns.getFirst();
  }

  /** Returns whether the relation looks into a collection. */
  boolean isAboutElements() {
    return elementKey != null || operator.isAboutElements();
  }

  /** Returns whether the relation lists the allowed values, with {@code =} or {@code IN}. */
  boolean isEquality() {
    return elementKey == null && (operator == Operator.EQUAL || operator == Operator.IN);
  }

  /** Returns whether the allowed values form ranges, as with {@code <} or {@code NOT IN}. */
  boolean isSlice() {
    return elementKey == null && (operator.isRange() || operator.isExclusion());
  }

  /** Returns the conditions with which the relation is checked for each row. */
  List<Restrictions.Filter> filters() {
    if (isTuple && operator.isRange()) {
      throw RequestException.invalid(
          "Multi-column slice restrictions cannot be used for filtering.");
    }
    if (columns.size() == 1) {
      return List.of(
          new Restrictions.Filter(first(), comparedType, elementKey, operator, values, null));
    }
    if (operator != Operator.EQUAL) {
      throw RequestException.invalid("Multicolumn " + operator + " filters are not supported");
    }
    List<Restrictions.Filter> filters = new ArrayList<>();
    for (ColumnMetadata column : columns) {
      Expression tuple = ((AllowedValues.One) values).expression();
      AllowedValues field =
          new AllowedValues.One(
              column.name(), ColumnTuple.field(tuple, filters.size(), column.type()));
      filters.add(new Restrictions.Filter(column, column.type(), null, operator, field, null));
    }
    return filters;
  }

  private static ColumnSpec part(ColumnSpec whole, String part, CqlType type) {
    return Markers.as(whole, part + "(" + whole.name() + ")", type);
  }

  private static AllowedValues values(
      ColumnMetadata column,
      ColumnSpec receiver,
      Relation relation,
      ExpressionBuilder expressions) {
    if (relation.operator().takesList() && relation.value() instanceof Term.Marker marker) {
      ColumnSpec list = part(receiver, "in", new ListType(receiver.type(), true));
      return new AllowedValues.Listed(
          column.name(), receiver.type(), expressions.build(marker, list));
    }
    List<Term> terms =
        relation.value() instanceof Term.InList list ? list.elements() : List.of(relation.value());
    List<AllowedValues.One> values = new ArrayList<>();
    for (Term term : terms) {
      if ((term instanceof Term.Hint hint ? hint.term() : term) instanceof Term.Marker marker
          && column.kind() == ColumnMetadata.Kind.PARTITION_KEY
          && !relation.operator().isAboutElements()) {
        expressions.markers().givesPartitionKey(marker, column.name());
      }
      values.add(new AllowedValues.One(column.name(), expressions.build(term, receiver)));
    }
    return relation.operator().takesList()
        ? new AllowedValues.Many(List.copyOf(values))
        : values.getFirst();
  }

  /**
   * Refuses a type with durations, because they have no order.
   *
   * @param feature the subject of the message, such as "Slice restrictions"
   */
  public static void refuseDurations(CqlType type, String feature) {
    if (type.mentions(Scalar.DURATION)) {
      throw RequestException.invalid(
          feature
              + " are not supported on "
              + switch (type) {
                case TupleType tuple -> "tuples containing durations";
                case UserType user -> "UDTs containing durations";
                default ->
                    type.isCollection() ? "collections containing durations" : "duration columns";
              });
    }
  }

  private static void refuseMultiCell(ColumnMetadata column, Operator operator) {
    if (column.type() instanceof UserType user && user.isMultiCell()) {
      throw RequestException.invalid(
          "Non-frozen UDT column '%s' (%s) cannot be restricted by any relation"
              .formatted(column.name(), user));
    }
    if (column.type().isMultiCell()) {
      throw RequestException.invalid(
          "Collection column '%s' (%s) cannot be restricted by a '%s' relation"
              .formatted(column.name(), column.type(), operator));
    }
  }

  /** Returns the type of the value that CONTAINS or CONTAINS KEY looks for in a column. */
  public static CqlType elementType(ColumnMetadata column, Operator operator) {
    boolean key = operator.isAboutKeys();
    return switch (column.type()) {
      case ListType list when !key -> list.element();
      case SetType set when !key -> set.element();
      case MapType map -> key ? map.key() : map.value();
      default ->
          throw RequestException.invalid(
              "Cannot use %s on non-%s column %s"
                  .formatted(operator, key ? "map" : "collection", column.name()));
    };
  }

  private static MapType mapType(ColumnMetadata column, Operator operator) {
    if (column.type() instanceof ListType) {
      throw RequestException.invalid(
          "Indexes on list entries (%s[index] = value) are not currently supported."
              .formatted(column.name()));
    }
    if (!(column.type() instanceof MapType map)) {
      throw RequestException.invalid("Column " + column.name() + " cannot be used as a map");
    }
    if (map.isFrozen()) {
      throw RequestException.invalid(
          "Map-entry equality predicates on frozen map column %s are not supported"
              .formatted(column.name()));
    }
    if (operator.isRange()) {
      throw RequestException.invalid("Only EQ relations are supported on map entries");
    }
    return map;
  }

  private static List<ColumnMetadata> tupleColumns(TableMetadata table, Relation relation) {
    List<ColumnMetadata> columns = new ArrayList<>();
    for (String name : relation.target().columns()) {
      ColumnMetadata column = Schema.column(table, name);
      if (column.kind() != ColumnMetadata.Kind.CLUSTERING) {
        throw RequestException.invalid(
            "Multi-column relations can only be applied to clustering columns but was applied to: "
                + name);
      }
      if (columns.contains(column)) {
        throw RequestException.invalid(
            "Column \"" + name + "\" appeared twice in a relation: " + relation);
      }
      if (!columns.isEmpty() && column.position() != columns.getLast().position() + 1) {
        throw RequestException.invalid(
            "Clustering columns must appear in the PRIMARY KEY order in multi-column relations: "
                + relation);
      }
      columns.add(column);
    }
    return List.copyOf(columns);
  }

  private static TypedRelation ofTuple(
      TableMetadata table,
      List<ColumnMetadata> columns,
      Relation relation,
      ExpressionBuilder expressions) {
    ColumnTuple tuple =
        new ColumnTuple(
            columns.stream().map(column -> Schema.spec(table, column)).toList(), expressions);
    CqlType type = columns.size() == 1 ? columns.getFirst().type() : tuple.type();
    return new TypedRelation(
        columns, true, relation.operator(), type, null, tuple.values(relation));
  }

  /**
   * Refuses an earlier relation on the same column, unless both look into a collection or both
   * narrow a range.
   */
  void checkAfter(TypedRelation earlier) {
    String common =
        earlier.columns.stream()
            .filter(columns::contains)
            .map(ColumnMetadata::name)
            .collect(Collectors.joining(" ,"));
    String conflict = common.isEmpty() ? null : conflictWith(earlier);
    if (conflict != null) {
      throw RequestException.invalid(conflict.replace("%s", common));
    }
  }

  /** Returns a message with {@code %s} for the common columns; null if there is no conflict. */
  private @Nullable String conflictWith(TypedRelation earlier) {
    if (earlier.isAboutElements()) {
      return isAboutElements()
          ? null
          : "Collection column %s can only be restricted by CONTAINS, CONTAINS KEY, or map-entry"
              + " equality";
    }
    if (!earlier.isSlice()) {
      return "%s cannot be restricted by more than one relation if it includes "
          + (earlier.operator == Operator.EQUAL ? "an Equal" : "a " + earlier.operator);
    }
    if (!isSlice()) {
      return "Column \"%s\" cannot be restricted by both an equality and an inequality relation";
    }
    if (!first().equals(earlier.first())) {
      ColumnMetadata later =
          first().position() > earlier.first().position() ? first() : earlier.first();
      return "Column \""
          + later.name()
          + "\" cannot be restricted by two inequalities not starting with the same column";
    }
    boolean isSameEnd =
        operator.isRange()
            && earlier.operator.isRange()
            && operator.isLowerBound() == earlier.operator.isLowerBound();
    return isSameEnd
        ? "More than one restriction was found for the "
            + (operator.isLowerBound() ? "start" : "end")
            + " bound on %s"
        : null;
  }
}
