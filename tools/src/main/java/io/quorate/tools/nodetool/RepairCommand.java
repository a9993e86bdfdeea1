package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.TaskAnswers;
import io.quorate.admin.api.TaskAnswers.StartedTasks;
import io.quorate.tools.nodetool.TableCommands.TableArguments;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code nodetool repair}. */
@Command(
    name = "repair",
    description = {
      "Synchronizes a node's rows with the other replicas.",
      "Anti-entropy repair also runs automatically every hour; see 'repair status'."
    })
final class RepairCommand extends NodeToolCommand {

  @Option(
      names = {"-pr", "--partitioner-range"},
      description = "only the node's primary ranges")
  private boolean onlyFirstReplica;

  @Option(
      names = {"-st", "--start-token"},
      paramLabel = "TOKEN",
      description = "only tokens above this one")
  private @Nullable Long startToken;

  @Option(
      names = {"-et", "--end-token"},
      paramLabel = "TOKEN",
      description = "only tokens up to this one")
  private @Nullable Long endToken;

  @Option(
      names = {"-local", "--in-local-dc"},
      description = "only replicas in the node's data centre")
  private boolean isLocal;

  @Option(
      names = {"-dc", "--in-dc"},
      paramLabel = "DC",
      description = "only replicas in these data centres")
  private List<String> datacenters = new ArrayList<>();

  @Option(
      names = {"-hosts", "--in-hosts"},
      paramLabel = "HOST",
      description = "only these replicas")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = {"-force", "--force"},
      description = "skip replicas that are down")
  private boolean skipsDown;

  @Mixin private TableArguments chosen = new TableArguments();

  @Override
  public Integer call() {
    require((startToken == null) == (endToken == null), "give both -st and -et");
    require(!isLocal || datacenters.isEmpty(), "give either -local or -dc");
    List<String> places =
        isLocal ? List.of(node().send(NodeAnswers.INFO).datacenter()) : datacenters;
    AdminRoute<StartedTasks> part =
        TaskAnswers.REPAIR_PART
            .with("start_token", startToken)
            .with("end_token", endToken)
            .with("datacenters", places.isEmpty() ? null : String.join(",", places))
            .with("nodes", hosts.isEmpty() ? null : String.join(",", hosts))
            .with("skip_down", skipsDown ? true : null);
    AdminRoute<StartedTasks> route = part.arguments().isEmpty() ? TaskAnswers.REPAIR : part;
    return work(chosen.requests(route.with("primary", onlyFirstReplica)), "repaired");
  }

  @Command(description = "Shows how far replicas are in sync.")
  int status() {
    require(chosen.names().isEmpty(), "to repair a table named status, write KEYSPACE.status");
    return showCluster(null, RepairReport::of);
  }
}
