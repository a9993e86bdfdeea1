package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.QueriesSimulation.Control;
import io.quorate.simulation.QueriesSimulation.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** If this breaks, a query misses rows or returns outdated ones after replicas have failed. */
class QueriesSimulationTest {
  private static final int SEEDS = Integer.getInteger("quorate.simulation.queries", 1);
  private static final long FIRST = Long.getLong("quorate.simulation.queries.first", 1);

  @Test
  void eachAnswerEqualsAFullScan() {
    List<String> broken = new ArrayList<>();
    Map<String, Long> counts = new TreeMap<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      Verdict verdict = QueriesSimulation.run(seed, Control.NONE);
      if (!verdict.violations().isEmpty()) {
        broken.add("seed " + seed + ": " + verdict.violations().getFirst());
      }
      verdict.counts().forEach((name, count) -> counts.merge(name, count, Long::sum));
    }
    System.out.printf("%d runs: %s%n", SEEDS, counts);
    assertThat(broken).isEmpty();
    for (String reads : List.of("reads_by_index", "group_reads", "json_reads")) {
      assertThat(counts.get(reads)).as(reads).isGreaterThan(10L * SEEDS);
    }
  }

  @Test
  void readsOfOneReplicaAreDetected() {
    assertThat(
            LongStream.rangeClosed(1, 10)
                .mapToObj(seed -> QueriesSimulation.run(seed, Control.READS_AT_ONE))
                .anyMatch(verdict -> verdict.violations().toString().contains("wrong answer")))
        .isTrue();
  }
}
