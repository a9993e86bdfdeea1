package io.quorate.simulation;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.util.List;

/** Planted mistakes of backups, at least one for each check of {@link BackupClients}. */
final class BackupMistakes {
  static final List<PlantedMistake> ALL =
      List.of(
          mistake(
              "DELETES_FILES_THAT_LATER_BACKUPS_USE",
              1,
              "is not complete",
              new Edit("node.backup.BackupSweep", "!used.contains(file.key())", "true")),
          mistake(
              "SWEEPS_THE_FILES_OF_LATER_BACKUPS",
              1,
              "is not complete",
              new Edit("node.backup.BackupSweep", "number <= state.settledNumber()", "true")),
          mistake(
              "KEEPS_THE_EXPORTS_OF_DELETED_BACKUPS",
              1,
              "left over",
              new Edit("node.backup.BackupSweep", "store.delete(entry.key());", "")),
          mistake(
              "DOES_NOT_FLUSH",
              2,
              "lacks rows",
              new Edit(
                  "sstable.snapshot.Snapshots",
                  "request.tables().keySet()::contains",
                  "id -> false")),
          new PlantedMistake(
              "backups.TRUSTS_A_WRONG_CLOCK",
              Trial.ofTest(
                  () -> new PointInTimeTest().aWrongClockGivesTheRightRowsOrAnError(3, 55, 4)),
              new Edit("node.backup.LogArchiver", "logs.store(node.hostId(), doubt);", "")));

  private BackupMistakes() {}

  private static PlantedMistake mistake(String name, long seed, String symptom, Edit edit) {
    return new PlantedMistake(
        "backups." + name, Trial.of(seed, 1, 30, Scenario.BACKUPS::recipe, symptom), edit);
  }
}
