package io.quorate.simulation;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.RunningNode;
import io.quorate.node.state.NodeState;
import io.quorate.paxos.SerialService;
import io.quorate.paxos.feature.PaxosFeature;
import io.quorate.paxos.lock.HeldIntent;
import io.quorate.paxos.lock.Participant;
import io.quorate.raft.RaftRole;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.table.SetAsideWork;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/** Checks that a cluster recovers within fixed times after its faults have ended. */
final class Liveness {
  /**
   * A lock for which nobody waits lasts for ten leases of at most 30 s. No server can tell a dead
   * holder from a slow one, and such a lock delays nobody.
   */
  private static final int UNCONTENDED_LOCK_SECONDS = 300;

  private static final int CRASHES_BEFORE_PAUSE = 3;
  private static final int METADATA_SECONDS = 10;
  private static final int RESTART_SECONDS = 60;
  private static final int REPAIR_SECONDS = 120;

  private final Simulation run;
  private final SimulatedCluster cluster;
  private final Map<String, Integer> starts = new HashMap<>();

  Liveness(Simulation run) {
    this.run = run;
    this.cluster = run.cluster;
    cluster.beforeStart(host -> starts.merge(host.name(), 1, Integer::sum));
  }

  /** Waits until the metadata ring has a leader, all nodes serve and no change is under way. */
  void awaitSettled() {
    run.world.runFor(run.faults.nodes.longPauseLeftNanos());
    long leaderMillis =
        run.await(METADATA_SECONDS, this::hasLeader, () -> "the metadata ring has no leader");
    run.story.count("leader_after_ms", leaderMillis);
    run.story.count("settled_after_ms", leaderMillis + awaitIdle());
  }

  private long awaitIdle() {
    return run.await(
        run.has(Combinations.OWNERSHIP.toArray(Ingredient[]::new))
                || run.has(Workload.SCHEMA_CHANGES)
            ? Simulation.SETTLE_SECONDS
            : RESTART_SECONDS,
        () ->
            run.faults.operator.isIdle()
                && cluster.hosts().stream()
                    .filter(run.faults.nodes::isWanted)
                    .allMatch(cluster::serves),
        () -> "the cluster does not settle: " + states());
  }

  private boolean hasLeader() {
    return cluster.hosts().stream()
        .map(cluster::process)
        .anyMatch(node -> node != null && node.raft().status().role() == RaftRole.LEADER);
  }

  String states() {
    StringBuilder states = new StringBuilder();
    for (SimulatedHost host : cluster.hosts()) {
      RunningNode node = cluster.process(host);
      states.append(host.name()).append(' ').append(host.isUp() ? cluster.state(host) : "down");
      if (cluster.failure(host) != null) {
        states.append(", failed: ").append(cluster.failure(host));
      }
      if (node != null && node.state() == NodeState.NORMAL) {
        var metadata = node.coordinator().metadata();
        states.append(" at epoch ").append(metadata.epoch());
        for (Transition transition : metadata.transitions()) {
          states.append(", ").append(transition.describe()).append(' ').append(transition.step());
          states.append(", awaited ").append(transition.awaited());
          states.append(", receivers ").append(transition.receivers());
        }
        states.append(", joining ").append(metadata.joiningNodes().keySet());
        states.append(", behind ").append(metadata.missed().nodes());
      }
      states.append("; ");
    }
    return states.toString();
  }

  void awaitNoLocksOrIntents() {
    List<String> uncontended = new ArrayList<>();
    // Damaged registers may be restored only after the next repair round. That round may wait for a
    // request that the faults have lost, which no server can tell from a slow comparison.
    run.await(
        run.has(Fault.DAMAGED_REGISTERS, Fault.DAMAGED_LOGS)
            ? REPAIR_SECONDS
            : Simulation.PROGRESS_SECONDS,
        () -> remainders(uncontended).isEmpty(),
        () -> "locks or intents remain: " + remainders(uncontended));
    if (!uncontended.isEmpty()) {
      run.await(
          UNCONTENDED_LOCK_SECONDS,
          () -> remainders(uncontended).isEmpty() && uncontended.isEmpty(),
          () -> "locks or intents remain: " + remainders(uncontended) + uncontended);
    }
  }

  /**
   * Returns the locks of all nodes, and the intents and commit records of their own rows.
   *
   * @param uncontended is set to the locks for which nobody waits. They are not in the result
   */
  private List<String> remainders(List<String> uncontended) {
    uncontended.clear();
    List<String> found = new ArrayList<>();
    for (SimulatedHost host : List.copyOf(cluster.hosts())) {
      if (cluster.serves(host)) {
        SerialService serial = PaxosFeature.of(cluster.node(host).parts()).serial();
        Consumer<ReplicaRefusal> refused = why -> found.add(host.name() + " refuses: " + why);
        ask(host, serial::lockedPartitions, refused)
            .forEach(each ->
                (each.locks() > 0 && each.waiting() == 0 ? uncontended : found)
                    .add(host.name() + " has " + each));
        for (HeldIntent intent : ask(host, serial::intents, refused)) {
          if (owns(cluster.node(host).coordinator(), intent.partition())) {
            found.add(host.name() + " has " + intent);
          }
        }
      }
    }
    return found;
  }

