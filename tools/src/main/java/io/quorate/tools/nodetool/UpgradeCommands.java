package io.quorate.tools.nodetool;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.Upgrade;
import io.quorate.admin.monitor.SomeNames;
import io.quorate.environment.Endpoint;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code nodetool upgrade}. */
@Command(name = "upgrade", description = "Shows node versions and the next upgrade step.")
final class UpgradeCommands extends NodeToolCommand {
  private static final int LISTED_NODES = 3;

  @Override
  public Integer call() {
    return show(ClusterAnswers.UPGRADE, UpgradeCommands::report);
  }

  @Command(
      name = "finalize",
      description = "Enables the new version's features; prevents rollback.")
  int finalizeUpgrade() {
    return show(ClusterAnswers.FINALIZE, UpgradeCommands::report);
  }

  static String report(Upgrade upgrade) {
    Reports.Lines lines = new Reports.Lines();
    upgrade.versions().forEach((version, nodes) -> lines.add("Version " + version, some(nodes)));
    if (!upgrade.pendingFeatures().isEmpty()) {
      lines.add("Still off", String.join(", ", upgrade.pendingFeatures()));
    }
    String next =
        switch (upgrade.state()) {
          case "MIXED" -> "next: restart the other nodes with the new version, one at a time";
          case "UPGRADED" -> "next: 'nodetool upgrade finalize'. Until then, the nodes can go back";
          case "FINAL" -> "nothing to do: all features of this version are on";
          default ->
              "the state is " + upgrade.state() + ": ask with the nodetool of the newest version";
        };
    return lines + next + "\n";
  }

  private static String some(List<Endpoint> nodes) {
    return SomeNames.of(nodes.stream().map(Endpoint::host).toList(), LISTED_NODES);
  }
}
