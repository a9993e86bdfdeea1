package io.quorate.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Runs trials inside a {@link Mutant} that has many planted mistakes. At most one of them is
 * switched on, so the server is compiled and warmed up once.
 */
public final class RunWithMistake {
  private static final Map<Recipe, List<String>> CONTROLS = new HashMap<>();
  private static String mistake = "";

  private RunWithMistake() {}

  /** Called by the changed classes. */
  public static boolean isOn(String name) {
    return mistake.equals(name);
  }

  /** Runs a seed of a scenario, or of the trial of a mistake. Returns the violations. */
  public static List<String> run(String name, long seed, String switchedOn) {
    mistake = switchedOn;
    return PlantedMistake.all().stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .map(each -> each.trial().violations().apply(seed))
        .orElseGet(() -> violations(Scenario.valueOf(name).recipe(seed)));
  }

  /** Runs a recipe. Many mistakes have the same control, which runs only once. */
  static List<String> violations(Recipe recipe) {
    Function<Recipe, List<String>> run = each -> Simulation.run(each).violations();
    return mistake.isEmpty() ? CONTROLS.computeIfAbsent(recipe, run) : run.apply(recipe);
  }
}
