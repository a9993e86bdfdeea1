package io.quorate.tools.nodetool;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** {@code nodetool repair}. */
@Command(
    name = "repair",
    description = {
      "Anti-entropy repair: compares the node's rows with the other replicas now, and copies missing rows to each.",
      "The nodes also do this by themselves every hour; see 'repair status'."
    })
final class RepairCommand implements Callable<Integer> {
  @ParentCommand private @Nullable NodeTool parent;

  @Option(
      names = {"-pr", "--partitioner-range"},
      description = "only rows whose first replica is the node")
  private boolean onlyFirstReplica;

  @Option(
      names = {
        "-full",
        "--full",
        "-seq",
        "--sequential",
        "-dcpar",
        "--dc-parallel",
        "-os",
        "--optimise-streams",
        "-tr",
        "--trace"
      },
      hidden = true,
      description = "options of Cassandra without effect")
  private boolean unused;

  @Option(
      names = {"-j", "--job-threads"},
      hidden = true)
  private int unusedThreads;

  @Parameters(arity = "0..1", index = "0", paramLabel = NodeTool.TABLES)
  private @Nullable String keyspace;

  @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE")
  private @Nullable String table;

  @Override
  public Integer call() {
    Map<String, String> parameters = NodeTool.tables(keyspace, table);
    parameters.put("primary", Boolean.toString(onlyFirstReplica));
    return nodetool().work("/v1/repair", "repaired", parameters);
  }

  private NodeTool nodetool() {
    return Objects.requireNonNull(parent);
  }

  @Command(description = "Shows which writes all replicas have, and which nodes may lack some.")
  int status() {
    return nodetool().showCluster(null, RepairReport::of);
  }
}
