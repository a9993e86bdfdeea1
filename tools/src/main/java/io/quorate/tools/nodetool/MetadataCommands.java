package io.quorate.tools.nodetool;

import io.quorate.node.api.RingAnswers.Recovered;
import io.quorate.node.api.RingAnswers.Survey;
import io.quorate.tools.cli.CommandFailed;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code nodetool metadata}: the metadata ring, and its recovery after the loss of its majority.
 */
@Command(
    name = "metadata",
    description = "The metadata ring as seen by all nodes: status, recover.")
final class MetadataCommands extends CommandGroup {
  @Command(description = "Shows the ring as each node sees it, and whether its majority is lost.")
  int status() {
    return nodetool().show("/v1/metadata", Survey.class, MetadataReports::status);
  }

  @Command(
      description = {
        "Replaces a ring that has lost its majority for good by a new one, which starts from the"
            + " remaining entries.",
        "Without --yes, only shows the changes that would be lost."
      })
  int recover(
      @Option(names = "--yes", description = "do it; the lost voters can never rejoin")
          boolean isCertain) {
    if (isCertain) {
      return nodetool()
          .act("/v1/metadata/recover", Map.of(), Recovered.class, MetadataReports::recovered);
    }
    Survey status = nodetool().node().get("/v1/metadata", Survey.class);
    if (!status.majorityLost()) {
      throw new CommandFailed("there is nothing to recover: " + status.because());
    }
    return nodetool().print(status, MetadataReports::wouldRecover);
  }
}
