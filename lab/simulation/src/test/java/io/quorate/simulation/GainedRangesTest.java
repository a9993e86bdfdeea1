package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.coordinator.replica.GainGuard;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.Shards;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.Replication;
import io.quorate.node.ownership.Streaming;
import io.quorate.paxos.RegisterRows;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Accounts;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.compaction.Maintenance;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.table.ReadFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a node that gains a range loses rows that it has fetched, or brings deleted rows
 * back from the time when it owned the range before. Random runs hardly meet these cases.
 */
@Tag("soak")
class GainedRangesTest {
  private static final int ROWS = 40;

  private final RoundsCluster nodes = new RoundsCluster(4, 4, 6);
  private final SimulatedHost last = nodes.cluster.hosts().getLast();
  private final UUID table = nodes.table.table().id();

  private UUID hostId(SimulatedHost host) {
    return nodes.cluster.node(host).coordinator().localHostId();
  }

  private void alter(int factor) {
    nodes.change(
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
            before.placement().holders("ks", KeyedTables.token(each)).contains(hostId(last))
                && !nodes.holds(last, each));
    assertThat(key).isLessThan(ROWS);
    nodes.write(nodes.first, key, 0, ConsistencyLevel.ALL);
    nodes.runRounds(5);
    nodes.compact();
    assertThat(nodes.table.hasTombstone(key)).isFalse();

    alter(3);
    assertThat(read(key, ConsistencyLevel.ALL)).as("the read fails").isEqualTo(-1);
    assertThat(read(key, ConsistencyLevel.QUORUM)).isZero();
    assertThat(nodes.trouble(last)).contains("outdated rows", "bytes are needed");
    maintenance.configure(CompactionOptions.DEFAULT);
    awaitEnd();

    assertThat(nodes.table.stored(key).values()).containsExactly(0L, 0L, 0L);
  }

  private List<String> execute(String cql) {
    return new Accounts(nodes.cluster, "none", 0).execute(nodes.first, cql);
  }

  /** Inserts a row on a condition, takes it from the last node, and returns its key. */
  private int loseAConditionalUpdate() {
    int key = nodes.key(each -> holdsAsThird(last, each));
    execute(insertion(key));
    nodes.world.runFor(SECONDS.toNanos(1));
    alter(2);
    awaitEnd();
    assertThat(hasRegister(last, key)).isTrue();
    return key;
  }

  private static String insertion(int key) {
    return "INSERT INTO ks.t (k, v) VALUES (%d, 1) IF NOT EXISTS".formatted(key);
  }

  private boolean holdsAsThird(SimulatedHost host, int key) {
    return nodes
        .metadata()
        .replicas("ks", KeyedTables.token(key))
        .get(2)
        .hostId()
        .equals(hostId(host));
  }

  private boolean hasRegister(SimulatedHost host, int key) {
    long token = KeyedTables.token(key);
    ReadLimits all = ReadLimits.all(nodes.cluster.wallSeconds(host));
    ReadCommand read =
        new ReadCommand(InternalTable.REGISTERS.id(), token, KeyedTables.key(key), all);
    RecordingCallback<ReadResult, ReadFailure> found = new RecordingCallback<>();
    nodes
        .cluster
        .shard(host, Shards.ownerIndex(token, 2))
        .execute(() -> nodes.cluster.node(host).engine().read(read, found));
    nodes.await(() -> !found.isOpen());
    return !RegisterRows.registers(found.value().fragment()).isEmpty();
  }

  @Test
  void aFormerOwnerDeletesItsRegisters() {
    int key = loseAConditionalUpdate();
    nodes.world.runFor(MINUTES.toNanos(16));

    assertThat(hasRegister(last, key)).isFalse();
  }

