package io.quorate.simulation;

import io.quorate.simulation.availability.AvailabilityChecker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, a cluster breaks a promise under faults. The soak runs further seeds of each
 * scenario, and the negative controls of its checkers.
 */
@Execution(ExecutionMode.CONCURRENT)
class ScenariosTest {
  private static final String LONG =
      "CHANGING|DELETES|QUERIES|VIEWS|SEARCHES|WRITERS|BACKUPS|UNDO|SLOW_WORLD|LASTING|LONG_LIFE|SWARM";

  @ParameterizedTest
  @EnumSource(names = LONG, mode = EnumSource.Mode.MATCH_ALL)
  @Tag("ci")
  void theFirstSeedOfALongScenarioPasses(Scenario scenario) {
    theFirstSeedPasses(scenario);
  }

  @ParameterizedTest
  @EnumSource(names = LONG, mode = EnumSource.Mode.MATCH_NONE)
  void theFirstSeedPasses(Scenario scenario) {
    ScenarioRuns.pass(scenario, 1, AvailabilityChecker.JUDGED_BESIDE_FAULTS);
  }
}
