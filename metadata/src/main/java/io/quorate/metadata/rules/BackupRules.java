package io.quorate.metadata.rules;

import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.backup.RunningBackup.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies one change to the {@link BackupState}. Deterministic. */
public final class BackupRules {
  /** Limits the size of the metadata to about 300 KB. */
  static final int MAX_KEPT = 2_500;

  private static final int MAX_ATTEMPTS = 10;
  private static final int MAX_EXCUSED = 3;
  private static final int MAX_REASON_LENGTH = 500;

  /** After this many failures in a row, the uploads of the failed backups are given up. */
  private static final int FAILURES_WITH_UPLOADS = 8;

  /** A scheduled backup that has failed is tried again this long after its start. */
  private static final long RETRY_SECONDS = 600;

  /** A lease expires this long after its last renewal. */
  private static final long LEASE_MILLIS = 600_000;

  private static final int MAX_LEASES = 100;

  private final ClusterMetadata metadata;
  private final long epoch;
  private final BackupState before;

  // The components of the next state.
  private @Nullable UUID folderId;
  private BackupSchedule schedule;
  private long dueSeconds;
  private long scheduledSeconds;
  private long lastNumber;
  private long settledNumber;
  private long distrustedNumber;
  private @Nullable RunningBackup running;
  private List<KeptBackup> kept;
  private List<KeptBackup> held;
  private List<BackupState.Lease> leases;
  private BackupState.@Nullable Failure failure;
  private long sweepEpoch;
  private long drilledMillis;
  private long oldestWithLogs;

  /** The outcome of a change that has no effect. */
  private @Nullable ChangeOutcome refusal;

  private BackupRules(ClusterMetadata metadata) {
    this.metadata = metadata;
    this.epoch = metadata.epoch() + 1;
    this.before = metadata.backups();
    this.folderId = before.folderId();
    this.schedule = before.schedule();
    this.dueSeconds = before.dueSeconds();
    this.scheduledSeconds = before.scheduledSeconds();
    this.lastNumber = before.lastNumber();
    this.settledNumber = before.settledNumber();
    this.distrustedNumber = before.distrustedNumber();
    this.running = before.running();
    this.kept = before.kept();
    this.held = before.held();
    this.leases = before.leases();
    this.failure = before.failure();
    this.sweepEpoch = before.sweepEpoch();
    this.drilledMillis = before.drilledMillis();
    this.oldestWithLogs = before.oldestWithLogs();
  }

  static ChangeOutcome apply(ClusterMetadata metadata, BackupChange change) {
    BackupRules rules = new BackupRules(metadata);
    switch (change) {
      case BackupChange.Begin begin -> rules.begin(begin);
      case BackupChange.OfRunning step -> rules.advance(step);
      case BackupChange.Delete delete -> rules.delete(delete);
      case BackupChange.TakeLease lease -> rules.takeLease(lease);
      case BackupChange.EndLease end -> rules.leases = rules.leasesWithout(end.reader()).toList();
      case BackupChange.MarkDamaged damage -> rules.markDamaged(damage.numbers());
      case BackupChange.Schedule next -> rules.schedule(next);
      case BackupChange.TakeOver takeOver -> rules.takeOver(takeOver);
      case BackupChange.Swept swept ->
          rules.sweepEpoch = swept.sweepEpoch() == rules.sweepEpoch ? 0 : rules.sweepEpoch;
      case BackupChange.Drilled drilled -> rules.drilledMillis = drilled.wallMillis();
    }
    return rules.outcome();
  }

