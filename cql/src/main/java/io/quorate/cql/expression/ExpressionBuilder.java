package io.quorate.cql.expression;

import io.quorate.cql.functions.Function;
import io.quorate.cql.functions.Functions;
import io.quorate.cql.functions.Match;
import io.quorate.cql.functions.ScalarFunction;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.RequestException;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.protocol.types.Literals;
import io.quorate.protocol.types.Parts;
import io.quorate.protocol.types.TypeParser;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks terms against the columns that receive them, and converts them to expressions. Used for
 * one statement.
 */
public final class ExpressionBuilder {
  private final Markers markers;
  private final PlanSize size;
  private final References references;
  private final TermTypes types;

  /**
   * @param table its partition key gives the parameters of {@code token()}; null for none
   */
  public ExpressionBuilder(
      Markers markers,
      PlanSize size,
      TypeParser.UserTypes userTypes,
      @Nullable TableMetadata table) {
    this.markers = markers;
    this.size = size;
    this.references = References.NONE;
    this.types = new TermTypes(userTypes, new Functions(table), size, references, null);
  }

  private ExpressionBuilder(ExpressionBuilder other, References references) {
    this.markers = other.markers;
    this.size = other.size;
    this.references = references;
    this.types = other.types.with(references);
  }

  /** Returns a builder for terms that may refer to the rows that a transaction reads. */
  public ExpressionBuilder with(References allowed) {
    return new ExpressionBuilder(this, allowed);
  }

  public boolean allowsReferences() {
    return !references.equals(References.NONE);
  }

  public Markers markers() {
    return markers;
  }

  PlanSize size() {
    return size;
  }

  public TermTypes types() {
    return types;
  }

  /**
   * Converts a term to a value for {@code receiver}.
   *
   * @throws RequestException with the same message as in Cassandra
   */
  public Expression build(Term term, ColumnSpec receiver) {
    size.add(receiver.name());
    size.add(receiver.type());
    return switch (term) {
      case Term.Literal literal -> literal(literal, receiver);
      case Term.Marker marker -> markers.bind(marker, receiver);
      case Term.Hint hint -> hint(hint, receiver);
      case Term.Call call -> call(call, receiver);
      case Term.ListOf list -> list(list.elements(), receiver);
      case Term.SetOf set -> set(set.elements(), receiver);
      case Term.MapOf map -> map(map, receiver);
      case Term.Fields fields -> fields(fields, receiver);
      case Term.TupleOf tuple -> tuple(tuple.elements(), receiver);
      case Term.InList in ->
          throw RequestException.invalid("Invalid list of values for " + receiver.name());
      case Term.Reference _, Term.FieldOf _, Term.ElementOf _ -> fitted(term, receiver);
      case Term.OfRow ofRow -> throw new IllegalStateException(term + " is not in a selection");
    };
  }

  private Expression fitted(Term reference, ColumnSpec receiver) {
    Expression value = reference(reference, receiver);
    if (Match.of(value.type(), receiver.type()) == Match.NONE) {
      throw RequestException.invalid(
          "Invalid reference %s of type %s for \"%s\" of type %s"
              .formatted(reference, value.type(), receiver.name(), receiver.type()));
    }
    return value.type().equals(receiver.type())
        ? value
        : new Expression.Retyped(receiver.type(), value);
  }

  /**
   * Converts a reference, or one of its fields or elements, to a value of its own type.
   *
   * @param owner names the table for the markers in the term
   */
  public Expression reference(Term term, ColumnSpec owner) {
    if (!(term instanceof Term.Part part)) {
      return references.value((Term.Reference) term);
    }
    Expression of = reference(part.of(), owner);
    CqlType type = of.type();
    if (part instanceof Term.FieldOf field
        && type instanceof UserType user
        && user.fieldIndex(field.name()) >= 0) {
      return new Expression.Field(of, user.fieldIndex(field.name()));
    }
    if (part instanceof Term.ElementOf element && type.isCollection()) {
      ColumnSpec key =
          type instanceof ListType
              ? Markers.as(owner, Markers.shortened("idx(" + part.of() + ")"), Scalar.INT)
              : Markers.as(
                  owner, Markers.shortened("key(" + part.of() + ")"), type.parts().getFirst());
      return new Expression.Element(
          of, build(element.key(), key).refusing(null, "Invalid unset value for " + key.name()));
    }
    throw RequestException.invalid(
        "Invalid reference %s: %s of type %s has no such %s"
            .formatted(term, part.of(), type, part instanceof Term.FieldOf ? "field" : "element"));
  }

