package io.quorate.simulation;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.util.List;
import java.util.function.Consumer;

/** Planted mistakes of backups, at least one for each check of {@link BackupClients}. */
final class BackupMistakes {
  private static final String CUT = "backup.BackupCut";
  private static final String BATCHES = "backup.KeptBatches";
  private static final String FLUSH = "sstable.MemtableFlush";

  static final Edit EARLY_REMOVAL =
      new Edit("coordinator.write.BatchProgress", "isAnsweredByQuorums ? 0", "ON || $");

  static final List<PlantedMistake> ALL =
      List.of(
          mistake(
              "DELETES_FILES_THAT_LATER_BACKUPS_USE",
              1,
              "is not complete",
              new Edit("backup.BackupSweep", "!used.contains(file.key())", "true")),
          mistake(
              "SWEEPS_THE_FILES_OF_LATER_BACKUPS",
              1,
              "is not complete",
              new Edit("backup.BackupSweep", "number <= state.settledNumber()", "true")),
          mistake(
              "KEEPS_THE_EXPORTS_OF_DELETED_BACKUPS",
              1,
              "left over",
              new Edit("backup.BackupSweep", "store.delete(entry.key());", "")),
          mistake(
              "DOES_NOT_FLUSH",
              2,
              "lacks rows",
              new Edit(
                  FLUSH,
                  "new Freeze(chosen).begin();",
                  "chosen.forEach(q -> takeAll(q.unfrozenCallers).forEach(c -> c.succeeded(Done.DONE)));")),
          mistake(
              "CUT_LACKS_THE_BATCH_LOG",
              2,
              "half of a batch",
              new Edit(BATCHES, "entry.epoch() < cut.epoch()", "false")),
          mistake("A_BATCH_LEAVES_THE_LOG_AT_ITS_LEVEL", 1, "half of a batch", EARLY_REMOVAL),
          ofCut(
              "CUT_LACKS_COMPLETED_BATCHES",
              BackupCutTest::aBatchThatEndsAfterTheCutIsWholeAndLeavesTheLog,
              new Edit(CUT, "batches.keepEntries();", "")),
          ofCut(
              "CUT_LACKS_HINTED_BATCHES",
              BackupCutTest::aBatchThatItsReplayHasLeftInHintsIsWhole,
              new Edit(
                  "coordinator.write.BatchReplay",
                  "if (!lacksQuorum) {",
                  "if (ON || !lacksQuorum) {")),
          ofCut(
              "CUT_HAS_LATER_BATCHES",
              BackupCutTest::aBatchFromAfterTheCutIsNotRestored,
              new Edit(BATCHES, "entry.epoch() < cut.epoch()", "true")),
          ofCut(
              "CUT_HAS_TRUNCATED_BATCHES",
              test -> test.anIncompleteBatchIsRestoredUnlessItWasTruncated(true, false),
              new Edit(BATCHES, "entry.epoch() >= cut.truncatedAt(table)", "true")),
          ofCut(
              "CUT_HAS_A_LATER_FLUSH",
              BackupCutTest::aFlushAfterTheCutAddsNothingToIt,
              new Edit("sstable.TableFlush", "cut == null", "true")),
          ofCut(
              "CUT_FOLLOWS_A_LATER_TRUNCATION",
              test -> test.aRemovalJustAfterTheCutTakesNothingFromIt("TRUNCATE ks.u"),
              new Edit("node.core.SchemaFollower", "one.epoch() <= next.epoch()", "true")),
          ofCut(
              "CUT_IS_TRUNCATED",
              test -> test.aRemovalJustAfterTheCutTakesNothingFromIt("TRUNCATE ks.u"),
              new Edit(FLUSH, "queue.cut == null", "true")),
          ofCut(
              "CUT_IS_DROPPED",
              test -> test.aRemovalJustAfterTheCutTakesNothingFromIt("DROP TABLE ks.u"),
              new Edit("sstable.StorageEngine", "snapshots.removesLater(table)", "false")),
          ofCut(
              "CUT_IS_TAKEN_AFTER_A_RESTART",
              BackupCutTest::allNodesCutAgainIfOneLosesItsCut,
              new Edit(
                  CUT,
                  "outcome.missed(\"it has restarted, or has skipped the entry of the cut\");",
                  "freeze(node.metadata(), () -> {}); complete();")),
          new PlantedMistake(
              "backups.TRUSTS_A_WRONG_CLOCK",
              Trial.ofTest(
                  () -> new PointInTimeTest().aWrongClockGivesTheRightRowsOrAnError(3, 55, 4)),
              new Edit("backup.LogArchiver", "logs.store(node.hostId(), doubt);", "")));

  private BackupMistakes() {}

  private static PlantedMistake mistake(String name, long seed, String symptom, Edit edit) {
    return new PlantedMistake(
        "backups." + name, Trial.of(seed, 1, 30, Scenario.BACKUPS::recipe, symptom), edit);
  }

  private static PlantedMistake ofCut(String name, Consumer<BackupCutTest> story, Edit edit) {
    return new PlantedMistake(
        "backups." + name, Trial.ofTest(() -> story.accept(new BackupCutTest())), edit);
  }
}
