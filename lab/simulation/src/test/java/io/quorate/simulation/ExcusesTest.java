package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cql.request.ExecutedStatement;
import io.quorate.cql.request.ResponseReceiver;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.simulation.availability.AvailabilityChecker;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a checker excuses more than its promise excludes. Each negative control lies just
 * outside of an excuse.
 */
class ExcusesTest {
  /** One leader is paused. The requests to the other one are lost, which no fault explains. */
  @Test
  void aFaultyLeaderExcusesOnlyItsOwnPartitions() {
    SimulatedCluster cluster = new SimulatedCluster(new SimulatedWorld(1), 3);
    cluster.settings().timeFactor = 10; // so that no request turns to a second leader
    cluster.filterMessaging(
        (_, real) -> new MessageTap(real, (_, message) -> MessageTap.isToProposer(message)));
    var checker =
        new AvailabilityChecker(
            cluster,
            new AvailabilityChecker.InjectedFaults(
                _ -> false, _ -> false, _ -> false, () -> false));
    TransactionClients clients = clientsOfFirstNode(cluster);
    cluster.startAll();
    clients.execute("CREATE KEYSPACE ks" + RaceCluster.replication(3), ConsistencyLevel.ONE);
    clients.execute("CREATE TABLE ks.t (k int PRIMARY KEY)", ConsistencyLevel.ONE);
    checker.start();
    cluster.world().afterEachStep(checker::afterStep);
    cluster.world().runFor(SECONDS.toNanos(1));

    cluster.hosts().getLast().pause(SECONDS.toNanos(5));
    for (int k = 0; k < 12; k++) {
      clients.send(
          "INSERT INTO ks.t (k) VALUES (" + k + ") IF NOT EXISTS", clients.quorum(), _ -> {});
    }
    cluster.world().runFor(SECONDS.toNanos(3));
    checker.report();

    assertThat(cluster.story().counted("exempt_for_leader")).isPositive();
    assertThat(cluster.story().violations())
        .isNotEmpty()
        .allMatch(each -> each.startsWith("K8, a request is late"));
  }

  /**
   * As in seed 1799676055000004 of WRITERS with many shards. A restarted node hears only a node
   * whose clock is ahead. The checker counted the clocks that it had heard before its restart.
   */
  @Test
  void aRestartedNodeHasForgottenTheClocksThatAgreedWithIt() {
    SimulatedCluster cluster = new SimulatedCluster(new SimulatedWorld(1), 5);
    var checker =
        new AvailabilityChecker(
            cluster,
            new AvailabilityChecker.InjectedFaults(
                _ -> false, _ -> false, _ -> false, () -> false));
    TransactionClients clients = clientsOfFirstNode(cluster);
    cluster.startAll();
    clients.execute("CREATE KEYSPACE ks" + RaceCluster.replication(5), ConsistencyLevel.ONE);
    clients.execute("CREATE TABLE ks.t (k int PRIMARY KEY)", ConsistencyLevel.ONE);
    checker.start();
    cluster.world().afterEachStep(checker::afterStep);
    cluster.hosts().get(1).jumpClock(SECONDS.toMicros(9));
    cluster.world().runFor(SECONDS.toNanos(1));
    cluster.hosts().subList(2, 5).forEach(SimulatedHost::crash);
    cluster.hosts().getFirst().crash();
    cluster.world().runFor(SECONDS.toNanos(1));
    cluster.start(cluster.hosts().getFirst());
    cluster.world().runFor(SECONDS.toNanos(10));

    String insert = "INSERT INTO ks.t (k) VALUES (1) USING TTL 60";
    clients.send(insert, ConsistencyLevel.ONE, _ -> {});
    cluster.world().runFor(SECONDS.toNanos(1));
    checker.report();

    assertThat(cluster.story().violations()).isEmpty();
    assertThat(cluster.story().counted("exempt_for_clock")).isOne();

    // Its clock excuses no other refusal of a statement.
    ResponseReceiver receiver = checker.receiver(cluster.hosts().getFirst(), _ -> {});
    receiver.executes(statementAboutRows());
    receiver.accept(new Response.Failure(ErrorCode.OVERLOADED, "a bug"));
    cluster.world().runFor(SECONDS.toNanos(1));
    checker.report();
    assertThat(cluster.story().violations()).singleElement().asString().contains("K8", "a bug");
  }

  private static ExecutedStatement statementAboutRows() {
    Class<?>[] types = {ExecutedStatement.class};
    return (ExecutedStatement)
        Proxy.newProxyInstance(
            types[0].getClassLoader(), types, (_, _, _) -> ExecutedStatement.Subject.ROWS);
  }

