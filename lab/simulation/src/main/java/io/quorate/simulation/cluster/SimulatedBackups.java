package io.quorate.simulation.cluster;

import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.admin.api.SnapshotAnswers.BackupNode;
import io.quorate.backup.BackupCommands;
import io.quorate.backup.BackupFolder;
import io.quorate.backup.feature.BackupFeature;
import io.quorate.environment.Bucket;
import io.quorate.environment.Callback;
import io.quorate.environment.Crc32c;
import io.quorate.environment.Done;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.simulated.SimulatedBucket;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.node.RunningNode;
import io.quorate.node.config.BackupConfig;
import io.quorate.simulation.model.History;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The commands for the backups of a cluster, their simulated bucket, and a table to back up. */
public class SimulatedBackups {
  public static final String KEYSPACE = "ks";
  public static final Bucket ADDRESS = new Bucket("backups", "", null, null, null);

  public final SimulatedWorld world;
  public final SimulatedCluster cluster;
  public final SimulatedBucket bucket;
  public final SmallRows table;

  public SimulatedBackups(SimulatedCluster cluster) {
    this.cluster = cluster;
    world = cluster.world();
    bucket = world.bucket(ADDRESS.name());
    table = new SmallRows(cluster, new UUID(1, 1), KEYSPACE, "t", TableOptions.DEFAULT);
  }

  public static BackupConfig config(long bytesPerSecond) {
    return new BackupConfig(Path.of("/backups"), ADDRESS, bytesPerSecond);
  }

  /** Gives a command to a node that serves, and does not wait. */
  protected static void give(
      SimulatedCluster cluster, SimulatedHost via, Consumer<BackupCommands> command) {
    BackupCommands control = commands(cluster.node(via));
    cluster.execute(via, () -> command.accept(control));
  }

  protected static BackupCommands commands(RunningNode node) {
    return BackupFeature.of(node.parts()).backup().control().commands(Requester.NODE);
  }

  public static Exports exports(RunningNode node) {
    return new BackupFolder(BackupFeature.of(node.parts()).backup().store(), "").exports();
  }

  /** Asks a node for a backup of all keyspaces, and ignores the answer. */
  public static void request(SimulatedCluster cluster, SimulatedHost via, String name) {
    give(cluster, via, control -> control.begin(ofAll(name), Callback.ended(() -> {})));
  }

  private static BackupRequest ofAll(String name) {
    return new BackupRequest(name, "", "", false, false);
  }

  public void change(MetadataChange change) {
    new Registers(cluster, new History()).change(change);
  }

  public List<SimulatedHost> serving() {
    return cluster.serving();
  }

  /** Returns the newest state that a node has. */
  public BackupState state() {
    return cluster.metadata().backups();
  }

  public void await(BooleanSupplier condition) {
    if (!world.runUntil(condition, TimeUnit.MINUTES.toNanos(15))) {
      throw new IllegalStateException("seed " + world.seed() + ": waited in vain, with " + state());
    }
  }

  public void awaitIdle() {
    await(() -> state().running() == null && state().sweepEpoch() == 0);
  }

  /** Runs a command at a node. Returns the reason of its failure; empty if it has succeeded. */
  public String command(
      SimulatedHost via, BiConsumer<BackupCommands, Callback<Done, String>> command) {
    List<String> answers = new ArrayList<>();
    give(
        cluster,
        via,
        control -> command.accept(control, Callback.of(_ -> answers.add(""), answers::add)));
    await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  public void begin(SimulatedHost via, String name) {
    String refusal = command(via, (control, answer) -> control.begin(ofAll(name), answer));
    if (!refusal.isEmpty()) {
      throw new IllegalStateException(refusal);
    }
  }

  /** Makes a backup. Returns the reason of its failure; empty if it is complete. */
  public String backUp(SimulatedHost via, String name) {
    begin(via, name);
    await(() -> state().running() == null);
    BackupState.Failure failure = state().failure();
    return failure == null ? "" : failure.why();
  }

  /** Returns the store as a stranger sees it, without the keys of a node. */
  public ObjectStore store() {
    return bucket.open(ADDRESS);
  }

  /** Returns the names of the backups that have a manifest in the store. */
  public List<String> sealed() {
    return bucket.keys().stream()
        .filter(key -> key.endsWith(".json"))
        .map(key -> key.replaceFirst("@.*", ""))
        .toList();
  }

  /**
   * Reads a backup as a restore does.
   *
   * @return the keys of its objects
   * @throws IOException if one of them is missing or damaged
   */
  public Set<String> objectsOf(String name) throws IOException {
    BackupFolder folder = new BackupFolder(store(), "");
    BackupManifest manifest = folder.manifest(name);
    List<SnapshotManifest> exports = folder.exports().named(name);
    if (manifest == null
        || manifest.nodes().stream().filter(BackupNode::backedUp).count() != exports.size()) {
      throw new IOException("a manifest is missing");
    }
    Set<String> keys = new TreeSet<>(Set.of(name + "@" + manifest.number() + ".json"));
    for (SnapshotManifest export : exports) {
      UUID host = export.origin().hostId();
      String key = folder.exports().manifestKey(host, export.name());
      keys.addAll(List.of(key, key.replace("MANIFEST", "schema.cql")));
      for (SavedTable saved : export.tables()) {
        for (DataFile file : saved.files()) {
          String fileKey = folder.exports().fileKey(host, saved, file);
          if (Crc32c.of(store().get(fileKey)) != file.crc()) {
            throw new IOException(fileKey + " is damaged");
          }
          keys.add(fileKey);
        }
      }
    }
    return keys;
  }

  /** Empties the table, restores a backup at all nodes, and returns the keys that no node has. */
  public List<Integer> missingAfterRestore(String name, Collection<Integer> keys) {
    change(new MetadataChange.TruncateTable(table.table().publicId()));
    world.runFor(TimeUnit.SECONDS.toNanos(1));
    for (SimulatedHost host : serving()) {
      RunningNode node = cluster.node(host);
      SnapshotImport.Target target =
          new SnapshotImport.Target(
              table.table().id(),
              node.coordinator().metadata().placement().ownedTokens(node.core().hostId(), KEYSPACE),
              SnapshotImport.PurgedTombstones.IGNORED);
      Exports exports = exports(node);
      List<Object> results = new ArrayList<>();
      node.engine()
          .snapshots()
          .importFrom(
              new SnapshotImport.Request(exports, name, "ks.t"::equals, (origin, any) -> target),
              Callback.of(results::add, results::add));
      await(() -> !results.isEmpty());
      if (results.getFirst() instanceof IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
    return keys.stream().filter(key -> !table.stored(key).containsValue(1L)).toList();
  }
}
