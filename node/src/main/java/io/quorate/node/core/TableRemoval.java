package io.quorate.node.core;

import io.quorate.environment.Clock;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.restore.RestoredTable;
import io.quorate.metadata.retired.Removal.Kind;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.MapDifference;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.snapshot.AutoSnapshots;
import io.quorate.sstable.snapshot.RemovedWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Tables or columns that the storage engine loses, as the metadata before and after show it. Until
 * the cluster retires tables, this node keeps them in one of the {@link AutoSnapshots}. Immutable.
 *
 * @param subject the keyspace or table that the statement has named
 * @param keyspace with the affected tables only
 * @param after the first metadata on this node that include the statement
 */
record TableRemoval(
    Kind kind,
    String subject,
    KeyspaceMetadata keyspace,
    ClusterMetadata before,
    ClusterMetadata after,
    long epoch) {
  /** Returns the removals between two versions. Unchanged objects keep their identity. */
  @SuppressWarnings("ReferenceEquality")
  static List<TableRemoval> between(ClusterMetadata before, ClusterMetadata after) {
    List<TableRemoval> found = new ArrayList<>();
    for (KeyspaceMetadata old : before.storedKeyspaces()) {
      KeyspaceMetadata now = after.storedKeyspace(old.name());
      if (now == null) {
        found.add(new TableRemoval(Kind.DROP, old.name(), old, before, after, after.epoch()));
      } else if (now != old) {
        Map<String, TableMetadata> concerned =
            now.truncations().equals(old.truncations())
                ? MapDifference.of(old.tables(), now.tables()).before()
                : old.tables();
        for (TableMetadata table : concerned.values()) {
          TableMetadata changed = after.table(table.id());
          if (changed != null && changed != table) {
            List<ColumnMetadata> lost = new RestoredTable(table, changed).dropped();
            if (!lost.isEmpty()) {
              found.add(
                  of(
                      Kind.COLUMNS,
                      old,
                      table.withOnly(lost::contains),
                      before,
                      after,
                      after.epoch()));
            }
          }
          boolean isDrop = changed == null;
          long epoch = changed == null ? after.epoch() : after.truncatedAt(changed);
          if (epoch > before.epoch()) {
            found.add(of(isDrop ? Kind.DROP : Kind.TRUNCATION, old, table, before, after, epoch));
          }
        }
      }
    }
    return found;
  }

  private static TableRemoval of(
      Kind kind,
      KeyspaceMetadata keyspace,
      TableMetadata table,
      ClusterMetadata before,
      ClusterMetadata after,
      long epoch) {
    KeyspaceMetadata one =
        keyspace.with(new TreeMap<>(Map.of(table.name(), table)), keyspace.types());
    return new TableRemoval(kind, table.toString(), one, before, after, epoch);
  }

  List<UUID> tableIds() {
    return keyspace.tables().values().stream().map(TableMetadata::id).toList();
  }

  /** Returns the snapshot of a node; null if none is allowed. */
  AutoSnapshots.@Nullable Request snapshot(
      UUID hostId, String cluster, Clock clock, boolean isReplayed) {
    SortedMap<String, TableMetadata> tables = new TreeMap<>(keyspace.tables());
    tables.values().removeIf(table -> !table.options().allowAutoSnapshot());
    // A node that joins replays old drops of columns, whose values may have been erased since.
    boolean isOfOthers = kind == Kind.COLUMNS && before.member(hostId) == null;
    if (tables.isEmpty() || isOfOthers || after.retired().isInUse()) {
      return null;
    }
    SortedMap<UUID, Long> since = new TreeMap<>();
    tables.values().forEach(table -> since.put(table.id(), before.truncatedAt(table)));
    return new AutoSnapshots.Request(
        kind.nameOf(epoch, subject),
        subject,
        kind == Kind.COLUMNS ? RemovedWrites.NONE : new RemovedWrites(epoch, since),
        clock.wallMillis(),
        isReplayed,
        () -> {
          SortedMap<String, KeyspaceMetadata> saved = new TreeMap<>();
          saved.put(keyspace.name(), keyspace.with(tables, keyspace.types()));
          SnapshotContents contents =
              SnapshotContents.of(
                  before, hostId, cluster, SavedSchema.of(before, saved, this::isDropped));
          return new AutoSnapshots.Contents(contents.origin(), contents.tables());
        });
  }

  private boolean isDropped(Resource resource) {
    return kind == Kind.DROP
        && resource.keyspace().equals(keyspace.name())
        && (subject.equals(keyspace.name()) || keyspace.hasTableOrView(resource.name()));
  }
}
