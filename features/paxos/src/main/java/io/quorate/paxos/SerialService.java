package io.quorate.paxos;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.clock.ClusterClock;
import io.quorate.coordinator.internode.Internode.Reply;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.RangeRequest;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.replica.ReplicaService.Target;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.SerialStatement.Outcome;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.lock.HeldIntent;
import io.quorate.paxos.lock.LockedPartition;
import io.quorate.paxos.lock.TransactionMetrics;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.sstable.row.ReadResult;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Conditional updates and SERIAL reads on this node. {@link SerialCoordination} sends a client's
 * statement to the {@link Proposer} of its partition, which decides it with the {@link Acceptor}s.
 *
 * <p>Safe for use from every shard.
 */
public final class SerialService {
  private static final long SETTLE_NANOS = 1_000_000_000;

  /** A new ballot completes the open proposal, makes an empty one, and may have to wait first. */
  private static final int SETTLE_ROUNDS = 8;

  private final Environment environment;
  private final MetadataRing ring;
  private final Replicas replicas;
  private final Acceptor acceptor;
  private final Proposer proposer;
  private final RegisterSweep sweep;
  private final ForwardedSteps steps;
  private final TransactionMetrics metrics = new TransactionMetrics();

  /** The partitions that this node is settling, and since when. */
  private final Map<Partition, Long> settling = new ConcurrentHashMap<>();

  private volatile BiConsumer<Partition, HeldIntent> recovery = (partition, old) -> {};

  /**
   * Registers message handlers, so it must be created before the messaging starts.
   *
   * @param requests checks that this node owns what other nodes ask for
   */
  public SerialService(
      Environment environment,
      ClusterClock timestamps,
      Replicas replicas,
      PaxosBarrier barrier,
      ReplicaService requests) {
    Clock clock = replicas.clock();
    Shards shards = environment.shards();
    UUID hostId = replicas.localHostId();
    this.environment = environment;
    this.ring = replicas.ring();
    this.replicas = replicas;
    this.acceptor = new Acceptor(environment, replicas, barrier, new OwnProposer());
    Proposer.Services node =
        new Proposer.Services(
            hostId, clock, environment.random(), timestamps, ring, replicas, acceptor, metrics);
    this.proposer = new Proposer(node, shards);
    this.steps = new ForwardedSteps(replicas, proposer, requests);
    this.sweep = new RegisterSweep(node, shards.get(0));
    sweep.start();
    requests.onOwned(
        Verb.PAXOS,
        PaxosRequest::read,
        SerialService::target,
        (from, epoch, deadline, request, reply) -> serve(request, epoch, requests, reply));
    replicas
        .internode()
        .onRequest(
            Verb.READ_REGISTERS,
            RegisterRead::read,
            (from, epoch, deadline, request, reply) ->
                request.answer(requests, epoch, deadline, reply));
  }

  private void serve(PaxosRequest request, long epoch, ReplicaService requests, Reply reply) {
    Consumer<PaxosReply> send =
        answer -> {
          if (!(answer instanceof PaxosReply.Rows)
              || requests.isBeforeCutElseRefuse(epoch, reply)) {
            ByteBuf message = reply.begin(answer.sizeBytes());
            answer.write(message);
            if (request.isAwaited()) {
              reply.send(message);
            } else {
              reply.sendLater(message);
            }
          }
        };
    acceptor.handle(request, epoch, Callback.of(send, reply::refuse));
  }

  private static Target target(PaxosRequest request) {
    Partition partition = request.partition();
    return Target.of(partition.table(), partition.token(), request.slices(), !request.isOfChosen());
  }

  /**
   * A request for registers of a new owner.
   *
   * @param table the table whose rows the registers describe. Registers belong to the owners of
   *     these rows
   */
  private record RegisterRead(UUID table, RangeRequest range) {
    static RegisterRead read(ByteBuf payload) {
      RangeRequest range = RangeRequest.read(payload);
      if (InternalTable.of(range.command().tableId()) != InternalTable.REGISTERS) {
        throw new IllegalArgumentException(
            "table " + range.command().tableId() + " has no registers");
      }
      return new RegisterRead(RegisterRows.tableOf(range.command().limits().slices()), range);
    }

    void answer(ReplicaService requests, long epoch, long deadlineNanos, Reply reply) {
      Runnable read = () -> requests.readRegisters(range, deadlineNanos, reply);
      if (table.equals(RegisterRows.FLOOR_TABLE)) {
        requests.whenApplied(epoch, deadlineNanos, 0, reply, read); // it has no owners
      } else {
        requests.runWhenOwned(Target.of(table, range.command()), epoch, deadlineNanos, reply, read);
      }
    }
  }

  Proposer proposer() {
    return proposer;
  }

  public Acceptor acceptor() {
    return acceptor;
  }

  RegisterSweep sweep() {
    return sweep;
  }

  public ForwardedSteps steps() {
    return steps;
  }

  public TransactionMetrics transactionMetrics() {
    return metrics;
  }

  /** Sets the receiver of old intents. It is called on their shard, again and again. */
  public void recoverWith(BiConsumer<Partition, HeldIntent> recovery) {
    this.recovery = recovery;
  }

