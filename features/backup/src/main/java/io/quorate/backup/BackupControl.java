package io.quorate.backup;

import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.admin.api.SnapshotAnswers.BackupProgress;
import io.quorate.admin.api.SnapshotAnswers.BackupStatus;
import io.quorate.admin.api.SnapshotAnswers.FailedBackup;
import io.quorate.admin.api.SnapshotAnswers.ListedBackup;
import io.quorate.admin.api.SnapshotAnswers.ScheduleStatus;
import io.quorate.environment.Callback;
import io.quorate.environment.FileFailure;
import io.quorate.environment.IoCall;
import io.quorate.environment.IoTask;
import io.quorate.environment.Procedure;
import io.quorate.environment.Throttle;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.roles.Requester;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.Snapshots;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The commands of an operator that read backups, and the problems of backups. A command answers
 * with a result, or with a line that says why it has failed. {@link BackupCommands} has the others.
 *
 * <p>Safe for concurrent use. Answers may come on any thread.
 */
public final class BackupControl {
  /** A slow store must not let requests pile up. */
  private static final int MAX_WAITING = 16;

  /** A backup may be late by an interval of its schedule, and by this time. */
  private static final long GRACE_SECONDS = 600;

  private final NodeCore node;
  private final BackupFolder ownFolder;
  private final BackupMember member;
  private final BackupSweeper sweeper;
  private final Throttle throttle;
  private final Executor requests;
  private final Executor checks;
  private final AtomicInteger waiting = new AtomicInteger();

  /** The backup that this node is verifying; null if there is none. */
  private final AtomicReference<@Nullable String> verified = new AtomicReference<>();

  BackupControl(
      NodeCore node,
      BackupFolder ownFolder,
      BackupMember member,
      BackupSweeper sweeper,
      Throttle throttle) {
    this.node = node;
    this.ownFolder = ownFolder;
    this.throttle = throttle;
    this.member = member;
    this.sweeper = sweeper;
    this.requests = node.environment().background().serial("backup-requests");
    this.checks = node.environment().background().serial("backup-checks");
  }

  /** Returns the commands that change the metadata, for one role. */
  public BackupCommands commands(Requester requester) {
    return new BackupCommands(node, this, ownFolder, requester);
  }

  /** Makes requests to the store, and goes on with the steps that they return. */
  Procedure inBackground(IoCall<Procedure> work) {
    return Procedure.steps().<Procedure, String>ask(next -> ask(work, next), why -> why, it -> it);
  }

  private <T> void ask(IoCall<T> work, Callback<T, String> answer) {
    if (waiting.incrementAndGet() > MAX_WAITING) {
      waiting.decrementAndGet();
      answer.failed("too many requests wait for the store of backups; try again later");
      return;
    }
    requests.execute(() -> {
      try {
        answer.succeeded(work.run());
      } catch (IOException e) {
        answer.failed(FileFailure.describe(e));
      } finally {
        waiting.decrementAndGet();
      }
    });
  }

  Procedure propose(MetadataChange change) {
    return node.propose(
        change,
        outcome ->
            switch (outcome) {
              case ChangeOutcome.Invalid invalid -> Procedure.fail(invalid.message());
              case ChangeOutcome.Conflict _ ->
                  Procedure.fail("a backup has begun or ended meanwhile; try again");
              default -> Procedure.NOTHING;
            });
  }

  /** Starts a procedure from any thread. */
  void start(Procedure procedure) {
    node.shard().execute(() -> procedure.start(node.shard()));
  }

  static KeptBackup kept(BackupManifest manifest) {
    int nodes = BackupFolder.hosts(manifest).size();
    return new KeptBackup(
        manifest.number(),
        new BackupRequest(
            manifest.backup(),
            manifest.keyspace(),
            manifest.table(),
            manifest.scheduled(),
            manifest.partial()),
        manifest.createdMillis(),
        nodes,
        manifest.nodes().size() - nodes,
        manifest.files(),
        manifest.bytes(),
        new TreeSet<>(manifest.keyIds()),
        false);
  }

  // ---- reading the store ----

