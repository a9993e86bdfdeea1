package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Answer;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.Replication;
import io.quorate.metadata.Transition;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.maintenance.CompactionOptions;
import io.quorate.sstable.maintenance.Maintenance;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a node that gains a range loses rows that it has fetched, or brings deleted rows
 * back from the time when it owned the range before. Random runs hardly meet these cases.
 */
class GainedRangesTest {
  private static final int ROWS = 40;

  private final RoundsCluster nodes = new RoundsCluster(4, 4, 6);
  private final SimulatedHost last = nodes.cluster.hosts().getLast();
  private final UUID table = nodes.table.table().id();

  private UUID hostId(SimulatedHost host) {
    return nodes.cluster.node(host).coordinator().localHostId();
  }

  private void alter(int factor) {
    new Registers(nodes.cluster, new History())
        .change(
            new MetadataChange.AlterKeyspace(
                "ks", new Replication.Simple(factor), true, SyncMode.DEFAULT));
    nodes.world.runFor(SECONDS.toNanos(1));
  }

  private void awaitEnd() {
    nodes.await(() -> !nodes.metadata().isChanging());
    nodes.world.runFor(SECONDS.toNanos(1));
  }

  private boolean isReceiver(UUID hostId) {
    return nodes.metadata().transitions().stream().anyMatch(it -> it.receivers().contains(hostId));
  }

  /** Writes rows, and lets the horizon pass them. */
  private void writeOldRows() {
    for (int key = 0; key < ROWS; key++) {
      nodes.write(nodes.first, key, 1, ConsistencyLevel.ALL);
    }
    nodes.runRounds(4);
    nodes.compact();
  }

  private void assertEachReplicaHasItsRows(int factor) {
    for (int key = 0; key < ROWS; key++) {
      assertThat(nodes.table.stored(key).values())
          .as("row %d", key)
          .hasSize(factor)
          .containsOnly(1L);
    }
  }

  private long read(int key, ConsistencyLevel level) {
    List<Long> values = new ArrayList<>();
    nodes.table.read(nodes.first, key, level, values::add);
    nodes.await(() -> !values.isEmpty());
    return values.getFirst();
  }

  /** The last node has no space to remove rows, neither after its loss nor after its gain. */
  @Test
  void rowsThatACleanupHasLeftAreNotRead() {
    writeOldRows();
    Maintenance maintenance = nodes.cluster.node(last).engine().maintenance();
    maintenance.configure(new CompactionOptions(1, 0, Double.MIN_NORMAL, 1_000));
    ClusterMetadata before = nodes.metadata();
    alter(2);
    awaitEnd();
    int key =
        nodes.key(each ->
            before.holders("ks", SmallRows.token(each)).contains(hostId(last))
                && !nodes.holds(last, each));
    assertThat(key).isLessThan(ROWS);
    nodes.write(nodes.first, key, 0, ConsistencyLevel.ALL);
    nodes.runRounds(5);
    nodes.compact();
    assertThat(nodes.table.hasTombstone(key)).isFalse();

    alter(3);
    assertThat(read(key, ConsistencyLevel.ALL)).as("the read fails").isEqualTo(-1);
    assertThat(read(key, ConsistencyLevel.QUORUM)).isZero();
    maintenance.configure(CompactionOptions.DEFAULT);
    awaitEnd();

    assertThat(nodes.table.stored(key).values()).containsExactly(0L, 0L, 0L);
  }

  /** Each read needs the new replica, and repairs it. So the second read finds an old row there. */
  @Test
  void aNewReplicaAnswersWhileTheChangeWaitsForANodeThatIsDown() {
    writeOldRows();
    SimulatedHost down = nodes.cluster.hosts().get(1);
    int key = nodes.key(each -> nodes.holds(down, each) && !nodes.holds(last, each));
    down.kill();

    alter(4);

    assertThat(nodes.metadata().transitions()).noneMatch(Transition::mayStream).isNotEmpty();
    assertThat(read(key, ConsistencyLevel.QUORUM)).isOne();
    assertThat(read(key, ConsistencyLevel.QUORUM)).isOne();
  }

  /** The node neither knows that its fetch has ended, nor has it recorded any progress. */
  @Test
  void aRestartJustAfterTheFetchRemovesNoRows() {
    writeOldRows();
    nodes.fetches.stall(SECONDS.toNanos(20));
    SimulatedHost joining = nodes.cluster.addHost();
    joining.disk().fail(Operation.WRITE, "streaming-");
    nodes.cluster.start(joining);
    nodes.await(() -> nodes.metadata().isChanging());
    nodes.await(() -> nodes.metadata().transitions().getFirst().receivers().isEmpty());
    joining.kill();
    nodes.cluster.hosts().forEach(other -> nodes.world.links().cut(joining.name(), other.name()));
    nodes.fetches.stall(Long.MAX_VALUE / 2);

    nodes.cluster.start(joining);
    nodes.world.runFor(SECONDS.toNanos(3));
    nodes.world.links().heal();
    nodes.await(() -> nodes.cluster.serves(joining));
    awaitEnd();

    assertEachReplicaHasItsRows(3);
  }

  @Test
  void fetchedRowsThatAreDamagedDuringTheChangeAreFetchedAgain() throws IOException {
    writeOldRows();
    SimulatedHost slow = nodes.cluster.hosts().get(1);
    slow.disk().fail(Operation.WRITE, table.toString());
    alter(4);
    nodes.await(() -> !isReceiver(hostId(last)));

    for (Path file : last.disk().files()) {
      if (file.toString().matches(".*/tables/" + table + "/.*[.]sst")) {
        last.disk().flipBit(file, 8 * 20);
      }
    }
    StorageEngine engine = nodes.cluster.node(last).engine();
    engine.maintenance().verify(table, Answer.ended(() -> {}));
    nodes.await(() -> !engine.repairState().damagedTokens().isEmpty());
    nodes.await(() -> engine.repairState().damagedTokens().isEmpty());
    assertThat(nodes.metadata().isChanging()).isTrue();
    slow.disk().heal();
    awaitEnd();

    assertEachReplicaHasItsRows(4);
  }
}
