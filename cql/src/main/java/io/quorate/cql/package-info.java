/**
 * The CQL implementation. It converts requests of the native protocol to reads and writes of the
 * coordinator, and the results to responses.
 *
 * <ul>
 *   <li>{@link io.quorate.cql.QueryProcessor}: the entry point; one per node.
 *   <li>{@code Planner}: checks a statement against the schema and creates a {@code Plan}. {@code
 *       PreparedStatements} caches it in a {@code PlannedStatement}, under its {@code StatementId}.
 *       {@code PlanText} and {@code BatchText} describe statements for traces and logs.
 *   <li>{@code UnpreparedStatements}: lets statements share a plan if they differ only in their
 *       literals. {@code PlainMarkers} finds the places where a marker can stand for a literal.
 *   <li>{@link io.quorate.cql.Warmup}: loads the parser and the planner while the node starts.
 *   <li>{@code TimeoutClauses}: {@code USING TIMEOUT}.
 *   <li>{@code Authorization}: the permissions that a plan needs.
 *   <li>{@code ConditionalUpdates}: starts statements with {@code IF}. A {@code
 *       ConditionalStatement} is sent to the proposer, which evaluates it. {@code
 *       ConditionalResult} is the answer. It also starts transactions. One on a single partition is
 *       a {@code PartitionTransaction}. Both are sent as a {@code ForwardedStatement}.
 * </ul>
 *
 * <p>The packages, from the lowest to the highest. Each may use only those before it:
 *
 * <ol>
 *   <li>{@code functions}: functions and operators on encoded values.
 *   <li>{@code parser}: the grammar and the parsed statements.
 *   <li>{@code system}: the system tables.
 *   <li>{@code request}: the state of a connection and of a request, and errors.
 *   <li>{@code expression}: terms, selectors, and the rows from which they are computed.
 *   <li>{@code where}: the WHERE clause.
 *   <li>{@code read}: SELECT.
 *   <li>{@code write}: INSERT, UPDATE, DELETE and BATCH.
 *   <li>{@code transaction}: BEGIN TRANSACTION, and conditional batches over several partitions.
 *   <li>{@code schema}: CREATE, ALTER, DROP and DESCRIBE.
 *   <li>{@code roles}: CREATE ROLE, GRANT and LIST.
 * </ol>
 *
 * <p>Invariant: plans are immutable and contain no bound values. The state of an execution is in
 * separate objects. A plan is used only while its tables are unchanged.
 *
 * <p>Threading: a request runs on the shard that received it. A read that this node answers alone
 * runs on the shard that owns the partition. The answer is given on the shard that received the
 * request. The shards share the caches of plans and the generator of version 1 UUIDs.
 */
@NullMarked
package io.quorate.cql;

import org.jspecify.annotations.NullMarked;
