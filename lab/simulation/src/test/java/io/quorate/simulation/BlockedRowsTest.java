package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.functions.TimeUuids;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.paxos.lock.Step;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import io.quorate.simulation.RaceCluster.Gate;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A transaction has committed {@code n = 1} in one row, and cannot resolve its intents. If this
 * breaks, a read misses that value, or the row delays requests that do not need it.
 */
@Tag("soak")
class BlockedRowsTest {
  private final RaceCluster race = new RaceCluster(cluster -> {});
  private final RaceCluster.Row blocked = race.a;

  private void execute(String cql) {
    race.execute(race.coordinator, cql);
    race.run(500);
  }

  private Response send(String cql) {
    return race.send(race.coordinator, cql, QUORUM).get();
  }

  private void block() {
    race.hold(message -> message.is(Step.Resolve.class));
    Response answer = send(race.incrementBoth());
    assertThat(answer).isNotInstanceOf(Response.Failure.class);
    race.hold(message -> message.isPaxos(blocked) || message.isPaxos(race.b)); // no recovery
  }

  @Test
  void onlyTheReadsThatMaySeeTheRowWait() {
    execute("CREATE INDEX ON ks.a (n)");
    execute(
        "CREATE MATERIALIZED VIEW ks.v AS SELECT k, c, n FROM ks.a"
            + " WHERE n IS NOT NULL AND k IS NOT NULL AND c IS NOT NULL PRIMARY KEY (n, k, c)");
    execute(blocked.next().set("n = 7"));
    race.run(3_000);
    block();

    for (String other :
        List.of(
            blocked.next().select(),
            "SELECT n FROM ks.a WHERE n = 7",
            "SELECT n FROM ks.v WHERE n = 7",
            "SELECT n FROM ks.a WHERE c = 1 ALLOW FILTERING")) {
      assertThat(send(other)).as(other).isNotInstanceOf(Response.Failure.class);
    }
    for (String same :
        List.of(
            blocked.select(),
            "SELECT n FROM ks.a WHERE n = 0",
            "SELECT n FROM ks.a WHERE n = 1",
            "SELECT n FROM ks.v WHERE n = 0",
            "SELECT n FROM ks.v WHERE n = 1",
            "SELECT n FROM ks.a")) {
      assertThat(send(same)).as(same).isInstanceOf(Response.Failure.class);
    }
  }

  /** A repetition must not hear "not applied", because its first try may have been. */
  @Test
  void onlyATransactionWithoutARequestIdIsRefusedAsNotApplied() {
    race.hold(message -> message.is(Step.Lock.class));
    UUID id = TimeUuids.at(race.cluster.clock(race.coordinator).wallMicros(), 1);

    assertThat(((Response.Failure) send(race.incrementBoth())).code())
        .isEqualTo(ErrorCode.OVERLOADED);
    assertThat(((Response.Failure) race.repeat(race.incrementBoth(), id)).code())
        .isEqualTo(ErrorCode.WRITE_TIMEOUT);
  }

  @Test
  void anUpdateThatTimesOutDuringThePrepareIsNotProposed() {
    race.restart(blocked.proposer()); // it loses its ballot
    Gate prepares = race.hold(RaceCluster.Message::isPrepare);
    Response answer =
        race.send(blocked.proposer(), blocked.set("n = 5") + " IF n = 0", QUORUM).get();
    race.run(20);
    prepares.open();

    assertThat(answer).isInstanceOf(Response.Failure.class);
    assertThat(RaceCluster.lines(race.send(race.coordinator, blocked.select(), SERIAL).get()))
        .containsExactly("0");
  }

  /** The nodes seem healthy all the time, so the timeouts of rounds have grown to half a minute. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rowsAreFreeSoonAfterTheirReplicasAnswerAgain(boolean isTransaction) {
    String cql = isTransaction ? race.incrementBoth() : blocked.set("n = 3") + " IF n != -1";
    Gate outage = race.hold(message -> message.isPaxos(blocked));
    for (int second = 0; second < 37; second++) {
      race.begin(cql);
      race.run(970);
    }
    outage.lose();
    race.run(2_000);

    assertThat(send(cql)).isNotInstanceOf(Response.Failure.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {41, 58, 78})
  void aTransactionGoesOnSoonAfterItsProposersAnswerAgain(int seconds) {
    RaceCluster patient = new RaceCluster(cluster -> cluster.settings().timeFactor = 120);
    Gate outage = patient.hold(message -> message.step() != null);
    var answer = patient.begin(patient.incrementBoth());
    patient.run(1_000 * seconds);
    outage.lose();
    long healedNanos = patient.world.nowNanos();

    assertThat(answer.get()).isNotInstanceOf(Response.Failure.class);
    assertThat(patient.world.nowNanos() - healedNanos).isLessThan(2_000_000_000L);
  }

  /** As in seed 91000 of TRANSACTIONS. The lock would stay until the end of its lease. */
  @Test
  void aLockWhoseReleaseHasOvertakenItIsReleasedAgain() {
    Gate late = race.hold(message -> message.is(Step.Lock.class));
    assertThat(send(race.incrementBoth())).isInstanceOf(Response.Failure.class);
    race.run(30);
    late.open();
    long beganNanos = race.world.nowNanos();

    assertThat(send(race.incrementBoth())).isNotInstanceOf(Response.Failure.class);
    assertThat(race.world.nowNanos() - beganNanos).isLessThan(100_000_000);
  }

  /** As in seed 8720004 of SWARM. The first proposer still knows only the proposal with intents. */
  @Test
  void aReadDoesNotWaitForIntentsThatAnotherProposerHasResolved() {
    Gate resolutions = race.hold(message -> message.is(Step.Resolve.class));
    assertThat(send(race.incrementBoth())).isNotInstanceOf(Response.Failure.class);
    SimulatedHost first = blocked.proposer();
    Gate stepsOfFirst =
        race.hold(message ->
            message.step() != null && (message.isTo(first) || message.sender() == first));
    resolutions.lose();
    race.run(30_000);
    stepsOfFirst.lose();
    long beganNanos = race.world.nowNanos();

    assertThat(RaceCluster.lines(race.send(race.coordinator, blocked.select(), SERIAL).get()))
        .containsExactly("1");
    assertThat(race.world.nowNanos() - beganNanos).isLessThan(100_000_000);
  }
}
