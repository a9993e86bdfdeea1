package io.quorate.cql.functions;

import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.Parts;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The functions {@code map_keys}, {@code map_values} and {@code collection_…}. */
final class CollectionFunctions {
  private CollectionFunctions() {}

  /** An implementation on the {@link Parts} of a collection that is not null. */
  @FunctionalInterface
  private interface OnParts {
    byte @Nullable [] apply(ScalarFunction.Context context, List<byte @Nullable []> parts);
  }

  static List<Template> templates() {
    List<Template> all = new ArrayList<>();
    all.add(new Template("map_keys", List.of("map"), call -> ofMap(call, true)));
    all.add(new Template("map_values", List.of("map"), call -> ofMap(call, false)));
    all.add(new Template("collection_count", List.of("collection"), CollectionFunctions::count));
    for (String name : List.of("min", "max", "sum", "avg")) {
      all.add(
          new Template(
              "collection_" + name, List.of("numeric_set_or_list"), call -> aggregate(call, name)));
    }
    return all;
  }

  private static Function ofMap(Template.Call call, boolean returnsKeys) {
    CqlType type = call.type(0, null);
    if (!(type instanceof MapType map)) {
      throw call.wrongType(0, type, "a map argument");
    }
    CqlType result = returnsKeys ? new SetType(map.key(), false) : new ListType(map.value(), false);
    return function(
        call,
        type,
        result,
        (context, parts) -> {
          List<byte @Nullable []> half = new ArrayList<>();
          for (int i = returnsKeys ? 0 : 1; i < parts.size(); i += 2) {
            half.add(parts.get(i));
          }
          return Parts.join(result, half);
        });
  }

  private static Function count(Template.Call call) {
    CqlType type = call.type(0, null);
    if (!type.isCollection()) {
      throw call.wrongType(0, type, "a collection argument");
    }
    int partsPerEntry = type.parts().size();
    return function(
        call, type, Scalar.INT, (context, parts) -> BigEndian.ofInt(parts.size() / partsPerEntry));
  }

  private static Function aggregate(Template.Call call, String name) {
    CqlType type = call.type(0, null);
    boolean needsNumbers = name.equals("sum") || name.equals("avg");
    CqlType element =
        type instanceof ListType || type instanceof SetType ? type.parts().getFirst() : null;
    if (element == null || (needsNumbers && !(element instanceof Scalar s && s.isNumeric()))) {
      throw call.wrongType(
          0, type, needsNumbers ? "a numeric set/list argument" : "a set or list argument");
    }
    AggregateFunction aggregate = Aggregates.of(name, element);
    return function(
        call,
        type,
        element,
        (context, parts) -> {
          Accumulator accumulator = aggregate.accumulator().get();
          for (byte[] part : parts) {
            context.computed(0); // the sum so far can be a decimal with 10,000 digits
            context.expects(element, part);
            accumulator.add(part);
          }
          return accumulator.result();
        });
  }

  private static Function function(Template.Call call, CqlType type, CqlType result, OnParts body) {
    return new ScalarFunction(
        call.name(),
        List.of(type),
        result,
        (context, of) -> {
          byte[] collection = of.getFirst();
          return collection == null ? null : body.apply(context, Parts.split(type, collection));
        });
  }
}