  /**
   * Lists the intents and commit records of this replica, also those of open proposals. Answers on
   * the calling shard, after the registers on the disk were read.
   */
  public void intents(Callback<List<HeldIntent>, ReplicaRefusal> answer) {
    collect(acceptor::intents, answer);
  }

  /**
   * Tells whether this replica has an open update that was planned before an epoch, or has applied
   * such an update since the last call. Answers like {@link #intents}.
   */
  public void hasOpenBefore(long epoch, Callback<Boolean, ReplicaRefusal> answer) {
    Callback<List<Partition>, ReplicaRefusal> found =
        answer.from(open -> acceptor.takeLateCommit() || open.stream().anyMatch(this::holds));
    collect((shard, ofShard) -> acceptor.openBefore(epoch, shard, ofShard), found);
  }

  /** Tells whether this replica has an open update or an intent in some tables, in the same way. */
  public void hasUndecided(List<UUID> tables, Callback<Boolean, ReplicaRefusal> answer) {
    Callback<List<Partition>, ReplicaRefusal> found =
        answer.onSuccess(open -> {
          if (open.stream().anyMatch(each -> tables.contains(each.table()) && holds(each))) {
            answer.succeeded(true);
          } else {
            intents(
                answer.from(all ->
                    all.stream().anyMatch(each -> tables.contains(each.partition().table()))));
          }
        });
    collect((shard, ofShard) -> acceptor.openBefore(Long.MAX_VALUE, shard, ofShard), found);
  }

  /** Lets the auto snapshots note the gaps that open updates and intents leave. First shard. */
  public void noteGaps(Callback<Done, ReplicaRefusal> answer) {
    sweep.noteOpen(answer);
  }

  private boolean holds(Partition partition) {
    ClusterMetadata metadata = ring.metadata();
    TableMetadata table = metadata.table(partition.table());
    return table != null
        && metadata
            .placement()
            .holders(table.keyspace(), partition.token())
            .contains(replicas.localHostId());
  }

  /** Lists the partitions with locks or waiting requests at this proposer, in the same way. */
  public void lockedPartitions(Callback<List<LockedPartition>, ReplicaRefusal> answer) {
    collect((shard, found) -> found.succeeded(proposer.lockedPartitions(shard)), answer);
  }

  /** Joins the lists of all shards. */
  private <T> void collect(
      BiConsumer<Shard, Callback<List<T>, ReplicaRefusal>> question,
      Callback<List<T>, ReplicaRefusal> answer) {
    Shards shards = environment.shards();
    shards.askEach(
        shards.all(), question, answer.from(all -> all.stream().flatMap(List::stream).toList()));
  }

  /** Decides a statement of a client of this node; see {@code Coordinator.decide}. */
  public void decide(
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      ConsistencyLevel serial,
      RequestContext context,
      Callback<Outcome, RequestFailure> answer) {
    new SerialCoordination(replicas, this, id, isRepeatable, statement, serial, context, answer)
        .start();
  }

  /** Reads rows at SERIAL or LOCAL_SERIAL. After a timeout the client may simply read again. */
  public void read(
      PartitionRead read, RequestContext context, Callback<ReadResult, RequestFailure> answer) {
    decide(
        environment.random().nextUuid(),
        false,
        new SerialRead(read),
        context.level(),
        context,
        Callback.of(
            outcome -> answer.succeeded(outcome.rows()),
            failure -> answer.failed(asReadFailure(failure))));
  }

  private static RequestFailure asReadFailure(RequestFailure failure) {
    return failure.details() instanceof ErrorDetails.WriteTimeout it
        ? RequestFailure.readTimeout(it.consistency(), it.received(), it.required(), false)
        : failure;
  }

  private final class OwnProposer implements Acceptor.Proposing {
    @Override
    public @Nullable PaxosQueue queueOf(Partition partition) {
      return proposer.find(partition);
    }

    @Override
    public void recover(Partition partition, HeldIntent old) {
      recovery.accept(partition, old);
    }

    @Override
    public long roundNanos(Partition partition) {
      RequestQuorum majority = partition.deciding(replicas);
      return majority == null ? 0 : replicas.roundNanos(majority);
    }

    /**
     * Completes the open proposals of a partition, so that its outcome is known although no client
     * asks for it. This is a SERIAL read without rows: its answer needs all earlier updates.
     */
    @Override
    public void settle(Partition partition) {
      TableMetadata table = ring.metadata().table(partition.table());
      RequestQuorum majority = partition.deciding(replicas);
      if (table == null || majority == null || !partition.isDecidedIn(replicas.localDatacenter())) {
        return;
      }
      long limitNanos =
          Math.max(SETTLE_NANOS, SETTLE_ROUNDS / 2 * replicas.roundTimeoutNanos(majority, 0));
      // The limit shrinks when the replicas answer again. The last request may have been lost.
      long now = replicas.nowNanos();
      Long sinceNanos = settling.get(partition);
      if (sinceNanos != null && now - sinceNanos < limitNanos) {
        return;
      }
      settling.put(partition, now);
      read(
          new PartitionRead(table, partition.token(), partition.key(), SerialRead.NOTHING),
          new RequestContext(majority.level(), now + limitNanos),
          Callback.ended(() -> settling.remove(partition, now))); // the replica asks again
    }
  }
}
