package io.quorate.simulation;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.util.List;
import java.util.function.Consumer;

/** Planted mistakes of TRUNCATE, DROP and their undo. */
final class UndoMistakes {
  private static final Edit NO_REPAIR =
      new Edit(
          "backup.restore.RestoreTurn",
          "steps().forEach(restoredTables(), this::repair)",
          "NOTHING");
  private static final Edit NO_HOLD =
      new Edit("metadata.repair.RepairRounds", "ownHorizonSeconds <= seconds", "!ON && $");

  /** A node restores only the rows that it still owns. */
  static final Edit NO_MOVED_ROWS = new Edit("backup.restore.MovedRows", "files.isEmpty()", "true");

  static final List<PlantedMistake> ALL =
      List.of(
          mistake(
              "NO_SEAL",
              10,
              "the undo lacks a write: insert",
              new Edit(
                  "sstable.snapshot.AutoSnapshots",
                  "sealer.accept(request.removed(), flushRest)",
                  "{ if (ON) { flushRest.run(); } else { $; } }")),
          mistake(
              "PAXOS_READS_A_SEALED_TABLE",
              5,
              "a lock has two owners",
              new Edit("paxos.Acceptor", "epoch < engine.sealedAt(partition.table())", "false")),
          mistake(
              "LATE_UPDATES_ARE_DISCARDED",
              0,
              "the undo lacks a write",
              new Edit("paxos.Acceptor", "chosen.epoch() >= sealedAt", "true")),
          mistake(
              "LATE_INTENTS_ARE_DISCARDED",
              12,
              "a write: COMMIT TRANSACTION",
              new Edit("paxos.Acceptor", "planned < sealedAt", "false")),
          mistake(
              "CUT_BATCHES_ARE_DISCARDED",
              26,
              "half of a write: APPLY BATCH",
              new Edit("coordinator.write.BatchReplay", "lacksQuorum |= isForUndo(entry);", "")),
          mistake(
              "PURGES_BESIDE_AN_AUTO_SNAPSHOT",
              0,
              "a deleted row is back",
              new Edit("coordinator.replica.PurgeHorizon", "snapshots != null", "false"),
              NO_HOLD),
          mistake("NO_REPAIR", 1, "the undo lacks a write", NO_REPAIR),
          mistake(
              "PURGES_BEFORE_ANY_COMPARISON",
              6,
              "a deleted row is back: \\d+ at ALL",
              NO_REPAIR,
              NO_HOLD),
          new PlantedMistake(
              "undo.EACH_NODE_RESTORES_ALONE",
              Trial.of(3, 2, 100, Scenario.UNDO::recipe, "the undo lacks a write"),
              NO_MOVED_ROWS),
          new PlantedMistake(
              "undo.NEW_OWNERS_PURGE",
              Trial.ofTest(
                  () -> new UndoOwnersTest().aNewNodeGetsItsRowsAndKeepsTheLaterDeletions()),
              new Edit(
                  "backup.restore.ImportAdmission", "holdPurgeForUndo(node, tables)", "NOTHING")),
          new PlantedMistake(
              "undo.THE_OWN_EXPORT_IS_ENOUGH",
              Trial.ofTest(() -> new UndoOwnersTest().fewerReplicasNeedTheExportsOfTheOtherNodes()),
              new Edit(
                  "backup.restore.LocalImports",
                  "now.replication().equals(before.replication())",
                  "true")),
          erasure(
              "ERASES_BESIDE_ANOTHER_NODES_SNAPSHOT",
              DroppedValuesTest::theSnapshotOfOneNodeKeepsThemOnAllNodes,
              new Edit("node.data.ColumnErasure", "member.isWitness()", "true")),
          erasure(
              "ERASES_WHILE_A_NODE_IS_DOWN",
              DroppedValuesTest::theSnapshotOfOneNodeKeepsThemOnAllNodes,
              new Edit(
                  "node.data.ColumnErasure", "fail(member.internode() + \" is down\")", "NOTHING")),
          erasure(
              "ERASES_BY_OLD_METADATA",
              DroppedValuesTest::aNodeThatHasMissedTheUndoKeepsThem,
              new Edit("node.data.ColumnErasure", "node.catchUp()", "NOTHING")),
          erasure(
              "READS_RETURN_ERASED_CELLS",
              DroppedValuesTest::noRepairBringsThemBack,
              new Edit("sstable.EngineShard", "files.erasedCells(tableId)", "ErasedCells.NONE")),
          story(
              "PURGE_IGNORES_LATE_WRITES",
              UndoTest::aDeletionHidesALateWriteOfAnEmptyTable,
              new Edit(
                  "backup.restore.ImportAdmission",
                  "withLateWrites.contains(saved.id())",
                  "false")),
          story(
              "PURGE_IGNORES_OPEN_PROPOSALS",
              test -> test.aDeletionHidesAnOpenProposalOfAnEmptyTable(true),
              new Edit("paxos.DroppedProposals", "saved.files().isEmpty()", "false")),
          story(
              "PURGES_IMPORTED_TOMBSTONES",
              test -> test.restoredTombstonesReachTheReplicaThatMissedThem(""),
              NO_HOLD),
          story(
              "OPEN_PROPOSALS_ARE_DISCARDED",
              UndoTest::anUpdateThatOnlyTheRegistersHaveSurvivesADrop,
              new Edit("paxos.DroppedProposals", "!open.isEmpty()", "false")),
          story(
              "REPLACED_PROPOSALS_ARE_COMPLETED",
              UndoTest::aReplacedProposalIsNotCompleted,
              new Edit("backup.restore.LateWrites", "replaced.contains(true)", "false")),
          story(
              "HINTS_AT_ANY_ARE_TRUNCATED",
              test -> test.noWriteFailsOrIsLostBesideATruncation(ConsistencyLevel.ANY),
              new Edit("coordinator.write.WriteCoordination", "counts && isNewAtAny", "false")),
          story(
              "HINTS_AT_ANY_ARE_DISCARDED",
              test -> test.aWriteThatOnlyAHintHasIsRestored("DROP TABLE k.t"),
              new Edit(
                  "coordinator.write.HintDelivery",
                  "local.engine().autoSnapshots().includes(hint.mutation(), hint.epoch())",
                  "false")),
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

  private static PlantedMistake story(String name, Consumer<UndoTest> test, Edit edit) {
    return new PlantedMistake(
        "undo." + name, Trial.ofTest(() -> test.accept(new UndoTest())), edit);
  }
}
