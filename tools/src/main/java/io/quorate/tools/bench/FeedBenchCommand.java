package io.quorate.tools.bench;

import io.quorate.client.PreparedStatement;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cli.Usage;
import io.quorate.tools.cluster.Contact;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code quorate bench feed}. */
@Command(
    name = "feed",
    sortOptions = false,
    description = {
      "Measures the change feed: the cost of a write with cdc, the delay of a change,",
      "and how fast a consumer catches up.",
      "Replaces the tables bench_plain and bench_followed."
    })
final class FeedBenchCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int CONCURRENCY = 128;
  private static final int VALUE_BYTES = 100;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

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
      description = "processes of the nodes, for their CPU time")
  private List<Long> pids = new ArrayList<>();

  @Option(
      names = "--writes",
      paramLabel = "N",
      description = "writes to each table in one turn (default: ${DEFAULT-VALUE})")
  private int writes = 200_000;

  @Option(
      names = "--turns",
      paramLabel = "N",
      description = "measured turns, after two to warm up (default: ${DEFAULT-VALUE})")
  private int turns = 5;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "writes a second while the delay is measured (default: ${DEFAULT-VALUE})")
  private int rate = 1_000;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "time for which the delay is measured (default: ${DEFAULT-VALUE})")
  private int seconds = 20;

  @Option(
      names = "--replication",
      paramLabel = "N",
      description = "replication factor (default: ${DEFAULT-VALUE})")
  private int replication = 1;

  @Option(names = "--keyspace", description = "keyspace to use (default: ${DEFAULT-VALUE})")
  private String keyspace = "bench_feed";

  @Mixin private ResultFile resultFile = new ResultFile();

  @ParentCommand private BenchCommand bench = new BenchCommand();

  @Spec private CommandSpec spec = CommandSpec.create();

  /** The speed of one kind of work. The CPU time is null without {@code --server-pid}. */
  private record Speed(double rowsPerSecond, @Nullable Double cpuUsPerRow) {}

  private record Results(
      Speed write, Speed writeWithCdc, Speed catchUp, int rate, long delayP50Ms, long delayP99Ms) {}

  @Override
  public Integer call() {
    Usage.require(
        spec,
        writes > 0 && turns > 0 && rate > 0 && seconds > 0 && replication > 0,
        "counts must be positive numbers");
    Usage.require(spec, (long) rate * seconds <= Integer.MAX_VALUE, "--rate is too high");
    BenchCommand.checkKeyspace(keyspace, spec);
    List<InetSocketAddress> contacts = bench.contactPoints(hosts);
    SessionBuilder builder = bench.credentials(contacts).session().clientTimestamps();
    contacts.forEach(builder::contactPoint);
    try (Session session =
        builder.consistency(ConsistencyLevel.QUORUM).requestTimeout(TIMEOUT).build()) {
      BenchWorkload.createKeyspace(session, keyspace, replication);
      report(new Run(session).measure());
    }
    return 0;
  }

  /** The two tables and their consumer. */
  private final class Run {
    private final Session session;
    private final PreparedStatement plain;
    private final PreparedStatement followed;
    private final PreparedStatement changes;
    private @Nullable ByteBuffer cursor;

    /** The key of the first write of this turn. */
    private long firstKey;

    Run(Session session) {
      this.session = session;
      this.plain = create("bench_plain", false);
      this.followed = create("bench_followed", true);
      String select = "SELECT * FROM " + keyspace + ".bench_followed CHANGES AFTER ";
      this.changes = session.prepare(select + "? LIMIT 5000");
      this.cursor = session.execute(select + "NOW").rows().getLast().getByteBuffer("[cursor]");
    }

    private PreparedStatement create(String name, boolean hasFeed) {
      String table = keyspace + "." + name;
      session.execute("DROP TABLE IF EXISTS " + table);
      session.execute(
          "CREATE TABLE %s (key bigint PRIMARY KEY, sent bigint, value blob) WITH cdc = %b"
              .formatted(table, hasFeed));
      return session.prepare("INSERT INTO " + table + " (key, sent, value) VALUES (?, ?, ?)");
    }

    Results measure() {
      List<List<Speed>> measured = new ArrayList<>();
      for (int turn = -1; turn <= turns; turn++, firstKey += writes) {
        spec.commandLine()
            .getErr()
            .println(turn < 1 ? "warming up" : "turn " + turn + " of " + turns);
        measured.add(
            List.of(
                timed(() -> write(plain)),
                timed(() -> write(followed)),
                timed(() -> follow(writes, CompletableFuture.completedFuture(null)))));
      }
      measured.subList(0, 2).clear();
      int count = rate * seconds;
      LoadGenerator load = new LoadGenerator();
      Runnable steady =
          () -> {
            load.fixedRate(rate, CONCURRENCY, count, firstKey, source(followed));
            requireNoFailure(load);
          };
      Histogram delayMillis = follow(count, CompletableFuture.runAsync(steady));
      return new Results(
          summary(measured, 0),
          summary(measured, 1),
          summary(measured, 2),
          rate,
          delayMillis.getValueAtPercentile(50),
          delayMillis.getValueAtPercentile(99));
    }

    private LoadGenerator.Source source(PreparedStatement insert) {
      return (number, random) -> {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return session.executeAsync(
            insert.bind(firstKey + number, System.nanoTime(), ByteBuffer.wrap(value)).idempotent());
      };
    }

    private void write(PreparedStatement insert) {
      LoadGenerator load = new LoadGenerator();
      load.closedLoop(CONCURRENCY, writes, firstKey, source(insert));
      requireNoFailure(load);
    }

    /** Reads the feed until the writes have ended. Returns the delays of the rows of this turn. */
    private Histogram follow(int count, CompletableFuture<?> writing) {
      Histogram delayMillis = new Histogram(3);
      BitSet seen = new BitSet(count);
      while (true) {
        long askedNanos = System.nanoTime();
        boolean isLast = writing.isDone();
        List<Row> rows = session.execute(changes.bind(cursor).idempotent()).rows();
        for (Row row : rows.subList(0, rows.size() - 1)) {
          int number = (int) (row.getLong("key") - firstKey);
          if (number >= 0 && !seen.get(number)) {
            seen.set(number);
            delayMillis.recordValue((System.nanoTime() - row.getLong("sent")) / 1_000_000);
          }
        }
        cursor = rows.getLast().getByteBuffer("[cursor]");
        if (rows.getLast().getBoolean("[complete]")) {
          if (isLast) {
            break;
          }
          Pause.untilNanos(askedNanos + POLL_NANOS);
        }
      }
      if (writing.isCompletedExceptionally()) {
        throw new CommandFailed(String.valueOf(writing.exceptionNow().getMessage()));
      } else if (seen.cardinality() != count) {
        throw new CommandFailed(
            "the consumer has " + seen.cardinality() + " of " + count + " rows");
      }
      return delayMillis;
    }
  }

  private static void requireNoFailure(LoadGenerator load) {
    Throwable failure = load.lastFailure();
    if (failure != null) {
      throw new CommandFailed(load.failed() + " writes have failed: " + failure.getMessage());
    }
  }

  private Speed timed(Runnable work) {
    ProcessUsage before = ProcessUsage.of(pids);
    long begin = System.nanoTime();
    work.run();
    double perSecond = writes * 1e9 / (System.nanoTime() - begin);
    double cpuMicros = (double) ProcessUsage.of(pids).since(before).cpuMicros() / writes;
    return new Speed(perSecond, pids.isEmpty() ? null : cpuMicros);
  }

  /** Returns the median rate and the mean CPU time, which includes the flushes of all turns. */
  private Speed summary(List<List<Speed>> measured, int kind) {
    List<Speed> speeds = measured.stream().map(turn -> turn.get(kind)).toList();
    double[] rates = speeds.stream().mapToDouble(Speed::rowsPerSecond).sorted().toArray();
    double cpuMicros =
        speeds.stream().mapToDouble(it -> Objects.requireNonNullElse(it.cpuUsPerRow, 0.0)).sum();
    return new Speed(rates[rates.length / 2], pids.isEmpty() ? null : cpuMicros / speeds.size());
  }

  private void report(Results results) {
    StringBuilder text =
        new StringBuilder("%-16s%12s%16s%n".formatted("", "rows/s", "server CPU, us"));
    List<String> names = List.of("write", "write with cdc", "catching up");
    List<Speed> speeds = List.of(results.write, results.writeWithCdc, results.catchUp);
    for (int i = 0; i < names.size(); i++) {
      Speed speed = speeds.get(i);
      String cpu =
          speed.cpuUsPerRow == null ? "-" : String.format(Locale.ROOT, "%.1f", speed.cpuUsPerRow);
      text.append(
          String.format(Locale.ROOT, "%-16s%,12.0f%16s%n", names.get(i), speed.rowsPerSecond, cpu));
    }
    spec.commandLine()
        .getOut()
        .printf(
            Locale.ROOT,
            "%sdelay at %,d writes a second: p50 %d ms, p99 %d ms%n",
            text,
            rate,
            results.delayP50Ms,
            results.delayP99Ms)
        .flush();
    resultFile.write(results);
  }
}
