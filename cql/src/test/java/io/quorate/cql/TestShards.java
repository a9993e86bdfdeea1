package io.quorate.cql;

import com.sun.management.ThreadMXBean;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.environment.Timer;
import io.quorate.environment.simulated.SimulatedWorld;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/** Shards whose tasks run one after the other on the thread of the test, when the test says so. */
final class TestShards {
  static final int NO_SHARD = -1;

  private record Task(int shard, Runnable work) {}

  private final List<TestShard> all = new ArrayList<>();
  private final Queue<Task> tasks = new ArrayDeque<>();
  private final Shards shards;
  private int current;
  int tasksOffShard;

  /** The bytes that those tasks have allocated, as a measure of their work. */
  long bytesOffShard;

  /** The number of times that a request has let others run. */
  int pauses;

  TestShards(int count) {
    for (int i = 0; i < count; i++) {
      all.add(new TestShard(i));
    }
    shards = new Shards(all, new SimulatedWorld(1).addHost("node", 1).boot().clock());
  }

  Shards shards() {
    return shards;
  }

  /** Runs a task on a thread that is no shard. */
  void offShard(Runnable task) {
    tasksOffShard++;
    tasks.add(
        new Task(
            NO_SHARD,
            () -> {
              long before = allocatedBytes();
              task.run();
              bytesOffShard += allocatedBytes() - before;
            }));
  }

  static long allocatedBytes() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }

  /**
   * The shard whose task is running. Outside of tasks it is the first one, which has the
   * connection.
   */
  int current() {
    return current;
  }

  /** Runs all tasks, including new ones. An exception in a task fails the test. */
  void run() {
    for (Task task = tasks.poll(); task != null; task = tasks.poll()) {
      current = task.shard();
      try {
        task.work().run();
      } finally {
        current = 0;
      }
    }
  }

  private final class TestShard implements Shard {
    private final int index;

    TestShard(int index) {
      this.index = index;
    }

    @Override
    public int index() {
      return index;
    }

    @Override
    public boolean isCurrent() {
      return current == index;
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(new Task(index, task));
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
      if (delayNanos > 0) {
        return () -> {}; // no time passes
      }
      pauses++;
      tasks.add(new Task(index, task));
      return () -> {};
    }

    @Override
    public void afterCurrentBatch(Runnable task) {
      throw new UnsupportedOperationException("the language gathers nothing");
    }
  }
}
