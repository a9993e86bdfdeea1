package io.quorate.admin.http;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.Upgrade;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.core.NodeCore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Rolling upgrades. Each node registers its release and its {@link ClusterVersion} when it starts.
 * New features stay off until the operator finalizes the upgrade, so nodes can go back until then.
 */
record UpgradeApi(NodeCore node) {
  void addTo(AdminServer server) {
    server.answer(ClusterAnswers.UPGRADE, request -> describe(node.metadata()));
    server.add(ClusterAnswers.FINALIZE, this::catchUpAndFinalize);
  }

  static Upgrade describe(ClusterMetadata metadata) {
    Map<String, List<Endpoint>> versions = new TreeMap<>();
    for (NodeInfo member : metadata.members()) {
      versions
          .computeIfAbsent(member.releaseVersion(), absent -> new ArrayList<>())
          .add(member.internode());
    }
    versions.values().forEach(nodes -> nodes.sort(null));
    int highest = highestVersion(metadata);
    boolean isSupported =
        metadata.members().stream().allMatch(member -> member.clusterVersion() == highest);
    String state =
        versions.size() > 1 || !isSupported
            ? "MIXED"
            : highest == metadata.version() ? "FINAL" : "UPGRADED";
    return new Upgrade(
        state,
        versions,
        ClusterVersion.namesBetween(0, metadata.version()),
        ClusterVersion.namesBetween(metadata.version(), highest));
  }

  private static int highestVersion(ClusterMetadata metadata) {
    return metadata.members().stream()
        .mapToInt(NodeInfo::clusterVersion)
        .reduce(metadata.version(), Math::max);
  }

  /** Outdated metadata could show a finished upgrade where there is none. */
  private void catchUpAndFinalize(Request request, Responder reply) {
    node.catchUp()
        .orElse(why -> fail("the metadata ring does not answer: " + why))
        .then(() -> enablePending(request, reply))
        .ifFailed(why -> reply.error(503, why))
        .start(node.environment().shards().currentOrFirst());
  }

  private Procedure enablePending(Request request, Responder reply) {
    Upgrade before = describe(node.metadata());
    if (before.state().equals("MIXED")) {
      reply.error(
          409,
          "the nodes run different versions ("
              + String.join(", ", before.versions().keySet())
              + "): upgrade the others first, or remove those that are lost");
      return NOTHING;
    }
    // The entry that ends the log of commands cannot have the results of any later step.
    int highest = highestVersion(node.metadata());
    int next =
        node.metadata().has(ClusterVersion.STORED_RESULTS)
            ? highest
            : Math.min(highest, ClusterVersion.STORED_RESULTS.number());
    return node.propose(
        MetadataChange.requested(request.requester(), new MetadataChange.RaiseVersion(next)),
        outcome -> {
          if (outcome instanceof ChangeOutcome.Invalid invalid) {
            reply.error(409, invalid.message());
          } else if (next < highest && node.metadata().version() >= next) {
            return enablePending(request, reply);
          } else {
            reply.json(describe(node.metadata()));
          }
          return NOTHING;
        });
  }
}
