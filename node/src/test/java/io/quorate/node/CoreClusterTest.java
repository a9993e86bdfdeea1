package io.quorate.node;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.core.NodeCore;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** If this breaks, the core is no complete leaderless store without its features. */
class CoreClusterTest {
  private static final int ROWS = 20;
  private static final String NO_HINTS = "max_hint_window_ms: 0\n";

  private final SimulatedWorld world = new SimulatedWorld(1);
  private SimulatedNode a;
  private SimulatedNode b;
  private SimulatedNode c;

  /** Starts A and B, with a table that has three replicas. */
  private void startTwo(String settings) {
    a = new SimulatedNode(world, "10.0.0.1", settings, 2);
    b = new SimulatedNode(world, "10.0.0.2", settings, 2);
    c = new SimulatedNode(world, "10.0.0.3", settings, 2);
    a.start();
    b.start();
    run(
        a,
        ONE,
        "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
    run(a, ONE, "CREATE TABLE k.t (k int PRIMARY KEY, v int)");
  }

  private void startThree(String settings) {
    startTwo(settings);
    c.start();
    await(() -> !a.running().core().metadata().isChanging());
  }

  private Response run(SimulatedNode via, ConsistencyLevel level, String statement) {
    Response response = via.ask(new Request.Query(statement, QueryParameters.of(level)));
    assertThat(response).as(statement).isNotInstanceOf(Response.Failure.class);
    return response;
  }

  private void write() {
    for (int key = 0; key < ROWS; key++) {
      run(a, QUORUM, "INSERT INTO k.t (k, v) VALUES (" + key + ", 1)");
    }
  }

  private int rows(SimulatedNode via, ConsistencyLevel level) {
    int found = 0;
    for (int key = 0; key < ROWS; key++) {
      found += ((Response.Rows) run(via, level, "SELECT v FROM k.t WHERE k = " + key)).rowCount();
    }
    return found;
  }

  private void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, TimeUnit.MINUTES.toNanos(10))).isTrue();
  }

  private void writeWithoutC() {
    cutOffC();
    write();
    assertThat(rows(c, ONE)).isZero();
    world.links().heal();
    await(() -> Stream.of(a, b).allMatch(this::seesC));
  }

  private void cutOffC() {
    world.links().partition(List.of("10.0.0.1", "10.0.0.2"), List.of("10.0.0.3"));
    world.runFor(TimeUnit.SECONDS.toNanos(20)); // until C counts as down
  }

  private int ownRowsOfC() {
    cutOffC();
    return rows(c, ONE);
  }

  private boolean seesC(SimulatedNode node) {
    NodeCore one = node.running().core();
    NodeCore other = c.running().core();
    return one.isAlive(other.hostId()) && other.isAlive(one.hostId());
  }

  @Test
  void aQuorumReadsWhatAnotherQuorumHasWritten() {
    startThree(NO_HINTS);
    writeWithoutC();
    a.crash();

    assertThat(rows(c, QUORUM)).isEqualTo(ROWS);
  }

  @Test
  void hintsBringTheMissedWrites() {
    startThree("");
    writeWithoutC();
    await(() -> a.running().parts().data().hints().stats().delivered() >= ROWS);

    assertThat(ownRowsOfC()).isEqualTo(ROWS);
  }

  @Test
  void aReadRepairsAStaleReplica() {
    startThree(NO_HINTS);
    writeWithoutC();

    assertThat(rows(c, ALL)).isEqualTo(ROWS);
    assertThat(c.running().coordinator().readRepairs()).isEqualTo(ROWS);
    assertThat(ownRowsOfC()).isEqualTo(ROWS);
  }

  @Test
  void aRepairRoundBringsTheWritesThatNoHintHas() {
    startThree(NO_HINTS + "repair_interval: 1m\n");
    writeWithoutC();
    long compared = a.running().core().metadata().repairRounds().compared();
    await(() -> a.running().core().metadata().repairRounds().compared() >= compared + 2);

    assertThat(ownRowsOfC()).isEqualTo(ROWS);
  }

  @Test
  void aNodeThatJoinsFetchesItsRows() {
    startTwo(NO_HINTS);
    write();
    c.start();

    assertThat(ownRowsOfC()).isEqualTo(ROWS);
  }
}
