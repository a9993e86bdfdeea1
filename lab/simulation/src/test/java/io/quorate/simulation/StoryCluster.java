package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.admin.AdminFeature;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.NodeParts;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.table.StorageTask;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A cluster without hints, for stories that are told in CQL. */
final class StoryCluster {
  final SimulatedWorld world = new SimulatedWorld(1);
  final SimulatedCluster cluster;
  final CqlClient client;

  final SimulatedHost first;
  final SimulatedHost last;

  StoryCluster(int nodes, Consumer<SimulatedCluster> settings) {
    cluster = new SimulatedCluster(world, nodes);
    client = new CqlClient(cluster);
    first = cluster.hosts().getFirst();
    last = cluster.hosts().getLast();
    cluster.settings().hintWindowMillis = 0;
    settings.accept(cluster);
    cluster.startAll();
  }

  /** Creates the table {@code k.t (k, v)}. */
  StoryCluster withTable(int replicas, String options) {
    run("CREATE KEYSPACE k" + replication(replicas));
    run("CREATE TABLE k.t (k int PRIMARY KEY, v int) " + options);
    runFor(1);
    return this;
  }

  static String replication(int factor) {
    return " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': " + factor + "}";
  }

  Response ask(SimulatedHost via, QueryParameters parameters, String cql) {
    List<Response> answers = new ArrayList<>();
    client.send(via, cql, parameters, answers::add);
    await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  /** Runs a statement that must succeed. */
  Response run(SimulatedHost via, ConsistencyLevel level, String cql) {
    Response response = ask(via, QueryParameters.of(level), cql);
    assertThat(response).as(cql).isNotInstanceOf(Response.Failure.class);
    return response;
  }

  Response run(String cql) {
    return run(first, ConsistencyLevel.QUORUM, cql);
  }

  /** Runs a statement that must fail. */
  Response.Failure failure(ConsistencyLevel level, String cql) {
    Response response = ask(first, QueryParameters.of(level), cql);
    assertThat(response).as(cql).isInstanceOf(Response.Failure.class);
    return (Response.Failure) response;
  }

  /** Returns the number of rows that have a value, at the level ALL. */
  int values() {
    String select = "SELECT k FROM k.t WHERE v >= 0 ALLOW FILTERING";
    return ((Response.Rows) run(first, ConsistencyLevel.ALL, select)).rowCount();
  }

  void runFor(int seconds) {
    world.runFor(TimeUnit.SECONDS.toNanos(seconds));
  }

  void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, TimeUnit.MINUTES.toNanos(5))).isTrue();
  }

  void start(SimulatedHost host) {
    cluster.start(host);
    await(() -> cluster.serves(host));
  }

  /** Starts a node that is expected to stop, and returns the reason. */
  String refusalOf(SimulatedHost host) {
    cluster.mayFail(host);
    cluster.start(host);
    await(() -> cluster.failure(host) != null);
    await(() -> !host.isUp());
    return cluster.failure(host);
  }

  /** Writes the rows from one key up to another one. */
  void insert(SimulatedHost via, ConsistencyLevel level, int first, int end) {
    for (int k = first; k < end; k++) {
      run(via, level, "INSERT INTO k.t (k, v) VALUES (" + k + ", 1)");
    }
  }

  /** Returns the problems of a node. */
  List<String> problems(SimulatedHost host) {
    NodeParts parts = Objects.requireNonNull(cluster.process(host)).parts();
    return AdminFeature.problemsOf(parts);
  }

  SimulatedFileSystem copyOf(SimulatedHost host) {
    SimulatedFileSystem copy = new SimulatedFileSystem(world.random(), "copy");
    copy.copy(host.disk());
    return copy;
  }

  /** Creates an empty file in the data directory, as an operator does. */
  static void touch(SimulatedHost host, String name) {
    assertThatNoException()
        .isThrownBy(() -> {
          host.disk().createDirectories(Path.of("/data"));
          host.disk().replace(Path.of("/data", name), new byte[0]);
        });
  }

  /** Does what {@code nodetool acceptloss} does for a keyspace. */
  void acceptLoss(SimulatedHost host, String keyspace) {
    for (TableMetadata table : cluster.metadata(host).keyspace(keyspace).tables().values()) {
      AtomicBoolean isOver = new AtomicBoolean();
      StorageTask task =
          cluster.node(host).parts().repair().damage().acceptLoss(table, () -> isOver.set(true));
      await(isOver::get);
      assertThat(task.state()).as(task.outcome()).isEqualTo(StorageTask.State.DONE);
    }
  }

  /** Flushes and compacts the table. */
  void compact(SimulatedHost host) {
    StorageEngine engine = cluster.node(host).engine();
    UUID table = cluster.metadata(host).table("k", "t").id();
    List<String> done = new ArrayList<>();
    engine.flushAll(Callback.of(_ -> done.add("flush"), e -> fail(e)));
    await(() -> done.size() == 1);
    engine.maintenance().compact(table, Callback.of(_ -> done.add("compaction"), e -> fail(e)));
    await(() -> done.size() == 2);
  }
}
