package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.simulation.FlawedMessaging.Flaw;
import io.quorate.simulation.OwnershipRun.Moment;
import io.quorate.simulation.model.History.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Several nodes of a rack are lost at the same time. If this breaks, none of them can be removed,
 * because each change waits for the other dead nodes; or rows are lost although a replica was left.
 */
@Tag("soak")
class DeadNodesTest {
  private static final Replication OVER_RACKS =
      new Replication.NetworkTopology(new TreeMap<>(Map.of("datacenter1", 3)));

  /** Six nodes. The first and the fourth are in the same rack. */
  private static OwnershipRun sixInThreeRacks(long seed) {
    return new OwnershipRun(seed, OVER_RACKS, 6, 3, Flaw.NONE);
  }

  private static List<UUID> kill(OwnershipRun run, SimulatedHost... hosts) {
    List<UUID> dead = new ArrayList<>();
    for (SimulatedHost host : hosts) {
      dead.add(run.cluster.node(host).coordinator().localHostId());
      host.crash();
    }
    return dead;
  }

  private static Outcome remove(OwnershipRun run, List<UUID> dead, boolean acceptsLoss) {
    List<NodeInfo> nodes = dead.stream().map(run.metadata()::node).toList();
    List<Outcome> heard = new ArrayList<>();
    SimulatedHost via =
        run.cluster.hosts().stream().filter(run.cluster::serves).findFirst().orElseThrow();
    run.registers.attempt(
        via, MetadataChange.BeginTransition.removal(nodes, false, acceptsLoss), heard::add);
    run.await("an answer", () -> !heard.isEmpty());
    return heard.getFirst();
  }

  /** One of the dead nodes may have been the leader of the metadata ring. */
  private static void removeAtLast(OwnershipRun run, List<UUID> dead) {
    for (int attempt = 0;
        attempt < 10 && run.transition() == null && !run.metadata().isRemoved(dead.getFirst());
        attempt++) {
      Outcome outcome = remove(run, dead, false);
      assertThat(outcome).isNotEqualTo(Outcome.REFUSED);
      run.world.runFor(TimeUnit.SECONDS.toNanos(1));
    }
    run.await(
        "they are out",
        () -> run.transition() == null && dead.stream().allMatch(run.metadata()::isRemoved));
  }

  @Test
  void twoDeadNodesAreRemovedTogether() {
    for (long seed : Seeds.of(1)) {
      OwnershipRun run = sixInThreeRacks(seed);
      run.work(4);
      run.world.runFor(TimeUnit.SECONDS.toNanos(2));
      List<SimulatedHost> hosts = List.copyOf(run.cluster.hosts());
      List<UUID> dead = kill(run, hosts.get(0), hosts.get(3));
      run.world.runFor(TimeUnit.SECONDS.toNanos(5));
      removeAtLast(run, dead);
      run.cluster.retire(hosts.get(0));
      run.cluster.retire(hosts.get(3));
      run.rest();
      assertThat(run.metadata().nodes()).hasSize(4);
      assertThat(run.missing()).as("seed %d", seed).isEmpty();
      // The remaining nodes have two more replicas of each row, so another node can leave.
      run.cluster.hosts().getFirst().crash();
      run.world.runFor(TimeUnit.SECONDS.toNanos(10));
      assertThat(run.missing()).as("seed %d, one more is down", seed).isEmpty();
    }
  }

  @Test
  void aRemovedNodeCannotBeReplaced() {
    OwnershipRun run = sixInThreeRacks(1);
    SimulatedHost removed = run.cluster.hosts().getLast();
    List<UUID> dead = kill(run, removed);
    run.world.runFor(TimeUnit.SECONDS.toNanos(5));
    removeAtLast(run, dead);
    SimulatedHost replacement = run.cluster.addReplacement(removed);
    run.cluster.mayFail(replacement);
    run.cluster.start(replacement);
    run.await("it stops", () -> run.cluster.failure(replacement) != null);
    assertThat(run.cluster.failure(replacement))
        .contains("there is no node '" + removed.name() + "'")
        .contains("start this node without replace_node");
  }

