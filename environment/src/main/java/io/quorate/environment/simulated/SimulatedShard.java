package io.quorate.environment.simulated;

import io.quorate.environment.Shard;
import io.quorate.environment.Timer;
import io.quorate.environment.threads.TaskBatches;
import java.util.List;

/** An event loop of a simulated host. */
final class SimulatedShard extends SimulatedExecutor implements Shard, TaskBatches.Loop {
  private final int index;
  private final TaskBatches batches = new TaskBatches(this);

  SimulatedShard(SimulatedHost host, int label, int index) {
    super(host, "shard-" + index, label, false);
    this.index = index;
  }

  @Override
  public int index() {
    return index;
  }

  @Override
  public boolean isCurrent() {
    return host.world().current == this;
  }

  @Override
  public void execute(Runnable task) {
    if (host.world().current instanceof SimulatedShard sender && sender.host == host && alive()) {
      sender.batches.add(task, this);
    } else {
      super.execute(task);
    }
  }

  @Override
  public void planSubmission(Runnable submission) {
    add((Immediate) submission::run);
  }

  @Override
  public void submitAll(List<Runnable> tasks) {
    tasks.forEach(super::execute);
  }

  /** Each task is an event of its own, so that faults and checkers come between them. */
  @Override
  public void runAll(List<Runnable> tasks) {
    tasks.reversed().forEach(this::addFirst);
  }

  @Override
  public Timer schedule(long delayNanos, Runnable task) {
    Waiting waiting = new Waiting(host.preemption().handed(task));
    host.world()
        .after(
            delayNanos,
            index,
            () -> {
              finishedTasks -=
                  waiting.cancelled ? 1 : 0; // a cancelled timer would not wake a real shard
              execute(waiting);
            });
    return waiting;
  }

  @Override
  public void afterCurrentBatch(Runnable task) {
    super.execute(task);
  }

  private static final class Waiting implements Timer, Runnable {
    private final Runnable task;
    private boolean cancelled;

    Waiting(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (!cancelled) {
        task.run();
      }
    }

    @Override
    public void cancel() {
      cancelled = true;
    }
  }
}
