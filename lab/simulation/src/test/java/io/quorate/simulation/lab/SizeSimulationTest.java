package io.quorate.simulation.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.lab.SizeSimulation.Costs;
import io.quorate.simulation.lab.SizeSimulation.Phase;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this fails, the nodes of a large cluster are busy with each other, although no client works.
 */
@Tag("soak")
class SizeSimulationTest {
  /** More than the nodes that exchange their clocks with all others. */
  private static final int SMALL = 18;

  private static final int FACTOR = 3;

  private static Map<Phase, Costs> costs(int nodes, Phase last) {
    SizeSimulation.Measurement measured = SizeSimulation.run(2, nodes, last, step -> {});
    assertThat(measured.violations()).isEmpty();
    return measured.costs();
  }

  @Test
  void anIdleNodeSendsAsManyMessagesInALargerCluster() {
    Map<Phase, Costs> ofSmall = costs(SMALL, Phase.IDLE);
    Map<Phase, Costs> ofLarge = costs(FACTOR * SMALL, Phase.IDLE);
    Costs small = ofSmall.get(Phase.IDLE);
    Costs large = ofLarge.get(Phase.IDLE);

    assertThat(large.messages()).isLessThan(1.1 * small.messages());
    // The leader of the metadata ring sends each learner fewer than three heartbeats a second.
    assertThat(large.busiestMessages())
        .isLessThan(Math.round(1.1 * large.messages()) + 30L * FACTOR * SMALL + 300);
    // Each gossip message has a digest of each node.
    assertThat(large.sentBytes()).isLessThan(FACTOR * small.sentBytes());
    assertThat(large.allocatedBytes()).isLessThan(FACTOR * small.allocatedBytes());
    assertThat(ofLarge.get(Phase.REPAIR_ROUND).sentBytes())
        .isLessThan(FACTOR * ofSmall.get(Phase.REPAIR_ROUND).sentBytes());
  }

  @Test
  void allPhasesEndAndNoRowIsLost() {
    assertThat(costs(SizeSimulation.MIN_NODES, Phase.ADD_TEN_NODES))
        .containsOnlyKeys(Phase.values());
  }
}
