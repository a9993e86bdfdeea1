package io.quorate.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Runs a seed of {@link TransactionSimulation}, or a {@link TransactionRace}, in a {@link Mutant}
 * that has all planted mistakes. Only one of them is switched on, so the server is compiled and
 * warmed up once.
 */
public final class RunWithMistake implements BiFunction<String, String, List<String>> {
  private static String mistake = "";

  /** Called by the changed classes. */
  public static boolean isOn(String name) {
    return mistake.equals(name);
  }

  private static void switchOn(String name) {
    mistake = name;
  }

  @Override
  public List<String> apply(String name, String trial) {
    switchOn(name);
    if (Character.isDigit(trial.charAt(0))) {
      return TransactionSimulation.run(Long.parseLong(trial)).violations();
    }
    try {
      TransactionRace.valueOf(trial).run();
      return List.of();
    } catch (AssertionError e) {
      return List.of(e.getMessage());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
