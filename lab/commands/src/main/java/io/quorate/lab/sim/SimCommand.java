package io.quorate.lab.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.quorate.admin.api.Json;
import io.quorate.simulation.FaultReduction;
import io.quorate.simulation.FaultSelection;
import io.quorate.simulation.Recipe;
import io.quorate.simulation.Scenario;
import io.quorate.simulation.Setting;
import io.quorate.simulation.Simulation;
import io.quorate.simulation.Verdict;
import io.quorate.simulation.Workload;
import io.quorate.simulation.lab.SizeSimulation;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Launcher;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate sim}. */
@Command(
    name = "sim",
    sortOptions = false,
    description = {
      "Simulates a cluster under seeded random faults.",
      "Runs three to nine nodes on simulated time, network and disks, while clients"
          + " check their results. The same seed reproduces the same run. A failing run is"
          + " shrunk to the faults that cause it. A single run prints its events."
    })
public final class SimCommand implements Callable<Integer> {
  private static final String ALL = "ALL";

  private enum Output {
    TEXT,
    JSON
  }

  @Option(
      names = "--seed",
      required = true,
      paramLabel = "N",
      description = "seed of the first run")
  private long seed;

  @Option(
      names = "--runs",
      paramLabel = "K",
      description = "number of runs, with the seeds N, N+1 and so on (default: ${DEFAULT-VALUE})")
  private int runs = 1;

