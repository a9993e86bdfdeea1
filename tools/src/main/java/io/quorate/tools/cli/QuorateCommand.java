package io.quorate.tools.cli;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command with its output. A command that only groups subcommands prints its usage. */
public abstract class QuorateCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws Exception {
    commandLine().usage(PrintableWriter.unescaped(err()));
    return CommandLine.ExitCode.USAGE;
  }

  protected CommandLine commandLine() {
    return spec.commandLine();
  }

  public final PrintWriter out() {
    return commandLine().getOut();
  }

  /** Returns the writer for errors and for lines about the progress. */
  public final PrintWriter err() {
    return commandLine().getErr();
  }

  /** Checks the arguments. A failed check ends the command with the exit code 2. */
  public final void require(boolean isValid, String message) {
    if (!isValid) {
      throw misuse(message);
    }
  }

  public final ParameterException misuse(String message) {
    return new ParameterException(commandLine(), message);
  }
}
