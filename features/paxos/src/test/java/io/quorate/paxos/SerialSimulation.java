package io.quorate.paxos;

import io.quorate.coordinator.SimulatedReplicas;
import io.quorate.coordinator.SimulatedReplicas.Peer;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.Linearizability;
import io.quorate.environment.simulated.Linearizability.Action;
import io.quorate.environment.simulated.Linearizability.Operation;
import io.quorate.metadata.schema.Replication;
import io.quorate.paxos.PaxosRequest.Accept;
import io.quorate.paxos.PaxosRequest.Commit;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Conditional updates on three replicas, from one seed. Clients swap three registers by way of any
 * node, and read them at SERIAL and at QUORUM, by key and by token range, while nodes are cut off,
 * lose power, and disagree about who is alive, while messages are lost, doubled and late, and while
 * registers are deleted. Afterwards the history of each register must be linearisable. Two of them
 * are rows of one partition.
 *
 * <p>One run of two is <em>hectic</em>: many proposals and reads are lost, and each applied update
 * is followed at once by one of the other row. So a replica can learn of an update before it has
 * applied the previous one, while a read waits there.
 */
final class SerialSimulation {
  private static final int REGISTERS = 3;

  /** Limits the length of the histories of a hectic run. */
  private static final int MAX_FOLLOWED = 40;

  private static final long OPERATION_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final PaxosReplicas nodes;
  private final Randomness random;
  private final List<List<Operation>> histories = new ArrayList<>();
  private final long[] lastSeen = new long[REGISTERS];
  private final boolean isHectic;
  private boolean losesMessages;
  private boolean isStarting;
  private int open;
  private long nextValue = 1;
  int applied;

  /** Bugs on purpose. Each one switches a rule of the protocol off. PaxosRulesTest has more. */
  enum Bug {
    NONE,
    /** Clients read at QUORUM, compare, and then write at QUORUM. */
    ORDINARY_WRITES,
    /** Replicas accept a proposal although they have other rows than the proposer. */
    ROWS_NOT_COMPARED,
    /** Replicas promise and accept before it is on disk. */
    NOT_SYNCED,
    /** Reads at QUORUM do not wait until an accepted update is applied. */
    READS_DO_NOT_WAIT,
    /** A commit ends the open proposal of a replica, as if that were applied. */
    SUPERSEDED_IS_APPLIED,
    /** Replicas do not know which statements were decided before. */
    OUTCOMES_NOT_RECORDED
  }

  private final Bug bug;

  private SerialSimulation(long seed, Bug bug) throws IOException {
    this.bug = bug;
    nodes = new PaxosReplicas(seed, 3, new Replication.Simple(3));
    nodes.alteration = this::alter;
    nodes.readsWait = bug != Bug.READS_DO_NOT_WAIT;
    if (bug == Bug.NOT_SYNCED) {
      nodes.peers.forEach(peer -> peer.host.disk().lieAboutSyncs("commitlog"));
    }
    random = nodes.world.random();
    isHectic = seed % 2 == 0;
    losesMessages = isHectic;
    nodes.losesRead = () -> losesMessages && random.nextInt(2) == 0;
    for (int i = 0; i < REGISTERS; i++) {
      histories.add(new ArrayList<>());
    }
  }

  /** Runs a seed. Returns the run, whose histories are complete. */
  static SerialSimulation run(long seed, Bug bug) throws IOException {
    SerialSimulation run = new SerialSimulation(seed, bug);
    run.run();
    return run;
  }

  boolean isLinearizable() {
    return histories.stream().allMatch(history -> Linearizability.holds(history, 0));
  }

  List<List<Operation>> histories() {
    return histories;
  }

  private void run() {
    nodes.world.links().unreliable(0.01 * random.nextInt(4), 0.02, 0.05);
    int operations = 6 + random.nextInt(20);
    for (int i = 0; i < operations; i++) {
      nodes.world.after(random.nextLong(TimeUnit.SECONDS.toNanos(3)), this::begin);
    }
    int faults = random.nextInt(6);
    for (int i = 0; i < faults; i++) {
      nodes.world.after(random.nextLong(TimeUnit.SECONDS.toNanos(3)), this::disturb);
    }
    nodes.run(TimeUnit.SECONDS.toNanos(6));
    nodes.world.links().heal();
    nodes.world.links().unreliable(0, 0, 0);
    nodes.dead.clear();
    losesMessages = false;
    for (int i = 0; i < 4; i++) {
      begin();
      nodes.run(TimeUnit.MILLISECONDS.toNanos(700));
    }
    nodes.run(2 * OPERATION_NANOS);
    if (open > 0) {
      throw new AssertionError(open + " updates have no answer");
    }
  }

