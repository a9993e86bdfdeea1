package io.quorate.coordinator.write;

import io.quorate.coordinator.internode.Internode.SharedRequest;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.Fanout;
import io.quorate.coordinator.quorum.Hints;
import io.quorate.coordinator.quorum.ReplicaWaits;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.replica.WriteRequest;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.table.WriteThrottle;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One write. Goes to all replicas of its row at once, and is answered when the level is reached. A
 * replica that is down, refuses, or does not answer gets a hint; this includes this node's own
 * replica. A write is never rolled back: after a timeout its outcome is unknown.
 *
 * <p>A write that all replicas refuse exists nowhere, and leaves no hint. The hints for refusing
 * replicas are therefore delayed until another replica has the write, or may have it. Example with
 * replicas A, B and C, and B out of memory:
 *
 * <pre>
 *   B refuses          A and C have not answered: the hint for B is delayed
 *   A acknowledges     the write exists: the hint for B is stored
 *   C does not answer  C may lack the write: the hint for C is stored at the deadline
 * </pre>
 *
 * <p>Owned by the calling shard.
 */
public final class WriteCoordination extends TimeoutWheel.Entry {
  private static final long BACKLOG_NANOS = 500_000_000;
  private static final String NO_MARK =
      "No replica has answered, and a hint does not count yet: the metadata ring must first record"
          + " that this table gets writes at ANY. Start a replica, or the voters that are down";

  private final Replicas replicas;
  private final CoordinationTrace trace;
  private final Mutation mutation;
  private final RequestQuorum quorum;
  private final WriteType kind;
  private final WriteClass writer;
  private final long deadlineNanos;

  /** True for the write of a client at ANY, and false for the replay of a batch. */
  private final boolean isNewAtAny;

  /** True if a hint counts as the answer of its replica. */
  private final boolean countsHints;

  /**
   * Replicas that refused while no other replica was known to have the write. Allocated when
   * needed.
   */
  private List<NodeInfo> refusing = List.of();

  /** True once a replica has the write, may have it, or will get it by a hint. */
  private boolean exists;

  /** True once a replica has refused for another reason than its load. */
  private boolean hasOtherRefusal;

  /** True once the write was sent to a replica, or a refused hint may be on the disk. */
  private boolean mayHaveEffect;

  /** The replicas whose hints wait for the mark of the table. Allocated when needed. */
  private List<NodeInfo> awaitingMark = List.of();

  private int refusedHints;
  private boolean keepsHints = true;

  /** The epoch that the hints store. */
  private long plannedEpoch;

  private @Nullable Callback<Done, RequestFailure> waiting;

  /** Null unless this is a part of a logged batch at a level below a quorum. */
  private @Nullable Holders holders;

  /** Counts the replicas that have stored the write, also after the client has its answer. */
  private record Holders(RequestQuorum quorum, Runnable reached) {}

  public WriteCoordination(
      Replicas replicas,
      Mutation mutation,
      RequestQuorum quorum,
      WriteType kind,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    this.replicas = replicas;
    this.mutation = mutation;
    this.quorum = quorum;
    this.kind = kind;
    this.writer = WriteClass.ofClient(context.isBatch());
    this.deadlineNanos = context.deadlineNanos();
    this.trace = CoordinationTrace.of(context);
    this.isNewAtAny = context.level() == ConsistencyLevel.ANY;
    this.countsHints = quorum.level() == ConsistencyLevel.ANY;
    this.plannedEpoch = quorum.epoch();
    this.waiting = answer;
  }

  /**
   * Makes this the replay of a batch. Its hints are as old as the batch.
   *
   * @param keeps false if an earlier attempt has left the hints
   */
  WriteCoordination asReplay(long ofBatch, boolean keeps) {
    plannedEpoch = ofBatch;
    keepsHints = keeps;
    return this;
  }

  /** Runs a task when enough replicas have stored the write for a second level. No hint counts. */
  void whenStoredBy(RequestQuorum second, Runnable then) {
    holders = new Holders(second, then);
  }

  /** Sends the write, unless too few replicas are alive. */
  public void start() {
    Optional<RequestFailure> unavailable = unavailable(replicas, quorum);
    if (unavailable.isPresent()) {
      fail(unavailable.get());
    } else {
      send(false, EarlyCopies.NONE);
    }
  }

  /**
   * Starts a write that this node's own replica has in its commit log already. So the write exists,
   * even if too few other replicas are alive.
   */
  public void startFromOwnCopy(EarlyCopies early) {
    send(true, early);
  }

  /** The copies of a write that its caller has sent already. */
  public interface EarlyCopies {
    EarlyCopies NONE = (_, _) -> false;

