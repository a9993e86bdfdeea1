package io.quorate.cql.where;

import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.Markers;
import io.quorate.cql.functions.ScalarFunction;
import io.quorate.cql.parser.Relation;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.RequestException;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.ElementCursor;
import io.quorate.protocol.types.Parts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The columns of a relation such as {@code (a, b) > (1, 2)}. A client always sends tuples for them.
 * The plan has tuples for several columns, and plain values for a single column.
 */
record ColumnTuple(List<ColumnSpec> columns, ExpressionBuilder expressions) {

  /** Returns the values on the right side of a relation. */
  AllowedValues values(Relation relation) {
    if (relation.value() instanceof Term.InList list) {
      return new AllowedValues.Many(list.elements().stream().map(this::one).toList());
    }
    if (!relation.operator().takesList()) {
      return one(relation.value());
    }
    Expression tuples =
        build(relation.value(), "in" + name(), new ListType(type(), true))
            .refusing(
                "Invalid null value for IN restriction", "Invalid unset value for in" + name());
    if (columns.size() > 1) {
      return new AllowedValues.Listed(name(), type(), tuples);
    }
    CqlType element = columns.getFirst().type();
    CqlType list = new ListType(element, true);
    return new AllowedValues.Listed(
        name(),
        element,
        converted(tuples, list, (context, given) -> onlyFields(list, given.getFirst())));
  }

  private AllowedValues.One one(Term term) {
    if (term instanceof Term.TupleOf tuple) {
      if (tuple.elements().size() != columns.size()) {
        throw RequestException.invalid(
            "Expected %d elements in value tuple, but got %d: %s"
                .formatted(columns.size(), tuple.elements().size(), term));
      }
      List<Expression> fields = new ArrayList<>();
      for (int i = 0; i < columns.size(); i++) {
        fields.add(
            expressions
                .build(tuple.elements().get(i), columns.get(i))
                .refusing(null, "Invalid unset value for tuple field number " + i));
      }
      return columns.size() == 1
          ? new AllowedValues.One(columns.getFirst().name(), fields.getFirst())
          : new AllowedValues.One(name(), expressions.composite(type(), fields));
    }
    Expression tuple =
        build(term, name(), type()).refusing(null, "Invalid unset value for tuple " + name());
    return new AllowedValues.One(
        name(), columns.size() > 1 ? tuple : field(tuple, 0, columns.getFirst().type()));
  }

  /** Returns an expression for one field of a tuple. */
  static Expression field(Expression tuple, int index, CqlType type) {
    return converted(tuple, type, (context, given) -> field(given.getFirst(), index));
  }

  private String name() {
    return columns.stream().map(ColumnSpec::name).collect(Collectors.joining(",", "(", ")"));
  }

  TupleType type() {
    return new TupleType(columns.stream().map(ColumnSpec::type).toList());
  }

  private Expression build(Term term, String name, CqlType type) {
    return expressions.build(term, Markers.as(columns.getFirst(), name, type));
  }

  private static Expression converted(Expression given, CqlType result, ScalarFunction.Body body) {
    return new Expression.Applied(
        result, new ScalarFunction("field", List.of(given.type()), result, body), List.of(given));
  }

  private static byte @Nullable [] field(byte @Nullable [] tuple, int index) {
    if (tuple == null) {
      return null;
    }
    ElementCursor cursor = ElementCursor.ofTuple(tuple, 0, tuple.length);
    for (int i = 0; i <= index; i++) {
      if (!cursor.next()) {
        return null;
      }
    }
    return cursor.copy();
  }

  private static byte @Nullable [] onlyFields(CqlType list, byte @Nullable [] tuples) {
    if (tuples == null) {
      return null;
    }
    List<byte @Nullable []> fields = new ArrayList<>();
    for (byte[] tuple : Parts.split(list, tuples)) {
      byte[] field = field(tuple, 0);
      if (field == null) {
        return null;
      }
      fields.add(field);
    }
    return Parts.join(list, fields);
  }
}
