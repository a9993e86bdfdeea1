package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, an old copy of a write is dropped too early, or brings a deleted row back. */
@Tag("soak")
class LongLifeTest {
  /** The first two mistakes are faults of version 0.4.0. */
  static List<PlantedMistake> mistakes() {
    String copies = "coordinator.replica.WriteCopies";
    return List.of(
        mistake(
            "THE_COMMON_HORIZON_ENDS_ALL_COPIES",
            1,
            "a write at ANY is lost|half of a batch",
            new Edit(copies, "rounds.horizonFence(table.id())", "rounds.fence()"),
            new Edit(
                copies,
                "rounds.purgeableBeforeSeconds(table, mutation.token(), holders)",
                "rounds.horizonSeconds()")),
        mistake(
            "A_FLUSH_ENDS_THE_COPIES_IN_THE_LOG",
            1,
            "a deleted row is back",
            new Edit(
                "sstable.StorageEngine",
                "if (oldest.leastMicros() >= beforeMicros) {",
                "if (ON) { flushAll(answer); } else $")),
        new PlantedMistake(
            "life.A_BATCH_LEAVES_THE_LOG_AT_ITS_LEVEL",
            Trial.of(
                83,
                1,
                100,
                seed ->
                    Scenario.LONG_LIFE
                        .recipe(seed)
                        .without(Setting.ONE_REPLICA)
                        .with(Setting.TWO_REPLICAS),
                "in a batch"),
            BackupMistakes.EARLY_REMOVAL),
        // A report excuses nothing while the purge waits for hints.
        new PlantedMistake(
            "life.A_HINT_IS_GIVEN_UP_AND_REPORTED_AT_ONCE",
            Trial.of(
                1,
                1,
                100,
                seed ->
                    Scenario.LONG_LIFE
                        .recipe(seed)
                        .without(Setting.TWO_REPLICAS)
                        .with(Setting.ONE_REPLICA)
                        .without(Setting.SHORT_HINTS),
                "a write at ANY is lost[^;]* given up"),
            new Edit(
                "coordinator.write.HintDelivery",
                "if (fate == Fate.GIVE_UP) {",
                "if (ON && isOnlyCopy) { fate = Fate.GIVE_UP; } $")));
  }

  private static PlantedMistake mistake(String name, long seed, String symptom, Edit... edits) {
    return new PlantedMistake(
        "life." + name, Trial.of(seed, 1, 100, Scenario.LONG_LIFE::recipe, symptom), edits);
  }

  @Test
  void theFirstSeedsPassAndHaveEachEpisode() {
    Map<String, Long> counts =
        ScenarioRuns.pass(
            Scenario.LONG_LIFE,
            10,
            "episodes_absence",
            "episodes_new_replication",
            "episodes_fewer_replicas",
            "episodes_other_tokens",
            "episodes_other_members",
            "episodes_lost_disk",
            "episodes_undo",
            "episodes_quiet_time",
            "episodes_switched_off",
            "episodes_chores",
            "episodes_crash");

    assertThat(counts.get("rounds")).isGreaterThan(10 * counts.get("seeds"));
  }

  @Test
  void aSeedRepeatsItsRun() {
    ScenarioRuns.repeat(Scenario.LONG_LIFE.recipe(2));
  }
}