  @Test
  void aTableThatIsDroppedExcusesOnlyTheErrorThatItIsMissing() {
    SimulatedCluster cluster = new SimulatedCluster(new SimulatedWorld(1), 1);
    TransactionClients clients = clientsOfFirstNode(cluster);
    SimulatedHost host = cluster.hosts().getFirst();
    String cql = "TRUNCATE " + TransactionClients.ERASABLE;

    clients.failed(host, cql, new Response.Failure(ErrorCode.INVALID, "table does not exist"));
    for (ErrorCode code : List.of(ErrorCode.INVALID, ErrorCode.SERVER_ERROR)) {
      assertThatThrownBy(() -> clients.failed(host, cql, new Response.Failure(code, "a bug")))
          .hasMessageStartingWith("unexpected error");
    }
  }

  @Test
  void aRegisterIsCheckedAfterItsLastClient() {
    assertThat(
            violationsAfter(
                Workload.CONDITIONAL_UPDATES,
                "UPDATE registers.conditional_registers SET v = -1 WHERE k = 0"))
        .anyMatch(each -> each.contains("not linearisable"));
  }

  @Test
  @Tag("soak")
  void aMissingAccountIsNoEmptyAccount() {
    assertThat(violationsAfter(Workload.BANK, "DELETE FROM bank.savings WHERE k = 0"))
        .containsExactly("an account of the bank is missing");
  }

  /** Runs a workload, and then a statement that its checker does not know of. */
  private static List<String> violationsAfter(Workload workload, String cql) {
    Actor intruder =
        new Actor() {
          @Override
          public void begin(Simulation run) {}

          @Override
          public void check(Simulation run) {
            run.clients.execute(cql, ConsistencyLevel.ALL);
          }
        };
    return Simulation.run(recipe(1, 1, workload), _ -> {}, intruder).violations();
  }

  static List<PlantedMistake> mistakes() {
    return List.of(
        mistake(
            "A_TIMEOUT_CLAIMS_NO_EFFECT",
            246,
            "wrong answer",
            new Edit(
                "paxos.transaction.TransactionCoordination",
                "hasStaged && failure.hasNoEffect() ? timeout() : failure",
                "RequestFailure.overloaded(\"\")"),
            Workload.LISTS,
            Fault.CUTS),
        mistake(
            "A_SWAP_CLAIMS_NO_EFFECT",
            12,
            "not linearisable",
            new Edit(
                "paxos.SerialCoordination",
                "reason == null ? timeout(quorum) : timeout(quorum).withMessage(reason)",
                "RequestFailure.overloaded(\"\")"),
            Workload.CONDITIONAL_UPDATES,
            Fault.CUTS),
        mistake(
            "EACH_BATCH_IS_REJECTED",
            1,
            "wrong rejection",
            new Edit(
                "cql.transaction.ConditionalBatch",
                "!holds(change, fragments, contexts.apply(change))",
                "true"),
            Workload.LISTS),
        mistake(
            "ANY_TWO_GAPS_END_A_CURSOR",
            3,
            "invalid without a cause",
            new Edit(
                "feed.PageCoordination",
                "!covers(node -> !lost.contains(node))",
                "lost.size() >= 2"),
            Workload.CHANGES,
            Fault.DAMAGED_FEEDS,
            Setting.DOUBLE_DAMAGE,
            Setting.MANY_NODES,
            Setting.SPARSE_RING),
        new PlantedMistake(
            "excuses.A_DAMAGED_FEED_IS_LOST_FOR_SIX_MINUTES",
            Trial.of(1, 1, 10, ExcusesTest::earlyDamage, "K8|invalid without a cause"),
            new Edit("feed.FeedUpkeep", "floorOfDamage = ", "$(ON ? marginNanos() : 0) + ")));
  }

  /** With two replicas, each page needs the node whose feed is damaged. */
  private static Recipe earlyDamage(long seed) {
    return new Recipe(
        seed,
        320,
        0,
        1,
        List.of(Workload.CHANGES, Fault.DAMAGED_FEEDS, Setting.TWO_REPLICAS),
        FaultSelection.parse("DAMAGED_FEEDS:4,DAMAGED_FEEDS:5,DAMAGED_FEEDS:6,DAMAGED_FEEDS:7"));
  }

  private static PlantedMistake mistake(
      String name, long firstSeed, String symptom, Edit edit, Ingredient... ingredients) {
    Trial trial = Trial.of(firstSeed, 1, 200, seed -> recipe(seed, 20, ingredients), symptom);
    return new PlantedMistake("excuses." + name, trial, edit);
  }

  private static Recipe recipe(long seed, int seconds, Ingredient... ingredients) {
    return new Recipe(seed, seconds, 0, 1, List.of(ingredients), FaultSelection.ALL);
  }

  private static TransactionClients clientsOfFirstNode(SimulatedCluster cluster) {
    return new TransactionClients(
        cluster, ConsistencyLevel.SERIAL, cluster.hosts().getFirst()::equals);
  }
}
