package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, the copy that a consumer keeps from a change feed differs from its table. */
class FeedSimulationTest {
  @Test
  @Tag("soak")
  void consumersGetTheirGuarantees() {
    Map<String, Long> counts =
        ScenarioRuns.pass(
            Scenario.CHANGES,
            10,
            "invalid_cursors",
            "damaged_feeds",
            "divided_consumers",
            "ownership_changes",
            "pages_despite_a_node");
    for (String name :
        List.of("cleared_slices", "followed_serial_writes", "restarts_of_consumers")) {
      assertThat(counts.get(name)).as(name).isGreaterThan(2 * counts.get("seeds"));
    }
    assertThat(counts.get("compared_cells")).isGreaterThan(150 * counts.get("seeds"));
  }

  @Test
  @Tag("ci")
  void aConsumerThatStoresItsCursorBeforeTheRowsMissesSome() {
    ScenarioRuns.detect(
        "G1",
        1,
        10,
        seed -> Simulation.run(calm(seed, 12).with(NegativeControl.CURSOR_STORED_FIRST)));
  }

  /** A second first page reaches back by two minutes, so the consumer has to be down for longer. */
  @Test
  @Tag("soak")
  void aConsumerThatDoesNotStoreItsFirstCursorKeepsDeletedRows() {
    ScenarioRuns.detect(
        "G1",
        23,
        60,
        seed -> Simulation.run(calm(seed, 200).with(NegativeControl.FIRST_CURSOR_UNSTORED)));
  }

  static Recipe calm(long seed, int seconds) {
    return new Recipe(seed, seconds, 0, 1, List.of(Workload.CHANGES), FaultSelection.ALL);
  }
}
