package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.AdminFeature;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.simulation.FlawedMessaging.Flaw;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Outcome;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * If this breaks, an acknowledged write can lose against an older one when the clocks of the nodes
 * differ. Then QUORUM reads return older values, and deleted rows return.
 */
class ClusterClockTest {
  private static final long SECOND_MICROS = 1_000_000;
  private static final int WRITES = 600;

  /**
   * A client writes a register through a different node each time, and reads it after each write.
   */
  private static final class Run {
    final SimulatedWorld world;
    final SimulatedCluster cluster;
    final Registers registers;
    long value;
    int lost;
    int refused;

    Run(long seed, Flaw flaw, long... clockErrorsMicros) {
      world = new SimulatedWorld(seed);
      cluster = new SimulatedCluster(world, clockErrorsMicros.length);
      cluster.filterMessaging(
          (host, messaging) -> new FlawedMessaging(messaging, cluster, host, flaw));
      registers = new Registers(cluster, new History());
      for (int i = 0; i < clockErrorsMicros.length; i++) {
        cluster.hosts().get(i).jumpClock(clockErrorsMicros[i]);
      }
      cluster.startAll();
      registers.create(Math.min(3, clockErrorsMicros.length));
      registers.useNodeTimestamps();
      seconds(3);
    }

    void seconds(int seconds) {
      world.runFor(TimeUnit.SECONDS.toNanos(seconds));
    }

    SimulatedHost host(int index) {
      return cluster.hosts().get(index);
    }

    Outcome write(SimulatedHost host) {
      Outcome[] outcome = new Outcome[1];
      registers.write(
          0, host, 1, ++value, ConsistencyLevel.QUORUM, write -> outcome[0] = write.outcome());
      world.runUntil(() -> outcome[0] != null, TimeUnit.SECONDS.toNanos(5));
      return outcome[0];
    }

    long read(SimulatedHost host) {
      long[] found = {-1};
      registers.read(0, host, 1, ConsistencyLevel.QUORUM, read -> found[0] = read.value());
      world.runUntil(() -> found[0] >= 0, TimeUnit.SECONDS.toNanos(5));
      return found[0];
    }

    Run rewrite(int times) {
      for (int i = 0; i < times; i++) {
        if (write(host(world.random().nextInt(cluster.hosts().size()))) == Outcome.OK) {
          lost += read(host(world.random().nextInt(cluster.hosts().size()))) < value ? 1 : 0;
        } else {
          refused++;
        }
      }
      return this;
    }
  }

  @Test
  @Tag("ci")
  void withClocksSecondsApartReadsSeeTheLatestWrite() {
    Run run = new Run(1, Flaw.NONE, 0, 5 * SECOND_MICROS, 8 * SECOND_MICROS).rewrite(WRITES);
    assertThat(run.lost).isZero();
    assertThat(run.refused).isZero();
  }

  @Test
  void withClocksMillisecondsApartReadsSeeTheLatestWrite() {
    Run run = new Run(2, Flaw.NONE, 0, 1_000, 2_000).rewrite(WRITES);
    assertThat(run.lost).isZero();
  }

  /**
   * In a cluster of this size, a node hears only some of the others. So the nodes have different
   * medians, and some get the fastest clock only through another node.
   */
  @Test
  @Tag("soak")
  void inALargeClusterReadsSeeTheLatestWrite() {
    Run run =
        new Run(8, Flaw.NONE, new SplittableRandom(8).longs(32, 0, 12 * SECOND_MICROS).toArray());

    assertThat(run.rewrite(WRITES).lost).isZero();
    assertThat(run.refused).as("by the nodes that are far ahead").isLessThan(WRITES / 4);
  }

  @Test
  @Tag("soak")
  void inALargeClusterAllNodesFollowAClockThatIsSetForwardWithinOneExchange() {
    Run run = new Run(9, Flaw.NONE, new long[24]);

    for (int node = 0; node < 4; node++) {
      run.host(node).jumpClock((node + 1) * SECOND_MICROS);
      run.world.runFor(TimeUnit.MILLISECONDS.toNanos(205));
      LongSummaryStatistics timestamps =
          run.cluster.hosts().stream()
              .mapToLong(host -> run.cluster.node(host).coordinator().nextTimestampMicros())
              .summaryStatistics();
      assertThat(timestamps.getMax() - timestamps.getMin()).isLessThan(5_000);
    }
  }

