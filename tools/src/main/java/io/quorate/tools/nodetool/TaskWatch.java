package io.quorate.tools.nodetool;

import io.quorate.admin.api.Json;
import io.quorate.admin.api.TaskAnswers;
import io.quorate.admin.api.TaskAnswers.Task;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cli.UserTerminal;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Waits for tasks of nodes to end. Shows their progress on a terminal. Used by one thread. */
final class TaskWatch {
  private static final long FIRST_PAUSE_MILLIS = 50;
  private static final long MAX_PAUSE_MILLIS = 1_000;

  private final AdminClient node;
  private final PrintWriter progress;
  private final boolean isTerminal = UserTerminal.isPresent();

  TaskWatch(AdminClient node, PrintWriter progress) {
    this.node = node;
    this.progress = progress;
  }

  /** Waits until all tasks with the given IDs are over, and returns them. */
  List<Task> awaitEnd(List<Long> ids) {
    long pauseMillis = FIRST_PAUSE_MILLIS;
    List<Task> tasks = new ArrayList<>(ids.stream().map(this::task).toList());
    while (true) {
      boolean over = tasks.stream().allMatch(Task::isOver);
      if (isTerminal) {
        UserTerminal.showProgress(progress, line(tasks));
        progress.print(over ? "\n" : "");
        progress.flush();
      }
      if (over) {
        return tasks;
      }
      Pause.millis(pauseMillis, "interrupted; the tasks continue, see 'nodetool tasks list'");
      pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
      for (int i = 0; i < tasks.size(); i++) {
        if (!tasks.get(i).isOver()) { // a node forgets ended tasks after a while
          tasks.set(i, task(ids.get(i)));
        }
      }
    }
  }

  private Task task(long id) {
    return node.send(TaskAnswers.TASK.with("id", id));
  }

  /** Returns the result of a task that is done. */
  static <T> T result(Task task, Class<T> type) {
    return CommandFailed.call(
        "cannot read the result of task " + task.id(), () -> Json.convert(task.result(), type));
  }

  private static String line(List<Task> tasks) {
    long done = tasks.stream().mapToLong(task -> task.work().doneBytes()).sum();
    long total = tasks.stream().mapToLong(task -> task.work().totalBytes()).sum();
    long over = tasks.stream().filter(Task::isOver).count();
    return String.format(
        "%-70s",
        Amounts.bytes(done)
            + (total == 0 ? "" : " of " + Amounts.bytes(total))
            + ", "
            + over
            + " of "
            + tasks.size()
            + " tasks finished");
  }
}