  @Test
  void removingTwoOfThreeReplicasNeedsAConfirmation() {
    OwnershipRun run = new OwnershipRun(1, 3, 6, Flaw.NONE);
    run.work(2);
    run.world.runFor(TimeUnit.SECONDS.toNanos(2));
    List<SimulatedHost> hosts = List.copyOf(run.cluster.hosts());
    List<UUID> dead = kill(run, hosts.get(4), hosts.get(5));
    run.world.runFor(TimeUnit.SECONDS.toNanos(10));
    assertThat(remove(run, dead, false)).isEqualTo(Outcome.REFUSED);
    assertThat(remove(run, dead, true)).isEqualTo(Outcome.OK);
    run.await("they are out", () -> dead.stream().allMatch(run.metadata()::isRemoved));
    run.cluster.retire(hosts.get(4));
    run.cluster.retire(hosts.get(5));
    run.rest();
    int before = run.acknowledged.size();
    for (int i = 0; i < 40; i++) {
      run.writeAt(run.cluster.hosts().get(i % 4));
    }
    run.world.runFor(TimeUnit.SECONDS.toNanos(3));
    assertThat(run.acknowledged).as("every range is written again").hasSize(before + 40);
  }

  /** Negative control: without the refusal, rows are lost. */
  @Test
  void rowsOfOnlyDeadReplicasAreLostWhenTheLossIsAccepted() {
    OwnershipRun run = new OwnershipRun(1, 3, 6, Flaw.NONE);
    List<SimulatedHost> hosts = List.copyOf(run.cluster.hosts());
    for (SimulatedHost host : hosts.subList(0, 4)) {
      run.world.links().cut(host.name(), hosts.get(4).name());
      run.world.links().cut(host.name(), hosts.get(5).name());
    }
    for (int i = 0; i < 100; i++) {
      run.writeAt(hosts.get(4));
    }
    run.world.runFor(TimeUnit.SECONDS.toNanos(1));
    List<UUID> dead = kill(run, hosts.get(4), hosts.get(5));
    run.world.runFor(TimeUnit.SECONDS.toNanos(10));
    assertThat(remove(run, dead, true)).isEqualTo(Outcome.OK);
    run.await("they are out", () -> dead.stream().allMatch(run.metadata()::isRemoved));
    run.cluster.retire(hosts.get(4));
    run.cluster.retire(hosts.get(5));
    assertThat(run.missing()).isNotEmpty();
  }

  @Test
  void aRemovalSurvivesAPowerLossOfTheLeaderAtEachStep() {
    long seed = 11;
    for (Moment moment : Moment.values()) {
      OwnershipRun run = sixInThreeRacks(seed++);
      run.work(2);
      run.world.runFor(TimeUnit.SECONDS.toNanos(1));
      List<SimulatedHost> hosts = List.copyOf(run.cluster.hosts());
      List<UUID> dead = kill(run, hosts.get(2), hosts.get(5));
      run.world.runFor(TimeUnit.SECONDS.toNanos(10));
      assertThat(remove(run, dead, false)).isEqualTo(Outcome.OK);
      run.await(moment);
      SimulatedHost leader = run.leader();
      leader.crash();
      run.world.runFor(TimeUnit.SECONDS.toNanos(1));
      run.cluster.start(leader);
      run.await(
          "they are out",
          () -> run.transition() == null && dead.stream().allMatch(run.metadata()::isRemoved));
      run.cluster.retire(hosts.get(2));
      run.cluster.retire(hosts.get(5));
      run.rest();
      assertThat(run.missing()).as("at %s", moment).isEmpty();
    }
  }

  /** The running change leaves the dead nodes out. Then they are removed. */
  private static void wayOut(OwnershipRun run, List<UUID> dead) {
    run.world.runFor(TimeUnit.SECONDS.toNanos(15));
    assertThat(run.transition()).as("it waits for the dead").isNotNull();
    run.await("it goes on without them", () -> run.transition() == null);
    removeAtLast(run, dead);
  }

  @Test
  void nodesThatDieDuringAJoinCanBeRemoved() {
    for (Moment moment : Moment.values()) {
      OwnershipRun run = sixInThreeRacks(22);
      run.work(2);
      run.world.runFor(TimeUnit.SECONDS.toNanos(1));
      List<SimulatedHost> hosts = List.copyOf(run.cluster.hosts());
      SimulatedHost newNode = run.cluster.addHost();
      run.cluster.settings(newNode).rack = "rack1";

      run.cluster.start(newNode);
      run.await(moment);
      wayOut(run, kill(run, hosts.get(1), hosts.get(4)));
      run.cluster.retire(hosts.get(1));
      run.cluster.retire(hosts.get(4));
      run.await("it has joined", () -> run.cluster.serves(newNode) && run.transition() == null);
      run.rest();
      assertThat(run.metadata().nodes()).hasSize(5);
      assertThat(run.missing()).as("at %s", moment).isEmpty();
    }
  }

