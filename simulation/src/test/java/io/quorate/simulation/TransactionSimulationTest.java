package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.TransactionSimulation.Theme;
import io.quorate.simulation.TransactionSimulation.Verdict;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, transactions are not strictly serializable, or do not end, after some fault or
 * change of the cluster. {@code -Dquorate.simulation.transactions=N} runs more seeds.
 */
class TransactionSimulationTest {
  private static final int SEEDS =
      Integer.getInteger("quorate.simulation.transactions", Theme.values().length);
  private static final long FIRST = Long.getLong("quorate.simulation.transactions.first", 0);

  @Test
  void transactionsAreStrictlySerializableAndEnd() {
    List<String> broken = new ArrayList<>();
    Map<String, Long> counts = new TreeMap<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      Verdict verdict = TransactionSimulation.run(seed);
      if (!verdict.violations().isEmpty()) {
        broken.add("seed " + seed + ": " + verdict.violations().getFirst());
      }
      verdict.counts().forEach((name, count) -> counts.merge(name, count, Long::sum));
    }
    assertThat(broken).isEmpty();
    for (String kind : List.of("applied", "not_applied", "read_only")) {
      assertThat(counts.get(kind + "_on_several_partitions")).as(kind).isGreaterThan(2L * SEEDS);
    }
    assertThat(counts)
        .containsKeys("repeated_answers", "audits", "quorum_reads", "truncations", "deleted_rows")
        .containsKeys("absent_pairs", "ends_of_queues", "restored_backups", "failures");
  }

  @Test
  void aDeleteMayBeAcknowledgedDuringTheLastCheck() {
    assertThat(TransactionSimulation.run(50036).violations()).isEmpty();
  }

  /** A read at QUORUM waits for an intent at replicas that lose the partition meanwhile. */
  @Test
  void aFormerOwnerDoesNotAnswerWithoutTheIntent() {
    assertThat(TransactionSimulation.run(62773).violations()).isEmpty();
  }

  @Test
  void aNodeThatDoesNotKnowOfADropYetMayTakeAWrite() {
    assertThat(TransactionSimulation.run(72864).violations()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void theGuaranteesHoldIn(TransactionRace race) throws IOException {
    race.run();
  }

  @Test
  void aRunDependsOnlyOnItsSeed() {
    assertThat(TransactionSimulation.run(1).traceHash())
        .isEqualTo(TransactionSimulation.run(1).traceHash());
  }
}
