package io.quorate.metadata.transactions;

import io.quorate.metadata.schema.TableMetadata;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;

/**
 * A pause of the transactions of some tables, for a backup or a {@code DROP}. It concerns only
 * transactions that write, and have several partitions. All other requests continue.
 *
 * @param number the epoch at which the pause was created
 * @param backup the number of the backup that it serves; 0 if it serves a {@code DROP}
 * @param keyspace empty for all keyspaces
 * @param table empty for all tables of the keyspace
 * @param stepEpoch the epoch at which the step began. Reports name it, so late ones have no effect
 * @param awaited the nodes that have not completed the step
 * @param absent the nodes that were down, unable to store, sick and late, or had unreadable
 *     registers. They may have intents that no other node knows, so they take no part in the Paxos
 *     registers of these tables until the pause ends
 */
public record TransactionPause(
    long number,
    long backup,
    String keyspace,
    String table,
    Step step,
    long stepEpoch,
    SortedSet<UUID> awaited,
    SortedSet<UUID> absent) {

  /** The steps of a pause, in their order. A {@code DROP} has only the second and the third. */
  public enum Step {
    /** Transactions still run. Each node reports that it is ready to cut. */
    PREPARING,
    /** No transaction begins to commit. Each node waits until it has no intent or commit record. */
    DRAINING,
    /** No transaction is in progress. The nodes cut, or the tables are dropped. */
    DRAINED,
    /** All nodes have cut, and transactions run again. */
    ENDED,
    /** A backup that accepts gaps lacks a majority. It cuts without a pause. */
    WAIVED
  }

  public TransactionPause {
    awaited = Collections.unmodifiableSortedSet(new TreeSet<>(awaited));
    absent = Collections.unmodifiableSortedSet(new TreeSet<>(absent));
  }

  /** Returns whether transactions wait now. */
  public boolean isInForce() {
    return step == Step.DRAINING || step == Step.DRAINED;
  }

  public boolean covers(TableMetadata candidate) {
    return (keyspace.isEmpty() || keyspace.equals(candidate.keyspace()))
        && (table.isEmpty() || table.equals(candidate.name()));
  }

  public TransactionPause at(Step next, long epoch, SortedSet<UUID> nowAwaited) {
    return new TransactionPause(number, backup, keyspace, table, next, epoch, nowAwaited, absent);
  }

  public TransactionPause withAbsent(SortedSet<UUID> hosts) {
    return new TransactionPause(number, backup, keyspace, table, step, stepEpoch, awaited, hosts);
  }
}