  private Expression literal(Term.Literal literal, ColumnSpec receiver) {
    CqlType type = receiver.type();
    if (literal.kind() == Term.LiteralKind.NULL) {
      return Expression.Constant.of(type, null);
    }
    if (type instanceof TupleType tuple && TermTypes.accepts(type, literal.kind())) {
      return Expression.Constant.of(type, Literals.parse(tuple, literal.text()));
    }
    if (!TermTypes.accepts(type, literal.kind())) {
      throw RequestException.invalid(
          "Invalid %s constant (%s) for \"%s\" of type %s"
              .formatted(literal.kind(), literal.text(), receiver.name(), type));
    }
    if (type == Scalar.TIMESTAMP && literal.text().equalsIgnoreCase("now")) {
      return call(new Term.Call("current_timestamp", List.of()), receiver);
    }
    return Expression.Constant.of(type, Literals.parseOrEmpty((Scalar) type, literal.text()));
  }

  private Expression hint(Term.Hint hint, ColumnSpec receiver) {
    CqlType type = types.parse(hint.type());
    if (types.match(hint.term(), type) == Match.NONE) {
      throw RequestException.invalid("Cannot cast value " + hint.term() + " to type " + type);
    }
    if (Match.of(type, receiver.type()) == Match.NONE) {
      throw RequestException.invalid(
          "Cannot assign value " + hint + " to " + receiver.name() + " of type " + receiver.type());
    }
    return build(hint.term(), receiver);
  }

  private Expression call(Term.Call call, ColumnSpec receiver) {
    if (!(types.function(call, receiver.type()) instanceof ScalarFunction function)) {
      throw RequestException.invalid("Aggregation function are not supported in the where clause");
    }
    if (Match.of(function.result(), receiver.type()) == Match.NONE) {
      throw RequestException.invalid(
          "Type error: cannot assign result of function system.%s (type %s) to %s (type %s)"
              .formatted(function.name(), function.result(), receiver.name(), receiver.type()));
    }
    List<Expression> arguments = new ArrayList<>();
    for (int i = 0; i < call.arguments().size(); i++) {
      // A frozen type has its elements sorted, as the function needs them.
      CqlType type = function.parameters().get(i).freeze();
      String name = "arg" + i + "(system." + function.name() + ")";
      arguments.add(
          argument(build(call.arguments().get(i), Markers.as(receiver, name, type)), function));
    }
    return new Expression.Applied(receiver.type(), function, List.copyOf(arguments));
  }

  /** Returns an argument of a function, which must not be unset. */
  static Expression argument(Expression value, Function function) {
    return value.refusing(
        null, "Invalid unset value for argument in call to function " + function.name());
  }

  /** Returns a value that consists of parts. It is a constant if all parts are. */
  public Expression composite(CqlType type, List<Expression> parts) {
    List<Expression> checked = new ArrayList<>();
    for (Expression part : parts) {
      checked.add(part(type, checked.size(), part));
    }
    List<byte @Nullable []> values = new ArrayList<>();
    for (Expression part : checked) {
      if (!(part instanceof Expression.Constant constant)) {
        return new Expression.Composite(type, List.copyOf(checked));
      }
      values.add(constant.value() == null ? null : constant.value().bytes());
    }
    return Expression.Constant.of(type, Parts.join(type, values));
  }

  /** Returns a part of a value that refuses to be null or unset, where the type requires it. */
  private static Expression part(CqlType type, int index, Expression part) {
    if (part instanceof Expression.Constant constant && constant.value() != null) {
      return part;
    }
    return switch (type) {
      case TupleType tuple ->
          part.refusing(null, "Invalid unset value for tuple field number " + index);
      case UserType user when user.isFrozen() ->
          part.refusing(
              null,
              "Invalid unset value for field '%s' of user defined type %s"
                  .formatted(user.fieldNames().get(index), user.name()));
      case UserType user -> part;
      default -> {
        String message =
            "null is not supported inside " + (type.isCollection() ? "collections" : "vectors");
        yield part.refusing(message, message);
      }
    };
  }

  private static RequestException wrongLiteral(String kind, ColumnSpec receiver) {
    return RequestException.invalid(
        "Invalid " + kind + " literal for " + receiver.name() + " of type " + receiver.type());
  }

