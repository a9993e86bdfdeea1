package io.quorate.tools.nodetool;

import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code nodetool repair}. */
@Command(
    name = "repair",
    description = {
      "Anti-entropy repair: compares the node's rows with the other replicas now, and copies missing rows to each.",
      "The nodes also do this by themselves every hour; see 'repair status'."
    })
final class RepairCommand extends CommandGroup {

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

  @Mixin private TableArguments chosen = new TableArguments();

  @Override
  public Integer call() {
    Map<String, String> parameters = chosen.parameters();
    parameters.put("primary", Boolean.toString(onlyFirstReplica));
    return nodetool().work("/v1/repair", "repaired", parameters);
  }

  @Command(description = "Shows which writes all replicas have, and which nodes may lack some.")
  int status() {
    return nodetool().showCluster(null, RepairReport::of);
  }
}
