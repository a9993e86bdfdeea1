package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.sstable.row.RowSizes;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  /** The answer of the stale replica ends at its row, which is deleted. */
  @ParameterizedTest
  @CsvSource({"false, 0", "true, 0", "true, 2"})
  void aLargeRowThatAReplicaHasNotDeletedRefusesNoUpdate(boolean isTransaction, int deleter) {
    String form = isTransaction ? "BEGIN BATCH %s; DELETE FROM k.t WHERE k = 2; APPLY BATCH" : "%s";
    LostMessages messages = new LostMessages();
    StoryCluster story =
        new StoryCluster(
                3,
                cluster -> {
                  cluster.settings().rowSizes = RowSizes.DEFAULT;
                  cluster.filterMessaging(messages::filter);
                  cluster.settings().repairIntervalMillis = 1_000_000;
                })
            .withTable(3, "");
    story.run("CREATE TABLE k.large (k int PRIMARY KEY, m map<int, text>)");
    story.runFor(1);
    String row = " WHERE k = 1";
    String value = "x".repeat(100_000);
    for (int i = 0; i < 45; i++) {
      story.run(
          story.first,
          ConsistencyLevel.ALL,
          "UPDATE k.large SET m[" + i + "] = '" + value + "'" + row);
    }
    story.run(form.formatted("DELETE FROM k.large WHERE k = 3 IF EXISTS"));
    story.cluster.hosts().get(1).kill();
    story.runFor(20);
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.MUTATION));
    story.run(
        story.cluster.hosts().get(deleter), ConsistencyLevel.ONE, "DELETE FROM k.large" + row);
    messages.heal();

    Response answer =
        story.run(form.formatted("UPDATE k.large SET m = {1: 'new'}" + row + " IF m = null"));
    assertThat(CqlClient.lines((Response.Rows) answer)).containsExactly("true");
  }
}
