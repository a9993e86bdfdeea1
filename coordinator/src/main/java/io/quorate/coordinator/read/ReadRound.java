package io.quorate.coordinator.read;

import io.quorate.coordinator.health.SlowReplicas;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.ReplicaOrder;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.MemoryHold;
import io.quorate.coordinator.replica.ReplicaRequest;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages and timers of a read. It turns them into the events of its {@link ReadProgress}es,
 * and measures the replicas. A subclass supplies the requests, and merges the answers.
 *
 * <p>Owned by the calling shard.
 *
 * @param <R> the result
 */
abstract class ReadRound<R> extends TimeoutWheel.Entry {
  /** The least wait of a read that may ask early. The timer is not exact enough for less. */
  private static final long MIN_EARLY_NANOS = 5_000_000;

  /** The longest such wait. Recent answers may have been slow only because they awaited locks. */
  private static final long MAX_EARLY_NANOS = 100_000_000;

  final Replicas replicas;
  final RequestContext context;
  final CoordinationTrace trace;
  final Callback<R, RequestFailure> answer;
  private final long epoch;

  /** True for scans and lookups, which are much more work than a read by key. */
  private final boolean isScan;

  /** One for each range of tokens. */
  private List<ReadProgress> all = List.of();

  private @Nullable Speculation speculation;
  private @Nullable MemoryHold held;

  /** The number of nested calls of {@link #advance}: this node may answer at once. */
  private int depth;

  private boolean hasNewRequests;
  private boolean hasRepairs;
  private boolean hasAsked;
  private boolean isReplacing;
  private boolean isDone;

  ReadRound(
      Replicas replicas,
      long epoch,
      boolean isScan,
      RequestContext context,
      Callback<R, RequestFailure> answer) {
    this.replicas = replicas;
    this.epoch = epoch;
    this.isScan = isScan;
    this.context = context;
    this.trace = CoordinationTrace.of(context);
    this.answer = answer;
  }

  final ReadProgress progress(TableMetadata table, RequestQuorum quorum, ReadProgress.Steps steps) {
    return new ReadProgress(table, quorum, ReplicaOrder.forRead(replicas, quorum, isScan), steps)
        .distrusting(this::isDoubtful);
  }

  /** Such a replica is asked before a distant one, but the read does not wait for it. */
  private boolean isDoubtful(NodeInfo replica) {
    if (replicas.isLocal(replica)) {
      return false;
    }
    // A scan would wait for a slow replica once in each of its subranges.
    SlowReplicas slow = slowReplicas();
    return replicas.internode().peers().isSick(replica)
        || (isScan && (slow.isSilent(replica) || slow.contains(replica, replicas.nowNanos())));
  }

  final void begin(List<ReadProgress> ranges) {
    all = ranges;
    advance(all);
    if (!isDone) {
      replicas.internode().timeouts().enter(this, context.deadlineNanos());
    }
  }

  private void advance(List<ReadProgress> changed) {
    depth++;
    for (int i = 0; i < changed.size(); i++) {
      changed.get(i).advance();
    }
    if (!isDone) {
      afterSteps();
    }
    if (--depth == 0 && hasNewRequests && !isDone) {
      hasNewRequests = false;
      speculation = speculation == null ? new Speculation() : speculation;
      speculation.restart();
    }
  }

  /** Called when all ranges have taken their steps. */
  void afterSteps() {}

  /** Returns whether the next replica is the first one, or may have to stand in for it. */
  final boolean needsRows() {
    return !hasAsked || isReplacing;
  }

  /** Sends a request whose answer counts for all ranges. */
  final <A> void send(NodeInfo replica, ReplicaRequest<A> request, Consumer<A> taker) {
    send(replica, request, all, taker);
  }

  /**
   * @param ranges the ranges for which the answer counts; none if it only measures the replica
   * @param taker gets the answer before the next step, unless the read has ended
   */
  final <A> void send(
      NodeInfo replica, ReplicaRequest<A> request, List<ReadProgress> ranges, Consumer<A> taker) {
    if (!isDone) {
      trace.asks(replica, request);
      replicas.ask(
          replica, request, epoch, context.deadlineNanos(), new Contact<>(replica, ranges, taker));
    }
  }

  /** Returns the receiver for a request that was sent before this round began. */
  final <A> Callback<A, ReplicaRefusal> expect(NodeInfo replica, Consumer<A> taker) {
    return new Contact<>(replica, all, taker);
  }

