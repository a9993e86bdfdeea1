package io.quorate.backup;

import io.quorate.environment.DirectoryStore;
import io.quorate.environment.Endpoint;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType;
import io.quorate.sstable.commitlog.ArchivePart;
import io.quorate.sstable.snapshot.RemovedWrites;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A store in memory, and the metadata of three nodes that all have the rows of {@code shop.orders}.
 */
public final class BackupFixture {
  public static final UUID A = new UUID(0, 1);
  public static final UUID B = new UUID(0, 2);
  public static final UUID C = new UUID(0, 3);
  public static final TableMetadata ORDERS =
      new TableMetadata(
          new UUID(1, 1),
          "shop",
          "orders",
          List.of(
              new ColumnMetadata(
                  "k", CqlType.Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0)),
          List.of(),
          1,
          TableOptions.DEFAULT);
  public static final ClusterMetadata METADATA =
      cluster(new Replication.Simple(3), "dc", "dc", "dc");

  private final Randomness random = new Random(1)::nextLong;
  public final ObjectStore store =
      new DirectoryStore(new SimulatedFileSystem(random, "host"), random, Path.of("/backups"));
  public final BackupFolder folder = new BackupFolder(store, "");
  final ArchivedLogs logs = new ArchivedLogs(folder.exports());

  /** Returns a cluster with one node for each name of a data centre. */
  public static ClusterMetadata cluster(Replication replication, String... datacenters) {
    List<MetadataChange> changes = new ArrayList<>();
    for (int i = 1; i <= datacenters.length; i++) {
      Endpoint address = new Endpoint("10.0.0." + i, 7000);
      changes.add(
          new MetadataChange.RegisterNode(
              new NodeInfo(
                  new UUID(0, i),
                  address,
                  address,
                  datacenters[i - 1],
                  "rack",
                  "",
                  List.of(100L * i))));
    }
    changes.add(
        new MetadataChange.CreateKeyspace(new KeyspaceMetadata("shop", replication, true), false));
    changes.add(new MetadataChange.CreateTable(ORDERS, false));
    ClusterMetadata metadata = ClusterMetadata.EMPTY;
    for (MetadataChange change : changes) {
      metadata = ((ChangeOutcome.Applied) MetadataRules.apply(metadata, change)).metadata();
    }
    return metadata;
  }

  public static SnapshotManifest snapshot(UUID host, long beganMillis, List<SavedTable> tables) {
    SnapshotManifest.Origin origin =
        new SnapshotManifest.Origin(
            host,
            "test",
            METADATA.epoch(),
            List.of(),
            List.of(A, B, C),
            SnapshotManifest.Schema.NONE);
    return new SnapshotManifest(
        "daily", "", beganMillis, beganMillis, 0, origin, tables, RemovedWrites.NONE);
  }

  /** Stores a part of a node's log. Its entries have the time of its end. */
  public void archive(UUID host, long fromMicros, long untilMicros, Consumer<ArchivePart> entries)
      throws IOException {
    ArchivePart part = new ArchivePart(fromMicros, METADATA.epoch());
    part.advanceTo(untilMicros, METADATA.epoch());
    entries.accept(part);
    logs.store(host, part, null);
  }

  public void archive(UUID host, long fromMicros, long untilMicros) throws IOException {
    archive(host, fromMicros, untilMicros, _ -> {});
  }

  public void stepBack(UUID host, long epoch, long micros) throws IOException {
    logs.stepBack(host, epoch, micros);
  }

  public List<String> keys() throws IOException {
    return store.list("").stream().map(ObjectStore.Entry::key).toList();
  }
}
