package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.schema.Replication;
import io.quorate.paxos.PaxosRequest.Accept;
import io.quorate.paxos.PaxosRequest.Check;
import io.quorate.paxos.PaxosRequest.Commit;
import io.quorate.paxos.PaxosRequest.Forget;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.ReadLimits;
import java.io.IOException;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Rules of the protocol whose violation random faults rarely show. Each test plays a sequence of
 * faults twice: with the rule, and without it as the negative control. {@link SerialSimulation} has
 * the other rules.
 */
class PaxosRulesTest {
  private static final int X = 0;
  private static final int Y = 1;
  private static final long LONG_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final PaxosReplicas nodes = new PaxosReplicas(3, new Replication.Simple(3));
  private final Peer a = nodes.peer(1);
  private final Peer b = nodes.peer(2);
  private final Peer c = nodes.peer(3);
  private int statements;

  PaxosRulesTest() throws IOException {}

  private SerialStatement.Outcome decide(
      Peer proposer, UUID id, boolean isRepetition, SerialStatement statement) {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = new RecordingCallback<>();
    submit(proposer, id, isRepetition, statement, LONG_NANOS, outcome);
    nodes.world.runUntil(() -> !outcome.isOpen(), LONG_NANOS);
    nodes.run(LONG_NANOS / 100); // the others apply it, but nobody settles the partition
    return outcome.value();
  }

  private void submit(
      Peer proposer,
      UUID id,
      boolean isRepetition,
      SerialStatement statement,
      long timeoutNanos,
      Callback<SerialStatement.Outcome, RequestFailure> answer) {
    proposer.onShard(() ->
        nodes
            .serial(proposer)
            .proposer()
            .submit(
                SimulatedReplicas.token(1),
                new Submission(
                    id,
                    isRepetition,
                    statement,
                    ConsistencyLevel.SERIAL,
                    ConsistencyLevel.ANY,
                    "dc1",
                    nodes.world.nowNanos() + timeoutNanos,
                    nodes.serial(proposer).proposer().caller(),
                    answer)));
  }

  /** Decides {@code SET row = next IF row = expected} at a proposer. */
  private boolean swap(Peer proposer, int row, long expected, long next) {
    SwapStatement statement = new SwapStatement(1, row, expected, next, 0);
    return decide(proposer, new UUID(1, ++statements), false, statement).applied();
  }

  private long read(Peer proposer, int row) {
    PartitionRead all =
        new PartitionRead(
            SimulatedReplicas.TABLE,
            SimulatedReplicas.token(1),
            SimulatedReplicas.key(1),
            ReadLimits.all(0));
    SerialRead statement = new SerialRead(all);
    SerialStatement.Outcome outcome = decide(proposer, new UUID(1, ++statements), false, statement);
    return SwapStatement.value(outcome.rows().fragment(), row);
  }

  private void isolate(Peer peer) {
    for (Peer other : nodes.peers) {
      if (other != peer) {
        nodes.world.links().cut(peer.host.name(), other.host.name());
      }
    }
  }

  private void tell(Peer peer, PaxosRequest request) {
    peer.onShard(() ->
        nodes.serial(peer).acceptor().handle(request, Long.MAX_VALUE, Callback.ended(() -> {})));
  }

  /** Proposes {@code y = 1} at A. Only C accepts it, and the client gets a time-out. */
  private void proposeToOneReplica() {
    nodes.alteration =
        (from, to, request) -> {
          if (!(request instanceof Accept)) {
            return request;
          }
          if (to == c) {
            nodes.world.links().cutOneWay(c.host.name(), a.host.name());
            return request;
          }
          return null;
        };
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = new RecordingCallback<>();
    SwapStatement statement = new SwapStatement(1, Y, 0, 1, 0);
    submit(a, new UUID(1, ++statements), false, statement, LONG_NANOS / 10, outcome);
    nodes.run(LONG_NANOS / 10);
    isolate(c);
    nodes.run(LONG_NANOS);
    assertThat(outcome.failure().hasNoEffect()).isFalse();
    nodes.alteration = (from, to, request) -> request;
  }