  @Test
  void aNodeThatDiesDuringARemovalCanBeRemovedToo() {
    for (Moment moment : Moment.values()) {
      OwnershipRun run = sixInThreeRacks(36);
      run.work(2);
      run.world.runFor(TimeUnit.SECONDS.toNanos(1));
      List<SimulatedHost> hosts = List.copyOf(run.cluster.hosts());
      List<UUID> first = kill(run, hosts.get(2));
      run.world.runFor(TimeUnit.SECONDS.toNanos(10));
      assertThat(remove(run, first, false)).isEqualTo(Outcome.OK);
      // Its own view counts, because it may acknowledge a step before another node sees that.
      run.await(
          "the victim is at " + moment,
          () -> run.cluster.metadata(hosts.get(5)).transitions().stream().anyMatch(moment::is));
      wayOut(run, kill(run, hosts.get(5)));
      run.cluster.retire(hosts.get(2));
      run.cluster.retire(hosts.get(5));
      run.rest();
      assertThat(run.metadata().nodes()).hasSize(4);
      assertThat(run.missing()).as("at %s", moment).isEmpty();
    }
  }

  @Test
  void twoDeadNodesOfOneRackAreReplacedInOneChange() {
    OwnershipRun run = new OwnershipRun(1, OVER_RACKS, 5, 3, Flaw.NONE);
    run.work(2);
    run.world.runFor(TimeUnit.SECONDS.toNanos(2));
    List<SimulatedHost> lost = List.of(run.cluster.hosts().get(0), run.cluster.hosts().get(3));
    List<UUID> dead = kill(run, lost.get(0), lost.get(1));
    for (SimulatedHost host : lost) {
      run.cluster.start(run.cluster.addReplacement(host));
      run.cluster.retire(host);
    }
    run.await("it begins", () -> run.transition() != null);
    assertThat(run.transition().dead()).containsExactlyInAnyOrderElementsOf(dead);
    run.await("all serve", () -> run.cluster.hosts().stream().allMatch(run.cluster::serves));
    run.rest();
    assertThat(run.missing()).isEmpty();
  }

  @Test
  void aReplacementGoesBeforeAJoinThatWaitsForTheDeadNode() {
    OwnershipRun run = new OwnershipRun(2, 3, 5, Flaw.NONE);
    run.work(2);
    SimulatedHost lost = run.cluster.hosts().getLast();
    UUID dead = run.kill(lost);
    run.cluster.start(run.cluster.addHost());
    run.await(Moment.ANNOUNCED);
    run.cluster.start(run.cluster.addReplacement(lost));
    run.cluster.retire(lost);
    run.await("it is replaced", () -> run.metadata().isRemoved(dead));
    assertThat(run.metadata().nodes()).hasSize(5);
    run.await("all serve", () -> run.cluster.hosts().stream().allMatch(run.cluster::serves));
    run.rest();
    assertThat(run.missing()).isEmpty();
  }

  private static OwnershipRun named(long seed, int nodes) {
    return new OwnershipRun(
        seed,
        OVER_RACKS,
        nodes,
        3,
        Flaw.NONE,
        cluster -> cluster.hosts().forEach(cluster::giveName));
  }

  /** The node is a voter, and every other one loses its disk again before it has its rows. */
  @Test
  void aNodeWithAnEmptyDiskTakesItsPlaceByItsName() {
    OwnershipRun run = named(3, 3);
    run.work(1);
    SimulatedHost host = run.cluster.hosts().getLast();
    for (int life = 0; life < 6; life++) {
      SimulatedHost next = run.cluster.addNamesake(host);
      run.cluster.retire(host);
      run.cluster.start(next);
      host = next;
      if (life % 2 == 0) {
        run.await("it fetches", () -> run.transition() != null && run.transition().mayStream());
      } else {
        run.await("it serves", () -> run.cluster.serves(next));
      }
    }
    run.rest();
    assertThat(run.metadata().members()).hasSize(3);
    assertThat(run.missing()).isEmpty();
  }

  @Test
  void aNodeWithTheSameNameWaitsWhileTheOldOneLives() {
    OwnershipRun run = named(4, 4);
    SimulatedHost old = run.cluster.hosts().getLast();
    UUID oldId = run.cluster.node(old).coordinator().localHostId();
    SimulatedHost twin = run.cluster.addNamesake(old);
    run.cluster.start(twin);
    run.world.runFor(TimeUnit.SECONDS.toNanos(60));
    assertThat(run.metadata().members()).hasSize(4);
    // A restart of the old node is no death either.
    old.crash();
    run.world.runFor(TimeUnit.SECONDS.toNanos(8));
    run.cluster.start(old);
    run.world.runFor(TimeUnit.SECONDS.toNanos(60));
    assertThat(run.metadata().isRemoved(oldId)).isFalse();
    assertThat(run.cluster.serves(old)).isTrue();
    run.cluster.retire(old);
    run.await("it serves", () -> run.cluster.serves(twin));
  }

