package io.quorate.backup.feature;

import io.quorate.admin.api.SnapshotAnswers;
import io.quorate.admin.api.SnapshotAnswers.AutoSnapshot;
import io.quorate.admin.api.SnapshotAnswers.Cleared;
import io.quorate.admin.api.SnapshotAnswers.Intact;
import io.quorate.admin.api.SnapshotAnswers.ListedSnapshot;
import io.quorate.admin.api.TaskAnswers.StartedTasks;
import io.quorate.admin.http.AdminServer;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.LaterSteps;
import io.quorate.admin.http.SnapshotResults;
import io.quorate.backup.restore.ImportAdmission;
import io.quorate.backup.restore.LocalImports;
import io.quorate.backup.restore.LocalImports.Reading;
import io.quorate.backup.restore.RestoreSource;
import io.quorate.backup.undo.Retention;
import io.quorate.environment.Callback;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Procedure;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RemovalManifests;
import io.quorate.node.core.SavedSchema;
import io.quorate.node.core.SnapshotContents;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotExport;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.Snapshots;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Snapshots of this node. A request is answered when it is complete; with {@code wait=false}
 * long-running ones are answered at once with the ID of their task.
 *
 * <p>Directories are relative to the node's {@code backup_directory}, and must be inside it.
 */
record SnapshotApi(NodeCore node, LocalImports imports, Retention retention) {
  void addTo(AdminServer server) {
    server.add(SnapshotAnswers.SNAPSHOT, this::create);
    server.add(SnapshotAnswers.SNAPSHOTS, this::list);
    server.add(SnapshotAnswers.CLEAR_SNAPSHOT, this::clear);
    server.add(SnapshotAnswers.VERIFY_SNAPSHOT, this::verify);
    server.add(SnapshotAnswers.EXPORT, this::export);
    server.add(SnapshotAnswers.IMPORT, this::importFrom);
    server.add(
        SnapshotAnswers.AUTO_SNAPSHOTS,
        (request, reply) ->
            RemovalManifests.list(node, all -> reply.accept(Reply.json(describeAll(all)))));
    server.add(SnapshotAnswers.CLEAR_AUTO_SNAPSHOTS, this::clearAutoSnapshots);
  }

  private void clearAutoSnapshots(Request request, Consumer<Reply> reply) {
    String name = request.isTrue("all") ? null : request.required("name");
    LaterSteps.caughtUp(
        node,
        reply,
        () ->
            clearAutoSnapshots(
                one ->
                    name == null
                        || one.name().equals(name)
                        || (one.series() + ".").startsWith(name + "."),
                request,
                reply,
                cleared -> reply.accept(Reply.json(describeAll(cleared)))));
  }

  /**
   * Retired tables are deleted on all nodes. The snapshots of release 0.5.0 are this node's own.
   */
  private void clearAutoSnapshots(
      Predicate<SnapshotManifest> isChosen,
      Request request,
      Consumer<Reply> reply,
      Consumer<List<SnapshotManifest>> cleared) {
    Function<SnapshotManifest, Procedure> clear =
        one -> {
          Removal removal = node.metadata().retired().named(one.name());
          return removal == null
              ? Procedure.steps()
                  .io(done -> node.engine().autoSnapshots().clear(Set.of(one.name()), done))
              : retention.clear(removal, request.requester(), "an operator has cleared it");
        };
    RemovalManifests.list(
        node,
        all -> {
          List<SnapshotManifest> chosen = all.stream().filter(isChosen).toList();
          Procedure steps =
              Procedure.steps()
                  .forEach(chosen, clear)
                  .run(() -> cleared.accept(chosen))
                  .ifFailed(why -> reply.accept(Reply.error(500, why)));
          node.shard().execute(() -> steps.start(node.shard()));
        });
  }

  private static List<AutoSnapshot> describeAll(List<SnapshotManifest> all) {
    return all.stream()
        .map(one ->
            new AutoSnapshot(
                one.name(),
                one.series(),
                one.tableNames(),
                one.createdMillis(),
                one.expiresMillis(),
                1,
                one.bytes()))
        .toList();
  }

  private Snapshots snapshots() {
    return node.engine().snapshots();
  }