  /**
   * B has missed {@code y = 1}. It proposes {@code y = 2 IF y = 0} on its own row, and C refuses.
   * If B had accepted its proposal already, its next ballot would have to complete it.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aProposerAcceptsItsProposalAfterAnotherReplica(boolean rule) {
    isolate(b);
    assertThat(swap(a, Y, 0, 1)).isTrue();
    assertThat(swap(a, X, 0, 3)).isTrue();
    nodes.world.links().heal();
    isolate(a);
    if (!rule) {
      nodes.alteration =
          (from, to, request) -> {
            if (request.isStaggered()) {
              tell(from, request.withoutEvidence());
            }
            return request;
          };
    }
    assertThat(swap(b, Y, 0, 2)).isEqualTo(!rule);
  }

  /** Otherwise the next update replaces one that was decided, and that nobody has applied yet. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReplicaAppliesTheUpdateBefore(boolean rule) {
    nodes.alteration =
        (from, to, request) ->
            switch (request) {
              case Commit commit -> null;
              case Accept accept when !rule -> SerialSimulation.withoutPredecessor(accept);
              default -> request;
            };
    assertThat(swap(a, X, 0, 1)).isTrue();
    assertThat(swap(a, Y, 0, 1)).isTrue();
    nodes.alteration = (from, to, request) -> request;
    isolate(a);
    assertThat(read(b, X)).isEqualTo(rule ? 1 : 0);
  }

  /** A read that returns the old row must end an update that may still be completed. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNewBallotBeginsWithAProposal(boolean rule) {
    proposeToOneReplica();
    if (!rule) {
      nodes.alteration =
          (from, to, request) ->
              switch (request) {
                case Accept accept when accept.proposal().isEmpty() ->
                    new Check(
                        accept.partition(),
                        accept.proposal().number().ballot(),
                        accept.proposal().predecessor(),
                        accept.evidence());
                case Commit commit when commit.proposal().isEmpty() -> null;
                default -> request;
              };
    }
    assertThat(read(a, Y)).isZero();
    nodes.alteration = (from, to, request) -> request;
    nodes.world.links().heal();
    isolate(a);
    assertThat(read(b, Y)).isEqualTo(rule ? 0 : 1);
  }

  /** The third replica may have accepted an older update, which would come back. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void registersAreDeletedWhenAllReplicasHaveTheLastUpdate(boolean rule) {
    proposeToOneReplica();
    assertThat(read(a, Y)).isZero();
    Partition partition =
        new Partition(
            SimulatedReplicas.TABLE_ID, SimulatedReplicas.token(1), SimulatedReplicas.key(1), "");
    if (rule) {
      a.onShard(() -> nodes.serial(a).sweep().sweep(0, () -> {}));
    } else {
      PaxosRegister own =
          Objects.requireNonNull(
              nodes.registers(a).get(new RegisterRows.Key(SimulatedReplicas.TABLE_ID, "")));
      Forget forget = new Forget(partition, own.committedNumber(), true, own.promised());
      tell(a, forget);
      tell(b, forget);
    }
    nodes.run(LONG_NANOS);
    nodes.world.links().heal();
    isolate(a);
    assertThat(read(b, Y)).isEqualTo(rule ? 0 : 1);
  }

  /**
   * A statement waits at A, so its coordinator sends it to B as well. B answers that it is not
   * applied. Then A must not apply it.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theOutcomeOfARepeatedStatementIsRecorded(boolean rule) {
    UUID id = new UUID(7, 7);
    SwapStatement statement = new SwapStatement(1, Y, 5, 6, 0);
    assertThat(decide(b, id, rule, statement).applied()).isFalse();
    assertThat(swap(b, Y, 0, 5)).isTrue();
    assertThat(decide(a, id, false, statement).applied()).isEqualTo(!rule);
  }
}
