package io.quorate.environment.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.ProcessLimits;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** If this breaks, real shards do not work in parallel, or take too much memory. */
class NettyShardTest {
  private final List<Throwable> failures = new ArrayList<>();
  private final RealEnvironment real = new RealEnvironment(3, this::failed);
  private final Shards shards = real.environment().shards();

  private synchronized void failed(Throwable failure) {
    failures.add(failure);
  }

  @AfterEach
  void close() {
    real.close();
  }

  /**
   * The shard's own task is first in the queue, and ends only after the other shard's task has
   * started.
   */
  @Test
  void tasksForOtherShardsAreSentBeforeOwnTasksRun() throws InterruptedException {
    CountDownLatch otherBegan = new CountDownLatch(1);
    CountDownLatch ownEnded = new CountDownLatch(1);
    shards
        .get(0)
        .execute(() -> {
          shards
              .get(0)
              .execute(() -> {
                if (awaits(otherBegan)) {
                  ownEnded.countDown();
                }
              });
          shards.get(1).execute(otherBegan::countDown);
        });
    assertThat(ownEnded.await(30, TimeUnit.SECONDS)).isTrue();
  }

  private static boolean awaits(CountDownLatch latch) {
    try {
      return latch.await(20, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** In the training run, several nodes in one process have shards with the same numbers. */
  @Test
  void tasksForAShardOfAnotherNodeInTheProcessRun() throws InterruptedException {
    try (RealEnvironment other = new RealEnvironment(3, this::failed)) {
      Shards others = other.environment().shards();
      CountDownLatch ran = new CountDownLatch(4);
      shards
          .get(0)
          .execute(() -> {
            others.get(1).execute(new OnShard(others.get(1), ran));
            shards.get(1).execute(new OnShard(shards.get(1), ran));
            others.get(0).execute(new OnShard(others.get(0), ran));
            shards.get(0).execute(new OnShard(shards.get(0), ran));
          });
      assertThat(ran.await(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  private record OnShard(Shard expected, CountDownLatch ran) implements Runnable {
    @Override
    public void run() {
      if (expected.isCurrent()) {
        ran.countDown();
      }
    }
  }

  @Test
  void theLimitsOfAllShardsTogetherFollowTheHeap() {
    for (int count : new int[] {1, 2, 16}) {
      try (RealEnvironment node =
          new RealEnvironment(new ProcessLimits(256 << 20, count, count), this::failed)) {
        List<Shard> all = node.environment().shards().all();
        assertThat(all.stream().mapToInt(shard -> shard.scaled(8_000)).sum())
            .isEqualTo(count == 1 ? 8_000 : 16_000);
        assertThat(all.getFirst().scaled(1)).isOne();
      }
    }
  }
}
