package io.quorate.simulation;

import java.util.List;
import java.util.function.BiFunction;

/**
 * Runs a seed of {@link TransactionSimulation} in a {@link Mutant} that has all planted mistakes.
 * Only one of them is switched on, so the server is compiled and warmed up once.
 */
public final class RunWithMistake implements BiFunction<String, Long, List<String>> {
  private static String mistake = "";

  /** Called by the changed classes. */
  public static boolean isOn(String name) {
    return mistake.equals(name);
  }

  private static void switchOn(String name) {
    mistake = name;
  }

  @Override
  public List<String> apply(String name, Long seed) {
    switchOn(name);
    return TransactionSimulation.run(seed).violations();
  }
}
