package io.quorate.simulation;

import java.util.List;

/**
 * Runs trials inside a {@link Mutant} that has many planted mistakes. At most one of them is
 * switched on, so the server is compiled and warmed up once.
 */
public final class RunWithMistake {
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
        .orElseGet(() -> Simulation.run(Scenario.valueOf(name).recipe(seed)).violations());
  }
}
