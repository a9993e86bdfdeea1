package io.quorate.node.admin;

import io.quorate.cql.schema.Descriptions;
import io.quorate.metadata.KeyspaceMetadata;
import io.quorate.metadata.MetadataCodec;
import io.quorate.metadata.TableMetadata;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.sstable.maintenance.SnapshotManifest;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The keyspaces of a snapshot by name, with their types and the tables that it has. Immutable. */
record SavedSchema(SortedMap<String, KeyspaceMetadata> keyspaces) {

  /** Selects the keyspace and the table that a request names; by default all. */
  static SavedSchema of(Collection<KeyspaceMetadata> all, Request request) {
    String onlyKeyspace = request.parameter("keyspace");
    String onlyTable = onlyKeyspace == null ? null : request.parameter("table");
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
   * Reads the part of a snapshot's schema that a request names.
   *
   * @throws IOException when this release cannot read it
   */
  static SavedSchema read(SnapshotManifest.Origin origin, Request request) throws IOException {
    try {
      return of(MetadataCodec.decodeSchema(origin.schema().data()), request);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "the schema in the export of node "
              + origin.hostId()
              + " cannot be read: "
              + e.getMessage(),
          e);
    }
  }

  SnapshotManifest.Schema encode() {
    return new SnapshotManifest.Schema(
        MetadataCodec.encodeSchema(keyspaces.values()), Descriptions.script(keyspaces.values()));
  }

  /** Returns a table by its name in a snapshot, {@code keyspace.table}; null if there is none. */
  @Nullable TableMetadata table(String name) {
    int dot = name.indexOf('.');
    KeyspaceMetadata keyspace = dot < 0 ? null : keyspaces.get(name.substring(0, dot));
    return keyspace == null ? null : keyspace.table(name.substring(dot + 1));
  }
}
