package io.quorate.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedWorld;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** If this breaks, background work overloads a node, or one kind of it never ends. */
class ThrottleTest {
  private static final long SECOND = 1_000_000_000;

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final Environment environment = world.addHost("a", 1).boot();
  private final Throttle throttle = new Throttle(environment.clock(), 1_000_000);

  /** Starts a user that needs some time for each page, and returns the number of its pages. */
  private AtomicLong use(int pageBytes, long workNanos) {
    AtomicLong pages = new AtomicLong();
    next(pages, pageBytes, workNanos);
    return pages;
  }

  private void next(AtomicLong pages, int pageBytes, long workNanos) {
    pages.incrementAndGet();
    long pause = throttle.pauseNanos(pageBytes);
    environment
        .shards()
        .get(0)
        .schedule(pause + workNanos, () -> next(pages, pageBytes, workNanos));
  }

  @Test
  void theTimeOfTheWorkDoesNotLowerTheRate() {
    AtomicLong pages = use(4_000, 2_500_000);
    world.runFor(10 * SECOND);
    assertThat(4_000 * pages.get()).isBetween(9_900_000L, 10_200_000L);
  }

  @Test
  void usersShareTheRateAndTakeTurns() {
    AtomicLong large = use(100_000, 1_000);
    AtomicLong other = use(100_000, 1_000);
    AtomicLong small = use(1_000, 1_000);
    world.runFor(100 * SECOND);
    assertThat(100_000 * (large.get() + other.get()) + 1_000 * small.get())
        .isBetween(99_000_000L, 101_000_000L);
    assertThat(small.get()).isBetween(large.get() - 1, large.get() + 1);
  }

  @Test
  void anIdleTimeGivesOnlyASmallBurst() {
    assertThat(throttle.pauseNanos(1)).isZero();
    world.runFor(100 * SECOND);
    assertThat(throttle.pauseNanos(1_100_000)).isEqualTo(SECOND);
    throttle.limitTo(0);
    assertThat(throttle.pauseNanos(1_000_000)).isZero();
  }
}
