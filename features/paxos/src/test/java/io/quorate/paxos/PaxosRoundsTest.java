package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.FileSystem;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.paxos.PaxosRequest.Accept;
import io.quorate.paxos.PaxosRequest.Check;
import io.quorate.paxos.PaxosRequest.Commit;
import io.quorate.paxos.PaxosRequest.Prepare;
import io.quorate.paxos.PaxosRequest.Read;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowSizes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * The messages that a conditional update needs. Each one costs the client the time to another node
 * and back, and to its disk.
 */
class PaxosRoundsTest {
  private final PaxosReplicas nodes = new PaxosReplicas(3, new Replication.Simple(3));
  private int statements;

  PaxosRoundsTest() throws IOException {}

  /** Returns the first replica of the row. */
  private Peer proposer() {
    NodeInfo first =
        nodes.peer(1).ring.metadata().replicas("ks", SimulatedReplicas.token(1)).getFirst();
    return nodes.peers.stream().filter(peer -> peer.info.equals(first)).findFirst().orElseThrow();
  }

  private List<Peer> others() {
    return nodes.peers.stream().filter(peer -> peer != proposer()).toList();
  }

  private RecordingCallback<SerialStatement.Outcome, RequestFailure> begin(
      long expected, long next, ConsistencyLevel level) {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = new RecordingCallback<>();
    Peer proposer = proposer();
    UUID id = new UUID(1, ++statements);
    proposer.onShard(() ->
        proposer.coordinator.decide(
            id,
            false,
            new SwapStatement(1, expected, next),
            ConsistencyLevel.SERIAL,
            new RequestContext(level, proposer.deadline()),
            outcome));
    return outcome;
  }

