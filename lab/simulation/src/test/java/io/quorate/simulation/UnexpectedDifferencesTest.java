package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Shards;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Murmur3;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SmallRows;
import io.quorate.simulation.model.History;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.TokenRange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * If this breaks, {@code repair status} reports unexpected differences after a node was merely
 * down, and operators learn to ignore the sign of a real loss.
 */
class UnexpectedDifferencesTest {
  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final SmallRows table =
      new SmallRows(cluster, new UUID(1, 1), "ks", "t", TableOptions.DEFAULT);

  /** Not the first replica of the keys, so that another node compares them and counts. */
  private final SimulatedHost victim = cluster.hosts().getLast();

  /** The first replica of the keys. */
  private final SimulatedHost writer = cluster.hosts().getFirst();

  /** Keys that the next round compares completely. */
  private List<Integer> keys = List.of();

  @BeforeEach
  void start() {
    cluster.settings().hintWindowMillis = 0;
    cluster.settings().repairIntervalMillis = 300_000;
    cluster.startAll();
    Registers metadata = new Registers(cluster, new History());
    metadata.change(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata("ks", new Replication.Simple(3), true), false));
    metadata.change(new MetadataChange.CreateTable(table.table(), false));
    world.runFor(TimeUnit.SECONDS.toNanos(100));
    ClusterMetadata now = cluster.node(writer).coordinator().metadata();
    UUID comparing = cluster.node(writer).coordinator().localHostId();
    List<TokenRange> checked =
        rounds()
            .completelyCompared(now.placement().tokensOfFirstReplica(comparing, "ks", Set.of()));
    keys =
        IntStream.range(0, 30_000)
            .filter(key -> TokenRange.anyContains(checked, token(key)))
            .boxed()
            .toList();
  }

  private static byte[] bytes(int key) {
    return ByteBuffer.allocate(4).putInt(key).array();
  }

  private static long token(int key) {
    return Murmur3.token(bytes(key));
  }

  private RepairRounds rounds() {
    return cluster.node(writer).coordinator().metadata().repairRounds();
  }

  private void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, TimeUnit.MINUTES.toNanos(10))).isTrue();
  }

  private void awaitComparison() {
    await(() -> rounds().newest().step() == RepairRound.Step.COMPARING);
  }

  private void awaitEnd() {
    await(() -> rounds().newest().step() == RepairRound.Step.DONE);
  }

  private void write(long micros) {
    world.runFor(
        TimeUnit.SECONDS.toNanos(15)); // no hints are kept for a node that is known to be down
    keys.forEach(key -> table.write(writer, key, 1, micros, ConsistencyLevel.QUORUM, ok -> {}));
    world.runFor(TimeUnit.SECONDS.toNanos(3));
  }

  /** The node misses writes during the comparison, and perhaps old ones before the round. */
  @ParameterizedTest
  @CsvSource({"false, 20", "true, 100", "true, 105"})
  @Tag("soak")
  void writesThatANodeHasMissedAreExpected(boolean isBeforeRound, int downSeconds) {
    if (isBeforeRound) {
      victim.kill();
      write(1);
      cluster.start(victim);
    }
    awaitComparison();
    victim.kill();
    if (!isBeforeRound) {
      write(cluster.node(writer).coordinator().nextTimestampMicros());
    }
    world.runFor(TimeUnit.SECONDS.toNanos(downSeconds));
    cluster.start(victim);
    awaitEnd();
    assertThat(cluster.node(writer).parts().repair().rounds().counters().differences())
        .isPositive();
    assertThat(cluster.node(writer).parts().repair().rounds().counters().unexpectedDifferences())
        .isZero();
  }

  /** The negative control: no node knows that two replicas lack this old row. */
  @Test
  @Tag("ci")
  void anOldRowOfOneReplicaIsUnexpected() {
    int key = keys.getFirst();
    byte[] row =
        new FragmentWriter()
            .begin(table.table().id(), token(key), bytes(key))
            .beginRow(new byte[] {0x40})
            .rowLiveness(1)
            .endRow()
            .finish();
    var shard = cluster.shard(victim, Shards.ownerIndex(token(key), 2));
    shard.execute(() ->
        cluster
            .node(victim)
            .engine()
            .apply(Mutation.of(row), Long.MAX_VALUE, SyncStart.AT_ONCE, shard, outcome -> {}));
    awaitComparison();
    awaitEnd();
    assertThat(cluster.node(writer).parts().repair().rounds().counters().unexpectedDifferences())
        .isEqualTo(1);
  }
}
