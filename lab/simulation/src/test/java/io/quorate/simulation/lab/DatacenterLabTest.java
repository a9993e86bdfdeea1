package io.quorate.simulation.lab;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a data centre that is cut off serves no requests, or serves stale rows. */
@Tag("soak")
class DatacenterLabTest {
  @Test
  void aDatacenterThatIsCutOffServesTheLocalLevels() {
    for (long seed = 1; seed <= 2; seed++) {
      DatacenterReport report = DatacenterLab.run(seed, false, phase -> {});
      System.out.println(report.text());
      assertThat(report.broken()).as("seed " + seed).isEmpty();
      assertThat(report.text().lines()).allMatch(line -> line.length() <= 80);
      if (seed == 1) {
        LabGuide.assertShows("lab --scenario DATACENTERS", report.text());
      }
    }
  }

  @Test
  void theLabReportsStaleReadsWhenLocalQuorumIsBroken() {
    assertThat(DatacenterLab.run(1, true, phase -> {}).broken())
        .anyMatch(promise ->
            promise.startsWith("LOCAL_QUORUM") && promise.contains("in the writer's data centre"));
  }
}
