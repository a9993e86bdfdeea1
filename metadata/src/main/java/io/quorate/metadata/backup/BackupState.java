package io.quorate.metadata.backup;

import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The backups of the cluster: their schedule, the one in progress, and those that are kept. The
 * package {@code io.quorate.backup} does the work that this value asks for. Immutable. {@code
 * BackupRules} computes the next value.
 *
 * <p>A backup is deleted by removing it from {@code kept}. A <em>sweep</em> later deletes the
 * objects that no backup needs. The key of each object has the number of the backup that has
 * uploaded it, and a number is never used again. A new backup takes over only these objects of
 * earlier ones:
 *
 * <ul>
 *   <li>files of a backup that was in {@code kept} while the new one ran
 *   <li>files with a number above {@code settledNumber}, which failed backups have left
 * </ul>
 *
 * <p>So an object that is garbage by some version of this value stays garbage for ever. A sweep
 * needs no lock, can run beside an upload, and does no harm on a node that was paused for a week.
 *
 * @param dueSeconds wall time of the next scheduled backup
 * @param scheduledSeconds wall time at which the schedule was set
 * @param lastNumber the greatest number that a backup has had
 * @param settledNumber files up to this number are garbage unless a {@linkplain #needed needed}
 *     backup has them. Does not change while a backup runs
 * @param distrustedNumber files up to this number are uploaded again, because one of them is
 *     damaged
 * @param kept oldest first
 * @param held the backups that were deleted while the present one runs. It may use their files
 * @param leases of the restores, drills and verifications in progress. Some may have expired
 * @param sweepEpoch epoch of the last change that has made garbage; 0 if that was swept
 * @param drilledMillis wall time of the last successful restore drill; 0 if there was none
 * @param folderId the folder in the store belongs to this cluster if it has this ID; null before
 *     the first backup
 * @param failure null if the last backup has not failed
 * @param oldestWithLogs the backups before this number keep no archived logs
 */
public record BackupState(
    BackupSchedule schedule,
    long dueSeconds,
    long scheduledSeconds,
    long lastNumber,
    long settledNumber,
    long distrustedNumber,
    List<KeptBackup> kept,
    List<KeptBackup> held,
    List<Lease> leases,
    long sweepEpoch,
    long drilledMillis,
    @Nullable UUID folderId,
    @Nullable RunningBackup running,
    @Nullable Failure failure,
    long oldestWithLogs) {

  /** The state of a new cluster. */
  public static final BackupState NONE =
      new BackupState(
          BackupSchedule.NONE,
          0,
          0,
          0,
          0,
          0,
          List.of(),
          List.of(),
          List.of(),
          0,
          0,
          null,
          null,
          null,
          0);

  /**
   * Keeps a backup from being deleted while a command reads it. The command renews its lease, so
   * the lease of a killed command expires.
   *
   * @param reader a random ID of the command
   * @param untilMillis wall time
   */
  public record Lease(UUID reader, long number, long untilMillis) {}

  /**
   * A backup that has failed.
   *
   * @param inARow the number of failures since the last complete backup
   */
  public record Failure(String name, long createdMillis, String why, int inARow) {}

  public BackupState {
    kept = List.copyOf(kept);
    held = List.copyOf(held);
    leases = List.copyOf(leases);
  }

  /** Returns a kept backup; null if none has the name. */
  public @Nullable KeptBackup named(String name) {
    return kept.stream().filter(each -> each.name().equals(name)).findAny().orElse(null);
  }

  /** Returns the newest backup that can restore the whole cluster; null if there is none. */
  public @Nullable KeptBackup newestWhole() {
    return kept.reversed().stream().filter(KeptBackup::isWhole).findFirst().orElse(null);
  }

  /** Returns the complete backups whose objects must stay in the store, oldest first. */
  public List<KeptBackup> needed() {
    return Stream.concat(kept.stream(), held.stream())
        .sorted(Comparator.comparingLong(KeptBackup::number))
        .toList();
  }

  /** Returns whether the archived logs since a backup must stay in the store. */
  public boolean keepsLogsOf(KeptBackup backup) {
    return backup.request().hasAllKeyspaces() && backup.number() >= oldestWithLogs;
  }

  /** Returns whether a backup has a lease that has not expired at a wall time. */
  public boolean isLeased(KeptBackup backup, long wallMillis) {
    return leases.stream()
        .anyMatch(each -> each.number() == backup.number() && each.untilMillis() > wallMillis);
  }

  /** Returns whether the backup with a number has begun, and will not go on. */
  public boolean hasEnded(long number) {
    return number <= lastNumber && (running == null || running.number() != number);
  }

  /** Returns whether the backup with a number has failed, or was cancelled or deleted. */
  public boolean isGone(long number) {
    return hasEnded(number) && kept.stream().noneMatch(each -> each.number() == number);
  }

  /** Returns whether the schedule asks for a backup. Also true if a clock was far ahead. */
  public boolean isDue(long wallSeconds) {
    return schedule.isOn()
        && running == null
        && (wallSeconds >= dueSeconds
            || dueSeconds - wallSeconds > 2 * schedule.everySeconds() + 60);
  }

  /** Returns whether the schedule has made a partial backup in the period of a wall time. */
  public boolean hasPartialOfPeriod(long seconds) {
    return kept.stream()
        .anyMatch(each ->
            each.request().isFallback()
                && schedule.nextAfter(each.createdMillis() / 1_000) == schedule.nextAfter(seconds));
  }
}
