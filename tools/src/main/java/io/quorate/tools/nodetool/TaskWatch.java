package io.quorate.tools.nodetool;

import io.quorate.tools.AdminClient;
import io.quorate.tools.Amounts;
import io.quorate.tools.CommandFailed;
import io.quorate.tools.Json;
import java.io.Console;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Waits for tasks of nodes to end. Shows their progress on a terminal. Used by one thread. */
final class TaskWatch {
  private static final long FIRST_PAUSE_MILLIS = 50;
  private static final long MAX_PAUSE_MILLIS = 1_000;

  private final AdminClient node;
  private final PrintWriter progress;
  private final boolean isTerminal;

  @SuppressWarnings("SystemConsoleNull") // it is null where jdk.console is java.base
  TaskWatch(AdminClient node, PrintWriter progress) {
    this.node = node;
    this.progress = progress;
    // Null when input or output is a pipe or a file.
    Console console = System.console();
    this.isTerminal = console != null && console.isTerminal();
  }

  /** Waits until all tasks with the given IDs are over, and returns them. */
  List<Json> awaitEnd(List<Long> ids) {
    return awaitAll(ids.stream().map(id -> task(node, id)).toList());
  }

  /** Returns a supplier that requests the current state of a task. */
  static Supplier<Json> task(AdminClient node, long id) {
    return () -> node.json("/v1/tasks/" + id, Map.of());
  }

  /** Waits until all tasks are over, and returns them. */
  List<Json> awaitAll(List<Supplier<Json>> requests) {
    long pauseMillis = FIRST_PAUSE_MILLIS;
    List<Json> tasks = new ArrayList<>(requests.stream().map(Supplier::get).toList());
    while (true) {
      boolean over = tasks.stream().allMatch(TaskWatch::isOver);
      if (isTerminal) {
        progress.print("\r" + line(tasks) + (over ? "\n" : ""));
        progress.flush();
      }
      if (over) {
        return tasks;
      }
      pause(pauseMillis);
      pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
      for (int i = 0; i < tasks.size(); i++) {
        if (!isOver(tasks.get(i))) { // a node forgets ended tasks after a while
          tasks.set(i, requests.get(i).get());
        }
      }
    }
  }

  static boolean isOver(Json task) {
    return switch (task.text("state")) {
      case "WAITING", "RUNNING" -> false;
      default -> true;
    };
  }

  private static String line(List<Json> tasks) {
    long done = tasks.stream().mapToLong(task -> task.number("done_bytes")).sum();
    long total = tasks.stream().mapToLong(task -> task.number("total_bytes")).sum();
    long over = tasks.stream().filter(TaskWatch::isOver).count();
    return String.format(
        "%-70s",
        Amounts.bytes(done)
            + (total == 0 ? "" : " of " + Amounts.bytes(total))
            + ", "
            + over
            + " of "
            + tasks.size()
            + " tasks are over");
  }

  private static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailed("interrupted; the tasks continue, see 'nodetool tasks list'");
    }
  }
}
