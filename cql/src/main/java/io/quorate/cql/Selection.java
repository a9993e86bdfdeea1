package io.quorate.cql;

import io.quorate.coordinator.metadata.ColumnMetadata;
import io.quorate.coordinator.metadata.TableMetadata;
import io.quorate.cql.parser.Selector;
import io.quorate.cql.parser.Statement;
import io.quorate.cql.parser.Term;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ResultMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.InvalidTypeException;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.Literals;
import io.quorate.protocol.types.TypeParser;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The columns of a result. Created when the statement is planned; immutable.
 *
 * <p>Example: {@code SELECT k, CAST(max(v) AS text)} has the aggregates {@code FIRST(k)} and {@code
 * max(v)}. Their results are slots 0 and 1 of the row from which the columns are computed.
 *
 * @param columns the value of each column. It is computed from a row of the table, or, if there are
 *     aggregates, from the row of their results
 * @param aggregates the aggregates over all rows, or over each group; empty if there are none
 * @param selected the selected plain columns, for checks
 */
record Selection(
    ResultMetadata metadata,
    List<ColumnValue> columns,
    List<Aggregate> aggregates,
    List<ColumnMetadata> selected) {

  boolean isAggregate() {
    return !aggregates.isEmpty();
  }

  /** Creates the state of the aggregates for one execution. */
  List<Aggregate.State> beginAggregates() {
    return isAggregate() ? aggregates.stream().map(Aggregate::begin).toList() : List.of();
  }

  static Selection of(
      TableMetadata table,
      Statement.Select select,
      RowBuffer.Layout layout,
      ExpressionBuilder expressions,
      TypeParser.UserTypes userTypes) {
    return new Builder(table, layout, expressions, userTypes).build(select);
  }

  private static final class Builder {
    private final TableMetadata table;
    private final RowBuffer.Layout layout;
    private final ExpressionBuilder expressions;
    private final TypeParser.UserTypes userTypes;
    private final List<ColumnMetadata> selected = new ArrayList<>();
    private final List<Aggregate> aggregates = new ArrayList<>();

    /** False while the selectors are computed from the results of aggregates. */
    private boolean readsRows = true;

    Builder(
        TableMetadata table,
        RowBuffer.Layout layout,
        ExpressionBuilder expressions,
        TypeParser.UserTypes userTypes) {
      this.table = table;
      this.layout = layout;
      this.expressions = expressions;
      this.userTypes = userTypes;
    }

    Selection build(Statement.Select select) {
      List<ColumnSpec> specs = new ArrayList<>();
      List<ColumnValue> columns = new ArrayList<>();
      readsRows =
          select.groupBy().isEmpty()
              && select.selectors().stream().noneMatch(each -> hasAggregate(each.selector()));
      if (select.selectors().isEmpty()) {
        for (ColumnMetadata column : table.columns()) {
          columns.add(ofRow(plain(column)));
          specs.add(spec(column.name(), column.type()));
        }
      }
      for (Selector.Aliased aliased : select.selectors()) {
        ColumnValue column = value(aliased.selector());
        columns.add(column);
        specs.add(spec(aliased.columnName(), column.type()));
      }
      if (select.json()) {
        List<String> names = specs.stream().map(ColumnSpec::name).toList();
        ColumnValue json = new ColumnValue.Json(names, List.copyOf(columns));
        return new Selection(
            new ResultMetadata(List.of(spec("[json]", Scalar.TEXT))),
            List.of(json),
            List.copyOf(aggregates),
            List.copyOf(selected));
      }
      return new Selection(
          new ResultMetadata(specs),
          List.copyOf(columns),
          List.copyOf(aggregates),
          List.copyOf(selected));
    }

    private ColumnSpec spec(String name, CqlType type) {
      return new ColumnSpec(table.keyspace(), table.name(), name, type);
    }

    private ColumnValue plain(ColumnMetadata column) {
      selected.add(column);
      return visible(column);
    }

    private ColumnValue visible(ColumnMetadata column) {
      return Masks.visible(
          table, column, new ColumnValue.Plain(column.type(), layout.slot(column)));
    }

    private static boolean hasAggregate(Selector selector) {
      return switch (selector) {
        case Selector.CountAll count -> true;
        case Selector.Call call ->
            isAggregateName(call.function())
                || call.arguments().stream().anyMatch(Builder::hasAggregate);
        case Selector.Cast cast -> hasAggregate(cast.argument());
        case Selector.Field field -> hasAggregate(field.of());
        case Selector.Element element -> hasAggregate(element.of());
        case Selector.Column column -> false;
        case Selector.Literal literal -> false;
      };
    }

    private static boolean isAggregateName(String name) {
      return switch (name) {
        case "count", "min", "max", "sum", "avg" -> true;
        default -> false;
      };
    }

    /** Returns a value of a row, which is that of the first row if there are aggregates. */
    private ColumnValue ofRow(ColumnValue value) {
      return readsRows ? value : result(new Aggregate(Aggregate.Kind.FIRST, value.type(), value));
    }

    private ColumnValue result(Aggregate aggregate) {
      aggregates.add(aggregate);
      return new ColumnValue.Plain(aggregate.type(), aggregates.size() - 1);
    }

    private ColumnValue aggregate(Selector.Call call) {
      refuseNestedAggregate();
      if (call.arguments().size() != 1) {
        throw noSuchSignature(call);
      }
      readsRows = true;
      ColumnValue argument = value(call.arguments().get(0));
      readsRows = false;
      return result(Aggregate.of(call.function(), argument));
    }

    private ColumnValue countAll() {
      refuseNestedAggregate();
      return result(new Aggregate(Aggregate.Kind.COUNT, Scalar.BIGINT, null));
    }

    private void refuseNestedAggregate() {
      if (readsRows) {
        throw RequestException.invalid(
            "aggregate functions cannot be used as arguments of aggregate functions");
      }
    }

    private static RequestException noSuchSignature(Selector.Call call) {
      return RequestException.invalid(
          "Invalid call to function "
              + call.function()
              + ", none of its type signatures match: "
              + call);
    }

    private ColumnValue value(Selector selector) {
      return switch (selector) {
        case Selector.Column column ->
            ofRow(plain(RestrictionAnalyzer.column(table, column.name())));
        case Selector.CountAll count -> countAll();
        case Selector.Call call -> call(call);
        case Selector.Cast cast -> cast(cast);
        case Selector.Field field -> field(field);
        case Selector.Element element -> element(element);
        case Selector.Literal literal -> literal(literal.literal());
      };
    }

    private ColumnValue call(Selector.Call call) {
      switch (call.function()) {
        case "writetime", "maxwritetime" -> {
          return ofRow(new ColumnValue.Timestamp(cellSlot(call, "writeTime")));
        }
        case "ttl" -> {
          return ofRow(new ColumnValue.TimeToLive(cellSlot(call, "ttl")));
        }
        case "token" -> {
          return ofRow(token(call));
        }
        default -> {}
      }
      if (isAggregateName(call.function())) {
        return aggregate(call);
      }
      if (Functions.isFromJson(call.function())) {
        throw RequestException.invalid(
            "from_json() cannot be used in the selection clause of a SELECT statement");
      }
      if (Masks.isMask(call.function()) && !call.arguments().isEmpty()) {
        return mask(call);
      }
      List<ColumnValue> arguments = call.arguments().stream().map(this::value).toList();
      if (call.function().replace("_", "").equals("tojson") && arguments.size() == 1) {
        return new ColumnValue.Applied(Functions.toJson(arguments.get(0).type()), arguments);
      }
      if (Functions.named(call.function()).isEmpty()) {
        throw RequestException.invalid("Unknown function '" + call.function() + "'");
      }
      List<@Nullable CqlType> types = new ArrayList<>();
      arguments.forEach(argument -> types.add(argument.type()));
      Function function = Functions.find(call.function(), types);
      if (function == null) {
        throw noSuchSignature(call);
      }
      return new ColumnValue.Applied(function, arguments);
    }

    private ColumnValue mask(Selector.Call call) {
      Selector first = call.arguments().getFirst();
      List<Term> arguments = new ArrayList<>();
      for (Selector argument : call.arguments().subList(1, call.arguments().size())) {
        if (!(argument instanceof Selector.Literal literal)) {
          throw RequestException.notYet("An argument of a mask that is not a literal");
        }
        arguments.add(literal.literal());
      }
      ColumnValue value = value(first);
      return Masks.applied(
          Masks.plan(call.function(), first.toString(), value.type(), arguments, userTypes), value);
    }

    private int cellSlot(Selector.Call call, String shownName) {
      if (call.arguments().size() != 1
          || !(call.arguments().get(0) instanceof Selector.Column name)) {
        throw RequestException.invalid(
            "Cannot use selection function " + shownName + " on " + call);
      }
      ColumnMetadata column = RestrictionAnalyzer.column(table, name.name());
      if (column.isPrimaryKey()) {
        throw RequestException.invalid(
            "Cannot use selection function " + shownName + " on PRIMARY KEY part " + column.name());
      }
      if (column.type().isMultiCell()) {
        throw RequestException.invalid(
            "Cannot use selection function "
                + shownName
                + " on non-frozen "
                + (column.type().isCollection() ? "collection " : "UDT ")
                + column.name());
      }
      return layout.slot(column);
    }

    private ColumnValue token(Selector.Call call) {
      List<String> keyNames = table.partitionKey().stream().map(ColumnMetadata::name).toList();
      List<String> given = call.arguments().stream().map(Selector::toString).toList();
      if (!given.equals(keyNames)) {
        throw RequestException.invalid(
            "The token function arguments must be in the partition key order: "
                + String.join(", ", keyNames));
      }
      List<ColumnMetadata> key = table.partitionKey();
      if (key.stream().allMatch(column -> column.mask() == null)) {
        return new ColumnValue.Token();
      }
      // With the true token, a client could check its guesses of a masked key.
      return new ColumnValue.Applied(
          Functions.token(key.stream().map(ColumnMetadata::type).toList()),
          key.stream().map(this::visible).toList());
    }

    private ColumnValue cast(Selector.Cast cast) {
      ColumnValue of = value(cast.argument());
      CqlType target;
      try {
        target = TypeParser.parse(cast.type(), userTypes);
      } catch (InvalidTypeException e) {
        throw RequestException.invalid(String.valueOf(e.getMessage()));
      }
      if (!Casts.isPossible(of.type(), target)) {
        throw RequestException.invalid(of.type() + " cannot be cast to " + target);
      }
      return new ColumnValue.Cast(target, of);
    }

    private ColumnValue field(Selector.Field field) {
      ColumnValue of = value(field.of());
      if (!(of.type() instanceof UserType user)) {
        throw RequestException.invalid(
            "Invalid field selection: "
                + field.of()
                + " of type "
                + of.type()
                + " is not a user type");
      }
      int index = user.fieldIndex(field.name());
      if (index < 0) {
        throw RequestException.invalid(
            field.of() + " of type " + user.name() + " has no field " + field.name());
      }
      return new ColumnValue.Field(user.fieldTypes().get(index), of, index);
    }

    private ColumnValue element(Selector.Element element) {
      ColumnValue of = value(element.of());
      if (!(of.type() instanceof MapType map)) {
        throw RequestException.notYet("Selecting an element of a " + of.type());
      }
      Expression key =
          expressions.build(element.key(), spec("key(" + element.of() + ")", map.key()));
      if (!(key instanceof Expression.Constant constant) || constant.value() == null) {
        throw RequestException.notYet("A marker in a selector");
      }
      return new ColumnValue.Entry(map, of, constant.value().bytes());
    }

    private static ColumnValue literal(Term.Literal literal) {
      Scalar type =
          switch (literal.kind()) {
            case STRING -> Scalar.TEXT;
            case INTEGER -> Scalar.INT;
            case FLOAT -> Scalar.DOUBLE;
            case BOOLEAN -> Scalar.BOOLEAN;
            case DURATION -> Scalar.DURATION;
            case UUID -> Scalar.UUID;
            case HEX -> Scalar.BLOB;
            case NULL ->
                throw RequestException.invalid(
                    "Cannot infer type for term NULL in selection"
                        + " clause (try using a cast to force a type)");
          };
      try {
        return new ColumnValue.Fixed(type, Literals.parse(type, literal.text()));
      } catch (InvalidValueException e) {
        throw RequestException.invalid(String.valueOf(e.getMessage()));
      }
    }
  }
}