  private @Nullable PaxosRequest alter(Peer from, Peer to, PaxosRequest request) {
    if (losesMessages && isLost(to, request)) {
      return null;
    }
    return switch (bug) {
      case ROWS_NOT_COMPARED -> request.withoutEvidence();
      case OUTCOMES_NOT_RECORDED -> withProposal(request, SerialSimulation::withoutOutcomes);
      case SUPERSEDED_IS_APPLIED ->
          request instanceof Commit ? withoutPredecessor(request) : request;
      case NONE, ORDINARY_WRITES, NOT_SYNCED, READS_DO_NOT_WAIT -> request;
    };
  }

  /** Each proposal misses another replica, and so do most commits for which nobody waits. */
  private boolean isLost(Peer to, PaxosRequest request) {
    return switch (request) {
      case Accept accept -> to == nodes.peer(1 + accept.proposal().number().sequence() % 3);
      case Commit commit -> !commit.isAwaited() && random.nextInt(3) > 0;
      default -> false;
    };
  }

  static PaxosRequest withoutPredecessor(PaxosRequest request) {
    return withProposal(
        request, proposal -> proposal.under(proposal.number(), ProposalNumber.NONE));
  }

  private static PaxosRequest withProposal(PaxosRequest request, UnaryOperator<Proposal> change) {
    return switch (request) {
      case Accept accept ->
          new Accept(accept.partition(), accept.evidence(), change.apply(accept.proposal()));
      case Commit commit ->
          new Commit(commit.partition(), change.apply(commit.proposal()), commit.isAwaited());
      default -> request;
    };
  }

  private static Proposal withoutOutcomes(Proposal proposal) {
    return new Proposal(
        proposal.number(),
        proposal.predecessor(),
        proposal.epoch(),
        proposal.nowSeconds(),
        List.of(),
        proposal.mutation(),
        proposal.intents());
  }

  private Peer anyPeer() {
    return nodes.peers.get(random.nextInt(nodes.peers.size()));
  }

  private void begin() {
    int register = random.nextInt(REGISTERS);
    if (random.nextInt(3) == 0) {
      read(anyPeer(), register);
    } else {
      update(register);
    }
  }

  private void read(Peer peer, int register) {
    long now = nodes.world.nowNanos();
    read(peer, register, now, new ReadEnd(register, now));
  }

  private void update(int register) {
    Peer peer = anyPeer();
    long begin = nodes.world.nowNanos();
    long expected = random.nextInt(5) == 0 ? random.nextLong(nextValue) : lastSeen[register];
    SwapEnd end = new SwapEnd(register, begin, expected, nextValue++);
    nodes.world.after(2 * OPERATION_NANOS, end::noAnswer); // the node may lose its power before
    if (bug == Bug.ORDINARY_WRITES) {
      peer.onShard(() -> readAndWrite(peer, register, begin, end));
      return;
    }
    UUID id = random.nextUuid();
    peer.onShard(() ->
        peer.coordinator.decide(
            id,
            false,
            swap(register, expected, end.next),
            ConsistencyLevel.SERIAL,
            new RequestContext(ConsistencyLevel.QUORUM, begin + OPERATION_NANOS),
            end));
  }

  private void read(Peer peer, int register, long begin, ReadEnd end) {
    int partition = register / 2;
    long token = SimulatedReplicas.token(partition);
    ReadLimits all = ReadLimits.all(1_800_000_000L);
    long deadline = begin + OPERATION_NANOS;
    if (random.nextInt(4) == 0) {
      RangeRead range =
          new RangeRead(SimulatedReplicas.TABLE, RangePosition.startOf(token), token, all, 10);
      peer.onShard(() ->
          peer.coordinator.readRange(
              range,
              new RequestContext(ConsistencyLevel.QUORUM, deadline),
              Callback.of(
                  rows -> {
                    byte[] nothing = {0};
                    List<PartitionRows> found = rows.partitions();
                    end.succeeded(found.isEmpty() ? nothing : found.getFirst().fragment());
                  },
                  end::failed)));
      return;
    }
    ConsistencyLevel level =
        random.nextInt(2) == 0 ? ConsistencyLevel.SERIAL : ConsistencyLevel.QUORUM;
    PartitionRead read =
        new PartitionRead(SimulatedReplicas.TABLE, token, SimulatedReplicas.key(partition), all);
    peer.onShard(() -> peer.coordinator.read(read, new RequestContext(level, deadline), end));
  }

  private static SwapStatement swap(int register, long expected, long next) {
    return new SwapStatement(register / 2, register % 2, expected, next, 0);
  }