  /**
   * Says why a backup without some nodes is not complete: it may lack writes that were acknowledged
   * at QUORUM or LOCAL_QUORUM, or half of a batch. The text is empty if the backup is complete, or
   * if the request accepts gaps.
   */
  public static String gaps(ClusterMetadata metadata, BackupRequest request, Set<UUID> absent) {
    if (request.acceptsGaps()) {
      return "";
    }
    String ranges =
        DataLossCheck.ranges(
            metadata, absent, metadata.keyspaces().stream().filter(request::covers).toList());
    if (!ranges.isEmpty()) {
      return "it would be missing writes that a quorum has acknowledged (" + ranges + ")";
    }
    String datacenter = DataLossCheck.ofBatches(metadata, absent);
    return datacenter == null
        ? ""
        : "it could have half of a logged batch that only missing nodes of %s have logged"
            .formatted(datacenter);
  }

  private ChangeOutcome outcome() {
    if (refusal != null) {
      return refusal;
    }
    BackupState next =
        new BackupState(
            schedule,
            dueSeconds,
            scheduledSeconds,
            lastNumber,
            settledNumber,
            distrustedNumber,
            kept,
            held,
            leases,
            sweepEpoch,
            drilledMillis,
            folderId,
            running,
            failure,
            oldestWithLogs);
    return next.equals(before)
        ? new ChangeOutcome.Unchanged()
        : new ChangeOutcome.Applied(
            PauseRules.follow(metadata.next(draft -> draft.backups = next)));
  }

  private void refuse(String why) {
    refusal = new ChangeOutcome.Invalid(why);
  }

  private void refuseWhileRunning(RunningBackup backup) {
    refuse(
        "backup "
            + backup.request().name()
            + " is running: wait for it, or run 'nodetool backup cancel'");
  }

  // ---- the running backup ----

  private void begin(BackupChange.Begin begin) {
    BackupRequest request = begin.request();
    long seconds = begin.wallMillis() / 1_000;
    if (running != null) {
      refuseWhileRunning(running);
    } else if (begin.lastNumber() != lastNumber
        || (request.isScheduled() && !before.isDue(seconds))) {
      refusal = new ChangeOutcome.Conflict();
    } else if (before.named(request.name()) != null) {
      refuse("backup " + request.name() + " already exists");
    } else {
      folderId = folderId == null ? begin.folderId() : folderId;
      dueSeconds = request.isScheduled() ? schedule.nextAfter(seconds) : dueSeconds;
      // With the time in it, a number is not used again even if metadata were lost.
      lastNumber = Math.max(lastNumber + 1, seconds);
      SortedMap<UUID, String> down = new TreeMap<>();
      begin.down().forEach(host -> down.put(host, "it is down"));
      start(request, begin.wallMillis(), 1, Step.CLAIMING, down);
    }
  }

  /** Chooses the nodes for the present layout. */
  private void start(
      BackupRequest request,
      long createdMillis,
      int attempts,
      Step step,
      Map<UUID, String> absent) {
    SortedSet<UUID> awaited = metadata.placement().readingNodes();
    SortedMap<UUID, String> leftOut = new TreeMap<>(absent);
    leftOut.keySet().retainAll(awaited);
    awaited.removeAll(leftOut.keySet());
    RunningBackup next =
        new RunningBackup(
            lastNumber,
            request,
            createdMillis,
            attempts,
            step,
            epoch,
            awaited,
            new TreeSet<>(),
            leftOut,
            new TreeSet<>(),
            new TreeSet<>());
    if (kept.size() >= MAX_KEPT) {
      fail(next, "a cluster keeps at most " + MAX_KEPT + " backups; delete some");
    } else if (attempts > MAX_ATTEMPTS) {
      fail(
          next,
          "a node restarted, joined or was too slow"
              + (metadata.transactions().tables().isEmpty()
                  ? ""
                  : ", or transactions could not be paused,")
              + " during each of "
              + MAX_ATTEMPTS
              + " attempts"
              + reasons(next));
    } else {
      goOnIfEnoughNodes(next);
    }
  }

  /** Takes all snapshots again. The files that were uploaded are used again. */
  private void restart(RunningBackup backup, Map<UUID, String> absent) {
    lastNumber++;
    sweepEpoch = epoch;
    start(backup.request(), backup.createdMillis(), backup.attempts() + 1, Step.UPLOADING, absent);
  }