  /** Receives the answer to one request. */
  private final class Contact<A> implements Callback<A, ReplicaRefusal> {
    private final NodeInfo replica;
    private final List<ReadProgress> ranges;
    private final Consumer<A> taker;
    private final long sentNanos;

    Contact(NodeInfo replica, List<ReadProgress> ranges, Consumer<A> taker) {
      this.replica = replica;
      this.ranges = ranges;
      this.taker = taker;
      this.sentNanos = replicas.isLocal(replica) ? 0 : replicas.nowNanos();
      hasAsked = true;
      isReplacing |= !ranges.isEmpty() && isDoubtful(replica);
      hasNewRequests |= !ranges.isEmpty();
    }

    @Override
    public void succeeded(A value) {
      // The pages of anti-entropy repair are no measure for the scans of clients.
      if (!replicas.isLocal(replica) && !(isScan && context.level() == ConsistencyLevel.ALL)) {
        measure(replicas.nowNanos());
      }
      trace.answered(replica, value);
      if (!isDone) {
        for (int i = 0; i < ranges.size(); i++) {
          ranges.get(i).answered(replica);
        }
        taker.accept(value);
        advance(ranges);
      }
    }

    private void measure(long now) {
      if (isScan && speculation != null && isDoubtful(replica)) {
        speculation.noteOvertaken(now);
      }
      slowReplicas().answered(replica, now, now - sentNanos);
      // One slow replica must not set the wait for all. So an answer counts only if a spare
      // replica could have been faster, and was not.
      boolean hasWon = !isDone && speculation != null && speculation.waitNanos > 0;
      if (!isScan && !ranges.isEmpty() && hasWon && !isDoubtful(replica)) {
        long workNanos = Math.max(0, now - sentNanos - replicas.travelNanos(replica));
        replicas.internode().readTimes().add(now, workNanos);
      }
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      if (!ranges.isEmpty()) {
        refused(replica, ranges, refusal);
      }
    }
  }

  private SlowReplicas slowReplicas() {
    return isScan ? replicas.internode().slowScanners() : replicas.internode().slowReplicas();
  }

  private void refused(NodeInfo replica, List<ReadProgress> ranges, ReplicaRefusal refusal) {
    if (refusal.isTimeout()) {
      trace.add("no answer from %s in time", replica);
      return; // the read has the same deadline, and handles it
    }
    trace.refused(replica, refusal.why());
    replicas.internode().refusedAsStale(refusal.neededEpoch());
    isReplacing = true;
    ranges.forEach(range -> range.refused(replica, refusal));
    advance(ranges);
    if (!isDone) {
      replicas.whenStale(epoch, context.deadlineNanos(), () -> failBy(Replicas.STALE));
    }
  }

  /** The repair of one replica, which can consist of many partitions. */
  final class Repair implements Callback<Done, ReplicaRefusal> {
    private final NodeInfo replica;
    private final WriteClass writer;
    private int unacknowledged;

    Repair(NodeInfo replica, WriteClass writer) {
      this.replica = replica;
      this.writer = writer;
    }

    /**
     * Sends the missing rows of a partition, if there are any. No acknowledgement comes at once.
     */
    void send(PartitionRead read, byte @Nullable [] missing) {
      if (missing != null && !replicas.isFromTheFuture(read.limits(), missing)) {
        unacknowledged++;
        hasRepairs = true;
        hasNewRequests = true;
        trace.repairs(replica, missing);
        replicas.repair(replica, read, missing, epoch, context.deadlineNanos(), writer, this);
      }
    }

    boolean isNeeded() {
      return unacknowledged > 0;
    }

    @Override
    public void succeeded(Done done) {
      if (--unacknowledged == 0) {
        all.forEach(range -> range.repaired(replica));
        advance(all);
      }
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      refused(replica, all, refusal);
    }
  }

  /**
   * Waits until the answers are overdue. The wait begins again with each request, so that every
   * replica has the same time. Only some reads may ask early ({@code ResponseTimes.takePermit}).
   * The others wait for at least {@link Replicas#MIN_OVERDUE_NANOS}. So do repairs, and reads from
   * another data centre beyond their round trip.
   */
  private final class Speculation extends TimeoutWheel.Entry {
    private long beganNanos;
    private long waitNanos;

    /** The wait that the recent answers suggest. A shorter one needs a permit. */
    private long usualNanos;

