package io.quorate.simulation.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.lab.ScalingSimulation.Counts;
import io.quorate.simulation.lab.ScalingSimulation.Kind;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** If this breaks, more machines or more cores do not serve more requests. */
@Isolated("48 nodes take most of the heap")
class ScalingSimulationTest {
  /** In a second. The busiest shard is that of the Raft leader, whose work grows with the nodes. */
  private static final long MOST_IDLE_TASKS = 600;

  @Test
  @Tag("ci")
  void twiceTheNodesServeNearlyTwiceTheRequests() {
    assertGain(ScalingSimulation.run(3, 4), ScalingSimulation.run(6, 4), 1.7);
  }

  @Test
  @Tag("soak")
  void eightTimesTheNodesServeSevenTimesTheRequests() {
    assertGain(ScalingSimulation.run(6, 16), ScalingSimulation.run(48, 16), 7);
  }

  @Test
  @Tag("soak")
  void eightTimesTheShardsServeSevenTimesTheRequests() {
    assertGain(ScalingSimulation.run(6, 8), ScalingSimulation.run(6, 64), 7);
  }

  private static void assertGain(Counts small, Counts large, double least) {
    Map<Kind, Double> gains = new EnumMap<>(Kind.class);
    for (Kind kind : Kind.values()) {
      double gain = large.load(kind).capacity() / small.load(kind).capacity();
      System.out.printf("%s: %.2f times; %s, %s%n", kind, gain, small.load(kind), large.load(kind));
      gains.put(kind, gain);
    }
    // The searches ask all shards, and so are the negative control.
    gains.forEach((kind, gain) ->
        assertThat(gain >= least).as("%s: %.2f", kind, gain).isEqualTo(kind.isByKey()));
    assertThat(large.flushedFiles()).isEqualTo(small.flushedFiles());
    System.out.printf("idle tasks in a second: %d, %d%n", small.idleTasks(), large.idleTasks());
    assertThat(large.idleTasks()).isLessThanOrEqualTo(MOST_IDLE_TASKS);
  }
}
