package io.quorate.environment.simulated;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * One thread of a simulated host. It runs tasks in submission order, each as an event of the world.
 * After a restart of the host, the tasks of its old threads are dropped.
 *
 * <p>A task runs in one event even if it waits for a slow disk. The wait delays its effects: the
 * tasks that it submits afterwards, and the next task of its thread. Only a {@link Preemption}
 * divides a task into several events.
 *
 * <p>A real thread can pause between any two statements. So the task that a pause of the host has
 * delayed gets its first reading of a clock from before that delay, and all others from after it.
 */
class SimulatedExecutor implements Executor {
  /** The longest delay before an idle thread starts a task. */
  private static final int DISPATCH_NANOS = 20_000;

  final SimulatedHost host;
  private final int incarnation;
  private final int label;
  private final boolean touchesDisk;
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final Preemption.Runner runner;
  private boolean scheduled;
  private long pausedUntilNanos;

  /** The time for which the running task has waited for the disk. */
  private long blockedNanos;

  /** The time for which a pause of the host has delayed the next task, until it reads a clock. */
  private long pausedNanos;

  /** True if the first task in the queue has begun, and has paused. A crash drops its rest. */
  private boolean isInTask;

  long finishedTasks;

  /** A step of the thread that takes no time, and does not count as a task. */
  interface Immediate extends Runnable {}

  SimulatedExecutor(SimulatedHost host, String name, int label, boolean touchesDisk) {
    this.host = host;
    this.incarnation = host.incarnation();
    this.runner = host.preemption().newThread(name);
    this.label = label;
    this.touchesDisk = touchesDisk;
  }

  @Override
  public void execute(Runnable submitted) {
    Runnable task = host.preemption().handed(submitted);
    SimulatedExecutor caller = host.world().current;
    if (caller != null && !caller.equals(this) && caller.blockedNanos > 0) {
      host.world().after(caller.blockedNanos, label, () -> add(task));
    } else {
      add(task);
    }
  }

  void block(long nanos) {
    blockedNanos += touchesDisk ? nanos : 0;
  }

  long blockedNanos() {
    return blockedNanos;
  }

  /** Returns the age of the running task's next reading of a clock. */
  long takeReadingAgeNanos() {
    long age = pausedNanos;
    pausedNanos = 0;
    return age;
  }

  /** Lets a task follow the running task. */
  void addFirst(Runnable task) {
    tasks.addFirst(task);
  }

  void add(Runnable task) {
    if (!alive()) {
      return;
    }
    tasks.add(task);
    if (touchesDisk) {
      host.noteQueue(tasks.size());
    }
    if (!scheduled) {
      schedule();
    }
  }

  void pause(long durationNanos) {
    pausedUntilNanos = host.world().nowNanos() + durationNanos;
  }

  private long pausedForNanos() {
    return Math.max(host.pausedForNanos(), pausedUntilNanos - host.world().nowNanos());
  }

  int queuedTasks() {
    return tasks.size();
  }

  boolean isInTask() {
    return isInTask;
  }

  boolean alive() {
    return host.isUp() && host.incarnation() == incarnation;
  }

  private void schedule() {
    scheduled = true;
    if (isInTask || tasks.peek() instanceof Immediate) {
      finishedTasks--;
      host.world().after(0, label, this::runNext);
      return;
    }
    long delay = host.world().random().nextInt(DISPATCH_NANOS);
    delay += touchesDisk ? 0 : host.taskNanos();
    if (touchesDisk) {
      delay += host.diskDelayNanos();
    }
    pausedNanos = Math.max(0, pausedForNanos() - delay);
    host.world().after(Math.max(delay, pausedForNanos()), label, this::runNext);
  }

  private void runNext() {
    if (!alive()) {
      tasks.clear();
      return;
    }
    long paused = pausedForNanos();
    if (paused > 0) {
      pausedNanos += paused;
      host.world().after(paused, label, this::runNext);
      return;
    }
    Runnable task = tasks.remove();
    SimulatedWorld world = host.world();
    world.current = this;
    world.acted = host;
    pausedNanos = isInTask ? 0 : pausedNanos;
    isInTask = false;
    try {
      long pauseNanos = runner.run(task);
      if (pauseNanos > 0) {
        isInTask = true;
        blockedNanos += pauseNanos;
        host.notePreemption(blockedNanos);
        tasks.addFirst(task);
      }
    } catch (PowerLoss e) {
      throw e;
    } catch (Throwable e) {
      host.taskFailed(e);
    } finally {
      world.current = null;
      if (blockedNanos > 0) {
        world.after(blockedNanos, label, this::taskEnded);
        blockedNanos = 0;
      } else {
        taskEnded();
      }
    }
  }

  private void taskEnded() {
    finishedTasks++;
    scheduled = false;
    if (!tasks.isEmpty() && alive()) {
      schedule();
    }
  }
}
