package io.quorate.simulation;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.util.List;
import java.util.function.Consumer;

/** Planted mistakes of TRUNCATE, DROP and their undo. */
final class UndoMistakes {
  private static final Edit NO_REPAIR =
      new Edit(
          "backup.restore.RestoreTask",
          "steps().forEach(restoredTables(), this::repair)",
          "NOTHING");
  private static final Edit NO_HOLD =
      new Edit("metadata.repair.RepairRounds", "ownHorizonSeconds <= seconds", "!ON && $");

  /** A node restores only the rows that it has itself. */
  private static final Edit NO_MOVED_ROWS =
      new Edit("backup.undo.RetiredRows", "leftOut.contains(source.hostId())", "true");

  private static final Edit NO_HOLD_OF_NAMES =
      new Edit("coordinator.replica.PurgeHorizon", "now.retired().mayGetRows(table)", "false");

  static final List<PlantedMistake> ALL =
      List.of(
          story(
              "NO_SEAL",
              UndoTest::theSnapshotsOfAnUpgradeHaveEachAcknowledgedWrite,
              new Edit(
                  "sstable.snapshot.AutoSnapshots",
                  "sealer.accept(request.removed(), flushRest)",
                  "{ if (ON) { flushRest.run(); } else { $; } }")),
          story(
              "PAXOS_READS_A_SEALED_TABLE",
              test ->
                  test.aLockHasOneOwnerOnEachSideOfATruncation("WITH allow_auto_snapshot = false"),
              new Edit("paxos.Acceptor", "epoch < engine.sealedAt(partition.table())", "false")),
          story(
              "NO_FENCE",
              test ->
                  test.noRequestOfAStaleNodeReachesARetiredTable("SELECT * FROM k.t WHERE k = 1"),
              new Edit("metadata.ClusterMetadata", "removal.epoch());", "ON ? 0 : $")),
          story(
              "READS_REACH_A_RETIRED_TABLE",
              test ->
                  test.noRequestOfAStaleNodeReachesARetiredTable("SELECT * FROM k.t WHERE k = 1"),
              new Edit("coordinator.quorum.Replanning", "metadata.hasLost(readTable)", "false")),
          story(
              "UPDATES_REACH_A_RETIRED_TABLE",
              test ->
                  test.noRequestOfAStaleNodeReachesARetiredTable(
                      "UPDATE k.t SET v = 2 WHERE k = 1 IF v = 1"),
              new Edit("paxos.PaxosQueue", "!metadata.isNamed(table.id())", "false")),
          story(
              "A_TRUNCATION_FORGETS_OUTCOMES",
              test ->
                  test.aRequestThatIsRepeatedAfterATruncationIsNotAppliedAgain("%s IF NOT EXISTS"),
              new Edit("paxos.RetiredOutcomes", "removal.seconds() < sinceSeconds", "true")),
          mistake("PURGES_BESIDE_AN_AUTO_SNAPSHOT", 0, "a deleted row is back", NO_HOLD_OF_NAMES),
          story(
              "A_RETIRED_TABLE_PURGES",
              UndoTest::theUndoOfAnEarlierTruncationNamesTheLaterOne,
              new Edit("coordinator.replica.PurgeHorizon", "!now.isNamed(tableId)", "false")),
          owners("NO_REPAIR", UndoOwnersTest::moreReplicasAllGetTheRows, NO_REPAIR),
          owners(
              "EACH_NODE_RESTORES_ALONE",
              UndoOwnersTest::aKeyspaceInAnotherDatacenterGetsTheRows,
              NO_MOVED_ROWS),
          owners(
              "NEW_OWNERS_PURGE",
              UndoOwnersTest::aNewNodeGetsItsRowsAndKeepsTheLaterDeletions,
              NO_HOLD_OF_NAMES),
          owners(
              "RETIRED_TABLES_ARE_NOT_STREAMED",
              test -> test.theOnlyReplicaHandsItsRowsOverWhenItLeaves(false),
              new Edit(
                  "node.ownership.Streaming",
                  "metadata.storedKeyspace(fetch.keyspace())",
                  "metadata.keyspace(fetch.keyspace())")),
          new PlantedMistake(
              "undo.THE_OWN_EXPORT_IS_ENOUGH",
              Trial.ofTest(() -> new UndoOwnersTest().fewerReplicasNeedTheExportsOfTheOtherNodes()),
              new Edit(
                  "backup.restore.LocalImports",
                  "now.replication().equals(before.replication())",
                  "true")),
          erasure(
              "ERASES_BESIDE_AN_AUTO_SNAPSHOT",
              DroppedValuesTest::theSnapshotKeepsThemOnAllNodes,
              new Edit(
                  "node.core.SchemaFollower",
                  "known.retired().mayGetColumn(table, drop.column().name())",
                  "false")),
          erasure(
              "READS_RETURN_ERASED_CELLS",
              DroppedValuesTest::noRepairBringsThemBack,
              new Edit("sstable.EngineShard", "files.erasedCells(tableId)", "ErasedCells.NONE")),
          new PlantedMistake(
              "undo.PURGES_IMPORTED_TOMBSTONES",
              Trial.ofTest(
                  () -> new PurgeHoldsTest().anImportHoldsTombstonesThatTheHorizonHasPassed()),
              NO_HOLD),
          story(
              "OPEN_PROPOSALS_ARE_NOT_AWAITED",
              UndoTest::aMergeWaitsForAnOpenProposal,
              new Edit("paxos.SerialService", "tables.contains(each.table())", "false")),
          story(
              "HINTS_AT_ANY_ARE_TRUNCATED",
              test -> test.noWriteIsLostAfterATableWasEmptiedInPlace(),
              new Edit("coordinator.write.WriteCoordination", "counts && isNewAtAny", "false")),
          story(
              "HINTS_ARE_NOT_AWAITED",
              test -> test.aWriteThatOnlyAHintHasIsRestored("DROP TABLE k.t"),
              new Edit(
                  "backup.undo.Arrival",
                  "HintedHandoff.isOfJoin(node.metadata(), target)",
                  "true")),
          story(
              "READS_SEE_TRUNCATED_FILES",
              UndoTest::aTruncationShowsNoDeletedRow,
              new Edit("sstable.StorageEngine", "table.beginTruncation();", "")),
          story(
              "A_DROPPED_KEYSPACE_IS_UNAVAILABLE",
              test -> test.aHealthyClusterIsAvailableBesideADrop("SELECT * FROM k.t WHERE k = 1"),
              new Edit("coordinator.quorum.RequestQuorum", "dropped != null", "false")));

  private UndoMistakes() {}

  private static PlantedMistake mistake(String name, long seed, String symptom, Edit... edits) {
    return new PlantedMistake(
        "undo." + name, Trial.of(seed, 1, 200, Scenario.UNDO::recipe, symptom), edits);
  }

  private static PlantedMistake erasure(String name, Consumer<DroppedValuesTest> test, Edit edit) {
    return new PlantedMistake(
        "undo." + name, Trial.ofTest(() -> test.accept(new DroppedValuesTest())), edit);
  }

  private static PlantedMistake owners(String name, Consumer<UndoOwnersTest> test, Edit edit) {
    return new PlantedMistake(
        "undo." + name, Trial.ofTest(() -> test.accept(new UndoOwnersTest())), edit);
  }

  private static PlantedMistake story(String name, Consumer<UndoTest> test, Edit edit) {
    return new PlantedMistake(
        "undo." + name, Trial.ofTest(() -> test.accept(new UndoTest())), edit);
  }
}
