package io.quorate.metadata;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * When the cluster makes backups by itself, and which of these it keeps. Retention counts backups,
 * not their age. So neither a wrong clock nor a long series of failures deletes the last ones.
 *
 * @param everySeconds 0 if there is no schedule
 * @param offsetSeconds backups begin at this time after the Unix epoch, plus multiples of {@code
 *     everySeconds}
 * @param keep the number of newest backups that are kept
 * @param keepDays also kept is the first backup of a day (UTC), for this many days with backups
 */
public record BackupSchedule(long everySeconds, long offsetSeconds, int keep, int keepDays) {
  public static final BackupSchedule NONE = new BackupSchedule(0, 0, 0, 0);

  private static final int MOST_KEPT = 1_000;
  private static final long LONGEST_SECONDS = TimeUnit.DAYS.toSeconds(366);

  public boolean isOn() {
    return everySeconds > 0;
  }

  /** Returns the reason why this schedule is invalid; null if it is valid. */
  @Nullable String refusal() {
    if (equals(NONE)) {
      return null;
    }
    if (everySeconds < 1 || everySeconds > LONGEST_SECONDS) {
      return "the time between two backups must be at least a second, and at most 366 days";
    }
    if (offsetSeconds < 0 || offsetSeconds >= TimeUnit.DAYS.toSeconds(1)) {
      return "the time of day must be from 00:00 to 23:59";
    }
    return keep < 1 || keep > MOST_KEPT || keepDays < 0 || keepDays > MOST_KEPT
        ? "a schedule keeps 1 to " + MOST_KEPT + " backups, and 0 to " + MOST_KEPT + " days"
        : null;
  }

  /** Returns the first time of a backup that is later than a wall time. */
  long nextAfter(long seconds) {
    return seconds + everySeconds - Math.floorMod(seconds - offsetSeconds, everySeconds);
  }

  /**
   * Returns the backups that retention keeps. A damaged backup does not count.
   *
   * @param all oldest first
   * @param isLeased tells the backups that stay in addition to those that the schedule asks for
   */
  List<KeptBackup> retained(List<KeptBackup> all, Predicate<KeptBackup> isLeased) {
    List<KeptBackup> intact =
        all.stream().filter(each -> each.request().isScheduled() && each.isWhole()).toList();
    if (!isOn() || intact.size() < keep) {
      return all;
    }
    long oldestRecent = intact.get(intact.size() - keep).number();
    TreeMap<Long, Long> firstByDay = new TreeMap<>();
    for (KeptBackup each : intact) {
      firstByDay.putIfAbsent(TimeUnit.MILLISECONDS.toDays(each.createdMillis()), each.number());
    }
    Set<Long> daily =
        firstByDay.descendingMap().values().stream().limit(keepDays).collect(Collectors.toSet());
    return all.stream()
        .filter(each ->
            !each.request().isScheduled()
                || each.number() >= oldestRecent
                || daily.contains(each.number())
                || isLeased.test(each))
        .toList();
  }
}
