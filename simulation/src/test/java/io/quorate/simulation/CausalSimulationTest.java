package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a user misses their own writes after a fault, although a causal context is sent.
 */
class CausalSimulationTest {
  @Test
  void withAContextNoClientSeesLessThanBefore() {
    Map<String, Long> counts = ScenarioRuns.pass(Scenario.CAUSAL, 3);

    assertThat(counts.get("causal_operations")).isGreaterThan(500L * counts.get("seeds"));
    assertThat(counts.get("crashes")).isGreaterThan(counts.get("seeds"));
  }

  @Test
  void withoutAContextClientsSeeLess() {
    for (long seed = 1; seed <= 3; seed++) {
      ScenarioRuns.detect(
          "client expected",
          seed,
          1,
          each -> Simulation.run(Scenario.CAUSAL.recipe(each).with(NegativeControl.NO_CONTEXTS)));
    }
  }
}
