package io.quorate.node.backup;

import io.quorate.cql.schema.Descriptions;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.KeyspaceMetadata;
import io.quorate.metadata.MetadataCodec;
import io.quorate.metadata.TableMetadata;
import io.quorate.sstable.maintenance.SnapshotManifest;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The keyspaces of a snapshot by name, with their types and the tables that it has. Immutable. */
public record SavedSchema(SortedMap<String, KeyspaceMetadata> keyspaces) {

  /** Selects a keyspace, and perhaps one of its tables; null stands for all. */
  public static SavedSchema of(
      ClusterMetadata metadata, @Nullable String keyspace, @Nullable String table) {
    return select(metadata.keyspaces(), keyspace, table);
  }

  private static SavedSchema select(
      Collection<KeyspaceMetadata> all, @Nullable String onlyKeyspace, @Nullable String table) {
    String onlyTable = onlyKeyspace == null ? null : table;
    SortedMap<String, KeyspaceMetadata> selected = new TreeMap<>();
    for (KeyspaceMetadata keyspace : all) {
      SortedMap<String, TableMetadata> tables = new TreeMap<>(keyspace.tables());
      tables.keySet().removeIf(name -> onlyTable != null && !name.equals(onlyTable));
      if ((onlyKeyspace == null || onlyKeyspace.equals(keyspace.name()))
          && (onlyTable == null || !tables.isEmpty())) {
        selected.put(keyspace.name(), keyspace.with(tables, keyspace.types()));
      }
    }
    return new SavedSchema(Collections.unmodifiableSortedMap(selected));
  }

  /**
   * Reads a keyspace or table of a snapshot's schema; null stands for all.
   *
   * @throws IOException when this release cannot read it
   */
  public static SavedSchema read(
      SnapshotManifest.Origin origin, @Nullable String keyspace, @Nullable String table)
      throws IOException {
    try {
      return select(MetadataCodec.decodeSchema(origin.schema().data()), keyspace, table);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "the schema in the export of node "
              + origin.hostId()
              + " cannot be read: "
              + e.getMessage(),
          e);
    }
  }

  public SnapshotManifest.Schema encode() {
    return new SnapshotManifest.Schema(
        MetadataCodec.encodeSchema(keyspaces.values()), Descriptions.script(keyspaces.values()));
  }

  /** Returns a table by its name in a snapshot, {@code keyspace.table}; null if there is none. */
  public @Nullable TableMetadata table(String name) {
    int dot = name.indexOf('.');
    KeyspaceMetadata keyspace = dot < 0 ? null : keyspaces.get(name.substring(0, dot));
    return keyspace == null ? null : keyspace.table(name.substring(dot + 1));
  }
}
