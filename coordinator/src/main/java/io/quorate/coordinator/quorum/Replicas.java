package io.quorate.coordinator.quorum;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.clock.CheckedClock;
import io.quorate.coordinator.clock.HybridClock;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.ReplicaRequest;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.replica.WriteRequest;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Messaging.Traffic;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.RowCopies;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The replicas as this node reaches them: its own copy without a message, other nodes by messages,
 * and nodes that are down by hints. Reads, repairs and writes decide which replicas they need, and
 * reach each of them through {@link #ask}.
 *
 * <p>Safe for use from every shard.
 */
public final class Replicas {
  /** The reason for which this node refuses its own part of a request that it coordinates. */
  public static final ReplicaRefusal STALE =
      ReplicaRefusal.stale("ownership has changed since the request was planned");

  private static final ReplicaRefusal UNCONFIRMED_TIME =
      new ReplicaRefusal(
          "it needs a repair with expired values, but no other node has confirmed the"
              + " coordinator's clock; check the clocks, or use another node");

  /**
   * The least time after which another replica is asked without a permit. When all replicas are
   * busy, their usual response time is longer: further requests would only add to the load.
   */
  public static final long MIN_OVERDUE_NANOS = 50_000_000;

  private static final long MAX_OVERDUE_NANOS = 500_000_000;

  /** A scan or a lookup may take this many times as long as a read by key. */
  public static final int BULK_FACTOR = 4;

  private final UUID hostId;
  private final String datacenter;
  private final CheckedClock clock;
  private final MetadataRing ring;
  private final Internode internode;
  private final LocalReplica local;
  private final Hints hints;
  private final TableMarks marks;
  private final Predicate<UUID> liveness;
  private final MemoryBudget.Account memory;
  private final MemoryBudget.Account repairMemory;
  private final ReplicaWaits waits = new ReplicaWaits(this);
  private final Predicate<NodeInfo> alive = this::isAlive;
  private final LongAdder mismatches = new LongAdder();
  private final LongAdder repairs = new LongAdder();

  /**
   * @param hostId the id of this node
   * @param datacenter the data centre of this node
   * @param liveness whether another node is believed to be alive; asked for each replica of each
   *     request
   * @param memory for the rows that reads under way have from replicas
   */
  public Replicas(
      UUID hostId,
      String datacenter,
      CheckedClock clock,
      MetadataRing ring,
      Internode internode,
      LocalReplica local,
      Hints hints,
      Predicate<UUID> liveness,
      MemoryBudget.Account memory) {
    this.hostId = hostId;
    this.datacenter = datacenter;
    this.clock = clock;
    this.ring = ring;
    this.internode = internode;
    this.local = local;
    this.hints = hints;
    this.marks = new TableMarks(ring, clock);
    this.liveness = liveness;
    this.memory = memory;
    this.repairMemory = memory.openSibling();
    ring.onMetadata(internode.tableEpochs()::follow);
  }

  public CheckedClock clock() {
    return clock;
  }

  public UUID localHostId() {
    return hostId;
  }

  public String localDatacenter() {
    return datacenter;
  }

  public boolean isLocal(NodeInfo replica) {
    return replica.hostId().equals(hostId);
  }

  /** Returns whether a replica is this node, or is believed to be alive. */
  public boolean isAlive(NodeInfo replica) {
    return isAlive(replica.hostId());
  }

  /** Returns the answers that a write of this coordinator needs. */
  public RequestQuorum quorumOfWrite(
      ClusterMetadata metadata, TableMetadata table, long token, ConsistencyLevel level) {
    return RequestQuorum.ofWrite(metadata, table.keyspace(), token, level, datacenter);
  }

  /** Returns the error for a request if too few of its replicas are alive. */
  public Optional<RequestFailure> unavailable(RequestQuorum quorum) {
    return quorum.unavailable(alive);
  }

  /** Returns whether a replica is alive, and has the rows of a request. */
  public boolean canAnswer(NodeInfo replica, RequestQuorum quorum) {
    return isAlive(replica) && !quorum.lacksRows(replica);
  }

  /** Returns whether a node is this node, or is believed to be alive. */
  public boolean isAlive(UUID node) {
    return node.equals(hostId) || liveness.test(node);
  }

  /** Returns whether a node is up, and can store the metadata. */
  public boolean storesMetadata(UUID node) {
    return isAlive(node) && !internode.peers().isStalled(node);
  }

  public MetadataRing ring() {
    return ring;
  }

  public LocalReplica local() {
    return local;
  }

  public TableMarks marks() {
    return marks;
  }

  public ReplicaWaits waits() {
    return waits;
  }

  public Internode internode() {
    return internode;
  }

  public long nowNanos() {
    return clock.nanos();
  }

  /**
   * Returns the time after which an answer is overdue, because 95 % of the recent ones took less.
   *
   * @param minNanos the result is not less than this
   */
  public long overdueAfterNanos(long minNanos) {
    return Math.clamp(internode.readTimes().percentile95Nanos(), minNanos, MAX_OVERDUE_NANOS);
  }

  /**
   * As {@link #overdueAfterNanos(long)}, with the time for the way to the most distant of some
   * replicas.
   */
  public long overdueAfterNanos(long minNanos, List<NodeInfo> asked) {
    long travelNanos = 0;
    for (int i = 0; i < asked.size(); i++) {
      travelNanos = Math.max(travelNanos, travelNanos(asked.get(i)));
    }
    return overdueAfterNanos(minNanos) + travelNanos + travelNanos / 4;
  }

  /** The same for a scan or a lookup, which is much more work than the measured reads. */
  public long bulkOverdueAfterNanos(List<NodeInfo> asked) {
    return (BULK_FACTOR - 1) * overdueAfterNanos(MIN_OVERDUE_NANOS)
        + overdueAfterNanos(MIN_OVERDUE_NANOS, asked);
  }

  /**
   * Returns the round trip to the data centre of a distant replica; 0 for the other replicas. The
   * quickest link counts, so that a slow replica does not prolong the wait for itself.
   */
  public long travelNanos(NodeInfo replica) {
    String its = replica.datacenter();
    return its.equals(datacenter) ? 0 : internode.peers().leastRoundTripNanos(its);
  }

  /** Returns the usual time of a round of Paxos: until a majority has stored a request. */
  public long roundNanos(RequestQuorum majority) {
    return ofLastNeeded(
        majority,
        replica ->
            Math.max(
                internode.peers().writeNanos(replica), internode.usualNanos(replica, Verb.PAXOS)));
  }

  /** Returns the time after which the messages of such a round count as lost. */
  public long roundTimeoutNanos(RequestQuorum majority, long leastNanos) {
    return Math.max(
        leastNanos,
        ofLastNeeded(majority, replica -> internode.timeoutNanos(replica, Verb.PAXOS, 0)));
  }

  /** Returns the time of the slowest replica that a request needs. */
  private long ofLastNeeded(RequestQuorum quorum, ToLongFunction<NodeInfo> nanos) {
    List<NodeInfo> targets = quorum.targets();
    long[] times = new long[targets.size()];
    int live = 0;
    for (int i = 0; i < targets.size(); i++) {
      NodeInfo replica = targets.get(i);
      if (quorum.weight(replica) > 0 && canAnswer(replica, quorum)) {
        times[live++] = nanos.applyAsLong(replica);
      }
    }
    Arrays.sort(times, 0, live);
    int needed = Math.min(quorum.required() + (quorum.hasTwoSets() ? 1 : 0), live);
    return needed == 0 ? 0 : times[needed - 1];
  }

  /**
   * Keeps a mutation for a replica. Those of an {@link InternalTable} are not kept.
   *
   * @param stored called on this shard once the hint is durable or refused; null when nobody waits
   *     for it
   */
  public void hint(
      NodeInfo replica,
      Mutation mutation,
      long plannedEpoch,
      @Nullable Callback<Done, Hints.Refusal> stored) {
    if (InternalTable.of(mutation.tableId()) != null) {
      return;
    }
    HintedMutation hint = new HintedMutation(plannedEpoch, mutation, stored != null);
    hints.keep(replica.hostId(), hint.encode(), stored);
  }

  /** See {@link LocalReplica#isFenced}. */
  public boolean isStale(UUID table, long epoch) {
    return local.isFenced(table, epoch);
  }

  /**
   * Catches up with the replicas that have refused requests, and runs a task if an epoch is stale
   * then. A refused request can now be planned again, and need not wait for a silent replica.
   */
  public void whenStale(long epoch, long deadlineNanos, Runnable then) {
    ring.whenApplied(
        internode.newestRefusalEpoch(),
        deadlineNanos,
        () -> {
          if (epoch < ring.metadata().highestFence()) {
            then.run();
          }
        });
  }

  /** Returns whether a table was truncated since the metadata of an epoch. */
  public boolean isTruncatedSince(long epoch, UUID table) {
    ClusterMetadata metadata = ring.metadata();
    TableMetadata known = metadata.table(table);
    return known != null && epoch < metadata.truncatedAt(known);
  }

  /**
   * Sends a request to a replica, which may be this node.
   *
   * @param epoch of the metadata with which the request was planned
   * @param answer called on this shard, perhaps before this method returns. If another node is
   *     silent, it gets {@link ReplicaRefusal#NO_ANSWER} at the deadline
   */
  public <A> void ask(
      NodeInfo replica,
      ReplicaRequest<A> request,
      long epoch,
      long deadlineNanos,
      Callback<A, ReplicaRefusal> answer) {
    if (!isLocal(replica)) {
      send(replica.address(), request, epoch, deadlineNanos, pending(request, answer));
    } else if (isStale(request.table(), epoch) && !(request instanceof WriteRequest)) {
      answer.failed(STALE); // not a write: that of a committed transaction cannot be planned again
    } else {
      request.serve(local, deadlineNanos, answer);
    }
  }

  /** Returns the receiver for the response of another node. A {@link Fanout} needs it, too. */
  public static <A> Internode.Pending pending(
      ReplicaRequest<A> request, Callback<A, ReplicaRefusal> answer) {
    return Internode.pending(request, answer).about(request.table());
  }

  private void send(
      NodeAddress to,
      ReplicaRequest<?> request,
      long epoch,
      long deadlineNanos,
      Internode.Pending pending) {
    WriteClass writer = request instanceof WriteRequest write ? write.writer() : null;
    int bytes = request instanceof WriteRequest write ? write.mutation().sizeBytes() : 128;
    boolean isBackground = writer == WriteClass.BACKGROUND;
    ByteBuf message =
        internode.request(to, request.verb(), bytes, pending, deadlineNanos, epoch, isBackground);
    request.write(writer == WriteClass.URGENT ? internode.urgent(message) : message);
    internode.send(to, isBackground ? Traffic.BULK : Traffic.REQUESTS, message);
  }

  /**
   * Returns whether a repair must be left out, because its read has looked into the future, as with
   * a client's {@code now_in_seconds}. Such a read has tombstones in place of live values.
   */
  public boolean isFromTheFuture(ReadLimits read, byte[] missing) {
    return mayHaveExpiredAfter(clock.wallSeconds() + CheckedClock.TOLERANCE_SECONDS, read, missing);
  }

  private static boolean mayHaveExpiredAfter(long seconds, ReadLimits read, byte[] fragment) {
    return read.nowSeconds() > seconds
        && FragmentReader.latestDeletionSeconds(fragment, read.nowSeconds()) > seconds;
  }

  /**
   * Sends a replica the rows that it lacks. The answer comes when the replica has them, or refuses
   * them. The repair fails if values in it may have expired by this node's clock alone.
   *
   * @param epoch of the metadata under which the read was planned
   */
  public void repair(
      NodeInfo replica,
      PartitionRead read,
      byte[] missing,
      long epoch,
      long deadlineNanos,
      WriteClass writer,
      Callback<Done, ReplicaRefusal> answer) {
    long latestSeconds = clock.confirmedSeconds() + HybridClock.MAX_LEAD_MICROS / 1_000_000;
    if (mayHaveExpiredAfter(latestSeconds, read.limits(), missing)) {
      answer.failed(UNCONFIRMED_TIME);
      return;
    }
    (writer == WriteClass.BACKGROUND
            ? IrreversibleStep.EXPIRY_IN_REPAIR
            : IrreversibleStep.EXPIRY_IN_READ_REPAIR)
        .reachedIf(() -> mayHaveExpiredAfter(0, read.limits(), missing));
    repairs.increment();
    Mutation whole = Mutation.of(read.table().id(), read.token(), read.key(), missing);
    int partBytes = RowCopies.partBytes(read.table(), whole, local.maxMutationBytes());
    repair(replica, whole.split(partBytes).iterator(), epoch, deadlineNanos, writer, answer);
  }

  /** Sends the parts of a repair one after the other. Most repairs have only one. */
  private void repair(
      NodeInfo replica,
      Iterator<Mutation> parts,
      long epoch,
      long deadlineNanos,
      WriteClass writer,
      Callback<Done, ReplicaRefusal> answer) {
    if (!parts.hasNext()) {
      answer.succeeded(Done.DONE);
    } else if (epoch < ring.metadata().fence()) { // the rows may be from after the cut of a backup
      answer.failed(STALE);
    } else {
      Callback<Long, ReplicaRefusal> next =
          answer.onSuccess(_ -> repair(replica, parts, epoch, deadlineNanos, writer, answer));
      ask(replica, new WriteRequest(parts.next(), epoch, writer), epoch, deadlineNanos, next);
    }
  }

  /** Returns the number of reads whose replicas differed, since the start. */
  public long mismatches() {
    return mismatches.sum();
  }

  /** Returns the number of mutations sent to replicas that lacked something, since the start. */
  public long repairs() {
    return repairs.sum();
  }

  /** The memory for the rows that reads under way have from replicas. */
  public MemoryBudget.Account memory() {
    return memory;
  }

  /** The same for anti-entropy repair, whose large pages must not fill the account of clients. */
  public MemoryBudget.Account repairMemory() {
    return repairMemory;
  }

  /** Counts a read whose replicas differed. */
  public void countMismatch() {
    mismatches.increment();
  }
}