    void restart() {
      leaveWheel();
      beganNanos = replicas.nowNanos();
      long longestNanos = 0;
      for (int i = 0; i < all.size(); i++) {
        if (!all.get(i).spare().isEmpty()) {
          longestNanos = Math.max(longestNanos, overdueAfterNanos(all.get(i).awaited()));
        }
      }
      if (longestNanos > 0) {
        usualNanos = longestNanos;
        long excessNanos = replicas.overdueAfterNanos(MAX_EARLY_NANOS) - MAX_EARLY_NANOS;
        waitFor(longestNanos - (isScan ? Replicas.BULK_FACTOR : 1) * excessNanos);
      }
    }

    private long overdueAfterNanos(List<NodeInfo> awaited) {
      if (isScan) {
        return replicas.bulkOverdueAfterNanos(awaited);
      }
      boolean isQuick = !hasRepairs;
      for (int i = 0; i < awaited.size(); i++) {
        isQuick &= awaited.get(i).datacenter().equals(replicas.localDatacenter());
      }
      return replicas.overdueAfterNanos(
          isQuick ? MIN_EARLY_NANOS : Replicas.MIN_OVERDUE_NANOS, awaited);
    }

    /**
     * Records the late replicas that a doubtful one has overtaken. Its answer may end the round
     * before they are overdue, and then each further range of a scan would rely on them again.
     */
    void noteOvertaken(long now) {
      for (ReadProgress range : all) {
        for (NodeInfo replica : range.awaited()) {
          if (!replicas.isLocal(replica)
              && now - beganNanos
                  > replicas.overdueAfterNanos(Replicas.MIN_OVERDUE_NANOS, List.of(replica))) {
            slowReplicas().overdue(replica, now, beganNanos);
          }
        }
      }
    }

    private void waitFor(long nanos) {
      waitNanos = nanos;
      replicas.internode().speculations().enter(this, beganNanos + nanos);
    }

    @Override
    public void timedOut() {
      long now = replicas.nowNanos();
      if (now - beganNanos - waitNanos > MIN_EARLY_NANOS + waitNanos / 2) {
        restart(); // this shard was blocked or is busy, so the answers may be in its queue
        return;
      }
      Map<UUID, NodeInfo> late = new LinkedHashMap<>();
      all.forEach(range -> range.awaited().forEach(each -> late.put(each.hostId(), each)));
      long limitNanos =
          Math.max(usualNanos, replicas.overdueAfterNanos(Replicas.MIN_OVERDUE_NANOS));
      boolean asksAnother =
          waitNanos >= limitNanos || replicas.internode().readTimes().takePermit();
      for (NodeInfo replica : late.values()) {
        if (!replicas.isLocal(replica) && (asksAnother || waitNanos >= usualNanos)) {
          slowReplicas().overdue(replica, now, beganNanos);
          if (isScan && hasRepairs) {
            slowReplicas().repairOverdue(replica, now, beganNanos);
          }
        }
      }
      if (asksAnother) {
        late.values()
            .forEach(each -> trace.add("%s is late: another replica may answer instead", each));
        isReplacing = true;
        all.forEach(ReadProgress::overdue);
        advance(all);
      } else {
        waitFor(limitNanos);
      }
    }
  }

  /** Counts an answer against the memory budget. Returns false if the read fails for that. */
  final boolean hold(long bytes) {
    held = held == null ? new MemoryHold(replicas.memory()) : held;
    return hold(held, bytes);
  }

  /** The same for memory that is held beyond this round. */
  final boolean hold(MemoryHold memory, long bytes) {
    if (!memory.takeAnswer(bytes)) {
      fail(RequestFailure.noMemory(context.heldBytes() + bytes, replicas.memory()));
    }
    return !isDone;
  }

  @Override
  public final void timedOut() {
    failBy(ReplicaRefusal.NO_ANSWER);
  }

  private void failBy(ReplicaRefusal cause) {
    all.stream()
        .filter(range -> !range.isEnded())
        .findFirst()
        .ifPresent(range -> fail(range.failure(cause)));
  }

  final void complete(R result) {
    if (finish()) {
      if (hasRepairs) {
        trace.add("read repair has ended");
      }
      answer.succeeded(result);
    }
  }

  public final void fail(RequestFailure failure) {
    if (finish()) {
      answer.failed(failure);
    }
  }

  /** Ends the round without an answer. Returns false if it has ended before. */
  final boolean finish() {
    if (isDone) {
      return false;
    }
    isDone = true;
    for (int i = 0; i < all.size(); i++) {
      all.get(i).end();
    }
    leaveWheel();
    if (speculation != null) {
      speculation.leaveWheel();
    }
    if (held != null) {
      held.release();
    }
    return true;
  }
}
