package io.quorate.environment;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Shares some threads among workloads ({@link WorkloadId}). Only a few tasks of each workload are
 * passed to the threads at one time. So a task never waits behind the backlog of another workload.
 * The callers limit the number of their tasks. Safe for concurrent use.
 */
public final class FairThreads {
  private final Executor threads;
  private final ToIntFunction<WorkloadId> places;
  private final Map<WorkloadId, Backlog> backlogs = new HashMap<>();

  private static final class Backlog {
    final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    int passed;
  }

  /**
   * @param places returns the number of tasks that a workload may have with the threads; at least 1
   */
  public FairThreads(Executor threads, ToIntFunction<WorkloadId> places) {
    this.threads = threads;
    this.places = places;
  }

  public void execute(WorkloadId workload, Runnable task) {
    Backlog backlog;
    synchronized (this) {
      backlog = backlogs.computeIfAbsent(workload, _ -> new Backlog());
      backlog.waiting.add(task);
    }
    pass(workload, backlog, 0);
  }

  private void pass(WorkloadId workload, Backlog backlog, int ended) {
    for (Runnable next = take(workload, backlog, ended);
        next != null;
        next = take(workload, backlog, 0)) {
      Runnable task = next;
      threads.execute(() -> {
        try {
          task.run();
        } finally {
          pass(workload, backlog, 1);
        }
      });
    }
  }

  private synchronized @Nullable Runnable take(WorkloadId workload, Backlog backlog, int ended) {
    backlog.passed -= ended;
    Runnable next = backlog.passed < places.applyAsInt(workload) ? backlog.waiting.poll() : null;
    if (next != null) {
      backlog.passed++;
    } else if (backlog.passed == 0) {
      backlogs.remove(workload, backlog);
    }
    return next;
  }
}
