package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.cql.functions.TimeUuids;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedPipe;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.paxos.feature.PaxosFeature;
import io.quorate.paxos.lock.HeldIntent;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A cluster of data centres with three nodes each, for tests that count round trips, bytes and
 * failures. The keyspace {@code ks} has three replicas in each data centre. At first the data
 * centres are near each other, and writes have the default time limit of 2 s.
 */
final class RegionsCluster {
  static final int NODES_EACH = 3;
  static final long ROUND_TRIP_MILLIS = 200;

  final SimulatedWorld world;
  final SimulatedCluster cluster;
  private final CqlClient client;

  /** If positive, statements have a request id, and are retried for this long, as by the driver. */
  int retryMillis;

  private int requestIds;

  /** The answer to a statement, and the time that it has taken. */
  record Result(String cql, Response response, long millis) {
    boolean isFailure() {
      return response instanceof Response.Failure;
    }

    /** Returns the number of round trips between the data centres. */
    long roundTrips() {
      assertThat(isFailure()).as("%s: %s", cql, response).isFalse();
      return millis / ROUND_TRIP_MILLIS;
    }
  }

  RegionsCluster(long seed, int datacenters) {
    this(seed, datacenters, cluster -> {});
  }

  /**
   * @param prepare changes the cluster before its nodes start
   */
  RegionsCluster(long seed, int datacenters, Consumer<SimulatedCluster> prepare) {
    world = new SimulatedWorld(seed);
    cluster = new SimulatedCluster(world, datacenters * NODES_EACH);
    client = new CqlClient(cluster);
    for (int i = 0; i < cluster.hosts().size(); i++) {
      cluster.setDatacenter(cluster.hosts().get(i), name(i / NODES_EACH));
    }
    cluster.settings().timeFactor = 2;
    prepare.accept(cluster);
    cluster.startAll();
    change(
        IntStream.range(0, datacenters)
            .mapToObj(each -> "'" + name(each) + "': " + NODES_EACH)
            .collect(
                Collectors.joining(
                    ", ",
                    "CREATE KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy', ",
                    "}")));
    change("CREATE TABLE ks.t (k int PRIMARY KEY, v int, b text)");
  }

  /** Returns the name of a data centre. They are counted from 0. */
  static String name(int datacenter) {
    return "dc" + (datacenter + 1);
  }

  SimulatedHost host(int datacenter, int node) {
    return cluster.hosts().get(datacenter * NODES_EACH + node % NODES_EACH);
  }

  /** Puts the data centres at {@link #ROUND_TRIP_MILLIS}, and lets the nodes measure that. */
  RegionsCluster apart() {
    pipes().forEach(pipe -> pipe.setDelay(TimeUnit.MILLISECONDS.toNanos(ROUND_TRIP_MILLIS / 2)));
    runSeconds(4);
    return this;
  }

  List<SimulatedPipe> pipes() {
    return world.links().pipes();
  }

  /** The size of all messages that have entered a link between data centres. */
  long crossedBytes() {
    return pipes().stream().mapToLong(SimulatedPipe::sentBytes).sum();
  }

  void runSeconds(int seconds) {
    world.runFor(TimeUnit.SECONDS.toNanos(seconds));
  }

  /** Changes the schema, and waits until all nodes have the change. */
  void change(String cql) {
    Result result = execute(host(0, 0), cql, ConsistencyLevel.QUORUM);
    assertThat(result.isFailure()).as("%s", result).isFalse();
    assertThat(world.runUntil(cluster::hasOneEpoch, TimeUnit.MINUTES.toNanos(1))).isTrue();
  }

  /** Runs the simulation until a statement has an answer. Its serial level is SERIAL. */
  Result execute(SimulatedHost host, String cql, ConsistencyLevel level) {
    List<Result> results = new ArrayList<>();
    send(host, cql, level, ConsistencyLevel.SERIAL, results::add);
    world.runUntil(() -> !results.isEmpty(), TimeUnit.HOURS.toNanos(1));
    return results.getFirst();
  }

