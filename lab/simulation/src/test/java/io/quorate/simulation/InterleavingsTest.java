package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.quorate.environment.simulated.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a node with many cores gives wrong answers or stops, because two threads meet in
 * the middle of their tasks.
 */
class InterleavingsTest {
  private static final Duration HANG = Duration.ofMinutes(30);

  private static Mutant server;

  @BeforeAll
  static void weave(@TempDir Path directory) throws Exception {
    server = Mutant.woven(directory, List.of());
  }

  @AfterAll
  static void close() throws Exception {
    server.close();
  }

  /** The first run also initialises the classes, and fills their static caches. */
  @Test
  @Tag("ci")
  void aSeedGivesOneTrace() {
    InterleavedRun first = InterleavedRun.of(server, "TRUNCATIONS", 1);
    assertThat(InterleavedRun.of(server, "TRUNCATIONS", 1).story().getLast())
        .isEqualTo(first.story().getLast());
  }

  @Test
  @Tag("ci")
  void aSeedOfEachDenseRecipePasses() throws Exception {
    pass(Seeds.of(DenseRecipe.values().length), "DENSE");
  }

  @Test
  @Tag("soak")
  void furtherDenseSeedsPass() throws Exception {
    List<Long> seeds = Seeds.of(2 * DenseRecipe.values().length);
    pass(seeds.subList(seeds.size() / 2, seeds.size()), "DENSE");
  }

  @Test
  @Tag("ci")
  void threadsPauseInFlushesWithPartsAndInSubcompactions() {
    List<String> missing = new ArrayList<>(List.of("flush-large", "in StageRunner.runAll"));
    for (long seed = 1; seed <= 20 && !missing.isEmpty(); seed++) {
      InterleavedRun run = InterleavedRun.of(server, "PARTS", seed);
      missing.removeIf(place -> run.count(place) > 0);
    }
    assertThat(missing).isEmpty();
  }

  /**
   * Runs the seeds that {@link Seeds} selects. {@code -Drecipe} names a dense recipe, a scenario,
   * DENSE or SCENARIOS. Without it, one seed in five is of a scenario.
   */
  @Test
  @Tag("manual")
  void search() throws Exception {
    pass(Seeds.of(1), System.getProperty("recipe", "ALL"));
  }

  private static String recipeOf(long seed, String selection) {
    return switch (selection) {
      case "ALL" -> recipeOf(seed, Seeds.random(seed).nextInt(5) == 0 ? "SCENARIOS" : "DENSE");
      case "DENSE" -> inTurns(DenseRecipe.values(), seed);
      // The last digit of a seed may choose the faults, so it must not fix the scenario.
      case "SCENARIOS" -> inTurns(Scenario.values(), seed + seed / 10);
      default -> selection;
    };
  }

  private static String inTurns(Enum<?>[] all, long turn) {
    return all[Math.floorMod(turn, all.length)].name();
  }

  private static void pass(List<Long> seeds, String selection) throws Exception {
    List<Long> failed = new ArrayList<>();
    for (long seed : seeds) {
      String recipe = recipeOf(seed, selection);
      long begunNanos = System.nanoTime();
      String repeat =
          "repeat: ./test InterleavingsTest#search -Drecipe=" + recipe + " -Dseeds.first=" + seed;
      InterleavedRun run =
          assertTimeoutPreemptively(
              HANG, () -> InterleavedRun.of(server, recipe, seed), repeat + "\n");
      long pauses = run.count(" us before ");
      System.out.printf(
          "%s %d: %d pauses, %d ms%n",
          recipe, seed, pauses, (System.nanoTime() - begunNanos) / 1_000_000);
      if (!run.violations().isEmpty()) {
        failed.add(seed);
        run.violations().stream().limit(10).forEach(each -> System.out.printf("  %.1000s%n", each));
        Path story = Files.write(Path.of("target", recipe + "-" + seed + ".txt"), run.story());
        System.out.printf("  story: %s%n  %s%n", story.toAbsolutePath(), repeat);
      } else {
        assertThat(pauses).as("the pauses of seed %d", seed).isGreaterThan(100);
      }
    }
    System.out.printf("interleaved seeds: %d, failures: %d%n", seeds.size(), failed.size());
    assertThat(failed).as("the seeds that have failed").isEmpty();
  }
}
