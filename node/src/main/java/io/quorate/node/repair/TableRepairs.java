package io.quorate.node.repair;

import io.quorate.coordinator.repair.RepairService;
import io.quorate.coordinator.repair.TableRepair;
import io.quorate.coordinator.repair.TableRepair.Report;
import io.quorate.coordinator.repair.TableRepair.Scope;
import io.quorate.environment.Shard;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.StorageTask.State;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Runs the repairs of this node, one table after the other ({@link TableRepair}). Safe for any
 * thread.
 */
public final class TableRepairs {
  private final Shard shard;
  private final RepairService service;
  private final Consumer<StorageTask> tasks;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private boolean isRunning;

  /**
   * @param shard runs all repairs
   * @param tasks receives each task
   */
  TableRepairs(Shard shard, RepairService service, Consumer<StorageTask> tasks) {
    this.shard = shard;
    this.service = service;
    this.tasks = tasks;
  }

  /**
   * Adds an operator's repair to the queue. It is a task, which shows its progress and can be
   * cancelled.
   *
   * @param ended called on the shard when the task is over
   */
  public StorageTask add(Scope scope, Runnable ended) {
    return add(scope, true, () -> false, token -> {}, report -> ended.run());
  }

  /**
   * Adds a repair to the queue.
   *
   * @param isShown whether {@code nodetool tasks} shows the repair
   * @param isObsolete returns whether the repair is no longer needed. Then it is cancelled
   * @param progress receives the token up to which all rows have been repaired, on the shard
   * @param ended called on the shard when the task is over
   */
  public StorageTask add(
      Scope scope,
      boolean isShown,
      BooleanSupplier isObsolete,
      LongConsumer progress,
      Consumer<Report> ended) {
    StorageTask task = new StorageTask(StorageTask.Kind.REPAIR, scope.table());
    if (isShown) {
      tasks.accept(task);
    }
    TableRepair.Listener listener =
        new TableRepair.Listener() {
          @Override
          public boolean isCancelled() {
            return task.isCancelled() || isObsolete.getAsBoolean();
          }

          @Override
          public void compared(long bytes, double share) {
            task.advance(bytes);
            // Rows are spread evenly over the ring, so the share of the ring gives the total size.
            task.begin((long) (task.doneBytes() / share));
          }

          @Override
          public void repairedThrough(long token) {
            progress.accept(token);
          }

          @Override
          public void ended(Report report) {
            State state = report.problems().isEmpty() ? State.DONE : State.FAILED;
            task.end(isCancelled() ? State.CANCELLED : state, describe(report));
            isRunning = false;
            ended.accept(report);
            next();
          }
        };
    shard.execute(() -> {
      waiting.add(() -> {
        task.begin(0);
        service.repair(scope, listener);
      });
      next();
    });
    return task;
  }

  private void next() {
    if (!isRunning && !waiting.isEmpty()) {
      isRunning = true;
      waiting.remove().run();
    }
  }

  private static String describe(Report report) {
    String differences =
        switch ((int) Math.min(2, report.differences())) {
          case 0 -> "no differences";
          case 1 -> "1 token range differed";
          default -> report.differences() + " token ranges differed";
        };
    return report.problems().isEmpty()
        ? differences
        : differences + "; some rows were not compared: " + String.join("; ", report.problems());
  }
}
