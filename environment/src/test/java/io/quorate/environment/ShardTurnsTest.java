package io.quorate.environment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, a role gets more of a node by sending more requests, or longer ones. */
class ShardTurnsTest {
  private static final long SECOND = 1_000_000_000;
  private static final long TURN = ShardTurns.TURN_NANOS;
  private static final WorkloadId GREEDY = WorkloadId.ofRole(new UUID(0, 1));
  private static final WorkloadId WEB = WorkloadId.ofRole(new UUID(0, 2));

  private final TimedShard shard = new TimedShard();
  private final Shards shards = new Shards(List.of(shard), shard);
  private final ShardTurns turns = shards.turns(shard);
  private final Map<WorkloadId, Long> usedNanos = new HashMap<>();

  /** Begins requests that work in steps for ever. */
  private void keepBusy(WorkloadId workload, int requests, long stepNanos) {
    for (int i = 0; i < requests; i++) {
      turns.later(
          workload,
          () -> {
            assertThat(shards.workload()).isEqualTo(workload);
            shard.now += stepNanos;
            usedNanos.merge(workload, stepNanos, Long::sum);
            keepBusy(workload, 1, stepNanos);
          });
    }
  }

  private double share(WorkloadId workload) {
    shard.runFor(SECOND);
    usedNanos.clear();
    shard.runFor(SECOND);
    return (double) usedNanos.getOrDefault(workload, 0L) / SECOND;
  }

  /** Returns the longest wait of short requests, after the first few. */
  private long longestWait(WorkloadId workload) {
    List<Long> waits = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      long due = shard.now + i * 777_000L;
      shard.schedule(
          due - shard.now, () -> turns.execute(workload, () -> waits.add(shard.now - due)));
    }
    shard.runFor(SECOND);
    assertThat(waits).hasSize(1_000);
    return waits.stream().skip(100).max(Long::compare).orElseThrow();
  }

  @Test
  void aShortRequestWaitsForOneTurnOfAnotherRole() {
    keepBusy(GREEDY, 50, TURN);
    assertThat(longestWait(GREEDY)).as("within one role").isGreaterThan(40 * TURN);
    assertThat(longestWait(WEB)).isLessThanOrEqualTo(TURN);
  }

  @Test
  void moreRequestsGetNoLargerShare() {
    keepBusy(GREEDY, 50, TURN);
    keepBusy(WEB, 1, TURN);
    assertThat(share(WEB)).isBetween(0.45, 0.55);
  }

  @Test
  void longerStepsGetNoLargerShare() {
    keepBusy(WEB, 1, TURN);
    keepBusy(GREEDY, 1, 200 * TURN);
    assertThat(share(GREEDY)).isBetween(0.2, 0.5);
    assertThat(share(WEB)).isGreaterThan(0.45);
  }

  @Test
  void batchWorkGetsASmallShareOnlyWhileOthersWait() {
    keepBusy(GREEDY.asBatch(), 50, TURN);
    turns.submit(WEB, () -> {});
    shard.runFor(SECOND / 2);
    assertThat(shards.isContended()).isTrue();
    assertThat(usedNanos.get(GREEDY.asBatch())).isGreaterThan(SECOND * 45 / 100);
    keepBusy(WEB, 50, TURN);
    assertThat(share(GREEDY.asBatch())).isBetween(0.05, 0.15);
  }

  @Test
  void writesUseUpATurnBeforeTheyAreStored() {
    turns.run(WEB, () -> {});
    turns.run(GREEDY, () -> turns.chargeWrites(1));
    assertThat(turns.mayRun(GREEDY)).isTrue();
    turns.run(GREEDY, () -> turns.chargeWrites(100));
    assertThat(turns.mayRun(GREEDY)).isFalse();
  }

  @Test
  void theWaitingTasksAreBounded() {
    keepBusy(WEB, 1, TURN);
    List<Long> ends = new ArrayList<>();
    for (int i = 0; i < 2 * ShardTurns.MAX_WAITING; i++) {
      turns.submit(GREEDY.asBatch(), () -> ends.add(shard.now += TURN));
    }
    shard.runFor(10 * TURN);
    assertThat(ends.size()).isBetween(ShardTurns.MAX_WAITING, ShardTurns.MAX_WAITING + 10);
  }

  @Test
  void oneWorkloadCostsNoReadingOfTheClock() {
    turns.submit(WEB, () -> {});
    keepBusy(GREEDY, 1, TURN);
    shard.runFor(3 * SECOND);
    assertThat(shard.readings).isPositive();
    shard.readings = 0;
    assertThat(share(GREEDY)).isGreaterThan(0.95);
    assertThat(shard.readings).isZero();
  }

  @Test
  void aTaskForOtherThreadsPassesTheBacklogOfAnotherRole() {
    Queue<Runnable> thread = new ArrayDeque<>();
    FairThreads fair = new FairThreads(thread::add, _ -> 2);
    List<WorkloadId> served = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      fair.execute(GREEDY, () -> served.add(GREEDY));
    }
    fair.execute(WEB, () -> served.add(WEB));
    while (!thread.isEmpty()) {
      thread.remove().run();
    }
    assertThat(served).hasSize(101);
    assertThat(served.indexOf(WEB)).isEqualTo(2);
  }

  /** A shard whose tasks take time, unlike those of the simulator. */
  private static final class TimedShard implements Shard, Clock {
    private record Due(long nanos, long number, Runnable task) {}

    private final Queue<Due> tasks =
        new PriorityQueue<>(Comparator.comparingLong(Due::nanos).thenComparingLong(Due::number));
    private long count;
    long now;
    long readings;

    void runFor(long nanos) {
      for (long end = now + nanos; now < end; ) {
        Due next = tasks.remove();
        now = Math.max(now, next.nanos());
        next.task().run();
      }
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
      Due due = new Due(now + delayNanos, count++, task);
      tasks.add(due);
      return () -> tasks.remove(due);
    }

    @Override
    public void execute(Runnable task) {
      schedule(0, task);
    }

    @Override
    public void afterCurrentBatch(Runnable task) {
      execute(task);
    }

    @Override
    public int index() {
      return 0;
    }

    @Override
    public boolean isCurrent() {
      return true;
    }

    @Override
    public long nanos() {
      readings++;
      return now;
    }

    @Override
    public long wallMicros() {
      return 0;
    }
  }
}
