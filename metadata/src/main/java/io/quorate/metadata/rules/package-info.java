/**
 * Decides what a change does to the metadata. {@link MetadataRules#apply} is the entrance.
 *
 * <ul>
 *   <li>{@code SchemaRules}: keyspaces, tables and types. {@code MetadataLimits} bounds the schema
 *       and the roles in bytes. {@code RetirementRules} keeps what a statement removes.
 *   <li>{@code NodeRules}: nodes and joining nodes. {@code TransitionRules} begins a change of
 *       ownership and takes its steps. Both give a {@code RingOutcome}.
 *   <li>{@code Overlaps} decides which changes of ownership may run at the same time. {@code
 *       MovingRange} says whether a range has its quorums, and {@link Receivers} which nodes fetch
 *       it from which others. {@link DataLossCheck} finds the rows that may be lost with dead
 *       nodes.
 *   <li>{@link TransitionAdvice}: asks these rules in advance, for the nodes and for operators.
 *   <li>{@code RoundRules}, {@link BackupRules}, {@code RestoreRules}, {@link PauseRules} and
 *       {@code FeedRules}: the other subjects.
 * </ul>
 *
 * <p>Invariant: the outcome is a function of the metadata and the change. No rule asks for the
 * version of the cluster, because the log stores results and only the leader runs the rules.
 *
 * <p>Threading: everything here is immutable, or belongs to one call.
 */
@NullMarked
package io.quorate.metadata.rules;

import org.jspecify.annotations.NullMarked;
