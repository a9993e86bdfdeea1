package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Messaging.Traffic;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.Seeds;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.paxos.SerialSimulation.Bug;
import io.quorate.paxos.lock.Hop;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

public class ConditionalUpdatesTest {
  private PaxosReplicas nodes = new PaxosReplicas(3, new Replication.Simple(3));

  ConditionalUpdatesTest() throws IOException {}

  private SerialStatement.Outcome swap(Peer peer, long expected, long next) {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = new RecordingCallback<>();
    peer.onShard(() ->
        peer.coordinator.decide(
            new UUID(next, expected),
            true,
            new SwapStatement(1, expected, next),
            ConsistencyLevel.SERIAL,
            new RequestContext(ConsistencyLevel.QUORUM, peer.deadline()),
            outcome));
    assertThat(nodes.world.runUntil(() -> !outcome.isOpen(), SimulatedReplicas.TIMEOUT_NANOS))
        .isTrue();
    return outcome.value();
  }

  @Test
  void anUpdateIsAppliedIfItsConditionHolds() {
    assertThat(swap(nodes.peer(1), 0, 1).applied()).isTrue();
    assertThat(swap(nodes.peer(2), 1, 2).applied()).isTrue();
    SerialStatement.Outcome late = swap(nodes.peer(3), 1, 3);
    assertThat(late.applied()).isFalse();
    assertThat(SwapStatement.value(late.rows().fragment())).isEqualTo(2);
  }

  /** Otherwise every later update of the partition would time out until the node restarts. */
  @Test
  void aBugInTheEvaluationOfAStatementDoesNotBlockTheNextOnes() {
    Peer peer = nodes.peer(1);
    assertThat(failure(peer, true, new SwapStatement(1, 0, SwapStatement.BUG)).code())
        .isEqualTo(ErrorCode.SERVER_ERROR);
    assertThat(swap(peer, 0, 1).applied()).isTrue();
  }

  /** The exception comes from the first step of a batch, and not from the evaluation. */
  @Test
  void aBugInTheBatchDoesNotBlockTheNextOnes() {
    Peer peer = nodes.peer(1);
    assertThat(swap(peer, 0, 1).applied()).isTrue();
    List<Throwable> reported = new ArrayList<>();
    nodes.peers.forEach(each -> each.host.onTaskFailure(reported::add));
    assertThat(failure(peer, false, new SwapStatement(1, 1, SwapStatement.BUG_IN_ROWS)).code())
        .isEqualTo(ErrorCode.SERVER_ERROR);
    assertThat(reported).isNotEmpty();
    assertThat(swap(peer, 1, 2).applied()).isTrue();
  }

  /** Otherwise the proposer would wait for the repair until it restarts, and decide nothing. */
  @Test
  void aRepairEndsIfTheProposerRefusesItAtOnce() {
    long token = Murmur3.token(new byte[] {1});
    ClusterMetadata before = nodes.metadata();
    TableMetadata table = before.table(SimulatedReplicas.TABLE_ID);
    RequestQuorum quorum =
        RequestQuorum.ofWrite(before, table.keyspace(), token, ConsistencyLevel.SERIAL, "");
    NodeInfo first = quorum.targets().getFirst();
    Peer proposer =
        nodes.peers.stream().filter(each -> each.replicas.isLocal(first)).findAny().get();
    byte[] rows = Mutation.of(nodes.mutation(1)).fragment();
    Map<NodeInfo, PaxosReply> replies = new LinkedHashMap<>();
    replies.put(first, new PaxosReply.Rows(List.of(), new ReadResult(new byte[] {0}, 0, null)));
    replies.put(
        quorum.targets().get(1), new PaxosReply.Rows(List.of(), new ReadResult(rows, 1, null)));
    ClusterMetadata after = nodes.replicate(new Replication.Simple(2));
    proposer.ring.adopt(after);
    assertThat(proposer.replicas.isStale(SimulatedReplicas.TABLE_ID, quorum.epoch())).isTrue();

    RecordingCallback<Done, ReplicaRefusal> repaired = new RecordingCallback<>();
    PartitionRead read = new PartitionRead(table, token, new byte[] {1}, ReadLimits.all(0));
    proposer.onShard(() ->
        new PaxosRepair(proposer.replicas, quorum, read, proposer.deadline(), repaired)
            .start(rows, replies));
    nodes.run(LONG_NANOS);
    assertThat(repaired.isOpen()).isFalse();
  }

