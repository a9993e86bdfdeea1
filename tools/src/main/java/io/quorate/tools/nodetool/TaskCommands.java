package io.quorate.tools.nodetool;

import io.quorate.admin.api.TaskAnswers;
import io.quorate.admin.api.TaskAnswers.Task;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code nodetool tasks}: long-running tasks of a node. */
@Command(name = "tasks", description = "Manages a node's long-running tasks.")
final class TaskCommands extends NodeToolCommand {
  @Command(description = "Lists running and recent tasks.")
  int list() {
    return show(TaskAnswers.TASKS, tasks -> Reports.tasks(List.of(tasks)));
  }

  @Command(description = "Waits for one task or all.")
  int watch(@Parameters(arity = "0..1", paramLabel = "ID") @Nullable Long id) {
    return showTasks(awaitEnd(id != null ? List.of(id) : openTasks(_ -> true)));
  }

  @Command(description = "Cancels a task, discarding unfinished work.")
  int cancel(@Parameters(paramLabel = "ID") long id) {
    return show(TaskAnswers.CANCEL_TASK.with("id", id), TaskCommands::cancelled);
  }

  /** Formats the answer to a cancellation. The task may still complete or fail. */
  static String cancelled(Task task) {
    return switch (task.work().state()) {
      case "DONE", "FAILED" -> "task " + task.id() + " is over: " + task.work().state() + "\n";
      case "CANCELLED" -> "task " + task.id() + " is cancelled\n";
      default -> "cancelling task " + task.id() + "\n";
    };
  }
}