  private void goOnIfEnoughNodes(RunningBackup backup) {
    String gaps = gaps(metadata, backup.request(), backup.leftOut().keySet());
    if (backup.awaited().isEmpty() && backup.exported().isEmpty()) {
      fail(backup, "no node can take part" + reasons(backup));
    } else if (!gaps.isEmpty()) {
      fail(backup, gaps + reasons(backup));
    } else {
      running = backup;
    }
  }

  private String reasons(RunningBackup backup) {
    StringBuilder text = new StringBuilder();
    backup.leftOut().entrySet().stream()
        .limit(3)
        .forEach(each -> text.append("; ").append(about(each.getKey(), each.getValue())));
    int more = backup.leftOut().size() - 3;
    return more > 0 ? text + "; " + more + " more nodes are left out" : text.toString();
  }

  private String about(UUID host, String why) {
    return metadata.addressOf(host) + ": " + why;
  }

  private static String shortened(String why) {
    return why.length() <= MAX_REASON_LENGTH ? why : why.substring(0, MAX_REASON_LENGTH) + "...";
  }

  private void advance(BackupChange.OfRunning change) {
    RunningBackup backup = running;
    if (backup == null || backup.number() != change.number()) {
      refusal = new ChangeOutcome.Conflict();
      return;
    }
    switch (change) {
      case BackupChange.Claimed claimed when backup.step() == Step.CLAIMING ->
          start(
              backup.request(),
              backup.createdMillis(),
              backup.attempts(),
              Step.UPLOADING,
              backup.leftOut());
      case BackupChange.Uploaded done when isUploading(backup, done.hostId()) ->
          uploaded(backup, done);
      case BackupChange.Restart restart when backup.step() == Step.UPLOADING ->
          restart(backup, backup.leftOut());
      case BackupChange.LeaveOut leave when backup.workers().contains(leave.hostId()) ->
          leaveOut(backup, leave.hostId(), shortened(leave.why()));
      case BackupChange.Sealed sealed when backup.step() == Step.SEALING -> sealed(backup, sealed);

      case BackupChange.Cancel cancel -> end(true);
      case BackupChange.Claimed _,
          BackupChange.Uploaded _,
          BackupChange.Restart _,
          BackupChange.LeaveOut _,
          BackupChange.Sealed _ ->
          refusal = new ChangeOutcome.Conflict(); // it comes twice, or late
    }
  }

  private static boolean isUploading(RunningBackup backup, UUID host) {
    return backup.step() == Step.UPLOADING && backup.awaited().contains(host);
  }

  private void uploaded(RunningBackup backup, BackupChange.Uploaded done) {
    SortedSet<UUID> exported = new TreeSet<>(backup.exported());
    exported.add(done.hostId());
    SortedSet<String> keyIds = new TreeSet<>(backup.keyIds());
    keyIds.addAll(done.keyIds());
    running = without(backup, done.hostId(), exported, backup.leftOut(), backup.excused(), keyIds);
  }

  /** Returns a backup that no longer waits for a node. */
  private static RunningBackup without(
      RunningBackup backup,
      UUID host,
      SortedSet<UUID> exported,
      SortedMap<UUID, String> leftOut,
      SortedSet<UUID> excused,
      SortedSet<String> keyIds) {
    SortedSet<UUID> awaited = new TreeSet<>(backup.awaited());
    awaited.remove(host);
    return new RunningBackup(
        backup.number(),
        backup.request(),
        backup.createdMillis(),
        backup.attempts(),
        awaited.isEmpty() ? Step.SEALING : backup.step(),
        backup.epoch(),
        awaited,
        exported,
        leftOut,
        excused,
        keyIds);
  }

