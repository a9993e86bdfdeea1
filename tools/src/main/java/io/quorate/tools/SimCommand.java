package io.quorate.tools;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.simulation.ClusterSimulation;
import io.quorate.simulation.ClusterSimulation.Options;
import io.quorate.simulation.DeletesSimulation;
import io.quorate.simulation.ElleHistory;
import io.quorate.simulation.QueriesSimulation;
import io.quorate.simulation.ShapeSimulation;
import io.quorate.simulation.SizeSimulation;
import io.quorate.simulation.TransactionSimulation;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate sim}. */
@Command(
    name = "sim",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Simulates a cluster under random faults that are drawn from a seed.",
      "Runs three to nine nodes on simulated time, network and disks. Nodes join and leave while"
          + " clients write and read and the schema changes. Checks the metadata ring after each"
          + " step, and that no acknowledged write is lost and no QUORUM read is stale. The same"
          + " seed repeats the same run. Prints the events of a run that fails, or that is run"
          + " alone."
    })
public final class SimCommand implements Callable<Integer> {
  private enum Output {
    TEXT,
    JSON
  }

  private enum Scenario {
    CHANGING,
    STEADY,
    DELETES,
    QUERIES,
    VIEWS,
    TRANSACTIONS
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
      names = "--scenario",
      description = {
        "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}): nodes join and leave; the same"
            + " three stay; rows are deleted while nodes are away; clients read by indexes,"
            + " in groups and as JSON; they read views; or they run transactions"
      })
  private Scenario scenario = Scenario.CHANGING;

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

