package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, transactions are not strictly serializable, or do not end, after some fault or
 * change of the cluster.
 */
@Tag("soak")
class TransactionSimulationTest {
  @Test
  void transactionsAreStrictlySerializableAndEnd() {
    Map<String, Long> counts =
        ScenarioRuns.pass(
            Scenario.TRANSACTIONS,
            10,
            "repeated_answers",
            "audits",
            "quorum_reads",
            "truncations",
            "deleted_rows",
            "absent_pairs",
            "ends_of_queues",
            "restored_backups",
            "failures");

    assertThat(counts.get("applied_on_several_partitions")).isGreaterThan(2 * counts.get("seeds"));
    assertThat(counts.get("not_applied_on_several_partitions"))
        .isGreaterThan(2 * counts.get("seeds"));
    assertThat(counts.get("read_only_on_several_partitions"))
        .isGreaterThan(2 * counts.get("seeds"));
  }

  @ParameterizedTest
  @EnumSource
  void theGuaranteesHoldIn(TransactionRace race) throws IOException {
    race.run();
  }

  @Test
  void aRunDependsOnlyOnItsSeed() {
    ScenarioRuns.repeat(Scenario.TRANSACTIONS.recipe(1));
  }
}
