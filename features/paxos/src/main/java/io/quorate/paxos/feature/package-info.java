/**
 * Paxos as a part of a node: its background work, and what operators see of it.
 *
 * <ul>
 *   <li>{@link io.quorate.paxos.feature.PaxosFeature}: builds the parts, and hands them to the
 *       core.
 *   <li>{@code PauseMember}: drains the intents of this node while transactions are paused, and
 *       ends a pause that lasts too long.
 *   <li>{@code DamagedRegisters}: fetches the registers of damaged SSTables from other replicas.
 *   <li>{@code UndecidedUpdates}: holds the purge back for old proposals and intents.
 *   <li>{@code TransactionWatch}: the metrics, the problems and the route of transactions. {@code
 *       TransactionStatus} is one sample of the intents and the waiting requests.
 * </ul>
 *
 * <p>Threads: the background work belongs to the first shard.
 */
@NullMarked
package io.quorate.paxos.feature;

import org.jspecify.annotations.NullMarked;
