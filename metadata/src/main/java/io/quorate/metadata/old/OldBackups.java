package io.quorate.metadata.old;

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

/** The old rules for backups. */
final class OldBackups {
  private static final int MAX_KEPT = 2_500;
  private static final int MAX_ATTEMPTS = 10;
  private static final int MAX_EXCUSED = 3;
  private static final int MAX_REASON_LENGTH = 500;
  private static final int FAILURES_WITH_UPLOADS = 8;
  private static final long RETRY_SECONDS = 600;
  private static final long LEASE_MILLIS = 600_000;
  private static final int MAX_LEASES = 100;
  private final ClusterMetadata metadata;
  private final long epoch;
  private final BackupState before;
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
  private boolean isRefused;

  private OldBackups(ClusterMetadata metadata) {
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

  static @Nullable ClusterMetadata apply(ClusterMetadata metadata, BackupChange change) {
    OldBackups rules = new OldBackups(metadata);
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

  private @Nullable ClusterMetadata outcome() {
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
    return isRefused || next.equals(before)
        ? null
        : OldPauses.follow(metadata.next(draft -> draft.backups = next));
  }

  private void begin(BackupChange.Begin begin) {
    BackupRequest request = begin.request();
    long seconds = begin.wallMillis() / 1_000;
    isRefused =
        running != null
            || begin.lastNumber() != lastNumber
            || (request.isScheduled() && !before.isDue(seconds))
            || before.named(request.name()) != null;
    if (!isRefused) {
      folderId = folderId == null ? begin.folderId() : folderId;
      dueSeconds = request.isScheduled() ? schedule.nextAfter(seconds) : dueSeconds;
      lastNumber = Math.max(lastNumber + 1, seconds);
      SortedMap<UUID, String> down = new TreeMap<>();
      begin.down().forEach(host -> down.put(host, "it is down"));
      start(request, begin.wallMillis(), 1, Step.CLAIMING, down);
    }
  }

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
          (Release.V0_3.isIn(metadata)
                  ? "a node restarted, joined or was too slow"
                  : "the schema or the owners of rows changed")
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

  private void restart(RunningBackup backup, Map<UUID, String> absent) {
    lastNumber++;
    sweepEpoch = epoch;
    start(backup.request(), backup.createdMillis(), backup.attempts() + 1, Step.UPLOADING, absent);
  }

  private void goOnIfEnoughNodes(RunningBackup backup) {
    String gaps = gaps(backup.request(), backup.leftOut().keySet());
    if (backup.awaited().isEmpty() && backup.exported().isEmpty()) {
      fail(backup, "no node can take part" + reasons(backup));
    } else if (!gaps.isEmpty()) {
      fail(
          backup,
          "it would be missing writes that a quorum has acknowledged ("
              + gaps
              + ")"
              + reasons(backup));
    } else {
      running = backup;
    }
  }

  private String gaps(BackupRequest request, Set<UUID> absent) {
    return request.acceptsGaps()
        ? ""
        : OldLosses.ranges(
            metadata, absent, metadata.keyspaces().stream().filter(request::covers).toList());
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
      isRefused = true;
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
          isRefused = true;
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
          || !gaps(backup.request(), leftOut.keySet()).isEmpty()) {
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
      restart(backup, leftOut);
    } else if (OldPauses.splitsTransactions(metadata, backup, leftOut.keySet())) {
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
    OldRetention retention = new OldRetention(schedule, isRead, !Release.V0_4.isIn(metadata));
    kept = retention.retained(all);
    if (Release.V0_3.isIn(metadata)) {
      oldestWithLogs = Math.max(oldestWithLogs, retention.oldestWithLogs(kept));
    }
    failure = null;
    if (backup.request().isFallback()) {
      retainFallbacks(isRead);
      fail(backup, "only a partial backup was possible, which is kept" + reasons(backup));
    }
    end(true);
  }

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

  private void end(boolean settles) {
    running = null;
    held = List.of();
    settledNumber = settles ? lastNumber : settledNumber;
    sweepEpoch = epoch;
  }

  private @Nullable KeptBackup numbered(long number) {
    return kept.stream().filter(each -> each.number() == number).findAny().orElse(null);
  }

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
    if (numbered(change.number()) != null && others.size() < MAX_LEASES) {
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
    boolean isLast = kept.stream().filter(KeptBackup::isWhole).toList().equals(List.of(backup));
    if (!delete.isForced() && (isLast || isRead(backup, delete.wallMillis()))) {
      return;
    }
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
    long newest = numbers.stream().mapToLong(Long::longValue).max().orElse(0);
    if (newest > distrustedNumber) {
      distrustedNumber = newest;
      if (running != null && running.step() != Step.CLAIMING) {
        restart(running, running.leftOut());
      }
    }
  }

  private void schedule(BackupChange.Schedule change) {
    BackupSchedule next = change.schedule();
    if (OldRetention.isValid(next, Release.V0_4.isIn(metadata))
        && !next.equals(schedule)
        && (change.before() == null || change.before().equals(schedule))) {
      boolean isFirst = !schedule.isOn() || !next.isOn();
      dueSeconds = isFirst ? change.wallSeconds() : next.nextAfter(change.wallSeconds());
      scheduledSeconds = change.wallSeconds();
      schedule = next;
    }
  }

  private void takeOver(BackupChange.TakeOver takeOver) {
    isRefused =
        running != null
            || takeOver.lastNumber() != lastNumber
            || takeOver.found().size() > MAX_KEPT;
    if (!isRefused) {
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
