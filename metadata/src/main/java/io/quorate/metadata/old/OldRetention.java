package io.quorate.metadata.old;

import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.KeptBackup;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The old rules for the backups that a schedule keeps.
 *
 * @param isByDate true before 0.4.0, which orders the periods as their backups were made
 */
record OldRetention(BackupSchedule schedule, Predicate<KeptBackup> isLeased, boolean isByDate) {
  static boolean isValid(BackupSchedule schedule, boolean mayPause) {
    return schedule.equals(BackupSchedule.NONE)
        || (isIn(schedule.everySeconds(), mayPause ? 0 : 1, 366 * 86_400)
            && isIn(schedule.offsetSeconds(), 0, 86_399)
            && isIn(schedule.keep(), 1, 1_000)
            && isIn(schedule.keepDays(), 0, 1_000)
            && isIn(schedule.keepWeeks(), 0, 260)
            && isIn(schedule.keepMonths(), 0, 120));
  }

  private static boolean isIn(long value, long least, long most) {
    return least <= value && value <= most;
  }

  List<KeptBackup> retained(List<KeptBackup> all) {
    List<KeptBackup> intact = counted(all);
    if (!schedule.isOn() || intact.size() < schedule.keep()) {
      return all;
    }
    long oldestRecent = intact.get(intact.size() - schedule.keep()).number();
    Set<Long> periodic = new HashSet<>(firstOfPeriods(intact, schedule.keepDays(), day -> day));
    periodic.addAll(
        firstOfPeriods(intact, schedule.keepWeeks(), day -> day.with(DayOfWeek.MONDAY)));
    periodic.addAll(firstOfPeriods(intact, schedule.keepMonths(), day -> day.withDayOfMonth(1)));
    return all.stream()
        .filter(each ->
            !each.request().isScheduled()
                || each.number() >= oldestRecent
                || periodic.contains(each.number())
                || isLeased.test(each))
        .toList();
  }

  long oldestWithLogs(List<KeptBackup> all) {
    List<KeptBackup> intact = counted(all);
    List<Long> numbers = new ArrayList<>(firstOfPeriods(intact, schedule.keepDays(), day -> day));
    if (!schedule.isOn()
        || intact.size() < schedule.keep()
        || numbers.size() < schedule.keepDays()) {
      return 0;
    }
    numbers.add(intact.get(intact.size() - schedule.keep()).number());
    all.stream().filter(isLeased).forEach(each -> numbers.add(each.number()));
    return Collections.min(numbers);
  }

  private static List<KeptBackup> counted(List<KeptBackup> all) {
    return all.stream().filter(each -> each.request().isScheduled() && each.isWhole()).toList();
  }

  private List<Long> firstOfPeriods(
      List<KeptBackup> backups, int periods, UnaryOperator<LocalDate> startOfPeriod) {
    SequencedMap<LocalDate, Long> first = isByDate ? new TreeMap<>() : new LinkedHashMap<>();
    for (KeptBackup each : backups) {
      LocalDate day = LocalDate.ofEpochDay(TimeUnit.MILLISECONDS.toDays(each.createdMillis()));
      first.putIfAbsent(startOfPeriod.apply(day), each.number());
    }
    return first.reversed().values().stream().limit(periods).toList();
  }
}