  @Test
  void aRepairDoesNotWaitForTheStaleReplica() {
    long token = Murmur3.token(new byte[] {1});
    TableMetadata table = nodes.metadata().table(SimulatedReplicas.TABLE_ID);
    RequestQuorum quorum =
        RequestQuorum.ofWrite(
            nodes.metadata(), table.keyspace(), token, ConsistencyLevel.SERIAL, "");
    Peer proposer = nodes.peers.get(0);
    Peer stale = nodes.peers.get(1);
    byte[] rows = Mutation.of(nodes.mutation(1)).fragment();
    Map<NodeInfo, PaxosReply> replies =
        Map.of(
            proposer.info, new PaxosReply.Rows(List.of(), new ReadResult(rows, 1, null)),
            stale.info, new PaxosReply.Rows(List.of(), new ReadResult(new byte[] {0}, 0, null)));
    stale.host.crash();

    List<Done> repaired = new ArrayList<>();
    PartitionRead read = new PartitionRead(table, token, new byte[] {1}, ReadLimits.all(0));
    proposer.onShard(() ->
        new PaxosRepair(
                proposer.replicas,
                quorum,
                read,
                proposer.deadline(),
                Callback.of(repaired::add, _ -> {}))
            .start(rows, replies));
    nodes.run(50_000_000);
    assertThat(repaired).hasSize(1);
  }

  /** Returns why a statement fails. */
  private RequestFailure failure(Peer peer, boolean isRepeatable, SwapStatement statement) {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = new RecordingCallback<>();
    peer.onShard(() ->
        peer.coordinator.decide(
            ID,
            isRepeatable,
            statement,
            ConsistencyLevel.SERIAL,
            new RequestContext(ConsistencyLevel.QUORUM, peer.deadline()),
            outcome));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    return outcome.failure();
  }

  /** Sends a statement to a proposer. The list gets the kinds of the answers. */
  private List<Integer> forward(UUID id, boolean isRepetition, SwapStatement swap, Peer proposer) {
    return forward(id, isRepetition, swap, proposer, 1);
  }

  private List<Integer> forward(
      UUID id, boolean isRepetition, SwapStatement swap, Peer proposer, int copies) {
    Peer from = nodes.peer(proposer == nodes.peer(1) ? 2 : 1);
    List<Integer> answers = new ArrayList<>();
    from.onShard(() -> {
      Internode.Pending response =
          new Internode.Pending() {
            @Override
            public void answered(ByteBuf payload) {
              answers.add((int) payload.readByte());
            }

            @Override
            public void failed(ReplicaRefusal refusal) {
              assertThat(refusal.isTimeout()).isTrue();
            }
          };
      ByteBuf request =
          from.internode.request(
              proposer.info.address(),
              Verb.SERIAL_STATEMENT,
              64,
              response,
              from.deadline(),
              from.ring.metadata().epoch(),
              false);
      SerialCodec.writeRequest(
          request,
          id,
          isRepetition,
          Hop.LAST,
          swap,
          ConsistencyLevel.SERIAL,
          ConsistencyLevel.QUORUM);
      for (int i = 0; i < copies; i++) {
        from.internode.send(proposer.info.address(), Traffic.REQUESTS, request.copy());
      }
      request.release();
    });
    return answers;
  }

  private static final UUID ID = new UUID(7, 7);
  private static final int NOT_APPLIED = 0;
  private static final int APPLIED = 1;
  private static final long LONG_NANOS = 4 * SimulatedReplicas.TIMEOUT_NANOS;

  /** The client has the answer of the first copy by then: not applied. */
  @Test
  void aSecondCopyOfAMessageIsIgnored() {
    SwapStatement statement = new SwapStatement(1, 5, 6);
    List<Integer> answers = forward(ID, false, statement, nodes.peer(1));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(answers).containsExactly(NOT_APPLIED);
    assertThat(swap(nodes.peer(1), 0, 5).applied()).isTrue();
    forward(ID, false, statement, nodes.peer(1));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(swap(nodes.peer(1), 5, 7).applied()).as("the value is still 5").isTrue();
  }

