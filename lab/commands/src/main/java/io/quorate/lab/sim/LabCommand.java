package io.quorate.lab.sim;

import io.quorate.admin.api.Json;
import io.quorate.simulation.lab.CutReport;
import io.quorate.simulation.lab.DatacenterLab;
import io.quorate.simulation.lab.Lab;
import io.quorate.tools.cli.CommandFailed;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate lab}. */
@Command(
    name = "lab",
    sortOptions = false,
    description = {
      "Shows what each consistency level guarantees during a network partition.",
      "Clients write and read at ONE, QUORUM and ALL, add to numbers, and change the",
      "schema on a simulated cluster of three, which is partitioned and healed.",
      "Prints the results by level.",
      "With --scenario DATACENTERS, the link between two data centres is cut.",
      "Exits with 1 when a guarantee was violated."
    })
public final class LabCommand implements Callable<Integer> {
  private enum Output {
    TEXT,
    JSON
  }

  private enum Scenario {
    NODES("Three nodes, cut into two and one"),
    DATACENTERS("Two data centres without their link");

    final String title;

    Scenario(String title) {
      this.title = title;
    }
  }

  @Option(
      names = "--scenario",
      description =
          "a three-node partition, or a data centre split:"
              + " ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private Scenario scenario = Scenario.NODES;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "a seed always gives the same run (default: ${DEFAULT-VALUE})")
  private long seed = 1;

  @Option(
      names = "--break-quorum",
      description =
          "negative control: QUORUM or LOCAL_QUORUM waits for one replica only; the lab must report"
              + " a violation")
  private boolean breakQuorum;

  @Option(
      names = {"-o", "--output"},
      description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private Output output = Output.TEXT;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "also chart the requests per second in a self-contained HTML page")
  private @Nullable Path html;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    SimCommand.silenceNodes(); // they complain about the faults of the scenario
    CutReport report =
        switch (scenario) {
          case NODES -> Lab.run(seed, breakQuorum, this::progress);
          case DATACENTERS -> DatacenterLab.run(seed, breakQuorum, this::progress);
        };
    if (html != null) {
      Path file = html;
      LabPage page =
          new LabPage(scenario.title, seed, report.strips(), report.broken(), report.text());
      CommandFailed.run("cannot write the page", () -> Files.writeString(file, page.html()));
      progress("the page is in " + file);
    }
    PrintWriter out = spec.commandLine().getOut();
    if (output == Output.JSON) {
      out.println(Json.write(report));
    } else {
      out.print(report.text());
    }
    out.flush();
    return report.broken().isEmpty() ? 0 : 1;
  }

  private void progress(String phase) {
    spec.commandLine().getErr().println("  " + phase);
  }
}
