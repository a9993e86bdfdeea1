package io.quorate.backup.feature;

import io.quorate.admin.api.RestoreAnswers.Backdated;
import io.quorate.admin.api.SnapshotAnswers.Backups;
import io.quorate.admin.http.AdminServer;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.LaterSteps;
import io.quorate.backup.BackupCommands;
import io.quorate.backup.BackupControl;
import io.quorate.backup.BackupLeader;
import io.quorate.cql.request.BackdatedWrites;
import io.quorate.environment.Bucket;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.SnapshotContents;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The backups of the cluster. Any node takes these requests. The commands answer with the status.
 *
 * <pre>
 *   GET  /v1/backup/status
 *   GET  /v1/backups?directory=
 *   GET  /v1/backup/manifest?name=&amp;directory=
 *   POST /v1/backup?name=&amp;keyspace=&amp;table=&amp;partial=    begins a backup
 *   POST /v1/backup/cancel
 *   POST /v1/backup/schedule?every_seconds=&amp;offset_seconds=&amp;keep=&amp;keep_days=
 *        &amp;keep_weeks=&amp;keep_months=&amp;yes=                changes only the given values
 *   POST /v1/backup/verify?name=&amp;directory=            answers with the ID of a task
 *   POST /v1/backup/delete?name=&amp;force=
 *   POST /v1/backup/lease?name=&amp;directory=&amp;reader=     keeps a backup for ten minutes
 *   POST /v1/backup/end-lease?reader=
 *   POST /v1/backup/take-over?yes=
 *   POST /v1/backup/drilled                            records that a backup could be restored
 *   GET  /v1/backup/backdated?keyspace=&amp;table=&amp;since_millis=     for a restore drill
 * </pre>
 */
final class BackupControlApi {
  private final NodeCore node;
  private final BackdatedWrites backdatedWrites;
  private final BackupControl backups;
  private final SnapshotApi snapshots;

  BackupControlApi(
      NodeCore node,
      BackupControl backups,
      BackdatedWrites backdatedWrites,
      SnapshotApi snapshots) {
    this.node = node;
    this.backdatedWrites = backdatedWrites;
    this.backups = backups;
    this.snapshots = snapshots;
  }

  void addTo(AdminServer server) {
    server.get("/v1/backup/status", AdminServer.json(request -> backups.status()));
    server.get("/v1/backups", this::list);
    server.get("/v1/backup/manifest", this::manifest);
    server.post("/v1/backup", this::begin);
    server.post(
        "/v1/backup/cancel", (request, reply) -> commands(request).cancel(withStatus(reply)));
    server.post("/v1/backup/schedule", this::schedule);
    server.post("/v1/backup/verify", this::verify);
    server.post(
        "/v1/backup/delete",
        (request, reply) ->
            commands(request)
                .delete(SnapshotApi.name(request), request.isTrue("force"), withStatus(reply)));
    server.post("/v1/backup/lease", this::takeLease);
    server.post(
        "/v1/backup/end-lease",
        (request, reply) -> commands(request).endLease(reader(request), withStatus(reply)));
    server.post(
        "/v1/backup/take-over",
        (request, reply) -> commands(request).takeOver(request.isTrue("yes"), withStatus(reply)));
    server.post(
        "/v1/backup/drilled", (request, reply) -> commands(request).drilled(withStatus(reply)));
    server.get("/v1/backup/backdated", this::backdated);
  }

  private BackupCommands commands(Request request) {
    return backups.commands(request.requester());
  }

  private void backdated(Request request, Consumer<Reply> reply) {
    TableMetadata table =
        node.metadata().table(request.required("keyspace"), request.required("table"));
    long sinceMicros =
        TimeUnit.MILLISECONDS.toMicros(Long.parseLong(request.required("since_millis")));
    reply.accept(
        Reply.json(
            new Backdated(
                table == null
                    ? Long.MIN_VALUE
                    : backdatedWrites.leastSince(table.id(), sinceMicros))));
  }

  static <T> Callback<T, String> answering(Consumer<Reply> reply, Function<T, Object> body) {
    return Callback.of(
        value -> reply.accept(Reply.json(body.apply(value))),
        why -> reply.accept(Reply.error(409, why)));
  }

  private Callback<Done, String> withStatus(Consumer<Reply> reply) {
    return answering(reply, done -> backups.status());
  }

  private void begin(Request request, Consumer<Reply> reply) {
    String name = SnapshotApi.name(request);
    String keyspace = request.parameter("keyspace");
    String table = request.parameter("table");
    if (name.startsWith(BackupLeader.SCHEDULED)) {
      throw new IllegalArgumentException(
          "only the names of scheduled backups begin with "
              + BackupLeader.SCHEDULED
              + ": choose another name");
    }
    BackupRequest wanted =
        new BackupRequest(
            name,
            Objects.requireNonNullElse(keyspace, ""),
            Objects.requireNonNullElse(table, ""),
            false,
            request.isTrue("partial"));
    LaterSteps.caughtUp(
        node,
        reply,
        () -> {
          SnapshotContents.checkExists(node.metadata(), keyspace, table);
          commands(request).begin(wanted, withStatus(reply));
        });
  }

  private void schedule(Request request, Consumer<Reply> reply) {
    LaterSteps.caughtUp(
        node,
        reply,
        () -> {
          BackupSchedule old = node.metadata().backups().schedule();
          commands(request)
              .schedule(old, changed(old, request), request.isTrue("yes"), withStatus(reply));
        });
  }

  private BackupSchedule changed(BackupSchedule old, Request request) {
    if (request.number("every_seconds", -1) == 0) {
      return old.every(0);
    }
    BackupSchedule next =
        new BackupSchedule(
            request.number("every_seconds", old.everySeconds()),
            request.number("offset_seconds", old.offsetSeconds()),
            request.count("keep", old.keep()),
            request.count("keep_days", old.keepDays()),
            request.count("keep_weeks", old.keepWeeks()),
            request.count("keep_months", old.keepMonths()));
    if (old.keep() == 0 && (!next.isOn() || request.parameter("keep") == null)) {
      throw new IllegalArgumentException("there is no schedule yet: give --every and --keep");
    } else if (!next.isOn()) {
      throw new IllegalArgumentException("the schedule is off: give --every to switch it on");
    }
    return next;
  }

  private static UUID reader(Request request) {
    return UUID.fromString(request.required("reader"));
  }

  private void takeLease(Request request, Consumer<Reply> reply) {
    String name = SnapshotApi.name(request);
    UUID reader = reader(request);
    snapshots.inDirectory(
        request,
        reply,
        place -> commands(request).takeLease(place, name, reader, withStatus(reply)));
  }

  private void list(Request request, Consumer<Reply> reply) {
    Bucket bucket = node.config().backups().bucket();
    String endpoint = bucket == null ? null : Objects.toString(bucket.endpoint(), null);
    String region = bucket == null ? null : bucket.region();
    String style = bucket != null && bucket.isVirtualHosted() ? "virtual" : null;
    snapshots.inDirectory(
        request,
        reply,
        place ->
            backups.list(
                place,
                answering(
                    reply, all -> new Backups(place.toString(), endpoint, region, style, all))));
  }

  private void manifest(Request request, Consumer<Reply> reply) {
    String name = SnapshotApi.name(request);
    snapshots.inDirectory(
        request,
        reply,
        place -> backups.manifest(place, name, answering(reply, manifest -> manifest)));
  }

  private void verify(Request request, Consumer<Reply> reply) {
    String name = SnapshotApi.name(request);
    snapshots.inDirectory(
        request, reply, place -> reply.accept(snapshots.started(backups.verify(place, name))));
  }
}
