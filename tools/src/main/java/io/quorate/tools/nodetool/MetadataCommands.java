package io.quorate.tools.nodetool;

import io.quorate.admin.api.RingAnswers;
import io.quorate.admin.api.RingAnswers.Survey;
import io.quorate.tools.cli.CommandFailed;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code nodetool metadata}: the metadata ring, and its recovery after the loss of its majority.
 */
@Command(name = "metadata", description = "Diagnoses and recovers the metadata ring.")
final class MetadataCommands extends NodeToolCommand {
  @Command(description = "Shows each node's view of the ring.")
  int status() {
    return show(RingAnswers.SURVEY, MetadataReports::status);
  }

  @Command(
      description = {
        "Rebuilds a ring that has permanently lost its majority.",
        "Without --yes, only shows the changes that would be lost."
      })
  int recover(
      @Option(names = "--yes", description = "proceed; the lost voters can never rejoin")
          boolean isCertain) {
    if (isCertain) {
      return show(RingAnswers.RECOVER, MetadataReports::recovered);
    }
    Survey status = node().send(RingAnswers.SURVEY);
    if (!status.majorityLost()) {
      throw new CommandFailed("there is nothing to recover: " + status.because());
    }
    return print(status, MetadataReports::wouldRecover);
  }
}
