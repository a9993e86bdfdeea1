package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a read of a materialized view differs from a scan of its table after faults. */
@Tag("soak")
class ViewsSimulationTest {
  @Test
  void eachReadOfAViewEqualsAScanOfItsTable() {
    Map<String, Long> counts = ScenarioRuns.pass(Scenario.VIEWS, 1);

    assertThat(counts.get("reads_of_views")).isGreaterThan(10L * counts.get("seeds"));
    assertThat(counts.get("reversed_reads_of_views")).isGreaterThan(10L * counts.get("seeds"));
    assertThat(counts.get("scans_of_views")).isGreaterThan(10L * counts.get("seeds"));
    assertThat(counts.get("checked_views_under_faults")).isGreaterThan(30L * counts.get("seeds"));
  }

  @Test
  @Tag("seeded")
  void tinyLimitsDoNotChangeAnswers(@TempDir Path directory) throws Exception {
    TinyLimits.pass(Scenario.VIEWS, directory);
  }
}
