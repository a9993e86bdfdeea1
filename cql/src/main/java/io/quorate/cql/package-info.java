/**
 * The CQL implementation. It converts requests of the native protocol to reads and writes of the
 * coordinator, and the results to responses.
 *
 * <ul>
 *   <li>{@link io.quorate.cql.QueryProcessor}: the entry point; one per node. A {@link
 *       io.quorate.cql.ResponseReceiver} gets the response, and the {@link
 *       io.quorate.cql.RequestKind} for statistics.
 *   <li>{@code parser}: the grammar and the parsed statements. {@code system}: the virtual tables.
 *   <li>{@code Planner}: checks a statement against the schema and creates a {@code Plan}, which is
 *       cached in a {@code PreparedStatement}. {@code ModificationPlanner} and {@code
 *       ModificationPlan} are for writes, {@code SelectPlanner}, {@code Selection} and {@code
 *       SelectPlan} for reads, {@code TypedRelation}, {@code RestrictionAnalyzer} and {@code
 *       Restrictions} for WHERE.
 *   <li>{@code TermTypes}: infers the types of terms. {@code ExpressionBuilder} converts a term to
 *       an {@code Expression}, which waits for the values of markers. {@code JsonRow}: the values
 *       of an INSERT JSON. {@code functions}: the functions and operators. {@code ComputedValues}:
 *       their arguments.
 *   <li>{@code ColumnValueBuilder}: converts a selected term to a {@code ColumnValue}, which waits
 *       for a row. A {@code ValuePart} is a field, element or slice, a {@code CellTime} a write
 *       time or TTL, and an {@code Aggregate} the result of many rows.
 *   <li>{@code OperationBuilder}, {@code ColumnOperation}, {@code CellChanges}: the changes of a
 *       column in a write. {@code ReadBeforeWrite} reads the {@code StoredLists} for changes by
 *       index or by value.
 *   <li>{@code SelectExecution}: executes one page of a SELECT. A {@code KeyCursor} reads the
 *       partitions of certain {@code PartitionKey}s, a {@code RangeCursor} those of a token range.
 *       {@code PageBudget} says how many rows the page may still have, and {@code PagingState} is
 *       the position of the next page.
 *   <li>{@code RowSource}: reads the rows of a fragment into a {@code RowBuffer}. {@code RowFilter}
 *       filters them, and {@code SelectedRows} collects, aggregates or sorts them. With a {@code
 *       Grouping}, it gets one row for each {@code Group}.
 *   <li>{@code SchemaChanges}, {@code TableColumns}, {@code TableProperties}, {@code
 *       KeyspaceOptions}: schema changes. {@code StorageOptions} and {@code RetryPolicies} check
 *       table options. {@code Descriptions}: DESCRIBE.
 *   <li>{@link io.quorate.cql.Guardrails}: warnings and errors for expensive statements.
 *   <li>{@code IndexDefinitions}, {@code IndexOptions}: check CREATE INDEX. {@code IndexChoice}:
 *       the index for each relation. {@code TextPattern}: LIKE, and text that an index normalises.
 *   <li>{@code Authorization}: the permissions that statements need. {@code Masks}: hides the
 *       values of masked columns.
 *   <li>{@code RoleChanges}, {@code RolePlanner}, {@code RoleSettings}: CREATE ROLE, GRANT and the
 *       like. {@code RoleListings}: LIST. {@link io.quorate.cql.Passwords}: hashes passwords.
 * </ul>
 *
 * <p>Invariant: plans are immutable and contain no bound values. The state of an execution is in
 * separate objects. A plan is used only while its tables are unchanged.
 *
 * <p>Threading: a request runs on the shard that received it. A read that this node answers alone
 * runs on the shard that owns the partition. The answer is given on the shard that received the
 * request. The shards share the prepared statements and the generator of version 1 UUIDs.
 */
@NullMarked
package io.quorate.cql;

import org.jspecify.annotations.NullMarked;
