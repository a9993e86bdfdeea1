package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.node.repair.RoundMember;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, clocks that were all ahead for a moment do harm long after their correction. */
class ClockLeapTest {
  private static final long YEAR_SECONDS = TimeUnit.DAYS.toSeconds(365);

  private final LostMessages messages = new LostMessages();
  private final StoryCluster nodes =
      new StoryCluster(
              3,
              cluster -> {
                cluster.settings().repairIntervalMillis = 6_000;
                cluster.filterMessaging(messages::filter);
              })
          .withTable(3, "");

  private void leap(long seconds) {
    nodes.cluster.hosts().forEach(host -> host.jumpClock(TimeUnit.SECONDS.toMicros(seconds)));
    nodes.runFor(2);
  }

  private RepairRounds rounds() {
    return nodes.cluster.metadata(nodes.first).repairRounds();
  }

  private void runRounds(int count) {
    long wanted = rounds().compared() + count;
    nodes.await(() -> rounds().compared() >= wanted);
  }

  /** The further rows end the segment of the commit log that would keep the tombstone. */
  private void compact(SimulatedHost host) {
    for (int key = 100; key < 300; key++) {
      nodes.run(host, ConsistencyLevel.ONE, "INSERT INTO k.t (k, v) VALUES (" + key + ", -1)");
    }
    nodes.compact(host);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "3, false", "3, true"})
  @Tag("ci")
  void aLaterDeletionReachesAnAbsentReplica(int roundsAhead, boolean leavesEarly) {
    nodes.run(nodes.first, ConsistencyLevel.ALL, "INSERT INTO k.t (k, v) VALUES (1, 1)");
    runRounds(1);
    leap(YEAR_SECONDS);
    runRounds(roundsAhead);
    if (leavesEarly) {
      nodes.last.kill();
      runRounds(1);
    }
    leap(-YEAR_SECONDS);
    if (!leavesEarly) {
      runRounds(1);
      nodes.last.kill();
    }
    nodes.runFor(15);
    nodes.run("DELETE FROM k.t WHERE k = 1");
    runRounds(2);
    nodes.cluster.serving().forEach(this::compact);
    nodes.start(nodes.last);
    runRounds(2);

    assertThat(nodes.values()).isZero();
    long now = nodes.cluster.wallSeconds(nodes.first);
    assertThat(rounds().horizonSeconds()).isBetween(now - 60, now);
  }

  @Test
  @Tag("ci")
  void withoutAMajorityNothingIsPurgedEvenWhenTheTimeHasCaughtUp() {
    nodes.run(nodes.first, ConsistencyLevel.ALL, "INSERT INTO k.t (k, v) VALUES (1, 1)");
    leap(150);
    runRounds(3);
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.RAFT));
    leap(-150);
    nodes.last.kill();
    nodes.runFor(15);
    nodes.run("DELETE FROM k.t WHERE k = 1");
    nodes.runFor(150);
    nodes.cluster.serving().forEach(this::compact);
    RoundMember member = nodes.cluster.node(nodes.first).parts().repair().rounds();
    assertThat(member.horizonProblem()).contains("purges no tombstones");

    messages.lose((_, _, _) -> false);
    nodes.start(nodes.last);
    runRounds(3);
    nodes.cluster.serving().forEach(this::compact);

    assertThat(nodes.values()).isZero();
    assertThat(member.horizonProblem()).isNull();
  }

  @Test
  @Tag("ci")
  void oneSlowClockLowersNoHorizon() {
    runRounds(3);
    long horizon = rounds().horizonSeconds();
    nodes.last.kill();
    nodes.last.jumpClock(-TimeUnit.SECONDS.toMicros(YEAR_SECONDS));
    nodes.cluster.start(nodes.last);

    assertThat(
            nodes.world.runUntil(
                () -> rounds().horizonSeconds() < horizon, TimeUnit.SECONDS.toNanos(30)))
        .isFalse();
  }

  @Test
  void theFunctionNowReturnsWithTheClocks() {
    nodes.run("CREATE TABLE k.events (k int, at timeuuid, PRIMARY KEY (k, at))");
    for (int direction : List.of(1, -1)) {
      leap(direction * YEAR_SECONDS);
      nodes.run("INSERT INTO k.events (k, at) VALUES (1, now())");
    }

    long soon = 1_000 * (nodes.cluster.wallSeconds(nodes.first) + 5);
    Response past =
        nodes.run("SELECT k FROM k.events WHERE k = 1 AND at < maxTimeuuid(" + soon + ")");
    assertThat(((Response.Rows) past).rowCount()).isOne();
  }

  @Test
  void aColumnThatWouldHideItsWritesIsNotAddedAgain() {
    leap(YEAR_SECONDS);
    nodes.run("ALTER TABLE k.t DROP v");
    leap(-YEAR_SECONDS);

    assertThat(nodes.failure(ConsistencyLevel.ONE, "ALTER TABLE k.t ADD v int").message())
        .contains("in the future");
  }

  @Test
  @Tag("ci")
  void theReplacementOfANodeThatStartedInTheFutureCanForwardIncrements() {
    nodes.run("CREATE KEYSPACE two" + StoryCluster.replication(2));
    nodes.run("CREATE TABLE two.c (k int PRIMARY KEY, n counter)");
    for (int direction : List.of(1, -1)) {
      leap(direction * YEAR_SECONDS);
      nodes.last.kill();
      nodes.runFor(15);
      if (direction < 0) {
        nodes.cluster.replaceDisk(nodes.last);
      }
      nodes.start(nodes.last);
      nodes.runFor(2);
      for (int key = 0; key < 20; key++) {
        nodes.run(nodes.last, ConsistencyLevel.ALL, "UPDATE two.c SET n = n + 1 WHERE k = " + key);
      }
    }
  }

  /** The sweep raises the floor of the ballots while the clocks are ahead. */
  @Test
  @Tag("soak")
  void conditionalUpdatesWorkAboveAFloorInTheFuture() {
    nodes.run("INSERT INTO k.t (k, v) VALUES (1, 1) IF NOT EXISTS");
    leap(YEAR_SECONDS);
    nodes.runFor(320);
    leap(-YEAR_SECONDS);

    nodes.run("INSERT INTO k.t (k, v) VALUES (2, 1) IF NOT EXISTS");
    nodes.run("DELETE FROM k.t WHERE k = 1 IF v = 1");
    assertThat(nodes.values()).isOne();
    nodes.run("DELETE FROM k.t WHERE k = 2");
    assertThat(nodes.values()).isZero();
  }
}
