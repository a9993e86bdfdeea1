package io.quorate.environment.simulated;

import io.quorate.environment.Background;

/**
 * The way in which the threads of a simulated process run their tasks. By default a task runs to
 * its end. The tests of the module {@code simulation} can pause it in the middle.
 */
public interface Preemption {
  Preemption NONE = new Preemption() {};

  /** The name of each thread of a pool. Such a thread runs only one task. */
  String POOL = "pool";

  /** Runs the tasks of one thread. */
  interface Runner {
    /**
     * Runs a task until it ends or pauses. After a pause, the next call has the same task.
     *
     * @return the length of the pause in nanoseconds; 0 if the task has ended
     */
    long run(Runnable task);
  }

  default Runner newThread(String name) {
    return task -> {
      task.run();
      return 0;
    };
  }

  /** Called when a task goes to a queue or a timer. Returns the task that runs in its place. */
  default Runnable handed(Runnable task) {
    return task;
  }

  /** Returns the background threads that the process uses in place of the given ones. */
  default Background withParallelParts(Background background) {
    return background;
  }
}
