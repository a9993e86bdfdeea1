package io.quorate.tools.cli;

import picocli.CommandLine.Option;

/** The option {@code --output} of a command that prints a table or JSON. */
public final class OutputOption {
  private enum Output {
    TABLE,
    JSON
  }

  @Option(
      names = {"-o", "--output"},
      description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private Output output = Output.TABLE;

  public boolean isJson() {
    return output == Output.JSON;
  }
}
