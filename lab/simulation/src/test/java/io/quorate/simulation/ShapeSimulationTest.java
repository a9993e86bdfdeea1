package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.FlawedMessaging.Flaw;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, acknowledged writes are lost while nodes join, leave and fail under random
 * faults.
 */
@Tag("soak")
class ShapeSimulationTest {
  @Test
  void noAcknowledgedWriteIsLostWhileNodesJoinLeaveAndFail() {
    Map<String, Long> counts =
        ScenarioRuns.pass(
            Scenario.CHANGING,
            4,
            "join",
            "leave",
            "move",
            "remove",
            "died_meanwhile",
            "replace",
            "snapshot_taken",
            "snapshot_installed",
            "replication_altered",
            "left_out",
            "catch_up",
            "join_several");

    assertThat(counts.get("acknowledged_writes")).isGreaterThan(200 * counts.get("seeds"));
    assertThat(counts.get("metadata_operations")).isGreaterThan(40 * counts.get("seeds"));
  }

  @Test
  void changesThatDoNotOverlapRunTogether() {
    List<Ingredient> sparse =
        List.of(
            Workload.REGISTERS,
            Fault.OPERATOR,
            Fault.SLOW_LINKS,
            Setting.SPARSE_RING,
            Setting.ONE_REPLICA);
    for (long seed = 10; seed <= 70; seed++) {
      Verdict verdict = Simulation.run(new Recipe(seed, 15, 2, 1, sparse, FaultSelection.ALL));
      assertThat(verdict.violations()).as("seed %d", seed).isEmpty();
      if (verdict.counts().containsKey("together")) {
        System.out.println("changes run together in seed " + seed);
        return;
      }
    }
    throw new AssertionError("no two changes ran together");
  }

  @Test
  @Tag("ci")
  void theSameSeedGivesTheSameSteps() {
    ScenarioRuns.repeat(Scenario.CHANGING.recipe(1));
  }

  @Test
  void theCheckerDetectsANewOwnerThatFetchesNothing() {
    ScenarioRuns.detect(
        "stale read",
        1,
        30,
        seed -> ScenarioRuns.runWith(Flaw.FETCHES_NOTHING, only(Workload.REGISTERS, seed)));
  }

  /** With one replica, no other replica can hide the error. */
  @Test
  void theCheckerDetectsWritesThatCountOnlyTheOldOwners() {
    ScenarioRuns.detect(
        "stale read",
        1,
        60,
        seed ->
            ScenarioRuns.runWith(
                Flaw.COUNTS_OWNERS_BEFORE,
                only(Workload.REGISTERS, seed).with(Setting.ONE_REPLICA)));
  }

  @Test
  void theCheckerDetectsIncrementsThatCountTwice() {
    ScenarioRuns.detect(
        "can have counted",
        1,
        10,
        seed ->
            Simulation.run(
                only(Workload.COUNTERS, seed).with(NegativeControl.REPEATED_INCREMENTS)));
  }

  @Test
  void theCheckerDetectsStaleMetadataReads() {
    ScenarioRuns.detect(
        "not linearisable",
        1,
        10,
        seed -> Simulation.run(only(Workload.METADATA, seed).with(NegativeControl.NO_READ_INDEX)));
  }

  /** Returns a recipe with one workload, whose rows have three replicas. */
  private static Recipe only(Workload workload, long seed) {
    return Scenario.CHANGING
        .recipe(seed)
        .without(Workload.values())
        .without(Setting.ONE_REPLICA, Setting.TWO_REPLICAS, Setting.FIVE_REPLICAS)
        .without(Setting.SPARSE_RING, Setting.THREE_RACKS, Fault.REPLICATION_CHANGES)
        .with(workload, Fault.LOST_DISKS);
  }
}
