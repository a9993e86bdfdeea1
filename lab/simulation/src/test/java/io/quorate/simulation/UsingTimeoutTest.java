package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a statement that waits for replicas ignores {@code USING TIMEOUT}. */
class UsingTimeoutTest {
  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final CqlClient client = new CqlClient(cluster);

  @BeforeEach
  void start() {
    cluster.startAll();
    run(
        "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
    run("CREATE TABLE k.t (k int PRIMARY KEY, v int, l list<int>)");
    run("CREATE TABLE k.c (k int PRIMARY KEY, n counter)");
    run("CREATE INDEX ON k.t (v)");
    runFor(1_000);
  }

  private void runFor(long millis) {
    world.runFor(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private SimulatedHost host(int index) {
    return cluster.hosts().get(index);
  }

  private Response ask(int node, String cql, ConsistencyLevel level) {
    List<Response> answers = new ArrayList<>();
    client.send(host(node), cql, QueryParameters.of(level), answers::add);
    world.runUntil(() -> !answers.isEmpty(), TimeUnit.SECONDS.toNanos(10));
    return answers.getFirst();
  }

  private void run(String cql) {
    assertThat(ask(0, cql, ConsistencyLevel.QUORUM)).isNotInstanceOf(Response.Failure.class);
  }

  private void pauseOthers(long millis) {
    host(1).pause(TimeUnit.MILLISECONDS.toNanos(millis));
    host(2).pause(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  @Test
  @Tag("ci")
  void eachKindOfStatementEndsAtItsTimeout() {
    for (String form :
        List.of(
            "SELECT * FROM k.t WHERE k = 1 %s",
            "SELECT * FROM k.t %s",
            "SELECT * FROM k.t WHERE v = 1 %s",
            "INSERT INTO k.t (k, v) VALUES (1, 1) %s",
            "INSERT INTO k.t JSON '{\"k\": 1}' %s",
            "INSERT INTO k.t (k, v) VALUES (1, 1) IF NOT EXISTS %s",
            "UPDATE k.t %s SET l = l - [1] WHERE k = 1",
            "UPDATE k.c %s SET n = n + 1 WHERE k = 1",
            "DELETE FROM k.t %s WHERE k = 1",
            "BEGIN BATCH %s DELETE FROM k.t WHERE k IN (1, 2) APPLY BATCH",
            "BEGIN BATCH USING TIMEOUT 1s DELETE FROM k.t %s WHERE k = 1 APPLY BATCH",
            "TRUNCATE k.t %s")) {
      String cql = form.formatted("USING TIMEOUT 100ms");
      pauseOthers(600);
      long begunNanos = world.nowNanos();
      assertThat(ask(0, cql, ConsistencyLevel.QUORUM)).as(cql).isInstanceOf(Response.Failure.class);
      assertThat(TimeUnit.NANOSECONDS.toMillis(world.nowNanos() - begunNanos))
          .as(cql)
          .isBetween(
              80L, 200L); // a proposer, or the leader of a counter, gives up a little earlier
      runFor(2_000);
    }
  }

  @Test
  void aWriteWaitsLongerThanUsualIfItAsksFor() {
    pauseOthers(2_500);
    run("DELETE FROM k.t USING TIMEOUT 4s WHERE k = 1");
  }

  @Test
  void aScanDoesNotWaitForOthersBeyondItsTimeout() {
    pauseOthers(1_500);
    for (int i = 0; i < 40; i++) {
      client.send(
          host(0), "SELECT * FROM k.t", QueryParameters.of(ConsistencyLevel.QUORUM), answer -> {});
    }
    runFor(10);
    long begunNanos = world.nowNanos();
    ask(0, "SELECT * FROM k.t USING TIMEOUT 100ms", ConsistencyLevel.QUORUM);
    assertThat(TimeUnit.NANOSECONDS.toMillis(world.nowNanos() - begunNanos)).isLessThan(200);
  }
}
