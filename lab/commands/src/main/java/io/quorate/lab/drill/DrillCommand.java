package io.quorate.lab.drill;

import io.quorate.admin.api.Json;
import io.quorate.client.ConnectionException;
import io.quorate.client.ServerException;
import io.quorate.lab.cluster.Tally;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.cli.OutputOption;
import io.quorate.tools.cli.TextTable;
import io.quorate.tools.cli.Usage;
import io.quorate.tools.cluster.LocalCluster;
import io.quorate.tools.drill.RestoreDrillCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate drill}. */
@Command(
    name = "drill",
    sortOptions = false,
    subcommands = RestoreDrillCommand.class,
    description = {
      "Injects faults into a new cluster under load, and measures the effects.",
      "Drills: leader-killed, cut, slow-node, rolling-restart, all-killed, rack-replaced,"
          + " disk-lost, bank, congested-link, slow-disk, aging; by default all."
          + " Prints a timeline, request metrics and the checked guarantees; fails when one was"
          + " violated, but not for a missed speed goal.",
      "'drill restore' tests a backup instead."
    })
public final class DrillCommand implements Callable<Integer> {
  @Parameters(
      arity = "0..1",
      paramLabel = "DRILL",
      description = "one of the drills, or all (default: ${DEFAULT-VALUE})")
  private String wanted = "all";

  @Option(
      names = "--dir",
      description = "directory of the nodes (default: a temporary one, deleted afterwards)")
  private @Nullable Path dir;

  @Option(
      names = "--duration",
      paramLabel = "SECONDS",
      description =
          "minimum duration of a fault; bank, aging: of the run (default: ${DEFAULT-VALUE})")
  private int durationSeconds = 5;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "requests per second for each workload; slow-disk sends a tenth, and"
              + " congested-link has its own rate (default: ${DEFAULT-VALUE})")
  private int rate = 200;

  @Option(
      names = "--times",
      paramLabel = "N",
      description = "disk-lost: how many times the disk is lost (default: ${DEFAULT-VALUE})")
  private int times = 10;

  @Option(
      names = "--chart",
      paramLabel = "FILE",
      description = "aging: plot the measurements as SVG")
  private @Nullable Path chart;

  @Option(
      names = "--address",
      description =
          "address of the first node; the others get the next ones (default: 127.0.0.1 if free)")
  private @Nullable String address;

  @Option(names = "--heap", description = "maximum heap per node (default: ${DEFAULT-VALUE})")
  private String heap = "512m";

  @Mixin private OutputOption output = new OutputOption();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException {
    List<Drill> drills = chosen();
    List<Report> reports = new ArrayList<>();
    for (Drill drill : drills) {
      reports.add(run(drill));
    }
    PrintWriter out = spec.commandLine().getOut();
    if (output.isJson()) {
      out.println(Json.write(reports.stream().map(Report::json).toList()));
    } else if (reports.size() > 1) {
      out.println();
      out.print(summary(reports));
    }
    out.flush();
    List<String> failed =
        reports.stream()
            .filter(report -> !report.broken().isEmpty())
            .map(report -> report.drill() + ": " + String.join(", ", report.broken()))
            .toList();
    if (!failed.isEmpty()) {
      throw new CommandFailed("guarantees were violated: " + String.join(" | ", failed));
    }
    Report only = reports.getFirst();
    if (reports.size() == 1 && only.isSkipped()) {
      throw new CommandFailed("the drill was not run: " + only.text().strip());
    }
    return 0;
  }

  private List<Drill> chosen() {
    Usage.require(
        spec,
        durationSeconds > 0 && rate > 0 && times > 0,
        "--duration, --rate and --times take positive numbers");
    List<Drill> drills =
        List.of(
            new LeaderKilled(),
            new Cut(),
            new SlowNode(),
            new RollingRestart(),
            new AllKilled(),
            new RackReplaced(),
            new DiskLost(times),
            new Bank(),
            new CongestedLink(),
            new SlowDisk(),
            new Aging(chart));
    if (wanted.equals("all")) {
      return drills;
    }
    List<Drill> named = drills.stream().filter(drill -> drill.name.equals(wanted)).toList();
    String names = String.join(", ", drills.stream().map(drill -> drill.name).toList());
    Usage.require(spec, !named.isEmpty(), "there is no drill '" + wanted + "': all, " + names);
    return named;
  }

  private Report run(Drill drill) throws IOException {
    PrintWriter out =
        output.isJson() ? new PrintWriter(Writer.nullWriter()) : spec.commandLine().getOut();
    Report report = new Report(drill.name, out);
    out.println();
    out.println(drill.name + ": " + drill.title);
    String unsupported = drill.unsupported();
    if (unsupported != null) {
      report.skip(unsupported);
    } else {
      run(drill, report, out);
    }
    out.print(report.text());
    out.flush();
    return report;
  }

  private void run(Drill drill, Report report, PrintWriter out) throws IOException {
    Path directory =
        dir == null ? Files.createTempDirectory("quorate-drill") : dir.resolve(drill.name);
    if (Files.exists(directory.resolve("node1"))) {
      throw new CommandFailed(
          "--dir already has nodes in " + directory + "; a drill needs an empty directory");
    }
    LocalCluster cluster = new LocalCluster(directory, heap, new PrintWriter(Writer.nullWriter()));
    Thread atExit = new Thread(cluster::end, "end the drill");
    Runtime.getRuntime().addShutdownHook(atExit);
    try {
      Duration hold = Duration.ofSeconds(durationSeconds);
      try (Stage stage = new Stage(cluster, drill, address, rate, hold, report)) {
        drill.run(stage);
      }
    } catch (CommandFailed | ServerException | ConnectionException e) {
      report.promise(false, "the drill was aborted: %s", ErrorText.describe(e));
    } finally {
      cluster.end();
      drill.close();
      Runtime.getRuntime().removeShutdownHook(atExit);
      if (dir == null && report.broken().isEmpty()) {
        cluster.delete();
      } else {
        out.println("the nodes' files are in " + directory);
      }
    }
  }

  private static String summary(List<Report> reports) {
    TextTable table = new TextTable("drill", "requests", "failed", "unknown", "lost", "verdict");
    for (Report report : reports) {
      table.row(
          report.drill(),
          report.total(Tally.Totals::requests),
          report.total(Tally.Totals::failed),
          report.total(Tally.Totals::unknown),
          report.isSkipped() ? "" : report.lost(),
          report.verdict());
    }
    return table.toString();
  }
}