  @Option(
      names = "--threads",
      paramLabel = "T",
      description = "independent runs in parallel (default: ${DEFAULT-VALUE})")
  private int threads = 1;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description =
          "instead of --runs: keep starting runs for this long, and print only failures and"
              + " a summary")
  private @Nullable Integer seconds;

  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      completionCandidates = ScenarioNames.class,
      description = {
        "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). SWARM draws from all workloads,"
            + " faults and settings. ALL runs the scenarios in turns"
      })
  private String scenario = Scenario.CHANGING.name();

  @Option(
      names = "--faults",
      paramLabel = "LIST",
      description = "inject only these of the seed's faults, such as SLOW_LINKS,CUTS:2 or NONE")
  private @Nullable String faults;

  @Option(
      names = "--many-shards",
      description = "give each node 1 to 64 shards, and another number after each restart")
  private boolean hasManyShards;

  @Option(
      names = "--reduce",
      paramLabel = "R",
      description =
          "maximum runs spent shrinking a failure, unless --faults is given (default:"
              + " ${DEFAULT-VALUE})")
  private int reductionRuns = 30;

  @Option(
      names = "--nodes",
      paramLabel = "COUNT",
      description = {
        "instead of a scenario, measure the costs of a node in a cluster of this size: idle, while"
            + " a node fails, and while ten nodes join"
      })
  private @Nullable Integer nodes;

  @Option(
      names = "--history",
      paramLabel = "FILE",
      description = {
        "write the conditional updates of the run and their results to a file, as JSON for",
        "'elle-cli --model rw-register'; with TRANSACTIONS, for '--model list-append'"
      })
  private @Nullable Path history;

  @Option(
      names = {"-o", "--output"},
      description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private Output output = Output.TEXT;

  @Spec private CommandSpec spec = CommandSpec.create();

  /** The values of {@code --scenario}. */
  static final class ScenarioNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Stream.concat(Stream.of(Scenario.values()).map(Enum::name), Stream.of(ALL)).iterator();
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    if (threads < 1 || runs < 1 || (seconds != null && seconds < 1)) {
      throw new CommandFailed("--threads, --runs and --seconds must be at least 1");
    }
    if (isGiven("--runs") && seconds != null) {
      throw new CommandFailed("--runs cannot be combined with --seconds");
    }
    if (history != null && !(isAlone() && hasHistory(scenarios().getFirst().recipe(seed)))) {
      throw new CommandFailed(
          "--history is for a single run of the scenario CHANGING or TRANSACTIONS");
    }
    if (!isAlone() || nodes != null) {
      silenceNodes();
    }
    if (nodes == null) {
      search();
    } else {
      measure(nodes);
    }
    return 0;
  }

  private static boolean hasHistory(Recipe recipe) {
    return recipe.has(Workload.LISTS, Workload.CONDITIONAL_UPDATES);
  }

  static void silenceNodes() {
    if (LoggerFactory.getLogger("io.quorate") instanceof Logger log) {
      log.setLevel(Level.OFF);
    }
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private boolean isAlone() {
    return runs == 1 && seconds == null && scenarios().size() == 1;
  }

  private List<Scenario> scenarios() {
    List<Scenario> named =
        Stream.of(Scenario.values())
            .filter(
                each -> scenario.equalsIgnoreCase(ALL) || scenario.equalsIgnoreCase(each.name()))
            .toList();
    if (named.isEmpty()) {
      throw new CommandFailed(
          "--scenario must be one of " + String.join(", ", new ScenarioNames()));
    }
    return named;
  }

  private FaultSelection selection() {
    try {
      return faults == null ? FaultSelection.ALL : FaultSelection.parse(faults);
    } catch (IllegalArgumentException e) {
      throw new CommandFailed("--faults: " + e.getMessage(), e);
    }
  }

  private void search() throws InterruptedException {
    FaultSelection selection = selection();
    SimSearch search =
        new SimSearch(
            scenarios(),
            seed,
            seconds == null ? runs : Long.MAX_VALUE,
            seconds == null ? Long.MAX_VALUE : seconds);
    SimSearch.Summary summary =
        search.run(
            threads,
            SimSearch.HANG,
            (each, number) -> {
              Recipe recipe = each.recipe(number).only(selection);
              Verdict verdict =
                  Simulation.run(hasManyShards ? recipe.with(Setting.MANY_SHARDS) : recipe);
              search.count(verdict.steps());
              if (history != null) {
                write(history, verdict.elleHistory().get());
              }
              if (!verdict.isOk() || seconds == null) {
                show(each, verdict);
              }
              if (!verdict.isOk() && faults == null) {
                reduce(each, verdict, search);
              }
              return verdict.isOk();
            });
    if (seconds != null || scenarios().size() > 1) {
      print(output == Output.JSON ? Json.write(summary) : summary.table());
    }
    if (summary.total().failures() > 0) {
      SimSearch.Line total = summary.total();
      throw new CommandFailed(
          total.failures() + " of " + total.seeds() + " runs violated a guarantee");
    }
  }

  private void show(Scenario of, Verdict verdict) {
    Map<String, Object> results = new LinkedHashMap<>(Map.of("scenario", of.name()));
    results.putAll(verdict.counts());
    results.put("trace", String.format(Locale.ROOT, "%016x", verdict.traceHash()));
    show(
        verdict.recipe().seed(),
        verdict.violations(),
        results,
        isAlone() ? verdict.story() : List.of(),
        options(of, verdict.recipe().selection()));
  }

  /** The failure is printed before, because its reduction takes minutes and may hang. */
  private void reduce(Scenario of, Verdict failed, SimSearch search) {
    silenceNodes();
    AtomicInteger left = new AtomicInteger(reductionRuns);
    Verdict reduced =
        FaultReduction.reduce(failed, () -> left.getAndDecrement() > 0 && search.hasTime());
    if (!reduced.recipe().equals(failed.recipe())) {
      show(
          reduced.recipe().seed(),
          reduced.violations(),
          Map.of("reduced_to_faults", reduced.strikes().size()),
          List.of(),
          options(of, reduced.recipe().selection()));
    }
  }

  private String options(Scenario of, FaultSelection selection) {
    return "--scenario "
        + of
        + (hasManyShards ? " --many-shards" : "")
        + (selection.equals(FaultSelection.ALL) ? "" : " --faults " + selection);
  }

  private void show(
      long ofSeed,
      List<String> violations,
      Map<String, Object> results,
      List<String> story,
      String options) {
    boolean isOk = violations.isEmpty();
    String repeat = Launcher.command() + " sim --seed " + ofSeed + " " + options;
    if (output == Output.JSON) {
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("seed", ofSeed);
      json.put("ok", isOk);
      json.put("violations", violations);
      json.putAll(results);
      json.put("repeat", repeat);
      print(Json.write(json));
      return;
    }
    StringBuilder text = new StringBuilder();
    story.forEach(line -> text.append(line).append('\n'));
    text.append("seed ").append(ofSeed).append(": ").append(isOk ? "ok" : "VIOLATED");
    results.forEach((name, value) ->
        text.append(value.equals(0L) ? "" : ", " + name.replace('_', ' ') + " " + value));
    // The story has all violations in full.
    violations.stream().limit(3).forEach(each -> text.append("\n  %.1000s".formatted(each)));
    print(text + (isOk ? "" : "\n  repeat: " + repeat));
  }

  private void print(String text) {
    spec.commandLine().getOut().println(text);
  }

  private void measure(int count) {
    if (Stream.of("--scenario", "--history", "--seconds", "--faults", "--many-shards")
            .anyMatch(this::isGiven)
        || threads > 1) {
      throw new CommandFailed(
          "--nodes cannot be combined with --scenario, --history, --seconds, --faults,"
              + " --many-shards or --threads");
    }
    if (count < SizeSimulation.MIN_NODES) {
      throw new CommandFailed("--nodes must be at least " + SizeSimulation.MIN_NODES);
    }
    long violated =
        LongStream.range(seed, seed + runs).filter(each -> !measure(each, count)).count();
    if (violated > 0) {
      throw new CommandFailed(violated + " of " + runs + " runs violated a guarantee");
    }
  }

  private boolean measure(long ofSeed, int count) {
    PrintWriter err = spec.commandLine().getErr();
    long begunNanos = System.nanoTime();
    SizeSimulation.Measurement measured =
        SizeSimulation.run(
            ofSeed,
            count,
            SizeSimulation.Phase.ADD_TEN_NODES,
            step -> {
              long elapsed = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begunNanos);
              err.printf(Locale.ROOT, "%3d:%02d  %s%n", elapsed / 60, elapsed % 60, step);
            });
    Map<String, Object> results = new LinkedHashMap<>(Map.of("nodes", count));
    if (output == Output.JSON) {
      results.putAll(SizeReport.json(measured));
    }
    show(
        ofSeed,
        measured.violations(),
        results,
        SizeReport.lines(count, measured),
        "--nodes " + count);
    return measured.violations().isEmpty();
  }

  private static void write(Path file, String text) {
    CommandFailed.run("cannot write " + file, () -> Files.writeString(file, text));
  }
}
