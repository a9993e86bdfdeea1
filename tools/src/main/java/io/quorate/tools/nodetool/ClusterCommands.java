package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.OwnershipAnswers;
import io.quorate.admin.api.OwnershipAnswers.Plan;
import io.quorate.tools.cli.Launcher;
import io.quorate.tools.nodetool.NodeTool.Risks;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nodetool cluster}: changes of ownership. */
@Command(name = "cluster", description = "Plans and controls ownership changes.")
final class ClusterCommands extends NodeToolCommand {
  @Command(description = "Shows the changes in progress.")
  int status() {
    return print(nodetool().watch().current(), OwnershipReports::status);
  }

  @Command(description = "Cancels a change before reads switch to the new owners.")
  int cancel(
      @Parameters(
              arity = "0..1",
              paramLabel = "NUMBER|HOST_ID|ADDRESS|KEYSPACE",
              description = "the change, its node or keyspace; needed if there are several")
          @Nullable String change) {
    return act(
        OwnershipAnswers.CANCEL_CHANGE.with("change", change),
        "cancelled; the nodes remove the fetched rows automatically");
  }

  @Command(description = "Stops waiting for a dead or stuck node.")
  int skip(
      @Parameters(paramLabel = "HOST_ID|ADDRESS") String dead,
      @Option(
              names = "--change",
              paramLabel = "NUMBER|HOST_ID|ADDRESS",
              description = "the change; needed if several wait for the node")
          @Nullable String change) {
    return act(
        OwnershipAnswers.SKIP_NODE.with("node", dead).with("change", change),
        "not waiting for " + dead);
  }

  @Command(
      description = {
        "Previews a join, decommission, removenode, replace or move.",
        "A move applies to the contacted node (-h), as does a decommission without a" + " node."
      })
  int plan(@Mixin Wanted change, @Mixin Risks risks) {
    switch (change.kind) {
      case "join", "decommission" -> {}
      case "removenode", "replace" -> requireNodes(change);
      case "move" -> refuseNodes(change);
      default -> throw misuse("KIND is join, decommission, removenode, replace or move");
    }
    String nodes = change.nodes.isEmpty() ? null : String.join(",", change.nodes);
    AdminRoute<Plan> request = OwnershipAnswers.PLAN.with("kind", change.kind).with("node", nodes);
    return show(change.addPlaceTo(risks.addTo(request)), OwnershipReports::plan);
  }

  @Command(description = "Runs a decommission, removenode or move.")
  int commit(
      @Mixin Wanted change,
      @Mixin Risks risks,
      @Option(names = "--no-wait", description = "return without waiting for completion")
          boolean noWait) {
    switch (change.kind) {
      case "decommission":
        refuseNodes(change);
        return nodetool().decommission(risks.force, noWait);
      case "removenode":
        requireNodes(change);
        return nodetool().removenode(change.nodes, risks, noWait);
      case "move":
        refuseNodes(change);
        return nodetool().begin(change.addPlaceTo(OwnershipAnswers.MOVE), noWait, "moved");
      case "join":
        throw misuse(
            "a node joins when it is started, with a node of this cluster among its 'seeds'"
                + " (here: '"
                + Launcher.command()
                + " up --nodes N'); 'cluster status' shows the progress");
      case "replace":
        throw misuse(
            "a node takes the place of a dead one when it is started, with an empty data"
                + " directory and 'replace_node: ADDRESS' in its configuration; 'cluster status'"
                + " shows the progress");
      default:
        throw misuse("KIND is decommission, removenode or move");
    }
  }

  private void requireNodes(Wanted change) {
    require(!change.nodes.isEmpty(), "name the dead nodes, by host ID or address");
  }

  /**
   * Refuses node arguments of changes that concern the contacted node, since they could be taken
   * for another node.
   */
  private void refuseNodes(Wanted change) {
    require(
        change.nodes.isEmpty(),
        "'%s' concerns the contacted node: use 'nodetool -h HOST' instead of %s"
            .formatted(change.kind, String.join(" ", change.nodes)));
  }

  /** The change that the user names. */
  static final class Wanted {
    @Parameters(index = "0", paramLabel = "KIND")
    private String kind = "";

    @Parameters(arity = "0..*", index = "1..*", paramLabel = "HOST_ID|ADDRESS")
    private List<String> nodes = new ArrayList<>();

    @Option(names = "--rack", description = "move: the new rack")
    private @Nullable String rack;

    @Option(names = "--weight", description = "move: the new weight; an ordinary node has 1")
    private @Nullable Double weight;

    <T> AdminRoute<T> addPlaceTo(AdminRoute<T> route) {
      return route.with("rack", rack).with("weight", weight);
    }
  }
}
