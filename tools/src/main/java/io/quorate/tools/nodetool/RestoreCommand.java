package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.admin.api.RestoreAnswers;
import io.quorate.admin.api.RestoreAnswers.RestorableSpan;
import io.quorate.admin.api.RestoreAnswers.RestorableTimes;
import io.quorate.admin.api.RestoreAnswers.RestoreStatus;
import io.quorate.admin.api.RestoreAnswers.Restored;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nodetool restore}. */
@Command(
    name = "restore",
    sortOptions = false,
    description = {
      "Restores a backup or a point in time on all nodes.",
      "Creates missing keyspaces, types, tables, columns, masks and indexes. A new cluster"
          + " also gets the roles and settings. Existing rows are kept unless you pass"
          + " --replace.",
      "The restore continues if this command is interrupted; rerun it to reattach.",
      "",
      "  nodetool restore monday",
      "  nodetool restore monday shop.orders --as orders_monday",
      "  nodetool restore --to 2026-12-18T16:36:23Z shop.orders --replace"
    })
final class RestoreCommand extends NodeToolCommand {
  static final String MERGE = "proceed even though deleted rows may reappear";
  static final String REPLACE = "truncate the restored tables first";
  static final String YES = "proceed even though a role will see more than before";
  static final String AS = "restore under another name: KEYSPACE, TABLE or KEYSPACE.TABLE";

  @Parameters(
      arity = "0..3",
      paramLabel = "NAME " + NodeTool.TABLES,
      hideParamSyntax = true,
      description =
          "the backup, and optionally a keyspace or table; omit the backup with --to and"
              + " --times")
  private List<String> words = new ArrayList<>();

  @Option(
      names = "--to",
      paramLabel = "TIME",
      description = "the time to restore, with its zone, or 'latest'")
  private @Nullable String time;

  @Option(names = "--times", description = "only show the times that can be restored")
  private boolean showsTimes;

  @Option(
      names = "--backup",
      paramLabel = "NAME",
      description = "with --to: start from this backup instead of the closest one")
  private @Nullable String backup;

  @Option(names = "--as", paramLabel = "NAME", description = AS)
  private @Nullable String newName;

  @Option(names = "--replace", description = REPLACE)
  private boolean replaces;

  @Option(
      names = "--roles",
      negatable = true,
      description = "restore the roles and their permissions; default: only in a new cluster")
  private @Nullable Boolean roles;

  @Option(
      names = "--settings",
      negatable = true,
      description = "restore the settings of the cluster; default: only in a new cluster")
  private @Nullable Boolean settings;

  @Option(names = "--from", paramLabel = "DIR", description = NodeTool.EXPORT_DIRECTORY)
  private String directory = "";

  @Option(names = "--this-node", description = "restore only the contacted node")
  private boolean onlyThisNode;

  @Option(
      names = "--partial",
      description = "proceed despite down nodes, or missing or damaged files and logs")
  private boolean partial;

  @Option(names = "--merge", description = MERGE)
  private boolean merges;

  @Option(names = "--yes", description = YES + ", or another cluster could delete the backup")
  private boolean isConfirmed;

  @Option(names = "--status", description = "only show the running restore, or the last one")
  private boolean showsStatus;

  @Option(names = "--cancel", description = "stop the running restore without undoing it")
  private boolean cancels;