  /** The result of a run of any scenario. */
  private record Shown(
      long seed, List<String> violations, Map<String, Object> results, List<String> story) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (threads < 1) {
      throw new CommandFailed("--threads must be at least 1");
    }
    boolean hasHistory = scenario == Scenario.CHANGING || scenario == Scenario.TRANSACTIONS;
    if (history != null && (runs > 1 || !hasHistory)) {
      throw new CommandFailed(
          "--history is for a single run of the scenario CHANGING or TRANSACTIONS");
    }
    if (nodes != null) {
      checkSize(nodes);
    }
    if ((runs > 1 || nodes != null)
        && LoggerFactory.getLogger("io.quorate") instanceof Logger log) {
      log.setLevel(Level.OFF); // too much for many runs or nodes
    }
    int violated = 0;
    ExecutorService workers = Executors.newFixedThreadPool(threads);
    int shown = 0;
    try {
      Queue<Future<Shown>> begun = new ArrayDeque<>();
      long next = seed;
      for (; shown < runs; shown++) {
        while (next < seed + runs && begun.size() < 2 * threads) {
          long each = next++;
          begun.add(workers.submit(() -> run(each)));
        }
        Shown run = begun.remove().get();
        violated += run.violations().isEmpty() ? 0 : 1;
        show(run);
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CommandFailed failed) {
        throw failed;
      }
      throw new IllegalStateException(
          "seed " + (seed + shown) + " was aborted by " + e.getCause(), e.getCause());
    } finally {
      workers.shutdownNow();
    }
    if (violated > 0) {
      throw new CommandFailed(violated + " of " + runs + " runs violated a guarantee");
    }
    return 0;
  }

  private void checkSize(int count) {
    boolean hasScenario = spec.commandLine().getParseResult().hasMatchedOption("--scenario");
    if (hasScenario || history != null || threads > 1) {
      throw new CommandFailed("--nodes cannot be combined with --scenario, --history or --threads");
    }
    if (count < SizeSimulation.MIN_NODES) {
      throw new CommandFailed("--nodes must be at least " + SizeSimulation.MIN_NODES);
    }
  }

  private Shown run(long each) {
    if (nodes != null) {
      return size(each, nodes);
    }
    return switch (scenario) {
      case CHANGING -> changing(each);
      case STEADY -> steady(each);
      case DELETES -> deletes(each);
      case QUERIES -> queries(QueriesSimulation.run(each, QueriesSimulation.Control.NONE));
      case VIEWS -> queries(QueriesSimulation.runWithViews(each));
      case TRANSACTIONS -> transactions(each);
    };
  }

  private void show(Shown run) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    out.println(output == Output.JSON ? JSON.std.asString(json(run)) : text(run));
    out.flush();
  }

  private Shown changing(long seed) {
    ShapeSimulation.Verdict verdict = ShapeSimulation.run(seed);
    if (history != null) {
      write(history, ElleHistory.json(verdict.conditionalHistories()));
    }
    Map<String, Object> results = new LinkedHashMap<>();
    verdict.shapes().forEach((shape, count) -> results.put(shape.toLowerCase(Locale.ROOT), count));
    results.put("acknowledged_writes", verdict.acknowledgedWrites());
    results.put("unknown_writes", verdict.unknownWrites());
    results.put("reads", verdict.reads());
    results.put("metadata_operations", verdict.metadataOperations());
    results.put("schema_changes", verdict.schemaChanges());
    results.put("crashes", verdict.crashes());
    results.put("cuts", verdict.cuts());
    results.put("leader_after_ms", verdict.leaderAfterMillis());
    results.put("settled_after_ms", verdict.settledAfterMillis());
    results.put("converged_after_ms", verdict.convergedAfterMillis());
    results.put("trace", hex(verdict.traceHash()));
    return new Shown(seed, verdict.violations(), results, verdict.story());
  }

  private static void write(Path file, String text) {
    try {
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new CommandFailed("cannot write " + file + ": " + e, e);
    }
  }

  private static Shown steady(long seed) {
    ClusterSimulation.Verdict verdict = ClusterSimulation.run(seed, Options.QUORUM);
    Map<String, Object> results = new LinkedHashMap<>();
    results.put("acknowledged_writes", verdict.acknowledgedWrites());
    results.put("unknown_writes", verdict.unknownWrites());
    results.put("reads", verdict.reads());
    results.put("crashes", verdict.crashes());
    results.put("cuts", verdict.cuts());
    results.put("converged_after_ms", verdict.convergedAfterMillis());
    results.put("trace", hex(verdict.traceHash()));
    return new Shown(seed, verdict.violations(), results, List.of());
  }

  private static Shown deletes(long seed) {
    DeletesSimulation.Verdict verdict = DeletesSimulation.run(seed, DeletesSimulation.Control.NONE);
    Map<String, Object> results = new LinkedHashMap<>();
    results.put("deletes", verdict.deletes());
    results.put("rounds", verdict.rounds());
    results.put("absences", verdict.absences());
    results.put("damaged_files", verdict.damages());
    results.put("ownership_changes", verdict.moves());
    results.put("imports", verdict.imports());
    results.put("equal_after_ms", verdict.equalAfterMillis());
    return new Shown(seed, verdict.violations(), results, verdict.story());
  }

  private static Shown queries(QueriesSimulation.Verdict verdict) {
    Map<String, Object> results = new LinkedHashMap<>(verdict.counts());
    results.put("trace", hex(verdict.traceHash()));
    return new Shown(verdict.seed(), verdict.violations(), results, verdict.story());
  }

  private Shown transactions(long seed) {
    TransactionSimulation.Verdict verdict = TransactionSimulation.run(seed);
    if (history != null) {
      write(history, verdict.history().get());
    }
    Map<String, Object> results = new LinkedHashMap<>(verdict.counts());
    results.put("trace", hex(verdict.traceHash()));
    return new Shown(seed, verdict.violations(), results, verdict.story());
  }

  private Shown size(long seed, int count) {
    PrintWriter err = spec.commandLine().getErr();
    long begunNanos = System.nanoTime();
    SizeSimulation.Verdict verdict =
        SizeSimulation.run(
            seed,
            count,
            SizeSimulation.Phase.ADD_TEN_NODES,
            step -> {
              long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begunNanos);
              err.printf(Locale.ROOT, "%3d:%02d  %s%n", seconds / 60, seconds % 60, step);
              err.flush();
            });
    Map<String, Object> results = new LinkedHashMap<>();
    results.put("nodes", count);
    if (output == Output.JSON) {
      results.putAll(SizeReport.json(verdict));
    }
    return new Shown(seed, verdict.violations(), results, SizeReport.lines(count, verdict));
  }

  private static String hex(long hash) {
    return String.format(Locale.ROOT, "%016x", hash);
  }

  private String text(Shown run) {
    StringBuilder text = new StringBuilder();
    boolean holds = run.violations().isEmpty();
    if (runs == 1 || !holds || nodes != null) {
      run.story().forEach(line -> text.append(line).append('\n'));
    }
    text.append("seed ").append(run.seed()).append(": ").append(holds ? "ok" : "VIOLATED");
    run.results()
        .forEach((name, value) ->
            text.append(", ").append(name.replace('_', ' ')).append(' ').append(value));
    run.violations().forEach(violation -> text.append("\n  ").append(violation));
    if (!holds) {
      text.append("\n  replay: " + Launcher.command() + " sim --seed ").append(run.seed());
      text.append(scenario == Scenario.CHANGING ? "" : " --scenario " + scenario);
      text.append(nodes == null ? "" : " --nodes " + nodes);
    }
    return text.toString();
  }

  private static Map<String, Object> json(Shown run) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("seed", run.seed());
    json.put("ok", run.violations().isEmpty());
    json.put("violations", run.violations());
    json.putAll(run.results());
    return json;
  }
}
