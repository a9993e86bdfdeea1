package io.quorate.tools.nodetool;

import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code nodetool restore}. */
@Command(
    name = "restore",
    sortOptions = false,
    description = {
      "Restores a backup on all nodes of the cluster.",
      "Creates missing keyspaces, types, tables, columns and indexes. Merges restored rows with"
          + " existing ones by timestamp: TRUNCATE a table first to get exactly the state of the backup."
    })
final class RestoreCommand implements Callable<Integer> {
  static final String MERGE = "go on although rows that were deleted since can come back";

  @ParentCommand private @Nullable NodeTool parent;

  @Parameters(index = "0", paramLabel = "NAME", description = "name of the backup")
  private String name = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = NodeTool.TABLES,
      description = "restore only this keyspace or table")
  private @Nullable String keyspace;

  @Parameters(index = "2", arity = "0..1", paramLabel = "TABLE")
  private @Nullable String table;

  @Option(names = "--from", paramLabel = "DIR", description = NodeTool.EXPORT_DIRECTORY)
  private String directory = "";

  @Option(names = "--this-node", description = "restore only the contacted node")
  private boolean onlyThisNode;

  @Option(
      names = "--partial",
      description = "go on when nodes are down, or files are missing or damaged, without them")
  private boolean partial;

  @Option(names = "--merge", description = MERGE)
  private boolean merges;

  @Override
  public Integer call() {
    NodeTool nodetool = Objects.requireNonNull(parent);
    ClusterRestore.Restored done =
        nodetool
            .restores(onlyThisNode, partial)
            .restore(name, NodeTool.tables(keyspace, table), directory, merges);
    return nodetool.print(done, SnapshotReports::restored);
  }
}
