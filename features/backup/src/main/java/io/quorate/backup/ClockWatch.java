package io.quorate.backup;

import io.quorate.environment.Clock;
import io.quorate.sstable.commitlog.CommitLogArchive.Doubt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Finds the times at which the wall clock of this node cannot date the records of its log: when it
 * jumps forward, between a jump and its correction, and while it differs from the clocks of the
 * other nodes. A jump back shows in the log itself.
 *
 * <p>Example: at 10:00:00 the clock jumps to 10:00:55. A write at the true time 10:00:02 is logged
 * with 10:00:57, so a restore to 10:00:10 would lack it. If the old time was the wrong one, such a
 * restore would have too much. So all times between the two readings are in doubt.
 *
 * <p>Owned by one shard.
 */
final class ClockWatch {
  /** A clock that stays wrong raises a new doubt at this interval. */
  private static final long SPAN_MICROS = TimeUnit.SECONDS.toMicros(10);

  /** The correction of a greater lead leaves a gap in the archive, so it needs no doubt. */
  private static final long MAX_MARGIN_MICROS = TimeUnit.MINUTES.toMicros(1);

  /** The intervals of a doubt get longer if a clock was wrong for more than a month. */
  private static final int MAX_INTERVALS = 5_000;

  private final Clock clock;
  private final LongSupplier offsetMicros;
  private final Consumer<Doubt> doubts;
  private long lastWallMicros;
  private long lastNanos;
  private long lastJumpMicros;
  private long beforeJumpMicros;
  private Doubt lastOfOffset = new Doubt(0, 0);

  /** The offset that a jump has just corrected. The other nodes may still report it for a while. */
  private long correctedMicros;

  private long correctedAtNanos;

  /**
   * @param offsetMicros tells how far the wall clock is ahead of those of the other nodes
   */
  ClockWatch(Clock clock, LongSupplier offsetMicros, Consumer<Doubt> doubts) {
    this.clock = clock;
    this.offsetMicros = offsetMicros;
    this.doubts = doubts;
    this.lastNanos = clock.nanos();
    this.lastWallMicros = lastNanos / 1_000 + clock.wallLeadMicros();
  }

  /** Judges the time since the last call. */
  void check() {
    long nanos = clock.nanos();
    long wall = nanos / 1_000 + clock.wallLeadMicros();
    long elapsed = (nanos - lastNanos) / 1_000;
    long jump = wall - lastWallMicros - elapsed;
    if (Math.abs(jump) > Doubt.TOLERANCE_MICROS) {
      jumped(jump, wall);
    }
    long offset = offsetMicros.getAsLong();
    boolean isOutdated =
        correctedMicros != 0
            && Math.abs(offset - correctedMicros) <= Doubt.TOLERANCE_MICROS / 2
            && (nanos - correctedAtNanos) / 1_000 < SPAN_MICROS / 2;
    if (Math.abs(offset) > Doubt.TOLERANCE_MICROS && !isOutdated) {
      long from = Math.min(wall, wall - offset) - elapsed;
      long until = wall - offset + Math.clamp(offset, 0, MAX_MARGIN_MICROS);
      if (!lastOfOffset.contains(from) || !lastOfOffset.contains(until)) {
        lastOfOffset = new Doubt(from, until + SPAN_MICROS);
        doubts.accept(lastOfOffset);
      }
    }
    lastWallMicros = wall;
    lastNanos = nanos;
  }

  private void jumped(long micros, long wall) {
    if (micros > 0) {
      doubts.accept(new Doubt(lastWallMicros, wall));
    }
    // A jump that undoes the last one shows that the clock was wrong all the time between them.
    if (Math.abs(micros + lastJumpMicros) < Math.abs(micros) / 2) {
      long from = beforeJumpMicros - Math.clamp(micros, 0, MAX_MARGIN_MICROS);
      doubtInIntervals(from, wall + Math.clamp(-micros, 0, MAX_MARGIN_MICROS));
      lastJumpMicros = 0;
      correctedMicros = -micros;
      correctedAtNanos = clock.nanos();
    } else {
      correctedMicros = 0;
      lastJumpMicros = micros;
      beforeJumpMicros = lastWallMicros;
    }
  }

  /** A restore ignores a doubt that begins long before its backup, so each interval is short. */
  private void doubtInIntervals(long fromMicros, long untilMicros) {
    long length = Math.max(ArchivedLogs.MARGIN_MICROS, (untilMicros - fromMicros) / MAX_INTERVALS);
    for (long from = fromMicros; from <= untilMicros; from += length) {
      doubts.accept(new Doubt(from, Math.min(from + length - 1, untilMicros)));
    }
  }
}
