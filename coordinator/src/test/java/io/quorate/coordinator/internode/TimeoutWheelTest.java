package io.quorate.coordinator.internode;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Environment;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, a request never times out, or times out too early. */
public class TimeoutWheelTest {
  private static final long TURN_NANOS = 1024 * TimeoutWheel.TICK_NANOS;

  /** Two ticks, and the delay of a task on its shard. */
  private static final long LATENESS_NANOS = 2 * TimeoutWheel.TICK_NANOS + 1_000_000;

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final long startNanos = world.nowNanos();
  private final SimulatedHost host = world.addHost("node", 1);
  private final Environment environment = host.boot();
  private final TimeoutWheel wheel =
      new TimeoutWheel(environment.clock(), environment.shards().get(0));

  private final class Deadline extends TimeoutWheel.Entry {
    private final long at;
    private final Runnable then;
    private final List<Long> firedAt = new ArrayList<>();

    /**
     * @param elapsedNanos time since the start of the world
     */
    Deadline(long elapsedNanos, Runnable then) {
      this.at = startNanos + elapsedNanos;
      this.then = then;
    }

    Deadline(long elapsedNanos) {
      this(elapsedNanos, () -> {});
    }

    Deadline enter() {
      wheel.enter(this, at);
      return this;
    }

    @Override
    public void timedOut() {
      firedAt.add(world.nowNanos());
      then.run();
    }

    void firedOnTime() {
      assertThat(firedAt).hasSize(1);
      assertThat(firedAt.getFirst()).isBetween(at, at + LATENESS_NANOS);
    }
  }

  private void run(long nanos) {
    world.runFor(nanos);
  }

