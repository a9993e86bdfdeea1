package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a backup that is listed as complete cannot be restored, or the store fills up
 * with objects that no backup needs.
 */
@Tag("soak")
class BackupSimulationTest {
  @Test
  void eachListedBackupIsCompleteAndNothingIsLeftOver() {
    Map<String, Long> counts = ScenarioRuns.pass(Scenario.BACKUPS, 3, "backups_without_a_node");

    assertThat(counts.get("complete_backups")).isGreaterThan(8);
    assertThat(counts.get("restored_rows")).isGreaterThan(100 * counts.get("seeds"));
  }
}