  void send(
      SimulatedHost host,
      String cql,
      ConsistencyLevel level,
      ConsistencyLevel serial,
      Consumer<Result> then) {
    UUID id = retryMillis > 0 ? TimeUuids.at(cluster.clock(host).wallMicros(), ++requestIds) : null;
    send(host, cql, TransactionClients.parameters(level, serial, id), world.nowNanos(), then);
  }

  private void send(
      SimulatedHost host,
      String cql,
      QueryParameters parameters,
      long beganNanos,
      Consumer<Result> then) {
    client.send(
        host,
        cql,
        parameters,
        response -> {
          long millis = TimeUnit.NANOSECONDS.toMillis(world.nowNanos() - beganNanos);
          if (response instanceof Response.Failure && millis < retryMillis) {
            world.after(
                TimeUnit.MILLISECONDS.toNanos(50),
                () -> send(host, cql, parameters, beganNanos, then));
          } else {
            then.accept(new Result(cql, response, millis));
          }
        });
  }

  /** A client that sends one statement after the other, until it is stopped. */
  final class Client {
    final List<Result> results = new ArrayList<>();
    private final SimulatedHost host;
    private final ConsistencyLevel level;
    private final ConsistencyLevel serial;
    private final long pauseNanos;
    private final IntFunction<String> statement;
    private int sent;
    private boolean isStopped;

    /**
     * @param statement gets the number of earlier statements
     */
    Client(
        SimulatedHost host,
        ConsistencyLevel level,
        ConsistencyLevel serial,
        int pauseMillis,
        IntFunction<String> statement) {
      this.host = host;
      this.level = level;
      this.serial = serial;
      this.pauseNanos = TimeUnit.MILLISECONDS.toNanos(pauseMillis);
      this.statement = statement;
      next();
    }

    private void next() {
      if (!isStopped) {
        send(
            host,
            statement.apply(sent++),
            level,
            serial,
            result -> {
              results.add(result);
              world.after(pauseNanos, this::next);
            });
      }
    }

    void stop() {
      isStopped = true;
    }

    List<Result> failures() {
      return results.stream().filter(Result::isFailure).toList();
    }
  }

  /** Returns a transaction that adds 1 to two rows, which must exist. */
  static String transfer(int one, int other) {
    return ("BEGIN TRANSACTION UPDATE ks.t SET v = v + 1 WHERE k = %d;"
            + " UPDATE ks.t SET v = v + 1 WHERE k = %d; COMMIT TRANSACTION")
        .formatted(one, other);
  }

  /** Returns a transaction that only reads two rows. */
  static String audit(int one, int other) {
    return ("BEGIN TRANSACTION LET a = (SELECT v FROM ks.t WHERE k = %d);"
            + " LET b = (SELECT v FROM ks.t WHERE k = %d); SELECT a.v, b.v; COMMIT TRANSACTION")
        .formatted(one, other);
  }

  /** Returns the number of intents and commit records at the nodes that serve. */
  int intents() {
    int count = 0;
    for (SimulatedHost host : cluster.serving()) {
      RecordingCallback<List<HeldIntent>, ReplicaRefusal> answer = new RecordingCallback<>();
      cluster
          .shard(host, 0)
          .execute(() -> PaxosFeature.of(cluster.node(host).parts()).serial().intents(answer));
      world.runUntil(() -> !answer.isOpen(), TimeUnit.MINUTES.toNanos(1));
      count += answer.value().size();
    }
    return count;
  }

  /** Writes the rows from 0 up to a key, with {@code v = 0}. */
  void fill(int keys) {
    for (int key = 0; key < keys; key++) {
      String cql = "INSERT INTO ks.t (k, v) VALUES (" + key + ", 0)";
      assertThat(execute(host(0, key), cql, ConsistencyLevel.ALL).isFailure()).isFalse();
    }
  }
}
