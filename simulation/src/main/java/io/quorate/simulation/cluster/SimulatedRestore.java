package io.quorate.simulation.cluster;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Answer;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.restore.SchemaRestore;
import io.quorate.node.core.NodeCore;
import io.quorate.node.restore.ImportTargets;
import io.quorate.node.restore.RestoreSource;
import io.quorate.sstable.snapshot.SnapshotImport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Takes the steps of {@code nodetool restore} in a simulated cluster whose nodes all serve. */
public final class SimulatedRestore {
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(120);

  private SimulatedRestore() {}

  /**
   * Runs the simulation until the restore is complete.
   *
   * @throws IllegalStateException if a step fails
   */
  public static void run(SimulatedCluster cluster, RestoreSource source, boolean skipsDamaged) {
    SimulatedWorld world = cluster.world();
    SimulatedHost first = cluster.dataHosts().getFirst();
    NodeCore via = cluster.node(first).core();
    for (SchemaRestore.Step step :
        new SchemaRestore(
                source.keyspaces(), via.metadata(), () -> source.newTableId(world.random()))
            .steps()) {
      SimulatedRestore.<ChangeOutcome, RequestFailure>await(
          cluster,
          first,
          answer ->
              via.ring()
                  .change(step.change(), world.nowNanos() + cluster.limit(LIMIT_NANOS), answer));
    }
    world.runFor(TimeUnit.SECONDS.toNanos(1));
    for (SimulatedHost host : cluster.dataHosts()) {
      NodeCore node = cluster.node(host).core();
      ImportTargets targets =
          new ImportTargets(cluster.clock(host), node.hostId(), node.ring(), source, false);
      SimulatedRestore.<SnapshotImport.Imported, IOException>await(
          cluster,
          host,
          answer ->
              node.engine().snapshots().importFrom(targets.request(false, skipsDamaged), answer));
    }
  }

  private static <T, F> void await(
      SimulatedCluster cluster, SimulatedHost host, Consumer<Answer<T, F>> work) {
    List<String> ended = new ArrayList<>();
    cluster
        .shard(host, 0)
        .execute(() ->
            work.accept(Answer.of(done -> ended.add(""), failure -> ended.add("" + failure))));
    cluster.world().runUntil(() -> !ended.isEmpty(), cluster.limit(LIMIT_NANOS));
    if (!ended.equals(List.of(""))) {
      throw new IllegalStateException("the restore fails at " + host.name() + ": " + ended);
    }
  }
}
