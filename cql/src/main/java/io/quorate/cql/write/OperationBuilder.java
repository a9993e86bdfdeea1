package io.quorate.cql.write;

import io.quorate.cql.expression.Expression;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.expression.TermTypes;
import io.quorate.cql.functions.Arithmetic;
import io.quorate.cql.functions.Functions;
import io.quorate.cql.functions.Match;
import io.quorate.cql.functions.ScalarFunction;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.ParsedStatement.Assignment;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.UserType;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks the assignments of an UPDATE and the deletions of a DELETE, and converts them to {@link
 * ColumnOperation}s. Errors have the same messages as in Cassandra. Used for one statement.
 */
record OperationBuilder(TableMetadata table, ExpressionBuilder expressions) {
  private static final String NULL_INDEX = "Invalid null value for list index";

  /**
   * @param isConditional whether the statement has an IF clause, and so reads its row
   */
  ColumnOperation of(Assignment assignment, boolean isConditional) {
    ColumnMetadata column = Schema.column(table, assignment.column());
    if (column.isPrimaryKey()) {
      throw RequestException.invalid("PRIMARY KEY part " + column.name() + " found in SET part");
    }
    ColumnOperation computed = expressions.allowsReferences() ? computed(column, assignment) : null;
    if (computed != null) {
      return computed;
    }
    return switch (assignment.operation()) {
      case SET -> set(column, assignment.value());
      case APPEND -> add(column, assignment, isConditional);
      case REMOVE -> subtract(column, assignment, isConditional);
      case PREPEND -> prepend(column, assignment);
      case SET_ELEMENT -> setElement(column, assignment);
      case SET_FIELD -> setField(column, assignment);
    };
  }

  /** Returns {@code n = n + 1} and the like, for a transaction; null for other assignments. */
  private @Nullable ColumnOperation computed(ColumnMetadata column, Assignment assignment) {
    String symbol =
        switch (assignment.operation()) {
          case APPEND, PREPEND -> "+";
          case REMOVE -> "-";
          case SET, SET_ELEMENT, SET_FIELD -> null;
        };
    if (symbol == null || !(column.type() instanceof Scalar type)) {
      return null;
    }
    boolean isOperandFirst = assignment.operation() == Assignment.Operation.PREPEND;
    Term value =
        type.isNumeric() && !isOperandFirst && assignment.value().isSum()
            ? widened(assignment.value(), type)
            : assignment.value();
    CqlType operand =
        expressions.types().own(value) instanceof Scalar own && fits(own, type)
            ? own
            : Arithmetic.operandType(type);
    ScalarFunction operator =
        isOperandFirst
            ? Functions.operator(symbol, operand, type)
            : Functions.operator(symbol, type, operand);
    if (operator == null) {
      throw invalid(assignment, type.toString());
    }
    return new ColumnOperation.Compute(
        column, operator, build(value, column.name(), operand), isOperandFirst);
  }

  private static boolean fits(Scalar operand, Scalar column) {
    return operand.isNumeric()
        && column.isNumeric()
        && Arithmetic.resultType(column, operand) == column;
  }

  /** Lets a sum begin in the type of its column, so that {@code n + a + b} is as wide as n. */
  private Term widened(Term term, Scalar type) {
    if (term instanceof Term.Call sum && sum.isSum()) {
      List<Term> operands = sum.arguments();
      return new Term.Call(
          sum.function(), List.of(widened(operands.getFirst(), type), operands.getLast()));
    }
    return switch (expressions.types().own(term)) {
      case null -> new Term.Hint(type.toString(), term);
      case Scalar own when own != type && fits(own, type) ->
          new Term.Call("system." + Functions.CAST + type, List.of(term));
      default -> term;
    };
  }

  private Expression build(Term term, String name, CqlType type) {
    return expressions.build(term, Schema.spec(table, name, type));
  }

  /** Converts a value of the column's own type. */
  private Expression value(Term term, ColumnMetadata column) {
    if (column.type() == Scalar.COUNTER
        && term instanceof Term.Literal literal
        && literal.kind() == Term.LiteralKind.NULL) {
      throw RequestException.invalid("Invalid null value for counter increment/decrement");
    }
    return build(term, column.name(), column.type());
  }

