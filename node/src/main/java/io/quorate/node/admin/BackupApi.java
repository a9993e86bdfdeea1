package io.quorate.node.admin;

import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.api.ClusterAnswers.Epochs;
import io.quorate.node.api.SnapshotAnswers.FoundBackup;
import io.quorate.node.backup.BackupFolder;
import io.quorate.node.backup.SavedSchema;
import io.quorate.node.core.NodeCore;
import io.quorate.node.restore.LocalImports;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The requests of the restore drill, and of a {@code nodetool} that drives a restore by itself.
 *
 * <pre>
 *   GET  /v1/epoch                                 the current epoch, by a linearizable read
 *   GET  /v1/backup?name=&amp;directory=               the exports that this node finds
 * </pre>
 */
final class BackupApi {

  private final NodeCore node;
  private final LocalImports imports;
  private final SnapshotApi snapshots;

  /** Reads manifests. A slow store must not hold up the shared pool. */
  private final Executor thread;

  BackupApi(Environment environment, NodeCore node, LocalImports imports, SnapshotApi snapshots) {

    this.node = node;
    this.imports = imports;
    this.snapshots = snapshots;

    this.thread = environment.background().serial("backups");
  }

  void addTo(AdminServer server) {
    server.get("/v1/epoch", (request, reply) -> snapshots.caughtUp(reply, () -> epoch(reply)));

    server.get("/v1/backup", this::describe);
  }

  private void epoch(Consumer<Reply> reply) {
    ClusterMetadata metadata = node.metadata();
    reply.accept(
        Reply.json(new Epochs(metadata.epoch(), metadata.ownershipEpoch(), metadata.isChanging())));
  }

  /** Works on the exports of a backup, on a background thread. */
  private interface ExportsWork {
    void run(Exports directory, List<SnapshotManifest> exports) throws IOException;
  }

  private void withExports(Request request, Consumer<Reply> reply, ExportsWork work) {
    String name = SnapshotApi.name(request);
    inBackground(request, reply, directory -> work.run(directory, directory.named(name)));
  }

  private interface StoreWork {
    void run(Exports directory) throws IOException;
  }

  private void inBackground(Request request, Consumer<Reply> reply, StoreWork work) {
    snapshots.inDirectory(
        request,
        reply,
        directory ->
            thread.execute(() -> {
              try {
                work.run(directory);
              } catch (IOException e) {
                reply.accept(Reply.error(500, FileFailure.describe(e)));
              }
            }));
  }

  /** Returns the exports with a name, and the manifest if there is one. */
  private void describe(Request request, Consumer<Reply> reply) {
    withExports(
        request,
        reply,
        (directory, exports) -> reply.accept(Reply.json(describe(request, directory, exports))));
  }

  private FoundBackup describe(Request request, Exports directory, List<SnapshotManifest> exports)
      throws IOException {
    Collection<KeyspaceMetadata> keyspaces =
        exports.isEmpty()
            ? List.of()
            : SavedSchema.read(
                    exports.getFirst().origin(),
                    request.parameter("keyspace"),
                    request.parameter("table"))
                .keyspaces()
                .values();
    return new FoundBackup(
        directory.toString(),
        new BackupFolder(directory.store(), directory.folder()).manifest(SnapshotApi.name(request)),
        exports.stream().map(export -> export.origin().hostId()).toList(),
        keyspaces.stream().map(KeyspaceMetadata::name).toList(),
        keyspaces.stream().mapToInt(keyspace -> keyspace.tables().size()).sum(),
        exports.stream().anyMatch(imports::hasOwnedTokens));
  }
}