  /** The time that a node waits for other clocks had passed before it became a member. */
  @Test
  @Tag("ci")
  void theNodesOfANewClusterServeOnlyWhenTheyHaveHeardAnotherClock() {
    for (long seed = 1; seed <= 3; seed++) {
      SimulatedWorld world = new SimulatedWorld(seed);
      SimulatedCluster cluster = new SimulatedCluster(world, 5);
      Map<String, Long> firstConfirmedSeconds = new TreeMap<>();
      cluster.hosts().forEach(cluster::start);

      world.runUntil(
          () -> {
            for (SimulatedHost host : cluster.serving()) {
              firstConfirmedSeconds.putIfAbsent(
                  host.name(),
                  cluster.node(host).parts().data().replicas().clock().confirmedSeconds());
            }
            return firstConfirmedSeconds.size() == 5;
          },
          TimeUnit.SECONDS.toNanos(30));

      assertThat(firstConfirmedSeconds).as("seed %d", seed).hasSize(5).doesNotContainValue(0L);
    }
  }

  /** Negative control: the same checks fail when the nodes do not exchange their clocks. */
  @Test
  @Tag("ci")
  void withoutTheClockExchangeWritesAreLost() {
    Run seconds = new Run(1, Flaw.KEEPS_ITS_CLOCK, 0, 5 * SECOND_MICROS, 8 * SECOND_MICROS);
    assertThat(seconds.rewrite(WRITES).lost).isGreaterThan(WRITES / 10);
    Run milliseconds = new Run(2, Flaw.KEEPS_ITS_CLOCK, 0, 1_000, 2_000);
    assertThat(milliseconds.rewrite(WRITES).lost).isPositive();
  }

  @Test
  void settingAClockForwardAndBackLosesNoWrite() {
    Run run = new Run(3, Flaw.NONE, 0, 0, 0).rewrite(50);
    run.host(1).jumpClock(4 * SECOND_MICROS);
    run.seconds(1); // after one exchange all nodes follow
    run.rewrite(WRITES / 2);
    run.host(1).jumpClock(-8 * SECOND_MICROS);
    run.rewrite(WRITES / 2);
    assertThat(run.lost).isZero();
    assertThat(run.refused).isZero();
  }

  /** The larger side keeps its lead when its clocks are corrected, so the other one must follow. */
  @ParameterizedTest
  @CsvSource({"7", "30", "59", "62", "300"})
  void theSidesOfAPartitionFindOneClockAgain(int aheadSeconds) {
    Run run = new Run(5, Flaw.NONE, new long[5]);
    List<SimulatedHost> larger = run.cluster.hosts().subList(0, 3);
    run.world
        .links()
        .partition(
            larger.stream().map(SimulatedHost::name).toList(),
            List.of(run.host(3).name(), run.host(4).name()));
    larger.forEach(host -> host.jumpClock(aheadSeconds * SECOND_MICROS));
    run.seconds(1);
    larger.forEach(host -> host.jumpClock(-aheadSeconds * SECOND_MICROS));
    run.seconds(1);
    run.world.links().heal();
    run.seconds(3);

    assertThat(run.rewrite(100).lost).isZero();
    assertThat(run.refused).isZero();
  }

  @ParameterizedTest
  @CsvSource({"7", "30", "59", "62", "300"})
  void aMinorityThatHasHeardOnlyItselfFindsTheClockAgain(int aheadSeconds) {
    Run run = new Run(5, Flaw.NONE, new long[5]);
    List<SimulatedHost> smaller = List.of(run.host(3), run.host(4));
    run.world
        .links()
        .partition(
            List.of(run.host(0).name(), run.host(1).name(), run.host(2).name()),
            smaller.stream().map(SimulatedHost::name).toList());
    smaller.forEach(SimulatedHost::crash);
    smaller.forEach(host -> host.jumpClock(aheadSeconds * SECOND_MICROS));
    smaller.forEach(run.cluster::start);
    run.seconds(5);
    smaller.forEach(host -> host.jumpClock(-aheadSeconds * SECOND_MICROS));
    run.seconds(1);
    smaller.forEach(host -> run.cluster.node(host).coordinator().nextTimestampMicros());
    run.seconds(3);
    run.world.links().heal();
    run.seconds(5);

    assertThat(run.rewrite(100).lost).isZero();
    assertThat(run.refused).isZero();
  }