  /** Returns a receiver that replies with the result, or with the reason of a failure. */
  static <T> Callback<T, IOException> answering(Consumer<Reply> reply, Function<T, Object> body) {

    return Callback.of(
        value -> reply.accept(Reply.json(body.apply(value))),
        why -> reply.accept(Reply.error(500, FileFailure.describe(why))));
  }

  /** Returns the name of a snapshot, which is also the name of its directory. */
  static String name(Request request) {
    return LocalImports.checkedName(request.required("name"));
  }

  /**
   * Resolves the directory of exports that a request names; by default the configured one. Runs in
   * the background, so that a slow disk does not block the shard.
   */
  void inDirectory(Request request, Consumer<Reply> reply, Consumer<Exports> then) {
    String given = request.parameterOr("directory", "");
    Shard shard = node.environment().shards().currentOrFirst();
    Runnable resolve =
        () -> {
          Exports folder = imports.folder(given);
          shard.execute(() -> LaterSteps.attempt(reply, () -> then.accept(folder)));
        };
    node.environment().background().pool().execute(() -> LaterSteps.attempt(reply, resolve));
  }

  /** Reads from the directory that a request names, on a background thread. */
  <T> void reading(Request request, Consumer<Reply> reply, Reading<T> work, Consumer<T> then) {
    Runnable read =
        () -> {
          try {
            then.accept(work.from(imports.folder(request.parameterOr("directory", ""))));
          } catch (IOException e) {
            reply.accept(Reply.error(500, FileFailure.describe(e)));
          }
        };
    imports.reader().execute(() -> LaterSteps.attempt(reply, read));
  }

  private void create(Request request, Consumer<Reply> reply) {
    List<String> names = request.list("keyspace");
    String cluster = node.config().clusterName();
    SnapshotContents contents =
        names.size() > 1
            ? contentsOf(node.metadata(), node.hostId(), cluster, names)
            : SnapshotContents.of(
                node.metadata(),
                node.hostId(),
                cluster,
                request.parameter("keyspace"),
                request.parameter("table"));
    String series = request.parameterOr("series", "");
    int keep = request.count("keep", 0);
    if (keep > 0 && series.isEmpty()) {
      throw new IllegalArgumentException("'keep' requires 'series'");
    }
    Snapshots.Request wanted =
        new Snapshots.Request(
            name(request),
            series,
            keep,
            TimeUnit.SECONDS.toMillis(request.number("ttl_seconds", 0)),
            contents.origin(),
            contents.tables());
    this.<SnapshotManifest>begin(request, reply, answer -> snapshots().create(wanted, answer));
  }

  private void list(Request request, Consumer<Reply> reply) {
    RemovalManifests.list(
        node, automatic -> snapshots().list(answering(reply, all -> describe(all, automatic))));
  }

  private static List<ListedSnapshot> describe(
      List<Snapshots.Listed> all, List<SnapshotManifest> automatic) {
    List<ListedSnapshot> listed = new ArrayList<>();
    all.forEach(one -> listed.add(describe(one)));
    for (SnapshotManifest one : automatic) {
      Intact intact = new Intact(SnapshotResults.contents(one), one.bytes(), one.bytes());
      listed.add(new ListedSnapshot(one.name(), "AUTO", intact));
    }
    return listed;
  }

  /** Clears the auto snapshot with a name, or else the ordinary one. */
  private void clear(Request request, Consumer<Reply> reply) {
    String name = name(request);
    Callback<String, IOException> answer = answering(reply, Cleared::new);
    clearAutoSnapshots(
        one -> one.name().equals(name),
        request,
        reply,
        cleared -> {
          if (cleared.isEmpty()) {
            snapshots().clear(name, answer);
          } else {
            answer.succeeded(name);
          }
        });
  }

  private static ListedSnapshot describe(Snapshots.Listed one) {
    SnapshotManifest manifest = one.manifest();
    return manifest == null
        ? new ListedSnapshot(one.name(), "DAMAGED", null)
        : new ListedSnapshot(
            one.name(),
            "COMPLETE",
            new Intact(SnapshotResults.contents(manifest), one.ownBytes(), one.newBytes()));
  }

