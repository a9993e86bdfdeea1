package io.quorate.coordinator.counter;

import io.quorate.coordinator.internode.EarlyAnswer;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.GuardedWrite;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.replica.WriteRequest;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.write.WriteCoordination;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.sstable.row.Mutation;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes sure that new totals continue no counter that was deleted. A total has a new timestamp, so
 * it would carry its old amounts past a deletion that the leader has missed. The leader therefore
 * stores it only when the replicas of its consistency level have no such deletion.
 *
 * <p>Usually the leader and one more replica of its data centre are enough for the level. The check
 * then costs no round trip: the others get the totals first, as a {@link GuardedWrite}. Example
 * with the leader A, whose total is 100, and an increment of 1:
 *
 * <pre>
 *   nothing was deleted     B stores 101, and then A
 *   A missed a deletion     B and C refuse 101. A reads the deletion from them, and all store 1
 * </pre>
 *
 * <p>For other levels, and after any refusal, the leader first reads the deletions ({@link
 * DeletionRead}).
 *
 * <p>Owned by the shard of the partition.
 */
final class DeletionCheck implements WriteCoordination.EarlyCopies {
  private final Replicas replicas;
  private final TableMetadata table;
  private final CounterUpdate update;
  private final RequestContext context;
  private final Outcome outcome;
  private final List<Copy> copies = new ArrayList<>(2);
  private boolean isReading;
  private boolean hasEnded;

  /** Gets exactly one call. */
  interface Outcome {
    /** The totals are right, and the level needs no further replica but this one. */
    void confirmed();

    /** The update has got the deletions of the other replicas, and needs new totals. */
    void read();

    void unchecked(RequestFailure failure);
  }

  DeletionCheck(
      Replicas replicas,
      TableMetadata table,
      CounterUpdate update,
      RequestContext context,
      Outcome outcome) {
    this.replicas = replicas;
    this.table = table;
    this.update = update;
    this.context = context;
    this.outcome = outcome;
  }

  void start(Mutation totals, RequestQuorum quorum) {
    NodeInfo self = replicas.ring().metadata().node(replicas.localHostId());
    if (self != null && quorum.isReachedBy(List.of(self))) {
      outcome.confirmed();
    } else if (self != null && mayGuard(quorum) && addCopies(self, quorum)) {
      WriteRequest write = new WriteRequest(totals, quorum.epoch(), WriteClass.INTERACTIVE);
      GuardedWrite guarded =
          new GuardedWrite(write, update.rowsToRead(), update.oldestMicros(totals));
      for (Copy copy : copies) {
        replicas.ask(copy.replica, guarded, quorum.epoch(), context.deadlineNanos(), copy);
      }
    } else {
      read();
    }
  }

  private boolean mayGuard(RequestQuorum quorum) {
    return quorum.required() == 2
        && !quorum.hasTwoSets()
        && replicas.ring().metadata().has(ClusterVersion.GUARDED_TOTALS);
  }

  /** Chooses the live replicas that count, if each of them is near, and completes the level. */
  private boolean addCopies(NodeInfo self, RequestQuorum quorum) {
    for (NodeInfo other : quorum.targets()) {
      if (replicas.isLocal(other) || quorum.weight(other) == 0) {
        continue;
      }
      if (!other.datacenter().equals(self.datacenter())
          || !quorum.isReachedBy(List.of(self, other))) {
        copies.clear();
        return false;
      }
      if (replicas.canAnswer(other, quorum)) {
        copies.add(new Copy(other));
      }
    }
    return !copies.isEmpty();
  }

  /** Returns whether other replicas may have stored the first totals. */
  boolean hasSentTotals() {
    return !copies.isEmpty();
  }

  private void read() {
    isReading = true;
    long token = update.mutation().token();
    long deadlineNanos = context.deadlineNanos();
    Replanning.<Done>start(
        replicas,
        deadlineNanos,
        Callback.of(_ -> end(outcome::read), failure -> end(() -> outcome.unchecked(failure))),
        (metadata, planned) -> {
          RequestQuorum quorum = replicas.quorumOfWrite(metadata, table, token, context.level());
          new DeletionRead(replicas, update, quorum, deadlineNanos, planned).start();
        });
  }

  private void end(Runnable with) {
    if (!hasEnded) {
      hasEnded = true;
      with.run();
    }
  }

  @Override
  public boolean takeOver(NodeInfo replica, Callback<Long, ReplicaRefusal> answer) {
    for (Copy copy : copies) {
      if (copy.replica.equals(replica) && !copy.isRefused()) {
        copy.takeOver(answer);
        return true;
      }
    }
    return false;
  }

  /** The guarded write to one replica. */
  private final class Copy extends EarlyAnswer<Long> {
    private final NodeInfo replica;

    Copy(NodeInfo replica) {
      this.replica = replica;
    }

    @Override
    public void succeeded(Long waitNanos) {
      super.succeeded(waitNanos);
      end(outcome::confirmed);
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      super.failed(refusal);
      if (!isTakenOver() && !hasEnded && !isReading) {
        read();
      }
    }
  }
}
