package io.quorate.backup.feature;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.Epochs;
import io.quorate.admin.api.RestoreAnswers;
import io.quorate.admin.api.RestoreAnswers.RestorableSpan;
import io.quorate.admin.api.RestoreAnswers.RestorableTimes;
import io.quorate.admin.api.RestoreAnswers.RestorePlan;
import io.quorate.admin.api.RestoreAnswers.RestoreStatus;
import io.quorate.admin.api.SnapshotAnswers;
import io.quorate.admin.api.SnapshotAnswers.FoundBackup;
import io.quorate.admin.http.AdminServer;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.LaterSteps;
import io.quorate.backup.BackupFolder;
import io.quorate.backup.LogArchiver;
import io.quorate.backup.restore.LocalImports;
import io.quorate.backup.restore.RestoreControl;
import io.quorate.backup.restore.RestoreParts;
import io.quorate.backup.restore.RestoreSource;
import io.quorate.environment.Callback;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.SavedSchema;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** The requests of {@code nodetool restore}, and of the restore drill. */
final class RestoreApi {
  private final NodeCore node;
  private final RestoreControl restores;
  private final LocalImports imports;
  private final LogArchiver archiver;
  private final SnapshotApi snapshots;

  RestoreApi(NodeCore node, RestoreParts parts, LogArchiver archiver, SnapshotApi snapshots) {
    this.node = node;
    this.restores = parts.control();
    this.imports = parts.imports();
    this.archiver = archiver;
    this.snapshots = snapshots;
  }

  void addTo(AdminServer server) {
    server.add(
        RestoreAnswers.RESTORE,
        (request, reply) ->
            restores.begin(restoreRequest(request), request.requester(), answer(reply)));
    server.add(
        RestoreAnswers.CANCEL_RESTORE,
        (request, reply) -> restores.cancel(request.requester(), answer(reply)));
    server.add(
        RestoreAnswers.RESTORE_STATUS,
        (request, reply) -> {
          RestoreStatus status = restores.status(request.role());
          reply.accept(
              status == null ? Reply.error(404, "no restore was begun") : Reply.json(status));
        });
    server.add(
        RestoreAnswers.ARCHIVE,
        (request, reply) -> archiver.uploadNow(() -> reply.accept(Reply.EMPTY)));
    server.add(RestoreAnswers.RESTORE_TIMES, reading(this::times));
    server.add(RestoreAnswers.RESTORE_PLAN, reading(this::plan));
    server.add(SnapshotAnswers.FIND_BACKUP, reading(this::describe));
    server.add(
        ClusterAnswers.EPOCHS,
        (request, reply) -> LaterSteps.caughtUp(node, reply, () -> epochs(reply)));
  }

  /** Finds the answer to a request in the directory that it names. Blocks. */
  private interface Question {
    Record answer(Exports folder, Request request) throws IOException;
  }

  private AdminServer.Route reading(Question question) {
    return (request, reply) ->
        snapshots.reading(
            request, reply, folder -> Reply.json(question.answer(folder, request)), reply);
  }

  private static RestoreScope scope(Request request) {
    return new RestoreScope(
        request.parameter("keyspace"),
        request.parameter("table"),
        request.parameter("as_keyspace"),
        request.parameter("as_table"));
  }

  private static Callback<RestoreStatus, String> answer(Consumer<Reply> reply) {
    return BackupControlApi.answering(reply, status -> status);
  }

  private static RestoreRequest restoreRequest(Request request) {
    return new RestoreRequest(
        backup(request),
        time(request),
        request.isTrue("auto_snapshot")
            ? RestoreRequest.AUTO_SNAPSHOTS
            : request.parameterOr("directory", ""),
        scope(request),
        presentRows(request),
        request.isTrue("this_node"),
        request.isTrue("partial"),
        wish(request, "roles"),
        wish(request, "settings"),
        request.role(),
        request.isTrue("yes"));
  }

  private static String backup(Request request) {
    boolean findsBackup = request.parameter("name") == null && request.parameter("to") != null;
    return findsBackup ? "" : SnapshotApi.name(request);
  }

  private static String time(Request request) {
    String to = request.parameter("to");
    if (to == null) {
      return "";
    }
    return to.equals(RestoreRequest.LATEST) ? to : RestoreSource.parseTime(to).toString();
  }

  private static PresentRows presentRows(Request request) {
    if (request.isTrue("replace")) {
      return PresentRows.REPLACE;
    }
    return request.isTrue("merge") ? PresentRows.MERGE : PresentRows.KEEP;
  }

  private static RestoreRequest.Wish wish(Request request, String part) {
    return RestoreRequest.Wish.of(request.parameter(part) == null ? null : request.isTrue(part));
  }

  /** Reads the state that a request names. Blocks. */
  static RestoreSource source(Exports folder, Request request) throws IOException {
    return RestoreSource.named(folder, backup(request), time(request), scope(request));
  }

  private RestorableTimes times(Exports folder, Request request) throws IOException {
    List<RestorableSpan> spans = new ArrayList<>();
    for (RestoreSource.Span span :
        RestoreSource.spans(folder, scope(request), node.metadata().backups())) {
      String last = span.last().isBefore(span.first()) ? null : span.last().toString();
      spans.add(new RestorableSpan(span.backup(), span.first().toString(), last, span.end()));
    }
    return new RestorableTimes(spans);
  }

  private RestorePlan plan(Exports folder, Request request) throws IOException {
    RestoreSource.refuseFuture(time(request), node.clock());
    return source(folder, request).plan(node.metadata());
  }

  private void epochs(Consumer<Reply> reply) {
    ClusterMetadata metadata = node.metadata();
    reply.accept(
        Reply.json(new Epochs(metadata.epoch(), metadata.ownershipEpoch(), metadata.isChanging())));
  }

  /** Returns the exports with a name, and the manifest if there is one. */
  private FoundBackup describe(Exports directory, Request request) throws IOException {
    List<SnapshotManifest> exports = directory.named(SnapshotApi.name(request));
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
        imports.needsOnlyOwn(exports, RestoreScope.ALL));
  }
}
