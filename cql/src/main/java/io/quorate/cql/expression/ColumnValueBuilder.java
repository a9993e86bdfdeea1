package io.quorate.cql.expression;

import io.quorate.cql.functions.AggregateFunction;
import io.quorate.cql.functions.Function;
import io.quorate.cql.functions.Functions;
import io.quorate.cql.functions.Match;
import io.quorate.cql.functions.ScalarFunction;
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
import io.quorate.protocol.types.CqlType.VectorType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the terms of a selection, and converts them to {@link ColumnValue}s. Used once. */
public final class ColumnValueBuilder {

  private final TableMetadata table;
  private final RowBuffer.Layout layout;
  private final ExpressionBuilder expressions;
  private final TermTypes types;
  private final Set<ColumnMetadata> selected = new LinkedHashSet<>();
  private final List<Aggregate> aggregates = new ArrayList<>();
  private final List<Expression> inputs = new ArrayList<>();

  /** The columns that selectors read whole, once for each of them. */
  private final List<ColumnMetadata> readWhole = new ArrayList<>();

  private final List<SelectedCells.Elements> readElements = new ArrayList<>();

  /** False while the values are computed from the results of aggregates. */
  private boolean readsRows = true;

  public ColumnValueBuilder(
      TableMetadata table, RowBuffer.Layout layout, ExpressionBuilder expressions) {
    this.table = table;
    this.layout = layout;
    this.expressions = expressions;
    this.types = expressions.types().selecting(table);
  }

  /** Makes the values that follow read the results of aggregates, and not the rows. */
  void aggregateRows() {
    readsRows = false;
  }

  List<Aggregate> aggregates() {
    return List.copyOf(aggregates);
  }

  public List<ColumnMetadata> selected() {
    return List.copyOf(selected);
  }

  SelectedCells cells() {
    return new SelectedCells(
        WantedCells.ofColumns(table, new HashSet<>(readWhole)), List.copyOf(readElements));
  }

  List<Expression> inputs() {
    return List.copyOf(inputs);
  }

  /** Returns the name of a term, cut to a length that the protocol can carry. */
  public String name(Term term) {
    return Markers.shortened(types.name(term));
  }

  public Function function(Term.Call call) {
    return types.function(call);
  }

  public boolean hasAggregate(Term term) {
    return (term instanceof Term.Call call && function(call) instanceof AggregateFunction)
        || term.parts().stream().anyMatch(this::hasAggregate);
  }

  /**
   * Converts a term.
   *
   * @param expected the type for a term that has none of its own, such as a literal
   * @throws RequestException with the same message as in Cassandra
   */
  public ColumnValue value(Term term, @Nullable CqlType expected) {
    ColumnValue value = converted(term, expected);
    expressions.size().add(value.type());
    return value;
  }

  private ColumnValue converted(Term term, @Nullable CqlType expected) {
    return switch (term) {
      case Term.Column name -> {
        ColumnMetadata column = column(name);
        yield ofRow(Masks.visible(table, column, stored(column)));
      }
      case Term.Literal _, Term.Marker _ ->
          given(
              expressions.build(
                  term, Schema.spec(table, "[selection]", type(term, expected).freeze())));
      case Term.Hint hint -> hint(hint);
      case Term.Cast cast -> cast(cast);
      case Term.Call call -> call(call);
      case Term.CellTime time -> ofRow(cellTime(time));
      case Term.FieldOf field -> part(field, value(field.owner(), null));
      case Term.Part part ->
          part(part, value(part.of(), part instanceof Term.SliceOf ? expected : null));
      case Term.TupleOf tuple
          when tuple.elements().size() == 1 && !(type(term, expected) instanceof TupleType) ->
          value(tuple.elements().getFirst(), expected);
      case Term.ListOf _, Term.SetOf _, Term.MapOf _, Term.TupleOf _ -> composite(term, expected);
      case Term.Fields _, Term.InList _, Term.Reference _ ->
          throw new IllegalStateException(term + " is selected");
    };
  }

  private ColumnMetadata column(Term.Column name) {
    ColumnMetadata column = Schema.column(table, name.name());
    selected.add(column);
    return column;
  }

  private ColumnValue stored(ColumnMetadata column) {
    readWhole.add(column);
    return new ColumnValue.Plain(column.type(), layout.slot(column));
  }

  private ColumnValue given(Expression expression) {
    if (expression instanceof Expression.Constant constant) {
      Expression.Constant.Value value = constant.value();
      return new ColumnValue.Fixed(constant.type(), value == null ? null : value.bytes());
    }
    return new ColumnValue.Given(input(expression));
  }

  private Expression input(Expression expression) {
    if (!(expression instanceof Expression.Constant)) {
      inputs.add(expression);
    }
    return expression;
  }

