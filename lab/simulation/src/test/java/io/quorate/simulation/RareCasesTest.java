package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.cluster.KeyedTables;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, a deleted row comes back in a case that {@link Scenario#DELETES} hardly ever
 * meets. Each story has a negative control: the same story on a server that lacks its rule.
 */
@Tag("soak")
class RareCasesTest {

  @SuppressWarnings("ImmutableEnumChecker") // edits are immutable
  enum Case {
    /** An absent node is up just long enough to delete a row on two of its three replicas. */
    ABSENT_COORDINATOR(new Edit("node.repair.RoundServices", "&& hasUnreported", "&& !ON $")),

    /** A node deletes a row on two of its three replicas, and fails. */
    FAILED_COORDINATOR(new Edit("metadata.rules.RoundRules", "unreported > 0", "false")),

    /** One absent replica brings back a tombstone, which a second absent replica lacks. */
    TWO_ABSENCES(new Edit("metadata.rules.RoundRules", "horizon < ofAbsent", "false")),

    /** A replica misses a deletion early in a long move. Later rounds get no report of it. */
    LONG_MOVE(
        new Edit(
            "metadata.repair.RepairRounds", ": hold.sinceMicros();", ": ON ? Long.MAX_VALUE $")),

    /** The same, and the replica fails before it is compared. */
    ABSENCE_AFTER_A_MOVE(
        new Edit(
            "metadata.rules.RoundRules",
            "ofAbsent == Long.MAX_VALUE && areAllReplicas",
            "areAllReplicas"));

    private final Edit mistake;

    Case(Edit mistake) {
      this.mistake = mistake;
    }
  }

  /** Runs a story. Returns the values of the deleted row on its replicas. */
  private static Collection<Long> play(Case story) {
    return switch (story) {
      case ABSENT_COORDINATOR -> lostCoordinator(true);
      case FAILED_COORDINATOR -> lostCoordinator(false);
      case TWO_ABSENCES -> twoAbsences();
      case LONG_MOVE -> longMove(false);
      case ABSENCE_AFTER_A_MOVE -> longMove(true);
    };
  }

  private static Collection<Long> lostCoordinator(boolean wasAbsent) {
    RoundsCluster nodes = new RoundsCluster(4, 4, 30);
    SimulatedHost missing = nodes.cluster.hosts().get(1);
    SimulatedHost coordinator = nodes.cluster.hosts().get(3);
    int key = nodes.key(each -> !nodes.holds(coordinator, each));
    nodes.write(nodes.first, key, 1, ConsistencyLevel.ALL);
    if (wasAbsent) {
      coordinator.kill();
      nodes.runRounds(4);
      nodes.restart(coordinator);
    }
    nodes.world.links().cutOneWay(coordinator.name(), missing.name());
    nodes.write(coordinator, key, 0, ConsistencyLevel.QUORUM);
    coordinator.kill();
    return valuesAfterPurge(nodes, key);
  }

  private static Collection<Long> twoAbsences() {
    RoundsCluster nodes = new RoundsCluster(5, 4, 6);
    SimulatedHost early = nodes.cluster.hosts().get(1);
    SimulatedHost late = nodes.cluster.hosts().get(2);
    int key = nodes.key(each -> nodes.holds(early, each) && nodes.holds(late, each));
    nodes.write(nodes.first, key, 1, ConsistencyLevel.ALL);
    nodes
        .cluster
        .hosts()
        .forEach(other -> nodes.world.links().cutOneWay(early.name(), other.name()));
    early.disk().fail(Operation.WRITE, "hints");
    nodes.write(early, key, 0, ConsistencyLevel.ONE);
    early.kill();
    early.disk().heal();
    nodes.runRounds(4);
    nodes.world.links().heal();
    late.kill();
    nodes.runRounds(2);
    nodes.restart(early);
    nodes.runRounds(6);
    nodes.compact();
    nodes.restart(late);
    return valuesAfterPurge(nodes, key);
  }

  private static Collection<Long> longMove(boolean failsAfterwards) {
    RoundsCluster nodes = new RoundsCluster(5, 4, 6);
    SimulatedHost missing = nodes.cluster.hosts().get(1);
    nodes.fetches.stall(Long.MAX_VALUE / 2);
    nodes.cluster.start(nodes.cluster.addHost());
    nodes.await(() -> nodes.metadata().isChanging());
    ClusterMetadata settled = nodes.metadata().settled();
    UUID hostId = nodes.cluster.node(missing).coordinator().localHostId();
    int key =
        nodes.key(each ->
            nodes.holders(each).size() == 4
                && settled.placement().holders("ks", KeyedTables.token(each)).contains(hostId));
    nodes.runRounds(1);
    nodes.write(nodes.first, key, 1, ConsistencyLevel.ALL);
    nodes.first.disk().fail(Operation.WRITE, "hints");
    nodes.world.links().cutOneWay(nodes.first.name(), missing.name());
    nodes.write(nodes.first, key, 0, ConsistencyLevel.QUORUM);
    nodes.world.runFor(TimeUnit.SECONDS.toNanos(3));
    nodes.world.links().heal();
    nodes.first.disk().heal();
    nodes.runRounds(5);
    nodes.fetches.stall(0);
    nodes.await(() -> !nodes.metadata().isChanging());
    if (failsAfterwards) {
      missing.kill();
      nodes.runRounds(4);
      nodes.compact();
      nodes.restart(missing);
    }
    return valuesAfterPurge(nodes, key);
  }

  private static Collection<Long> valuesAfterPurge(RoundsCluster nodes, int key) {
    nodes.runRounds(4);
    nodes.compact();
    return nodes.table.stored(key).values();
  }

  @ParameterizedTest
  @EnumSource
  void theRowStaysDeleted(Case story) {
    assertThat(play(story)).containsExactly(0L, 0L, 0L);
  }

  static List<PlantedMistake> mistakes() {
    return Stream.of(Case.values())
        .map(story ->
            new PlantedMistake(
                "rare." + story,
                PlantedMistake.Trial.of(
                    () -> play(story).contains(1L) ? List.of("the row is back") : List.of()),
                story.mistake))
        .toList();
  }
}