  private static boolean owns(RingCoordinator node, Participant partition) {
    TableMetadata table = node.metadata().table(partition.table());
    return table != null
        && node.metadata().replicas(table.keyspace(), partition.token()).stream()
            .anyMatch(replica -> replica.hostId().equals(node.localHostId()));
  }

  /** Returns an empty list after a refusal. A node refuses while it restores damaged registers. */
  private <T> List<T> ask(
      SimulatedHost host,
      Consumer<Callback<List<T>, ReplicaRefusal>> question,
      Consumer<ReplicaRefusal> refused) {
    return run.resultAt(
        host,
        "the listing of locks and intents",
        then -> question.accept(Callback.of(then, refused.andThen(why -> then.accept(List.of())))));
  }

  private boolean mayHaveDamage() {
    return Combinations.DAMAGE.stream().anyMatch(run::has);
  }

  /** Waits until the nodes have found and replaced their damaged files. */
  void awaitNoDamage() {
    if (mayHaveDamage()) {
      run.faults.disks.findDamage();
      cluster.serving().forEach(this::resumePausedWork);
      run.await(
          REPAIR_SECONDS,
          run.faults.disks::isAllDamageRepaired,
          () -> "damaged files remain" + waiting());
    }
  }

  /** Waits for the hints and the repair rounds on which the last checks of the workloads rely. */
  void awaitRepairs() {
    awaitIdle(); // the last requests may have altered a keyspace
    if (run.has(Workload.REGISTERS, Workload.BULK)) {
      run.story.count(
          "converged_after_ms",
          run.await(REPAIR_SECONDS, this::hintsAreDelivered, () -> "hints are not delivered"));
    }
    if (run.has(Workload.DELETES) || mayHaveDamage()) {
      run.faults.disks.findDamage();
      cluster.serving().forEach(this::resumePausedWork);
      long round = cluster.metadata().repairRounds().compared() + 2;
      run.story.count(
          "equal_after_ms",
          run.await(
              REPAIR_SECONDS,
              () -> isRepairedBy(round),
              () ->
                  "the replicas are not compared: "
                      + cluster.metadata().repairRounds()
                      + waiting()));
    }
  }

  /**
   * A node that has crashed during three attempts of some work pauses it for ten minutes or more.
   * No node can tell such power losses from crashes that the work causes. As an operator would,
   * this ends the pause with a compaction.
   */
  void resumePausedWork(SimulatedHost host) {
    StorageEngine engine = cluster.node(host).engine();
    for (SetAsideWork work : engine.status().setAsideWork()) {
      UUID table = work.tableId();
      if (table != null
          && work.what()
              .matches("(repair rounds are paused|compaction is paused|flushes omit).*")) {
        // No run stops a node in an orderly way, so each start but the first follows a crash.
        if (starts.getOrDefault(host.name(), 0) <= CRASHES_BEFORE_PAUSE) {
          run.story.violate("paused without crashes: " + host.name() + ", " + work.what());
        }
        run.story.tell(host.name() + " resumes its paused work");
        engine.maintenance().compact(table, Callback.ended(() -> {}));
      }
    }
  }

  private boolean hintsAreDelivered() {
    return cluster.hosts().stream().noneMatch(cluster::hasHints);
  }

  /** Returns whether a round is complete, and no node lacks data. */
  private boolean isRepairedBy(long round) {
    RepairRounds now = cluster.metadata().repairRounds();
    return !cluster.metadata().isChanging()
        && now.compared() >= round
        && now.absences().isEmpty()
        && now.held().isEmpty()
        && now.compareSince().isEmpty()
        && run.faults.disks.areAllWhole();
  }

  String waiting() {
    StringBuilder waiting = new StringBuilder();
    for (SimulatedHost host : cluster.hosts()) {
      if (cluster.serves(host)) {
        String what = cluster.node(host).parts().repair().rounds().waitsFor();
        waiting.append(what == null ? "" : "; " + host.name() + " waits for " + what);
      }
    }
    return waiting.toString();
  }

  /** Checks that every node takes part in the metadata ring and has the same metadata. */
  void checkMembers() {
    run.await(
        METADATA_SECONDS,
        cluster::hasOneEpoch,
        () -> "not all nodes have the latest metadata: " + states());
    for (SimulatedHost host : cluster.hosts()) {
      if (run.faults.nodes.isWanted(host) && cluster.node(host).raft().core() == null) {
        run.story.violate(host.name() + " has left the metadata ring");
      }
    }
  }
}
