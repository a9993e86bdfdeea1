package io.quorate.environment.steps;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The steps that destroy data: one for each row of {@code docs/internals/irreversible-steps.md}.
 * The code calls {@link #reached} where it takes a step, so that a simulation can tell which steps
 * its seeds never reach. On a real node nobody watches, and the call does nothing.
 *
 * <p>The watcher is a scoped value of the simulation's only thread. So pure code such as the rules
 * of the metadata needs no {@code Environment} for this, and parallel runs share nothing.
 */
public enum IrreversibleStep {
  EXPIRY_OF_A_WRITE("a write gets its expiry"),
  EXPIRY_IN_COMPACTION("compaction turns expired values into tombstones"),
  EXPIRY_IN_REPAIR("repair or streaming sends expired values as tombstones"),
  EXPIRY_IN_READ_REPAIR("read repair does the same"),
  EXPIRY_IN_CHANGE_FEED("the change feed reports an expired row as deleted"),
  PURGE("compaction purges tombstones"),
  PURGE_BY_AGE("the same with only_purge_repaired_tombstones = false"),
  MERGE_OF_A_WINDOW("the merge of a time window leaves out data"),
  TRUNCATE("TRUNCATE"),
  DROP_TABLE("DROP TABLE, DROP KEYSPACE"),
  DROP_COLUMN("ALTER TABLE drops a column"),
  ERASED_CELLS("flushes and compactions erase the cells of a dropped column"),
  RESTORE_WITH_REPLACE("a restore with --replace truncates tables"),
  FEWER_REPLICAS("ALTER KEYSPACE or a decommission gives up replicas"),
  CLEANUP("cleanup removes the rows of lost ranges"),
  REGAINED_RANGE("a node removes old rows and all registers of a range that it gains again"),
  DEAD_NODE("a dead node is removed or replaced"),
  COMPACTED_SSTABLES("the input SSTables of a compaction"),
  UNFINISHED_SSTABLES("unfinished SSTables, at a start"),
  COMMIT_LOG_SEGMENT("commit log segments"),
  RAFT_LOG_SEGMENT("segments of the Raft log"),
  END_OF_RAFT_LOG("the end of the Raft log"),
  ROWS_BESIDE_DAMAGE("old rows beside a damaged SSTable"),
  REGISTERS_BESIDE_DAMAGE("registers beside a damaged SSTable"),
  QUARANTINED_WRITES("files in the quarantine"),
  OLD_MASTER_KEY("an old master key"),
  OLDEST_AUDIT_FILE("the oldest audit file"),
  DELIVERED_HINT("a delivered or obsolete hint"),
  HINT_FOR_A_REMOVED_NODE("a hint for a dead node that was removed or replaced"),
  UNDELIVERED_HINT("a hint, by command"),
  BATCH_LOG_ENTRY("a batch log entry"),
  ONLY_COPY("an old hint of a write at ANY, or a mutation of an old batch"),
  IDLE_REGISTER("an idle Paxos register"),
  ABANDONED_REGISTER("a register of a dropped table or a lost range"),
  FEED_ENTRIES("entries of the change feed"),
  EXPIRED_SNAPSHOT("an expired snapshot"),
  AUTO_SNAPSHOT("an auto snapshot"),
  SNAPSHOT_OF_A_SERIES("an old snapshot of a series"),
  SNAPSHOT_BY_COMMAND("a snapshot, by command"),
  SCHEDULED_BACKUP("a scheduled backup"),
  BACKUP_BY_COMMAND("a backup, by command"),
  OBJECTS_OF_BACKUPS("the objects of deleted backups"),
  OLD_ARCHIVED_LOGS("old archived logs"),
  SUPERSEDED_ARCHIVED_LOGS("archived logs of a node whose clock went back by more than a minute"),
  UNARCHIVED_SEGMENTS("segments that wait for the archive");

  private static final ScopedValue<Consumer<IrreversibleStep>> WATCHER = ScopedValue.newInstance();

  private final String row;

  IrreversibleStep(String row) {
    this.row = row;
  }

  /** Returns the first cell of the step's row, without markup. */
  public String row() {
    return row;
  }

  /** Notes that this node takes the step now. */
  public void reached() {
    if (WATCHER.isBound()) {
      WATCHER.get().accept(this);
    }
  }

  /** Like {@link #reached}, with a condition that a real node does not evaluate. */
  public void reachedIf(BooleanSupplier isTaken) {
    if (WATCHER.isBound() && isTaken.getAsBoolean()) {
      reached();
    }
  }

  /** Runs a task, and shows a watcher each step that the calling thread reaches in it. */
  public static void watch(Consumer<IrreversibleStep> watcher, Runnable task) {
    ScopedValue.where(WATCHER, watcher).run(task);
  }
}
