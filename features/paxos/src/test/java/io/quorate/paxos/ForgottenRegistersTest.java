package io.quorate.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Throttle;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.Replication;
import io.quorate.paxos.PaxosRequest.Accept;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.RangePosition;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A partition that was updated once must not take space for ever at each of its replicas. */
class ForgottenRegistersTest {
  private static final RegisterRows.Key KEY = new RegisterRows.Key(SimulatedReplicas.TABLE_ID, "");
  private static final Partition PARTITION =
      new Partition(
          SimulatedReplicas.TABLE_ID, SimulatedReplicas.token(1), SimulatedReplicas.key(1), "");

  private final PaxosReplicas nodes = new PaxosReplicas(3, new Replication.Simple(3));

  ForgottenRegistersTest() throws IOException {}

  private boolean swap(Peer peer, long expected, long next) {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> outcome = new RecordingCallback<>();
    peer.onShard(() ->
        peer.coordinator.decide(
            new UUID(next, expected),
            false,
            new SwapStatement(1, expected, next),
            ConsistencyLevel.SERIAL,
            new RequestContext(ConsistencyLevel.QUORUM, peer.deadline()),
            outcome));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    return outcome.value().applied();
  }

  private PaxosRegister register(Peer peer) {
    PaxosRegister register = nodes.registers(peer).get(KEY);
    assertThat(register).as("the register at " + peer.host.name()).isNotNull();
    return register;
  }

  /** Sends an old proposal to a replica. */
  private PaxosReply acceptLate(Peer peer, Ballot ballot) {
    Proposal old =
        new Proposal(
            new ProposalNumber(ballot, 1),
            ProposalNumber.NONE,
            0,
            0,
            List.of(),
            new byte[0],
            List.of());
    RecordingCallback<PaxosReply, ReplicaRefusal> reply = new RecordingCallback<>();
    peer.onShard(() ->
        nodes
            .serial(peer)
            .acceptor()
            .handle(new Accept(PARTITION, null, old), Long.MAX_VALUE, reply));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    return reply.value();
  }

  @Test
  void registersThatNobodyUsesAreDeleted() throws IOException {
    assertThat(swap(nodes.peer(1), 0, 1)).isTrue();
    Ballot ballot = register(nodes.peer(2)).promised();
    nodes.run(TimeUnit.MINUTES.toNanos(30));
    for (Peer peer : nodes.peers) {
      assertThat(nodes.registers(peer)).doesNotContainKey(KEY);
    }
    Peer restarted = nodes.peer(3).crashAndStart();
    for (Peer peer : List.of(nodes.peer(2), restarted)) {
      assertThat(acceptLate(peer, ballot)).isInstanceOf(PaxosReply.Higher.class);
    }
    assertThat(swap(nodes.peer(2), 0, 2)).isFalse();
    assertThat(swap(nodes.peer(2), 1, 3)).isTrue();
  }

  /**
   * The proposer of the last update still knows it. Applied again, it could bring back rows that
   * were deleted since.
   */
  @Test
  void anUpdateIsNotAppliedAgainAfterItsRegisterWasDeleted() {
    for (Peer proposer : nodes.peers) {
      long value = proposer.host.name().hashCode();
      assertThat(swap(proposer, 0, value)).isTrue();
      ProposalNumber last = register(proposer).committedNumber();
      nodes.run(TimeUnit.MINUTES.toNanos(30));
      assertThat(nodes.registers(proposer)).doesNotContainKey(KEY);
      assertThat(swap(proposer, -1, 1)).isFalse();
      for (Peer peer : nodes.peers) {
        assertThat(register(peer).committedNumber()).isNotEqualTo(last);
      }
      assertThat(swap(proposer, value, 0)).isTrue();
    }
  }

  /** The replica that missed the last update could bring an older one back. */
  @Test
  void registersStayWhileAReplicaIsDown() {
    nodes.dead.add(nodes.peer(3).info.hostId());
    assertThat(swap(nodes.peer(1), 0, 1)).isTrue();
    nodes.run(TimeUnit.MINUTES.toNanos(30));
    register(nodes.peer(1));
    register(nodes.peer(2));
    nodes.dead.clear();
    nodes.run(TimeUnit.MINUTES.toNanos(30));
    for (Peer peer : nodes.peers) {
      assertThat(nodes.registers(peer)).doesNotContainKey(KEY);
    }
    assertThat(swap(nodes.peer(3), 1, 2)).isTrue();
  }

  @Test
  void registersOfDroppedTablesAreDeleted() {
    assertThat(swap(nodes.peer(1), 0, 1)).isTrue();
    nodes.change(new MetadataChange.DropTable("ks", "t", false));
    nodes.peers.forEach(peer -> peer.ring.adopt(nodes.metadata()));
    nodes.run(TimeUnit.MINUTES.toNanos(6));
    for (Peer peer : nodes.peers) {
      assertThat(nodes.registers(peer)).doesNotContainKey(KEY);
    }
  }

