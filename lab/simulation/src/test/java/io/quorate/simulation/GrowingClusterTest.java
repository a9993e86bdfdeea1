package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a large cluster purges no tombstones, because some node is always joining. */
@Tag("soak")
class GrowingClusterTest {
  private static final int KEYS = 300;

  private final RoundsCluster nodes = new RoundsCluster(12, 1, 6);
  private final List<Integer> keys = IntStream.range(0, KEYS).boxed().toList();
  private final Set<Integer> moved = new TreeSet<>();
  private final Map<Integer, Set<UUID>> firstHolders = new TreeMap<>();

  /** Every second join lasts for several rounds, and the others are shorter than a round. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tombstonesArePurgedWhileNodesJoinWithoutAPause(boolean isOneDown) {
    SimulatedHost down = nodes.cluster.hosts().getLast();
    keys.forEach(key -> nodes.write(nodes.first, key, 1, ConsistencyLevel.ALL));
    keys.forEach(key -> firstHolders.put(key, nodes.holders(key)));
    List<Integer> ofDown =
        keys.stream().filter(key -> isOneDown && nodes.holds(down, key)).toList();
    if (isOneDown) {
      down.kill();
    }
    beginJoin(20);
    keys.forEach(key -> nodes.write(nodes.first, key, 0, ConsistencyLevel.QUORUM));
    beginJoin(0);
    beginJoin(20);
    beginJoin(0);
    beginJoin(600);
    nodes.runRounds(1);
    nodes.compact();

    assertThat(nodes.metadata().isChanging()).isTrue();
    List<Integer> others = new ArrayList<>(keys);
    others.removeAll(moved);
    others.removeAll(ofDown);
    assertThat(others).hasSizeGreaterThan(KEYS / 20).noneMatch(nodes.table::hasTombstone);
    assertThat(ofDown).allMatch(nodes.table::hasTombstone);

    nodes.fetches.stall(0);
    nodes.await(() -> !nodes.metadata().isChanging());
    nodes.runRounds(3);
    nodes.compact();
    List<Integer> movedAway =
        moved.stream()
            .filter(key -> !ofDown.contains(key) && !(isOneDown && nodes.holds(down, key)))
            .toList();
    assertThat(movedAway).isNotEmpty().noneMatch(nodes.table::hasTombstone);
  }

  /** Starts a node as soon as the last join has ended, and runs until its own join has begun. */
  private void beginJoin(int stallSeconds) {
    nodes.await(() -> !nodes.metadata().isChanging());
    nodes.fetches.stall(TimeUnit.SECONDS.toNanos(stallSeconds));
    nodes.cluster.start(nodes.cluster.addHost());
    nodes.await(() -> nodes.metadata().isChanging());
    keys.stream()
        .filter(key -> !nodes.holders(key).equals(firstHolders.get(key)))
        .forEach(moved::add);
  }

  /** Otherwise each join would be followed by a round that reads all rows which have moved. */
  @Test
  void rowsThatWereEqualBeforeAJoinAreNotComparedAfterIt() {
    keys.forEach(key -> nodes.write(nodes.first, key, 1, ConsistencyLevel.ALL));
    long writtenMicros = nodes.cluster.node(nodes.first).coordinator().nextTimestampMicros();
    nodes.runRounds(4);
    beginJoin(0);
    nodes.await(() ->
        rounds().held("ks").hasDue() && rounds().newest().step() == RepairRound.Step.COMPARING);
    assertThat(rounds().held("ks").ranges())
        .allMatch(range -> range.hold().sinceMicros() > writtenMicros);
  }

  /**
   * The other replicas purge during a join, so the copy may have rows whose tombstones are gone.
   */
  @Test
  void anOldCopyOfADataDirectoryIsRefusedDuringAJoin() {
    SimulatedHost restored = nodes.cluster.hosts().getLast();
    SimulatedFileSystem old = new SimulatedFileSystem(nodes.cluster.world().random(), "copy");
    old.copy(restored.disk());
    nodes.runRounds(2);
    beginJoin(600);
    restored.kill();
    restored.disk().copy(old);
    nodes.cluster.mayFail(restored);
    nodes.cluster.start(restored);
    nodes.await(() -> nodes.cluster.failure(restored) != null);
    assertThat(nodes.cluster.failure(restored)).contains("the data directory is an old copy");
  }

  private RepairRounds rounds() {
    return nodes.metadata().repairRounds();
  }

  /** Otherwise a cluster with one dead node would read all its new data every hour. */
  @Test
  void anAbsentNodeCausesOnlyTwoComparisonsOfRecentData() {
    nodes.cluster.hosts().getLast().kill();
    List<Boolean> comparisons = new ArrayList<>();
    for (int round = 0; round < 5; round++) {
      keys.forEach(key -> nodes.write(nodes.first, key, 1, ConsistencyLevel.QUORUM));
      nodes.await(() -> rounds().newest().step() == RepairRound.Step.COMPARING);
      comparisons.add(!rounds().compareSince().isEmpty());
      nodes.runRounds(1);
    }
    assertThat(comparisons).containsExactly(true, true, false, false, false);
  }
}
