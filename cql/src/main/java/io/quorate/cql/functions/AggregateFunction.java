package io.quorate.cql.functions;

import io.quorate.protocol.types.CqlType;
import java.util.List;
import java.util.function.Supplier;

/**
 * A function that computes a value from many rows. It has at most one parameter.
 *
 * @param accumulator creates the state for one group of rows
 */
public record AggregateFunction(
    String name, List<CqlType> parameters, CqlType result, Supplier<Accumulator> accumulator)
    implements Function {}
