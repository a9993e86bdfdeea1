package io.quorate.node.admin;

import static io.quorate.node.core.Procedure.NOTHING;
import static io.quorate.node.core.Procedure.fail;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.NodeInfo;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.api.ClusterAnswers.Upgrade;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Procedure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Rolling upgrades. Each node registers its version and its features when it starts. New features
 * stay off until the operator finalizes the upgrade, so nodes can go back until then.
 *
 * <pre>
 *   GET  /v1/upgrade            the versions of the nodes, and the features that are still off
 *   POST /v1/upgrade/finalize   enables these features, for good
 * </pre>
 */
final class UpgradeApi {
  private final NodeCore node;

  UpgradeApi(NodeCore node) {
    this.node = node;
  }

  void addTo(AdminServer server) {
    server.get("/v1/upgrade", AdminServer.json(request -> describe(node.metadata())));
    server.post("/v1/upgrade/finalize", (request, reply) -> catchUpAndFinalize(reply));
  }

  static Upgrade describe(ClusterMetadata metadata) {
    Map<String, List<Endpoint>> versions = new TreeMap<>();
    SortedSet<String> pending = new TreeSet<>();
    for (NodeInfo member : metadata.members()) {
      versions
          .computeIfAbsent(member.releaseVersion(), absent -> new ArrayList<>())
          .add(member.internode());
      pending.addAll(member.features());
    }
    versions.values().forEach(nodes -> nodes.sort(null));
    pending.removeAll(metadata.features());
    boolean isSupported =
        metadata.members().stream().allMatch(member -> member.features().containsAll(pending));
    String state =
        versions.size() > 1 || !isSupported ? "MIXED" : pending.isEmpty() ? "FINAL" : "UPGRADED";
    return new Upgrade(state, versions, List.copyOf(metadata.features()), List.copyOf(pending));
  }

  /** Outdated metadata could show a finished upgrade where there is none. */
  private void catchUpAndFinalize(Consumer<Reply> reply) {
    node.catchUp()
        .orElse(why -> fail("the metadata ring does not answer: " + why))
        .then(() -> enablePending(reply))
        .ifFailed(why -> reply.accept(Reply.error(503, why)))
        .start(node.environment().shards().currentOrFirst());
  }

  private Procedure enablePending(Consumer<Reply> reply) {
    Upgrade before = describe(node.metadata());
    if (before.state().equals("MIXED")) {
      reply.accept(
          Reply.error(
              409,
              "the nodes run different versions ("
                  + String.join(", ", before.versions().keySet())
                  + "): upgrade the others first, or remove those that are lost"));
      return NOTHING;
    } else if (node.metadata().hasSharedRaftName()) { // both could vote from other addresses
      reply.accept(Reply.error(409, "a node is being replaced: wait until that has ended"));
      return NOTHING;
    }
    return node.propose(
        new MetadataChange.EnableFeatures(new TreeSet<>(before.pendingFeatures())),
        outcome -> {
          reply.accept(
              outcome instanceof ChangeOutcome.Invalid invalid
                  ? Reply.error(409, invalid.message())
                  : Reply.json(describe(node.metadata())));
          return NOTHING;
        });
  }
}
