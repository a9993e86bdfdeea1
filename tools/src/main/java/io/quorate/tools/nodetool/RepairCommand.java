package io.quorate.tools.nodetool;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.TaskAnswers;
import io.quorate.tools.nodetool.TableCommands.TableArguments;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    Map<String, String> limits = limits();
    List<Map<String, String>> requests = chosen.requests();
    for (Map<String, String> parameters : requests) {
      parameters.put("primary", Boolean.toString(onlyFirstReplica));
      parameters.putAll(limits);
    }
    return nodetool()
        .work(
            limits.isEmpty() ? TaskAnswers.REPAIR : TaskAnswers.REPAIR_PART, "repaired", requests);
  }

  /** Returns the parameters that restrict the repair to some tokens or replicas. */
  private Map<String, String> limits() {
    chosen.require((startToken == null) == (endToken == null), "give both -st and -et");
    chosen.require(!isLocal || datacenters.isEmpty(), "give either -local or -dc");
    Map<String, String> limits = new LinkedHashMap<>();
    if (startToken != null && endToken != null) {
      limits.put("start_token", startToken.toString());
      limits.put("end_token", endToken.toString());
    }
    if (isLocal) {
      limits.put("datacenters", chosen.node().send(NodeAnswers.INFO).datacenter());
    } else if (!datacenters.isEmpty()) {
      limits.put("datacenters", String.join(",", datacenters));
    }
    if (!hosts.isEmpty()) {
      limits.put("nodes", String.join(",", hosts));
    }
    if (skipsDown) {
      limits.put("skip_down", "true");
    }
    return limits;
  }

  @Command(description = "Shows how far replicas are in sync.")
  int status() {
    chosen.require(
        chosen.names().isEmpty(), "to repair a table named status, write KEYSPACE.status");
    return nodetool().showCluster(null, RepairReport::of);
  }
}
