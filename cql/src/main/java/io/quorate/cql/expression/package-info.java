/**
 * The values that a statement computes. An {@code Expression} depends only on the request, such as
 * {@code ? + 1}. A {@code ColumnValue} also depends on a row, such as {@code price * 2} in a
 * selection.
 *
 * <ul>
 *   <li>{@code TermTypes}: infers the types of parsed terms. {@code Markers} collects the types of
 *       bind markers. {@code PlanSize} limits the size of all these types.
 *   <li>{@code ExpressionBuilder}: converts a term to an {@code Expression}. {@code JsonRow}: the
 *       values of an INSERT JSON. {@code ComputedValues}: the arguments of a call. {@code
 *       References}: the values that the terms of a transaction may refer to.
 *   <li>{@code Selection}: the columns of a result. {@code ColumnValueBuilder} converts each
 *       selected term to a {@code ColumnValue}. A {@code ValuePart} is a field, element or slice, a
 *       {@code CellTime} is a write time or TTL, and an {@code Aggregate} is the result of many
 *       rows. {@code Masks} hides the values of masked columns.
 *   <li>{@code RowSource}: reads the rows of a fragment into a {@code RowBuffer}, which has a slot
 *       for each of the {@code ColumnSlots}. {@code ResultRows}: the encoded rows of a response.
 * </ul>
 *
 * <p>Threading: expressions and column values are immutable, and all shards share them. Row
 * sources, row buffers and result rows belong to one execution.
 */
@NullMarked
package io.quorate.cql.expression;

import org.jspecify.annotations.NullMarked;
