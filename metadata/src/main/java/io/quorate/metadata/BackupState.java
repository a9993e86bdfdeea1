package io.quorate.metadata;

import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The backups of the cluster: their schedule, the one in progress, and those that are kept. The
 * package {@code io.quorate.node.backup} does the work that this value asks for. Immutable. {@code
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
 * @param folderId the folder in the store belongs to this cluster if it has this ID; null before
 *     the first backup
 * @param dueSeconds wall time of the next scheduled backup
 * @param scheduledSeconds wall time at which the schedule was set
 * @param lastNumber the greatest number that a backup has had
 * @param settledNumber files up to this number are garbage unless a {@linkplain #needed needed}
 *     backup has them. Does not change while a backup runs
 * @param distrustedNumber files up to this number are uploaded again, because one of them is
 *     damaged
 * @param kept oldest first
 * @param held the backups that were deleted while the present one runs. It may use their files
 * @param failure null if the last backup has not failed
 * @param sweepEpoch epoch of the last change that has made garbage; 0 if that was swept
 * @param drilledMillis wall time of the last successful restore drill; 0 if there was none
 */
public record BackupState(
    @Nullable UUID folderId,
    BackupSchedule schedule,
    long dueSeconds,
    long scheduledSeconds,
    long lastNumber,
    long settledNumber,
    long distrustedNumber,
    @Nullable RunningBackup running,
    List<KeptBackup> kept,
    List<KeptBackup> held,
    @Nullable Failure failure,
    long sweepEpoch,
    long drilledMillis) {

  /** The state of a new cluster. */
  public static final BackupState NONE =
      new BackupState(
          null, BackupSchedule.NONE, 0, 0, 0, 0, 0, null, List.of(), List.of(), null, 0, 0);

  /**
   * A backup that has failed.
   *
   * @param inARow the number of failures since the last complete backup
   */
  public record Failure(String name, long createdMillis, String why, int inARow) {}

  public BackupState {
    kept = List.copyOf(kept);
    held = List.copyOf(held);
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

  /** Returns whether the backup with a number has begun, and will not go on. */
  public boolean hasEnded(long number) {
    return number <= lastNumber && (running == null || running.number() != number);
  }

  /** Returns whether the schedule asks for a backup. Also true if a clock was far ahead. */
  public boolean isDue(long wallSeconds) {
    return schedule.isOn()
        && running == null
        && (wallSeconds >= dueSeconds
            || dueSeconds - wallSeconds > 2 * schedule.everySeconds() + 60);
  }
}
