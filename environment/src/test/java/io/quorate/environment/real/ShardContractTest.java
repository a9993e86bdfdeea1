package io.quorate.environment.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, tasks between shards are lost or reordered, a fence ends too early, or the
 * simulator promises an order that real shards do not keep.
 */
@ParameterizedClass(name = "real: {0}")
@ValueSource(booleans = {true, false})
class ShardContractTest {
  private static final int SHARDS = 3;
  private static final int TASKS = 1_000;

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final List<NettyShard> real = new ArrayList<>();
  private final Queue<Object> events = new ConcurrentLinkedQueue<>();
  private final Shards shards;

  /** An event loop whose senders lose their core after each submission. */
  private static final class PreemptingLoop extends DefaultEventLoop {
    @Override
    public void execute(Runnable task) {
      super.execute(task);
      if (NettyShard.running() != null && !inEventLoop()) {
        // The last shard waits longest, so that a task can pass all others meanwhile.
        long untilNanos = System.nanoTime() + (1_000_000L << 2 * NettyShard.running().index());
        while (untilNanos - System.nanoTime() > 0) {
          LockSupport.parkNanos(100_000);
        }
      }
    }
  }

  ShardContractTest(boolean isReal) {
    SimulatedHost host = world.addHost("host", SHARDS);
    host.onTaskFailure(failure -> events.add(failure.getMessage()));
    Environment simulated = host.boot();
    for (int i = 0; isReal && i < SHARDS; i++) {
      real.add(
          new NettyShard(i, new PreemptingLoop(), 1, failure -> events.add(failure.getMessage())));
    }
    shards = isReal ? new Shards(real, simulated.clock()) : simulated.shards();
  }

  @AfterEach
  void close() {
    real.forEach(shard -> shard.loop().shutdownGracefully(0, 0, TimeUnit.SECONDS));
  }

  @Test
  void tasksRunOnceAndInTheOrderOfTheirSender() {
    for (Shard sender : shards.all()) {
      sender.execute(() -> numbersOf(sender).forEach(each -> shards.get(0).execute(note(each))));
    }
    List<Object> received = take(SHARDS * TASKS);
    assertThat(received).hasSize(SHARDS * TASKS);
    shards.all().forEach(sender -> assertThat(received).containsSubsequence(numbersOf(sender)));
  }

  private static List<Integer> numbersOf(Shard sender) {
    return IntStream.range(0, TASKS).mapToObj(i -> sender.index() * TASKS + i).toList();
  }

  @Test
  void aFailedTaskDoesNotStopOthers() {
    Runnable failing =
        () -> {
          throw new IllegalStateException("failure");
        };
    for (Shard sender : shards.all()) {
      sender.execute(() -> List.of(note(1), failing, note(2)).forEach(shards.get(0)::execute));
      assertThat(take(3)).containsExactly(1, "failure", 2);
    }
  }

  @Test
  void theTasksOfABatchRunTogether() {
    Shard shard = shards.get(0);
    shard.execute(() -> {
      shard.execute(note(1));
      shard.afterCurrentBatch(note(3));
      shard.execute(note(2));
    });
    assertThat(take(3)).containsExactly(1, 2, 3);
  }

  @Test
  void anOwnTaskRunsWhenEarlierTasksAreInTheirQueues() {
    Shard last = shards.get(2);
    last.execute(() -> {
      shards.get(1).execute(note("direct"));
      last.execute(() -> shards.get(0).execute(() -> shards.get(1).execute(note("detour"))));
    });
    assertThat(take(2)).containsExactly("direct", "detour");
  }

  @Test
  void afterAllTwiceWaitsForHandedTasks() {
    for (Shard sender : shards.all()) {
      for (Shard receiver : shards.all()) {
        // The sender is busy until the barrier is in its queue, so both leave in one submission.
        sender.execute(() -> {
          work();
          receiver.execute(() -> {
            work();
            events.add("handed");
          });
        });
        shards.afterAllTwice(note("barrier"));
        assertThat(take(2))
            .as("from shard %d to shard %d", sender.index(), receiver.index())
            .containsExactly("handed", "barrier");
      }
    }
  }

  private void work() {
    if (!real.isEmpty()) {
      Awaitility.await().pollDelay(Duration.ofMillis(50)).until(() -> true);
    }
  }

  private Runnable note(Object event) {
    return () -> events.add(event);
  }

  /** Waits for some events, and removes them. */
  private List<Object> take(int count) {
    world.runFor(TimeUnit.SECONDS.toNanos(1));
    Awaitility.await()
        .pollInterval(Duration.ofMillis(1))
        .atMost(Duration.ofMinutes(1))
        .until(() -> events.size() >= count);
    List<Object> taken = List.copyOf(events);
    events.clear();
    return taken;
  }
}
