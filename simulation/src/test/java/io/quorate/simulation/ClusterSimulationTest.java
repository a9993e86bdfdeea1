package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.ClusterSimulation.Options;
import io.quorate.simulation.ClusterSimulation.Verdict;
import org.junit.jupiter.api.Test;

/** If this breaks, a crash or a partition loses acknowledged writes. */
class ClusterSimulationTest {
  private static final int SEEDS = Integer.getInteger("quorate.simulation.seeds", 10);

  @Test
  void atQuorumNoWriteIsLostAndNoReadIsStale() {
    long writes = 0;
    long crashes = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      Verdict verdict = ClusterSimulation.run(seed, Options.QUORUM);
      assertThat(verdict.violations()).as("seed " + seed).isEmpty();
      writes += verdict.acknowledgedWrites();
      crashes += verdict.crashes();
    }
    assertThat(writes).as("the runs did something").isGreaterThan(SEEDS * 100L);
    assertThat(crashes).as("and were disturbed").isGreaterThan(SEEDS / 2);
  }

  @Test
  void theSameSeedGivesTheSameSteps() {
    for (long seed = 1; seed <= 3; seed++) {
      assertThat(ClusterSimulation.run(seed, Options.QUORUM))
          .isEqualTo(ClusterSimulation.run(seed, Options.QUORUM));
    }
  }

  @Test
  void theCheckerDetectsStaleReadsAtOne() {
    Options one = new Options(ConsistencyLevel.ONE, ConsistencyLevel.ONE, false);
    boolean caught = false;
    for (long seed = 1; seed <= 20 && !caught; seed++) {
      caught =
          ClusterSimulation.run(seed, one).violations().stream()
              .anyMatch(violation -> violation.startsWith("stale read"));
    }
    assertThat(caught).as("R + W <= N shows stale reads").isTrue();
  }

  @Test
  void theCheckerDetectsADiskThatIgnoresSyncs() {
    Options lying = new Options(ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, true);
    boolean caught = false;
    // Each write of the log repeats the content of the last block, so only few power losses lose
    // data.
    for (long seed = 1; seed <= 100 && !caught; seed++) {
      caught = !ClusterSimulation.run(seed, lying).violations().isEmpty();
    }
    assertThat(caught).as("a sync that does nothing loses acknowledged writes").isTrue();
  }
}
