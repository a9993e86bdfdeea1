package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.paxos.lock.Step;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftNode;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.Operator;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.AppendHistory;
import io.quorate.simulation.model.History;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a bug or a false alarm is back that a seed has found. Each test tells the story
 * of its seed, because any change of the server gives a seed another run.
 */
@Tag("soak")
class PastFailuresTest {
  /** A refill had failed six times, and paused for minutes although all replicas were back. */
  @Test
  void aRefillContinuesSoonAfterALongAbsence() throws IOException {
    RoundsCluster nodes = new RoundsCluster(3, 4, 30);
    SimulatedHost absent = nodes.cluster.hosts().get(1);
    SimulatedHost damaged = nodes.cluster.hosts().get(2);
    nodes.compact();
    absent.kill();
    nodes.damage(damaged, nodes.table.table().id());
    nodes.world.runFor(SECONDS.toNanos(400));
    assertThat(nodes.isDamaged(damaged)).isTrue();

    nodes.restart(absent);

    assertThat(nodes.world.runUntil(() -> !nodes.isDamaged(damaged), SECONDS.toNanos(60))).isTrue();
  }

  /** With three voters, the ring would not survive two deaths in the next moment. */
  @Test
  void aLeavingVoterIsReplacedByANodeThatWasSilentForAMoment() {
    RoundsCluster nodes = new RoundsCluster(6, 4, 6);
    SimulatedHost learner = nodes.cluster.hosts().getLast();
    RaftNode raft = nodes.cluster.node(nodes.first).raft();
    List<PeerId> before = raft.status().voters();
    assertThat(before)
        .hasSize(5)
        .doesNotContain(nodes.cluster.node(learner).raft().status().self());
    learner.pause(SECONDS.toNanos(5));
    nodes.world.runFor(SECONDS.toNanos(3));

    nodes.change(
        BeginTransition.of(
            Transition.Kind.LEAVE, info(nodes.cluster, nodes.cluster.hosts().get(1)), false));
    nodes.await(() -> !raft.status().voters().equals(before));

    assertThat(raft.status().voters()).hasSize(5);
  }

  /** A read at QUORUM waits for an intent at a replica that loses the partition meanwhile. */
  @Test
  void aFormerOwnerDoesNotAnswerWithoutTheIntent() {
    RaceCluster race = new RaceCluster(cluster -> {});
    race.execute(race.coordinator, "ALTER KEYSPACE ks" + RaceCluster.replication(1));
    race.run(15_000);
    race.hold(message -> message.is(Step.Resolve.class) || message.is(Step.Query.class));
    RaceCluster.lines(
        race.send(race.coordinator, race.incrementBoth(), ConsistencyLevel.ANY).get());
    Supplier<Response> read = race.begin(race.a.select());

    NodeInfo taker = info(race.cluster, race.b.replicas().getLast());
    List<Long> tokens =
        Stream.concat(taker.tokens().stream(), Stream.of(KeyedTables.token(race.a.key())))
            .sorted()
            .toList();
    new Registers(race.cluster, new History())
        .change(
            BeginTransition.of(Transition.Kind.MOVE, taker.movedTo(taker.rack(), tokens), false));

    assertThat(read.get())
        .satisfiesAnyOf(
            refusal -> assertThat(refusal).isInstanceOf(Response.Failure.class),
            answer -> assertThat(TransactionClients.rows(answer)).containsExactly(List.of("1")));
    assertThat(race.cluster.metadata().isChanging()).isFalse();
    assertThat(race.end(race.a, race.b)).isEqualTo("1 1");
  }

  /** The simulated operator started the refused replacement again for ever. */
  @Test
  void aReplacementIsGivenUpWhenTheNodeWasRemoved() {
    RoundsCluster nodes = new RoundsCluster(4, 4, 6);
    SimulatedHost victim = nodes.cluster.hosts().get(2);
    NodeInfo dead = info(nodes.cluster, victim);
    // With these random numbers, the plan is to replace the third node.
    Operator operator =
        new Operator(nodes.cluster, Map.of("datacenter1", 3), 1, () -> 0xB000_0000_0000_0000L);
    operator.beginOnRequest();
    operator.planOnce();
    nodes.cluster.hosts().getLast().pause(SECONDS.toNanos(30));

    nodes.change(BeginTransition.removal(List.of(dead), false, false));
    nodes.await(operator::isIdle);

    assertThat(nodes.cluster.story().lines())
        .anyMatch(line -> line.endsWith("REPLACE of " + victim.name() + " is given up"));
  }

  @Test
  void aDeleteMayBeAcknowledgedDuringTheLastCheck() {
    SimulatedCluster cluster = new SimulatedCluster(new SimulatedWorld(1), 3);
    TransactionClients clients = start(cluster, PairedRows.SCHEMA);
    PairedRows pairs = new PairedRows(clients, cluster.world(), true);
    clients.start(10, pairs::insertAndDelete);
    cluster.world().runFor(MILLISECONDS.toNanos(700));
    clients.end();
    long before = cluster.story().counted("deleted_rows");

    pairs.checkDeleted();

    assertThat(cluster.story().counted("deleted_rows")).isGreaterThan(before);
    assertThat(cluster.story().violations()).isEmpty();
  }

