package io.quorate.node.admin;

import io.quorate.coordinator.replica.PurgeHorizon;
import io.quorate.environment.Clock;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.RestoredTable;
import io.quorate.metadata.TableMetadata;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.backup.SavedSchema;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.sstable.maintenance.SnapshotImport;
import io.quorate.sstable.maintenance.SnapshotImport.PurgedTombstones;
import io.quorate.sstable.maintenance.SnapshotManifest.Origin;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Finds the tables that receive the rows of one import. Used by the thread of the import. */
final class ImportTargets implements SnapshotImport.Targets {
  private final Clock clock;
  private final AdministeredNode node;
  private final Request request;
  private final ClusterMetadata metadata;
  private final Map<UUID, SavedSchema> schemasByHost = new HashMap<>();
  private final Map<String, List<TokenRange>> ownedByKeyspace = new HashMap<>();

  ImportTargets(Clock clock, AdministeredNode node, Request request) {
    this.clock = clock;
    this.node = node;
    this.request = request;
    this.metadata = node.metadata();
  }

  @Override
  public SnapshotImport.Target of(Origin origin, String name) throws IOException {
    TableMetadata saved = schema(origin).table(name);
    if (saved == null) {
      throw new IOException(
          "the export of node " + origin.hostId() + " lacks the schema of " + name);
    }
    TableMetadata table = metadata.table(saved.keyspace(), saved.name());
    if (table == null) {
      throw new IOException("table " + name + " is not here; create it first");
    }
    RestoredTable restored = new RestoredTable(saved, table);
    List<String> conflicts = restored.conflicts();
    if (!conflicts.isEmpty()) {
      throw new IOException(String.join("; ", conflicts));
    }
    List<String> omissions = new ArrayList<>(restored.omissions());
    if (saved.id().equals(table.id()) && metadata.truncatedAt(table) <= origin.epoch()) {
      omissions.add(
          "later updates and deletions stay: to undo them, TRUNCATE their table, and restore again");
    }
    return new SnapshotImport.Target(
        table.id(),
        restored.mapping(),
        omissions,
        ownedByKeyspace.computeIfAbsent(
            table.keyspace(), keyspace -> metadata.ownedTokens(node.hostId(), keyspace)),
        request.isTrue("merge") ? PurgedTombstones.IGNORED : purged(table));
  }

  private SavedSchema schema(Origin origin) throws IOException {
    SavedSchema schema = schemasByHost.get(origin.hostId());
    if (schema == null) {
      schema = SavedSchema.read(origin, request.parameter("keyspace"), request.parameter("table"));
      schemasByHost.put(origin.hostId(), schema);
    }
    return schema;
  }

  private PurgedTombstones purged(TableMetadata table) {
    return (origin, files, isEmpty) ->
        PurgeHorizon.purgedSinceSnapshot(
            node.metadata(), table, origin, files, isEmpty, clock.wallSeconds());
  }
}
