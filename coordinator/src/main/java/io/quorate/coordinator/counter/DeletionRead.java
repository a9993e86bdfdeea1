package io.quorate.coordinator.counter;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.RowsRequest;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Adds the deletions of other replicas to an update of counters, until these replicas and the
 * leader are enough for the level. It asks all of them at once, as a write does. An ordinary read
 * would wait for a silent replica, and would repair the totals that are still on their way.
 *
 * <p>Owned by the shard of the partition.
 */
final class DeletionRead extends TimeoutWheel.Entry {
  private final Replicas replicas;
  private final CounterUpdate update;
  private final RequestQuorum quorum;
  private final long deadlineNanos;
  private @Nullable Callback<Done, RequestFailure> waiting;

  DeletionRead(
      Replicas replicas,
      CounterUpdate update,
      RequestQuorum quorum,
      long deadlineNanos,
      Callback<Done, RequestFailure> answer) {
    this.replicas = replicas;
    this.update = update;
    this.quorum = quorum;
    this.deadlineNanos = deadlineNanos;
    this.waiting = answer;
  }

  void start() {
    replicas.internode().timeouts().enter(this, deadlineNanos);
    Optional<RequestFailure> unavailable = replicas.unavailable(quorum);
    if (unavailable.isPresent()) {
      end(unavailable.get());
      return;
    }
    for (NodeInfo replica : quorum.targets()) {
      if (quorum.weight(replica) == 0) {
        continue;
      }
      if (!replicas.canAnswer(replica, quorum)) {
        countOut(replica, "a replica is down");
      } else if (replicas.isLocal(replica)) {
        count(replica); // the update has its rows
      } else {
        ask(replica, update.rowsToRead());
      }
    }
  }

  private void ask(NodeInfo replica, ReadLimits rows) {
    Mutation amounts = update.mutation();
    ReadCommand read = new ReadCommand(amounts.tableId(), amounts.token(), amounts.key(), rows);
    replicas.ask(
        replica,
        new RowsRequest(read, AwaitedUpdates.NONE),
        quorum.epoch(),
        deadlineNanos,
        Callback.of(found -> add(replica, found), refusal -> refused(replica, refusal)));
  }

  private void add(NodeInfo replica, ReadResult found) {
    if (waiting == null) {
      return;
    }
    update.addDeletions(found);
    byte[] reached = found.reached();
    ReadLimits rest = reached == null ? null : update.rowsAfter(reached);
    if (rest == null) {
      count(replica);
    } else {
      ask(replica, rest);
    }
  }

  private void count(NodeInfo replica) {
    if (quorum.answered(replica)) {
      end(null);
    }
  }

  private void refused(NodeInfo replica, ReplicaRefusal refusal) {
    if (waiting != null && !refusal.isTimeout()) {
      replicas.internode().refusedAsStale(refusal.neededEpoch());
      countOut(replica, refusal.why());
      replicas.whenStale(
          quorum.epoch(),
          deadlineNanos,
          () -> end(quorum.writeFailure(WriteType.COUNTER, refusal.why())));
    }
  }

  private void countOut(NodeInfo replica, String why) {
    if (quorum.refused(replica)) {
      end(quorum.writeFailure(WriteType.COUNTER, why));
    }
  }

  @Override
  public void timedOut() {
    end(quorum.writeTimeout(WriteType.COUNTER));
  }

  private void end(@Nullable RequestFailure failure) {
    Callback<Done, RequestFailure> answer = waiting;
    if (answer == null) {
      return;
    }
    waiting = null;
    leaveWheel();
    if (failure == null) {
      answer.succeeded(Done.DONE);
    } else {
      answer.failed(failure);
    }
  }
}
