package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.Story;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Sends all kinds of statements at all levels through all nodes, to tables with random options. It
 * waits for no answer, so a fault does not thin the requests out. The {@code AvailabilityChecker}
 * judges them; other workloads check the rows.
 */
final class AllStatements implements Actor {
  static final String KEYSPACE = "every";
  private static final int KEYS = 8;
  private static final int COUNTERS = 6;

  /** So many that most serial requests meet no other one. */
  private static final int SERIAL_KEYS = 1_000;

  private static final int LARGE_BYTES = 12 << 10;

  private static final List<String> OPTIONS =
      List.of(
          "default_time_to_live = 3600",
          "gc_grace_seconds = 60",
          "read_repair = 'NONE'",
          "speculative_retry = 'NONE'",
          "memtable_flush_period_in_ms = 5000",
          "compression = {'enabled': false}");
  private static final List<String> STRATEGIES =
      List.of("Unified", "SizeTiered", "Leveled", "TimeWindow");

  /** The levels of both reads and writes. The usual ones are drawn twice as often. */
  private static final List<ConsistencyLevel> LEVELS =
      List.of(
          ConsistencyLevel.ONE,
          ConsistencyLevel.ONE,
          ConsistencyLevel.QUORUM,
          ConsistencyLevel.QUORUM,
          ConsistencyLevel.LOCAL_QUORUM,
          ConsistencyLevel.LOCAL_QUORUM,
          ConsistencyLevel.LOCAL_ONE,
          ConsistencyLevel.TWO,
          ConsistencyLevel.THREE,
          ConsistencyLevel.EACH_QUORUM,
          ConsistencyLevel.ALL);

  // In a statement, each of #k, #n and #s is a random key, and #using has a TTL or a timestamp.
  private static final String INSERT =
      "INSERT INTO every.plain (k, c, v) VALUES (#k, #k, #k) #using";
  private static final String INDEXED =
      "INSERT INTO every.indexed (k, v, e) VALUES (#k, #k, [#k, 1]) #using";
  private static final String INCREMENT = "UPDATE every.counts SET n = n + 1 WHERE k = #n";
  private static final String TRANSACTION =
      "BEGIN TRANSACTION UPDATE every.decided SET v = 1 WHERE k = #s;"
          + " UPDATE every.decided SET v = 2 WHERE k = -1#s; COMMIT TRANSACTION";

  private static final List<String> WRITES =
      List.of(
          INSERT,
          INSERT,
          INDEXED,
          "UPDATE every.plain #using SET l = l + [#k], s = #k WHERE k = #k AND c = #k",
          "DELETE FROM every.plain WHERE k = #k AND c > #k",
          "BEGIN BATCH " + INSERT + "; " + INDEXED + "; APPLY BATCH",
          "BEGIN UNLOGGED BATCH " + INSERT + "; " + INDEXED + "; APPLY BATCH");
  private static final List<String> BY_KEY =
      List.of(
          "SELECT v FROM every.plain WHERE k = #k",
          "SELECT v FROM every.plain WHERE k = #k ORDER BY c DESC LIMIT 1",
          "SELECT v FROM every.plain WHERE k IN (#k, #k) AND c = #k",
          "SELECT n FROM every.counts WHERE k = #n",
          "SELECT v FROM every.decided WHERE k = #s",
          "UPDATE every.plain SET l = l - [#k] WHERE k = #k AND c = #k",
          INCREMENT,
          INCREMENT,
          "BEGIN COUNTER BATCH " + INCREMENT + "; " + INCREMENT + "; APPLY BATCH");
  private static final List<String> SEARCHES =
      List.of(
          "SELECT v FROM every.plain LIMIT 10",
          "SELECT count(*) FROM every.indexed",
          "SELECT k FROM every.indexed WHERE v = #k",
          "SELECT k FROM every.by_value WHERE v = #k",
          "SELECT k FROM every.indexed ORDER BY e ANN OF [#k, 1] LIMIT 2",
          "SELECT * FROM every.indexed CHANGES AFTER null");
  private static final List<String> SERIAL =
      List.of(
          "INSERT INTO every.decided (k, v) VALUES (#s, 1) IF NOT EXISTS USING TTL 9#s0",
          "UPDATE every.decided SET v = 1 WHERE k = #s IF v = null",
          TRANSACTION);
  private static final Pattern PLACEHOLDER = Pattern.compile("#(using|k|n|s)");

  private final SimulatedCluster cluster;
  private final Story story;
  private final CqlClient client;
  private final Randomness random;

  private int otherTables;

  AllStatements(Simulation run) {
    this.cluster = run.cluster;
    this.story = run.story;
    this.client = new CqlClient(cluster);
    this.random = run.stream("statements");
  }