  private void leaveOut(RunningBackup backup, UUID host, String why) {
    SortedMap<UUID, String> leftOut = new TreeMap<>(backup.leftOut());
    if (backup.step() == Step.SEALING) {
      // The files of the coordinator stay in the backup.
      SortedSet<UUID> excused = new TreeSet<>(backup.excused());
      excused.add(host);
      RunningBackup next =
          without(backup, host, backup.exported(), leftOut, excused, backup.keyIds());
      running = next;
      if (next.coordinator() == null || excused.size() >= MAX_EXCUSED) {
        fail(next, about(host, why));
      }
      return;
    }
    leftOut.put(host, why);
    if (backup.step() == Step.CLAIMING) {
      if (backup.attempts() >= MAX_EXCUSED
          || backup.awaited().size() == 1
          || !gaps(metadata, backup.request(), leftOut.keySet()).isEmpty()) {
        fail(backup, about(host, why));
      } else {
        start(
            backup.request(),
            backup.createdMillis(),
            backup.attempts() + 1,
            Step.CLAIMING,
            leftOut);
      }
    } else if (metadata.layoutEpoch() > backup.epoch()) {
      // The replicas at the time of the snapshots are not known any more.
      restart(backup, leftOut);
    } else if (PauseRules.splitsTransactions(metadata, backup, leftOut.keySet())) {
      restart(backup, leftOut);
    } else {
      goOnIfEnoughNodes(
          without(backup, host, backup.exported(), leftOut, backup.excused(), backup.keyIds()));
    }
  }

  private void sealed(RunningBackup backup, BackupChange.Sealed sealed) {
    List<KeptBackup> all = new ArrayList<>(kept);
    all.add(
        new KeptBackup(
            backup.number(),
            backup.request(),
            backup.createdMillis(),
            backup.exported().size(),
            backup.leftOut().size(),
            sealed.files(),
            sealed.bytes(),
            backup.keyIds(),
            false));
    Predicate<KeptBackup> isRead = each -> isRead(each, backup.createdMillis());
    kept = schedule.retained(all, isRead);
    IrreversibleStep.SCHEDULED_BACKUP.reachedIf(() -> kept.size() < all.size());
    oldestWithLogs = Math.max(oldestWithLogs, schedule.oldestWithLogs(kept, isRead));
    failure = null;
    if (backup.request().isFallback()) {
      retainFallbacks(isRead);
      // That raises the alert, and lets the schedule try a complete backup soon.
      fail(backup, "only a partial backup was possible, which is kept" + reasons(backup));
    }
    end(true);
  }

  /** Partial backups displace no complete one, so a long outage needs a limit of its own. */
  private void retainFallbacks(Predicate<KeptBackup> isRead) {
    List<KeptBackup> surplus =
        kept.reversed().stream()
            .filter(each -> each.request().isFallback())
            .skip(Math.max(1, schedule.keep()))
            .filter(isRead.negate())
            .toList();
    kept = kept.stream().filter(each -> !surplus.contains(each)).toList();
  }

  private void fail(RunningBackup backup, String why) {
    int inARow = failure == null ? 1 : failure.inARow() + 1;
    failure = new BackupState.Failure(backup.request().name(), backup.createdMillis(), why, inARow);
    if (backup.request().isScheduled()) {
      dueSeconds = Math.min(dueSeconds, backup.createdMillis() / 1_000 + RETRY_SECONDS);
    }
    end(inARow % FAILURES_WITH_UPLOADS == 0);
  }

  /**
   * @param settles false to keep the uploads for the next backup
   */
  private void end(boolean settles) {
    running = null;
    held = List.of();
    settledNumber = settles ? lastNumber : settledNumber;
    sweepEpoch = epoch;
  }

  // ---- the kept backups ----

  private @Nullable KeptBackup numbered(long number) {
    return kept.stream().filter(each -> each.number() == number).findAny().orElse(null);
  }

  /** Returns whether a command or the running restore reads a backup at a wall time. */
  private boolean isRead(KeptBackup backup, long wallMillis) {
    Restore restore = metadata.restore();
    return before.isLeased(backup, wallMillis)
        || (restore != null
            && restore.isRunning()
            && restore.source().backup().equals(backup.name()));
  }

