package io.quorate.node.core;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.Snapshots;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a snapshot of this node, and their description.
 *
 * @param tables by ID
 */
public record SnapshotContents(SnapshotManifest.Origin origin, Map<UUID, Snapshots.Named> tables) {

  /**
   * Selects a keyspace, and perhaps one of its tables; null stands for all.
   *
   * @throws IllegalArgumentException when they do not exist
   */
  public static SnapshotContents of(
      ClusterMetadata metadata,
      UUID hostId,
      String cluster,
      @Nullable String keyspace,
      @Nullable String table) {
    checkExists(metadata, keyspace, table);
    return of(metadata, hostId, cluster, SavedSchema.of(metadata, keyspace, table));
  }

  public static SnapshotContents of(
      ClusterMetadata metadata, UUID hostId, String cluster, SavedSchema schema) {
    Map<UUID, Snapshots.Named> tables = new LinkedHashMap<>();
    for (KeyspaceMetadata keyspace : schema.keyspaces().values()) {
      List<TokenRange> owned = metadata.placement().readTokens(hostId, keyspace.name());
      for (TableMetadata table : keyspace.tables().values()) {
        tables.put(table.id(), new Snapshots.Named(table.toString(), owned));
      }
    }
    NodeInfo own = metadata.member(hostId);
    return new SnapshotContents(
        new SnapshotManifest.Origin(
            hostId,
            cluster,
            metadata.epoch(),
            own == null ? List.of() : own.tokens(),
            List.copyOf(metadata.placement().readingNodes()),
            schema.encode()),
        tables);
  }

  /**
   * @throws IllegalArgumentException when a keyspace or table that is not null does not exist
   */
  public static void checkExists(
      ClusterMetadata metadata, @Nullable String keyspace, @Nullable String table) {
    if (keyspace == null ? table != null : metadata.keyspace(keyspace) == null) {
      throw new IllegalArgumentException("keyspace '" + keyspace + "' does not exist");
    }
    if (keyspace != null && table != null && metadata.table(keyspace, table) == null) {
      throw new IllegalArgumentException("table '" + keyspace + "." + table + "' does not exist");
    }
  }
}
