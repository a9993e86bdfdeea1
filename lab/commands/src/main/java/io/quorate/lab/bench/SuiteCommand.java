package io.quorate.lab.bench;

import io.quorate.admin.api.Json;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate bench suite}. */
@Command(
    name = "suite",
    sortOptions = false,
    description = {
      "Measures many shapes of statements and the YCSB mixes with Apache's Java driver, on one CQL"
          + " server or on two in turns. Checks each answer. Keeps its data for the next run."
    })
final class SuiteCommand implements Callable<Integer> {
  private static final BigDecimal LONGEST_SECONDS = BigDecimal.valueOf(86_400);

  @Parameters(
      paramLabel = "SHAPE",
      description = "${COMPLETION-CANDIDATES} (default: all before view-read)")
  private List<SuiteShape> chosen = new ArrayList<>();

  @Option(names = "--list", description = "describe the shapes, and exit")
  private boolean list;

  @Mixin private ComparedServers compared = new ComparedServers();

  @Option(
      names = "--rows",
      paramLabel = "N",
      description = "rows of a table, a multiple of 1000 (default: ${DEFAULT-VALUE})")
  private long rows = 100_000;

  @Option(names = "--reload", description = "drop the tables of the shapes, and load them again")
  private boolean reload;

  @Option(
      names = "--warmup",
      paramLabel = "SECONDS",
      description = "time before the first turn of each shape (default: ${DEFAULT-VALUE})")
  private BigDecimal warmupSeconds = BigDecimal.valueOf(5);

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "length of a turn, such as 0.5 (default: ${DEFAULT-VALUE})")
  private BigDecimal turnSeconds = BigDecimal.TWO;

  @Option(
      names = "--turns",
      paramLabel = "N",
      description = "turns of each server; 0 only loads the data (default: ${DEFAULT-VALUE})")
  private int turns = 3;

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      description = "requests in flight (default: as --list shows)")
  private @Nullable Integer concurrency;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "requests a second (default: as fast as answers arrive)")
  private @Nullable Integer rate;

  @Option(
      names = "--series",
      description =
          "for one shape: run the turns of a server without a pause, and report each of them")
  private boolean series;

  @Option(
      names = "--inserts",
      paramLabel = "N",
      description = "with --series: meanwhile send this many inserts a second to the shape's table")
  private @Nullable Integer insertRate;

  @Option(
      names = "--out",
      paramLabel = "DIRECTORY",
      description = "write suite.txt, suite.md, suite.json and the chart suite.svg")
  private @Nullable Path directory;

  @Spec private CommandSpec spec = CommandSpec.create();

  private List<SuiteServer> servers = List.of();

  @Override
  public Integer call() {
    List<SuiteShape> shapes =
        chosen.isEmpty()
            ? Arrays.stream(SuiteShape.values()).filter(s -> list || !s.isOnRequest()).toList()
            : chosen;
    if (list) {
      compared.print("%-14s  %s  %s\n".formatted("shape", "in flight", "request"));
      shapes.forEach(
          s -> compared.print("%-14s  %9s  %s\n".formatted(s, s.inFlight, s.description)));
      return 0;
    }
    check(shapes);
    try (ComparedServers connected = compared) {
      servers = connected.connect(rows, concurrency, rate);
      List<SuiteTable> tables = shapes.stream().map(shape -> shape.table).distinct().toList();
      servers.forEach(server -> server.load(tables, reload, compared::show));
      if (turns > 0) {
        List<String> errors = (series ? overTime(shapes.getFirst()) : inTurns(shapes)).errors();
        errors.forEach(error -> compared.print(error + "\n"));
        if (!errors.isEmpty()) {
          throw new CommandFailed("requests failed, or got wrong answers");
        }
      }
      return 0;
    }
  }

  private void check(List<SuiteShape> shapes) {
    compared.require(
        Stream.of(concurrency, rate, insertRate).allMatch(n -> n == null || n > 0) && turns >= 0,
        "counts and rates must be positive numbers");
    compared.require(
        turnSeconds.signum() > 0
            && warmupSeconds.signum() >= 0
            && turnSeconds.max(warmupSeconds).compareTo(LONGEST_SECONDS) <= 0,
        "--seconds and --warmup take a positive time of at most a day");
    compared.require(rows > 0 && rows % 1_000 == 0, "--rows takes a multiple of 1000");
    compared.require(!series || shapes.size() == 1, "--series takes exactly one shape");
    SuiteShape first = shapes.getFirst();
    compared.require(
        insertRate == null || (series && !first.isScan() && first.table.loads(rows) > 0),
        "--inserts needs --series, and a shape that reads by key, such as row-read");
  }

  /** Prints each line and saves the report at once, so an interrupted run keeps its results. */
  private SuiteReport inTurns(List<SuiteShape> shapes) {
    SuiteReport report =
        report("shape", "%s turn%s of %s s".formatted(turns, turns == 1 ? "" : "s", turnSeconds));
    save(report);
    compared.print(report.textHeading());
    for (SuiteShape shape : shapes) {
      String step = "%s (%s of %s)".formatted(shape, report.lines().size() + 1, shapes.size());
      SuiteReport.Line line = measure(shape, step);
      compared.print(report.text(line));
      report = report.with(line);
      save(report);
    }
    return report;
  }

  /** The order of the servers is A B, B A, A B and so on, which cancels a drift of the machine. */
  private SuiteReport.Line measure(SuiteShape shape, String step) {
    Map<SuiteServer, SuiteResult> results = new HashMap<>();
    for (int turn = warmupSeconds.signum() > 0 ? 0 : 1; turn <= turns; turn++) {
      for (SuiteServer server : turn % 2 == 0 ? servers.reversed() : servers) {
        SuiteResult before = results.getOrDefault(server, SuiteResult.of());
        if (before.error() != null) {
          continue;
        }
        compared.show(
            step + " on " + server.name + ": " + (turn == 0 ? "warm-up" : "turn " + turn));
        try {
          if (turn == 0) {
            server.warmUp(shape, nanos(warmupSeconds));
          } else {
            results.put(server, before.plus(server.turn(shape, nanos(turnSeconds))));
          }
        } catch (SuiteServer.TurnFailed e) {
          results.put(server, SuiteResult.failed(String.valueOf(e.getMessage())));
        }
      }
    }
    return new SuiteReport.Line(shape.toString(), servers.stream().map(results::get).toList());
  }

  private SuiteReport overTime(SuiteShape shape) {
    PrintWriter err = spec.commandLine().getErr();
    String beside = insertRate == null ? "" : " beside " + Amounts.count(insertRate) + " inserts/s";
    SuiteReport report = report("time", shape + beside);
    save(report);
    List<List<SuiteResult>> measured = new ArrayList<>();
    for (SuiteServer server : servers) {
      if (warmupSeconds.signum() > 0) {
        compared.show(shape + " on " + server.name + ": warm-up");
        try {
          server.warmUp(shape, nanos(warmupSeconds));
        } catch (SuiteServer.TurnFailed e) {
          throw new CommandFailed(shape + " failed on " + server.name + ": " + e.getMessage(), e);
        }
      }
      compared.show("");
      err.println(shape + " on " + server.name);
      measured.add(server.series(shape, turns, nanos(turnSeconds), insertRate, err));
    }
    for (int turn = 0; turn < turns; turn++) {
      int index = turn;
      report =
          report.with(
              new SuiteReport.Line(
                  turnSeconds.multiply(BigDecimal.valueOf(turn + 1L)).toPlainString() + " s",
                  measured.stream().map(results -> results.get(index)).toList()));
    }
    compared.print(report.textHeading());
    report.lines().stream().map(report::text).forEach(compared::print);
    save(report);
    return report;
  }

  private SuiteReport report(String subject, String what) {
    String title =
        "%s, RF %s, %s rows, %s%s%s"
            .formatted(
                compared.consistency,
                compared.replication,
                Amounts.count(rows),
                what,
                concurrency == null ? "" : ", " + concurrency + " in flight",
                rate == null ? "" : ", " + Amounts.count(rate) + " requests/s");
    return new SuiteReport(
        title, subject, servers.stream().map(server -> server.name).toList(), List.of());
  }

  private static long nanos(BigDecimal seconds) {
    return seconds.movePointRight(9).longValue();
  }

  private void save(SuiteReport report) {
    if (directory == null) {
      return;
    }
    try {
      Files.createDirectories(directory);
      Files.writeString(directory.resolve("suite.txt"), report.text());
      Files.writeString(directory.resolve("suite.md"), report.markdown());
      Files.writeString(directory.resolve("suite.json"), Json.write(report.json()) + "\n");
      Files.writeString(directory.resolve("suite.svg"), SuiteChart.svg(report));
    } catch (IOException e) {
      throw new CommandFailed("cannot write into " + directory + ": " + e.getMessage(), e);
    }
  }
}