  @Override
  public void create(Simulation run) {
    List<String> definition = definition();
    definition.forEach(run.story::tell);
    run.schema.create(KEYSPACE, definition);
  }

  @Override
  public void begin(Simulation run) {
    run.repeat(70 * run.crowd(), this::send);
    run.repeat(6_000, this::createOtherTable);
    if (run.has(Fault.BACKLOG)) {
      run.repeat(150, this::writeLarge);
    }
  }

  /** Returns the statements that create the tables, and admit one of them to transactions. */
  private List<String> definition() {
    return List.of(
        "CREATE TABLE every.plain (k int, c int, v int, s int STATIC, l list<int>, PRIMARY KEY (k, c))"
            + options(),
        "CREATE TABLE every.indexed (k int PRIMARY KEY, v int, e vector<float, 2>)"
            + options()
            + " AND cdc = true",
        "CREATE INDEX ON every.indexed (v)",
        "CREATE INDEX ON every.indexed (e) USING 'sai'",
        "CREATE MATERIALIZED VIEW every.by_value AS SELECT k, v FROM every.indexed"
            + " WHERE v IS NOT NULL AND k IS NOT NULL PRIMARY KEY (v, k)",
        "CREATE TABLE every.counts (k int PRIMARY KEY, n counter)",
        "CREATE TABLE every.large (k int PRIMARY KEY, v blob)",
        "CREATE TABLE every.decided (k int PRIMARY KEY, v int)" + options(),
        filled(TRANSACTION));
  }

  private String options() {
    return " WITH compaction = {'class': '%sCompactionStrategy'}".formatted(any(STRATEGIES))
        + OPTIONS.stream()
            .filter(_ -> random.nextInt(3) == 0)
            .map(option -> " AND " + option)
            .collect(Collectors.joining());
  }

  /** Sends one statement. */
  private void send() {
    int percentile = random.nextInt(100);
    if (percentile < 35) {
      send(any(WRITES), percentile < 4 ? ConsistencyLevel.ANY : any(LEVELS));
    } else if (percentile < 97) {
      send(any(percentile < 80 ? BY_KEY : percentile < 90 ? SEARCHES : SERIAL), any(LEVELS));
    } else {
      send("SELECT v FROM every.decided WHERE k = #s", serialLevel());
    }
  }

  /** Writes a value that is large enough for a replica with a backlog to slow its writer down. */
  private void writeLarge() {
    send(
        "UPDATE every.large SET v = ? WHERE k = #k",
        any(LEVELS),
        BoundValues.of(List.of(random.secretBytes(LARGE_BYTES))));
  }

  /** Changes the metadata in a way that concerns no request. */
  private void createOtherTable() {
    send(
        "CREATE TABLE IF NOT EXISTS every.other" + otherTables++ + " (k int PRIMARY KEY)",
        ConsistencyLevel.ONE);
  }

  private void send(String template, ConsistencyLevel level) {
    send(template, level, BoundValues.NONE);
  }

  private void send(String template, ConsistencyLevel level, BoundValues values) {
    SimulatedHost host = client.anyWith(KEYSPACE, "decided");
    if (host == null) {
      return;
    }
    String cql = filled(template);

    client.send(
        host,
        cql,
        QueryParameters.of(level, serialLevel(), QueryParameters.NO_NOW, null).withValues(values),
        response -> {
          if (!(response instanceof Response.Failure failure)) {
            story.count("statements");
          } else if (!CqlClient.isExplainedByFaults(failure)) {
            story.violate(
                "a valid statement is refused: %s at %s: %s"
                    .formatted(cql, level, failure.message()));
          }
        });
  }

  private ConsistencyLevel serialLevel() {
    return cluster.world().seed() % 2 == 0
        ? ConsistencyLevel.SERIAL
        : ConsistencyLevel.LOCAL_SERIAL;
  }

  private String filled(String template) {
    return PLACEHOLDER
        .matcher(template)
        .replaceAll(found ->
            switch (found.group(1)) {
              case "k" -> Integer.toString(random.nextInt(KEYS));
              case "n" -> Integer.toString(random.nextInt(COUNTERS));
              case "s" -> Integer.toString(random.nextInt(SERIAL_KEYS));
              default -> using();
            });
  }

  /**
   * The TTLs double every two seconds, so that values outlive all earlier ones during each fault.
   */
  private String using() {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(cluster.world().elapsedNanos());
    return switch (random.nextInt(4)) {
      case 0 -> "USING TTL " + (3_600L << Math.min(16, seconds / 2));
      case 1 -> "USING TIMESTAMP " + (SimulatedWorld.EPOCH_MICROS - TimeUnit.MINUTES.toMicros(5));
      default -> "";
    };
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
