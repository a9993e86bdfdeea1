package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.simulation.cluster.Operator;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Single changes of ownership and leadership. {@link Fault} describes each of them. */
final class OwnershipFaults {
  private final Simulation run;
  private final SimulatedCluster cluster;
  private final Operator operator;

  /** The number of compared repair rounds at the last change of the members. */
  private long comparedAtChange;

  private long nextTokenNanos;

  OwnershipFaults(Simulation run, Operator operator) {
    this.run = run;
    this.cluster = run.cluster;
    this.operator = operator;
  }

  void join() {
    SimulatedHost host = cluster.addHost();
    run.story.tell(host.name() + " joins");
    cluster.mayFail(host);
    cluster.start(host);
    restartIfCancelled(host);
  }

  /** The cluster cancels the join of a node that seems down, and that node stops. */
  private void restartIfCancelled(SimulatedHost host) {
    String failure = cluster.failure(host);
    if (failure != null && !failure.startsWith("joining was cancelled")) {
      run.story.violate(host.name() + " failed: " + failure);
    } else if (failure != null && !host.isUp()) {
      run.story.tell(host.name() + " joins again");
      cluster.start(host);
    }
    run.after(100, () -> restartIfCancelled(host));
  }

  /** Mostly, tombstones of the moved rows are purged before the next change. */
  void changeMembers(Randomness random) {
    long compared = cluster.metadata().repairRounds().compared();
    boolean isDue = random.nextInt(4) == 0 || compared >= comparedAtChange + 3;
    if (isDue && operator.isIdle() && !run.faults.nodes.isOneAway()) {
      comparedAtChange = compared;
      stallSometimes(random);
      operator.planOnce();
    }
  }

  /** Later the node may become a replica of the same rows again. */
  void changeWeight(SimulatedHost victim, Randomness random) {
    ClusterMetadata metadata = cluster.metadata();
    NodeInfo node = movable(victim);
    if (node != null) {
      int count = 2 + random.nextInt(14);
      run.story.tell(
          victim.name() + " gets " + count + " tokens instead of " + node.tokens().size());
      move(victim, node, Operator.tokensForWeight(metadata, node, count), random);
    }
  }

  void replaceToken(SimulatedHost victim, Randomness random) {
    NodeInfo node = movable(victim);
    if (node != null && run.world.nowNanos() >= nextTokenNanos) {
      List<Long> tokens = new ArrayList<>(node.tokens());
      tokens.set(random.nextInt(tokens.size()), random.nextLong());
      Collections.sort(tokens);
      run.story.tell(victim.name() + " replaces one of its tokens");
      move(victim, node, tokens, random);
      if (random.nextInt(4) == 0) {
        nextTokenNanos = run.world.nowNanos() + random.nextLong(TimeUnit.SECONDS.toNanos(20));
      }
    }
  }

  private @Nullable NodeInfo movable(SimulatedHost host) {
    return cluster.serving().contains(host) && !cluster.metadata().isChanging()
        ? cluster.metadata().node(cluster.node(host).coordinator().localHostId())
        : null;
  }

  private void move(SimulatedHost via, NodeInfo node, List<Long> tokens, Randomness random) {
    stallSometimes(random);
    NodeInfo moved = node.movedTo(node.rack(), tokens);
    attempt(
        via,
        MetadataChange.BeginTransition.of(Transition.Kind.MOVE, moved, false),
        "ownership_changes");
  }

  private void stallSometimes(Randomness random) {
    if (random.nextInt(3) == 0) {
      int millis = random.nextInt(50_000);
      run.story.tell("fetches stall for " + millis + " ms");
      run.faults.network.fetches.stall(TimeUnit.MILLISECONDS.toNanos(millis));
    }
  }

  void alterReplication(SimulatedHost via, Randomness random) {
    if (cluster.serves(via) && !run.schema.keyspaces().isEmpty()) {
      String keyspace = RandomQuery.any(run.schema.keyspaces(), random);
      int factor =
          1 + random.nextInt(Math.max(run.has(Setting.SPARSE_RING) ? 2 : 3, run.recipe.replicas()));
      run.story.tell("ALTER KEYSPACE " + keyspace + ": " + factor + " replicas");
      attempt(
          via,
          new MetadataChange.AlterKeyspace(
              keyspace, run.schema.replication(factor), true, SyncMode.DEFAULT),
          "replication_altered");
    }
  }

  private void attempt(SimulatedHost via, MetadataChange change, String count) {
    new Registers(cluster, new History())
        .attempt(
            via, change, outcome -> run.story.count(count, outcome == History.Outcome.OK ? 1 : 0));
  }

  void handOver(SimulatedHost host) {
    if (cluster.serves(host)) {
      run.story.tell(host.name() + " hands over if it leads");
      cluster.execute(host, cluster.node(host).raft()::handOver);
    }
  }
}