  /** A column may be dropped between two copies. A refusal promises that nothing has changed. */
  @ParameterizedTest
  @CsvSource({"false, 1", "false, 2", "true, 1", "true, 2"})
  void oneCopyOfAMessageIsNotRefusedWhileTheOtherIsApplied(boolean isRepetition, int refusedCopy) {
    AtomicInteger copies = new AtomicInteger();
    nodes.decoder =
        (statement, answer) -> {
          if (copies.incrementAndGet() == refusedCopy) {
            answer.failed(RequestFailure.invalid("Undefined column name v"));
          } else {
            SwapStatement.decode(statement, answer);
          }
        };
    List<Integer> answers = forward(ID, isRepetition, new SwapStatement(1, 0, 5), nodes.peer(1), 2);
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    nodes.decoder = SwapStatement::decode;

    boolean wasApplied = swap(nodes.peer(1), 5, 7).applied();
    assertThat(answers).hasSize(1);
    assertThat(answers.getFirst() == APPLIED).isEqualTo(wasApplied);
  }

  /** A statement that was sent again has one outcome, whichever proposer gets it next. */
  @Test
  void theOutcomeOfARepetitionIsRecordedBesideItsFirstCopy() {
    SwapStatement statement = new SwapStatement(1, 5, 6);
    forward(ID, false, statement, nodes.peer(1));
    List<Integer> answers = forward(ID, true, statement, nodes.peer(1));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(answers).containsExactly(NOT_APPLIED);
    assertThat(swap(nodes.peer(1), 0, 5).applied()).isTrue();
    List<Integer> late = forward(ID, true, statement, nodes.peer(3));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(late).containsExactly(NOT_APPLIED);
  }

  /** A driver repeats a statement that had no effect, so it would be applied twice. */
  @Test
  void anUpdateThatMayStillBeCompletedDoesNotFailAsUnavailable() throws IOException {
    for (long micros = 0; micros < 20_000; micros += 500) {
      nodes = new PaxosReplicas(3, new Replication.Simple(3));
      Peer proposer = proposer();
      RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = begin(proposer, 1, 0);
      nodes.run(micros * 1_000);
      for (Peer other : nodes.peers) {
        if (other != proposer) {
          nodes.world.links().cutOneWay(other.host.name(), proposer.host.name());
          nodes.dead.add(other.info.hostId());
        }
      }
      nodes.run(LONG_NANOS);
      nodes.world.links().heal();
      nodes.dead.clear();
      if (outcome.hasFailed() && outcome.failure().hasNoEffect()) {
        assertThat(swap(proposer, 0, 9).applied()).as("cut after %d µs", micros).isTrue();
      }
    }
  }

  /** Returns the first replica of the row. */
  private Peer proposer() {
    NodeInfo first =
        nodes.peer(1).ring.metadata().replicas("ks", SimulatedReplicas.token(1)).getFirst();
    return nodes.peers.stream().filter(peer -> peer.info.equals(first)).findFirst().orElseThrow();
  }

  /** Begins an update of {@code next - 1} to {@code next}. */
  private RecordingCallback<SerialStatement.Outcome, RequestFailure> begin(
      Peer peer, long next, int padding) {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = new RecordingCallback<>();
    peer.onShard(() ->
        peer.coordinator.decide(
            new UUID(next, 0),
            false,
            new SwapStatement(1, 0, next - 1, next, padding),
            ConsistencyLevel.SERIAL,
            new RequestContext(ConsistencyLevel.QUORUM, nodes.world.nowNanos() + LONG_NANOS),
            outcome));
    return outcome;
  }

  /** Together they are larger than a mutation can be. */
  @Test
  @Tag("soak")
  void largeUpdatesAreDecidedInSeveralBatches() {
    int updates = 10;
    int bytes = nodes.peer(1).local.maxMutationBytes() / (updates - 2);
    List<RecordingCallback<SerialStatement.Outcome, RequestFailure>> outcomes = new ArrayList<>();
    Peer proposer = proposer(); // it gets them in this order
    for (int i = 1; i <= updates; i++) {
      outcomes.add(begin(proposer, i, bytes));
    }
    nodes.run(LONG_NANOS);
    assertThat(outcomes).allMatch(outcome -> outcome.value().applied());
  }

