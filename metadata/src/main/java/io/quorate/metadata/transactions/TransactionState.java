package io.quorate.metadata.transactions;

import io.quorate.metadata.backup.RunningBackup;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The part of the metadata that concerns transactions over several partitions.
 *
 * @param tables the tables that have ever been in such a transaction. Only they can have intents,
 *     so {@code DROP} needs no pause for any other table
 * @param fence the last epoch at which a pause began to drain, or a backup was cut; see {@code
 *     ClusterMetadata.fence}
 */
public record TransactionState(SortedSet<UUID> tables, List<TransactionPause> pauses, long fence) {
  public static final TransactionState NONE = new TransactionState(new TreeSet<>(), List.of(), 0);

  public TransactionState {
    tables = Collections.unmodifiableSortedSet(new TreeSet<>(tables));
    pauses = List.copyOf(pauses);
  }

  /** Returns this state with a further table that may have intents. */
  public TransactionState with(UUID table) {
    SortedSet<UUID> more = new TreeSet<>(tables);
    more.add(table);
    return new TransactionState(more, pauses, fence);
  }

  /** Returns the pause of a running backup; null if the backup needs none. */
  public @Nullable TransactionPause pauseOf(RunningBackup backup) {
    return pauses.stream().filter(each -> each.backup() == backup.number()).findAny().orElse(null);
  }

  /**
   * Returns the pause for the {@code DROP} of a table or keyspace; null if there is none.
   *
   * @param table empty for a keyspace
   */
  public @Nullable TransactionPause pauseOfDrop(String keyspace, String table) {
    return pauses.stream()
        .filter(each -> each.backup() == 0)
        .filter(each -> each.keyspace().equals(keyspace) && each.table().equals(table))
        .findAny()
        .orElse(null);
  }
}
