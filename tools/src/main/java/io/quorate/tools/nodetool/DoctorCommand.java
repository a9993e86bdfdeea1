package io.quorate.tools.nodetool;

import static io.quorate.tools.cli.Amounts.bytes;

import io.quorate.admin.api.CheckupAnswers;
import io.quorate.admin.api.CheckupAnswers.Checkup;
import io.quorate.admin.api.CheckupAnswers.NodeSizes;
import io.quorate.admin.api.OverviewAnswers.SeenProblem;
import io.quorate.admin.monitor.SomeNames;
import io.quorate.tools.cli.Pause;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nodetool doctor}. */
@Command(
    name = "doctor",
    description = {
      "Checks all nodes against the production checklist.",
      "Recommends changes, and shows machine sizes and the resulting limits.",
      "Changes nothing. Exits with 1 if it finds a problem."
    })
final class DoctorCommand extends NodeToolCommand {
  private static final long SECOND_TRY_MILLIS = 2_000;
  private static final String NOT_CHECKED =
      "not checked: firewalls, the load, power loss protection, automatic restarts, the clocks and"
          + " consistency levels of clients, copies of keys, and monitoring (guide: production.md)";

  @Option(
      names = "--ignore",
      split = ",",
      paramLabel = "NAME",
      description = "problems that you accept, such as swap or racks")
  private List<String> ignored = new ArrayList<>();

  @Override
  public Integer call() {
    Checkup all = node().send(CheckupAnswers.CHECKUP);
    if (all.checkedNodes() < all.nodes()) {
      // A node has a second to answer, and may need longer for its first checkup.
      Pause.millis(SECOND_TRY_MILLIS);
      all = node().send(CheckupAnswers.CHECKUP);
    }
    int allCount = all.problems().size();
    List<SeenProblem> problems =
        all.problems().stream().filter(each -> !ignored.contains(each.problem())).toList();
    print(
        new Checkup(all.nodes(), all.checkedNodes(), all.checkedMachines(), problems, all.sizes()),
        checkup -> report(checkup, allCount - problems.size()));
    return exitCode(problems.isEmpty());
  }

  private static String report(Checkup checkup, int ignoredCount) {
    StringBuilder text = new StringBuilder();
    text.append(sizes(checkup.sizes(), checkup.nodes()));
    for (SeenProblem each : checkup.problems()) {
      List<String> hosts = Objects.requireNonNullElse(each.seenBy(), List.of());
      String where = where(hosts, checkup.nodes());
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

  private static String where(List<String> hosts, int nodes) {
    return hosts.isEmpty()
        ? ""
        : hosts.size() == nodes ? " at all nodes" : " at " + SomeNames.of(hosts);
  }

  /** Returns one paragraph for each kind of machine. */
  private static String sizes(List<NodeSizes> all, int nodes) {
    Map<String, List<NodeSizes>> kinds = new LinkedHashMap<>();
    all.forEach(node -> kinds.computeIfAbsent(describe(node), _ -> new ArrayList<>()).add(node));
    StringBuilder text = new StringBuilder();
    kinds.forEach((lines, alike) -> {
      List<String> hosts = alike.stream().map(NodeSizes::host).toList();
      long files = alike.stream().mapToLong(NodeSizes::neededOpenFiles).max().orElseThrow();
      text.append(Reports.wrapped(0, "sizes" + where(hosts, nodes)) + "\n" + lines)
          .append(line("files", "up to %,d are open, with all connections".formatted(files)))
          .append('\n');
    });
    return text.toString();
  }

  private static String describe(NodeSizes node) {
    String disk = node.diskBytes() == 0 ? "unknown" : bytes(node.diskBytes());
    return line(
            "cores",
            "%d: shards %d, compactions %d, disk threads %d"
                .formatted(node.cores(), node.shards(), node.compactors(), node.diskThreads()))
        + line(
            "memory",
            "%s: process up to %s, with block cache %s"
                .formatted(
                    bytes(node.memoryBytes()),
                    bytes(node.neededMemoryBytes()),
                    bytes(node.blockCacheBytes())))
        + line(
            "heap",
            "%s: memtables %s, requests %s; least %s"
                .formatted(
                    bytes(node.heapBytes()),
                    bytes(node.memtableBytes()),
                    bytes(node.requestBytes()),
                    bytes(node.leastHeapBytes())))
        + line(
            "disk",
            "%s: commit log %s, hints %s"
                .formatted(disk, bytes(node.commitLogBytes()), bytes(node.hintBytes())))
        + line("clients", "up to %,d connections".formatted(node.clientConnections()));
  }

  private static String line(String name, String value) {
    return "  %-9s%s\n".formatted(name, Reports.wrapped(11, value));
  }
}
