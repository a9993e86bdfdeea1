package io.quorate.coordinator.paxos;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.ClusterClock;
import io.quorate.coordinator.internode.Internode.Reply;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.lock.HeldIntent;
import io.quorate.coordinator.lock.LockedPartition;
import io.quorate.coordinator.lock.TransactionMetrics;
import io.quorate.coordinator.paxos.PaxosRequest.Partition;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.GainGuard;
import io.quorate.coordinator.replica.RangeRequest;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.replica.ReplicaService.Target;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.SerialStatement.Outcome;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.snapshot.RemovedWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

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
      BatchLog batches,
      PaxosBarrier barrier,
      ReplicaService requests) {
    Clock clock = replicas.clock();
    Shards shards = environment.shards();
    UUID hostId = replicas.localHostId();
    GainGuard guard = replicas.local().guard();
    this.environment = environment;
    this.ring = replicas.ring();
    this.replicas = replicas;
    this.acceptor =
        new Acceptor(
            clock,
            environment.random(),
            shards,
            ring,
            replicas.local(),
            batches,
            barrier,
            partition ->
                isKnownReplica(ring.metadata(), hostId, partition)
                    && !guard.mayHaveOutdatedRegisters(partition.table(), partition.token()),
            new OwnProposer(),
            new OwnIntents());
    this.proposer =
        new Proposer(
            new Proposer.Services(
                hostId, clock, environment.random(), timestamps, ring, replicas, acceptor, metrics),
            shards);
    this.steps = new ForwardedSteps(replicas, proposer, requests);
    this.sweep = new RegisterSweep(clock, environment.random(), shards.get(0), replicas, acceptor);
    sweep.start();
    requests.onOwned(
        Verb.PAXOS,
        PaxosRequest::read,
        SerialService::target,
        (from, epoch, deadline, request, reply) -> {
          Replied replied = new Replied(reply, request.isAwaited());
          acceptor.handle(
              request,
              epoch,
              Callback.of(
                  result -> {
                    if (!(result instanceof PaxosReply.Rows)
                        || requests.isBeforeCutElseRefuse(epoch, reply)) {
                      replied.succeeded(result);
                    }
                  },
                  replied::failed));
        });
    replicas
        .internode()
        .onRequest(
            Verb.READ_REGISTERS,
            RegisterRead::read,
            (from, epoch, deadline, request, reply) ->
                request.answer(
                    requests, sweep.keepsForUndo(request.table()), epoch, deadline, reply));
  }

  private static Target target(PaxosRequest request) {
    Partition partition = request.partition();
    return new Target(
        partition.table(),
        partition.token(),
        partition.token(),
        request.slices(),
        request.isFenced());
  }

  /**
   * A request for registers, of a new owner or of {@link DroppedProposals}.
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

    void answer(
        ReplicaService requests, boolean isDropped, long epoch, long deadlineNanos, Reply reply) {
      Runnable read = () -> requests.readRegisters(range, deadlineNanos, reply);
      if (isDropped || table.equals(RegisterRows.FLOOR_TABLE)) {
        requests.whenApplied(epoch, deadlineNanos, 0, reply, read); // neither has owners
      } else {
        requests.runWhenOwned(Target.of(table, range.command()), epoch, deadlineNanos, reply, read);
      }
    }
  }

  private static boolean isKnownReplica(
      ClusterMetadata metadata, UUID hostId, Partition partition) {
    TableMetadata table = metadata.table(partition.table());
    return table == null
        || (metadata.isKnownReplica(hostId, table.keyspace(), partition.token())
            && !metadata.isAbsentFromPause(hostId, table.id()));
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
    collect(0, new ArrayList<>(), acceptor::intents, answer.on(caller()));
  }

  /**
   * Tells whether this replica has an open update that was planned before an epoch, or has applied
   * such an update since the last call. Answers like {@link #intents}.
   */
  public void hasOpenBefore(long epoch, Callback<Boolean, ReplicaRefusal> answer) {
    Callback<List<Partition>, ReplicaRefusal> found =
        Callback.of(
            open ->
                answer.succeeded(acceptor.takeLateCommit() || open.stream().anyMatch(this::holds)),
            answer::failed);
    collect(
        0,
        new ArrayList<>(),
        (shard, ofShard) -> acceptor.openBefore(epoch, shard, ofShard),
        found.on(caller()));
  }

  /**
   * Tells whether this replica has an open update or an intent from before the truncation of a
   * table. It may still become a late write. Answers like {@link #intents}.
   */
  public void hasUndecided(RemovedWrites removed, Callback<Boolean, ReplicaRefusal> answer) {
    Predicate<UUID> isTruncated =
        table -> removed.tables().contains(table) && ring.metadata().table(table) != null;
    Predicate<HeldIntent> isOld =
        each ->
            isTruncated.test(each.partition().table()) && each.attempt().epoch() < removed.epoch();
    Callback<List<Partition>, ReplicaRefusal> found =
        Callback.of(
            open -> {
              if (open.stream().anyMatch(each -> isTruncated.test(each.table()) && holds(each))) {
                answer.succeeded(true);
              } else {
                intents(
                    Callback.of(
                        all -> answer.succeeded(all.stream().anyMatch(isOld)), answer::failed));
              }
            },
            answer::failed);
    collect(
        0,
        new ArrayList<>(),
        (shard, ofShard) -> acceptor.openBefore(removed.epoch(), shard, ofShard),
        found.on(caller()));
  }

  private boolean holds(Partition partition) {
    ClusterMetadata metadata = ring.metadata();
    TableMetadata table = metadata.table(partition.table());
    return table != null
        && metadata.holders(table.keyspace(), partition.token()).contains(replicas.localHostId());
  }

  /** Lists the partitions with locks or waiting requests at this proposer, in the same way. */
  public void lockedPartitions(Callback<List<LockedPartition>, ReplicaRefusal> answer) {
    collect(
        0,
        new ArrayList<>(),
        (shard, found) -> found.succeeded(proposer.lockedPartitions(shard)),
        answer.on(caller()));
  }

  private Shard caller() {
    return environment.shards().currentOrFirst();
  }

  /** Asks one shard after the other. */
  private <T> void collect(
      int shardIndex,
      List<T> all,
      BiConsumer<Shard, Callback<List<T>, ReplicaRefusal>> question,
      Callback<List<T>, ReplicaRefusal> answer) {
    if (shardIndex == environment.shards().count()) {
      answer.succeeded(all);
      return;
    }
    Shard shard = environment.shards().get(shardIndex);
    Consumer<List<T>> next =
        found -> {
          all.addAll(found);
          collect(shardIndex + 1, all, question, answer);
        };
    shard.execute(() -> question.accept(shard, Callback.of(next, answer::failed)));
  }

  private final class OwnIntents implements Acceptor.IntentRules {
    @Override
    public boolean concern(Partition partition, PaxosRegister register) {
      ClusterMetadata metadata = ring.metadata();
      TableMetadata table = metadata.table(partition.table());
      long token = partition.token();
      boolean isOwner =
          table != null && metadata.ownsAll(replicas.localHostId(), table.keyspace(), token, token);
      return isDecidedHere(partition) && (isOwner || metadata.epoch() < register.epoch());
    }

    @Override
    public boolean isDecidedHere(Partition partition) {
      return SerialService.this.isDecidedHere(partition);
    }

    @Override
    public boolean areAwaited(Partition partition) {
      return proposer.hasWaiting(partition)
          || ring.metadata().pausesTransactions(partition.table());
    }

    @Override
    public void recover(Partition partition, HeldIntent old) {
      recovery.accept(partition, old);
    }
  }

  private boolean isDecidedHere(Partition partition) {
    return partition.scope().isEmpty() || partition.scope().equals(replicas.localDatacenter());
  }

  /** Decides a statement of a client of this node; see {@code Coordinator.decide}. */
  public void decide(
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      ConsistencyLevel serial,
      RequestContext context,
      Callback<Outcome, RequestFailure> answer) {
    long token = Murmur3.token(statement.key());
    new SerialCoordination(
            replicas, proposer, steps, id, isRepeatable, statement, token, serial, context, answer)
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
    public boolean restsAfter(Partition partition, Ballot ballot, ProposalNumber chosen) {
      return proposer.restsAfter(partition, ballot, chosen);
    }

    @Override
    public boolean isAtWork(Partition partition) {
      return proposer.isAtWork(partition);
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
      if (table == null || majority == null || !isDecidedHere(partition)) {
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
      ReadLimits nothing = new ReadLimits(List.of(), false, false, 1, 0);
      read(
          new PartitionRead(table, partition.token(), partition.key(), nothing),
          new RequestContext(majority.level(), now + limitNanos),
          Callback.ended(() -> settling.remove(partition, now))); // the replica asks again
    }
  }

  private record Replied(Reply reply, boolean isAwaited)
      implements Callback<PaxosReply, ReplicaRefusal> {
    @Override
    public void succeeded(PaxosReply answer) {
      ByteBuf message = reply.begin(answer.sizeBytes());
      answer.write(message);
      if (isAwaited) {
        reply.send(message);
      } else {
        reply.sendLater(message);
      }
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      reply.refuse(refusal);
    }
  }
}
