package io.quorate.backup.restore;

import io.quorate.backup.BackupFolder;
import io.quorate.environment.Callback;
import io.quorate.environment.FileFailure;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.Procedure;
import io.quorate.feed.FeedFeature;
import io.quorate.feed.FeedUpkeep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.node.NodeParts;
import io.quorate.node.config.BackupConfig;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.SavedSchema;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Reads backups, and imports their rows into this node. Restores and {@code nodetool import} share
 * these steps. Safe for concurrent use.
 */
public final class LocalImports {
  private final NodeCore node;
  private final ObjectStore store;
  private final FeedUpkeep feed;
  private final Runnable rowsImported;

  /** Reads manifests and logs. A slow store must not hold up the shared pool. */
  private final Executor reader;

  /** Work that reads from the store. It may refuse by an {@link IllegalArgumentException}. */
  public interface Reading<T> {
    T from(Exports folder) throws IOException;
  }

  LocalImports(NodeParts core, ObjectStore store, Runnable rowsImported) {
    this.feed = FeedFeature.of(core).upkeep();
    this.node = core.core();
    this.store = store;
    this.rowsImported = rowsImported;
    this.reader = node.environment().background().serial("restore");
  }

  /** Returns the thread for requests to the store. */
  public Executor reader() {
    return reader;
  }

  /** Returns the name of a snapshot or of a folder, if it is valid. */
  public static String checkedName(String name) {
    if (!name.matches("[A-Za-z0-9_-][A-Za-z0-9_.-]{0,99}")) {
      throw new IllegalArgumentException("a name has 1 to 100 letters, digits, '_', '-' and '.'");
    }
    return name;
  }

  /**
   * Resolves a directory of exports. An operator must not be able to leave the configured one,
   * neither by {@code ..} nor by a link. Blocks.
   *
   * @param given relative to the configured directory
   * @throws IllegalArgumentException with a message for the operator
   */
  public Exports folder(String given) {
    BackupConfig config = node.config().backups();
    if (config.bucket() != null) {
      return new BackupFolder(store, given.isEmpty() ? "" : checkedName(given)).exports();
    }
    Path root = config.directory();
    try {
      Path directory = node.environment().files().realPath(root.resolve(given));
      Path realRoot = node.environment().files().realPath(root);
      if (directory.startsWith(realRoot)) {
        return new BackupFolder(store, realRoot.relativize(directory).toString()).exports();
      }
    } catch (IOException | InvalidPathException e) {
      throw new IllegalArgumentException("'directory' cannot be used: " + e.getMessage(), e);
    }
    throw new IllegalArgumentException(
        given + " is not below " + root + ", this node's backup_directory (see quorate.yaml)");
  }

  /** Reads from the directory of a restore in the background, and goes on with the result. */
  <T> Procedure read(RestoreRequest request, Reading<T> reading, Function<T, Procedure> next) {
    return Procedure.steps()
        .<T, String>ask(answer -> readLater(request, reading, answer), why -> why, next);
  }

  private <T> void readLater(
      RestoreRequest request, Reading<T> reading, Callback<T, String> answer) {
    reader.execute(() -> {
      try {
        Exports place =
            request.isOfAutoSnapshot()
                ? node.engine().autoSnapshots().asExports()
                : folder(request.directory());
        answer.succeeded(reading.from(place));
      } catch (IOException e) {
        answer.failed(FileFailure.describe(e));
      } catch (IllegalArgumentException refused) {
        answer.failed(String.valueOf(refused.getMessage()));
      }
    });
  }

  /**
   * Returns whether this node needs no other export than its own. That takes all tokens that it
   * owns now, and the same replicas as before. With fewer replicas, it might be the only one left
   * of a write that it has missed. Blocks.
   */
  public boolean needsOnlyOwn(List<SnapshotManifest> exports, RestoreScope scope)
      throws IOException {
    ClusterMetadata metadata = node.metadata();
    SnapshotManifest own =
        exports.stream()
            .filter(export -> export.origin().hostId().equals(node.hostId()))
            .findAny()
            .orElse(null);
    if (own == null || !metadata.placement().readingNodes().containsAll(own.origin().hosts())) {
      return false;
    }
    Map<String, List<TokenRange>> saved = new TreeMap<>();
    own.tables().forEach(table -> saved.putIfAbsent(table.name().split("\\.")[0], table.owned()));
    for (KeyspaceMetadata before :
        SavedSchema.read(own.origin(), scope.keyspace(), scope.table()).keyspaces().values()) {
      KeyspaceMetadata now = metadata.keyspace(scope.renamed(before).name());
      List<TokenRange> owned = saved.get(before.name());
      if (now != null
          && owned != null
          && !(now.replication().equals(before.replication())
              && metadata.placement().readTokens(node.hostId(), now.name()).stream()
                  .allMatch(range -> TokenRange.allContain(owned, range.first(), range.last())))) {
        return false;
      }
    }
    return true;
  }

  /** Returns the tables of a new import. {@link ImportTargets} explains the parameters. Blocks. */
  public ImportTargets targets(
      RestoreSource source, boolean merges, Set<UUID> emptied, String role, boolean isConfirmed)
      throws IOException {
    return new ImportTargets(node, feed, source, merges, emptied, role, isConfirmed);
  }

  /** Begins an import, after its {@link ImportAdmission}. */
  public StorageTask begin(
      SnapshotImport.Request request, Callback<SnapshotImport.Imported, IOException> answer) {
    // Even after a failure, some tables may have got their rows.
    return node.engine().snapshots().importFrom(request, answer.runningFirst(() -> ended(request)));
  }

  private void ended(SnapshotImport.Request request) {
    rowsImported();
    if (request.targets() instanceof ImportTargets targets) {
      targets.end();
    }
  }

  /** Records that the other replicas may lack rows that were imported here. */
  public void rowsImported() {
    rowsImported.run();
  }
}
