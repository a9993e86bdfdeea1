package io.quorate.backup.restore;

import io.quorate.coordinator.replica.PurgeHorizon;
import io.quorate.feed.FeedUpkeep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.restore.RestoredTable;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.SavedSchema;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.snapshot.SnapshotImport.PurgedTombstones;
import io.quorate.sstable.snapshot.SnapshotManifest.Origin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tables that receive the rows of one import. Each restored row goes to a table from
 * here. So this class refuses {@link Exposures}, and never returns a table that was created after
 * that check. Used by the thread of the import.
 */
public final class ImportTargets implements SnapshotImport.Targets {
  private final NodeCore node;
  private final FeedUpkeep feed;
  private final RestoreSource source;
  private final boolean merges;
  private final Set<UUID> emptied;
  private final String role;
  private final boolean acceptsExposures;
  private final ClusterMetadata metadata;
  private final Map<UUID, SavedSchema> schemasByHost = new HashMap<>();
  private final Map<String, List<TokenRange>> ownedByKeyspace = new HashMap<>();
  private final Map<UUID, TableMetadata> targets = new ConcurrentSkipListMap<>();
  private final Set<UUID> gainingIndexes = new ConcurrentSkipListSet<>();
  private volatile boolean onlyVerifies;
  private volatile boolean isConfirmed;
  private volatile boolean willBeTruncated;
  private volatile @Nullable Removal removal;

  /**
   * @param merges true to accept that deleted rows come back
   * @param emptied the tables that the running restore has created or truncated. They count as
   *     empty even if they have the rows of an import that was interrupted
   * @param role the operator; empty if the node needs no login
   * @param acceptsExposures true to go on although a role will see more than before
   * @throws IOException if the rows must not be imported
   */
  ImportTargets(
      NodeCore node,
      FeedUpkeep feed,
      RestoreSource source,
      boolean merges,
      Set<UUID> emptied,
      String role,
      boolean acceptsExposures)
      throws IOException {
    this.feed = feed;
    this.node = node;
    this.emptied = emptied;
    this.source = source;
    this.merges = merges;
    this.role = role;
    this.acceptsExposures = acceptsExposures;
    this.metadata = node.metadata();
    check(source.schema());
  }

  private void check(SavedSchema saved) throws IOException {
    if (saved.version() > metadata.version()) {
      throw new IOException(
          "its rows have the formats of a later release than this cluster uses; upgrade all nodes,"
              + " and run 'nodetool upgrade finalize'");
    }
    String refusal = source.lackingPermission(role, metadata, saved);
    if (refusal == null && !acceptsExposures) {
      refusal = new Exposures(source, saved, metadata, metadata, metadata.roles(), false).refusal();
    }
    if (refusal != null) {
      throw new IOException(refusal);
    }
  }

  /** Names the removal that a restore undoes, and says whether it replaces the present rows. */
  ImportTargets ofRestore(@Nullable Removal undone, boolean replaces) {
    removal = undone;
    willBeTruncated = replaces;
    return this;
  }

  @Override
  public boolean willBeTruncated() {
    return willBeTruncated;
  }

  @Override
  public boolean gainsIndexes(UUID table) {
    return gainingIndexes.contains(table);
  }

  /** Returns the request that imports the rows of the source into these tables. */
  public SnapshotImport.Request request(boolean onlyVerify, boolean skipDamaged) {
    onlyVerifies = onlyVerify;
    LogHistory history = source.history();
    return new SnapshotImport.Request(
        source.folder(),
        source.backup(),
        source::usesFilesOf,
        this,
        onlyVerify,
        skipDamaged,
        history == null ? null : new ArchivedWrites(source, history, this));
  }

  @Override
  public SnapshotImport.Target of(Origin origin, String name) throws IOException {
    TableMetadata saved = schema(origin).table(name);
    if (saved == null) {
      throw new IOException(
          "the export of node " + origin.hostId() + " is missing the schema of " + name);
    }
    TableMetadata renamed = source.scope().renamed(saved);
    TableMetadata table = source.target(saved, metadata);
    if (table == null) {
      throw new IOException("table " + renamed + " is not here; create it first");
    }
    if (!onlyVerifies) {
      refuseFeed(table);
      targets.put(table.id(), table);
    }
    RestoredTable restored = new RestoredTable(renamed, table);
    List<String> conflicts = restored.conflicts();
    if (!conflicts.isEmpty()) {
      throw new IOException(String.join("; ", conflicts));
    }
    if (!table.indexes().containsAll(renamed.indexes())
        || renamed.views().stream().anyMatch(view -> table.view(view.name()) == null)) {
      gainingIndexes.add(table.id());
    }
    List<String> omissions = new ArrayList<>(restored.omissions());
    if (saved.id().equals(table.id()) && metadata.truncatedAt(table) <= origin.epoch()) {
      omissions.add("later updates and deletions stay: to undo them, restore again with --replace");
    }
    // The table has kept its tombstones since the removal.
    Removal undone = removal;
    boolean isHeld = undone != null && !source.scope().renames();
    if (undone != null
        && isHeld
        && wasTruncatedAfter(undone, table)
        && !emptied.contains(table.id())) {
      omissions.add(
          table
              + " was truncated again: restore its later auto snapshots too, which have the writes and deletions in between");
    }
    // A conversion would discard the values of dropped columns, which have an undo of their own.
    return new SnapshotImport.Target(
        table.id(),
        source.folder().local() != null && restored.hasSameIds() ? null : restored.mapping(),
        omissions,
        ownedByKeyspace.computeIfAbsent(
            table.keyspace(),
            keyspace -> metadata.placement().ownedTokens(node.hostId(), keyspace)),
        merges || isHeld ? PurgedTombstones.IGNORED : purged(table));
  }

  private boolean wasTruncatedAfter(Removal undone, TableMetadata table) {
    return metadata.retired().removals().tailMap(undone.epoch() + 1).values().stream()
        .anyMatch(later -> later.keepsRows() && later.subject().equals(table.toString()));
  }

  private void refuseFeed(TableMetadata table) throws IOException {
    if (node.metadata().feeds().has(table.id())) {
      throw new IOException(
          ("the change feed of %1$s would miss the imported rows. Use 'nodetool restore', or first"
                  + " run ALTER TABLE %1$s WITH cdc = false")
              .formatted(table));
    }
  }

  @Override
  public void confirm() throws IOException {
    for (TableMetadata table : targets.values()) {
      refuseFeed(table);
    }
    if (!targets.isEmpty()) {
      feed.beginImport();
      isConfirmed = true;
    }
  }

  /** Ends the import. A table may have got a change feed just while it got its rows. */
  void end() {
    if (isConfirmed) {
      feed.endImport(targets.keySet().stream().anyMatch(node.metadata().feeds()::has));
    }
  }

  private SavedSchema schema(Origin origin) throws IOException {
    SavedSchema schema = schemasByHost.get(origin.hostId());
    if (schema == null) {
      schema = source.schemaOf(origin);
      if (schema.version() != source.schema().version()
          || !schema.keyspaces().equals(source.schema().keyspaces())) {
        check(schema); // a later export may have other tables, columns or masks
      }
      schemasByHost.put(origin.hostId(), schema);
    }
    return schema;
  }

  private PurgedTombstones purged(TableMetadata table) {
    return (origin, files, isEmpty) ->
        PurgeHorizon.purgedSinceSnapshot(
            node.metadata(),
            table,
            origin,
            files,
            isEmpty || emptied.contains(table.id()),
            node.checkedClock().wallSeconds());
  }
}