  private Stream<BackupState.Lease> leasesWithout(UUID reader) {
    return leases.stream().filter(each -> !each.reader().equals(reader));
  }

  private void takeLease(BackupChange.TakeLease change) {
    List<BackupState.Lease> others =
        leasesWithout(change.reader())
            .filter(each -> each.untilMillis() > change.wallMillis())
            .toList();
    if (numbered(change.number()) == null) {
      refuse("the backup was deleted, or is not complete; see 'nodetool backup list'");
    } else if (others.size() >= MAX_LEASES) {
      refuse(MAX_LEASES + " commands are reading backups; try again later");
    } else {
      BackupState.Lease lease =
          new BackupState.Lease(
              change.reader(), change.number(), change.wallMillis() + LEASE_MILLIS);
      leases = Stream.concat(others.stream(), Stream.of(lease)).toList();
    }
  }

  private void delete(BackupChange.Delete delete) {
    KeptBackup backup = numbered(delete.number());
    if (backup == null) {
      return;
    }
    if (!delete.isForced() && isRead(backup, delete.wallMillis())) {
      refuse(
          "a restore, a drill or a verification is reading "
              + backup.name()
              + ": wait for its end, or use --force");
      return;
    }
    if (!delete.isForced()
        && kept.stream().filter(KeptBackup::isWhole).toList().equals(List.of(backup))) {
      refuse(
          backup.name() + " is the last complete backup: make another one first, or use --force");
      return;
    }
    IrreversibleStep.BACKUP_BY_COMMAND.reached();
    kept = kept.stream().filter(each -> !each.equals(backup)).toList();
    if (running == null) {
      end(true);
    } else {
      held = Stream.concat(held.stream(), Stream.of(backup)).toList();
    }
  }

  private void markDamaged(List<Long> numbers) {
    Set<Long> damaged = Set.copyOf(numbers);
    kept =
        kept.stream().map(each -> damaged.contains(each.number()) ? each.damaged() : each).toList();
    // A backup that was deleted meanwhile counts too: later ones may have its files.
    long newest = numbers.stream().mapToLong(Long::longValue).max().orElse(0);
    if (newest > distrustedNumber) {
      distrustedNumber = newest;
      if (running != null && running.step() != Step.CLAIMING) {
        restart(running, running.leftOut()); // it may have taken over the damaged file
      }
    }
  }

  /** Retention waits for the next complete backup, so that a wrong number can be corrected. */
  private void schedule(BackupChange.Schedule change) {
    BackupSchedule next = change.schedule();
    String invalid = next.refusal();
    if (invalid != null) {
      refuse(invalid);
    } else if (next.equals(schedule)) {
      return;
    } else if (change.before() != null && !change.before().equals(schedule)) {
      refuse("another command has changed the schedule meanwhile; check it, and try again");
    } else {
      boolean isFirst = !schedule.isOn() || !next.isOn();
      dueSeconds = isFirst ? change.wallSeconds() : next.nextAfter(change.wallSeconds());
      scheduledSeconds = change.wallSeconds();
      schedule = next;
    }
  }

  private void takeOver(BackupChange.TakeOver takeOver) {
    if (running != null) {
      refuseWhileRunning(running);
    } else if (takeOver.lastNumber() != lastNumber) {
      refusal = new ChangeOutcome.Conflict();
    } else if (takeOver.found().size() > MAX_KEPT) {
      refuse("the folder has more than " + MAX_KEPT + " backups: choose another folder");
    } else {
      oldestWithLogs = takeOver.folderId().equals(folderId) ? oldestWithLogs : 0;
      folderId = takeOver.folderId();
      kept = takeOver.found();
      lastNumber = Math.max(lastNumber + 1, takeOver.wallSeconds());
      kept.forEach(each -> lastNumber = Math.max(lastNumber, each.number()));
      failure = null;
      end(true);
    }
  }
}