  /** The last node is down while the owners delete their registers and purge the tombstone. */
  @Test
  void aConditionalUpdateFromAnEarlierOwnershipIsNotAppliedAgain() {
    int key = loseAConditionalUpdate();
    last.kill();
    nodes.write(nodes.first, key, 0, ConsistencyLevel.ALL);
    nodes.world.runFor(MINUTES.toNanos(16));
    nodes.compact();
    nodes.compactRegisters();
    assertThat(nodes.table.hasTombstone(key)).isFalse();

    alter(3);
    nodes.restart(last);
    awaitEnd();
    SimulatedHost other =
        nodes.cluster.hosts().stream()
            .filter(host -> host != nodes.first && host != last && nodes.holds(host, key))
            .findFirst()
            .orElseThrow();
    other.kill();
    nodes.world.runFor(SECONDS.toNanos(10));

    assertThat(execute("UPDATE ks.t SET v = 2 WHERE k = %d IF EXISTS".formatted(key)))
        .containsExactly("false");
  }

  /** The registers of the sources have the insertion for longer than its tombstone is kept. */
  @Test
  void aFetchedRegisterDoesNotBringADeletedRowBack() {
    int key = loseAConditionalUpdate();
    nodes.write(nodes.first, key, 0, ConsistencyLevel.ALL);
    nodes.runRounds(5);
    nodes.compact();
    assertThat(nodes.table.hasTombstone(key)).isFalse();

    alter(3);
    awaitEnd();

    assertThat(hasRegister(last, key)).isTrue();
    assertThat(read(key, ConsistencyLevel.ALL)).isZero();
  }

  /** The table is truncated after the insertion, which stays in the registers of the sources. */
  @Test
  void aFetchedRegisterDoesNotUndoATruncation() {
    int key = nodes.key(each -> holdsAsThird(last, each));
    alter(2);
    awaitEnd();
    execute(insertion(key));
    execute("TRUNCATE ks.t");

    alter(3);
    awaitEnd();

    assertThat(hasRegister(last, key)).isTrue();
    assertThat(read(key, ConsistencyLevel.ALL)).isZero();
  }

  /** With two replicas, each decision needs the new one. */
  @Test
  void conditionalUpdatesDoNotWaitForTheRemovalOfRows() {
    decideBeforeTheRowsAreRemoved();
  }

  /** The fetch may not bring the vote back: the old owners may get the proposal only later. */
  @Test
  void aRestartBeforeTheFetchKeepsTheVotes() {
    int key = decideBeforeTheRowsAreRemoved();
    nodes.fetches.stall(Long.MAX_VALUE / 2);
    last.kill();
    nodes.restart(last);
    nodes.world.runFor(SECONDS.toNanos(10));
    assertThat(hasRegister(last, key)).isTrue();
  }

  @Test
  void aNodeThatHasVotedVotesAgainWithoutTheMetadataRing() {
    int key = decideBeforeTheRowsAreRemoved();
    last.kill();
    cutOff(last);
    nodes.restart(last);
    GainGuard guard = nodes.cluster.node(last).parts().data().replicas().local().guard();
    assertThat(nodes.cluster.metadata(last).isChanging()).isTrue();
    assertThat(guard.mayHaveOutdatedRegisters(table, KeyedTables.token(key))).isFalse();
  }

  /** Returns the key of a conditional update for which the last node has voted. */
  private int decideBeforeTheRowsAreRemoved() {
    writeOldRows();
    Maintenance maintenance = nodes.cluster.node(last).engine().maintenance();
    maintenance.configure(new CompactionOptions(1, 0, Double.MIN_NORMAL, 1_000));
    alter(1);
    awaitEnd();
    ClusterMetadata before = nodes.metadata();
    alter(2);
    int key =
        nodes.key(each ->
            each >= ROWS
                && nodes.holds(last, each)
                && !before
                    .placement()
                    .holders("ks", KeyedTables.token(each))
                    .contains(hostId(last)));

    String other =
        " KEYSPACE other WITH replication = {'class': 'SimpleStrategy', 'replication_factor': %d}";
    execute("CREATE" + other.formatted(1));
    execute("CREATE TABLE other.t (k int PRIMARY KEY)");
    execute("ALTER" + other.formatted(2));

    assertThat(execute(insertion(key))).containsExactly("true");
    assertThat(nodes.trouble(last)).contains("outdated rows");
    return key;
  }