  private Expression element(Term term, ColumnMetadata column) {
    return build(term, "value(" + column.name() + ")", column.type().parts().getLast());
  }

  private Expression key(Term term, ColumnMetadata column) {
    return build(term, "key(" + column.name() + ")", column.type().parts().getFirst())
        .refusing("Invalid null map key", "Invalid unset map key");
  }

  private Expression index(Term term, ColumnMetadata column) {
    return build(term, "idx(" + column.name() + ")", Scalar.INT);
  }

  /** Returns the error for an assignment to a kind of column that does not allow it. */
  private static RequestException invalid(Assignment assignment, String kind) {
    String form =
        switch (assignment.operation()) {
          case SET -> "%1$s = %2$s";
          case APPEND -> "%1$s = %1$s + %2$s";
          case REMOVE -> "%1$s = %1$s - %2$s";
          case PREPEND -> "%1$s = %2$s - %1$s"; // as Cassandra shows it
          case SET_ELEMENT -> "%1$s[%3$s] = %2$s";
          case SET_FIELD -> "%1$s.%3$s = %2$s";
        };
    Object key =
        assignment.operation() == Assignment.Operation.SET_FIELD
            ? fieldName(assignment)
            : assignment.key();
    return RequestException.invalid(
        ("Invalid operation (" + form + ") for " + kind + " column %1$s")
            .formatted(assignment.column(), assignment.value(), key));
  }

  private ColumnOperation set(ColumnMetadata column, Term term) {
    Expression value = value(term, column);
    if (column.type() == Scalar.COUNTER) {
      throw RequestException.invalid(
          "Cannot set the value of counter column "
              + column.name()
              + " (counters can only be incremented/decremented, not set)");
    }
    return ColumnOperation.Assign.of(table, column, value);
  }

  private ColumnOperation add(ColumnMetadata column, Assignment assignment, boolean isConditional) {
    Term term = assignment.value();
    CqlType type = column.type();
    if (type == Scalar.COUNTER) {
      return new ColumnOperation.Increment(column, value(term, column), false);
    }
    if (isConditional && type instanceof Scalar scalar) {
      if (!scalar.isNumeric() && !scalar.isText()) {
        throw RequestException.invalid(
            "Invalid operation (%1$s = %1$s + %2$s) for non-numeric and non-text type %1$s"
                .formatted(assignment.column(), term));
      }
      ScalarFunction plus = Objects.requireNonNull(Functions.operator("+", scalar, scalar));
      return new ColumnOperation.Compute(column, plus, value(term, column), false);
    }
    requireCollection(column, assignment, TermTypes.hasFields(type) ? "tuple" : "non counter");
    if (type instanceof MapType && expressions.types().match(term, type) == Match.NONE) {
      throw RequestException.invalid(
          "Value for a map addition has to be a map, but was: '" + term + "'");
    }
    return new ColumnOperation.Append(column, value(term, column));
  }

  private ColumnOperation subtract(
      ColumnMetadata column, Assignment assignment, boolean isConditional) {
    Term term = assignment.value();
    if (column.type() == Scalar.COUNTER) {
      return new ColumnOperation.Increment(column, value(term, column), true);
    }
    if (isConditional && column.type() instanceof Scalar scalar && scalar.isNumeric()) {
      ScalarFunction minus = Objects.requireNonNull(Functions.operator("-", scalar, scalar));
      return new ColumnOperation.Compute(column, minus, value(term, column), false);
    }
    requireCollection(column, assignment, "non counter");
    if (column.type() instanceof ListType) {
      return new ColumnOperation.RemoveValues(column, value(term, column));
    }
    CqlType keys = new SetType(column.type().parts().getFirst(), false);
    if (column.type() instanceof MapType && expressions.types().match(term, keys) == Match.NONE) {
      throw RequestException.invalid(
          "Value for a map substraction has to be a set, but was: '" + term + "'");
    }
    return new ColumnOperation.Remove(column, build(term, column.name(), keys));
  }

