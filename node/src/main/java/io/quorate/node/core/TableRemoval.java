package io.quorate.node.core;

import io.quorate.coordinator.replica.WriteCopies;
import io.quorate.environment.Clock;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.restore.RestoredTable;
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
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A {@code TRUNCATE}, or a {@code DROP} of a keyspace, a table or columns, as the metadata before
 * and after it show it. Immutable.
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
  private static final int MAX_NAME_LENGTH = 100;

  enum Kind {
    TRUNCATION("truncated-"),
    DROP(RestoreRequest.DROPPED),
    /** The values stay in the table, hidden. So the snapshot has only the schema. */
    COLUMNS(RestoreRequest.ALTERED);

    private final String prefix;

    Kind(String prefix) {
      this.prefix = prefix;
    }
  }

  /** Returns the removals between two versions. Unchanged objects keep their identity. */
  @SuppressWarnings("ReferenceEquality")
  static List<TableRemoval> between(
      ClusterMetadata before, ClusterMetadata after, DroppedViews views) {
    List<TableRemoval> found = new ArrayList<>();
    for (KeyspaceMetadata old : before.keyspaces()) {
      KeyspaceMetadata now = after.keyspace(old.name());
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
            views.changed(table, changed, after.epoch());
            List<ColumnMetadata> lost = new RestoredTable(table, changed).dropped();
            if (!lost.isEmpty()) {
              found.add(of(Kind.COLUMNS, old, withOnly(lost, table), before, after, after.epoch()));
            }
          }
          boolean isDrop = changed == null;
          long epoch = isDrop ? after.epoch() : after.truncatedAt(table);
          if (epoch > before.epoch()) {
            TableMetadata saved = isDrop ? views.remove(table, epoch) : table;
            found.add(of(isDrop ? Kind.DROP : Kind.TRUNCATION, old, saved, before, after, epoch));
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

  /** The undo must not bring back other columns or indexes, which may be dropped on purpose. */
  private static TableMetadata withOnly(List<ColumnMetadata> lost, TableMetadata table) {
    return table
        .withViews(List.of())
        .withIndexes(List.of())
        .withColumns(
            table.columns().stream()
                .filter(each -> each.isPrimaryKey() || lost.contains(each))
                .toList());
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
    if (tables.isEmpty() || isOfOthers) {
      return null;
    }
    String name = kind.prefix + epoch + "-" + subject;
    return new AutoSnapshots.Request(
        name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)).replaceAll("[^\\w.-]", "_"),
        subject,
        kind == Kind.COLUMNS
            ? RemovedWrites.NONE
            : WriteCopies.removedWrites(before, after, tables.values(), epoch, clock),
        clock.wallMillis(),
        isReplayed,
        () -> {
          SortedMap<String, KeyspaceMetadata> saved = new TreeMap<>();
          saved.put(keyspace.name(), keyspace.with(tables, keyspace.types()));
          SnapshotContents contents =
              SnapshotContents.of(
                  before, hostId, cluster, SavedSchema.of(before, saved, this::isDropped), hosts());
          return new AutoSnapshots.Contents(contents.origin(), contents.tables());
        });
  }

  /** A leaving node counts to its end, because it may keep a late write for the undo. */
  private Set<UUID> hosts() {
    Set<UUID> hosts = before.placement().readingNodes();
    before.nodes().forEach(node -> hosts.add(node.hostId()));
    return hosts;
  }

  private boolean isDropped(Resource resource) {
    return kind == Kind.DROP
        && resource.keyspace().equals(keyspace.name())
        && (subject.equals(keyspace.name()) || keyspace.hasTableOrView(resource.name()));
  }
}