  /** So the history lets a DROP last until the schema agreement. */
  @Test
  void aNodeThatDoesNotKnowOfADropYetMayTakeAWrite() {
    SimulatedCluster cluster = new SimulatedCluster(new SimulatedWorld(1), 4);
    TransactionClients clients = start(cluster, ListAppends.creation(TransactionClients.ERASABLE));
    ListAppends lists = new ListAppends(clients, () -> 0, true); // each erasure is a DROP
    cluster.hosts().getLast().pause(SECONDS.toNanos(10));

    lists.erase(() -> {});
    cluster.world().runFor(SECONDS.toNanos(8));
    AppendHistory.Request drop = lists.history().erasures().getFirst();
    assertThat(cluster.story().counted("drops")).isOne();
    assertThat(drop.ended).isEqualTo(AppendHistory.NEVER);

    cluster.world().runFor(SECONDS.toNanos(8));
    lists.endKnownDrops();
    assertThat(drop.ended).isNotEqualTo(AppendHistory.NEVER);
  }

  /** The only replica refused transactions for ever, because nobody corrected its clock. */
  @Test
  void aClockIsCorrectedIfNoOtherReplicaCanPropose() {
    Verdict verdict =
        Simulation.run(
            recipe(Workload.LISTS, Setting.ONE_REPLICA, Fault.CLOCK_JUMPS),
            cluster -> cluster.hosts().getLast().jumpClock(SECONDS.toMicros(7)));

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.story()).anyMatch(line -> line.endsWith("is corrected"));
  }

  /** Each ALTER TABLE made the nodes take their slow snapshots again, so no backup succeeded. */
  @Test
  void theSchemaRestsForABackupAfterTheFaults() {
    Verdict verdict =
        Simulation.run(recipe(Workload.METADATA, Workload.RESTORES, Fault.SLOW_SYNCS));

    assertThat(verdict.violations()).isEmpty();
  }

  /** The refill asked each source once for each table and range, which took minutes. */
  @Test
  @Tag("soak")
  void damagedRegistersAreRestoredSoonBesideManyTables() {
    List<Ingredient> ingredients =
        List.of(
            Fault.DAMAGED_REGISTERS,
            Fault.SLOW_LINKS,
            Setting.FIVE_REPLICAS,
            Setting.YOUNG_MEMTABLES,
            Setting.MANY_TABLES);
    Verdict verdict =
        Simulation.run(new Recipe(1799327213000024L, 11, 0, 1, ingredients, FaultSelection.ALL));

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.story()).anyMatch(line -> line.contains("a bit flips"));
  }

  /** The checker demanded a whole batch, although it had failed and both its logs were lost. */
  @Test
  @Tag("soak")
  void aFailedBatchDoesNotOutliveBothOfItsLogs() {
    Recipe found = Scenario.SWARM.recipe(1798834674000151L);
    // The second death depends on the trace, so the recipe runs until two nodes die.
    long deaths = 0;
    for (long seed = found.seed(); deaths < 2 && seed < found.seed() + 30; seed++) {
      Verdict verdict =
          Simulation.run(
              new Recipe(
                  seed,
                  found.seconds() + 10,
                  found.spareNodes(),
                  found.calm(),
                  found.ingredients(),
                  found.selection()));

      assertThat(verdict.violations()).as("seed %d", seed).isEmpty();
      deaths = verdict.story().stream().filter(line -> line.endsWith("dies for good")).count();
    }

    assertThat(deaths).isGreaterThanOrEqualTo(2);
  }

  /** A node learned of a conflict just after the deadline of its statement. */
  @Test
  @Tag("soak")
  void aLateConflictOfSchemaChangesIsNoServerError() {
    Recipe recipe = Scenario.SWARM.recipe(1799337200000130L).with(Setting.MANY_SHARDS);

    assertThat(Simulation.run(recipe).violations()).isEmpty();
  }

  /** The checker demanded a fence for a keyspace that got its first table while a node moved. */
  @Test
  void aKeyspaceGetsItsFirstTableDuringAMove() {
    assertThat(Simulation.run(Scenario.SWARM.recipe(1799157000000008L)).violations()).isEmpty();
  }

  /**
   * A Paxos round began while a replica's syncs took seconds, and its request was lost. It planned
   * its first probe by these times, and held up its partition for 12 s after the outage.
   */
  @Test
  void aRoundIsProbedSoonAfterItsReplicaIsQuickAgain() {
    Recipe recipe = Scenario.CHANGES.recipe(1799686425000002L).with(Setting.MANY_SHARDS);

    assertThat(Simulation.run(recipe).violations()).isEmpty();
  }

  /** A node that had been cut off for long gave up a batch that it had just taken. */
  @Test
  void aNodeThatWasCutOffCompletesABackdatedBatch() {
    assertThat(Simulation.run(Scenario.LONG_LIFE.recipe(1799217682000016L)).violations()).isEmpty();
  }

  private static Recipe recipe(Ingredient... ingredients) {
    return new Recipe(1, 4, 0, 1, List.of(ingredients), FaultSelection.ALL);
  }

  private static TransactionClients start(SimulatedCluster cluster, String table) {
    cluster.startAll();
    TransactionClients clients =
        new TransactionClients(
            cluster, ConsistencyLevel.SERIAL, cluster.hosts().getFirst()::equals);
    clients.execute("CREATE KEYSPACE lists" + RaceCluster.replication(3), ConsistencyLevel.ONE);
    clients.execute(table, ConsistencyLevel.ONE);
    cluster.world().runFor(SECONDS.toNanos(1));
    return clients;
  }

  private static NodeInfo info(SimulatedCluster cluster, SimulatedHost host) {
    return cluster.metadata().node(cluster.node(host).core().hostId());
  }
}
