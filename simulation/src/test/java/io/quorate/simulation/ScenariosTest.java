package io.quorate.simulation;

import io.quorate.simulation.availability.AvailabilityChecker;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, a cluster breaks a promise under faults. The soak runs further seeds of each
 * scenario, and the negative controls of its checkers.
 */
class ScenariosTest {
  @ParameterizedTest
  @EnumSource
  @Execution(ExecutionMode.CONCURRENT)
  void theFirstSeedPasses(Scenario scenario) {
    ScenarioRuns.pass(scenario, 1, AvailabilityChecker.JUDGED_BESIDE_FAULTS);
  }
}
