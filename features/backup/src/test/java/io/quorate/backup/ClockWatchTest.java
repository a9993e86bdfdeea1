package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Clock;
import io.quorate.sstable.commitlog.CommitLogArchive.Doubt;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, a restore trusts a clock that was wrong since before its backup. */
class ClockWatchTest implements Clock {
  private static final long MINUTE = 60_000_000;

  private long trueMicros;
  private long errorMicros;

  @Override
  public long nanos() {
    return trueMicros * 1_000;
  }

  @Override
  public long wallMicros() {
    return trueMicros + errorMicros;
  }

  @Test
  void eachTimeBetweenAJumpAndItsCorrectionIsInADoubtThatARestoreRegards() {
    List<Doubt> doubts = new ArrayList<>();
    ClockWatch watch = new ClockWatch(this, () -> 0, doubts::add);
    errorMicros = 55_000_000;
    watch.check();
    trueMicros = 120 * MINUTE;
    watch.check();
    errorMicros = 0;
    watch.check();

    for (int minute = 0; minute <= 120; minute++) {
      long backup = minute * MINUTE;
      assertThat(doubts)
          .anyMatch(doubt ->
              doubt.contains(backup) && doubt.fromMicros() >= backup - ArchivedLogs.MARGIN_MICROS);
    }
    assertThat(doubts).noneMatch(doubt -> doubt.contains(122 * MINUTE));
  }
}
