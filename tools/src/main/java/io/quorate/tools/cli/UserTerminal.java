package io.quorate.tools.cli;

import java.io.Console;
import java.util.Optional;

/** The terminal of the person who runs a command. A script has none. */
public final class UserTerminal {
  private UserTerminal() {}

  public static boolean isPresent() {
    return console().isPresent();
  }

  /** Asks for a password, and does not show it. Returns none without a terminal. */
  public static Optional<String> askPassword(String prompt) {
    return console().map(console -> console.readPassword("%s", prompt)).map(String::new);
  }

  private static Optional<Console> console() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal);
  }
}
