package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.ChangedSetting;
import io.quorate.cql.system.SettingsTable.Setting;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.AtOnce;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.TextTable;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nodetool settings}: the keys of {@code quorate.yaml} that can change at run time. */
@Command(name = "settings", description = "Manages runtime settings.")
final class SettingsCommands extends NodeToolCommand {

  /** A longer value gets lines of its own, so that the table has at most 80 columns. */
  private static final int VALUE_WIDTH = 11;

  private static final int OTHERS_MILLIS = 5_000;

  /** The nodes for which a setting changes. */
  static final class Scope {
    @Option(
        names = "--local",
        description = "only for the contacted node, until it restarts; needs no metadata ring")
    private boolean isLocal;

    @Option(names = "--all-nodes", description = "with --local: contact each node that answers")
    private boolean isForAllNodes;

    @Option(names = "--yes", description = "proceed even if the change deletes auto snapshots")
    private boolean isConfirmed;
  }

  /** The result of a local change at one of all nodes. */
  record AtNode(String address, @Nullable Setting setting, @Nullable String failure) {}

  @Command(description = "Shows a node's settings and their origins.")
  int list(
      @Option(names = "--changed", description = "only settings changed at run time")
          boolean onlyChanged) {
    List<Setting> shown =
        Stream.of(node().send(NodeAnswers.SETTINGS))
            .filter(each -> !onlyChanged || each.cluster() != null || each.origin().equals("local"))
            .toList();
    return print(shown, SettingsCommands::table);
  }

  @Command(description = "Overrides quorate.yaml for the whole cluster.")
  int set(
      @Parameters(index = "0", paramLabel = "KEY") String key,
      @Parameters(index = "1", paramLabel = "VALUE", description = "as in quorate.yaml")
          String value,
      @Mixin Scope scope) {
    return change(key, value, scope);
  }

  @Command(description = "Undoes a 'set' made with the same options.")
  int reset(@Parameters(paramLabel = "KEY") String key, @Mixin Scope scope) {
    return change(key, null, scope);
  }

  private int change(String key, @Nullable String value, Scope scope) {
    require(
        scope.isLocal || !scope.isForAllNodes,
        "--all-nodes needs --local; without both, all nodes follow the change");
    AdminRoute<ChangedSetting> request =
        request(key, value).with("local", scope.isLocal).with("yes", scope.isConfirmed);
    // An invalid value ends the command here, with one message.
    ChangedSetting own = node().send(request);
    if (!scope.isForAllNodes) {
      return print(own, SettingsCommands::changed);
    }
    AdminClient contacted = node();
    Status status = contacted.send(ClusterAnswers.STATUS);
    Function<NodeStatus, AtNode> change =
        node ->
            node.hostId().equals(status.hostId())
                ? new AtNode(node.address().brief(), own.setting(), null)
                : changeAt(contacted.at(node, status, OTHERS_MILLIS), node, request);
    List<AtNode> results =
        AtOnce.map(status.nodes(), change).stream()
            .sorted(Comparator.comparing(AtNode::address))
            .toList();
    print(results, SettingsCommands::atNodes);
    return exitCode(results.stream().allMatch(each -> each.failure() == null));
  }

  /**
   * @param value null to reset the setting
   */
  static AdminRoute<ChangedSetting> request(String key, @Nullable Object value) {
    return (value == null ? NodeAnswers.RESET : NodeAnswers.SET.with("value", value))
        .with("name", key);
  }

  private static AtNode changeAt(
      AdminClient client, NodeStatus node, AdminRoute<ChangedSetting> request) {
    String host = node.address().brief();
    try {
      return new AtNode(host, client.requireNode(node.hostId()).send(request).setting(), null);
    } catch (CommandFailed failure) {
      return new AtNode(host, null, failure.getMessage());
    }
  }

  private static String atNodes(List<AtNode> results) {
    Reports.Lines lines = new Reports.Lines();
    for (AtNode each : results) {
      Setting setting = each.setting();
      lines.add(
          each.address(),
          setting == null
              ? "failed: " + each.failure()
              : setting.value() + " (" + setting.origin() + ")");
    }
    return lines.toString();
  }

  static String changed(ChangedSetting answer) {
    Setting setting = answer.setting();
    String text =
        setting == null
            ? "The setting was reset."
            : setting.name() + " is " + setting.value() + " " + origin(setting) + ".";
    String warning = answer.warning();
    return Reports.wrapped(0, text)
        + "\n"
        + (warning == null ? "" : Reports.wrapped(0, warning) + "\n");
  }

  private static String origin(Setting setting) {
    return switch (setting.origin()) {
      case "local" -> "on this node, until it restarts";
      case "cluster" -> "for the whole cluster";
      case "file" -> "on this node, as in its quorate.yaml";
      default -> "on this node, which is the default";
    };
  }

  static String table(List<Setting> settings) {
    if (settings.isEmpty()) {
      return "No setting was changed at run time.\n";
    }
    TextTable table = new TextTable("Setting", "Value", "Origin", "Configured");
    StringBuilder notes = new StringBuilder();
    for (Setting each : settings) {
      table.row(
          each.name(),
          Reports.cut(each.value(), VALUE_WIDTH),
          each.origin(),
          Reports.cut(each.configured(), VALUE_WIDTH));
      if (each.value().length() > VALUE_WIDTH) {
        notes.append(Reports.wrapped(0, each.name() + " is " + each.value() + ".")).append('\n');
      }
      if (each.cluster() != null && !each.origin().equals("cluster")) {
        String note =
            each.name() + " is " + each.cluster() + " for the cluster, but not on this node.";
        notes.append(Reports.wrapped(0, note)).append('\n');
      }
    }
    return table + (notes.isEmpty() ? "" : "\n" + notes);
  }
}