  @Override
  public Integer call() {
    AdminClient node = node();
    if (showsStatus || cancels) {
      if (!words.isEmpty() || time != null || (showsStatus && cancels)) {
        throw new CommandFailed(
            "--status and --cancel take no backup, no time and no other option");
      }
      return print(
          node.send(cancels ? RestoreAnswers.CANCEL_RESTORE : RestoreAnswers.RESTORE_STATUS),
          RestoreCommand::describeStatus);
    }
    if (replaces && (merges || onlyThisNode)) {
      throw new CommandFailed(
          "--replace discards the rows of all nodes: it excludes --merge and --this-node");
    }
    if (newName != null && Boolean.TRUE.equals(roles)) {
      throw new CommandFailed(
          "--as excludes --roles: permissions are restored for the old names only");
    }
    if (showsTimes) {
      AdminRoute<RestorableTimes> request = ofState(RestoreAnswers.RESTORE_TIMES);
      archiveLastWrites(node);
      return print(node.send(request), RestoreCommand::describe);
    }
    AdminRoute<RestoreStatus> request =
        ofState(RestoreAnswers.RESTORE)
            .with("merge", merges)
            .with("replace", replaces)
            .with("partial", partial)
            .with("yes", isConfirmed)
            .with("this_node", onlyThisNode)
            .with("roles", roles)
            .with("settings", settings);
    return print(new ClusterRestore(node, err()).restore(request), SnapshotReports::restored);
  }

  /** Has the nodes upload their logs, so that the restorable times reach up to now. */
  private void archiveLastWrites(AdminClient asked) {
    Status status = asked.send(ClusterAnswers.STATUS);
    for (NodeStatus node : status.dataNodes()) {
      if (onlyThisNode && !node.hostId().equals(status.hostId())) {
        continue;
      }
      try {
        asked.at(node, status, NodeTool.ANSWER_MILLIS).send(RestoreAnswers.ARCHIVE);
      } catch (CommandFailed failure) {
        err()
            .println(node.address() + " has not archived its last writes: " + failure.getMessage());
      }
    }
  }

  /** Adds the parameters that name the restored state. */
  private <T> AdminRoute<T> ofState(AdminRoute<T> route) {
    List<String> names = new ArrayList<>(words);
    boolean findsBackup = time != null || showsTimes || backup != null;
    if (findsBackup ? names.size() > 2 : names.isEmpty()) {
      throw new CommandFailed(
          "name either a backup, or a time with --to; see 'nodetool restore --help'");
    }
    String name = findsBackup ? backup : names.removeFirst();
    return scope(
            route,
            names.isEmpty() ? null : names.get(0),
            names.size() < 2 ? null : names.get(1),
            newName)
        .with("name", name)
        .with("to", time)
        .with("directory", directory);
  }

  /** Adds the parameters that select tables, and give them other names. */
  static <T> AdminRoute<T> scope(
      AdminRoute<T> route,
      @Nullable String keyspace,
      @Nullable String table,
      @Nullable String newName) {
    AdminRoute<T> request = NodeTool.forTables(route, keyspace, table);
    Map<String, String> old = request.arguments();
    Map<String, String> given = NodeTool.forTables(route, newName, null).arguments();
    boolean isTableAlone =
        newName != null && old.containsKey("table") && !given.containsKey("table");
    return request
        .with("as_keyspace", (isTableAlone ? old : given).get("keyspace"))
        .with("as_table", given.get(isTableAlone ? "keyspace" : "table"));
  }

  private static String describeStatus(RestoreStatus status) {
    Restored result = status.result();
    if (result != null) {
      return SnapshotReports.restored(result);
    }
    return status.awaited().isEmpty()
        ? "the restore of " + status.name() + " has ended\n" + status.failure() + "\n"
        : "the restore of "
            + status.name()
            + " is running: "
            + ClusterRestore.line(status)
            + "\n"
            + Reports.lines("not done: ", status.awaited())
            + Reports.lines("", status.progress());
  }

  private static String describe(RestorableTimes times) {
    StringBuilder out = new StringBuilder();
    String first = null;
    for (RestorableSpan span : times.spans()) {
      first = first == null ? span.first() : first;
      if (!span.end().isEmpty()) {
        String last = Objects.requireNonNullElse(span.last(), span.first());
        out.append(
            span.last() == null && first.equals(last)
                ? "no time after backup " + span.backup()
                : "from " + first + " to " + last);
        out.append("\n  because ").append(span.end()).append('\n');
        first = null;
      }
    }
    return out.toString();
  }
}
