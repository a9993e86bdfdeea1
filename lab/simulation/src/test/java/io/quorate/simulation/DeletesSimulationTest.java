package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.request.Coordinator;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.simulation.FlawedMessaging.Flaw;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, deleted rows come back after a node was away. */
class DeletesSimulationTest {
  @Test
  @Tag("soak")
  void noAcknowledgedDeleteIsUndone() {
    Map<String, Long> counts = ScenarioRuns.pass(Scenario.DELETES, 2, "absences");

    assertThat(counts.get("rounds")).isGreaterThan(5 * counts.get("seeds"));
  }

  @Test
  @Tag("soak")
  void theCheckerDetectsAPurgeByAge() {
    ScenarioRuns.detect(
        " is back: ",
        1,
        200,
        seed ->
            Simulation.run(
                RepairMistakes.recipe(seed, Fault.ABSENCES, NegativeControl.PURGE_BY_AGE)));
  }

  @Test
  @Tag("soak")
  void theCheckerDetectsRequestsFromBeforeTheLastRound() {
    ScenarioRuns.detect(
        " is back: ",
        1,
        200,
        seed -> ScenarioRuns.runWith(Flaw.NO_FENCE, RepairMistakes.recipe(seed)));
  }

  /** Otherwise the first rounds would each compare all rows of a bulk load. */
  @Test
  void newNodesAreNotTakenForCrashedOnes() {
    SimulatedWorld world = new SimulatedWorld(1);
    SimulatedCluster cluster = new SimulatedCluster(world, 3);
    cluster.startAll();
    new Registers(cluster, new History()).create(3);
    Coordinator node = cluster.node(cluster.hosts().getFirst()).coordinator();
    assertThat(
            world.runUntil(
                () -> node.metadata().repairRounds().compared() == 1, TimeUnit.MINUTES.toNanos(1)))
        .isTrue();
    assertThat(node.metadata().repairRounds().absences()).isEmpty();
  }
}