  @Test
  void aNodeThatIsDeadForLongIsRemovedIfThePolicySaysSo() {
    OwnershipPolicy policy = new OwnershipPolicy(5_000, 40_000);
    OwnershipRun run =
        new OwnershipRun(
            5, OVER_RACKS, 6, 3, Flaw.NONE, all -> all.settings().ownershipPolicy = policy);
    List<SimulatedHost> hosts = List.copyOf(run.cluster.hosts());
    run.work(1);
    run.world.runFor(TimeUnit.SECONDS.toNanos(2));
    run.stopWork();
    List<UUID> dead = kill(run, hosts.get(2), hosts.get(5));
    run.world.runFor(TimeUnit.SECONDS.toNanos(90));
    assertThat(run.metadata().nodes()).as("a third of the nodes is down").hasSize(6);
    run.cluster.start(hosts.get(2));
    run.await("the other is removed", () -> run.metadata().isRemoved(dead.getLast()));
    run.cluster.retire(hosts.get(5));
    assertThat(run.metadata().nodes()).hasSize(5);
    assertThat(run.missing()).isEmpty();
  }

  /** When the network is back, the leader hears from some nodes later than from the others. */
  @Test
  void theTimeOfAnOutageDoesNotCountForTheRemoval() {
    OwnershipPolicy policy = new OwnershipPolicy(5_000, 40_000);
    OwnershipRun run =
        new OwnershipRun(
            5, OVER_RACKS, 6, 3, Flaw.NONE, all -> all.settings().ownershipPolicy = policy);
    List<SimulatedHost> hosts = List.copyOf(run.cluster.hosts());
    hosts.forEach(host -> cutOff(run, host));
    run.world.runFor(TimeUnit.SECONDS.toNanos(60));

    run.world.links().heal();
    cutOff(run, hosts.getLast());
    run.world.runFor(TimeUnit.SECONDS.toNanos(20));
    run.world.links().heal();
    run.world.runFor(TimeUnit.SECONDS.toNanos(60));

    assertThat(run.metadata().nodes()).hasSize(6);
  }

  /** Two nodes were without power, and one of them starts more slowly. */
  @Test
  void theLastNodeOfARackThatReturnsIsNotRemoved() {
    OwnershipPolicy policy = new OwnershipPolicy(5_000, 40_000);
    OwnershipRun run =
        new OwnershipRun(
            5, OVER_RACKS, 6, 3, Flaw.NONE, all -> all.settings().ownershipPolicy = policy);
    List<SimulatedHost> rack = List.of(run.cluster.hosts().get(2), run.cluster.hosts().get(5));
    rack.forEach(SimulatedHost::crash);
    run.world.runFor(TimeUnit.SECONDS.toNanos(60));

    for (SimulatedHost host : rack) {
      run.cluster.start(host);
      run.world.runFor(TimeUnit.SECONDS.toNanos(20));
    }

    assertThat(run.metadata().nodes()).hasSize(6);
  }

  /** A join can take hours, and a node whose join was cancelled stops. */
  @Test
  void aJoinSurvivesAnOutageOfTheNetwork() {
    OwnershipPolicy policy = new OwnershipPolicy(2_000, 0);
    OwnershipRun run =
        new OwnershipRun(
            5, OVER_RACKS, 3, 3, Flaw.NONE, all -> all.settings().ownershipPolicy = policy);
    SimulatedHost joining = run.cluster.addHost();
    run.cluster.start(joining);
    run.await(Moment.ANNOUNCED);
    run.cluster.hosts().forEach(host -> cutOff(run, host));
    run.world.runFor(TimeUnit.SECONDS.toNanos(60));

    run.world.links().heal();
    cutOff(run, joining);
    run.world.runFor(TimeUnit.SECONDS.toNanos(10));
    run.world.links().heal();

    run.await("it serves", () -> run.cluster.serves(joining));
  }

  private static void cutOff(OwnershipRun run, SimulatedHost host) {
    run.cluster.hosts().stream()
        .filter(other -> other != host)
        .forEach(other -> run.world.links().cut(host.name(), other.name()));
  }
}
