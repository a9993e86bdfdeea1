package io.quorate.tools.cli;

import java.nio.file.Path;

/** The script {@code quorate} that has started this process. */
public final class Launcher {
  private Launcher() {}

  /** Returns the word with which the user calls the script, for commands in messages. */
  public static String command() {
    return quoted(System.getProperty("quorate.command", "./quorate"));
  }

  /** Returns a word of a command as the user must type it into a shell. */
  public static String quoted(String word) {
    return word.matches("[\\w./:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /** Returns the script, which also starts servers. */
  public static Path file() {
    String home = System.getProperty("quorate.home");
    if (home == null) {
      throw new CommandFailed("run this with the launcher, ./quorate: it also starts the nodes");
    }
    return Path.of(home, "quorate");
  }
}
