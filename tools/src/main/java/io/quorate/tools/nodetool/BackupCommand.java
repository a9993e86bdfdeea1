package io.quorate.tools.nodetool;

import io.quorate.node.api.SnapshotAnswers.Backups;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code nodetool backup}. */
@Command(
    name = "backup",
    sortOptions = false,
    description = {
      "Backs up the whole cluster: all nodes export a snapshot of their tables at the same version"
          + " of the schema.",
      "The files are in the backup_directory of each node. Run it again with the same name to"
          + " resume after an interruption."
    })
final class BackupCommand implements Callable<Integer> {
  @ParentCommand private @Nullable NodeTool parent;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "NAME",
      description = "name of the backup (default: the time)")
  private @Nullable String name;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = NodeTool.TABLES,
      description = "back up only this keyspace or table")
  private @Nullable String keyspace;

  @Parameters(index = "2", arity = "0..1", paramLabel = "TABLE")
  private @Nullable String table;

  @Option(names = "--to", paramLabel = "DIR", description = NodeTool.EXPORT_DIRECTORY)
  private String directory = "";

  @Option(names = "--list", description = "show the backups that exist, and make none")
  private boolean onlyList;

  @Option(names = "--this-node", description = "back up only the contacted node")
  private boolean onlyThisNode;

  @Option(names = "--partial", description = "go on when nodes are down, without their data")
  private boolean partial;

  @Override
  public Integer call() {
    NodeTool nodetool = Objects.requireNonNull(parent);
    if (onlyList) {
      return nodetool.show(
          "/v1/backups", Map.of("directory", directory), Backups.class, SnapshotReports::backups);
    }
    String wanted =
        name != null
            ? name
            : DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT)
                .format(LocalDateTime.now(ZoneId.systemDefault()));
    ClusterBackup.BackedUp done =
        nodetool
            .backups(onlyThisNode, partial)
            .backUp(wanted, NodeTool.tables(keyspace, table), directory);
    return nodetool.print(done, SnapshotReports::backedUp);
  }
}