  private boolean swap(long expected, long next) {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome =
        begin(expected, next, ConsistencyLevel.QUORUM);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS / 4);
    return outcome.value().applied();
  }

  private RecordingCallback<ReadResult, RequestFailure> read() {
    return proposer().read(1, ConsistencyLevel.SERIAL);
  }

  /** Writes a value by an ordinary write that has reached some nodes only. */
  private void write(long value, long micros, Iterable<Peer> some) {
    byte[] row =
        new FragmentWriter()
            .begin(SimulatedReplicas.TABLE_ID, SimulatedReplicas.token(1), SimulatedReplicas.key(1))
            .beginRow(SimulatedReplicas.ROW_KEY)
            .rowLiveness(micros)
            .cell(1, null, micros, ByteBuffer.allocate(8).putLong(value).array())
            .endRow()
            .finish();
    for (Peer peer : some) {
      peer.onShard(() -> peer.local.apply(Mutation.of(row), new RecordingCallback<>()));
    }
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
  }

  @Test
  void anUpdateTakesOneRoundAndItsCommit() {
    assertThat(swap(0, 1)).isTrue();
    assertThat(nodes.paxosRequests)
        .as("the first update of a ballot")
        .containsExactly(
            Prepare.class, Prepare.class, Accept.class, Accept.class, Commit.class, Commit.class);
    nodes.paxosRequests.clear();
    assertThat(swap(1, 2)).isTrue();
    assertThat(nodes.paxosRequests)
        .containsExactly(Accept.class, Accept.class, Commit.class, Commit.class);
  }

  @Test
  void aReadTakesOneRound() {
    assertThat(swap(0, 1)).isTrue();
    nodes.paxosRequests.clear();
    assertThat(swap(0, 2)).isFalse();
    assertThat(nodes.paxosRequests).containsExactly(Check.class, Check.class);
    nodes.paxosRequests.clear();
    RecordingCallback<ReadResult, RequestFailure> read = read();
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(SwapStatement.value(read.value().fragment())).isEqualTo(1);
    assertThat(nodes.paxosRequests).containsExactly(Check.class, Check.class);
  }

  @Test
  void statementsThatWaitAreDecidedTogether() {
    assertThat(swap(0, 1)).isTrue();
    nodes.paxosRequests.clear();
    List<RecordingCallback<SerialStatement.Outcome, RequestFailure>> updates = new ArrayList<>();
    List<RecordingCallback<ReadResult, RequestFailure>> reads = new ArrayList<>();
    for (int i = 1; i <= 50; i++) {
      updates.add(begin(i, i + 1, ConsistencyLevel.QUORUM));
      reads.add(read());
    }
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(updates).allMatch(update -> update.value().applied());
    assertThat(reads).noneMatch(RecordingCallback::hasFailed);
    assertThat(nodes.paxosRequests).hasSizeLessThan(20);
  }

  /** It would fail at all replicas, and hold up the partition until its time-out. */
  @Test
  void aStatementWithTooManyRowsIsRefused() {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = new RecordingCallback<>();
    Peer proposer = proposer();
    proposer.onShard(() ->
        proposer.coordinator.decide(
            new UUID(2, 2),
            false,
            new StatementBatchTest.ManyRows(70_000),
            ConsistencyLevel.SERIAL,
            new RequestContext(ConsistencyLevel.QUORUM, proposer.deadline()),
            outcome));
    assertThat(swap(0, 1)).isTrue();
    assertThat(outcome.failure().code()).isEqualTo(ErrorCode.INVALID);
  }

  /** At this level the client does not ask that later reads see the update. */
  @Test
  void anUpdateAtAnyIsAnsweredWhenItIsDecided() {
    assertThat(swap(0, 1)).isTrue();
    nodes.paxosRequests.clear();
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome =
        begin(1, 2, ConsistencyLevel.ANY);
    nodes.world.runUntil(() -> !outcome.isOpen(), SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(outcome.value().applied()).isTrue();
    assertThat(nodes.paxosRequests).containsOnly(Accept.class);
  }

  @Test
  void anUpdateNeedsNoSyncOfItsProposer() {
    // The third replica must not take twice as long as the second one, as random delays can.
    nodes.world.links().latency(400_000, 401_000);
    assertThat(swap(0, 1)).isTrue();
    long syncs = proposer().host.disk().syncCount();
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome =
        begin(1, 2, ConsistencyLevel.ANY);
    nodes.world.runUntil(() -> !outcome.isOpen(), SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(outcome.value().applied()).isTrue();
    assertThat(proposer().host.disk().syncCount()).isEqualTo(syncs);
  }

  /** Then the proposer accepts the update itself. */
  @Test
  void anUpdateDoesNotWaitForASlowReplica() {
    assertThat(swap(0, 1)).isTrue();
    Peer slow = others().getLast();
    nodes.world.links().cut(proposer().host.name(), slow.host.name());
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome =
        begin(1, 2, ConsistencyLevel.QUORUM);
    nodes.world.runUntil(() -> !outcome.isOpen(), TimeUnit.MILLISECONDS.toNanos(100));
    assertThat(outcome.value().applied()).isTrue();
  }

  /** The proposer was down during a write, for example, and has no hint yet. */
  @Test
  void aProposerWithOldRowsReadsThemFromTheOthers() {
    assertThat(swap(0, 1)).isTrue();
    write(7, Long.MAX_VALUE / 2, others());
    nodes.paxosRequests.clear();
    assertThat(swap(1, 2)).isFalse();
    assertThat(nodes.paxosRequests).contains(Read.class);
    assertThat(swap(7, 8)).isTrue();
  }

  /** Otherwise a full disk of one node would stop all updates of its partitions. */
  @Test
  void aProposerThatCannotWriteDecidesWithTheOthers() throws IOException {
    EngineOptions defaults = nodes.options;
    nodes.options =
        new EngineOptions(
            defaults.syncMode(),
            defaults.syncPeriodMillis(),
            defaults.segmentBytes(),
            defaults.commitLogBytes(),
            1 << 16,
            defaults.memtableMaxAgeMillis(),
            defaults.blockCacheBytes(),
            defaults.reservedDiskBytes(),
            defaults.readEffort(),
            RowSizes.DEFAULT);
    assertThat(swap(0, 1)).isTrue();
    Peer full = proposer().crashAndStart();
    full.host.disk().fail(FileSystem.Operation.WRITE, "tables");
    nodes.valueBytes = 1 << 10;
    for (int i = 0; i < 200; i++) {
      full.write(nodes.keyOf(full, i), ConsistencyLevel.ONE);
    }
    write(7, Long.MAX_VALUE / 2, others());
    assertThat(swap(7, 8)).isTrue();
  }
}