    /**
     * Returns whether a replica was asked. Then {@code answer} gets its answer, perhaps at once.
     */
    boolean takeOver(NodeInfo replica, Callback<Long, ReplicaRefusal> answer);
  }

  /** Returns the reason why a write would not be tried; empty if enough replicas are alive. */
  public static Optional<RequestFailure> unavailable(Replicas replicas, RequestQuorum quorum) {
    return quorum.level() == ConsistencyLevel.ANY
        ? quorum.unavailable(_ -> true)
        : replicas.unavailable(quorum);
  }

  private void send(boolean hasOwnCopy, EarlyCopies early) {
    replicas.internode().timeouts().enter(this, deadlineNanos);
    if (countsHints) {
      replicas.marks().request(mutation.tableId(), quorum.epoch());
    }
    WriteRequest request = new WriteRequest(mutation, quorum.epoch(), writer);
    Fanout distant = null;
    List<NodeInfo> targets = quorum.targets();
    for (int i = 0; i < targets.size(); i++) {
      NodeInfo replica = targets.get(i);
      if (replicas.isLocal(replica) && hasOwnCopy) {
        stored(replica, 0);
      } else if (hasOwnCopy && early.takeOver(replica, new Copy(replica))) {
        trace.asks(replica, request);
      } else if (!replicas.canAnswer(replica, quorum)) {
        keepHint(replica);
        if (!countsHints) {
          countOut(replica, false, "a replica is down");
        }
      } else if (isBehindCongestion(replica) || isStalledAtAny(replica)) {
        keepHint(replica);
      } else if (Fanout.reaches(replicas, replica)) {
        trace.asks(replica, request);
        distant = distant == null ? fanout() : distant;
        distant.add(replica, Replicas.pending(request, new Copy(replica)));
      } else {
        trace.asks(replica, request);
        replicas.ask(replica, request, quorum.epoch(), deadlineNanos, new Copy(replica));
      }
    }
    if (distant != null) {
      distant.send();
    }
  }

  /**
   * Returns whether a replica that the level does not need has a long queue of writes. This write
   * would expire there, and then cross the link again as a hint.
   */
  private boolean isBehindCongestion(NodeInfo replica) {
    return quorum.weight(replica) == 0
        && replicas.internode().isBacklogged(replica, Verb.MUTATION, BACKLOG_NANOS);
  }

  /** A hanging disk gives no answer, and the hint after the timeout would count too late. */
  private boolean isStalledAtAny(NodeInfo replica) {
    return countsHints && !replicas.isLocal(replica) && !replicas.storesMetadata(replica.hostId());
  }

  private Fanout fanout() {
    return new Fanout(
        replicas,
        new SharedRequest(Verb.MUTATION, mutation.bytes(), quorum.epoch(), deadlineNanos, false),
        () -> waiting != null);
  }

  private void keepHint(NodeInfo replica) {
    if (!keepsHints) {
      return;
    }
    exists();
    boolean counts = countsHints && waiting != null;
    if (counts && awaitsMark(replica)) {
      return;
    }
    trace.add("keeping a hint for %s", replica);
    long epoch = plannedEpoch;
    if (counts && isNewAtAny) {
      // A truncation discards older hints, and a mark does not protect those below its fence.
      long fence = replicas.ring().metadata().repairRounds().fence();
      epoch = Math.max(epoch, Math.max(fence, replicas.internode().newestRefusalEpoch()));
    }
    replicas.hint(
        replica,
        mutation,
        epoch,
        counts
            ? Callback.of(_ -> acknowledged(replica), refusal -> notHinted(replica, refusal))
            : null);
  }

  /** Delays a hint, unless the purge of the table will wait for it (rule A19). */
  private boolean awaitsMark(NodeInfo replica) {
    long nextEpoch = replicas.ring().metadata().epoch() + 1;
    if (replicas.marks().request(mutation.tableId(), quorum.epoch())) {
      return false;
    }
    awaitingMark = new ArrayList<>(awaitingMark);
    awaitingMark.add(replica);
    if (awaitingMark.size() == 1) {
      replicas.ring().whenApplied(nextEpoch, deadlineNanos, this::keepDelayedHints);
    }
    return true;
  }

  private void keepDelayedHints() {
    List<NodeInfo> delayed = awaitingMark;
    awaitingMark = List.of();
    delayed.forEach(this::keepHint);
  }

