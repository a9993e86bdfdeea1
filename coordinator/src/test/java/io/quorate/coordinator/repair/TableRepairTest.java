package io.quorate.coordinator.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Callback;
import io.quorate.environment.Throttle;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.BeginRound;
import io.quorate.metadata.MetadataChange.CloseRound;
import io.quorate.metadata.MetadataChange.EndComparison;
import io.quorate.metadata.schema.Replication;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, {@code nodetool repair} leaves replicas different, or reads far too much. */
class TableRepairTest {
  private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final SimulatedReplicas nodes = new SimulatedReplicas(3, new Replication.Simple(3));
  private final Peer first = nodes.peer(1);
  private final Peer second = nodes.peer(2);
  private final Peer third = nodes.peer(3);

  TableRepairTest() throws IOException {}

  /** Records the progress, and the report in the end. */
  private static final class Progress implements TableRepair.Listener {
    final List<Double> shares = new ArrayList<>();
    final List<TableRepair.Report> reports = new ArrayList<>();
    boolean isCancelled;

    @Override
    public boolean isCancelled() {
      return isCancelled;
    }

    @Override
    public void compared(long bytes, double share) {
      shares.add(share);
    }

    @Override
    public void ended(TableRepair.Report report) {
      reports.add(report);
    }
  }

  private TableRepair.Scope scope(TokenRange... tokens) {
    return new TableRepair.Scope(
        SimulatedReplicas.TABLE_ID, List.of(tokens), false, TableRepair.Kind.COMPLETE, Set.of());
  }

  private TableRepair.Report repair(Peer at) {
    Progress progress = new Progress();
    at.onShard(() -> at.repairs.repair(scope(TokenRange.ALL), progress));
    assertThat(nodes.world.runUntil(() -> !progress.reports.isEmpty(), LIMIT_NANOS)).isTrue();
    assertThat(progress.shares).isSorted().endsWith(1.0);
    return progress.reports.getFirst();
  }

  @Test
  void eachReplicaGetsTheRowsThatItLacks() {
    for (int key = 0; key < 300; key++) {
      switch (key % 100) {
        case 7 -> nodes.put(key, first, second);
        case 8 -> nodes.put(key, third);
        default -> nodes.put(key, first, second, third);
      }
    }
    assertThat(third.has(107)).isFalse();

    assertThat(repair(second).problems()).isEmpty();

    for (int key = 0; key < 300; key++) {
      assertThat(first.has(key) && second.has(key) && third.has(key)).as("key " + key).isTrue();
    }
    assertThat(repair(second).differences()).isZero();
  }

  @Test
  void scatteredRowsOfASmallTableShareTheirReads() {
    for (int key = 0; key < 200; key++) {
      nodes.put(key, first, second);
    }
    nodes.world.links().delay(third.host.name(), TimeUnit.MILLISECONDS.toNanos(100));
    long beganNanos = nodes.world.nowNanos();
    assertThat(repair(first).differences()).isGreaterThan(100);
    assertThat(nodes.world.nowNanos() - beganNanos).isLessThan(TimeUnit.SECONDS.toNanos(20));
    assertThat(repair(first).differences()).isZero();
  }

  @Test
  void pagesThatEndBetweenDifferencesSkipNoneOfThem() {
    first.local.engine().pacer().watch(nodes.world::elapsedNanos); // a busy node has short pages
    for (int key = 0; key < 6_000; key++) {
      nodes.put(
          key, key % 17 == 0 ? new Peer[] {first, second} : new Peer[] {first, second, third});
    }
    assertThat(repair(first).differences()).isPositive();
    assertThat(repair(first).differences()).isZero();
  }

