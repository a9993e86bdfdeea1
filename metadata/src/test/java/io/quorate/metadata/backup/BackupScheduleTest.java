package io.quorate.metadata.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, retention deletes a backup that the operator counts on, or backups run at wrong
 * times.
 */
class BackupScheduleTest {
  private static KeptBackup at(long hour, boolean isScheduled) {
    return new KeptBackup(
        hour,
        new BackupRequest("b" + hour, "", "", isScheduled, false),
        TimeUnit.HOURS.toMillis(hour),
        3,
        0,
        1,
        1,
        new TreeSet<>(),
        false);
  }

  @Test
  void theNewestTheFirstOfEachDayAndThoseMadeByNameAreKept() {
    BackupSchedule schedule = new BackupSchedule(3_600, 0, 2, 3);
    List<KeptBackup> kept = List.of();
    for (long hour = 0; hour < 24 * 400 + 6; hour++) {
      kept =
          schedule.retained(
              Stream.concat(kept.stream(), Stream.of(at(hour, hour != 5))).toList(), any -> false);
    }
    assertThat(kept)
        .map(KeptBackup::number)
        .containsExactly(5L, 24 * 398L, 24 * 399L, 24 * 400L, 24 * 400L + 4, 24 * 400L + 5);
  }

  @Test
  void aDamagedBackupDoesNotReplaceAnIntactOne() {
    List<KeptBackup> all = List.of(at(1, true), at(2, true).damaged());
    assertThat(new BackupSchedule(3_600, 0, 1, 0).retained(all, any -> false)).isEqualTo(all);
  }

  @Test
  void backupsBeginAtTheirTimeOfDay() {
    BackupSchedule nightly = new BackupSchedule(86_400, 3 * 3_600, 1, 0);
    assertThat(nightly.nextAfter(0)).isEqualTo(3 * 3_600);
    assertThat(nightly.nextAfter(3 * 3_600)).isEqualTo(27 * 3_600);
  }

  @Test
  void theFirstOfEachWeekAndMonthIsKeptWithoutItsLogs() {
    BackupSchedule schedule = new BackupSchedule(43_200, 0, 1, 2, 3, 4);
    List<KeptBackup> kept = List.of();
    long lastHour = 24 * LocalDate.of(1971, 2, 11).toEpochDay() + 12;
    for (long hour = 0; hour <= lastHour; hour += 12) {
      kept =
          schedule.retained(
              Stream.concat(kept.stream(), Stream.of(at(hour, true))).toList(), _ -> false);
    }
    assertThat(kept)
        .map(each -> Instant.ofEpochMilli(each.createdMillis()).toString().substring(5, 13))
        .containsExactly(
            "11-01T00",
            "12-01T00",
            "01-01T00",
            "01-25T00",
            "02-01T00",
            "02-08T00",
            "02-10T00",
            "02-11T00",
            "02-11T12");
    assertThat(schedule.oldestWithLogs(kept, _ -> false)).isEqualTo(lastHour - 36);
  }

  @Test
  void aBackupFromAFarFutureCountsAsOnePeriod() {
    BackupSchedule schedule = new BackupSchedule(3_600, 0, 1, 3, 0, 3);
    List<KeptBackup> all = List.of(at(1, true), at(1_000, true), at(1_000_000, true));
    assertThat(schedule.retained(all, _ -> false)).isEqualTo(all);
    assertThat(schedule.oldestWithLogs(all, _ -> false)).isEqualTo(1);
  }

  @Test
  void aYoungScheduleLeavesTheLogsOfEarlierBackups() {
    List<KeptBackup> all = List.of(at(1, false), at(30, true), at(31, true));
    assertThat(new BackupSchedule(3_600, 0, 3, 0).oldestWithLogs(all, _ -> false)).isZero();
    assertThat(new BackupSchedule(3_600, 0, 1, 2).oldestWithLogs(all, _ -> false)).isZero();
  }

  @Test
  void aBackupFromTheFutureDoesNotStayTheNewestOfItsPeriods() {
    BackupSchedule schedule = new BackupSchedule(3_600, 0, 1, 0, 0, 1);
    KeptBackup wrong =
        new KeptBackup(
            0,
            at(0, true).request(),
            at(9_000, true).createdMillis(),
            1,
            0,
            0,
            0,
            new TreeSet<>(),
            false);
    List<KeptBackup> all = List.of(wrong, at(1, true), at(2, true));
    assertThat(schedule.retained(all, _ -> false)).isEqualTo(all.subList(1, 3));
  }
}
