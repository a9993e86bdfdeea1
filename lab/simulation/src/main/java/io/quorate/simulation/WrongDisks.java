package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.Node;
import io.quorate.node.RunningNode;
import io.quorate.node.identity.MarkFile;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The faults in which a host starts with a disk that is old or empty. {@link Fault} describes each
 * of them. The right disk comes back after some seconds, so every checker still holds.
 */
final class WrongDisks {
  /** The empty seeds listen for longer than this before they form a cluster. */
  private static final int LISTEN_MILLIS = 2_000;

  private final Simulation run;
  private final SimulatedCluster cluster;

  /** The hosts that have a wrong disk now. */
  private final List<SimulatedHost> victims = new ArrayList<>();

  WrongDisks(Simulation run) {
    this.run = run;
    this.cluster = run.cluster;
  }

  boolean has(SimulatedHost host) {
    return victims.contains(host);
  }

  private boolean mayStrike(SimulatedHost host) {
    return victims.isEmpty() && cluster.serves(host) && run.faults.nodes.isWanted(host);
  }

  void revert(SimulatedHost victim, Randomness random) {
    if (mayStrike(victim)) {
      UUID hostId = cluster.node(victim).core().hostId();
      SimulatedFileSystem old = copyOf(victim, random);
      run.faults.later(2_000 + random.nextInt(3_000), () -> goBack(victim, hostId, old, random));
    }
  }

  /** A node that has not heard of a later mark cannot tell, which the known limits say. */
  private void goBack(
      SimulatedHost victim, UUID hostId, SimulatedFileSystem old, Randomness random) {
    long oldCount = lastMark(old, hostId);
    if (mayStrike(victim)
        && cluster.hosts().stream()
            .allMatch(host -> lastMark(copyOf(host, random), hostId) > oldCount)) {
      run.story.count("reverted_disks");
      run.story.tell(victim.name() + " starts on an old copy of its disk");
      startWith(old, victim, 1_000 + random.nextInt(4_000), random);
    }
  }

  private static long lastMark(SimulatedFileSystem disk, UUID hostId) {
    try {
      return MarkFile.read(disk, Path.of("/data")).countOf(hostId);
    } catch (IOException neverStarted) {
      return 0;
    }
  }

  void wipeSeeds(Randomness random) {
    List<SimulatedHost> seeds = cluster.hosts().stream().filter(this::isFirstVoter).toList();
    if (seeds.size() < cluster.firstVoters().size() || seeds.size() == cluster.hosts().size()) {
      return;
    }
    UUID clusterId = cluster.metadata().clusterId();
    run.story.count("wiped_seeds");
    run.story.tell("the first voters start on empty disks");
    int millis = 5_000 + random.nextInt(3_000);
    SimulatedFileSystem empty = new SimulatedFileSystem(random, "empty");
    List<Node> nodes = seeds.stream().map(host -> startWith(empty, host, millis, random)).toList();
    run.faults.later(
        LISTEN_MILLIS,
        () -> {
          if (running(nodes).anyMatch(it -> it.parts().identity().clusters().member() != null)) {
            run.faults.later(millis - LISTEN_MILLIS - 1, () -> demandOnly(clusterId, nodes));
          }
        });
  }

  private boolean isFirstVoter(SimulatedHost host) {
    if (!mayStrike(host)) {
      return false;
    }
    NodeInfo self = cluster.node(host).core().self();
    NodeInfo registered = cluster.metadata().node(self.hostId());
    return cluster.firstVoters().contains(self.internode())
        && registered != null
        && registered.internode().equals(self.internode());
  }

  private static Stream<RunningNode> running(List<Node> nodes) {
    return nodes.stream().map(Node::running).filter(Objects::nonNull);
  }

  private void demandOnly(@Nullable UUID clusterId, List<Node> nodes) {
    if (running(nodes)
        .map(node -> node.core().metadata().clusterId())
        .anyMatch(id -> id != null && !id.equals(clusterId))) {
      run.story.violate("empty seeds have formed a second cluster beside a member of the first");
    }
  }

  private Node startWith(
      SimulatedFileSystem wrong, SimulatedHost host, int millis, Randomness random) {
    victims.add(host);
    host.disk().cancelPowerLoss();
    host.kill();
    SimulatedFileSystem right = copyOf(host, random);
    host.disk().copy(wrong);
    run.faults.endAfter(
        millis,
        () -> {
          host.kill();
          host.disk().copy(right);
          victims.remove(host);
          run.faults.nodes.restart(host);
        });
    return cluster.startImpostor(host);
  }

  private static SimulatedFileSystem copyOf(SimulatedHost host, Randomness random) {
    SimulatedFileSystem copy = new SimulatedFileSystem(random, "copy");
    copy.copy(host.disk());
    return copy;
  }
}