  /** One replica has everything in memory, another one in files, so their pages end elsewhere. */
  @Test
  void pagesDoNotMakeEqualPartitionsDifferent() throws IOException {
    byte[] key = SimulatedReplicas.key(5);
    long token = SimulatedReplicas.token(5);
    for (int chunk = 0; chunk < 20; chunk++) {
      FragmentWriter rows = new FragmentWriter().begin(SimulatedReplicas.TABLE_ID, token, key);
      for (int row = 0; row < 100; row++) {
        byte[] rowKey = ByteBuffer.allocate(5).put((byte) 0x40).putInt(100 * chunk + row).array();
        rows.beginRow(rowKey).rowLiveness(10).cell(1, null, 10, new byte[700]).endRow();
      }
      nodes.apply(rows.finish(), first, second, third);
    }
    byte[] begin = ByteBuffer.allocate(5).put((byte) 0x40).putInt(50).array();
    byte[] deletions =
        new FragmentWriter()
            .begin(SimulatedReplicas.TABLE_ID, token, key)
            .partitionDeletion(5, 1_900_000_000L)
            .rangeTombstone(begin, RowKeys.highest(), 8, 1_900_000_000L)
            .finish();
    nodes.apply(deletions, first);
    Peer flushed = first.flushAndStart();
    nodes.apply(deletions, second, third);

    TableRepair.Report report = repair(flushed);

    assertThat(report.differences()).isZero();
    assertThat(flushed.coordinator.readRepairs()).isZero();
  }

  /** Compaction purges old tombstones at each replica in its own time. */
  @Test
  void tombstonesThatAReplicaMayHavePurgedAreNoDifference() {
    completeRound(10_000);
    completeRound(20_000);
    nodes.put(5, first, second, third);
    byte[] begin = ByteBuffer.allocate(5).put((byte) 0x50).putInt(50).array();
    nodes.apply(
        new FragmentWriter()
            .begin(SimulatedReplicas.TABLE_ID, SimulatedReplicas.token(5), SimulatedReplicas.key(5))
            .partitionDeletion(5, 1_000)
            .rangeTombstone(begin, RowKeys.highest(), 8, 1_000)
            .finish(),
        second);

    assertThat(repair(first).differences()).isZero();
  }

  private long newestRound() {
    return nodes.metadata().repairRounds().newest().number();
  }

  /** Closes a repair round in which all nodes report that they lack nothing. */
  private void completeRound(long wallSeconds) {
    ClusterMetadata begun =
        nodes.change(new BeginRound(newestRound(), wallSeconds, 0, new TreeSet<>(), false));
    long round = begun.repairRounds().newest().number();
    for (Peer peer : List.of(first, second, third)) {
      nodes.change(
          new CloseRound(
              round,
              peer.info.hostId(),
              wallSeconds,
              Long.MAX_VALUE,
              new TreeSet<>(),
              false,
              new TreeMap<>(),
              false));
    }
    long step = nodes.metadata().repairRounds().newest().stepEpoch();
    for (Peer peer : List.of(first, second, third)) {
      nodes.change(new EndComparison(step, peer.info.hostId()));
    }
    for (Peer peer : List.of(first, second, third)) {
      peer.ring.adopt(nodes.metadata());
    }
  }

  /** After a repair round, only the rows are read that a replica may lack. */
  @Test
  void onlyDataThatAReplicaMayLackIsCompared() {
    completeRound(10_000);
    nodes.put(1, first, second);
    nodes.put(2, first, second);
    ClusterMetadata begun =
        nodes.change(new BeginRound(newestRound(), 20_000, 0, new TreeSet<>(), false));
    long round = begun.repairRounds().newest().number();
    for (Peer peer : List.of(first, second, third)) {
      nodes.change(
          new CloseRound(
              round,
              peer.info.hostId(),
              20_000,
              Long.MIN_VALUE,
              new TreeSet<>(List.of(third.info.hostId())),
              false,
              new TreeMap<>(),
              false));
    }
    Progress progress = new Progress();
    TableRepair.Scope lacking =
        new TableRepair.Scope(
            SimulatedReplicas.TABLE_ID,
            List.of(TokenRange.ALL),
            false,
            TableRepair.Kind.LACKING,
            Set.of());
    first.onShard(() -> first.repairs.repair(lacking, progress));
    nodes.run(TimeUnit.SECONDS.toNanos(10));
    assertThat(progress.reports.getFirst().comparedBytes()).as("no replica lacks any").isZero();

    first.ring.adopt(nodes.metadata());
    second.ring.adopt(nodes.metadata());
    third.ring.adopt(nodes.metadata());
    first.onShard(() -> first.repairs.repair(lacking, progress));
    nodes.run(TimeUnit.SECONDS.toNanos(10));
    assertThat(progress.reports.getLast().differences()).isPositive();
    assertThat(third.has(1) && third.has(2)).isTrue();
  }

