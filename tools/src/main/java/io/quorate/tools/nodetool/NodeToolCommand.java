package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers.Combined;
import io.quorate.admin.api.Json;
import io.quorate.admin.api.TaskAnswers;
import io.quorate.admin.api.TaskAnswers.StartedTasks;
import io.quorate.admin.api.TaskAnswers.Task;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.QuorateCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** A command of nodetool. It sends requests to the contacted node, and prints their answers. */
abstract class NodeToolCommand extends QuorateCommand {
  /** Returns the command that has the options for the connection and for the output. */
  final NodeTool nodetool() {
    CommandLine line = commandLine();
    while (!(line.getCommandSpec().userObject() instanceof NodeTool)) {
      line = line.getParent();
    }
    return line.getCommand();
  }

  final AdminClient node() {
    return nodetool().connect(NodeTool.ANSWER_MILLIS);
  }

  /** Sends a request, and prints the answer as JSON or as a report. */
  final <T> int show(AdminRoute<T> route, Function<? super T, String> report) {
    String body = node().text(route);
    return nodetool()
        .write(nodetool().printsJson() ? body : report.apply(node().parse(body, route.answer())));
  }

  final int act(AdminRoute<?> route, String done) {
    return show(route, _ -> done + "\n");
  }

  final <T> int print(T answer, Function<T, String> report) {
    return nodetool()
        .write(nodetool().printsJson() ? Json.write(answer) + "\n" : report.apply(answer));
  }

  /** Prints whether a service of the node runs. */
  final int printRunning(boolean runs) {
    return print(Map.of("running", runs), _ -> runs ? "running\n" : "not running\n");
  }

  /** Lets the contacted node ask all nodes. */
  final Combined askCluster(AdminRoute<?> route) {
    return nodetool().connect(NodeRows.ANSWER_MILLIS).send(route.ofCluster());
  }

  /** Shows the state of the cluster, as all nodes see it. */
  final int showCluster(@Nullable String keyspace, Function<ClusterStatus, String> report) {
    return print(
        ClusterStatus.ask(nodetool().connect(ClusterStatus.ANSWER_MILLIS), keyspace), report);
  }

  /** Starts tasks on tables and waits until they are over. Fails if one of them failed. */
  final int work(List<AdminRoute<StartedTasks>> requests, String done) {
    List<Long> ids = new ArrayList<>();
    int tables = 0;
    for (AdminRoute<StartedTasks> request : requests) {
      StartedTasks begun = node().send(request.with("wait", false));
      ids.addAll(begun.tasks());
      tables += Objects.requireNonNullElse(begun.tables(), begun.tasks().size());
    }
    List<Task> tasks = awaitEnd(ids);
    if (nodetool().printsJson()) {
      return showTasks(tasks);
    }
    tasks.stream()
        .filter(task -> task.outcome() != null)
        .forEach(task -> nodetool().write(task.work().what() + ": " + task.outcome() + "\n"));
    long failed = tasks.stream().filter(task -> !task.isDone()).count();
    if (failed > 0) {
      throw new CommandFailed(
          failed + " of " + tasks.size() + " tasks did not succeed; see 'nodetool tasks list'");
    }
    return nodetool().write(done + " " + SnapshotReports.count(tables, "table") + "\n");
  }

  final List<Task> awaitEnd(List<Long> ids) {
    return new TaskWatch(node(), err()).awaitEnd(ids);
  }

  /** Starts one task and waits until it is over. Fails if the task failed. */
  final Task awaitSuccess(AdminRoute<StartedTasks> route) {
    Task task = awaitEnd(node().send(route).tasks()).getFirst();
    if (!task.isDone()) {
      throw new CommandFailed(Objects.toString(task.outcome(), task.work().state()));
    }
    return task;
  }

  /** Returns the IDs of the tasks that are not over, and pass a test. */
  final List<Long> openTasks(Predicate<Task> isWanted) {
    return Stream.of(node().send(TaskAnswers.TASKS))
        .filter(task -> !task.isOver() && isWanted.test(task))
        .map(Task::id)
        .toList();
  }

  /** Prints tasks. Returns an error code if one of them failed. */
  final int showTasks(List<Task> tasks) {
    print(tasks, Reports::tasks);
    return exitCode(tasks.stream().allMatch(Task::isDone));
  }

  static int exitCode(boolean isSuccess) {
    return isSuccess ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
  }
}