  /** Returns a value of a row, which is that of the first row if there are aggregates. */
  private ColumnValue ofRow(ColumnValue value) {
    return readsRows ? value : result(Aggregate.first(value), value.type());
  }

  private ColumnValue result(Aggregate aggregate, CqlType type) {
    aggregates.add(aggregate);
    return new ColumnValue.Plain(type, aggregates.size() - 1);
  }

  private CqlType type(Term term, @Nullable CqlType expected) {
    CqlType type = expected != null ? expected : types.exact(term);
    if (type == null) {
      throw RequestException.invalid(
          "Cannot infer type for term %s in selection clause (try using a cast to force a type)"
              .formatted(name(term)));
    }
    return type;
  }

  private ColumnValue hint(Term.Hint hint) {
    CqlType type = types.parse(hint.type()).freeze();
    if (types.match(hint.term(), type) == Match.NONE) {
      throw RequestException.invalid(
          "Cannot assign value %1$s to %1$s of type %2$s".formatted(name(hint), type));
    }
    ColumnValue value = value(hint.term(), type);
    return value.type().equals(type) ? value : new ColumnValue.Retyped(type, value);
  }

  // ---- functions

  private ColumnValue cast(Term.Cast cast) {
    CqlType from = type(cast.term(), null);
    if (from.equals(types.parse(cast.type()))) {
      return value(cast.term(), null);
    }
    Term.Call call = new Term.Call("system." + Functions.CAST + cast.type(), List.of(cast.term()));
    if (!Functions.exists(call.function())) {
      throw RequestException.invalid(name(cast.term()) + " cannot be cast to " + cast.type());
    }
    return call(call);
  }

  private ColumnValue call(Term.Call call) {
    return switch (function(call)) {
      case AggregateFunction function -> {
        if (readsRows) {
          throw RequestException.invalid(
              "aggregate functions cannot be used as arguments of aggregate functions");
        }
        readsRows = true;
        List<ColumnValue> arguments = arguments(call, function);
        readsRows = false;
        ColumnValue argument = arguments.isEmpty() ? null : arguments.getFirst();
        yield result(
            new Aggregate(function.name(), function.accumulator(), argument), function.result());
      }
      case ScalarFunction function when isTokenOfRow(call) -> {
        selected.addAll(table.partitionKey());
        yield ofRow(new ColumnValue.Token());
      }
      case ScalarFunction function -> new ColumnValue.Applied(function, arguments(call, function));
    };
  }

  private List<ColumnValue> arguments(Term.Call call, Function function) {
    List<ColumnValue> arguments = new ArrayList<>();
    for (Term term : call.arguments()) {
      ColumnValue argument = value(term, function.parameters().get(arguments.size()));
      arguments.add(
          argument instanceof ColumnValue.Given marker
              ? given(ExpressionBuilder.argument(marker.expression(), function))
              : argument);
    }
    return List.copyOf(arguments);
  }

  /**
   * Returns whether a call is for the stored token. A masked key gets the token of its masked
   * value: with the true token, a client could check its guesses.
   */
  private boolean isTokenOfRow(Term.Call call) {
    List<ColumnMetadata> key = table.partitionKey();
    return Functions.plain(call.function()).equals(Functions.TOKEN)
        && call.arguments().equals(key.stream().map(each -> new Term.Column(each.name())).toList())
        && key.stream().allMatch(column -> column.mask() == null);
  }

  private ColumnValue cellTime(Term.CellTime time) {
    Term root = time.of();
    while (root instanceof Term.Part part) {
      root = part.of();
    }
    ColumnMetadata column = column((Term.Column) root);
    if (column.isPrimaryKey()) {
      throw RequestException.invalid(
          "Cannot use selection function " + time.kind() + " on PRIMARY KEY part " + column.name());
    }
    if (column.type().isMultiCell()) {
      layout.keepCellTimes();
    }
    ColumnValue clear = new CellTime(time.kind(), layout.slot(column), storedPart(time.of()));
    // The times of parts would show which elements a masked value has.
    boolean showsParts = column.type().isMultiCell() || time.of() instanceof Term.Part;
    return showsParts && column.mask() != null
        ? new ColumnValue.Masked(table, clear, new ColumnValue.Fixed(clear.type(), null))
        : clear;
  }

  private ColumnValue storedPart(Term term) {
    return term instanceof Term.Part part
        ? part(part, storedPart(part.of()))
        : stored(column((Term.Column) term));
  }

  // ---- parts of values

