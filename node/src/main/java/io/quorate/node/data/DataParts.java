package io.quorate.node.data;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.clock.ClusterClock;
import io.quorate.coordinator.counter.CounterService;
import io.quorate.coordinator.health.LinkWatch;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.GainGuard;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.coordinator.write.BatchQuota;
import io.quorate.coordinator.write.HintDelivery;
import io.quorate.coordinator.write.OnlyCopies;
import io.quorate.cql.read.ReplicaReducer;
import io.quorate.environment.Environment;
import io.quorate.environment.MemoryBudget;
import io.quorate.gossip.Member;
import io.quorate.hintedhandoff.HintConfig;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.ServiceGroup;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The parts with which a node is a replica, and coordinates requests.
 *
 * @param memory the budget of all requests
 * @param requests answers the requests of other coordinators
 */
public record DataParts(
    MemoryBudget memory,
    ClusterClock clock,
    LackingNodes lacking,
    OnlyCopies onlyCopies,
    HintedHandoff hints,
    Replicas replicas,
    ReplicaService requests,
    BatchLog batches,
    CounterService counters,
    RingCoordinator coordinator,
    List<NodeService> dataServices)
    implements ServiceGroup {

  /**
   * @param files encrypts the hints if the node encrypts its files
   * @param guard hides outdated rows in the ranges that this node gains
   */
  public static DataParts of(NodeCore node, Environment files, GainGuard guard) {
    Environment environment = node.environment();
    MemoryBudget memory = new MemoryBudget(node.config().requestLimits().memoryBytes());
    ClusterClock clock = clock(node);
    LocalReplica local =
        new LocalReplica(
            node.clock(),
            environment.shards(),
            node.ring(),
            node.engine(),
            guard,
            ReplicaReducer.factory(node.clock()),
            memory.open());
    ReplicaService requests =
        new ReplicaService(node.hostId(), node.ring(), node.internode(), local);
    LackingNodes lacking = new LackingNodes();
    OnlyCopies onlyCopies = new OnlyCopies(node.clock(), node.engine().repairState());
    HintedHandoff hints = hints(node, files, local, lacking, onlyCopies);
    Replicas replicas =
        new Replicas(
            node.hostId(),
            node.self().datacenter(),
            node.checkedClock(),
            node.ring(),
            node.internode(),
            local,
            hints,
            node.membership()::isAlive,
            memory.open());
    long writeNanos = TimeUnit.MILLISECONDS.toNanos(node.config().timeouts().writeMillis());
    BatchQuota quota = BatchQuota.of(node.config().requestLimits().memoryBytes());
    BatchLog batches = new BatchLog(environment, replicas, onlyCopies, quota, writeNanos);
    CounterService counters =
        new CounterService(environment, node.generation(), clock, replicas, requests);
    RingCoordinator coordinator =
        new RingCoordinator(environment.shards(), clock, replicas, batches, counters);
    NodeService replay = () -> batches.replay().start(node.shard());
    return new DataParts(
        memory,
        clock,
        lacking,
        onlyCopies,
        hints,
        replicas,
        requests,
        batches,
        counters,
        coordinator,
        List.of(replay, new PeriodicFlushes(node)));
  }

  private static ClusterClock clock(NodeCore node) {
    ClusterClock clock =
        new ClusterClock(
            node.checkedClock(),
            node.shard(),
            node.internode(),
            node.ring(),
            node.hostId(),
            node.membership()::isAlive,
            () ->
                new LinkWatch.Disk(
                    node.engine().status().recentSyncNanos(),
                    node.engine().writePacer().isFarBehind()));
    clock.onOwnTrouble(trouble ->
        node.membership()
            .updateSelf(own -> own.withHealth(trouble == null ? Member.HEALTHY : trouble.name())));
    return clock;
  }

  private static HintedHandoff hints(
      NodeCore node,
      Environment files,
      LocalReplica local,
      LackingNodes lacking,
      OnlyCopies onlyCopies) {
    HintDelivery delivery =
        new HintDelivery(
            node.hostId(),
            node.environment().withClock(node.checkedClock()),
            node.ring(),
            node.internode(),
            local,
            node.membership()::isAlive,
            onlyCopies,
            target -> lacking.suspect(Set.of(target), node.metadata().epoch()));
    HintedHandoff hints =
        new HintedHandoff(
            files.withClock(node.checkedClock()),
            files.parallelism().shard(-1),
            node.config().dataDirectory().resolve("hints"),
            HintConfig.DEFAULT.withMaxBytes(node.config().hints().maxBytes()),
            delivery,
            target -> lacking.add(target, node.metadata().epoch()));
    HintDelivery.registerHandler(node.internode(), hints::takeOver);
    node.settings()
        .follow(
            now -> now,
            now -> hints.configure(now.hints().windowMillis(), now.hints().bytesPerSecond()));
    return hints;
  }
}
