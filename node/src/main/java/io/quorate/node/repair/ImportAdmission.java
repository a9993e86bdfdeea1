package io.quorate.node.repair;

import static io.quorate.node.core.Procedure.NOTHING;
import static io.quorate.node.core.Procedure.fail;
import static io.quorate.node.core.Procedure.steps;

import io.quorate.environment.FileFailure;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Procedure;
import io.quorate.sstable.snapshot.SnapshotImport;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;

/**
 * Raises the lifetime limits of tables before an import. Imported values pass no coordinator, which
 * does this for the writes of clients.
 */
public final class ImportAdmission {
  private ImportAdmission() {}

  /** Returns the steps after which an import may begin. */
  public static Procedure admit(NodeCore node, SnapshotImport.Request request) {
    if (request.onlyVerify()
        || node.metadata().keyspaces().stream().allMatch(each -> each.lifetimeLimits().isEmpty())) {
      return NOTHING;
    }
    return steps()
        .<Map<UUID, Long>, IOException>ask(
            answer -> node.engine().snapshots().lifetimesOf(request, answer),
            FileFailure::describe,
            lifetimes ->
                steps()
                    .forEach(
                        lifetimes.entrySet(), each -> raise(node, each.getKey(), each.getValue())));
  }

  private static Procedure raise(NodeCore node, UUID tableId, long seconds) {
    TableMetadata table = node.metadata().table(tableId);
    if (table == null || seconds <= node.metadata().lifetimeLimitSeconds(table)) {
      return NOTHING;
    }
    return node.propose(new MetadataChange.RaiseLifetimeLimit(tableId, seconds), _ -> NOTHING)
        .orElse(why ->
            fail(
                "the metadata ring must record how long the imported values of "
                    + table
                    + " live, and has failed: "
                    + why));
  }
}