  private static void requireCollection(
      ColumnMetadata column, Assignment assignment, String otherKind) {
    if (!column.type().isCollection()) {
      throw invalid(assignment, otherKind);
    }
    if (column.type().isFrozen()) {
      throw invalid(assignment, "frozen collection");
    }
  }

  private ColumnOperation prepend(ColumnMetadata column, Assignment assignment) {
    Expression value = value(assignment.value(), column);
    if (!(column.type() instanceof ListType)) {
      throw invalid(assignment, "non list");
    }
    if (column.type().isFrozen()) {
      throw invalid(assignment, "frozen list");
    }
    return new ColumnOperation.Prepend(column, value);
  }

  private ColumnOperation setElement(ColumnMetadata column, Assignment assignment) {
    requireCollection(column, assignment, "non collection");
    Term key = Objects.requireNonNull(assignment.key());
    return switch (column.type()) {
      case ListType list ->
          new ColumnOperation.SetAtIndex(
              column,
              index(key, column).refusing(NULL_INDEX, "Invalid unset value for list index"),
              element(assignment.value(), column));
      case MapType map ->
          new ColumnOperation.PutEntry(
              column, key(key, column), element(assignment.value(), column));
      default -> throw invalid(assignment, "set");
    };
  }

  private static String fieldName(Assignment assignment) {
    return ((Term.Literal) Objects.requireNonNull(assignment.key())).text();
  }

  private ColumnOperation setField(ColumnMetadata column, Assignment assignment) {
    if (!(column.type() instanceof UserType user) || user.isFrozen()) {
      throw invalid(assignment, column.type() instanceof UserType ? "frozen UDT" : "non-UDT");
    }
    String field = fieldName(assignment);
    int index = fieldIndex(column, user, field);
    Expression value =
        build(assignment.value(), column.name() + "." + field, user.fieldTypes().get(index));
    return new ColumnOperation.SetField(column, index, value);
  }

  private static int fieldIndex(ColumnMetadata column, UserType type, String field) {
    int index = type.fieldIndex(field);
    if (index < 0) {
      throw RequestException.invalid(
          "UDT column " + column.name() + " does not have a field named " + field);
    }
    return index;
  }

  // ---- DELETE

  ColumnOperation of(ParsedStatement.Deletion deletion) {
    ColumnMetadata column = Schema.column(table, deletion.column());
    if (column.isPrimaryKey()) {
      throw RequestException.invalid(
          "Invalid identifier "
              + column.name()
              + " for deletion (should not be a PRIMARY KEY part)");
    }
    if (deletion.element() != null) {
      return deleteElement(column, deletion.element());
    }
    return deletion.field() != null
        ? deleteField(column, deletion.field())
        : new ColumnOperation.DeleteColumn(column);
  }

  private ColumnOperation deleteElement(ColumnMetadata column, Term key) {
    CqlType type = column.type();
    if (!type.isCollection() || type.isFrozen()) {
      throw RequestException.invalid(
          "Invalid deletion operation for %s collection column %s"
              .formatted(type.isCollection() ? "frozen" : "non", column.name()));
    }
    return switch (type) {
      case ListType list ->
          new ColumnOperation.DeleteAtIndex(column, index(key, column).refusing(NULL_INDEX, null));
      case MapType map -> new ColumnOperation.DeleteEntry(column, key(key, column));
      default ->
          new ColumnOperation.DeleteEntry(
              column,
              element(key, column)
                  .refusing("Invalid null set element", "Invalid unset set element"));
    };
  }

  private static ColumnOperation deleteField(ColumnMetadata column, String field) {
    if (!(column.type() instanceof UserType user)) {
      throw RequestException.invalid(
          "Invalid field deletion operation for non-UDT column " + column.name());
    }
    if (user.isFrozen()) {
      throw RequestException.invalid(
          "Frozen UDT column " + column.name() + " does not support field deletions");
    }
    return new ColumnOperation.DeleteField(column, fieldIndex(column, user, field));
  }
}
