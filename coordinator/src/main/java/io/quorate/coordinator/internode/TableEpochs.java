package io.quorate.coordinator.internode;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.MapDifference;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.transactions.TransactionState;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * The last epoch that has concerned the requests of each table. A replica with that epoch can serve
 * a request that was planned later, because it would have planned the same request itself.
 *
 * <p>Example: epoch 7 alters the table, 8 creates another table, and 9 starts a repair round. A
 * write that is planned at 9 waits at a replica that has 6, but not at one that has 7.
 *
 * <p>Changes of other tables, roles, settings, addresses, repair rounds and the list of backups do
 * not concern a table. The cut of a backup does, because it raises the fence of transactions.
 *
 * <p>One thread calls {@link #follow}; any thread may read.
 */
@SuppressWarnings("ReferenceEquality") // unlike equality, identity shows a change that was undone
public final class TableEpochs {
  private final Map<UUID, Long> ofTables = new ConcurrentHashMap<>();
  private volatile long ofAll;

  /** Written after the epochs, and read before them. */
  private volatile ClusterMetadata known = ClusterMetadata.EMPTY;

  TableEpochs() {}

  /** Notes newer metadata. If epochs were skipped, all their changes count for the newest one. */
  public void follow(ClusterMetadata next) {
    if (concernsAll(next)) {
      ofAll = next.epoch();
      ofTables.clear();
    } else {
      for (KeyspaceMetadata keyspace : next.keyspaces()) {
        if (keyspace != known.keyspace(keyspace.name())) {
          follow(next, keyspace);
        }
      }
    }
    known = next;
    ofTables.keySet().removeIf(table -> !next.isNamed(table));
  }

  private boolean concernsAll(ClusterMetadata next) {
    return !next.topology().hasSameOwners(known.topology())
        || next.feeds() != known.feeds()
        || next.restore() != known.restore()
        || next.version() != known.version()
        || (next.transactions() != known.transactions()
            && concernsAll(known.transactions(), next.transactions()));
  }

  /** The new storage of a truncated table inherits its record. That concerns no other table. */
  private boolean concernsAll(TransactionState before, TransactionState after) {
    return before.fence() != after.fence()
        || !before.pauses().equals(after.pauses())
        || !after.tables().stream()
            .filter(table -> known.table(table) != null)
            .toList()
            .equals(List.copyOf(before.tables()));
  }

  private void follow(ClusterMetadata next, KeyspaceMetadata keyspace) {
    KeyspaceMetadata before = known.keyspace(keyspace.name());
    Map<String, TableMetadata> concerned = keyspace.tables();
    if (before != null
        && !hasChanged(before.replication(), keyspace.replication(), next)
        && before.durableWrites() == keyspace.durableWrites()
        && before.commitLogSync() == keyspace.commitLogSync()
        && before.types() == keyspace.types()) {
      boolean isTruncated = before.truncations() != keyspace.truncations();
      BiPredicate<TableMetadata, TableMetadata> isUnchanged =
          (old, table) ->
              !hasChanged(old, table, next)
                  && !(isTruncated && known.truncatedAt(table) != next.truncatedAt(table));
      concerned = MapDifference.of(before.tables(), keyspace.tables(), isUnchanged).after();
    }
    concerned.values().forEach(table -> ofTables.put(table.id(), next.epoch()));
  }

  /** An ALTER may repeat the present values. To undo a change takes two epochs. */
  private boolean hasChanged(Object before, Object after, ClusterMetadata next) {
    return before != after && (next.epoch() != known.epoch() + 1 || !after.equals(before));
  }

  /** Returns the number of epochs, up to the planned one, that a replica may lack. */
  public long allowedLag(UUID table, long plannedEpoch) {
    if (plannedEpoch > known.epoch()) {
      return 0;
    }
    Long own = ofTables.get(table);
    if (own == null && !known.isNamed(table)) {
      return 0;
    }
    return Math.max(0, plannedEpoch - (own == null ? ofAll : own));
  }
}
