package io.quorate.cql.functions;

import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.InvalidValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the function for a call, by the rules of Cassandra. A function whose parameters all match
 * exactly wins. Otherwise only one function may match.
 *
 * <p>Example: {@code 1 + 2} is the sum of two ints. For a bigint column only functions that return
 * a bigint count. Several of them match, and the one with two bigint parameters is chosen.
 *
 * <p>Names may have the prefix {@code system.}. Immutable.
 */
public final class Functions {
  /** The name of {@code count(*)}. */
  public static final String COUNT_ROWS = "count_rows";

  /** The start of the name of a cast, which ends with the name of a type. */
  public static final String CAST = "cast_as_";

  public static final String TOKEN = "token";

  private static final String KEYSPACE = "system.";

  private static final Map<String, List<Function>> OVERLOADS =
      Stream.of(
              Arithmetic.all(),
              MathFunctions.all(),
              Casts.all(),
              withOldNames(TimeFunctions.all()),
              Conversions.blobs(),
              Aggregates.all())
          .<Function>flatMap(List::stream)
          .collect(Collectors.groupingBy(Function::name));

  private static final Map<String, Template> TEMPLATES =
      Stream.of(
              Aggregates.templates(),
              CollectionFunctions.templates(),
              Conversions.json(),
              MaskFunctions.templates(),
              Similarity.templates(),
              SizeFunctions.templates())
          .flatMap(List::stream)
          .collect(Collectors.toMap(Template::name, template -> template));

  private final ScalarFunction token;

  /**
   * Creates the functions for the statements on one table.
   *
   * @param table its partition key gives the parameters of {@code token}; null for none
   */
  public Functions(@Nullable TableMetadata table) {
    this.token = Conversions.token(table);
  }

  /** Adds the names from before Cassandra 5.0, such as {@code todate} for {@code to_date}. */
  private static List<ScalarFunction> withOldNames(List<ScalarFunction> functions) {
    List<ScalarFunction> all = new ArrayList<>(functions);
    for (ScalarFunction function : functions) {
      if (function.name().contains("_")) {
        all.add(function.named(function.name().replace("_", "")));
      }
    }
    return all;
  }

  /** Returns a name without the prefix {@code system.}. */
  public static String plain(String name) {
    return name.startsWith(KEYSPACE) ? name.substring(KEYSPACE.length()) : name;
  }

  public static boolean exists(String name) {
    String plain = plain(name);
    return OVERLOADS.containsKey(plain) || TEMPLATES.containsKey(plain) || plain.equals(TOKEN);
  }

  /** Returns the operator for two types; null if there is none. */
  public static @Nullable ScalarFunction operator(String symbol, CqlType left, CqlType right) {
    for (Function each : OVERLOADS.getOrDefault(Arithmetic.function(symbol), List.of())) {
      if (each instanceof ScalarFunction scalar && each.parameters().equals(List.of(left, right))) {
        return scalar;
      }
    }
    return null;
  }

  /**
   * Returns the function for a call.
   *
   * @param name a name that {@link #exists}
   * @param receiver the type that takes the result; null in a selection. If only one function has
   *     the name, its result may not fit this type
   * @throws InvalidValueException if no function fits, or several do
   */
  public Function resolve(String name, List<Argument> arguments, @Nullable CqlType receiver) {
    Template template = TEMPLATES.get(plain(name));
    List<Function> candidates =
        template != null
            ? List.of(template.factory().create(new Template.Call(template, arguments, receiver)))
            : OVERLOADS.getOrDefault(plain(name), List.of(token));
    if (candidates.size() == 1) {
      return checked(candidates.getFirst(), arguments);
    }
    List<Function> best = best(candidates, arguments, receiver);
    if (best.size() != 1) {
      throw new InvalidValueException(refusal(name, arguments, candidates, best));
    }
    return best.getFirst();
  }

  /**
   * Returns how the result of a call fits a type. A wrong call is a weak match, so that {@link
   * #resolve} can report its own error later.
   */
  public static Match match(String name, List<Argument> arguments, CqlType receiver) {
    List<Function> candidates = OVERLOADS.getOrDefault(plain(name), List.of());
    List<Function> best = best(candidates, arguments, candidates.size() > 1 ? receiver : null);
    return best.size() == 1 ? Match.of(best.getFirst().result(), receiver) : Match.WEAK;
  }

  private static List<Function> best(
      List<Function> candidates, List<Argument> arguments, @Nullable CqlType receiver) {
    List<Function> weak = new ArrayList<>();
    for (Function candidate : candidates) {
      if (receiver == null || Match.of(candidate.result(), receiver) != Match.NONE) {
        Match match = match(candidate, arguments);
        if (match == Match.EXACT) {
          return List.of(candidate);
        } else if (match == Match.WEAK) {
          weak.add(candidate);
        }
      }
    }
    if (receiver != null && arguments.stream().noneMatch(Argument::isMarker)) {
      for (Function candidate : weak) {
        if (Arithmetic.symbol(candidate.name()) != null
            && candidate.parameters().equals(List.of(receiver, receiver))) {
          return List.of(candidate);
        }
      }
    }
    return weak;
  }

  private static Match match(Function function, List<Argument> arguments) {
    Match match = function.parameters().size() == arguments.size() ? Match.EXACT : Match.NONE;
    for (int i = 0; match != Match.NONE && i < arguments.size(); i++) {
      match = match.and(arguments.get(i).match(function.parameters().get(i)));
    }
    return match;
  }

  private static Function checked(Function function, List<Argument> arguments) {
    List<CqlType> parameters = function.parameters();
    if (arguments.size() != parameters.size()) {
      throw new InvalidValueException(
          "Invalid number of arguments in call to function system.%s: %d required but %d provided"
              .formatted(function.name(), parameters.size(), arguments.size()));
    }
    for (int i = 0; i < parameters.size(); i++) {
      if (arguments.get(i).match(parameters.get(i)) == Match.NONE) {
        throw new InvalidValueException(
            "Type error: %s cannot be passed as argument %d of function system.%s of type %s"
                .formatted(arguments.get(i).text(), i, function.name(), parameters.get(i)));
      }
    }
    return function;
  }

  private static String refusal(
      String name, List<Argument> arguments, List<Function> candidates, List<Function> matching) {
    String operator = Arithmetic.symbol(plain(name));
    if (operator != null && arguments.size() == 2) {
      String both = arguments.get(0).text() + " and " + arguments.get(1).text();
      return matching.isEmpty()
          ? "the '%s' operation is not supported between %s".formatted(operator, both)
          : "Ambiguous '%s' operation with args %s: use type hint to disambiguate, example '(int) ?'"
              .formatted(operator, both);
    }
    if (matching.isEmpty()) {
      return "Invalid call to function %s, none of its type signatures match (known type signatures: %s)"
          .formatted(name, signatures(candidates));
    }
    return plain(name).equals(Arithmetic.NEGATION)
        ? "Ambiguous negation: use type casts to disambiguate"
        : "Ambiguous call to function %s (can be matched by following signatures: %s): use type casts to disambiguate"
            .formatted(name, signatures(matching));
  }

  private static String signatures(List<Function> functions) {
    return functions.stream()
        .map(function -> function.signature(index -> false))
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
