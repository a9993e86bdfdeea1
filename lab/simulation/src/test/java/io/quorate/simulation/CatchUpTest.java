package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.model.History;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, the catch-up of a node makes rows unavailable, or drops acknowledged writes. */
@Tag("soak")
class CatchUpTest {
  private final RoundsCluster nodes = new RoundsCluster(8, 1, 40);
  private final SimulatedHost behind = nodes.cluster.hosts().getLast();
  private final UUID behindId = nodes.cluster.node(behind).coordinator().localHostId();

  /** Returns a decommission in which the last node gains ranges. */
  private BeginTransition decommission() {
    ClusterMetadata metadata = nodes.metadata();
    return metadata.nodes().stream()
        .filter(node -> !node.internode().host().equals(nodes.first.name()))
        .map(node -> BeginTransition.of(Transition.Kind.LEAVE, node, false))
        .filter(leave ->
            MetadataRules.apply(metadata, leave) instanceof ChangeOutcome.Applied applied
                && applied.metadata().transitions().getFirst().receivers().contains(behindId))
        .findFirst()
        .orElseThrow();
  }

  private void beginWithoutTheNode(BeginTransition leave) {
    behind.kill();
    new Registers(nodes.cluster, new History()).change(leave);
  }

  private boolean isBehind() {
    return nodes.metadata().missed().nodes().contains(behindId);
  }

  private void awaitEnd() {
    nodes.await(() -> isBehind() && !nodes.metadata().isChanging());
  }

  /** Starts the node, and lets its catch-up hang at the first fetch. */
  private void beginCatchUp() {
    nodes.fetches.stall(TimeUnit.MINUTES.toNanos(10));
    nodes.restart(behind);
    nodes.await(() -> nodes.metadata().transitions().stream().anyMatch(Transition::mayStream));
    nodes.world.runFor(TimeUnit.SECONDS.toNanos(5));
  }

  @Test
  void aNodeThatCatchesUpServesItsOtherRows() {
    int key = nodes.key(each -> nodes.holds(behind, each));
    beginWithoutTheNode(decommission());
    awaitEnd();
    beginCatchUp();

    nodes.write(nodes.first, key, 1, ConsistencyLevel.ALL);

    assertThat(isBehind()).isTrue();
  }

  @Test
  void aNodeThatCatchesUpRestoresItsOtherRowsToADamagedReplica() throws IOException {
    int key = nodes.key(each -> nodes.holds(behind, each) && !nodes.holds(nodes.first, each));
    beginWithoutTheNode(decommission());
    awaitEnd();
    beginCatchUp();
    List<SimulatedHost> others =
        nodes.cluster.hosts().stream()
            .filter(host -> host != behind && nodes.holds(host, key))
            .toList();
    others.getLast().kill();
    nodes.world.runFor(TimeUnit.SECONDS.toNanos(15));
    nodes.write(nodes.first, key, 1, ConsistencyLevel.QUORUM);

    nodes.cluster.node(others.getFirst()).engine().flushAll(Callback.ended(() -> {}));
    nodes.world.runFor(TimeUnit.SECONDS.toNanos(1));
    nodes.damage(others.getFirst(), nodes.table.table().id());
    nodes.restart(others.getLast());
    nodes.await(() -> !nodes.isDamaged(others.getFirst()));

    assertThat(nodes.table.stored(key)).containsEntry(others.getFirst().name(), 1L);
  }

  /** Each round flushes all memtables of the cluster, and a node can be behind for hours. */
  @Test
  void aNodeThatIsBehindCausesNoEarlyRounds() {
    beginWithoutTheNode(decommission());
    awaitEnd();
    beginCatchUp();
    nodes.runRounds(3);
    long before = nodes.metadata().repairRounds().compared();

    for (int key = 0; key < 120; key++) {
      nodes.write(behind, key, 1, ConsistencyLevel.QUORUM);
      nodes.world.runFor(TimeUnit.SECONDS.toNanos(1));
    }

    assertThat(nodes.metadata().repairRounds().compared() - before).isBetween(2L, 3L);
  }

  /** The other replica that has acknowledged such a write may be down, or die during the fetch. */
  @Test
  void aNodeThatCatchesUpKeepsTheWritesThatItHasAcknowledged() {
    ClusterMetadata before = nodes.metadata();
    nodes.fetches.stall(TimeUnit.MINUTES.toNanos(10));
    beginWithoutTheNode(decommission());
    nodes.await(() -> nodes.metadata().transitions().stream().anyMatch(Transition::mayStream));
    nodes.restart(behind);
    nodes.runRounds(1);
    int key =
        nodes.key(each ->
            nodes.holds(behind, each)
                && !before.placement().holders("ks", KeyedTables.token(each)).contains(behindId));
    nodes.write(nodes.first, key, 1, ConsistencyLevel.ALL);
    behind.kill();
    nodes.fetches.stall(0);
    awaitEnd();
    nodes.runRounds(4);

    beginCatchUp();

    assertThat(nodes.table.stored(key)).containsEntry(behind.name(), 1L);
  }

  /** The catch-up would remove such a write, and a quorum of the new replicas could lack it. */
  @Test
  void aNodeThatWasLeftOutAcknowledgesNoWriteThatLooksOutdated() {
    nodes.runRounds(4);
    ClusterMetadata before = nodes.metadata();
    nodes.fetches.stall(TimeUnit.MINUTES.toNanos(10));
    beginWithoutTheNode(decommission());
    nodes.await(() -> nodes.metadata().transitions().stream().anyMatch(Transition::mayStream));
    nodes.restart(behind);
    nodes.runRounds(1);
    int gained =
        nodes.key(each ->
            nodes.holds(behind, each)
                && !before.placement().holders("ks", KeyedTables.token(each)).contains(behindId));
    int own =
        nodes.key(
            each -> before.placement().holders("ks", KeyedTables.token(each)).contains(behindId));

    assertThat(isOldWriteAcknowledged(nodes.first, gained, ConsistencyLevel.ALL)).isFalse();
    assertThat(isOldWriteAcknowledged(behind, gained, ConsistencyLevel.ALL)).isFalse();
    assertThat(isOldWriteAcknowledged(nodes.first, gained, ConsistencyLevel.QUORUM)).isTrue();
    assertThat(isOldWriteAcknowledged(nodes.first, own, ConsistencyLevel.ALL)).isTrue();
  }

  private boolean isOldWriteAcknowledged(SimulatedHost via, int key, ConsistencyLevel level) {
    List<Boolean> answers = new ArrayList<>();
    nodes.table.write(via, key, 1, 1_000, level, answers::add);
    nodes.await(() -> !answers.isEmpty());
    return answers.getFirst();
  }
}
