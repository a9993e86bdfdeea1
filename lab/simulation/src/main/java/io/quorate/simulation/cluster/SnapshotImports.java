package io.quorate.simulation.cluster;

import io.quorate.backup.feature.BackupFeature;
import io.quorate.backup.restore.ImportAdmission;
import io.quorate.coordinator.replica.PurgeHorizon;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.environment.Callback;
import io.quorate.environment.Procedure;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Imports snapshots into a table of {@link SmallRows}, each at a single node. */
public final class SnapshotImports {
  /** The beginning of the names of its snapshots. */
  public static final String PREFIX = "to-import-";

  private static final Path DIRECTORY = Path.of("/backups");
  private static final UUID OTHER_TABLE = new UUID(0x64656C65746564L, 2);

  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final Story story;
  private final String keyspace;
  private final UUID tableId;
  private final SmallRows otherRows;
  private final List<Integer> otherKeys = new ArrayList<>();
  private int snapshots;
  private boolean isEnded;

  public SnapshotImports(SimulatedCluster cluster, String keyspace, UUID tableId) {
    this.keyspace = keyspace;
    this.tableId = tableId;
    this.cluster = cluster;
    this.world = cluster.world();
    this.story = cluster.story();
    this.otherRows =
        new SmallRows(cluster, OTHER_TABLE, keyspace, "other_rows", TableOptions.DEFAULT);
  }

  public TableMetadata otherTable() {
    return otherRows.table();
  }

  /** The keys of the rows of the other table. */
  public List<Integer> otherKeys() {
    return otherKeys;
  }

  /** Begins no further imports. */
  public void end() {
    isEnded = true;
  }

  /** Mostly imports a snapshot of the same table. It has rows that were deleted since. */
  public void importAt(SimulatedHost host, Randomness random) {
    if (!cluster.serving().contains(host)) {
      return;
    }
    if (random.nextInt(3) == 0) {
      importOtherRows(host);
    } else {
      export(host, tableId, random.nextInt(random.nextInt(2) == 0 ? 4_000 : 80_000));
    }
  }

  /** Imports rows of another table, with keys that no client uses. The other replicas lack them. */
  private void importOtherRows(SimulatedHost host) {
    int key = -1 - otherKeys.size();
    otherKeys.add(key);
    long micros = TimeUnit.SECONDS.toMicros(cluster.wallSeconds(host));
    otherRows.write(
        host, key, 1, micros, ConsistencyLevel.QUORUM, any -> export(host, OTHER_TABLE, 0));
  }

  private void export(SimulatedHost host, UUID table, int importAfterMillis) {
    if (!cluster.serves(host)) {
      return;
    }
    RunningNode node = cluster.node(host);
    UUID hostId = node.coordinator().localHostId();
    ClusterMetadata metadata = node.coordinator().metadata();
    String name = PREFIX + snapshots++;
    Snapshots.Request request =
        new Snapshots.Request(
            name,
            "",
            0,
            0,
            new SnapshotManifest.Origin(
                hostId,
                "simulated",
                metadata.epoch(),
                List.of(),
                metadata.nodes().stream().map(NodeInfo::hostId).toList(),
                SnapshotManifest.Schema.NONE),
            Map.of(
                table,
                new Snapshots.Named("rows", metadata.placement().readTokens(hostId, keyspace))));
    Runnable exported =
        () ->
            world.after(
                TimeUnit.MILLISECONDS.toNanos(importAfterMillis),
                () -> load(host, name, table.equals(OTHER_TABLE)));
    Snapshots store = node.engine().snapshots();
    store.create(
        request,
        then(
            host,
            () ->
                store.export(
                    name,
                    Exports.inDirectory(cluster.environment(host), DIRECTORY),
                    null,
                    then(host, exported))));
  }

  private void load(SimulatedHost host, String name, boolean merges) {
    if (isEnded || !cluster.serves(host)) {
      return;
    }
    RunningNode node = cluster.node(host);
    Coordinator coordinator = node.coordinator();
    TableMetadata table = coordinator.metadata().table(tableId);
    if (table == null) {
      return;
    }
    SnapshotImport.Target target =
        new SnapshotImport.Target(
            table.id(),
            coordinator
                .metadata()
                .placement()
                .ownedTokens(coordinator.localHostId(), table.keyspace()),
            merges
                ? SnapshotImport.PurgedTombstones.IGNORED
                : (origin, files, isEmpty) ->
                    PurgeHorizon.purgedSinceSnapshot(
                        coordinator.metadata(),
                        table,
                        origin,
                        files,
                        isEmpty,
                        cluster.wallSeconds(host)));
    Runnable imported =
        () -> {
          BackupFeature.of(node.parts()).restore().imports().rowsImported();
          story.count("imports");
          story.tell(host.name() + " has imported " + name + (merges ? " of another table" : ""));
        };
    Snapshots store = node.engine().snapshots();
    SnapshotImport.Request request =
        new SnapshotImport.Request(
            Exports.inDirectory(cluster.environment(host), DIRECTORY),
            name,
            any -> true,
            (origin, any) -> target);
    Procedure steps =
        ImportAdmission.admit(node.core(), request, Requester.NODE)
            .run(() -> store.importFrom(request, then(host, imported)))
            .ifFailed(why -> story.tell(host.name() + " imports nothing: " + why));
    node.core().shard().execute(() -> node.core().worker().start(steps));
  }

  private <T> Callback<T, IOException> then(SimulatedHost host, Runnable next) {
    return Callback.of(
        result -> next.run(),
        failure -> story.tell(host.name() + " imports nothing: " + failure.getMessage()));
  }
}
