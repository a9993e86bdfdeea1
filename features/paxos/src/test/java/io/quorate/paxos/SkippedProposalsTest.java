package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.schema.Replication;
import io.quorate.paxos.PaxosRequest.Commit;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.PaxosRequest.Prepare;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A read at QUORUM misses an acknowledged update, because a replica that has accepted the update
 * hears only of a later one. A and B accept {@code x = 5}, and C misses it. No commit arrives.
 */
class SkippedProposalsTest {
  private static final int X = 0;
  private static final int Y = 1;
  private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

  private final PaxosReplicas nodes = new PaxosReplicas(3, new Replication.Simple(3));
  private final int key = nodes.keyOf(nodes.peer(1), 0);
  private final Peer a = nodes.peer(1);
  private Peer b = nodes.peer(2);
  private final Peer c = nodes.peer(3);

  /** The commits that B has not received. */
  private final List<Commit> held = new ArrayList<>();

  SkippedProposalsTest() throws IOException {
    nodes.alteration = (from, to, request) -> to == c || request instanceof Commit ? null : request;
    swap(a, X, 0, 5);
    nodes.alteration =
        (from, to, request) -> {
          if (to == b && request instanceof Commit commit) {
            held.add(new Commit(commit.partition(), commit.proposal(), true)); // synced at once
          }
          return to == b ? null : request;
        };
  }

  private void swap(Peer proposer, int row, long expected, long next) {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = new RecordingCallback<>();
    proposer.onShard(() ->
        nodes
            .serial(proposer)
            .proposer()
            .submit(
                SimulatedReplicas.token(key),
                new Submission(
                    new UUID(1, next),
                    false,
                    new SwapStatement(key, row, expected, next, 0),
                    ConsistencyLevel.SERIAL,
                    ConsistencyLevel.QUORUM,
                    "dc1",
                    proposer.deadline(),
                    nodes.serial(proposer).proposer().caller(),
                    outcome)));
    nodes.world.runUntil(() -> !outcome.isOpen(), SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(outcome.value().applied()).isTrue();
    nodes.run(SHORT_NANOS);
  }

  private void tellB(PaxosRequest request) {
    b.onShard(
        () -> nodes.serial(b).acceptor().handle(request, Long.MAX_VALUE, Callback.ended(() -> {})));
    nodes.run(SHORT_NANOS);
  }

  /** Begins a read at C, which gets its own old rows, and then waits at B. */
  private RecordingCallback<ReadResult, RequestFailure> readAtC() {
    nodes.dead.add(a.info.hostId());
    RecordingCallback<ReadResult, RequestFailure> read = c.read(key, ConsistencyLevel.QUORUM);
    nodes.run(SHORT_NANOS / 10);
    nodes.dead.clear();
    return read;
  }

  /** Lets B skip the update: it hears only of the second proposal of the next ballot. */
  private void skip(boolean rule) {
    swap(c, Y, 0, 7);
    swap(c, Y, 7, 8);
    tellB(rule ? held.getLast() : SerialSimulation.withoutPredecessor(held.getLast()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLaterCommitOfTheSameBallotAppliesTheOpenProposal(boolean rule) {
    RecordingCallback<ReadResult, RequestFailure> read = readAtC();
    swap(a, Y, 0, 7);
    swap(a, Y, 7, 8);
    tellB(rule ? held.getLast() : SerialSimulation.withoutPredecessor(held.getLast()));
    nodes.run(SHORT_NANOS);
    assertThat(SwapStatement.value(read.value().fragment(), X)).isEqualTo(rule ? 5 : 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReplicaThatSkipsAProposalRefusesTheReadsThatWait(boolean rule) {
    RecordingCallback<ReadResult, RequestFailure> read = readAtC();
    skip(rule);
    nodes.run(SHORT_NANOS);
    if (rule) {
      assertThat(read.failure().message()).contains("has just missed conditional updates");
    } else {
      assertThat(SwapStatement.value(read.value().fragment(), X)).isZero();
    }
  }

  private boolean refuses(int partition, int timeoutMillis) {
    RecordingCallback<ReadResult, ReplicaRefusal> rows = new RecordingCallback<>();
    ReadCommand read =
        new ReadCommand(
            SimulatedReplicas.TABLE_ID,
            SimulatedReplicas.token(partition),
            SimulatedReplicas.key(partition),
            ReadLimits.all(0));
    AwaitedUpdates updates = new AwaitedUpdates(AwaitedUpdates.Scope.ALL, timeoutMillis);
    b.onShard(() -> b.local.read(read, updates, rows));
    assertThat(nodes.world.runUntil(() -> !rows.isOpen(), 10 * SHORT_NANOS)).isTrue();
    return rows.hasFailed();
  }

  /** Such a read was delayed on its way. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itRefusesLaterReadsForAsLongAsTheirTimeout(boolean restarts) throws IOException {
    skip(true);
    if (restarts) {
      b = b.crashAndStart();
    }
    assertThat(refuses(key, 2_000)).isTrue();
    assertThat(refuses(key + 1, 2_000)).as("another partition").isFalse();
    nodes.run(TimeUnit.SECONDS.toNanos(3));
    assertThat(refuses(key, 2_000)).isFalse();
    assertThat(refuses(key, 60_000)).isTrue();
  }

  @Test
  void otherReplicasAnswerMeanwhile() {
    skip(true);
    for (ConsistencyLevel level : List.of(ConsistencyLevel.QUORUM, ConsistencyLevel.ALL)) {
      RecordingCallback<ReadResult, RequestFailure> read = b.read(key, level);
      RecordingCallback<Coordinator.RangeRows, RequestFailure> all = b.readAll(level);
      nodes.run(10 * SHORT_NANOS);
      assertThat(SwapStatement.value(read.value().fragment(), X)).isEqualTo(5);
      assertThat(SwapStatement.value(all.value().partitions().getFirst().fragment())).isEqualTo(5);
    }
  }

  /** B has promised a ballot that never began, so it refuses all requests of A. */
  @Test
  void aReplicaThatFollowsALaterBallotStillGetsThePredecessor() {
    Partition partition =
        new Partition(
            SimulatedReplicas.TABLE_ID,
            SimulatedReplicas.token(key),
            SimulatedReplicas.key(key),
            "");
    swap(a, Y, 0, 7);
    ProposalNumber last = held.getLast().proposal().number();
    tellB(new Prepare(partition, new Ballot(last.ballot().micros() + 1, c.info.hostId()), false));
    nodes.alteration = (from, to, request) -> request;
    nodes.run(TimeUnit.SECONDS.toNanos(3));
    assertThat(refuses(key, 2_000)).isFalse();
  }
}
