package io.quorate.backup.feature;

import io.quorate.admin.api.RestoreAnswers;
import io.quorate.admin.api.RestoreAnswers.Backdated;
import io.quorate.admin.api.SnapshotAnswers;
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
 */
record BackupControlApi(
    NodeCore node, BackupControl backups, BackdatedWrites backdatedWrites, SnapshotApi snapshots) {
  void addTo(AdminServer server) {
    server.add(SnapshotAnswers.BACKUP_STATUS, AdminServer.json(request -> backups.status()));
    server.add(SnapshotAnswers.BACKUPS, this::list);
    server.add(SnapshotAnswers.MANIFEST, this::manifest);
    server.add(SnapshotAnswers.BACKUP, this::begin);
    server.add(
        SnapshotAnswers.CANCEL_BACKUP,
        (request, reply) -> commands(request).cancel(withStatus(reply)));
    server.add(SnapshotAnswers.SCHEDULE, this::schedule);
    server.add(SnapshotAnswers.VERIFY_BACKUP, this::verify);
    server.add(
        SnapshotAnswers.DELETE_BACKUP,
        (request, reply) ->
            commands(request)
                .delete(SnapshotApi.name(request), request.isTrue("force"), withStatus(reply)));
    server.add(SnapshotAnswers.LEASE, this::takeLease);
    server.add(
        SnapshotAnswers.END_LEASE,
        (request, reply) -> commands(request).endLease(reader(request), withStatus(reply)));
    server.add(
        SnapshotAnswers.TAKE_OVER,
        (request, reply) -> commands(request).takeOver(request.isTrue("yes"), withStatus(reply)));
    server.add(
        SnapshotAnswers.DRILLED, (request, reply) -> commands(request).drilled(withStatus(reply)));
    server.add(RestoreAnswers.BACKDATED, this::backdated);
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
