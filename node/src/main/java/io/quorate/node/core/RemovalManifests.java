package io.quorate.node.core;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.retired.Removal;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.RemovedWrites;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.Origin;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import io.quorate.sstable.snapshot.SnapshotManifest.Schema;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Describes each {@link Removal} as a snapshot of this node, for lists and for imports. */
public final class RemovalManifests {
  private RemovalManifests() {}

  /** Gives all auto snapshots without their schema, oldest first, on a background thread. */
  public static void list(NodeCore node, Consumer<List<SnapshotManifest>> answer) {
    node.engine()
        .autoSnapshots()
        .list(ofOldRelease -> {
          Stream<SnapshotManifest> retired =
              node.metadata().retired().all().stream()
                  .map(each -> of(node, each, Schema.NONE, List.of(), node.engine()::filesOf));
          answer.accept(Stream.concat(ofOldRelease.stream(), retired).toList());
        });
  }

  /**
   * @param owned the tokens for which this node has the rows
   * @param files gives the files of a retired table
   */
  public static SnapshotManifest of(
      NodeCore node,
      Removal removal,
      Schema schema,
      List<TokenRange> owned,
      Function<UUID, List<DataFile>> files) {
    ClusterMetadata metadata = node.metadata();
    List<UUID> hosts = metadata.nodes().stream().map(each -> each.hostId()).toList();
    long millis = 1_000 * removal.seconds();
    return new SnapshotManifest(
        removal.name(),
        removal.subject(),
        millis,
        millis,
        millis + node.config().storage().autoSnapshotMillis(),
        new Origin(
            node.hostId(),
            node.config().clusterName(),
            removal.epoch() - 1,
            List.of(),
            hosts,
            schema),
        removal.tables().stream()
            .map(table ->
                new SavedTable(
                    table.id(),
                    table.toString(),
                    removal.keepsRows() ? files.apply(table.id()) : List.of(),
                    owned))
            .toList(),
        RemovedWrites.NONE);
  }
}
