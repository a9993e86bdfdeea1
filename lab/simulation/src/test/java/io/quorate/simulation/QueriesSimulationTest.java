package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a query misses rows or returns outdated ones after replicas have failed. */
class QueriesSimulationTest {
  @Test
  @Tag("soak")
  void eachAnswerEqualsAFullScan() {
    Map<String, Long> counts = ScenarioRuns.pass(Scenario.QUERIES, 1);

    assertThat(counts.get("reads_by_index")).isGreaterThan(10L * counts.get("seeds"));
    assertThat(counts.get("group_reads")).isGreaterThan(10L * counts.get("seeds"));
    assertThat(counts.get("json_reads")).isGreaterThan(10L * counts.get("seeds"));
    assertThat(counts.get("checked_queries_under_faults")).isGreaterThan(30L * counts.get("seeds"));
  }

  @Test
  @Tag("ci")
  void readsOfOneReplicaAreDetected() {
    ScenarioRuns.detect("wrong answer", 10, Scenario.QUERIES, NegativeControl.LEVEL_ONE);
  }

  @Test
  @Tag("soak")
  @Tag("seeded")
  void tinyLimitsDoNotChangeAnswers(@TempDir Path directory) throws Exception {
    TinyLimits.pass(Scenario.QUERIES, directory);
  }
}
