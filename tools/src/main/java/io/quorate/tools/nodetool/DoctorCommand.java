package io.quorate.tools.nodetool;

import io.quorate.node.api.CheckupAnswers.Checkup;
import io.quorate.node.api.OverviewAnswers.SeenProblem;
import io.quorate.node.monitor.SomeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code nodetool doctor}. */
@Command(
    name = "doctor",
    description = {
      "Checks all nodes against the production checklist, and says what to change.",
      "Changes nothing. Exits with 1 if it finds a problem."
    })
final class DoctorCommand implements Callable<Integer> {
  private static final long SECOND_TRY_MILLIS = 2_000;
  private static final String NOT_CHECKED =
      "not checked: firewalls, the load, power loss protection, restarts by systemd, the clocks and"
          + " consistency levels of clients, copies of keys, and monitoring (guide: production.md)";

  @ParentCommand private @Nullable NodeTool parent;

  @Option(
      names = "--ignore",
      split = ",",
      paramLabel = "NAME",
      description = "problems that you accept, such as swap or racks")
  private List<String> ignored = new ArrayList<>();

  @Override
  public Integer call() throws InterruptedException {
    NodeTool nodetool = Objects.requireNonNull(parent);
    Checkup all = nodetool.node().get("/v1/checkup", Checkup.class);
    if (all.checkedNodes() < all.nodes()) {
      // A node has a second to answer, and may need longer for its first checkup.
      Thread.sleep(SECOND_TRY_MILLIS);
      all = nodetool.node().get("/v1/checkup", Checkup.class);
    }
    int allCount = all.problems().size();
    List<SeenProblem> problems =
        all.problems().stream().filter(each -> !ignored.contains(each.problem())).toList();
    nodetool.print(
        new Checkup(all.nodes(), all.checkedNodes(), all.checkedMachines(), problems),
        checkup -> report(checkup, allCount - problems.size()));
    return problems.isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private static String report(Checkup checkup, int ignoredCount) {
    StringBuilder text = new StringBuilder();
    for (SeenProblem each : checkup.problems()) {
      List<String> hosts = Objects.requireNonNullElse(each.seenBy(), List.of());
      String where =
          hosts.isEmpty()
              ? ""
              : hosts.size() == checkup.nodes() ? " at all nodes" : " at " + SomeNames.of(hosts);
      text.append(Reports.wrapped(0, each.severity() + ": " + each.problem() + where))
          .append("\n  ")
          .append(Reports.wrapped(2, each.what()))
          .append("\n  ")
          .append(Reports.wrapped(2, each.next()))
          .append("\n\n");
    }
    int count = checkup.problems().size();
    text.append(count == 0 ? "no problems" : count == 1 ? "1 problem" : count + " problems")
        .append(ignoredCount == 0 ? "" : ", " + ignoredCount + " ignored")
        .append(
            " · checked %d of %d nodes, and the machines of %d\n"
                .formatted(checkup.checkedNodes(), checkup.nodes(), checkup.checkedMachines()));
    return text.append(Reports.wrapped(0, NOT_CHECKED)).append('\n').toString();
  }
}
