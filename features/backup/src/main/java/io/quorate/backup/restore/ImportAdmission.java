package io.quorate.backup.restore;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.Backoff;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.roles.Requester;
import io.quorate.node.core.NodeCore;
import io.quorate.sstable.snapshot.SnapshotImport;
import java.io.IOException;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.Consumer;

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

  /** Holds the purge for a running import. It may bring a row that was deleted since it began. */
  public static Procedure beforeClosingRound(NodeCore node, Consumer<String> keepHorizon) {
    Restore restore = node.metadata().restore();
    if (restore != null && restore.isRunning()) {
      keepHorizon.accept("a restore is running");
    } else if (node.engine().snapshots().isImporting()) {
      keepHorizon.accept("an import is running");
    }
    return NOTHING;
  }

  static Procedure holdPurge(NodeCore node, SortedSet<UUID> tables, Requester by) {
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
