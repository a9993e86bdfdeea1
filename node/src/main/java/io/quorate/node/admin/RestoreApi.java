package io.quorate.node.admin;

import io.quorate.environment.Environment;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.api.RestoreAnswers.RestorableSpan;
import io.quorate.node.api.RestoreAnswers.RestorableTimes;
import io.quorate.node.api.RestoreAnswers.RestorePlan;
import io.quorate.node.backup.LogArchiver;
import io.quorate.node.core.NodeCore;
import io.quorate.node.restore.RestoreScope;
import io.quorate.node.restore.RestoreSource;
import io.quorate.sstable.snapshot.Exports;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The requests of {@code nodetool restore}, other than the imports of {@link SnapshotApi}.
 *
 * <pre>
 *   POST /v1/archive           uploads the commit log of this node now
 *   GET  /v1/restore/times     the times that can be restored
 *   GET  /v1/restore           the state that a restore would bring back
 *   POST /v1/restore/schema    makes the changes of one {@link SchemaRestoration.Stage}
 * </pre>
 *
 * <p>These parameters name the state: {@code name} of the backup, {@code directory}, {@code to} for
 * a later time, {@code keyspace} and {@code table}, {@code as_keyspace} and {@code as_table}.
 */
final class RestoreApi {
  private static final String LATEST = "latest";

  private final Environment environment;
  private final NodeCore node;
  private final LogArchiver archiver;
  private final SnapshotApi snapshots;

  RestoreApi(Environment environment, NodeCore node, LogArchiver archiver, SnapshotApi snapshots) {
    this.environment = environment;
    this.node = node;
    this.archiver = archiver;
    this.snapshots = snapshots;
  }

  void addTo(AdminServer server) {
    server.post(
        "/v1/archive",
        (request, reply) -> archiver.uploadNow(() -> reply.accept(Reply.json(Map.of()))));
    server.get(
        "/v1/restore/times",
        (request, reply) ->
            snapshots.reading(
                request, reply, folder -> reply.accept(Reply.json(times(folder, request)))));
    server.get(
        "/v1/restore",
        (request, reply) ->
            snapshots.reading(
                request, reply, folder -> reply.accept(Reply.json(plan(folder, request)))));
    server.post(
        "/v1/restore/schema",
        (request, reply) -> snapshots.caughtUp(reply, () -> restoreSchema(request, reply)));
  }

  private static RestoreScope scope(Request request) {
    return new RestoreScope(
        request.parameter("keyspace"),
        request.parameter("table"),
        request.parameter("as_keyspace"),
        request.parameter("as_table"));
  }

  /** Reads the state that a request names. Blocks. */
  static RestoreSource source(Exports folder, Request request) throws IOException {
    RestoreScope scope = scope(request);
    String to = request.parameter("to");
    Instant time =
        to == null ? null : to.equals(LATEST) ? RestoreSource.lastTime(folder, scope) : time(to);
    return time != null && request.parameter("name") == null
        ? RestoreSource.at(folder, time, scope)
        : RestoreSource.of(folder, SnapshotApi.name(request), time, scope);
  }

  private static Instant time(String text) {
    try {
      Instant time = OffsetDateTime.parse(text.replaceFirst(" ", "T")).toInstant();
      if (time.isAfter(Instant.EPOCH) && time.isBefore(RestoreSource.END_OF_TIME)) {
        return time.truncatedTo(ChronoUnit.MICROS);
      }
    } catch (DateTimeParseException e) {
      // The message below shows the form.
    }
    throw new IllegalArgumentException(
        "'"
            + text
            + "' is not a time with its zone, such as 2026-12-18T16:36:23Z or 2026-12-18T17:36:23+01:00");
  }

  private static RestorableTimes times(Exports folder, Request request) throws IOException {
    List<RestorableSpan> spans = new ArrayList<>();
    for (RestoreSource.Span span : RestoreSource.spans(folder, scope(request))) {
      String last = span.last().isBefore(span.first()) ? null : span.last().toString();
      spans.add(new RestorableSpan(span.backup(), span.first().toString(), last, span.end()));
    }
    return new RestorableTimes(spans);
  }

  private RestorePlan plan(Exports folder, Request request) throws IOException {
    // The state at a future time would include the truncations of this restore.
    String to = Objects.requireNonNullElse(request.parameter("to"), LATEST);
    Instant now = Instant.EPOCH.plus(environment.clock().wallMicros(), ChronoUnit.MICROS);
    if (!to.equals(LATEST) && time(to).isAfter(now)) {
      throw new IllegalArgumentException(to + " is in the future: it is " + now + " at this node");
    }
    RestoreSource source = source(folder, request);
    ClusterMetadata cluster = node.metadata();
    ClusterMetadata saved = source.metadata();
    boolean isOtherCluster =
        saved != null
            && source.scope().keyspace() == null
            && saved.members().stream()
                .map(NodeInfo::hostId)
                .noneMatch(host -> cluster.member(host) != null || cluster.isRemoved(host));
    Instant time = source.time();
    return new RestorePlan(
        source.backup(),
        time == null ? null : time.toString(),
        source.keyspaces().size(),
        source.tables().size(),
        source.problems(),
        source.notes(),
        // A new cluster has at most its first superuser.
        isOtherCluster && cluster.roles().all().size() <= 1,
        isOtherCluster && cluster.settings().values().isEmpty(),
        source.hasTransactions());
  }

  private void restoreSchema(Request request, Consumer<Reply> reply) {
    snapshots.reading(
        request,
        reply,
        folder -> {
          SchemaRestoration restoration =
              new SchemaRestoration(environment, node, source(folder, request), request, reply);
          environment.shards().currentOrFirst().execute(restoration::start);
        });
  }
}
