package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.CausalSimulation.Verdict;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a user misses their own writes after a fault, although a causal context is sent.
 */
class CausalSimulationTest {
  private static final int SEEDS = Integer.getInteger("quorate.simulation.seeds", 10);

  @Test
  void withAContextNoClientSeesLessThanBefore() {
    long operations = 0;
    long crashes = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      Verdict verdict = CausalSimulation.run(seed, true);
      assertThat(verdict.violations()).as("seed " + seed).isEmpty();
      operations += verdict.operations();
      crashes += verdict.crashes();
    }
    assertThat(operations).as("the runs did something").isGreaterThan(SEEDS * 500L);
    assertThat(crashes).as("and were disturbed").isGreaterThan(SEEDS);
  }

  /** A negative control. */
  @Test
  void withoutAContextClientsSeeLess() {
    for (long seed = 1; seed <= 3; seed++) {
      assertThat(CausalSimulation.run(seed, false).violations()).as("seed " + seed).isNotEmpty();
    }
  }
}
