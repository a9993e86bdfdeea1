package io.quorate.tools.nodetool;

import io.quorate.admin.api.OwnershipAnswers;
import io.quorate.tools.cli.Launcher;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nodetool cluster}: changes of ownership. */
@Command(name = "cluster", description = "Plans and controls ownership changes.")
final class ClusterCommands extends NodeToolCommand {
  @Command(description = "Shows the changes in progress.")
  int status() {
    return nodetool().print(nodetool().watch().current(), OwnershipReports::status);
  }

  @Command(description = "Cancels a change before reads switch to the new owners.")
  int cancel(
      @Parameters(
              arity = "0..1",
              paramLabel = "NUMBER|HOST_ID|ADDRESS|KEYSPACE",
              description = "the change, its node or keyspace; needed if there are several")
          @Nullable String change) {
    return nodetool()
        .act(
            OwnershipAnswers.CANCEL_CHANGE,
            change == null ? Map.of() : Map.of("change", change),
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
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("node", dead);
    if (change != null) {
      parameters.put("change", change);
    }
    return nodetool().act(OwnershipAnswers.SKIP_NODE, parameters, "not waiting for " + dead);
  }

  @Command(
      description = {
        "Previews a join, decommission, removenode, replace or move.",
        "A move applies to the contacted node (-h), as does a decommission without a" + " node."
      })
  int plan(
      @Parameters(index = "0", paramLabel = "KIND") String kind,
      @Parameters(arity = "0..*", index = "1..*", paramLabel = "HOST_ID|ADDRESS")
          @Nullable List<String> nodes,
      @Mixin MoveOptions place,
      @Option(names = "--force", description = "even if too few nodes remain for all replicas")
          boolean force,
      @Option(names = NodeTool.ACCEPT_DATA_LOSS, description = NodeTool.ACCEPTS_DATA_LOSS)
          boolean acceptDataLoss) {
    switch (kind) {
      case "join", "decommission" -> {}
      case "removenode", "replace" -> requireNodes(nodes);
      case "move" -> refuseNodes(kind, nodes);
      default -> throw misuse("KIND is join, decommission, removenode, replace or move");
    }
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("kind", kind);
    parameters.put("force", Boolean.toString(force));
    parameters.put("accept_data_loss", Boolean.toString(acceptDataLoss));
    if (nodes != null) {
      parameters.put("node", String.join(",", nodes));
    }
    place.addTo(parameters);
    return nodetool().show(OwnershipAnswers.PLAN, parameters, OwnershipReports::plan);
  }

  @Command(description = "Runs a decommission, removenode or move.")
  int commit(
      @Parameters(index = "0", paramLabel = "KIND") String kind,
      @Parameters(arity = "0..*", index = "1..*", paramLabel = "HOST_ID|ADDRESS")
          @Nullable List<String> nodes,
      @Mixin MoveOptions place,
      @Option(names = "--force", description = "even if too few nodes remain for all replicas")
          boolean force,
      @Option(names = NodeTool.ACCEPT_DATA_LOSS, description = NodeTool.ACCEPTS_DATA_LOSS)
          boolean acceptDataLoss,
      @Option(names = "--no-wait", description = "return without waiting for completion")
          boolean noWait) {
    switch (kind) {
      case "decommission":
        refuseNodes(kind, nodes);
        return nodetool().decommission(force, noWait);
      case "removenode":
        return nodetool().removenode(requireNodes(nodes), force, acceptDataLoss, noWait);
      case "move":
        refuseNodes(kind, nodes);
        Map<String, String> parameters = new LinkedHashMap<>();
        place.addTo(parameters);
        return nodetool().begin(OwnershipAnswers.MOVE, parameters, noWait, "moved");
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

  private List<String> requireNodes(@Nullable List<String> nodes) {
    if (nodes == null) {
      throw misuse("name the dead nodes, by host ID or address");
    }
    return nodes;
  }

  /**
   * Refuses node arguments of changes that concern the contacted node, since they could be taken
   * for another node.
   */
  private void refuseNodes(String kind, @Nullable List<String> nodes) {
    if (nodes != null) {
      throw misuse(
          "'"
              + kind
              + "' concerns the contacted node: use 'nodetool -h HOST' instead of "
              + String.join(" ", nodes));
    }
  }

  private CommandLine.ParameterException misuse(String message) {
    return new CommandLine.ParameterException(commandLine(), message);
  }

  /** Options of a move. */
  static final class MoveOptions {
    @Option(names = "--rack", description = "move: the new rack")
    private @Nullable String rack;

    @Option(names = "--weight", description = "move: the new weight; an ordinary node has 1")
    private @Nullable Double weight;

    void addTo(Map<String, String> parameters) {
      if (rack != null) {
        parameters.put("rack", rack);
      }
      if (weight != null) {
        parameters.put("weight", Double.toString(weight));
      }
    }
  }
}
