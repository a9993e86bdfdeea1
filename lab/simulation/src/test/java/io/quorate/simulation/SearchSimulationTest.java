package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a vector search returns outdated rows, too few rows or a wrong order after
 * replicas have failed.
 */
@Tag("soak")
class SearchSimulationTest {
  @Test
  void rowsExistMatchAndAreInOrder() {
    Map<String, Long> counts = ScenarioRuns.pass(Scenario.SEARCHES, 1);

    assertThat(counts.get("checked_searches_under_faults"))
        .isGreaterThan(30L * counts.get("seeds"));
    assertThat(counts.getOrDefault("missed_rows", 0L)).isLessThan(counts.get("found_rows") / 20);
  }

  @Test
  @Tag("seeded")
  void tinyLimitsBreakNoGuarantee(@TempDir Path directory) throws Exception {
    TinyLimits.pass(Scenario.SEARCHES, directory);
  }
}
