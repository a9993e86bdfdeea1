/**
 * The functions and operators of CQL. They work on encoded values, and know nothing of statements
 * and tables.
 *
 * <ul>
 *   <li>{@link io.quorate.cql.functions.Functions}: the entry point. It finds the {@link
 *       io.quorate.cql.functions.Function} for a name and some {@link
 *       io.quorate.cql.functions.Argument}s, by their {@link io.quorate.cql.functions.Match} with
 *       its parameters.
 *   <li>{@link io.quorate.cql.functions.ScalarFunction}: computes a value from its arguments.
 *       {@link io.quorate.cql.functions.AggregateFunction}: computes a value from many rows, with
 *       an {@link io.quorate.cql.functions.Accumulator}. Replicas can share the work of a {@code
 *       MergeableAccumulator}.
 *   <li>{@code Template}: creates a function for the types of its arguments, such as {@code max}.
 *       All other functions exist once for each list of types.
 *   <li>The definitions: {@link io.quorate.cql.functions.Arithmetic}, {@code MathFunctions}, {@code
 *       Casts}, {@code TimeFunctions}, {@code Conversions} (blobs, JSON and tokens), {@code
 *       CollectionFunctions}, {@code Similarity}, {@code SizeFunctions}, {@link
 *       io.quorate.cql.functions.MaskFunctions}, {@code Aggregates} with {@code FloatingSum}.
 *   <li>{@link io.quorate.cql.functions.JsonDecoder}, {@code JsonReader}: JSON from clients. {@link
 *       io.quorate.cql.functions.TimeUuids}: version 1 UUIDs.
 * </ul>
 *
 * <p>Errors: a wrong call or value throws {@link io.quorate.protocol.types.InvalidValueException}.
 * A calculation without a result throws {@link io.quorate.cql.functions.FunctionFailure}.
 *
 * <p>Invariant: the cost of a call is bounded by the size of its arguments, also for numbers such
 * as {@code 1E1000000000}. Functions are immutable and safe for concurrent use.
 */
@NullMarked
package io.quorate.cql.functions;

import org.jspecify.annotations.NullMarked;
