package io.quorate.node.admin;

import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.ObjectStore;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.KeyspaceMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.Replication;
import io.quorate.metadata.SchemaRestore;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.api.ClusterAnswers.Epochs;
import io.quorate.node.api.Json;
import io.quorate.node.api.SnapshotAnswers.BackupManifest;
import io.quorate.node.api.SnapshotAnswers.BackupNode;
import io.quorate.node.api.SnapshotAnswers.Backups;
import io.quorate.node.api.SnapshotAnswers.FoundBackup;
import io.quorate.node.api.SnapshotAnswers.ListedBackup;
import io.quorate.node.backup.SavedSchema;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.node.monitor.BackupTimes;
import io.quorate.sstable.maintenance.Exports;
import io.quorate.sstable.maintenance.SnapshotManifest;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests of {@code nodetool backup} and {@code restore} to each node of a cluster. A backup
 * consists of snapshots of all nodes at the same metadata epoch, their exports, and a manifest that
 * lists the nodes.
 *
 * <pre>
 *   GET  /v1/epoch                                 the current epoch, by a linearizable read
 *   GET  /v1/backups?directory=                    all backups that this node finds
 *   GET  /v1/backup?name=&amp;directory=               the exports that this node finds
 *   POST /v1/backup?name=&amp;directory=&amp;absent=       writes the manifest, DIRECTORY/NAME.json
 *   POST /v1/backup/schema?name=&amp;directory=        creates the missing parts of its schema;
 *        &amp;keyspace=&amp;table=&amp;alter=                  with alter=true also columns and indexes
 *   POST /v1/backup/drilled?name=                  records that the backup could be restored
 * </pre>
 */
final class BackupApi {
  private final Environment environment;
  private final AdministeredNode node;
  private final SnapshotApi snapshots;
  private final BackupTimes times;

  /** Reads manifests. A slow store must not hold up the shared pool. */
  private final Executor thread;

  BackupApi(
      Environment environment, AdministeredNode node, SnapshotApi snapshots, BackupTimes times) {
    this.environment = environment;
    this.node = node;
    this.snapshots = snapshots;
    this.times = times;
    this.thread = environment.background().serial("backups");
  }

  void addTo(AdminServer server) {
    server.get("/v1/epoch", (request, reply) -> snapshots.caughtUp(reply, () -> epoch(reply)));
    server.get("/v1/backups", this::list);
    server.get("/v1/backup", this::describe);
    server.post("/v1/backup", this::complete);
    server.post("/v1/backup/schema", this::restoreSchema);
    server.post("/v1/backup/drilled", this::drilled);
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

  private void restoreSchema(Request request, Consumer<Reply> reply) {
    snapshots.caughtUp(
        reply,
        () ->
            withExports(
                request, reply, (directory, exports) -> restoreSchema(request, exports, reply)));
  }

  private void restoreSchema(Request request, List<SnapshotManifest> exports, Consumer<Reply> reply)
      throws IOException {
    if (exports.isEmpty()) {
      throw new IOException("there is no backup " + SnapshotApi.name(request));
    }
    SchemaRestore plan =
        new SchemaRestore(
            SavedSchema.read(
                    exports.getFirst().origin(),
                    request.parameter("keyspace"),
                    request.parameter("table"))
                .keyspaces()
                .values(),
            node.metadata(),
            environment.random()::nextUuid);
    boolean alters = request.isTrue("alter");
    SchemaRestoration restoration =
        new SchemaRestoration(environment.clock(), node, request.role(), plan, alters, reply);
    environment.shards().currentOrFirst().execute(restoration::start);
  }

  private void drilled(Request request, Consumer<Reply> reply) {
    String name = SnapshotApi.name(request);
    environment
        .background()
        .pool()
        .execute(() -> {
          try {
            times.record(BackupTimes.Event.RESTORE_DRILL);
            reply.accept(Reply.json(Map.of("backup", name)));
          } catch (IOException e) {
            reply.accept(Reply.error(500, FileFailure.describe(e)));
          }
        });
  }

  private static String manifestKey(Exports directory, String name) {
    return directory.key(name + ".json");
  }

  /** Lists the backups, also those that were interrupted and have no manifest yet. */
  private void list(Request request, Consumer<Reply> reply) {
    inBackground(request, reply, directory -> reply.accept(Reply.json(backups(directory))));
  }

  private static Backups backups(Exports directory) throws IOException {
    List<String> names = directory.store().children(directory.folder());
    List<ListedBackup> backups = new ArrayList<>();
    directory
        .all()
        .forEach((name, exports) -> {
          SnapshotManifest first = exports.getFirst();
          backups.add(
              new ListedBackup(
                  name,
                  names.contains(name + ".json") ? "COMPLETE" : "INCOMPLETE",
                  first.createdMillis(),
                  exports.size(),
                  first.origin().hosts().size(),
                  first.tables().stream().map(SnapshotManifest.SavedTable::name).toList(),
                  exports.stream().mapToInt(SnapshotManifest::fileCount).sum(),
                  exports.stream().mapToLong(SnapshotManifest::bytes).sum()));
        });
    return new Backups(directory.toString(), backups);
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
        readManifest(directory.store(), manifestKey(directory, SnapshotApi.name(request))),
        exports.stream().map(export -> export.origin().hostId()).toList(),
        keyspaces.stream().map(KeyspaceMetadata::name).toList(),
        keyspaces.stream().mapToInt(keyspace -> keyspace.tables().size()).sum(),
        exports.stream().anyMatch(this::hasOwnedTokens));
  }

