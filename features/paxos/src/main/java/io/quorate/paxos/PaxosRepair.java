package io.quorate.paxos;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.sstable.row.FragmentDiff;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Makes sure that a majority has the rows on which a proposer evaluates statements. Replicas that
 * have returned older rows get what they lack. The replicas that have not answered then get all
 * rows, so that any majority suffices.
 *
 * <p>Owned by the shard of the proposer.
 */
final class PaxosRepair {
  private final Replicas replicas;
  private final RequestQuorum quorum;
  private final PartitionRead read;
  private final long deadlineNanos;
  private final Callback<Done, ReplicaRefusal> answer;
  private boolean ended;

  /**
   * @param quorum not used before
   * @param answer called once
   */
  PaxosRepair(
      Replicas replicas,
      RequestQuorum quorum,
      PartitionRead read,
      long deadlineNanos,
      Callback<Done, ReplicaRefusal> answer) {
    this.replicas = replicas;
    this.quorum = quorum;
    this.read = read;
    this.deadlineNanos = deadlineNanos;
    this.answer = answer;
  }

  /**
   * @param rows the merged rows of all replies
   * @param replies the rows of a majority
   */
  void start(byte[] rows, Map<NodeInfo, PaxosReply> replies) {
    Map<NodeInfo, byte[]> repairs = new LinkedHashMap<>();
    for (NodeInfo replica : quorum.targets()) {
      byte[] missing =
          replies.get(replica) instanceof PaxosReply.Rows its
              ? FragmentDiff.missing(rows, its.result().fragment())
              : rows;
      if (missing == null) {
        has(replica);
      } else if (quorum.weight(replica) > 0) {
        repairs.put(replica, missing);
      }
    }
    repairs.forEach(this::send);
  }

  private void send(NodeInfo replica, byte[] missing) {
    if (!ended) {
      replicas.repair(
          replica,
          read,
          missing,
          quorum.epoch(),
          deadlineNanos,
          WriteClass.URGENT,
          Callback.of(done -> has(replica), refusal -> lacks(replica, refusal)));
    }
  }

  private void has(NodeInfo replica) {
    if (quorum.answered(replica) && !ended) {
      ended = true;
      answer.succeeded(Done.DONE);
    }
  }

  private void lacks(NodeInfo replica, ReplicaRefusal refusal) {
    if (quorum.refused(replica) && !ended) {
      ended = true;
      answer.failed(refusal);
    }
  }
}