  /** Lists the backups in a folder, oldest first. That of another cluster needs no metadata. */
  public void list(Exports place, Callback<List<ListedBackup>, String> answer) {
    BackupFolder folder = new BackupFolder(place.store(), place.folder());
    ask(() -> BackupListing.of(folder, node.metadata().backups()), answer);
  }

  public void manifest(Exports place, String name, Callback<BackupManifest, String> answer) {
    BackupFolder folder = new BackupFolder(place.store(), place.folder());
    ask(() -> folder.manifest(find(folder, name)), answer);
  }

  /** A backup that has failed or was deleted keeps its manifest until the next sweep. */
  private BackupId find(BackupFolder folder, String name) throws IOException {
    BackupState state = node.metadata().backups();
    boolean isOwn = folder.isOwnAndReadable(state);
    KeptBackup kept = state.named(name);
    if (isOwn && kept != null) {
      return BackupId.of(kept);
    }
    BackupId id = folder.find(name);
    if (id == null || (isOwn && state.isGone(id.number()))) {
      throw new IOException(
          "there is no backup " + name + " in " + folder + "; see 'nodetool backup list'");
    }
    return id;
  }

  /**
   * Begins to read all objects of a backup. The result of the task is a {@link Snapshots.Verified}.
   * Damage of this cluster's backups is recorded in the metadata.
   */
  public StorageTask verify(Exports place, String name) {
    StorageTask task = new StorageTask(StorageTask.Kind.VERIFY_SNAPSHOT, name);
    node.tasks().add(task);
    String other = verified.compareAndExchange(null, name);
    if (other == null) {
      new Verification(new BackupFolder(place.store(), place.folder()), name, task).begin();
    } else {
      task.fail(new IOException("this node is verifying backup " + other + ": wait for that"));
    }
    return task;
  }

  /** Runs a {@link BackupCheck} within the throughput of backups, and records the damage. */
  private final class Verification {
    private final BackupFolder folder;
    private final String name;
    private final StorageTask task;

    Verification(BackupFolder folder, String name, StorageTask task) {
      this.folder = folder;
      this.name = name;
      this.task = task;
    }

    void begin() {
      onThread(() -> read(new BackupCheck(folder, find(folder, name), task)));
    }

    private void onThread(IoTask work) {
      checks.execute(() -> {
        try {
          work.run();
        } catch (IOException e) {
          fail(FileFailure.describe(e));
        } catch (RuntimeException e) {
          fail(e.toString()); // else this node could never verify again
          throw e;
        }
      });
    }

    private void read(BackupCheck check) throws IOException {
      if (!check.isDone()) {
        long beganNanos = node.clock().nanos();
        long limitedNanos = throttle.pauseNanos(check.step());
        long pacedNanos = node.engine().pacer().afterElastic(node.clock().nanos() - beganNanos);
        start(
            Procedure.steps()
                .sleep(Math.max(limitedNanos, pacedNanos))
                .run(() -> onThread(() -> read(check))));
        return;
      }
      if (!check.isDamaged()) {
        succeed(check);
        return;
      }
      boolean isOwn = folder.isOwnAndReadable(node.metadata().backups());
      if (isOwn
          ? node.metadata().backups().isGone(check.number())
          : !folder.backups().contains(new BackupId(name, check.number()))) {
        fail("backup " + name + " was deleted meanwhile");
      } else if (!isOwn) {
        succeed(check);
      } else {
        BackupMember.LOG.error("backup {} is damaged: {}", name, check.problems().getFirst());
        // From now on no backup takes over a file of this one. So the second list is complete.
        mark(
            check,
            List.of(check.number()),
            () ->
                mark(
                    check, check.affected(node.metadata().backups().kept()), () -> succeed(check)));
      }
    }

    private void mark(BackupCheck check, List<Long> numbers, IoTask then) {
      start(
          propose(new BackupChange.MarkDamaged(numbers))
              .run(() -> onThread(then))
              .ifFailed(
                  why -> fail(check.problems().getFirst() + "; this cannot be recorded: " + why)));
    }

    private void succeed(BackupCheck check) {
      verified.set(null);
      task.succeed(new Snapshots.Verified(name, check.problems()));
    }

    private void fail(String why) {
      verified.set(null);
      task.fail(new IOException(why));
    }
  }