  /** The update would be decided, and then nobody could confirm it at this level. */
  @Test
  void anUpdateIsRefusedIfItsLevelCannotBeReached() {
    Peer coordinator = nodes.peer(1);
    nodes.dead.add(nodes.peer(3).info.hostId());
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = new RecordingCallback<>();
    coordinator.onShard(() ->
        coordinator.coordinator.decide(
            ID,
            false,
            new SwapStatement(1, 0, 1),
            ConsistencyLevel.SERIAL,
            new RequestContext(ConsistencyLevel.ALL, coordinator.deadline()),
            outcome));
    nodes.run(1_000_000);
    assertThat(outcome.failure().code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(swap(coordinator, 0, 2).applied()).isTrue();
  }

  /**
   * Each client repeats its statement. The rows are too large to be recorded for all of them, so
   * those that did not apply get the rows of today.
   */
  @Test
  @Tag("soak")
  void manyRepeatedStatementsOnALargeRowAreNotAppliedTwice() {
    int bytes = nodes.peer(1).local.maxMutationBytes() / 2;
    begin(proposer(), 1, bytes);
    nodes.run(LONG_NANOS);
    for (int i = 0; i < 5; i++) {
      SerialStatement.Outcome outcome = swap(nodes.peer(1 + i % 3), 7 + i, 100 + i);
      assertThat(outcome.applied()).isFalse();
      assertThat(SwapStatement.value(outcome.rows().fragment())).isEqualTo(1);
    }
    assertThat(swap(nodes.peer(1), 1, 7).applied()).isTrue();
    SerialStatement.Outcome again = swap(nodes.peer(2), 7, 100);
    assertThat(again.applied()).as("the value is 7 now").isFalse();
    assertThat(SwapStatement.value(again.rows().fragment())).isEqualTo(7);
  }

  /** Replicas would refuse it for ever, and with it all other updates of the partition. */
  @Test
  void anUpdateThatNoReplicaCanStoreIsRefused() {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome =
        begin(nodes.peer(1), 1, nodes.peer(1).local.maxMutationBytes());
    nodes.run(LONG_NANOS);
    assertThat(outcome.failure().code()).isEqualTo(ErrorCode.INVALID);
    assertThat(swap(nodes.peer(1), 0, 1).applied()).isTrue();
  }

  /** Otherwise a value that has expired would come back when another node is asked. */
  @Test
  void theClockOfTheCoordinatorDoesNotExpireValues() {
    Peer peer = nodes.peer(1);
    long expiry = 4_000_000_000L;
    byte[] key = SimulatedReplicas.key(1);
    byte[] row =
        new FragmentWriter()
            .begin(SimulatedReplicas.TABLE_ID, SimulatedReplicas.token(1), key)
            .beginRow(SimulatedReplicas.ROW_KEY)
            .expiringCell(1, null, 1, 10, expiry, ByteBuffer.allocate(8).putLong(5).array())
            .endRow()
            .finish();
    RecordingCallback<Done, RequestFailure> written = new RecordingCallback<>();
    RecordingCallback<ReadResult, RequestFailure> read = new RecordingCallback<>();
    peer.onShard(() ->
        peer.coordinator.write(
            SimulatedReplicas.TABLE,
            row,
            new RequestContext(ConsistencyLevel.ALL, peer.deadline()),
            written));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(written.value()).isEqualTo(Done.DONE);
    PartitionRead ahead =
        new PartitionRead(
            SimulatedReplicas.TABLE, SimulatedReplicas.token(1), key, ReadLimits.all(expiry + 1));
    peer.onShard(() ->
        peer.coordinator.read(
            ahead, new RequestContext(ConsistencyLevel.SERIAL, peer.deadline()), read));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(SwapStatement.value(read.value().fragment())).isEqualTo(5);
  }

  /** A client that had no answer sends the statement again, perhaps to another node. */
  @Test
  void aRepeatedStatementGetsItsFirstAnswer() throws IOException {
    assertThat(swap(nodes.peer(1), 0, 1).applied()).isTrue();
    SerialStatement.Outcome refused = swap(nodes.peer(1), 0, 7);
    assertThat(refused.applied()).isFalse();
    assertThat(swap(nodes.peer(2), 1, 2).applied()).isTrue();
    nodes.peer(1).crashAndStart();
    assertThat(swap(nodes.peer(3), 0, 1).applied()).as("again").isTrue();
    SerialStatement.Outcome again = swap(nodes.peer(2), 0, 7);
    assertThat(again.applied()).isFalse();
    assertThat(again.rows().fragment()).isEqualTo(refused.rows().fragment());
    assertThat(swap(nodes.peer(2), 2, 3).applied()).as("the value is still 2").isTrue();
  }

  /** The negative controls of the next test. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  @Tag("soak")
  void eachRuleIsNeeded(Bug bug) throws IOException {
    int runs = Integer.getInteger("serial.control.seeds", 1_000);
    for (long seed = 1; seed <= runs; seed++) {
      if (!SerialSimulation.run(seed, bug).isLinearizable()) {
        return;
      }
    }
    fail("no seed has shown it");
  }

  @Test
  @Tag("seeded")
  void historiesAreLinearizable() throws IOException {
    List<Long> seeds = Seeds.of(15);
    int applied = 0;
    for (long seed : seeds) {
      SerialSimulation run = SerialSimulation.run(seed, Bug.NONE);
      assertThat(run.isLinearizable()).as("seed %d: %s", seed, run.histories()).isTrue();
      applied += run.applied;
    }
    System.out.printf("Paxos: %d seeds, %d applied updates%n", seeds.size(), applied);
    assertThat(applied).isGreaterThan(2 * seeds.size());
  }

  @Test
  void aTimeoutSaysHowManyReplicasHaveAnswered() throws IOException {
    // The coordinator is the proposer, another replica, or no replica.
    for (int coordinator = 1; coordinator <= 6; coordinator++) {
      nodes = new PaxosReplicas(6, new Replication.Simple(5));
      List<NodeInfo> replicas = nodes.metadata().replicas("ks", SimulatedReplicas.token(1));
      Peer asked = nodes.peer(coordinator);
      nodes.peers.stream()
          .filter(peer -> peer != asked && replicas.indexOf(peer.info) > 0)
          .limit(3)
          .forEach(peer -> peer.host.pause(10 * SimulatedReplicas.TIMEOUT_NANOS));
      RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome =
          decide(asked, ConsistencyLevel.QUORUM);
      assertThat(outcome.failure().details())
          .isEqualTo(new ErrorDetails.WriteTimeout(ConsistencyLevel.SERIAL, 2, 3, WriteType.CAS));
    }
  }

  @Test
  void aTimeoutAfterTheDecisionNamesTheLevelOfTheCommit() {
    NodeInfo last = nodes.metadata().replicas("ks", SimulatedReplicas.token(1)).getLast();
    Peer asked = nodes.peers.stream().filter(peer -> !peer.info.equals(last)).findAny().get();
    nodes.peers.stream()
        .filter(peer -> peer.info.equals(last))
        .forEach(peer -> peer.host.pause(10 * SimulatedReplicas.TIMEOUT_NANOS));
    assertThat(decide(asked, ConsistencyLevel.ALL).failure().details())
        .isEqualTo(new ErrorDetails.WriteTimeout(ConsistencyLevel.ALL, 2, 3, WriteType.CAS));
  }

  private RecordingCallback<SerialStatement.Outcome, RequestFailure> decide(
      Peer peer, ConsistencyLevel commit) {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = new RecordingCallback<>();
    peer.onShard(() ->
        peer.coordinator.decide(
            ID,
            false,
            new SwapStatement(1, 0, 1),
            ConsistencyLevel.SERIAL,
            new RequestContext(commit, peer.deadline()),
            outcome));
    nodes.run(2 * SimulatedReplicas.TIMEOUT_NANOS);
    return outcome;
  }
}