  /** Otherwise it would accept what the old owner has promised to refuse. */
  @Test
  void aNewOwnerTakesOverThePromisesOfDeletedRegisters() {
    assertThat(swap(nodes.peer(1), 0, 1)).isTrue();
    Ballot ballot = register(nodes.peer(1)).promised();
    Peer old = nodes.peer(1);
    RecordingCallback<PaxosReply, ReplicaRefusal> forgotten = new RecordingCallback<>();
    ProposalNumber last = register(old).committedNumber();
    old.onShard(() ->
        nodes
            .serial(old)
            .acceptor()
            .handle(
                new PaxosRequest.Forget(PARTITION, last, true, ballot), Long.MAX_VALUE, forgotten));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(forgotten.value()).isInstanceOf(PaxosReply.Accepted.class);

    Peer next = nodes.peer(2);
    fetchRegisters(next, old, List.of(new UUID(9, 9)));
    Partition other =
        new Partition(PARTITION.table(), SimulatedReplicas.token(2), SimulatedReplicas.key(2), "");
    RecordingCallback<PaxosReply, ReplicaRefusal> reply = new RecordingCallback<>();
    next.onShard(() ->
        nodes
            .serial(next)
            .acceptor()
            .handle(new PaxosRequest.Prepare(other, ballot, false), Long.MAX_VALUE, reply));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(reply.value()).isInstanceOf(PaxosReply.Higher.class);
  }

  @Test
  void oneFetchBringsTheRegistersOfAllWantedTablesAndNoOthers() {
    Peer next = nodes.peer(3);
    nodes.dead.add(next.info.hostId());
    assertThat(swap(nodes.peer(1), 0, 1)).isTrue();
    UUID least = new UUID(0, 1);
    UUID greatest = new UUID(-1, -1);
    fetchRegisters(next, nodes.peer(1), List.of(greatest, least));
    assertThat(nodes.registers(next)).doesNotContainKey(KEY);
    fetchRegisters(next, nodes.peer(1), List.of(greatest, PARTITION.table(), least));
    assertThat(register(next).committedNumber())
        .isEqualTo(register(nodes.peer(1)).committedNumber());
  }

  /** The register has the update twice: as the accepted and as the committed proposal. */
  @Test
  @Tag("soak")
  void aRegisterThatIsLargerThanAMutationIsFetched() {
    Peer old = nodes.peer(1);
    byte[] rowKey = {0x40};
    byte[] value = new byte[old.local.maxMutationBytes() * 3 / 4];
    byte[] update =
        new FragmentWriter()
            .begin(PARTITION.table(), PARTITION.token(), PARTITION.key())
            .beginRow(rowKey)
            .cell(1, null, 1, value)
            .endRow()
            .finish();
    ProposalNumber number = new ProposalNumber(Ballot.NONE.next(1, new UUID(1, 1)), 1);
    Proposal large = new Proposal(number, ProposalNumber.NONE, 0, 0, List.of(), update, List.of());
    for (PaxosRequest request :
        List.of(
            new Accept(PARTITION, null, large), new PaxosRequest.Commit(PARTITION, large, true))) {
      old.onShard(() ->
          nodes.serial(old).acceptor().handle(request, Long.MAX_VALUE, new RecordingCallback<>()));
      nodes.run(SimulatedReplicas.TIMEOUT_NANOS / 4);
    }
    assertThat(register(old).committedNumber()).isEqualTo(number);

    fetchRegisters(nodes.peer(2), old, List.of(PARTITION.table()));

    assertThat(register(nodes.peer(2)).committedNumber()).isEqualTo(number);
  }

  /** Each register of a partition key once took a dozen frames of the stack. */
  @Test
  void aKeyMayHaveRegistersInThousandsOfTables() {
    Ballot ballot = Ballot.NONE.next(1, new UUID(1, 1));
    List<UUID> tables = IntStream.range(1, 3_000).mapToObj(id -> new UUID(7, id)).toList();
    Peer old = nodes.peer(1);
    for (UUID table : tables) {
      PaxosRequest prepare =
          new PaxosRequest.Prepare(
              new Partition(table, PARTITION.token(), PARTITION.key(), ""), ballot, false);
      old.onShard(() ->
          nodes.serial(old).acceptor().handle(prepare, Long.MAX_VALUE, new RecordingCallback<>()));
    }
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS / 2);
    fetchRegisters(nodes.peer(2), old, tables);
    assertThat(nodes.registers(nodes.peer(2))).as("the first page of them").hasSize(1_000);
  }

  private void fetchRegisters(Peer next, Peer old, List<UUID> tables) {
    RecordingCallback<String, String> fetched = new RecordingCallback<>();
    next.onShard(() ->
        new RangeFetch(
                new RangeFetch.Services(
                    next.replicas.clock(),
                    next.environment.random(),
                    next.firstShard(),
                    next.ring,
                    next.internode,
                    next.local,
                    new Throttle(next.environment.clock(), 0)),
                old.info,
                tables.getFirst(),
                true,
                false,
                Long.MAX_VALUE,
                new RangeFetch.Listener() {
                  @Override
                  public void reached(RangePosition position, long bytes) {}

                  @Override
                  public void done() {
                    fetched.succeeded("done");
                  }

                  @Override
                  public void failed(String why) {
                    fetched.failed(why);
                  }
                })
            .withRegistersOf(tables)
            .start(RangePosition.startOf(Long.MIN_VALUE)));
    nodes.run(SimulatedReplicas.TIMEOUT_NANOS);
    assertThat(fetched.value()).isEqualTo("done");
  }
}
