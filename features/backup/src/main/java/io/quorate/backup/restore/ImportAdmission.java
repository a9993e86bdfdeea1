package io.quorate.backup.restore;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.backup.StoredBatch;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.environment.Backoff;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.paxos.DroppedProposals;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import java.io.IOException;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the metadata for an import. Its tombstones may be older than the purge horizon, although
 * other replicas lack them. So its tables purge nothing until the replicas have been compared.
 */
public final class ImportAdmission {
  private ImportAdmission() {}

  /** Returns the steps after which an import may begin. */
  public static Procedure admit(NodeCore node, SnapshotImport.Request request, Requester by) {
    if (request.onlyVerify()) {
      return NOTHING;
    }
    return steps()
        .<SortedSet<UUID>, IOException>ask(
            answer -> node.engine().snapshots().tablesOf(request, answer),
            FileFailure::describe,
            tables -> holdPurge(node, tables, by));
  }

  /**
   * Returns the steps that hold the purge for the undos that are still possible, and for a running
   * import. That may still bring a row which a client has deleted since it began.
   */
  public static Procedure beforeClosingRound(
      NodeCore node, DataParts data, Consumer<String> keepHorizon) {
    Set<UUID> tables = new TreeSet<>();
    boolean hasSnapshots = !node.engine().autoSnapshots().savedTables().isEmpty();
    RangePosition start = hasSnapshots ? RangePosition.startOf(Long.MIN_VALUE) : null;
    return addLateWrites(node, data.batches(), start, tables)
        .<Set<UUID>>receive(
            new DroppedProposals(data.replicas())::tablesForUndo,
            some -> steps().run(() -> tables.addAll(some)))
        .then(() -> holdPurgeForUndo(node, tables))
        .run(() -> {
          Restore restore = node.metadata().restore();
          if (restore != null && restore.isRunning()) {
            keepHorizon.accept("a restore is running");
          } else if (node.engine().snapshots().isImporting()) {
            keepHorizon.accept("an import is running");
          }
        });
  }

  /** Adds the tables to which an undo would send writes from the batch log. */
  private static Procedure addLateWrites(
      NodeCore node, BatchLog log, @Nullable RangePosition from, Set<UUID> tables) {
    if (from == null) {
      return NOTHING;
    }
    return steps()
        .<StoredBatch.Page, ReplicaRefusal>ask(
            answer -> StoredBatch.read(log, from, node.engine().autoSnapshots()::includes, answer),
            ReplicaRefusal::why,
            page -> {
              page.batches()
                  .forEach(batch -> batch.mutations().forEach(each -> tables.add(each.tableId())));
              return addLateWrites(node, log, page.next(), tables);
            });
  }

  /**
   * Keeps the tombstones of the tables into which an undo would bring writes from this node: the
   * rows of its auto snapshots, and the late writes in its batch log or its Paxos registers. Any
   * node may own these rows by then, and it would purge their deletions. The hold lasts for two
   * rounds, so each round renews it. This node cannot do that while it is absent, so it also leaves
   * the {@linkplain RepairRounds#undoKey key} of each name, which holds the table during an
   * absence.
   *
   * @param withLateWrites the ids that the tables had before the statement
   */
  private static Procedure holdPurgeForUndo(NodeCore node, Set<UUID> withLateWrites) {
    SortedSet<UUID> tables = new TreeSet<>();
    ClusterMetadata metadata = node.metadata();
    for (SavedTable saved : node.engine().autoSnapshots().savedTables()) {
      if (withLateWrites.contains(saved.id()) || !saved.files().isEmpty()) {
        String[] names = saved.name().split("\\.", 2);
        TableMetadata table = metadata.table(names[0], names[1]);
        if (table != null) {
          tables.add(table.id());
        }
        tables.add(RepairRounds.undoKey(saved.name()));
      }
    }
    return holdPurge(node, tables, Requester.NODE);
  }

  private static Procedure holdPurge(NodeCore node, SortedSet<UUID> tables, Requester by) {
    if (tables.isEmpty()) {
      return NOTHING;
    }
    Procedure record =
        node.propose(
            MetadataChange.requested(by, new MetadataChange.ExpectImport(tables)),
            outcome ->
                outcome instanceof ChangeOutcome.Invalid invalid
                    ? fail(invalid.message())
                    : node.settle());
    Restore restore = node.metadata().restore();
    // Like the other steps of a restore, this one waits for the ring. But the ring would refuse a
    // role again at each attempt.
    if (restore != null && restore.isRunning() && by.equals(Requester.NODE)) {
      return record.retry(Backoff.afterFailure(node.environment().random())::nextNanos, _ -> {});
    }
    return record.orElse(
        why -> fail("the metadata ring must record the import, and has failed: " + why));
  }
}