  @Test
  void everyTimeoutFiresOnceAtItsDeadline() {
    Randomness random = world.random();
    List<Deadline> deadlines = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      long now = world.elapsedNanos();
      // Many timeouts per slot, over several turns of the wheel.
      deadlines.add(new Deadline(now + random.nextInt(2_000) * 25_000_000L + i).enter());
      if (i % 100 == 0) {
        run(random.nextInt(40_000_000));
      }
    }
    run(TimeUnit.SECONDS.toNanos(60));
    deadlines.forEach(Deadline::firedOnTime);
  }

  @Test
  void removedTimeoutsDoNotFire() {
    List<Deadline> left = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      left.add(new Deadline(TimeUnit.MILLISECONDS.toNanos(100 + i % 3)).enter());
    }
    Deadline stays = new Deadline(TimeUnit.MILLISECONDS.toNanos(101)).enter();
    run(TimeUnit.MILLISECONDS.toNanos(50));
    left.forEach(TimeoutWheel.Entry::leaveWheel);
    left.forEach(TimeoutWheel.Entry::leaveWheel);
    run(2 * TURN_NANOS);
    stays.firedOnTime();
    assertThat(left).allSatisfy(deadline -> assertThat(deadline.firedAt).isEmpty());
  }

  /** Otherwise an almost idle node would spend much of its CPU time on timers. */
  @Test
  void requestsThatEndInTimeWakeTheShardSeldom() {
    WatchedTimers shard = new WatchedTimers(environment.shards().get(0));
    TimeoutWheel counted = new TimeoutWheel(environment.clock(), shard);
    for (int i = 0; i < 10_000; i++) {
      Deadline request = new Deadline(world.elapsedNanos() + TimeUnit.SECONDS.toNanos(2));
      counted.enter(request, request.at);
      run(1_000_000);
      request.leaveWheel();
    }
    assertThat(shard.fired).isLessThan(30);
  }

  /** Otherwise each read would wake its shard a second time, after its answer has come. */
  @Test
  void shortWaitsThatEndInTimeNeverWakeTheShard() {
    WatchedTimers shard = new WatchedTimers(environment.shards().get(0));
    TimeoutWheel counted = new TimeoutWheel(environment.clock(), shard, 2_000_000);
    for (int i = 0; i < 1_000; i++) {
      Deadline wait = new Deadline(world.elapsedNanos() + 5_000_000);
      counted.enter(wait, wait.at);
      run(1_000_000);
      wait.leaveWheel();
      run(10_000_000);
    }
    assertThat(shard.fired).isZero();
    Deadline overdue = new Deadline(world.elapsedNanos() + 5_000_000);
    counted.enter(overdue, overdue.at);
    run(10_000_000);
    overdue.firedOnTime();
  }

  /** Otherwise one bug would end all timeouts of its shard. */
  @Test
  void afterAnExceptionTheOtherTimeoutsFire() {
    WatchedTimers shard = new WatchedTimers(environment.shards().get(0));
    TimeoutWheel watched = new TimeoutWheel(environment.clock(), shard);
    long at = TimeUnit.MILLISECONDS.toNanos(100);
    Deadline faulty =
        new Deadline(
            at,
            () -> {
              throw new IllegalStateException("on purpose");
            });
    Deadline behind = new Deadline(at);
    Deadline later = new Deadline(2 * at);
    for (Deadline each : List.of(faulty, behind, later)) {
      watched.enter(each, each.at);
    }
    run(TimeUnit.SECONDS.toNanos(1));
    assertThat(shard.failed).isEqualTo(1);
    behind.firedOnTime();
    later.firedOnTime();
  }

  private static final class WatchedTimers implements Shard {
    private final Shard shard;
    private int fired;
    private int failed;

    WatchedTimers(Shard shard) {
      this.shard = shard;
    }

    @Override
    public int index() {
      return shard.index();
    }

    @Override
    public boolean isCurrent() {
      return shard.isCurrent();
    }

    @Override
    public void execute(Runnable task) {
      shard.execute(task);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
      return shard.schedule(
          delayNanos,
          () -> {
            fired++;
            try {
              task.run();
            } catch (IllegalStateException e) {
              failed++;
            }
          });
    }

    @Override
    public void afterCurrentBatch(Runnable task) {
      shard.afterCurrentBatch(task);
    }
  }

  @Test
  void aTimeoutThatIsAddedAgainHasTheNewDeadline() {
    Deadline first = new Deadline(TimeUnit.MILLISECONDS.toNanos(100)).enter();
    wheel.enter(first, TimeUnit.MILLISECONDS.toNanos(500));
    run(TimeUnit.SECONDS.toNanos(1));
    assertThat(first.firedAt).hasSize(1);
    assertThat(first.firedAt.getFirst()).isGreaterThanOrEqualTo(500_000_000);
  }

  @Test
  void aDeadlineSeveralTurnsAwayFiresInItsTurn() {
    Deadline far = new Deadline(5 * TURN_NANOS + 12_345).enter();
    run(5 * TURN_NANOS);
    assertThat(far.firedAt).isEmpty();
    run(LATENESS_NANOS);
    far.firedOnTime();
  }

  @Test
  void aPastDeadlineFiresSoon() {
    List<Deadline> late = new ArrayList<>();
    Deadline outer =
        new Deadline(
            TimeUnit.MILLISECONDS.toNanos(100),
            () -> late.add(new Deadline(TimeUnit.MILLISECONDS.toNanos(1)).enter()));
    outer.enter();
    run(TimeUnit.MILLISECONDS.toNanos(200));
    outer.firedOnTime();
    assertThat(late.getFirst().firedAt).as("not a turn of the wheel later").hasSize(1);
  }

  @Test
  void aTimeoutMayRemoveAndMoveOthers() {
    long at = TimeUnit.MILLISECONDS.toNanos(100);
    long later = TimeUnit.MILLISECONDS.toNanos(700);
    Deadline removed = new Deadline(at);
    Deadline moved = new Deadline(at);
    Deadline remover =
        new Deadline(
            at,
            () -> {
              removed.leaveWheel();
              wheel.enter(moved, startNanos + later);
            });
    Deadline behind = new Deadline(at);
    remover.enter();
    moved.enter();
    removed.enter();
    behind.enter();
    run(TimeUnit.SECONDS.toNanos(1));
    remover.firedOnTime();
    behind.firedOnTime();
    assertThat(removed.firedAt).isEmpty();
    assertThat(moved.firedAt).hasSize(1);
    assertThat(moved.firedAt.getFirst())
        .isBetween(startNanos + later, startNanos + later + LATENESS_NANOS);
  }

  @Test
  void aTimeoutMayAddAnother() {
    int[] count = new int[1];
    Runnable[] again = new Runnable[1];
    again[0] =
        () -> {
          count[0]++;
          new Deadline(world.elapsedNanos() + 10_000_000, again[0]).enter();
        };
    again[0].run();
    run(TimeUnit.SECONDS.toNanos(2));
    assertThat(count[0]).isBetween(60, 130);
  }

  @Test
  void anEmptyWheelTicksAgainWhenATimeoutIsAdded() {
    for (long millis : new long[] {100, 2_000}) {
      long now = world.elapsedNanos();
      new Deadline(now + TimeUnit.MILLISECONDS.toNanos(millis)).enter().leaveWheel();
      run(TimeUnit.SECONDS.toNanos(30));
      assertThat(world.step()).as("the shard has nothing to do").isFalse();
      Deadline next =
          new Deadline(world.elapsedNanos() + TimeUnit.MILLISECONDS.toNanos(100)).enter();
      run(TimeUnit.SECONDS.toNanos(1));
      next.firedOnTime();
    }
  }

  @Test
  void afterALongPauseAllDueTimeoutsFire() {
    List<Deadline> due = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      due.add(new Deadline(TimeUnit.MILLISECONDS.toNanos(30 + 7L * i)).enter());
    }
    Deadline far = new Deadline(6 * TURN_NANOS).enter();
    run(TimeUnit.MILLISECONDS.toNanos(20));
    host.pause(4 * TURN_NANOS);
    run(4 * TURN_NANOS + LATENESS_NANOS);
    assertThat(due).allSatisfy(deadline -> assertThat(deadline.firedAt).hasSize(1));
    assertThat(far.firedAt).isEmpty();
    run(2 * TURN_NANOS);
    far.firedOnTime();
  }
}