  private static @Nullable BackupManifest readManifest(ObjectStore store, String key)
      throws IOException {
    if (!store.exists(key)) {
      return null;
    }
    String text = new String(store.get(key), StandardCharsets.UTF_8);
    try {
      return Json.read(text, BackupManifest.class);
    } catch (IOException e) {
      throw new IOException(
          store.describe(key) + " is not the manifest of a backup: " + e.getMessage(), e);
    }
  }

  /** Returns whether an export is that of this node, and has all tokens that it owns now. */
  private boolean hasOwnedTokens(SnapshotManifest export) {
    if (!export.origin().hostId().equals(node.hostId())) {
      return false;
    }
    ClusterMetadata metadata = node.metadata();
    Map<String, List<TokenRange>> saved = new TreeMap<>();
    export.tables().forEach(table -> saved.put(table.name().split("\\.")[0], table.owned()));
    return saved.entrySet().stream()
        .allMatch(keyspace ->
            metadata.readTokens(node.hostId(), keyspace.getKey()).stream()
                .allMatch(
                    now -> TokenRange.allContain(keyspace.getValue(), now.first(), now.last())));
  }

  /** Writes the manifest, which marks the backup as complete. */
  private void complete(Request request, Consumer<Reply> reply) {
    List<String> absent =
        Arrays.stream(Objects.requireNonNullElse(request.parameter("absent"), "").split(","))
            .filter(id -> !id.isEmpty())
            .toList();
    withExports(
        request,
        reply,
        (directory, exports) ->
            reply.accept(Reply.json(complete(request, directory, exports, absent))));
  }

  private BackupManifest complete(
      Request request, Exports directory, List<SnapshotManifest> exports, List<String> absent)
      throws IOException {
    String name = SnapshotApi.name(request);
    UUID self = node.hostId();
    SnapshotManifest own =
        exports.stream()
            .filter(export -> export.origin().hostId().equals(self))
            .findFirst()
            .orElseThrow(
                () -> new IOException("this node has not exported " + name + " to " + directory));
    for (SnapshotManifest other : exports) {
      if (other.origin().epoch() != own.origin().epoch()) {
        throw new IOException(
            "the exports of "
                + name
                + " have different metadata epochs: "
                + own.origin().epoch()
                + " and "
                + other.origin().epoch());
      }
    }
    checkRestorable(
        own,
        SavedSchema.read(own.origin(), request.parameter("keyspace"), request.parameter("table")));
    List<BackupNode> nodes = new ArrayList<>();
    for (UUID host : own.origin().hosts()) {
      NodeInfo info = node.metadata().member(host);
      String address = info == null ? "" : info.internode().toString();
      nodes.add(new BackupNode(host, address, !absent.contains(host.toString())));
    }
    BackupManifest manifest =
        new BackupManifest(
            name,
            own.origin().cluster(),
            Instant.ofEpochMilli(own.createdMillis()).toString(),
            own.origin().epoch(),
            own.tables().stream().map(SnapshotManifest.SavedTable::name).toList(),
            nodes);
    byte[] bytes = Json.writeIndented(manifest).getBytes(StandardCharsets.UTF_8);
    directory.store().unencrypted().put(manifestKey(directory, name), bytes);
    times.record(BackupTimes.Event.BACKUP);
    return manifest;
  }

  /**
   * Plans the restore of an export into an empty cluster, from the bytes that were written. The
   * checksums of its SSTables were verified when they were copied.
   */
  private void checkRestorable(SnapshotManifest export, SavedSchema schema) throws IOException {
    List<KeyspaceMetadata> keyspaces = new ArrayList<>();
    for (KeyspaceMetadata keyspace : schema.keyspaces().values()) {
      // A keyspace can name a data centre that is gone. The operator then chooses its replication.
      keyspaces.add(keyspace.withReplication(new Replication.Simple(1)));
    }
    List<String> problems =
        new ArrayList<>(
            new SchemaRestore(keyspaces, ClusterMetadata.EMPTY, environment.random()::nextUuid)
                .conflicts());
    for (SnapshotManifest.SavedTable table : export.tables()) {
      if (schema.table(table.name()) == null) {
        problems.add("it lacks the schema of " + table.name());
      }
    }
    if (!problems.isEmpty()) {
      throw new IOException("the backup could not be restored: " + String.join("; ", problems));
    }
  }
}
