package io.quorate.metadata;

import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.MapDifference;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.SchemaChange;
import io.quorate.protocol.SchemaChange.Change;
import io.quorate.protocol.SchemaChange.Target;
import io.quorate.protocol.types.CqlType.UserType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the differences between two schemas, in the terms of the events for clients. Pure. */
public final class SchemaDiff {
  private SchemaDiff() {}

  /** Returns what was created, updated or dropped, keyspace by keyspace. */
  public static List<SchemaChange> between(ClusterMetadata old, ClusterMetadata now) {
    if (old.schemaVersion().equals(now.schemaVersion())) {
      return List.of();
    }
    List<SchemaChange> changes = new ArrayList<>();
    for (KeyspaceMetadata keyspace : now.keyspaces()) {
      KeyspaceMetadata before = old.keyspace(keyspace.name());
      if (before == null) {
        changes.add(new SchemaChange(Change.CREATED, Target.KEYSPACE, keyspace.name(), ""));
        before = new KeyspaceMetadata(keyspace.name(), keyspace.replication(), true);
      } else if (!before.replication().equals(keyspace.replication())
          || before.durableWrites() != keyspace.durableWrites()
          || before.commitLogSync() != keyspace.commitLogSync()) {
        changes.add(new SchemaChange(Change.UPDATED, Target.KEYSPACE, keyspace.name(), ""));
      }
      contents(before, keyspace, changes);
    }
    for (KeyspaceMetadata keyspace : old.keyspaces()) {
      if (now.keyspace(keyspace.name()) == null) {
        changes.add(new SchemaChange(Change.DROPPED, Target.KEYSPACE, keyspace.name(), ""));
      }
    }
    return changes;
  }

  private static void contents(
      KeyspaceMetadata before, KeyspaceMetadata now, List<SchemaChange> changes) {
    for (UserType type : now.types().values()) {
      UserType known = before.type(type.name());
      if (!type.equals(known)) {
        changes.add(
            new SchemaChange(
                known == null ? Change.CREATED : Change.UPDATED,
                Target.TYPE,
                now.name(),
                type.name()));
      }
    }
    // Drivers get the changes of views as those of tables.
    MapDifference<String, TableMetadata> tables = MapDifference.of(before.tables(), now.tables());
    Map<String, TableMetadata> old = tablesAndViews(before.with(tables.before(), before.types()));
    Map<String, TableMetadata> present = tablesAndViews(now.with(tables.after(), now.types()));
    for (TableMetadata table : present.values()) {
      TableMetadata known = old.get(table.name());
      if (known == null || !(table.equals(known) || looksTheSame(known, table))) {
        changes.add(
            new SchemaChange(
                known == null ? Change.CREATED : Change.UPDATED,
                Target.TABLE,
                now.name(),
                table.name()));
      }
    }
    for (String name : old.keySet()) {
      if (!present.containsKey(name)) {
        changes.add(new SchemaChange(Change.DROPPED, Target.TABLE, now.name(), name));
      }
    }
    for (String name : before.types().keySet()) {
      if (now.type(name) == null) {
        changes.add(new SchemaChange(Change.DROPPED, Target.TYPE, now.name(), name));
      }
    }
  }

  private static Map<String, TableMetadata> tablesAndViews(KeyspaceMetadata keyspace) {
    Map<String, TableMetadata> all = new LinkedHashMap<>(keyspace.tables());
    keyspace.views().forEach(view -> all.put(view.name(), view));
    return all;
  }

  /** Drivers see neither the views of a table, nor the ID of its storage. */
  private static boolean looksTheSame(TableMetadata one, TableMetadata other) {
    return !one.isView()
        && !other.isView()
        && one.withViews(List.of())
            .storedAs(other.id(), one.publicId())
            .equals(other.withViews(List.of()));
  }

  /**
   * Returns whether the rows of earlier metadata have the same <em>protections</em> now: the roles
   * with their permissions and identities, and the masks of their columns.
   */
  public static boolean hasSameProtections(ClusterMetadata earlier, ClusterMetadata now) {
    return now.roles().epoch() == earlier.roles().epoch()
        && earlier.keyspaces().stream()
            .flatMap(keyspace -> keyspace.tables().values().stream())
            .allMatch(table -> hasSameMasks(table, now.namedTable(table.publicId())));
  }

  private static boolean hasSameMasks(TableMetadata earlier, @Nullable TableMetadata now) {
    return now == null
        || Stream.concat(
                now.columns().stream(), now.dropped().stream().map(dropped -> dropped.column()))
            .allMatch(column -> {
              ColumnMetadata before = earlier.column(column.id());
              return before == null || Objects.equals(before.mask(), column.mask());
            });
  }
}
