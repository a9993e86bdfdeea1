package io.quorate.simulation;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.util.List;

/** Planted mistakes of repairs. Each runs with only the faults that provoke it. */
final class RepairMistakes {
  /** The violations that clients could see. A server that only hangs or fails does not count. */
  private static final String WRONG_DATA = " is back: |the replicas differ: row";

  static final List<PlantedMistake> ALL =
      List.of(
          mistake(
              "PURGES_BY_AGE_WITHOUT_ROUNDS",
              15,
              List.of(Fault.ABSENCES),
              new Edit(
                  "coordinator.replica.PurgeHorizon",
                  "return Horizon.of(before(rounds.horizonSeconds()));",
                  "return Horizon.of(before(nowSeconds - 15));"),
              new Edit("node.repair.RoundMember", "isDue(metadata, now)", "false")),
          mistake(
              "PURGES_BEFORE_THE_NEXT_ROUND",
              29,
              List.of(Fault.BROKEN_LINKS),
              new Edit(
                  "coordinator.replica.PurgeHorizon",
                  "Horizon.of(before(rounds.horizonSeconds()))",
                  "Horizon.of(before(rounds.equalSeconds()))")),
          mistake(
              "DELIVERS_OLD_HINTS",
              5,
              List.of(Fault.BAD_HINTS),
              new Edit(
                  "node.repair.RoundClosing", "!undelivered.isEmpty() && isInGracePeriod", "false"),
              new Edit("coordinator.replica.WriteCopies", "isPassed ? ifTooOld", "!ON && $"),
              new Edit(
                  "coordinator.replica.WriteCopies",
                  "plannedEpoch < metadata.repairRounds().fence()",
                  "false")),
          mistake(
              "PURGES_TIMESTAMPS_OF_THE_FUTURE",
              4,
              List.of(Fault.BROKEN_LINKS),
              new Edit(
                  "coordinator.replica.PurgeHorizon",
                  "new Purge(seconds, TimeUnit.SECONDS.toMicros(seconds))",
                  "new Purge(seconds, Long.MAX_VALUE)")),
          mistake(
              "REFILL_KEEPS_OLD_ROWS",
              4,
              List.of(Fault.DAMAGED_ROWS, Setting.LAZY_NODE),
              new Edit(
                  "node.repair.DamagedRows", "subrange.beforeMicros != Long.MIN_VALUE", "false")),
          mistake(
              "IMPORTS_OLD_SNAPSHOTS",
              1,
              List.of(Fault.IMPORTS),
              new Edit(
                  "sstable.snapshot.SnapshotImport",
                  "oldestMicros(input) < purgedMicros",
                  "false")),
          mistake(
              "CLOSES_WITHOUT_FLUSH",
              8,
              List.of(Fault.RESTARTS, Setting.NO_COMMIT_LOG),
              new Edit(
                  "node.repair.RoundClosing",
                  "node.engine()::flushAllInBackground",
                  "ON ? then -> node.engine().flush(new UUID(0, 0), then) : $")),
          mistake(
              "IGNORES_LOST_HINTS",
              17,
              List.of(Fault.BAD_HINTS),
              new Edit(
                  "node.data.DataParts",
                  "lacking.add(target, node.metadata().epoch())",
                  "{ if (!ON) $; }")),
          mistake(
              "IGNORES_CRASHES",
              1,
              List.of(Fault.RESTARTS, Setting.NO_COMMIT_LOG),
              new Edit("node.repair.RoundMember", "!last.isClean()", "false")),
          mistake(
              "IGNORES_IMPORTS",
              3,
              List.of(Fault.IMPORTS),
              new Edit(
                  "backup.restore.RestoreParts",
                  "core.data().lacking().add(node.hostId(), node.metadata().epoch());",
                  "")),
          mistake(
              "KEEPS_ROWS_THAT_IT_GAVE_UP",
              4,
              List.of(Fault.MOVES),
              new Edit(
                  "node.ownership.OutdatedRows",
                  "!now.placement().hasRows(hostId, table.keyspace(), subrange.firstToken())",
                  "false"),
              new Edit("node.ownership.Cleanup", "hasChanged && ", "!ON && $")),
          mistake(
              "DROPS_EXPIRED_VALUES_DURING_AN_ABSENCE",
              35,
              List.of(Setting.EXPIRY, Fault.ABSENCES),
              new Edit(
                  "coordinator.replica.PurgeHorizon",
                  "Math.min(received, keptSince)",
                  "keptSince")),
          mistake(
              "PURGES_WHILE_A_RANGE_MOVES",
              295,
              List.of(Fault.BAD_HINTS, Fault.CHURN),
              new Edit(
                  "metadata.repair.RepairRounds",
                  ": hold.horizonSeconds();",
                  ": ON ? Long.MAX_VALUE $")),
          mistake(
              "MOVES_FORGET_ABSENT_HOLDERS",
              46,
              List.of(Fault.ABSENCES, Fault.CHURN),
              new Edit(
                  "metadata.rules.RoundRules",
                  "purgeableBeforeSeconds(keyspace, token, holders)",
                  "purgeableBeforeSeconds(keyspace, token, ON ? List.of() : holders)")),
          new PlantedMistake(
              "repair.READS_DO_NOT_REPAIR",
              Trial.of(7, 1, 100, Scenario.STEADY::recipe, "a read returned an older value"),
              new Edit(
                  "coordinator.read.ReadCoordination",
                  "read.table().options().repairsOnRead()",
                  "false")));

  private RepairMistakes() {}

  private static PlantedMistake mistake(
      String name, long seed, List<Ingredient> provoking, Edit... edits) {
    Ingredient[] only = provoking.toArray(Ingredient[]::new);
    return new PlantedMistake(
        "repair." + name, Trial.of(seed, 1, 500, each -> recipe(each, only), WRONG_DATA), edits);
  }

  /** Returns a recipe as those of {@link Scenario#DELETES}, with chosen faults. */
  static Recipe recipe(long seed, Ingredient... chosen) {
    return Scenario.DELETES
        .recipe(3 * seed)
        .without(Setting.NO_COMMIT_LOG, Setting.EXPIRY, Setting.LAZY_NODE, Setting.DOUBLE_DAMAGE)
        .without(Fault.values())
        .without(Workload.CONDITIONAL_UPDATES)
        .with(Fault.LATE_COPIES)
        .with(chosen);
  }
}