  private ColumnValue part(Term.Part part, ColumnValue of) {
    String name = name(part.of());
    return switch (part) {
      case Term.FieldOf field -> field(of, name, field.name());
      case Term.ElementOf element -> {
        Expression key = expressions.build(element.key(), keySpec(of, name, "Element"));
        String message = " value for element selection on " + name;
        Expression checked =
            input(key.refusing("Invalid null" + message, "Invalid unset" + message));
        readOnly(part, checked, checked);
        yield new ValuePart.Element(of, checked);
      }
      case Term.SliceOf slice -> {
        ColumnSpec key = keySpec(of, name, "Slice");
        Expression from = bound(slice.from(), key, name);
        Expression to = bound(slice.to(), key, name);
        readOnly(part, from, to);
        yield new ValuePart.Range(of, from, to);
      }
    };
  }

  /** Notes that a selector reads only some elements of its column. A mask needs all of them. */
  private void readOnly(Term.Part part, @Nullable Expression from, @Nullable Expression to) {
    if (part.of() instanceof Term.Column name) {
      ColumnMetadata column = column(name);
      if (column.mask() == null && WantedCells.hasKeys(column)) {
        readWhole.remove(readWhole.lastIndexOf(column));
        readElements.add(new SelectedCells.Elements(column, from, to));
      }
    }
  }

  private static ColumnValue field(ColumnValue of, String name, String field) {
    if (!(of.type() instanceof UserType user)) {
      throw RequestException.invalid(
          "Invalid field selection: " + name + " of type " + of.type() + " is not a user type");
    }
    if (user.fieldIndex(field) < 0) {
      throw RequestException.invalid(name + " of type " + user + " has no field " + field);
    }
    return new ValuePart.Field(of, user.fieldIndex(field));
  }

  private ColumnSpec keySpec(ColumnValue of, String name, String kind) {
    return switch (of.type()) {
      case MapType map -> Schema.spec(table, "key(" + name + ")", map.key());
      case SetType set -> Schema.spec(table, "value(" + name + ")", set.element());
      case ListType list ->
          throw RequestException.invalid(
              kind + " selection is only allowed on sets and maps, but " + name + " is a list");
      default ->
          throw RequestException.invalid(
              (kind.equals("Slice")
                      ? "Invalid slice selection: " + name + " of type "
                      : "Invalid element selection: " + name + " is of type ")
                  + of.type()
                  + " is not a collection");
    };
  }

  private @Nullable Expression bound(@Nullable Term term, ColumnSpec key, String name) {
    String ifNull = "Invalid null value for slice selection on " + name;
    return term == null ? null : input(expressions.build(term, key).refusing(ifNull, null));
  }

  // ---- values that consist of parts

  private ColumnValue composite(Term term, @Nullable CqlType expected) {
    CqlType type = type(term, expected);
    if (type.parts().isEmpty()) {
      throw RequestException.invalid(name(term) + " is not of type " + type);
    }
    if (type instanceof VectorType vector && vector.dimension() != term.parts().size()) {
      throw RequestException.invalid(
          "Unable to create a vector selector of type %s from %d elements"
              .formatted(type, term.parts().size()));
    }
    if (type instanceof SetType set && set.element() == Scalar.DURATION) {
      throw RequestException.invalid("Durations are not allowed inside sets: " + type.freeze());
    }
    List<ColumnValue> parts = new ArrayList<>();
    if (term instanceof Term.MapOf map && type instanceof UserType user) {
      user.fieldTypes().forEach(field -> parts.add(new ColumnValue.Fixed(field, null)));
      for (Term.Field field : types.fields(map, user).fields()) {
        int index = ExpressionBuilder.fieldIndex(user, field);
        parts.set(index, value(field.value(), user.fieldTypes().get(index)));
      }
    } else {
      for (Term part : term.parts()) {
        parts.add(value(part, TermTypes.partType(type, parts.size())));
      }
    }
    if (types.match(term, type) == Match.NONE) {
      throw RequestException.invalid(name(term) + " is not of type " + type);
    }
    ColumnValue fixed = type instanceof VectorType ? fixedVector(type, parts) : null;
    return fixed != null ? fixed : new ColumnValue.Composite(type.freeze(), List.copyOf(parts));
  }

  /** Joins a literal vector of floats once, and not for each row. Returns null for other values. */
  private static @Nullable ColumnValue fixedVector(CqlType type, List<ColumnValue> parts) {
    if (type.parts().getFirst() != Scalar.FLOAT) {
      return null;
    }
    ByteBuffer vector = ByteBuffer.allocate(parts.size() * Float.BYTES);
    for (ColumnValue part : parts) {
      byte[] value = part instanceof ColumnValue.Fixed fixed ? fixed.value() : null;
      if (value == null || value.length != Float.BYTES) {
        return null;
      }
      vector.put(value);
    }
    return new ColumnValue.Fixed(type, vector.array());
  }
}
