package io.quorate.metadata.backup;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * When the cluster makes backups by itself, and which of these it keeps. Retention counts backups,
 * not their age. So neither a wrong clock nor a long series of failures deletes the last ones.
 *
 * @param everySeconds 0 if the schedule is off
 * @param offsetSeconds backups begin at this time after the Unix epoch, plus multiples of {@code
 *     everySeconds}
 * @param keep the number of newest backups that are kept
 * @param keepDays also kept is the first backup of a day (UTC), for this many days with backups
 * @param keepWeeks the same for weeks, which begin on Monday
 * @param keepMonths the same for months
 */
public record BackupSchedule(
    long everySeconds, long offsetSeconds, int keep, int keepDays, int keepWeeks, int keepMonths) {
  public static final BackupSchedule NONE = new BackupSchedule(0, 0, 0, 0);

  private static final int MOST_KEPT = 1_000;
  private static final int MOST_WEEKS = 260;
  private static final int MOST_MONTHS = 120;
  private static final long LONGEST_SECONDS = TimeUnit.DAYS.toSeconds(366);

  /** A schedule without weekly and monthly backups. */
  public BackupSchedule(long everySeconds, long offsetSeconds, int keep, int keepDays) {
    this(everySeconds, offsetSeconds, keep, keepDays, 0, 0);
  }

  public boolean isOn() {
    return everySeconds > 0;
  }

  /** Returns this schedule with another interval; 0 switches it off. */
  public BackupSchedule every(long seconds) {
    return new BackupSchedule(seconds, offsetSeconds, keep, keepDays, keepWeeks, keepMonths);
  }

  /**
   * Returns the backups that this schedule does not keep.
   *
   * @param all oldest first
   */
  public List<KeptBackup> expired(List<KeptBackup> all) {
    Set<KeptBackup> staying = new HashSet<>(retained(all, _ -> false));
    return all.stream().filter(each -> !staying.contains(each)).toList();
  }

  /**
   * Returns the backups that the next scheduled backup deletes only because this schedule replaces
   * another one.
   *
   * @param all oldest first
   */
  public List<KeptBackup> givenUp(BackupSchedule before, List<KeptBackup> all, long wallMillis) {
    List<KeptBackup> later = withNext(all, wallMillis);
    Set<KeptBackup> anyway =
        new HashSet<>(before.equals(NONE) ? List.of() : before.every(everySeconds).expired(later));
    return expired(later).stream().filter(each -> !anyway.contains(each)).toList();
  }

  /** As {@link #givenUp}, for archived logs: returns whether any are given up. */
  public boolean givesUpLogs(BackupState before, long wallMillis) {
    if (before.schedule().equals(NONE)) {
      return false;
    }
    List<KeptBackup> later = withNext(before.kept(), wallMillis);
    long anyway = before.schedule().every(everySeconds).oldestWithLogs(later, _ -> false);
    long from = Math.max(before.oldestWithLogs(), anyway);
    long to = oldestWithLogs(later, _ -> false);
    return later.stream().anyMatch(each -> from <= each.number() && each.number() < to);
  }

  private static List<KeptBackup> withNext(List<KeptBackup> all, long wallMillis) {
    List<KeptBackup> later = new ArrayList<>(all);
    BackupRequest next = new BackupRequest("next", "", "", true, false);
    later.add(new KeptBackup(Long.MAX_VALUE, next, wallMillis, 1, 0, 0, 0, new TreeSet<>(), false));
    return later;
  }

  /** Returns the reason why this schedule is invalid; null if it is valid. */
  public @Nullable String refusal() {
    if (equals(NONE)) {
      return null;
    }
    if (everySeconds < 0 || everySeconds > LONGEST_SECONDS) {
      return "the time between two backups must be at least a second, and at most 366 days";
    }
    if (offsetSeconds < 0 || offsetSeconds >= TimeUnit.DAYS.toSeconds(1)) {
      return "the time of day must be from 00:00 to 23:59";
    }
    if (keepWeeks < 0 || keepWeeks > MOST_WEEKS || keepMonths < 0 || keepMonths > MOST_MONTHS) {
      return "a schedule keeps 0 to " + MOST_WEEKS + " weeks, and 0 to " + MOST_MONTHS + " months";
    }
    return keep < 1 || keep > MOST_KEPT || keepDays < 0 || keepDays > MOST_KEPT
        ? "a schedule keeps 1 to " + MOST_KEPT + " backups, and 0 to " + MOST_KEPT + " days"
        : null;
  }

  /** Returns the first time of a backup that is later than a wall time. */
  public long nextAfter(long seconds) {
    return seconds + everySeconds - Math.floorMod(seconds - offsetSeconds, everySeconds);
  }

  /**
   * Returns the backups that retention keeps. A damaged backup does not count.
   *
   * @param all oldest first
   * @param isLeased tells the backups that stay in addition to those that the schedule asks for
   */
  public List<KeptBackup> retained(List<KeptBackup> all, Predicate<KeptBackup> isLeased) {
    List<KeptBackup> intact = counted(all);
    if (!isOn() || intact.size() < keep) {
      return all;
    }
    long oldestRecent = intact.get(intact.size() - keep).number();
    Set<Long> periodic = new HashSet<>(firstOfPeriods(intact, keepDays, day -> day));
    periodic.addAll(firstOfPeriods(intact, keepWeeks, day -> day.with(DayOfWeek.MONDAY)));
    periodic.addAll(firstOfPeriods(intact, keepMonths, day -> day.withDayOfMonth(1)));
    return all.stream()
        .filter(each ->
            !each.request().isScheduled()
                || each.number() >= oldestRecent
                || periodic.contains(each.number())
                || isLeased.test(each))
        .toList();
  }

  /**
   * Returns the number of the oldest backup that needs archived logs: the oldest of the newest, the
   * daily and the leased ones. Returns 0 until the schedule has made as many backups as it keeps of
   * these.
   *
   * @param all oldest first
   */
  public long oldestWithLogs(List<KeptBackup> all, Predicate<KeptBackup> isLeased) {
    List<KeptBackup> intact = counted(all);
    List<Long> numbers = new ArrayList<>(firstOfPeriods(intact, keepDays, day -> day));
    if (!isOn() || intact.size() < keep || numbers.size() < keepDays) {
      return 0;
    }
    numbers.add(intact.get(intact.size() - keep).number());
    all.stream().filter(isLeased).forEach(each -> numbers.add(each.number()));
    return Collections.min(numbers);
  }

  private static List<KeptBackup> counted(List<KeptBackup> all) {
    return all.stream().filter(each -> each.request().isScheduled() && each.isWhole()).toList();
  }

  /** Returns the number of the first backup in each of the last periods that have a backup. */
  private static List<Long> firstOfPeriods(
      List<KeptBackup> backups, int periods, UnaryOperator<LocalDate> startOfPeriod) {
    SequencedMap<LocalDate, Long> first = new LinkedHashMap<>();
    for (KeptBackup each : backups) {
      LocalDate day = LocalDate.ofEpochDay(TimeUnit.MILLISECONDS.toDays(each.createdMillis()));
      first.putIfAbsent(startOfPeriod.apply(day), each.number());
    }
    return first.reversed().values().stream().limit(periods).toList();
  }
}
