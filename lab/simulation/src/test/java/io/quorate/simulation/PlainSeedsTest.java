package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how many planted mistakes of transactions the first seeds of {@link
 * Scenario#TRANSACTIONS} find, without the scripted races.
 */
@Tag("manual")
class PlainSeedsTest {
  @Test
  void seedsFindMistakesOfTransactions(@TempDir Path directory) throws Exception {
    List<PlantedMistake> mistakes =
        PlantedMistakesTest.select(
            System.getProperty(PlantedMistakesTest.SELECTION, "^transactions"));
    List<Long> seeds = Seeds.of(10);
    int found = 0;
    try (Mutant mutant = new Mutant(directory, PlantedMistakesTest.edits(mistakes))) {
      assertThat(firstFailure(mutant, seeds, "")).as("without a mistake").isEmpty();
      for (PlantedMistake mistake : mistakes) {
        Optional<String> failure = firstFailure(mutant, seeds, mistake.name());
        System.out.println(mistake.name() + ": " + failure.orElse("not found"));
        found += failure.isPresent() ? 1 : 0;
      }
    }
    System.out.printf(
        "%d plain seeds find %d of %d mistakes%n", seeds.size(), found, mistakes.size());
    assertThat(found).isPositive();
  }

  private static Optional<String> firstFailure(Mutant mutant, List<Long> seeds, String mistake) {
    for (long seed : seeds) {
      List<String> violations = mutant.run(Scenario.TRANSACTIONS.name(), seed, mistake);
      if (!violations.isEmpty()) {
        return Optional.of("seed " + seed + ", " + PlantedMistakesTest.brief(violations));
      }
    }
    return Optional.empty();
  }
}