  private void readAndWrite(Peer peer, int register, long begin, SwapEnd end) {
    SwapStatement swap = swap(register, end.expected, end.next);
    PartitionRead read =
        new PartitionRead(
            swap.table(),
            SimulatedReplicas.token(register / 2),
            swap.key(),
            ReadLimits.all(1_800_000_000L));
    peer.coordinator.read(
        read,
        new RequestContext(ConsistencyLevel.QUORUM, begin + OPERATION_NANOS),
        new Callback<ReadResult, RequestFailure>() {
          @Override
          public void succeeded(ReadResult rows) {
            long micros = peer.coordinator.nextTimestampMicros();
            switch (swap.evaluate(rows.fragment(), micros, 0)) {
              case SerialStatement.Applied applied ->
                  peer.coordinator.write(
                      swap.table(),
                      applied.mutation(),
                      new RequestContext(ConsistencyLevel.QUORUM, begin + OPERATION_NANOS),
                      new Callback<Done, RequestFailure>() {
                        @Override
                        public void succeeded(Done done) {
                          end.succeeded(new SerialStatement.Outcome(true, rows));
                        }

                        @Override
                        public void failed(RequestFailure failure) {
                          end.failed(failure);
                        }
                      });
              default -> end.succeeded(new SerialStatement.Outcome(false, rows));
            }
          }

          @Override
          public void failed(RequestFailure failure) {
            end.failed(failure);
          }
        });
  }

  private final class ReadEnd implements Callback<ReadResult, RequestFailure> {
    private final int register;
    private final long begin;

    ReadEnd(int register, long begin) {
      this.register = register;
      this.begin = begin;
    }

    @Override
    public void succeeded(ReadResult result) {
      succeeded(result.fragment());
    }

    void succeeded(byte[] fragment) {
      long value = SwapStatement.value(fragment, register % 2);
      lastSeen[register] = value;
      histories
          .get(register)
          .add(new Operation("read", new Action.Read(value), begin, nodes.world.nowNanos()));
    }

    @Override
    public void failed(RequestFailure failure) {
      // A read without an answer says nothing about the register.
    }
  }

  private final class SwapEnd implements Callback<SerialStatement.Outcome, RequestFailure> {
    private final int register;
    private final long begin;
    private final long expected;
    private final long next;
    private boolean ended;

    SwapEnd(int register, long begin, long expected, long next) {
      this.register = register;
      this.begin = begin;
      this.expected = expected;
      this.next = next;
      open++;
    }

    private void end(Action action, long endNanos) {
      if (ended) {
        throw new AssertionError("a second answer");
      }
      ended = true;
      open--;
      histories.get(register).add(new Operation("swap", action, begin, endNanos));
    }

    @Override
    public void succeeded(SerialStatement.Outcome outcome) {
      if (ended) {
        return; // counted as unknown before
      }
      if (outcome.applied()) {
        applied++;
        lastSeen[register] = next;
        end(new Action.Swap(expected, next), nodes.world.nowNanos());
        // Any client must see the update now.
        nodes.world.after(random.nextLong(500_000), () -> read(anyPeer(), register));
        if (isHectic && register < 2 && applied < MAX_FOLLOWED) {
          nodes.peers.forEach(peer -> read(peer, register));
          update(1 - register);
        }
      } else {
        lastSeen[register] = SwapStatement.value(outcome.rows().fragment(), register % 2);
        end(new Action.Miss(expected), nodes.world.nowNanos());
      }
    }

    @Override
    public void failed(RequestFailure failure) {
      noAnswer();
    }

    void noAnswer() {
      if (!ended) {
        end(new Action.Swap(expected, next), Linearizability.NEVER);
      }
    }
  }

  private void disturb() {
    if (isStarting) { // the start of a node runs the world, and waits for that node
      nodes.world.after(TimeUnit.MILLISECONDS.toNanos(1), this::disturb);
      return;
    }
    Peer victim = anyPeer();
    String name = victim.host.name();
    long duration = random.nextLong(TimeUnit.SECONDS.toNanos(2));
    switch (random.nextInt(6)) {
      case 5 -> List.copyOf(nodes.peers).forEach(this::powerLoss);
      case 4 -> victim.onShard(() -> nodes.serial(victim).sweep().sweep(0, () -> {}));
      case 0 -> {
        for (Peer other : nodes.peers) {
          if (other != victim) {
            nodes.world.links().cut(name, other.host.name());
          }
        }
        nodes.world.after(duration, () -> nodes.world.links().heal());
      }
      case 1 -> {
        nodes.dead.add(victim.info.hostId()); // wrongly, perhaps
        nodes.world.after(duration, () -> nodes.dead.remove(victim.info.hostId()));
      }
      case 2 -> victim.host.pause(duration);
      default -> powerLoss(victim);
    }
  }

  private void powerLoss(Peer victim) {
    isStarting = true;
    try {
      victim.crashAndStart();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    isStarting = false;
  }
}