  /**
   * Converts a part of a literal.
   *
   * @param kind the kind of the literal, such as {@code map}
   * @param part the description of the part for the error, such as {@code key 'a'}
   */
  private Expression part(
      Term term, ColumnSpec receiver, String kind, ColumnSpec whole, Supplier<String> part) {
    boolean isMisplacedList =
        term instanceof Term.ListOf
            && !(receiver.type() instanceof ListType || receiver.type() instanceof VectorType);
    if (!isMisplacedList && types.match(term, receiver.type()) == Match.NONE) {
      throw RequestException.invalid(
          "Invalid %s literal for %s: %s is not of type %s"
              .formatted(kind, whole.name(), part.get(), receiver.type()));
    }
    return build(term, receiver);
  }

  /** Converts the elements of a collection or vector, or the keys and values of a map in turn. */
  private Expression elements(String kind, List<Term> terms, ColumnSpec receiver) {
    CqlType type = receiver.type();
    ColumnSpec key = Markers.as(receiver, "key(" + receiver.name() + ")", type.parts().getFirst());
    ColumnSpec value =
        Markers.as(receiver, "value(" + receiver.name() + ")", type.parts().getLast());
    List<Expression> parts = new ArrayList<>();
    for (Term term : terms) {
      boolean isKey = type instanceof MapType && parts.size() % 2 == 0;
      parts.add(
          part(
              term, isKey ? key : value, kind, receiver, () -> (isKey ? "key " : "value ") + term));
    }
    return composite(type, parts);
  }

  private Expression list(List<Term> elements, ColumnSpec receiver) {
    if (receiver.type() instanceof ListType) {
      return elements("list", elements, receiver);
    }
    if (!(receiver.type() instanceof VectorType vector)) {
      throw RequestException.invalid(
          "Unexpected receiver type '" + receiver.type() + "'; only list and vector are expected");
    }
    if (elements.size() != vector.dimension()) {
      throw RequestException.invalid(
          "Invalid vector literal for %s of type %s; expected %d elements, but given %d"
              .formatted(receiver.name(), vector, vector.dimension(), elements.size()));
    }
    return elements("vector", elements, receiver);
  }

  private Expression set(List<Term> elements, ColumnSpec receiver) {
    boolean isEmptyMap = elements.isEmpty() && receiver.type() instanceof MapType;
    if (!isEmptyMap && !(receiver.type() instanceof SetType)) {
      throw wrongLiteral("set", receiver);
    }
    return elements("set", elements, receiver);
  }

  private Expression map(Term.MapOf map, ColumnSpec receiver) {
    if (!(receiver.type() instanceof MapType)) {
      throw wrongLiteral("map", receiver);
    }
    return elements("map", map.parts(), receiver);
  }

  private Expression fields(Term.Fields fields, ColumnSpec receiver) {
    if (!(receiver.type() instanceof UserType type)) {
      throw wrongLiteral("user type", receiver);
    }
    List<Expression> parts = new ArrayList<>();
    type.fieldTypes().forEach(field -> parts.add(Expression.Constant.of(field, null)));
    for (Term.Field field : fields.fields()) {
      int index = fieldIndex(type, field);
      ColumnSpec spec =
          Markers.as(receiver, receiver.name() + "." + field.name(), type.fieldTypes().get(index));
      parts.set(
          index, part(field.value(), spec, "user type", receiver, () -> "field " + field.name()));
    }
    return composite(type, parts);
  }

  /** Returns the position of a field of a literal in its type. */
  static int fieldIndex(UserType type, Term.Field field) {
    int index = type.fieldIndex(field.name());
    if (index < 0) {
      throw RequestException.invalid(
          "Unknown field '" + field.name() + "' in value of user defined type " + type.name());
    }
    return index;
  }

  private Expression tuple(List<Term> fields, ColumnSpec receiver) {
    CqlType type = receiver.type();
    if (!TermTypes.hasFields(type)) {
      if (fields.size() == 1) {
        return build(fields.getFirst(), receiver);
      }
      throw wrongLiteral("tuple type", receiver);
    }
    List<Expression> parts = new ArrayList<>();
    for (Term field : fields) {
      int index = parts.size();
      if (index == type.parts().size()) {
        throw RequestException.invalid(
            "Invalid tuple literal for %s: too many elements. Type %s expects %d but got %d"
                .formatted(receiver.name(), type, index, fields.size()));
      }
      ColumnSpec spec =
          Markers.as(receiver, receiver.name() + "[" + index + "]", type.parts().get(index));
      parts.add(part(field, spec, "tuple", receiver, () -> "component " + index));
    }
    return composite(type, parts);
  }
}
