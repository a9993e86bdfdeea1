package io.quorate.backup.undo;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Backoff;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RemovalManifests;
import io.quorate.node.core.SavedSchema;
import io.quorate.node.repair.RefillFetch;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.RetainedFiles;
import io.quorate.sstable.snapshot.SnapshotImport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Gives the rows of retired tables to a restore that merges them into other tables. Each node
 * imports its own files, usually as links. If the two tables have different replicas, it also
 * fetches the rows of the old replicas that are no new ones.
 *
 * <p>Example: A, B and C store {@code x}, and C misses a write at QUORUM. The keyspace is dropped,
 * and created again with C as the only replica of {@code x}. C imports the old value, and fetches
 * the new one from A and B.
 */
public record RetiredRows(Arrival arrival, RangeFetch.Services fetches) {
  private static final int MAX_ATTEMPTS = 10;

  private NodeCore node() {
    return arrival.node();
  }

  /**
   * Flushes the tables of a removal, and gives their files. The caller releases them.
   *
   * @param withRows false for a step that needs only the schema
   */
  public Procedure retain(Removal removal, boolean withRows, Consumer<RetainedFiles> files) {
    List<UUID> ids =
        removal.tables().stream()
            .filter(_ -> withRows && removal.keepsRows())
            .map(table -> table.id())
            .toList();
    return steps()
        .forEach(ids, id -> steps().io(done -> node().engine().flush(id, done)))
        .await(done ->
            node()
                .engine()
                .retain(
                    ids,
                    retained -> {
                      files.accept(retained);
                      done.run();
                    }));
  }

  /** Returns a removal as the source of a restore. It takes time for a large schema. */
  public Exports asExports(Removal removal, RetainedFiles files) {
    SavedSchema schema =
        new SavedSchema(
            node().metadata().version(),
            new TreeMap<>(Map.of(removal.schema().name(), removal.schema())),
            null,
            removal.grants(),
            List.of());
    List<TokenRange> owned =
        node().metadata().placement().readTokens(node().hostId(), removal.home());
    return files.asExports(RemovalManifests.of(node(), removal, schema.encode(), owned, files::of));
  }

  /**
   * Fetches the rows of a retired table that no replica of its target has imported.
   *
   * @param leftOut the nodes that a partial restore does without
   */
  public Procedure fetch(
      Removal removal, UUID retired, SnapshotImport.Target target, Set<UUID> leftOut) {
    ClusterMetadata metadata = node().metadata();
    if (!removal.keepsRows() || metadata.table(target.id()) == null) {
      return removal.keepsRows() ? fail("a table was dropped during the restore") : NOTHING;
    }
    String keyspace = Objects.requireNonNull(metadata.table(target.id())).keyspace();
    Backoff backoff = Backoff.ofBackgroundWork(node().environment().random());
    List<RefillFetch> all = new ArrayList<>();
    for (TokenRange owned : target.owned()) {
      for (TokenRange range : metadata.placement().ranges(owned)) {
        List<NodeInfo> sources = new ArrayList<>(metadata.replicas(removal.home(), range.first()));
        sources.removeAll(metadata.replicas(keyspace, range.first()));
        sources.removeIf(source -> leftOut.contains(source.hostId()));
        sources.forEach(source -> all.add(new RefillFetch(source, List.of(retired), range, false)));
      }
    }
    return steps()
        .forEach(
            all,
            each ->
                each.into(fetches, rows -> rows.into(target.id(), target.columns()))
                    .attempt(MAX_ATTEMPTS, backoff::nextNanos))
        .orElse(why -> fail("cannot fetch rows from " + why));
  }
}
