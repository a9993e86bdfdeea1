package io.quorate.admin.http;

import io.quorate.environment.Callback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Requester;
import io.quorate.node.core.NodeCore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the other nodes can rely on this one, so that the next node may be restarted.
 *
 * <ol>
 *   <li>This node reaches at least half of the nodes of its data centre, itself included. If that
 *       has fewer than three nodes, the whole cluster counts.
 *   <li>Since then, each other node has answered that it sees this node as up. Nodes that are down,
 *       or in another data centre, are awaited only for a while.
 * </ol>
 *
 * <p>The second condition has to hold once. Otherwise one node that is half alive would make all
 * others unready. No node waits for the readiness of another, so a cluster can start from cold.
 * Nothing is sent without a probe. Owned by the first shard.
 */
final class Reachability {
  private static final Logger log = LoggerFactory.getLogger(Reachability.class);

  private static final String ROUTE = "sees-as-up";

  /** A node may only seem down, because DNS caches have its old address for 30 seconds. */
  private static final long DOWN_GRACE_NANOS = TimeUnit.SECONDS.toNanos(45);

  /** Probes often have a limit of one second. A later answer counts for the next probe. */
  private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final NodeCore node;
  private final NodeQuestions questions;

  private final Set<UUID> confirmed = new TreeSet<>();
  private final List<Consumer<@Nullable String>> probes = new ArrayList<>();
  private boolean wasConfirmedByAll;

  /** The time since which probes have found the first condition true; null while it is false. */
  private @Nullable Long reachesHalfNanos;

  /** The awaited nodes, as the log has last named them. */
  private List<String> logged = List.of();

  /** Adds a route, so it must be created before the messaging starts. */
  Reachability(NodeCore node, NodeQuestions questions) {
    this.node = node;
    this.questions = questions;

    questions.add(
        ROUTE,
        AdminServer.json(request -> {
          UUID hostId = UUID.fromString(request.required("node"));
          NodeInfo asking = node.metadata().member(hostId);
          // With a full disk, this node does not learn of new nodes. It must not hold them up.
          return asking == null ? node.isAlive(hostId) : reaches(asking);
        }));
  }

  private boolean isLocal(NodeInfo other) {
    return other.datacenter().equals(node.self().datacenter());
  }

  private boolean reaches(NodeInfo other) {
    return node.isAlive(other.hostId()) && !node.internode().peers().isCutOff(other);
  }

  /**
   * Gives a probe the reason why this node is not ready, or null. It names no addresses, because
   * probes need no login.
   */
  void check(Consumer<@Nullable String> probe) {
    Collection<NodeInfo> all = node.metadata().nodes(); // only the owners of ranges
    List<NodeInfo> local = all.stream().filter(this::isLocal).toList();
    Collection<NodeInfo> counted = local.size() < 3 ? all : local;
    long reached = counted.stream().filter(this::reaches).count();
    if (2 * reached < counted.size()) {
      confirmed.clear();
      reachesHalfNanos = null;
      wasConfirmedByAll = false;
      probe.accept("this node reaches only " + reached + " of " + counted.size() + " nodes");
      return;
    }
    if (reachesHalfNanos == null) {
      reachesHalfNanos = node.clock().nanos();
    }
    probes.add(probe);
    List<NodeInfo> awaited = awaited();
    if (awaited.isEmpty()) {
      answerProbes();
    } else if (probes.size() == 1) {
      awaited.stream().filter(each -> node.isAlive(each.hostId())).forEach(this::ask);
      node.shard().schedule(ROUND_NANOS, this::answerProbes);
    }
  }

  private List<NodeInfo> awaited() {
    if (wasConfirmedByAll) {
      return List.of();
    }
    boolean awaitsAll =
        reachesHalfNanos == null || node.clock().nanos() - reachesHalfNanos < DOWN_GRACE_NANOS;
    return node.metadata().nodes().stream()
        .filter(each -> !each.hostId().equals(node.hostId()) && !confirmed.contains(each.hostId()))
        .filter(each -> awaitsAll || (isLocal(each) && node.isAlive(each.hostId())))
        .toList();
  }

  private void ask(NodeInfo other) {
    questions.ask(
        other,
        ROUTE,
        Map.of("node", node.hostId().toString()),
        Requester.NODE,
        Callback.of(
            seesAsUp -> {
              if (Boolean.parseBoolean(seesAsUp.strip())) {
                confirm(other);
              }
            },
            _ -> {})); // the next check asks again
  }

  private void confirm(NodeInfo other) {
    confirmed.add(other.hostId());
    if (awaited().isEmpty()) {
      answerProbes();
    }
  }

  private void answerProbes() {
    if (probes.isEmpty()) {
      return;
    }
    List<String> missing = awaited().stream().map(each -> each.internode().brief()).toList();
    wasConfirmedByAll = missing.isEmpty();
    if (!wasConfirmedByAll && !missing.equals(logged)) {
      log.info("not ready until these nodes reach this node: {}", String.join(", ", missing));
    }
    logged = missing;
    String objection =
        wasConfirmedByAll
            ? null
            : "waiting for " + missing.size() + " of the other nodes to reach this node";
    List<Consumer<@Nullable String>> answered = List.copyOf(probes);
    probes.clear();
    answered.forEach(probe -> probe.accept(objection));
  }
}