  private interface LongWork<T> {
    StorageTask begin(Callback<T, IOException> answer);
  }

  /** Starts a task. Replies when it is over, or at once with its ID. */
  private <T> void begin(Request request, Consumer<Reply> reply, LongWork<T> work) {
    if (!"false".equals(request.parameter("wait"))) {
      work.begin(answering(reply, SnapshotResults::describe));
      return;
    }
    // The result is available from the task.
    reply.accept(started(work.begin(Callback.ended(() -> {}))));
  }

  /** Returns the reply with the ID of a task that has begun. */
  Reply started(StorageTask work) {
    return Reply.json(new StartedTasks(null, node.tasks().ids(List.of(work))));
  }

  private void verify(Request request, Consumer<Reply> reply) {
    String name = name(request);
    this.<Snapshots.Verified>begin(request, reply, answer -> snapshots().verify(name, answer));
  }

  private void export(Request request, Consumer<Reply> reply) {
    String name = name(request);
    String given = request.parameter("since");
    String since = given == null ? null : LocalImports.checkedName(given);
    inDirectory(
        request,
        reply,
        directory ->
            this.<SnapshotExport.Exported>begin(
                request, reply, answer -> snapshots().export(name, directory, since, answer)));
  }

  private void importFrom(Request request, Consumer<Reply> reply) {
    name(request);
    Shard shard = node.environment().shards().currentOrFirst();
    Runnable begin =
        () ->
            reading(
                request,
                reply,
                folder -> importSteps(RestoreApi.source(folder, request), request, reply),
                steps -> shard.execute(() -> steps.start(shard)));
    if (request.parameter("epoch") == null) {
      begin.run();
    } else {
      LaterSteps.caughtUp(node, reply, begin);
    }
  }

  private Procedure importSteps(RestoreSource source, Request request, Consumer<Reply> reply)
      throws IOException {
    String lack = source.lackingPermission(request.role(), node.metadata());
    if (lack != null) {
      return Procedure.steps().run(() -> reply.accept(Reply.error(403, lack)));
    }
    boolean skipsDamaged = request.isTrue("skip_damaged");
    if (!skipsDamaged && !source.problems().isEmpty()) {
      throw new IOException(String.join("; ", source.problems()));
    }
    boolean onlyVerifies = request.isTrue("only_verify");
    boolean isConfirmed = onlyVerifies || request.isTrue("yes");
    SnapshotImport.Request wanted =
        imports
            .targets(source, request.isTrue("merge"), Set.of(), request.role(), isConfirmed)
            .request(onlyVerifies, skipsDamaged);
    LongWork<SnapshotImport.Imported> work = answer -> imports.begin(wanted, answer);
    return ImportAdmission.admit(node, wanted, request.requester())
        .run(() -> LaterSteps.attempt(reply, () -> begin(request, reply, work)))
        .ifFailed(why -> reply.accept(Reply.error(500, why)));
  }

  /**
   * Selects several keyspaces and tables.
   *
   * @param names each {@code keyspace} or {@code keyspace.table}
   * @throws IllegalArgumentException when one does not exist
   */
  private static SnapshotContents contentsOf(
      ClusterMetadata metadata, UUID hostId, String cluster, List<String> names) {
    Set<String> wanted = Set.copyOf(names);
    SortedMap<String, KeyspaceMetadata> selected = new TreeMap<>();
    for (String name : names) {
      String[] parts = name.split("\\.", 2);
      SnapshotContents.checkExists(metadata, parts[0], parts.length == 2 ? parts[1] : null);
      selected.put(parts[0], Objects.requireNonNull(metadata.keyspace(parts[0])));
    }
    selected.replaceAll((name, keyspace) -> {
      SortedMap<String, TableMetadata> tables = new TreeMap<>(keyspace.tables());
      tables.keySet().removeIf(table -> !wanted.contains(name + "." + table));
      return wanted.contains(name) ? keyspace : keyspace.with(tables, keyspace.types());
    });
    return SnapshotContents.of(
        metadata, hostId, cluster, SavedSchema.of(metadata, selected, _ -> false));
  }
}