  /** Its catch-up will remove its registers, and may fetch them from a replica that lacks some. */
  @Test
  void aNodeThatWasLeftOutDoesNotDecideWhenItIsBack() {
    writeOldRows();
    SimulatedHost other = nodes.cluster.hosts().get(1);
    int key = nodes.key(each -> each >= ROWS && !nodes.holds(last, each));
    nodes.fetches.stall(Long.MAX_VALUE / 2);
    alter(4);
    cutOff(last);
    nodes.await(() -> nodes.metadata().transitions().getFirst().absent().contains(hostId(last)));
    nodes.world.links().heal();
    nodes.world.runFor(SECONDS.toNanos(10));
    other.kill();

    assertThatThrownBy(() -> execute(insertion(key))).hasMessageContaining("WRITE_TIMEOUT");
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

  private Path streamingLog(SimulatedHost host) {
    return host.disk().files().stream()
        .filter(file -> file.toString().matches(".*/streaming-[0-9]+"))
        .findFirst()
        .orElseThrow();
  }

  private void cutOff(SimulatedHost host) {
    nodes.cluster.hosts().forEach(other -> nodes.world.links().cut(host.name(), other.name()));
  }

  /** The node does not know that its fetch has ended. Its log is gone, as after the change. */
  @Test
  void aRestartJustAfterTheFetchRemovesNoRows() throws IOException {
    writeOldRows();
    nodes.fetches.stall(SECONDS.toNanos(20));
    SimulatedHost joining = nodes.cluster.addHost();
    nodes.cluster.start(joining);
    nodes.await(() -> nodes.metadata().isChanging());
    nodes.await(() -> nodes.metadata().transitions().getFirst().receivers().isEmpty());
    joining.kill();
    joining.disk().delete(streamingLog(joining));
    cutOff(joining);
    nodes.fetches.stall(Long.MAX_VALUE / 2);

    nodes.cluster.start(joining);
    nodes.world.runFor(SECONDS.toNanos(3));
    nodes.world.links().heal();
    nodes.await(() -> nodes.cluster.serves(joining));
    awaitEnd();

    assertEachReplicaHasItsRows(3);
  }

  /** The report from before the crash commits after the restart, and the log names no subrange. */
  @Test
  void aLateReportOfTheFetchFindsAllRows() throws IOException {
    writeOldRows();
    nodes.fetches.stall(SECONDS.toNanos(20));
    alter(4);
    long change = nodes.metadata().transitions().getFirst().number();
    nodes.await(() -> nodes.progress(last).anyMatch(it -> it.donePieces() == it.pieces()));
    cutOff(last);
    nodes.world.runFor(SECONDS.toNanos(1));
    last.kill();
    last.disk().flipBit(streamingLog(last), 8);
    nodes.world.links().heal();
    nodes.fetches.stall(Long.MAX_VALUE / 2);
    nodes.restart(last);
    nodes.world.runFor(SECONDS.toNanos(10));
    assertThat(nodes.progress(last).map(Streaming.Progress::donePieces)).containsExactly(0);

    nodes.change(new MetadataChange.FinishStreaming(change, hostId(last), 0));
    nodes.await(() -> !isReceiver(hostId(last)));

    for (int key = 0; key < ROWS; key++) {
      assertThat(nodes.table.stored(key)).as("row %d", key).containsEntry(last.name(), 1L);
    }
  }

  @Test
  void fetchedRowsThatAreDamagedDuringTheChangeAreFetchedAgain() throws IOException {
    writeOldRows();
    SimulatedHost slow = nodes.cluster.hosts().get(1);
    slow.disk().fail(Operation.WRITE, table.toString());
    alter(4);
    nodes.await(() -> !isReceiver(hostId(last)));

    nodes.damage(last, table);
    nodes.await(() -> !nodes.isDamaged(last));
    assertThat(nodes.metadata().isChanging()).isTrue();
    slow.disk().heal();
    awaitEnd();

    assertEachReplicaHasItsRows(4);
  }
}