  // ---- monitoring ----

  /** Describes the state by this node's metadata, without a request to the store. */
  public BackupStatus status() {
    ClusterMetadata metadata = node.metadata();
    BackupState state = metadata.backups();
    BackupSchedule schedule = state.schedule();
    BackupState.Failure failure = state.failure();
    KeptBackup newest = state.newestWhole();
    return new BackupStatus(
        ownFolder.toString(),
        schedule.isOn()
            ? new ScheduleStatus(
                schedule.everySeconds(),
                schedule.offsetSeconds(),
                schedule.keep(),
                schedule.keepDays(),
                TimeUnit.SECONDS.toMillis(state.dueSeconds()),
                schedule.keepWeeks(),
                schedule.keepMonths())
            : null,
        state.running() == null ? null : progress(metadata, state.running()),
        newest == null ? null : BackupListing.listed(newest, true, sweeper.isCold(newest), null),
        failure == null
            ? null
            : new FailedBackup(
                failure.name(), failure.createdMillis(), failure.why(), failure.inARow()),
        state.kept().size(),
        state.sweepEpoch() != 0,
        state.drilledMillis());
  }

  private static BackupProgress progress(ClusterMetadata metadata, RunningBackup backup) {
    return new BackupProgress(
        backup.request().name(),
        backup.createdMillis(),
        backup.step().name(),
        backup.exported().size(),
        backup.exported().size() + backup.awaited().size(),
        backup.leftOut().size(),
        backup.workers().stream().limit(5).map(host -> metadata.addressOf(host)).toList());
  }

  /** Returns the problems that the metadata show. */
  public List<Problem> clusterProblems() {
    BackupState state = node.metadata().backups();
    List<Problem> problems = new ArrayList<>();
    BackupState.Failure failure = state.failure();
    if (failure != null) {
      problems.add(
          Alert.BACKUP_FAILED.because(
              "backup " + failure.name() + " has failed: " + failure.why()));
    }
    if (isOverdue(state)) {
      problems.add(
          Alert.BACKUP_OLD.because(
              "the schedule has missed a backup"
                  + (state.running() == null
                      ? ""
                      : "; backup " + state.running().request().name() + " is still running")));
    }
    List<String> damaged =
        state.kept().stream().filter(KeptBackup::isDamaged).map(KeptBackup::name).toList();
    if (!damaged.isEmpty()) {
      problems.add(
          Alert.BACKUP_DAMAGED.because(
              "backup "
                  + damaged.getLast()
                  + " is damaged"
                  + (damaged.size() == 1 ? "" : ", and " + (damaged.size() - 1) + " more")));
    }
    return problems;
  }

  /** Returns the problems of this node with the store. */
  public List<Problem> ownProblems() {
    List<Problem> problems = new ArrayList<>();
    String upload = member.problem();
    if (upload != null) {
      problems.add(
          Alert.BACKUP_STORE_FAILS.because("this node cannot take part in backups: " + upload));
    }
    KeptBackup newest = node.metadata().backups().newestWhole();
    if (newest != null && sweeper.isCold(newest)) {
      problems.add(
          Alert.BACKUP_DAMAGED.because(
              "the newest backup, "
                  + newest.name()
                  + ", has files in a cold storage class: remove the rule that moves them there"));
    }
    String sweep = sweeper.problem();
    if (sweep != null) {
      problems.add(Alert.BACKUP_STORE_FAILS.because("old backups cannot be deleted: " + sweep));
    }
    return problems;
  }

  private boolean isOverdue(BackupState state) {
    KeptBackup newest = state.newestWhole();
    long nowSeconds = node.checkedClock().wallSeconds();
    // A time from wrong clocks must not silence the alert until it is reached.
    long sinceSeconds =
        LongStream.of(state.scheduledSeconds(), newest == null ? 0 : newest.createdMillis() / 1_000)
            .filter(seconds -> seconds <= nowSeconds + GRACE_SECONDS)
            .max()
            .orElse(0);
    return state.schedule().isOn()
        && nowSeconds - sinceSeconds > 2 * state.schedule().everySeconds() + GRACE_SECONDS;
  }
}
