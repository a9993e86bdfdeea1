package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.ShapeSimulation.Control;
import io.quorate.simulation.ShapeSimulation.Verdict;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, acknowledged writes are lost while nodes join, leave and fail under random
 * faults.
 */
class ShapeSimulationTest {
  private static final int SEEDS = Integer.getInteger("quorate.simulation.shapes", 20);

  @Test
  void noAcknowledgedWriteIsLostWhileNodesJoinLeaveAndFail() {
    TreeMap<String, Integer> shapes = new TreeMap<>();
    long writes = 0;
    long metadataOperations = 0;
    // Runs are independent, so they can run in parallel.
    List<Verdict> verdicts =
        LongStream.rangeClosed(1, SEEDS).parallel().mapToObj(ShapeSimulation::run).toList();
    for (Verdict verdict : verdicts) {
      assertThat(verdict.violations())
          .as("./quorate sim --seed %d%n%s", verdict.seed(), String.join("\n", verdict.story()))
          .isEmpty();
      verdict.shapes().forEach((shape, count) -> shapes.merge(shape, count, Integer::sum));
      writes += verdict.acknowledgedWrites();
      metadataOperations += verdict.metadataOperations();
    }
    // Checks that the run had enough events to be meaningful.
    assertThat(shapes)
        .containsKeys("JOIN", "LEAVE", "MOVE", "REMOVE", "DIED_MEANWHILE", "REPLACE", "TOGETHER")
        .containsKeys("SNAPSHOT_TAKEN", "SNAPSHOT_INSTALLED", "REPLICATION_ALTERED")
        .containsKeys("LEFT_OUT", "CATCH_UP", "JOIN_SEVERAL");
    assertThat(writes).isGreaterThan(SEEDS * 200L);
    assertThat(metadataOperations).isGreaterThan(SEEDS * 40L);
  }

  /** In these runs, an earlier removal of a dead node is completed before its replacement. */
  @Test
  void aReplacementIsGivenUpWhenTheNodeWasRemoved() {
    for (long seed : new long[] {5_003_906, 5_008_525}) {
      assertThat(ShapeSimulation.run(seed).violations()).as("seed %d", seed).isEmpty();
    }
  }

  /**
   * In this run, two of five voters die a moment after a new leader has begun to replace a third.
   */
  @Test
  void theMetadataRingSurvivesDeathsDuringAChangeOfVoters() {
    assertThat(ShapeSimulation.run(7_002_445).violations()).isEmpty();
  }

  /** The change of its replication then ends without waiting for the nodes. */
  @Test
  void aKeyspaceMayBeDroppedWhileItsReplicationChanges() {
    assertThat(ShapeSimulation.run(7_106_584).violations()).isEmpty();
  }

  @Test
  void theSameSeedGivesTheSameSteps() {
    for (long seed = 1; seed <= 2; seed++) {
      assertThat(ShapeSimulation.run(seed)).isEqualTo(ShapeSimulation.run(seed));
    }
  }

  @Test
  void theCheckerDetectsANewOwnerThatFetchesNothing() {
    assertThat(firstCaught(Control.FETCHES_NOTHING, 1, 30, "stale read")).isPositive();
  }

  @Test
  @Tag("slow")
  void theCheckerDetectsWritesThatCountOnlyTheOldOwners() {
    assertThat(firstCaught(Control.COUNTS_OWNERS_BEFORE, 1, 60, "stale read")).isPositive();
  }

  @Test
  void theCheckerDetectsIncrementsThatCountTwice() {
    assertThat(firstCaught(Control.REPEATS_INCREMENTS, 1, 10, "can have counted")).isPositive();
  }

  @Test
  void theCheckerDetectsStaleMetadataReads() {
    assertThat(firstCaught(Control.READS_OLD_METADATA, 1, 10, "not linearisable")).isPositive();
  }

  /** Returns the first seed for which the checker detects the fault; 0 if there is none. */
  private static long firstCaught(Control control, long from, int seeds, String how) {
    for (long seed = from; seed < from + seeds; seed++) {
      boolean caught =
          ShapeSimulation.run(seed, control).violations().stream()
              .anyMatch(violation -> violation.contains(how));
      if (caught) {
        return seed;
      }
    }
    return 0;
  }
}
