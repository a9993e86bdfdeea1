package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a value is lost or falsified when two clients write to one row. */
@Tag("soak")
class WritersSimulationTest {
  @Test
  void eachRowEqualsItsModel() {
    Map<String, Long> counts =
        ScenarioRuns.pass(
            Scenario.WRITERS, 3, "rival_list_changes", "rival_serial_writes", "rival_copies");
    assertThat(counts.get("rival_rounds_under_faults")).isGreaterThan(50L * counts.get("seeds"));
  }

  @Test
  void theReplicasDiffer() {
    ScenarioRuns.detect("wrong answer", 10, Scenario.WRITERS, NegativeControl.LEVEL_ONE);
  }

  @Test
  void aSeedRepeatsItsRun() {
    ScenarioRuns.repeat(Scenario.WRITERS.recipe(2));
  }

  @Test
  @Tag("seeded")
  void tinyLimitsDoNotChangeAnswers(@TempDir Path directory) throws Exception {
    TinyLimits.pass(Scenario.WRITERS, directory);
  }
}
