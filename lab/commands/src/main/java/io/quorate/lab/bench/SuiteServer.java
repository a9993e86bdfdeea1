package io.quorate.lab.bench;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Pause;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A server or cluster that the suite measures. Loads its tables, and runs its turns.
 *
 * <p>The table {@code suite_loaded} records the tables that are completely loaded, and with which
 * number of rows. A later run uses these tables as they are.
 *
 * <p>Used by one thread.
 */
final class SuiteServer implements AutoCloseable {
  private static final int LOAD_IN_FLIGHT = 64;
  private static final int PACED_IN_FLIGHT = 256;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** A process that uses at most this share of a core for {@link #QUIET_NANOS} is idle. */
  private static final double QUIET_SHARE = 0.1;

  /**
   * The settings that both servers share.
   *
   * @param inFlight null for the default of each shape
   * @param rate requests a second; null to send as fast as answers arrive
   */
  record Plan(
      String keyspace,
      int replication,
      ConsistencyLevel consistency,
      long rows,
      @Nullable Integer inFlight,
      @Nullable Integer rate) {

    boolean readsSeeWrites() {
      return replication == 1
          || consistency == ConsistencyLevel.ALL
          || consistency.name().endsWith("QUORUM");
    }
  }

  /** A turn in which a request failed or got a wrong answer. */
  static final class TurnFailed extends Exception {
    TurnFailed(String message) {
      super(message);
    }
  }

  final String name;
  final ApacheClient client;
  private final ApacheClient allReplicas;
  private final List<Long> pids;
  private final Plan plan;
  private final YcsbMixes ycsb;

  /** Not seeded: a second run must not write the "new" keys of the first one again. */
  private final SplittableRandom seeds = new SplittableRandom();

  SuiteServer(String name, ApacheClient client, List<Long> pids, Plan plan) {
    this.name = name;
    this.client = client;
    this.allReplicas = client.at(ConsistencyLevel.ALL);
    this.pids = pids;
    this.plan = plan;
    this.ycsb = new YcsbMixes(client, plan.rows(), plan.readsSeeWrites());
  }

  /** Creates and loads the tables, except for those that an earlier run has left. */
  void load(List<SuiteTable> tables, boolean isForced, Consumer<String> progress) {
    useKeyspace();
    List<Object> loaded =
        client.run(
            "SELECT name FROM suite_loaded WHERE size = " + plan.rows() + " ALLOW FILTERING");
    for (SuiteTable table : tables) {
      if (isForced || !loaded.contains(table.toString())) {
        forget(table);
        table.schema().forEach(client::changeSchema);
        fill(table, progress);
        allReplicas.run(
            "INSERT INTO suite_loaded (name, size) VALUES ('%s', %s)"
                .formatted(table, plan.rows()));
      }
    }
    client.readSchema();
  }

  /** Makes the keyspace the default of the connections, and creates it if it is missing. */
  void useKeyspace() {
    String keyspace = plan.keyspace();
    String where = " WHERE keyspace_name = '" + keyspace + "'";
    ApacheClient anyNode = client.at(ConsistencyLevel.ONE);
    List<Object> found = anyNode.run("SELECT replication FROM system_schema.keyspaces" + where);
    if (found.isEmpty()) {
      client.changeSchema(
          ("CREATE KEYSPACE %s WITH replication ="
                  + " {'class': 'NetworkTopologyStrategy', 'replication_factor': %s}")
              .formatted(keyspace, plan.replication()));
      client.changeSchema(
          "CREATE TABLE " + keyspace + ".suite_loaded (name text PRIMARY KEY, size bigint)");
    } else if (!anyNode
        .run("SELECT table_name FROM system_schema.tables" + where)
        .contains("suite_loaded")) {
      // The suite drops tables with names such as "users".
      throw refusal("was not made by the suite");
    } else if (!((Map<?, ?>) found.getFirst()).containsValue(String.valueOf(plan.replication()))) {
      throw refusal("has another replication factor");
    }
    client.run("USE " + keyspace);
  }

  private CommandFailed refusal(String reason) {
    return new CommandFailed(
        "the keyspace %s of %s %s: choose another --keyspace"
            .formatted(plan.keyspace(), name, reason));
  }

  /** Makes the next run load the table again. */
  private void forget(SuiteTable table) {
    allReplicas.run("DELETE FROM suite_loaded WHERE name = '" + table + "'");
  }

  private void fill(SuiteTable table, Consumer<String> progress) {
    send(
        "loading " + table,
        table.loads(plan.rows()),
        table == SuiteTable.FILES ? 4 : LOAD_IN_FLIGHT,
        (number, random) -> table.load(allReplicas, number, random),
        progress);
  }

  /** Measures a number of writes, with the work that the server does soon after them. */
  SuiteResult.Turn write(
      String step,
      long count,
      int inFlight,
      LoadGenerator.Source writes,
      Consumer<String> progress) {
    ProcessUsage before = ProcessUsage.of(pids);
    long begin = System.nanoTime();
    LoadGenerator generator = send(step, count, inFlight, writes, progress);
    long nanos = System.nanoTime() - begin;
    settle(nanos);
    return SuiteResult.Turn.of(
        generator.latencyMicros(), 1, nanos / 1e9, ProcessUsage.since(before, pids));
  }

  private LoadGenerator send(
      String step,
      long count,
      int inFlight,
      LoadGenerator.Source writes,
      Consumer<String> progress) {
    LoadGenerator loader = new LoadGenerator();
    loader.start(null, inFlight, count, seeds.nextLong(), writes);
    while (!loader.endsBy(System.nanoTime() + POLL_NANOS)) {
      if (loader.failed() > 0) {
        loader.stop();
      }
      progress.accept(
          "%s on %s: %s%%".formatted(step, name, 100 * loader.completed() / Math.max(1, count)));
    }
    if (loader.failed() > 0) {
      throw new CommandFailed("%s on %s failed: %s".formatted(step, name, failures(loader)));
    }
    return loader;
  }

  /** Runs a shape without measuring. A cold server may time out, but must not answer wrongly. */
  void warmUp(SuiteShape shape, long nanos) throws TurnFailed {
    LoadGenerator generator = run(requests(shape), inFlight(shape), nanos);
    settle(nanos);
    if (generator.errors().containsKey(ApacheClient.WrongAnswer.class.getSimpleName())) {
      throw new TurnFailed(failures(generator));
    }
  }

  /** Measures one turn. Its CPU time includes the work that the server does soon after it. */
  SuiteResult.Turn turn(SuiteShape shape, long nanos) throws TurnFailed {
    return turn(requests(shape), inFlight(shape), operationsPerRequest(shape), nanos);
  }

  /** Measures one turn of a step that cannot go on after a failure. */
  SuiteResult.Turn turn(String step, LoadGenerator.Source requests, int inFlight, double seconds) {
    try {
      return turn(requests, inFlight, 1, (long) (seconds * 1e9));
    } catch (TurnFailed e) {
      throw new CommandFailed(step + " failed: " + e.getMessage(), e);
    }
  }

  private SuiteResult.Turn turn(
      LoadGenerator.Source requests, int inFlight, long operationsPerRequest, long nanos)
      throws TurnFailed {
    ProcessUsage before = ProcessUsage.of(pids);
    long begin = System.nanoTime();
    LoadGenerator generator = run(requests, inFlight, nanos);
    double seconds = (System.nanoTime() - begin) / 1e9;
    settle(nanos);
    if (generator.failed() > 0) {
      throw new TurnFailed(failures(generator));
    }
    return SuiteResult.Turn.of(
        generator.latencyMicros(), operationsPerRequest, seconds, ProcessUsage.since(before, pids));
  }

  /**
   * Measures consecutive intervals, and prints a line for each.
   *
   * @param insertRate rows a second that are added to the table meanwhile; null for none
   */
  List<SuiteResult> series(
      SuiteShape shape, int intervals, long nanos, @Nullable Integer insertRate, PrintWriter out) {
    LoadGenerator writer = new LoadGenerator();
    if (insertRate != null) {
      startInserts(shape.table, insertRate, writer);
    }
    LoadGenerator generator = new LoadGenerator();
    IntervalSeries series = new IntervalSeries(generator, pids, out);
    long begin = System.nanoTime();
    start(requests(shape), inFlight(shape), generator);
    for (int i = 1; i <= intervals; i++) {
      Pause.untilNanos(begin + i * nanos);
      if (i == intervals) {
        generator.stop();
        writer.stop();
        generator.awaitEnd();
      }
      series.next();
    }
    writer.awaitEnd();
    if (insertRate != null) {
      double seconds = (System.nanoTime() - begin) / 1e9;
      out.println(Amounts.count(Math.round(writer.completed() / seconds)) + " inserts a second");
    }
    return series.intervals().stream()
        .map(interval ->
            writer.failed() > 0
                ? SuiteResult.failed("inserts: " + failures(writer))
                : result(shape, interval, generator))
        .toList();
  }

  private SuiteResult result(SuiteShape shape, Interval interval, LoadGenerator generator) {
    if (interval.errors() > 0) {
      return SuiteResult.failed(failures(generator));
    }
    long operations = operationsPerRequest(shape);
    return SuiteResult.of(
        SuiteResult.Turn.of(
            interval.latencyMicros(), operations, interval.seconds(), interval.servers()));
  }

  private void startInserts(SuiteTable table, int rate, LoadGenerator writer) {
    forget(table);
    long first = table.loads(plan.rows());
    LoadGenerator.Source rows = (number, random) -> table.load(client, first + number, random);
    writer.start(rate, PACED_IN_FLIGHT, Long.MAX_VALUE, seeds.nextLong(), rows);
  }

  private long operationsPerRequest(SuiteShape shape) {
    return shape.isScan() ? plan.rows() : 1;
  }

  /** Sends requests for this time, but at least one, and waits for their answers. */
  private LoadGenerator run(LoadGenerator.Source requests, int inFlight, long nanos) {
    LoadGenerator generator = new LoadGenerator();
    long end = System.nanoTime() + nanos;
    start(requests, inFlight, generator);
    while (!generator.endsBy(end) && generator.completed() + generator.failed() == 0) {
      end = System.nanoTime() + POLL_NANOS;
    }
    generator.stop();
    generator.awaitEnd();
    return generator;
  }

  private LoadGenerator.Source requests(SuiteShape shape) {
    if (shape == SuiteShape.YCSB_D || shape == SuiteShape.YCSB_E) {
      forget(shape.table); // or the inserts of the next run would be overwrites
    }
    return shape.requests(client, plan.rows(), ycsb);
  }

  private int inFlight(SuiteShape shape) {
    return plan.inFlight() == null ? shape.inFlight : plan.inFlight();
  }

  private void start(LoadGenerator.Source requests, int inFlight, LoadGenerator generator) {
    generator.start(plan.rate(), inFlight, Long.MAX_VALUE, seeds.nextLong(), requests);
  }

  /**
   * Waits until the processes are idle, but at most this long. Otherwise a flush or a compaction
   * would be missing from this server's CPU time, and would slow the other server down.
   */
  private void settle(long limitNanos) {
    ProcessUsage.awaitIdle(pids, QUIET_SHARE, QUIET_NANOS, limitNanos);
  }

  private static String failures(LoadGenerator generator) {
    Throwable last = generator.lastFailure();
    return generator.errors() + (last == null ? "" : ", the last: " + last.getMessage());
  }

  @Override
  public void close() {
    client.close();
  }
}
