package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;

/**
 * Runs the first seeds of a scenario. {@code quorate sim} is the tool to search with fresh seeds.
 */
final class ScenarioRuns {
  private ScenarioRuns() {}

  /**
   * Demands that the seeds from 1 on pass. Prints and returns the sums of their counts.
   *
   * @param events counts that must be positive. Up to 30 further seeds run until they are, so that
   *     a change of the server does not fail a test by chance
   */
  static Map<String, Long> pass(Scenario scenario, int seeds, String... events) {
    Map<String, Long> counts = new TreeMap<>();
    long seed = 0;
    while (seed < seeds || !counts.keySet().containsAll(List.of(events))) {
      assertThat(seed)
          .as("the seeds until %s has %s", counts, List.of(events))
          .isLessThan(seeds + 30L);
      Verdict verdict = Simulation.run(scenario.recipe(++seed));
      assertThat(verdict.violations())
          .as("./quorate sim --seed %d --scenario %s", seed, scenario)
          .isEmpty();
      verdict.counts().forEach((name, count) -> counts.merge(name, count, Long::sum));
      counts.merge("seeds", 1L, Long::sum);
      counts.values().removeIf(count -> count == 0);
    }
    System.out.println(scenario + ": " + counts);
    return counts;
  }

  /** Returns the first run with a symptom, and demands that one of some seeds has it. */
  static Verdict detect(String symptom, long firstSeed, int seeds, LongFunction<Verdict> run) {
    for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
      Verdict verdict = run.apply(seed);
      if (verdict.violations().toString().contains(symptom)) {
        System.out.printf("seed %d detects \"%s\"%n", seed, symptom);
        return verdict;
      }
    }
    throw new AssertionError("none of " + seeds + " seeds detects: " + symptom);
  }

  static Verdict detect(String symptom, int seeds, Scenario scenario, NegativeControl control) {
    return detect(symptom, 1, seeds, seed -> Simulation.run(scenario.recipe(seed).with(control)));
  }

  static Verdict runWith(FlawedMessaging.Flaw flaw, Recipe recipe) {
    return Simulation.run(
        recipe,
        cluster ->
            cluster.filterMessaging(
                (host, real) -> new FlawedMessaging(real, cluster, host, flaw)));
  }

  /** Demands that two runs of a recipe take the same steps. */
  static void repeat(Recipe recipe) {
    assertThat(Simulation.run(recipe))
        .usingRecursiveComparison()
        .ignoringFields("elleHistory")
        .isEqualTo(Simulation.run(recipe));
  }
}