  /** The nodes that have started ahead remember no earlier time. */
  @ParameterizedTest
  @CsvSource({"3, 2, false", "3, 3, true", "2, 2, true", "4, 4, true"})
  @Tag("ci")
  void nodesThatHaveStartedFarAheadFindOneClockWithTheRest(int nodes, int ahead, boolean restarts) {
    long[] errors = new long[nodes];
    Arrays.fill(errors, 0, ahead, 300 * SECOND_MICROS);
    Run run = new Run(5, Flaw.NONE, errors);
    run.cluster.hosts().subList(0, ahead).forEach(host -> host.jumpClock(-300 * SECOND_MICROS));
    run.seconds(5);
    List<SimulatedHost> restarted = run.cluster.hosts().subList(0, restarts ? nodes / 2 : 0);
    restarted.forEach(SimulatedHost::crash);
    restarted.forEach(run.cluster::start);
    run.seconds(5);

    assertThat(run.rewrite(100).lost).isZero();
    assertThat(run.refused).isZero();
  }

  /** The majority keeps its lead, so that its earlier writes can be overwritten. */
  @Test
  void aNodeThatRestartsFollowsAMajorityThatIsFarAhead() {
    long ahead = 300 * SECOND_MICROS;
    Run run = new Run(5, Flaw.NONE, ahead, ahead, ahead).rewrite(5);
    run.cluster.hosts().forEach(host -> host.jumpClock(-ahead));
    run.seconds(5);
    startNanos(run, run.host(0));

    assertThat(run.write(run.host(0))).isEqualTo(Outcome.OK);
    assertThat(run.read(run.host(1))).isEqualTo(run.value);
  }

  /** The event comes at each stage of a period. A clock that stays ahead limits the fall. */
  @ParameterizedTest
  @CsvSource({"3, none", "3, pause", "3, restart", "3, outage", "20, none"})
  @Tag("soak")
  void theNodesLoseASurplusTogether(int nodes, String event) {
    for (int second = 0; second < (event.equals("none") ? 1 : 18); second++) {
      Run run = new Run(second, Flaw.NONE, new long[nodes]);
      run.seconds(nodes > 16 ? 60 : 0); // until the nodes forget their peers from the start
      run.host(0).jumpClock(SECOND_MICROS);
      run.host(1).jumpClock(4 * SECOND_MICROS);
      run.seconds(1);
      run.host(1).jumpClock(-4 * SECOND_MICROS);
      assertTogether(run, second);
      if (event.equals("pause")) {
        run.host(2).pause(TimeUnit.SECONDS.toNanos(4));
      } else if (!event.equals("none")) {
        run.host(2).crash();
        assertTogether(run, event.equals("outage") ? 12 : 0);
        run.cluster.start(run.host(2));
      }
      assertTogether(run, 30);
      long micros = run.cluster.node(run.host(0)).coordinator().nextTimestampMicros();
      assertThat(micros - run.cluster.clock(run.host(0)).wallMicros()).isBetween(-100L, 3_000L);
    }
  }

  private static void assertTogether(Run run, int seconds) {
    for (int millis = 0; millis < 1_000 * seconds; millis += 7) {
      run.world.runFor(TimeUnit.MILLISECONDS.toNanos(7));
      LongSummaryStatistics timestamps =
          run.cluster.serving().stream()
              .mapToLong(host -> run.cluster.node(host).coordinator().nextTimestampMicros())
              .summaryStatistics();
      assertThat(timestamps.getMax() - timestamps.getMin())
          .as("at %d ms", millis)
          .isLessThan(1_000);
    }
  }

