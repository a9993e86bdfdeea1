package io.quorate.tools.cli;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Checks of a command's arguments. A failed check ends the command with the exit code 2. */
public final class Usage {
  private Usage() {}

  public static void require(CommandSpec command, boolean isValid, String message) {
    if (!isValid) {
      throw new ParameterException(command.commandLine(), message);
    }
  }
}
