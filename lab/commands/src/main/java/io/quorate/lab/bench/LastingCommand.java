package io.quorate.lab.bench;

import io.quorate.admin.api.Json;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.lab.bench.LastingResult.Cost;
import io.quorate.lab.bench.LastingResult.Operation;
import io.quorate.lab.bench.LastingResult.Span;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Usage;
import io.quorate.tools.cluster.Contact;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code quorate bench lasting}. */
@Command(
    name = "lasting",
    sortOptions = false,
    description = {
      "Writes and reads rows of text for a long time, and draws a chart over time or over the load.",
      "Warms the server first, and counts the compaction that follows the load. Can run operations such as a repair under the load."
    })
final class LastingCommand implements Callable<Integer> {
  private static final int WARMUP_STEP_SECONDS = 30;

  /** A server is idle if it uses at most this share of a core for {@link #IDLE_NANOS}. */
  private static final double IDLE_SHARE = 0.04;

  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  @Option(
      names = {"-h", "--host"},
      split = ",",
      paramLabel = "HOST[:PORT]",
      description = "contact points (default: " + Contact.DEFAULT + ")")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--server-pid",
      split = ",",
      paramLabel = "PID",
      description = "count the CPU time of these processes, which must keep running (Linux)")
  private List<Long> pids = new ArrayList<>();

  @Option(
      names = "--name",
      description = "name of the server in the chart (default: ${DEFAULT-VALUE})")
  private String name = "Quorate";

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "time of the load, before any operation (default: ${DEFAULT-VALUE})")
  private int seconds = 900;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "number of keys (default: ${DEFAULT-VALUE})")
  private long keys = 5_000_000;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      description = "size of a text (default: ${DEFAULT-VALUE})")
  private int valueBytes = 1_000;

  @Option(names = "--prepare", description = "write all keys first")
  private boolean prepare;

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      description = "most writes in flight, and most reads (default: ${DEFAULT-VALUE})")
  private int concurrency = 64;

  @Option(
      names = "--rate",
      split = ",",
      paramLabel = "N",
      description =
          "writes a second; several rates run from the lowest until the server is saturated (default: as fast as answers arrive)")
  private List<Integer> rates = new ArrayList<>();

  @Option(
      names = "--read-rate",
      paramLabel = "N",
      description = "reads a second (default: ${DEFAULT-VALUE})")
  private int readRate = 200;

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      description = "of all requests (default: ${DEFAULT-VALUE})")
  private ConsistencyLevel consistency = ConsistencyLevel.QUORUM;

  @Option(
      names = "--replication",
      paramLabel = "N",
      description = "replication factor (default: ${DEFAULT-VALUE})")
  private int replication = 1;

  @Option(names = "--keyspace", description = "keyspace to use (default: ${DEFAULT-VALUE})")
  private String keyspace = "bench_lasting";

  @Option(
      names = "--warmup",
      paramLabel = "SECONDS",
      description = "longest warm-up (default: ${DEFAULT-VALUE})")
  private int warmupSeconds = 600;

  @Option(
      names = "--settle",
      paramLabel = "SECONDS",
      description = "longest wait for an idle server (default: ${DEFAULT-VALUE})")
  private int settleSeconds = 300;

  @Option(
      names = "--every",
      paramLabel = "SECONDS",
      description = "length of an interval (default: ${DEFAULT-VALUE})")
  private int everySeconds = 10;

  @Option(
      names = "--operation",
      paramLabel = "NAME=COMMAND",
      description = "run this shell command under the load; can be repeated")
  private List<String> operations = new ArrayList<>();

  @Option(
      names = "--operation-limit",
      paramLabel = "SECONDS",
      description = "longest time of an operation (default: ${DEFAULT-VALUE})")
  private int operationLimitSeconds = 3_600;

  @Option(
      names = "--calm",
      paramLabel = "SECONDS",
      description = "time after each operation (default: ${DEFAULT-VALUE})")
  private int calmSeconds = 30;

  @Mixin private ResultFile resultFile = new ResultFile();

  @Option(names = "--chart", paramLabel = "FILE", description = "draw the run as SVG")
  private @Nullable Path chart;

  @Option(
      names = "--from",
      split = ",",
      paramLabel = "FILE",
      description = "send no load, but show these files of --json side by side")
  private List<Path> saved = new ArrayList<>();

  @ParentCommand private BenchCommand bench = new BenchCommand();

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() {
    check();
    List<LastingResult> results =
        saved.isEmpty() ? run() : saved.stream().flatMap(LastingCommand::read).toList();
    results.forEach(result -> out().println(result.text()));
    if (saved.isEmpty()) {
      resultFile.write(rates.size() > 1 ? results : results.getFirst());
    }
    if (chart != null) {
      ResultFile.writeText(
          chart, LoadChart.suits(results) ? LoadChart.svg(results) : LastingChart.svg(results));
    }
    for (LastingResult result : results) {
      for (Operation operation : result.operations()) {
        if (operation.failure() != null) {
          throw new CommandFailed(
              "the operation '" + operation.name() + "' " + operation.failure());
        }
      }
    }
    return 0;
  }

  private void check() {
    Usage.require(
        spec,
        LongStream.of(
                    seconds,
                    keys,
                    concurrency,
                    replication,
                    everySeconds,
                    operationLimitSeconds,
                    calmSeconds)
                .allMatch(value -> value > 0)
            && rates.stream().allMatch(rate -> rate > 0)
            && LongStream.of(readRate, warmupSeconds, settleSeconds).allMatch(value -> value >= 0),
        "counts, rates and times must be positive numbers");
    Usage.require(
        spec,
        valueBytes > 0 && valueBytes <= LastingLoad.MAX_VALUE_BYTES,
        "--value-bytes must be from 1 to " + LastingLoad.MAX_VALUE_BYTES);
    Usage.require(
        spec,
        operations.stream().allMatch(operation -> operation.indexOf('=') > 0),
        "--operation takes NAME=COMMAND");
    Usage.require(
        spec, operations.isEmpty() || rates.size() < 2, "--operation takes only one --rate");
    BenchCommand.checkKeyspace(keyspace, spec);
  }

  private static Stream<LastingResult> read(Path file) {
    try {
      String json = Files.readString(file).strip();
      return json.startsWith("[")
          ? Stream.of(Json.read(json, LastingResult[].class))
          : Stream.of(Json.read(json, LastingResult.class));
    } catch (IOException e) {
      throw new CommandFailed("cannot read the results in " + file + ": " + e.getMessage(), e);
    }
  }

  private List<LastingResult> run() {
    List<InetSocketAddress> contacts = bench.contactPoints(hosts);
    SessionBuilder builder = bench.credentials(contacts).session().clientTimestamps();
    contacts.forEach(builder::contactPoint);
    try (Session session =
        builder.consistency(consistency).requestTimeout(Duration.ofSeconds(20)).build()) {
      BenchWorkload.createKeyspace(session, keyspace, replication);
      LastingLoad.Plan plan =
          new LastingLoad.Plan(keyspace + ".texts", keys, valueBytes, concurrency, readRate);
      try (LastingLoad load = new LastingLoad(session, plan)) {
        if (prepare) {
          out().println("writing " + Amounts.count(keys) + " rows");
          load.fill();
        }
        boolean isWarm = warmupSeconds > 0 && warmUp(load);
        // The compaction that is due by now was not caused by the measured writes.
        if (!settle() && !pids.isEmpty()) {
          out().println("the server is still busy, so earlier compaction counts too");
        }
        return rates.isEmpty() ? List.of(measure(load, null, isWarm)) : measureRates(load, isWarm);
      }
    }
  }

  private boolean warmUp(LastingLoad load) {
    out().println("warming up");
    Integer rate = rates.size() == 1 ? rates.getFirst() : null;
    LastingTimeline timeline = new LastingTimeline(load, rate, pids, WARMUP_STEP_SECONDS, out());
    List<Double> costs = new ArrayList<>();
    for (int left = warmupSeconds;
        left > 0 && !hasStoppedFalling(costs);
        left -= WARMUP_STEP_SECONDS) {
      Span step = timeline.phase(Math.min(left, WARMUP_STEP_SECONDS), false);
      requireWrites(load);
      if (!pids.isEmpty() && step.writes() > 0) {
        costs.add((double) step.serverCpuUs() / step.writes());
      }
    }
    load.stop();
    return hasStoppedFalling(costs);
  }

  /**
   * Returns true if none of the last three costs is 3 % below all earlier ones. A single higher
   * cost means little, because compaction comes in bursts.
   */
  static boolean hasStoppedFalling(List<Double> costs) {
    int earlier = costs.size() - 3;
    return earlier > 0
        && Collections.min(costs.subList(earlier, costs.size()))
            > 0.97 * Collections.min(costs.subList(0, earlier));
  }

  private static void requireWrites(LastingLoad load) {
    if (load.writes().completed() == 0) {
      throw new CommandFailed("no write succeeded: " + load.writes().errors());
    }
  }

  private boolean settle() {
    return ProcessUsage.awaitIdle(
        pids, IDLE_SHARE, IDLE_NANOS, TimeUnit.SECONDS.toNanos(settleSeconds));
  }

  private List<LastingResult> measureRates(LastingLoad load, boolean isWarm) {
    List<LastingResult> results = new ArrayList<>();
    for (int rate : new TreeSet<>(rates)) {
      results.add(measure(load, rate, isWarm));
      if (results.getLast().isSaturated()) {
        out().println("the server is saturated");
        break;
      }
    }
    return results;
  }

  private LastingResult measure(LastingLoad load, @Nullable Integer rate, boolean isWarm) {
    out().println("measuring");
    LastingTimeline timeline = new LastingTimeline(load, rate, pids, everySeconds, out());
    Span calm = timeline.phase(seconds, operations.isEmpty());
    List<Operation> done = new ArrayList<>();
    for (String operation : operations) {
      done.add(operate(timeline, operation, done.size() == operations.size() - 1));
    }
    if (rates.isEmpty() || Collections.min(rates).equals(rate)) {
      requireWrites(load); // a higher rate without any write is a result: saturation
    }
    Span whole = timeline.takeWhole();
    long endNanos = System.nanoTime();
    boolean isIdle = settle();
    Cost cost =
        new Cost(
            (double) timeline.cpuMicros() / Math.max(1, whole.writes()),
            (System.nanoTime() - endNanos) / 1e9,
            isWarm,
            isIdle);
    Map<String, Long> errors = new TreeMap<>(load.writes().errors());
    load.reads().errors().forEach((kind, count) -> errors.merge(kind, count, Long::sum));
    return new LastingResult(
        name,
        title(rate),
        rate,
        whole,
        calm,
        timeline.worstShare(),
        errors,
        pids.isEmpty() ? null : cost,
        timeline.intervals(),
        done);
  }

  private Operation operate(LastingTimeline timeline, String operation, boolean isLast) {
    String[] parts = operation.split("=", 2);
    out().println(parts[0] + " begins");
    Process process =
        CommandFailed.call(
            "cannot run " + parts[1],
            () ->
                new ProcessBuilder("sh", "-c", parts[1])
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.INHERIT)
                    .start());
    Span span;
    String failure = null;
    try {
      span = timeline.phase(process, operationLimitSeconds);
      if (process.isAlive()) {
        failure = "has not ended within " + operationLimitSeconds + " s";
      } else if (process.exitValue() != 0) {
        failure = "has failed with the exit code " + process.exitValue();
      }
    } finally {
      if (process.isAlive()) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroy();
        children.forEach(ProcessHandle::destroy);
      }
    }
    out().println(parts[0] + " " + (failure == null ? "has ended" : failure));
    Span after = timeline.phase(calmSeconds, isLast);
    return new Operation(parts[0], span, span.errors() + after.errors(), failure);
  }

  private String title(@Nullable Integer rate) {
    return String.format(
        Locale.ROOT,
        "%,d bytes into %,d keys, %s, %,d reads/s",
        valueBytes,
        keys,
        rate == null ? concurrency + " in flight" : Amounts.count(rate) + " writes/s",
        readRate);
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
