package io.quorate.coordinator.replica;

import io.quorate.coordinator.clock.CheckedClock;
import io.quorate.metadata.repair.RepairRounds;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the purge horizon is in the future, because the clocks were ahead during a repair
 * round (rule A17). New tombstones are below such a horizon, although no round has compared them.
 *
 * <p>The doubt does not end when the time reaches the horizon. It ends when the horizon has fallen,
 * when three more rounds were compared, or when the other clocks show that this one was wrong.
 *
 * <p>Safe for concurrent use.
 */
public final class FutureHorizon {
  private static final long TOLERANCE_SECONDS = CheckedClock.TOLERANCE_SECONDS;

  private final CheckedClock clock;
  private final Supplier<RepairRounds> rounds;

  /** The rounds that were found to be in the future; null without a doubt. */
  private @Nullable RepairRounds doubted;

  private long doubtedNanos;

  FutureHorizon(CheckedClock clock, Supplier<RepairRounds> rounds) {
    this.clock = clock;
    this.rounds = rounds;
  }

  /** Returns whether the horizon must not be used. To be called at least once a second. */
  public synchronized boolean isDoubted() {
    RepairRounds now = rounds.get();
    if (now.comingHorizonSeconds() > clock.earliestSeconds() + TOLERANCE_SECONDS) {
      if (doubted == null) {
        doubtedNanos = clock.nanos();
      }
      doubted = now;
    } else if (doubted != null) {
      long horizon = Math.min(doubted.comingHorizonSeconds(), now.comingHorizonSeconds());
      if (horizon <= doubtedSeconds() + TOLERANCE_SECONDS
          || now.compared() > doubted.compared() + 2) {
        doubted = null;
      }
    }
    return doubted != null;
  }

  /**
   * Returns a time just before the return of the clocks, if they agree that the horizon must fall.
   */
  public synchronized OptionalLong rewindSeconds() {
    return clock.agreedSeconds().isPresent() && isDoubted()
        ? OptionalLong.of(doubtedSeconds() - TOLERANCE_SECONDS)
        : OptionalLong.empty();
  }

  private long doubtedSeconds() {
    return clock.earliestSeconds() - TimeUnit.NANOSECONDS.toSeconds(clock.nanos() - doubtedNanos);
  }
}