  /** At ANY, a replica counts out when it has neither the write nor a hint. */
  private void notHinted(NodeInfo replica, Hints.Refusal refusal) {
    trace.refused(replica, refusal.why());
    mayHaveEffect |= refusal.mayBeStored();
    boolean isLast = ++refusedHints == quorum.targets().size();
    if (quorum.refused(replica)) {
      fail(
          isLast && !mayHaveEffect
              ? RequestFailure.notHinted(refusal.why())
              : quorum.writeFailure(kind, refusal.why()));
    }
  }

  /** Records that the write exists: replicas that refuse, now or later, get a hint. */
  private void exists() {
    if (!exists) {
      exists = true;
      refusing.forEach(this::keepHint);
      refusing = List.of();
    }
  }

  /**
   * Counts a replica when its wait has passed. One that is far behind answers at once, and would
   * otherwise let the client outrun the next slower replica too.
   *
   * @param servedNanos the longest wait for which the replica delays its answer itself
   */
  private void stored(NodeInfo replica, long servedNanos) {
    if (holders != null && holders.quorum.answered(replica)) {
      holders.reached.run();
    }
    ReplicaWaits waits = replicas.waits();
    long waitNanos =
        waiting == null || waits.isEmpty()
            ? 0
            : waits.waitNanos(replica, mutation.tableId(), writer);
    if (waitNanos > servedNanos) {
      exists();
      waits.after(waitNanos, deadlineNanos, () -> acknowledged(replica));
    } else {
      acknowledged(replica);
    }
  }

  private void acknowledged(NodeInfo replica) {
    exists();
    if (quorum.answered(replica) && waiting != null) {
      trace.reached(quorum);
      leaveWheel();
      Callback<Done, RequestFailure> answer = waiting;
      waiting = null;
      keepDelayedHints();
      answer.succeeded(Done.DONE);
    }
  }

  private void refused(NodeInfo replica, boolean isOverload, String why) {
    hasOtherRefusal |= !isOverload;
    trace.refused(replica, why);
    if (countsHints) {
      keepHint(replica); // counts as an answer of the replica
      return;
    }
    if (exists) {
      keepHint(replica);
    } else {
      if (refusing.isEmpty()) {
        refusing = new ArrayList<>();
      }
      refusing.add(replica);
    }
    countOut(replica, !hasOtherRefusal, why);
    // Only the writes of a transaction are never planned again. A counter sends its totals.
    if (waiting != null && kind != WriteType.CAS && quorum.weight(replica) > 0) {
      replicas.whenStale(quorum.epoch(), deadlineNanos, () -> fail(quorum.writeFailure(kind, why)));
    }
  }

  /**
   * Records that a replica will not acknowledge. If the others are too few, the write fails at
   * once. So there is time to plan it again, if it was refused because of newer metadata.
   *
   * @param isOverload then the client gets a timeout, which it may retry. OVERLOADED would say that
   *     no replica has the write
   */
  private void countOut(NodeInfo replica, boolean isOverload, String why) {
    if (quorum.refused(replica)) {
      RequestFailure failure = quorum.writeFailure(kind, why);
      fail(isOverload ? quorum.writeTimeout(kind).withMessage(failure.message()) : failure);
    }
  }

  private void fail(RequestFailure failure) {
    Callback<Done, RequestFailure> answer = waiting;
    if (answer != null) {
      leaveWheel();
      waiting = null;
      keepDelayedHints();
      answer.failed(failure);
    }
  }

  @Override
  public void timedOut() {
    RequestFailure timeout = quorum.writeTimeout(kind);
    fail(awaitingMark.isEmpty() ? timeout : timeout.withMessage(NO_MARK));
  }

  /** Receives the answer of one replica. */
  private final class Copy implements Callback<Long, ReplicaRefusal> {
    private final NodeInfo replica;

    Copy(NodeInfo replica) {
      mayHaveEffect = true;
      this.replica = replica;
    }

    @Override
    public void succeeded(Long waitNanos) {
      if (waitNanos > 0 && !replicas.isLocal(replica)) {
        replicas.waits().note(replica, mutation.tableId(), writer, waitNanos);
      }
      trace.add("%s has stored the write", replica);
      stored(replica, WriteThrottle.LONGEST_NANOS);
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      if (refusal.isTimeout()) {
        trace.add("no answer from %s in time", replica);
        keepHint(replica);
        return;
      }
      if (refusal.isOverload() && !replicas.isLocal(replica)) {
        replicas.waits().noteRefusal(replica, mutation.tableId(), writer);
      }
      replicas.internode().refusedAsStale(refusal.neededEpoch());
      // If the replica no longer owns the row, its hint is sent to the current owners.
      refused(replica, refusal.isOverload(), refusal.why());
    }
  }
}
