package io.quorate.cql.functions;

import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.Identifiers;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A function of CQL for one list of argument types. Immutable. */
public sealed interface Function permits ScalarFunction, AggregateFunction {
  /** The name without the keyspace, which is always {@code system}. */
  String name();

  List<CqlType> parameters();

  CqlType result();

  /**
   * Returns the function as errors show it: {@code system.abs : (int) -> int}.
   *
   * @param isConstant the positions of the parameters that are marked as constant
   */
  default String signature(IntPredicate isConstant) {
    String types =
        IntStream.range(0, parameters().size())
            .mapToObj(i -> parameters().get(i) + (isConstant.test(i) ? "(constant)" : ""))
            .collect(Collectors.joining(", "));
    return "system." + Identifiers.quoteIfNeeded(name()) + " : (" + types + ") -> " + result();
  }
}