  @Test
  void replicasAreComparedWhileAnotherOneIsDown() {
    nodes.put(1, first);
    nodes.dead.add(third.info.hostId());

    TableRepair.Report report = repair(first);

    assertThat(report.problems()).containsExactly(third.info.internode() + " is down");
    assertThat(report.skipped()).containsExactly(TokenRange.ALL);
    assertThat(second.has(1)).isTrue();
  }

  @Test
  void onlyTheGivenRangesAreRepaired() {
    nodes.put(1, first, second);
    nodes.put(2, first, second);
    long token = SimulatedReplicas.token(1);
    Progress progress = new Progress();
    first.onShard(() -> first.repairs.repair(scope(new TokenRange(token, token)), progress));
    nodes.run(TimeUnit.SECONDS.toNanos(5));

    assertThat(progress.reports.getFirst().skipped()).isEmpty();
    assertThat(third.has(1)).isTrue();
    assertThat(third.has(2)).isFalse();
  }

  @Test
  void aReplicaThatDoesNotAnswerIsNamed() {
    nodes.put(1, first, second);
    third.host.pause(LIMIT_NANOS);

    assertThat(repair(first).problems()).contains(third.info.internode() + ": no answer in time");
  }

  @Test
  void aRequestThatWasLostIsSentAgainWhenItsReplicaIsUp() {
    nodes.put(1, first, second);
    nodes.world.links().cut(first.host.name(), third.host.name());
    Progress progress = new Progress();
    first.onShard(() -> first.repairs.repair(scope(TokenRange.ALL), progress));
    nodes.run(TimeUnit.SECONDS.toNanos(5));
    nodes.world.links().heal();

    first.internode.nodeUp(second.info.hostId());
    nodes.run(TimeUnit.SECONDS.toNanos(20));
    assertThat(progress.reports).as("the request to the third node still waits").isEmpty();

    first.internode.nodeUp(third.info.hostId());
    nodes.run(TimeUnit.SECONDS.toNanos(20));
    assertThat(progress.reports).hasSize(1).allMatch(report -> report.problems().isEmpty());
    assertThat(third.has(1)).isTrue();
  }

  /** Nothing sends such a write again, so its late answer must still count. */
  @Test
  void aRepairWriteKeepsWaitingWhenItsReplicaIsUp() {
    nodes.put(1, first, second);
    nodes.world.links().delay(third.host.name(), TimeUnit.SECONDS.toNanos(2));
    Progress progress = new Progress();
    first.onShard(() -> first.repairs.repair(scope(TokenRange.ALL), progress));
    for (int i = 0; i < 1_000 && !third.has(1); i++) {
      nodes.run(TimeUnit.MILLISECONDS.toNanos(200));
    }

    first.internode.nodeUp(third.info.hostId());

    assertThat(nodes.world.runUntil(() -> !progress.reports.isEmpty(), LIMIT_NANOS)).isTrue();
    assertThat(progress.reports.getFirst().problems()).isEmpty();
  }

  /** A replica that waits for a rate limit beyond the deadline keeps no place for other nodes. */
  @Test
  void aSumThatCannotEndInTimeIsGivenUpAtOnce() {
    nodes.valueBytes = 60_000;
    for (int key = 0; key < 10; key++) {
      nodes.put(key, first);
    }
    List<ReplicaRefusal> refusals = new ArrayList<>();
    RangeChecksum.Request slow =
        new RangeChecksum.Request(
            SimulatedReplicas.TABLE_ID, TokenRange.ALL, 1_800_000_000L, Purge.NONE);
    first.onShard(() ->
        new RangeChecksum(
                first.environment.clock(),
                first.local,
                new Throttle(first.environment.clock(), 1),
                slow,
                first.environment.clock().nanos() + TimeUnit.MINUTES.toNanos(1),
                Callback.of(result -> {}, refusals::add))
            .readPage());
    nodes.run(TimeUnit.SECONDS.toNanos(1));

    assertThat(refusals)
        .extracting(ReplicaRefusal::kind)
        .containsExactly(ReplicaRefusal.Kind.TIMEOUT);
  }

  @Test
  void itCanBeCancelled() {
    nodes.put(1, first, second);
    Progress progress = new Progress();
    progress.isCancelled = true;
    first.onShard(() -> first.repairs.repair(scope(TokenRange.ALL), progress));
    nodes.run(TimeUnit.SECONDS.toNanos(1));

    assertThat(progress.reports).hasSize(1);
    assertThat(third.has(1)).isFalse();
  }
}
