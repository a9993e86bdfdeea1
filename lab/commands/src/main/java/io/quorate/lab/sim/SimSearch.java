package io.quorate.lab.sim;

import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.simulation.Scenario;
import io.quorate.simulation.cluster.ReachedSteps;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Launcher;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the seeds of some scenarios on several threads. The next run is of the scenario that has had
 * the least time. SWARM gets as much time as the other scenarios together.
 *
 * <p>Safe for concurrent use: the lock of the search guards its shares and its steps.
 */
final class SimSearch {
  /** A seed takes seconds, and its reduction some minutes. */
  static final Duration HANG = Duration.ofMinutes(20);

  /** The start of each running trial, by the options that repeat it. */
  private final Map<String, Long> running = new ConcurrentHashMap<>();

  private final List<Share> shares;
  private final Map<IrreversibleStep, ReachedSteps.Count> steps =
      new EnumMap<>(IrreversibleStep.class);
  private final long firstSeed;
  private final long mostSeeds;
  private final long mostSeconds;
  private final long begunNanos = System.nanoTime();

  /** Runs a seed. */
  interface Trial {
    boolean passes(Scenario scenario, long seed);
  }

  /**
   * A line of the table.
   *
   * @param seedsPerMinute for a scenario, in the time of one thread; for the total, in wall time
   */
  public record Line(String scenario, long seeds, long seedsPerMinute, long failures) {
    static Line of(String scenario, long seeds, long nanos, long failures) {
      return new Line(scenario, seeds, Math.round(seeds * 60e9 / Math.max(1, nanos)), failures);
    }
  }

  /**
   * The numbers of seeds that have reached a step that destroys data.
   *
   * @param test the test that has the step, if no seed can reach it
   */
  public record Step(
      IrreversibleStep step, long seeds, long thenCrash, long thenAbsence, @Nullable String test) {
    private String name() {
      return step.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /** The result of a search. Each scenario has run the seeds from {@code firstSeed} on. */
  public record Summary(long firstSeed, List<Line> scenarios, Line total, List<Step> steps) {
    String table() {
      return (scenarios.size() > 1 ? tableOfSteps() + "\n\n" : "") + tableOfScenarios();
    }

    private String tableOfSteps() {
      String format = "%-26s %8s %14s %16s";
      StringJoiner text = new StringJoiner("\n");
      text.add(format.formatted("irreversible step", "seeds", "then a crash", "then an absence"));
      StringBuilder unreached = new StringBuilder();
      for (Step each : steps) {
        if (each.seeds > 0) {
          text.add(format.formatted(each.name(), each.seeds, each.thenCrash, each.thenAbsence));
        } else {
          unreached.append(
              "\nnever reached: " + each.name() + (each.test == null ? "" : "; see " + each.test));
        }
      }
      return text.toString() + unreached;
    }

    private String tableOfScenarios() {
      String format = "%-12s %8s %16s %10s";
      StringJoiner text = new StringJoiner("\n");
      text.add(format.formatted("scenario", "seeds", "seeds a minute", "failures"));
      for (Line line : Stream.concat(scenarios.stream(), Stream.of(total)).toList()) {
        text.add(format.formatted(line.scenario, line.seeds, line.seedsPerMinute, line.failures));
      }
      return text.toString();
    }
  }

  private static final class Share {
    final Scenario scenario;
    long seeds;
    long nanos;
    long failures;

    Share(Scenario scenario) {
      this.scenario = scenario;
    }

    long weightedNanos() {
      return scenario == Scenario.SWARM ? nanos / (Scenario.values().length - 1) : nanos;
    }
  }

  /**
   * @param mostSeeds the limit for each scenario
   * @param mostSeconds the time after which only a scenario without any run begins one
   */
  SimSearch(List<Scenario> scenarios, long firstSeed, long mostSeeds, long mostSeconds) {
    this.shares = scenarios.stream().map(Share::new).toList();
    this.firstSeed = firstSeed;
    this.mostSeeds = mostSeeds;
    this.mostSeconds = mostSeconds;
  }

  /** Adds the steps that a run has reached. */
  synchronized void count(Map<IrreversibleStep, ReachedSteps.Count> ofRun) {
    ofRun.forEach((step, count) -> steps.merge(step, count, ReachedSteps.Count::plus));
  }

  private synchronized Step line(IrreversibleStep step) {
    ReachedSteps.Count count = steps.getOrDefault(step, new ReachedSteps.Count(0, 0, 0));
    return new Step(
        step,
        count.seeds(),
        count.thenCrash(),
        count.thenAbsence(),
        ReachedSteps.LEFT_TO_TESTS.get(step));
  }

  boolean hasTime() {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begunNanos) < mostSeconds;
  }

  /**
   * Runs the search.
   *
   * @param hang the time after which a seed that has not ended makes the search fail
   */
  Summary run(int threads, Duration hang, Trial trial) throws InterruptedException {
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      for (Future<?> worker :
          Stream.generate(() -> pool.submit(() -> work(trial))).limit(threads).toList()) {
        await(worker, hang);
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } finally {
      pool.shutdownNow();
    }
    List<Line> lines =
        shares.stream()
            .map(each -> Line.of(each.scenario.name(), each.seeds, each.nanos, each.failures))
            .toList();
    long seeds = lines.stream().mapToLong(Line::seeds).sum();
    long failures = lines.stream().mapToLong(Line::failures).sum();
    return new Summary(
        firstSeed,
        lines,
        Line.of("ALL", seeds, System.nanoTime() - begunNanos, failures),
        Stream.of(IrreversibleStep.values()).map(this::line).toList());
  }

  private void await(Future<?> worker, Duration hang)
      throws InterruptedException, ExecutionException {
    while (true) {
      try {
        worker.get(1, TimeUnit.SECONDS);
        return;
      } catch (TimeoutException e) {
        running.forEach((options, sinceNanos) -> {
          if (System.nanoTime() - sinceNanos > hang.toNanos()) {
            throw new CommandFailed(
                "a run does not end; repeat: " + Launcher.command() + " sim " + options);
          }
        });
      }
    }
  }

  private void work(Trial trial) {
    while (true) {
      Share share;
      long seed;
      synchronized (this) {
        share =
            shares.stream()
                .filter(each -> each.seeds == 0 || (each.seeds < mostSeeds && hasTime()))
                .min(Comparator.comparingLong(Share::weightedNanos))
                .orElse(null);
        if (share == null) {
          return;
        }
        seed = firstSeed + share.seeds++;
      }
      String options = "--seed " + seed + " --scenario " + share.scenario;
      long beforeNanos = System.nanoTime();
      running.put(options, beforeNanos);
      boolean passes;
      try {
        passes = trial.passes(share.scenario, seed);
      } catch (OutOfMemoryError e) {
        throw new CommandFailed(
            running.keySet().stream()
                .map(each -> "\n  repeat: " + Launcher.command() + " sim " + each)
                .collect(Collectors.joining("", "one of these runs has filled the heap:", "")),
            e);
      } finally {
        running.remove(options);
      }
      synchronized (this) {
        share.nanos += System.nanoTime() - beforeNanos;
        share.failures += passes ? 0 : 1;
      }
    }
  }
}
