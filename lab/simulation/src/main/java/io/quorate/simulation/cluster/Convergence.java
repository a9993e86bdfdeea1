package io.quorate.simulation.cluster;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long it takes until all replicas have the writes that are acknowledged now. Each
 * node must be a replica of all rows. Then a read at ONE returns the rows of the node itself,
 * without a read repair.
 */
public final class Convergence {
  private final SimulatedCluster cluster;
  private final SimulatedWorld world;
  private final Registers registers;
  private final long beginNanos;
  private final List<Map.Entry<Integer, Long>> missing;
  private long afterMillis = -1;

  public Convergence(SimulatedCluster cluster, Registers registers, History history) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.registers = registers;
    this.beginNanos = world.nowNanos();
    this.missing = new ArrayList<>(history.acknowledged().entrySet());
    check();
  }

  public boolean isOver() {
    return missing.isEmpty();
  }

  /** Returns the measured time in milliseconds; -1 until all replicas have the writes. */
  public long afterMillis() {
    return afterMillis;
  }

  private void check() {
    if (missing.isEmpty()) {
      afterMillis = TimeUnit.NANOSECONDS.toMillis(world.nowNanos() - beginNanos);
      return;
    }
    int register = missing.getFirst().getKey();
    long least = missing.getFirst().getValue();
    List<Long> found = new ArrayList<>();
    for (SimulatedHost host : cluster.hosts()) {
      registers.read(
          -1,
          host,
          register,
          ConsistencyLevel.ONE,
          operation -> {
            found.add(operation.outcome() == Outcome.OK ? operation.value() : -1);
            if (found.size() == cluster.hosts().size()) {
              if (found.stream().allMatch(value -> value >= least)) {
                missing.removeFirst();
                check();
              } else {
                world.after(TimeUnit.MILLISECONDS.toNanos(20), this::check);
              }
            }
          });
    }
  }
}
