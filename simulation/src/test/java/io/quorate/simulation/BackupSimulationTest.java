package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.Mutant.Edit;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, a backup that is listed as complete cannot be restored, or the store fills up
 * with objects that no backup needs. {@code -Dquorate.simulation.backups=100} runs more seeds.
 */
class BackupSimulationTest {
  private static final int MOST_RUNS = 30;

  @TempDir Path directory;

  @Test
  void eachListedBackupIsCompleteAndNothingIsLeftOver() {
    int[] counts = new int[3];
    for (long seed = 0; seed < Long.getLong("quorate.simulation.backups", 4); seed++) {
      List<String> lines = new BackupRun().apply(seed);
      assertThat(lines.subList(0, lines.size() - 1)).as("seed %d", seed).isEmpty();
      String[] numbers = lines.getLast().split(" ", -1);
      Arrays.setAll(counts, i -> counts[i] + Integer.parseInt(numbers[i]));
    }
    System.out.println("complete, without a node, failed: " + Arrays.toString(counts));
    assertThat(counts[0]).as("complete backups").isGreaterThan(8);
    assertThat(counts[1]).as("backups without a node").isPositive();
  }

  @SuppressWarnings("ImmutableEnumChecker") // an edit is immutable
  enum Mistake {
    DELETES_FILES_THAT_LATER_BACKUPS_USE(
        "is not complete",
        new Edit("node.backup.BackupSweep", "!used.contains(file.key())", "true")),
    SWEEPS_THE_FILES_OF_LATER_BACKUPS(
        "is not complete",
        new Edit("node.backup.BackupSweep", "number <= state.settledNumber()", "true")),
    KEEPS_THE_EXPORTS_OF_DELETED_BACKUPS(
        "left over", new Edit("node.backup.BackupSweep", "store.delete(entry.key());", "")),
    DOES_NOT_FLUSH(
        "lacks the rows",
        new Edit(
            "sstable.maintenance.Snapshots", "request.tables().keySet()::contains", "id -> false"));

    private final String symptom;
    private final Edit edit;

    Mistake(String symptom, Edit edit) {
      this.symptom = symptom;
      this.edit = edit;
    }
  }

  /** Negative controls, at least one for each check. */
  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void eachMistakeIsDetected(Mistake mistake) throws Exception {
    try (Mutant mutant = new Mutant(directory, List.of(mistake.edit))) {
      LongFunction<?> mutated = (LongFunction<?>) mutant.create(BackupRun.class);
      assertThat(
              LongStream.range(0, MOST_RUNS)
                  .anyMatch(seed -> mutated.apply(seed).toString().contains(mistake.symptom)))
          .isTrue();
    }
  }
}