  /** Its disk has no timestamps that it gave before. */
  @Test
  void aClockSetBackDuringADowntimeLosesNoWrite() {
    Run run = new Run(4, Flaw.NONE, 0, 0, 0).rewrite(20);
    SimulatedHost host = run.host(2);
    host.crash();
    host.jumpClock(-20 * SECOND_MICROS);
    run.cluster.start(host);
    run.world.runUntil(() -> run.cluster.serves(host), TimeUnit.SECONDS.toNanos(30));
    assertThat(run.write(host)).isEqualTo(Outcome.OK);
    assertThat(run.read(host)).isEqualTo(run.value);
  }

  @Test
  void aNodeWhoseClockIsFarAheadGivesNoTimestamps() {
    Run run = new Run(5, Flaw.NONE, 0, 0, 93 * SECOND_MICROS);
    SimulatedHost wrong = run.host(2);
    assertThat(run.write(wrong)).isEqualTo(Outcome.REFUSED);
    assertThat(run.cluster.node(wrong).coordinator().clockRefusal())
        .isEqualTo("this node's clock is 93 s ahead of the other nodes' clocks");
    assertThat(AdminFeature.problemsOf(run.cluster.node(wrong).parts()))
        .anyMatch(line -> line.contains("93 s ahead"));
    assertThat(AdminFeature.problemsOf(run.cluster.node(run.host(0)).parts())).isEmpty();
    assertThat(run.write(run.host(0))).isEqualTo(Outcome.OK);
    assertThat(run.read(wrong)).as("it still reads").isEqualTo(run.value);
    wrong.jumpClock(-93 * SECOND_MICROS);
    run.seconds(1);
    assertThat(run.rewrite(50).lost).isZero();
    assertThat(run.refused).isZero();
  }

  /** The timestamp of such an update is that of its proposer, whichever node the client asks. */
  @Test
  @Tag("ci")
  void anotherReplicaProposesWhileAClockIsFarAhead() {
    RaceCluster race = new RaceCluster(cluster -> {});
    race.a.proposer().jumpClock(7 * SECOND_MICROS);
    race.run(3_000);

    for (SimulatedHost host : race.cluster.hosts()) {
      assertThat(race.send(host, race.a.set("n = 1") + " IF EXISTS", ConsistencyLevel.QUORUM).get())
          .as("through " + host.name())
          .isInstanceOf(Response.Rows.class);
    }
  }

  @Test
  @Tag("ci")
  void theRefusalOfTheOnlyReplicaNamesIt() {
    RaceCluster race = new RaceCluster(cluster -> {});
    race.execute(race.coordinator, "ALTER KEYSPACE ks" + RaceCluster.replication(1));
    race.await(() -> !race.cluster.metadata().isChanging());
    race.a.proposer().jumpClock(7 * SECOND_MICROS);
    race.run(3_000);

    String update = race.a.set("n = 1") + " IF EXISTS";
    assertThat(race.send(race.coordinator, update, ConsistencyLevel.QUORUM).get())
        .isInstanceOfSatisfying(
            Response.Failure.class,
            failure -> assertThat(failure.message()).contains(race.a.proposer().name(), "ahead"));
  }

  /** A node does not wait for the clocks of nodes that are down. */
  @Test
  void aNodeStartsWithinTwoSecondsWhenAllOthersAreDown() {
    Run single = new Run(6, Flaw.NONE, 0);
    assertThat(startNanos(single, single.host(0))).isLessThan(TimeUnit.MILLISECONDS.toNanos(500));
    Run three = new Run(7, Flaw.NONE, 0, 0, 0);
    three.host(0).crash();
    three.host(1).crash();
    assertThat(startNanos(three, three.host(2))).isLessThan(TimeUnit.MILLISECONDS.toNanos(2_500));
  }

  private static long startNanos(Run run, SimulatedHost host) {
    host.crash();
    long begun = run.world.nowNanos();
    run.cluster.start(host);
    assertThat(run.world.runUntil(() -> run.cluster.serves(host), TimeUnit.SECONDS.toNanos(30)))
        .isTrue();
    return run.world.nowNanos() - begun;
  }
}
