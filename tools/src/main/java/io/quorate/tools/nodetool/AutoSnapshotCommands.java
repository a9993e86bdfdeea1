package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.admin.api.RestoreAnswers;
import io.quorate.admin.api.RestoreAnswers.RestoreStatus;
import io.quorate.admin.api.SnapshotAnswers;
import io.quorate.admin.api.SnapshotAnswers.AutoSnapshot;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.TextTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nodetool autosnapshot}. Each command concerns all nodes. */
@Command(name = "autosnapshot", description = "Undoes a TRUNCATE or DROP.")
final class AutoSnapshotCommands extends NodeToolCommand {
  private static final int ANSWER_MILLIS = 60_000;
  private static final String NAMES = "a snapshot, or the keyspace or table of the statement";

  /** The nodes that have not answered, each with the reason. */
  private final List<String> failures = new ArrayList<>();

  private int nodes;

  @Command(description = "Shows the auto snapshots.")
  int list() {
    print(find(), this::describe);
    return requireAllNodes("the list lacks");
  }

  @Command(
      sortOptions = false,
      description = "Restores rows, masks, indexes, views and permissions.")
  int restore(
      @Parameters(index = "0", paramLabel = "NAME", description = NAMES) String name,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "TABLE",
              description = "restore only this table of a dropped keyspace")
          @Nullable String table,
      @Option(names = "--as", paramLabel = "NAME", description = RestoreCommand.AS)
          @Nullable String newName,
      @Option(names = "--replace", description = RestoreCommand.REPLACE) boolean replaces,
      @Option(names = "--merge", description = RestoreCommand.MERGE) boolean merges,
      @Option(
              names = "--partial",
              description = "proceed even if nodes are down or lack the snapshot")
          boolean partial,
      @Option(names = "--no-roles", description = "do not restore permissions")
          boolean withoutRoles,
      @Option(names = "--yes", description = RestoreCommand.YES) boolean isConfirmed) {
    if (replaces && merges) {
      throw new CommandFailed(
          "--replace discards the existing rows, so it cannot be combined with --merge");
    }
    AutoSnapshot chosen = choose(name);
    String subject = chosen.tables().contains(name) ? name : chosen.subject();
    AdminRoute<RestoreStatus> request =
        RestoreCommand.scope(RestoreAnswers.RESTORE, subject, table, newName)
            .with("name", chosen.snapshot())
            .with("auto_snapshot", true)
            .with("replace", replaces)
            .with("merge", merges)
            .with("partial", partial)
            .with("yes", isConfirmed)
            .with("roles", withoutRoles ? false : null);
    return print(new ClusterRestore(node(), err()).restore(request), SnapshotReports::restored);
  }

  /** The newest one may be the wrong one: a second TRUNCATE leaves an empty snapshot. */
  private AutoSnapshot choose(String name) {
    AutoSnapshot[] found =
        Arrays.stream(find())
            .filter(one ->
                one.snapshot().equals(name)
                    || one.subject().equals(name)
                    || one.tables().contains(name))
            .toArray(AutoSnapshot[]::new);
    if (found.length == 0) {
      requireAllNodes("no auto snapshot of " + name + " was found without");
      throw new CommandFailed(
          "there is no auto snapshot of " + name + "; see 'nodetool autosnapshot list'");
    }
    if (found.length > 1) {
      throw new CommandFailed("name one of these auto snapshots:\n" + describe(found).strip());
    }
    return found[0];
  }

  @Command(description = "Deletes auto snapshots now.")
  int clear(
      @Parameters(arity = "0..1", paramLabel = "NAME", description = NAMES) @Nullable String name,
      @Option(names = "--all", description = "delete all of them") boolean all) {
    if (all == (name != null)) {
      throw new CommandFailed("give either a name, or --all");
    }
    for (AutoSnapshot one : find()) {
      if (name != null && one.tables().contains(name) && !one.subject().equals(name)) {
        throw new CommandFailed(
            "nothing was cleared: %s has %s among the tables of its keyspace; clear it by its name"
                .formatted(one.snapshot(), name));
      }
    }
    AutoSnapshot[] cleared =
        askAll(SnapshotAnswers.CLEAR_AUTO_SNAPSHOTS.with("name", name).with("all", all));
    if (cleared.length == 0 && !all && failures.isEmpty()) {
      throw new CommandFailed(
          "there is no auto snapshot of " + name + "; see 'nodetool autosnapshot list'");
    }
    print(cleared, them -> "cleared " + SnapshotReports.count(them.length, "auto snapshot") + "\n");
    return requireAllNodes("rerun the command for");
  }

  private AutoSnapshot[] find() {
    return askAll(SnapshotAnswers.AUTO_SNAPSHOTS);
  }

  /** Adds up the answers of all nodes, oldest snapshot first. */
  private AutoSnapshot[] askAll(AdminRoute<AutoSnapshot[]> request) {
    AdminClient contacted = node();
    Status status = contacted.send(ClusterAnswers.STATUS);
    nodes = status.dataNodes().size();
    failures.clear();
    Map<String, AutoSnapshot> sums = new TreeMap<>();
    for (NodeStatus node : status.dataNodes()) {
      try {
        for (AutoSnapshot one : contacted.at(node, status, ANSWER_MILLIS).send(request)) {
          sums.merge(one.snapshot(), one, AutoSnapshotCommands::sum);
        }
      } catch (CommandFailed failure) {
        failures.add(node.address() + " (" + failure.getMessage() + ")");
      }
    }
    return sums.values().stream()
        .sorted(Comparator.comparingLong(AutoSnapshot::createdMillis))
        .toArray(AutoSnapshot[]::new);
  }

  private static AutoSnapshot sum(AutoSnapshot one, AutoSnapshot other) {
    return new AutoSnapshot(
        one.snapshot(),
        one.subject(),
        one.tables(),
        Math.min(one.createdMillis(), other.createdMillis()),
        Math.min(one.expiresMillis(), other.expiresMillis()),
        one.nodes() + other.nodes(),
        one.bytes() + other.bytes());
  }

  private int requireAllNodes(String consequence) {
    if (!failures.isEmpty()) {
      throw new CommandFailed(consequence + " these nodes: " + String.join(", ", failures));
    }
    return 0;
  }

  private String describe(AutoSnapshot[] all) {
    TextTable table = new TextTable("Name", "Created", "Nodes", "Size", "Expires");
    for (AutoSnapshot one : all) {
      table.row(
          one.snapshot(),
          SnapshotReports.time(one.createdMillis()),
          one.nodes() + " of " + nodes,
          Amounts.bytes(one.bytes()),
          SnapshotReports.time(one.expiresMillis()));
    }
    return all.length == 0 ? "no auto snapshots\n" : table.toString();
  }
}
