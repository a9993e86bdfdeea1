package io.quorate.coordinator.paxos;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.NodeInfo;
import io.quorate.sstable.row.FragmentDiff;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Makes sure that a majority has the rows on which a proposer evaluates statements. Replicas that
 * have returned older rows get what they lack. If one of them refuses it, for example because its
 * disk is full, the replicas that have not answered get all rows.
 *
 * <p>Owned by the shard of the proposer.
 */
final class PaxosRepair {
  private final Replicas replicas;
  private final RequestQuorum quorum;
  private final PartitionRead read;
  private final long deadlineNanos;
  private final Callback<Done, ReplicaRefusal> answer;
  private final List<NodeInfo> spare = new ArrayList<>();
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
    // The spare replicas come first, because this node may refuse before its request returns.
    quorum.targets().stream()
        .filter(each -> quorum.weight(each) > 0 && !replies.containsKey(each))
        .forEach(spare::add);
    replies.forEach((replica, reply) -> {
      byte[] missing = FragmentDiff.missing(rows, ((PaxosReply.Rows) reply).result().fragment());
      if (missing == null) {
        has(replica);
      } else {
        send(replica, missing, rows);
      }
    });
  }

  private void send(NodeInfo replica, byte[] missing, byte[] rows) {
    replicas.repair(
        replica,
        read,
        missing,
        quorum.epoch(),
        deadlineNanos,
        WriteClass.URGENT,
        Callback.of(done -> has(replica), refusal -> lacks(replica, refusal, rows)));
  }

  private void has(NodeInfo replica) {
    if (quorum.answered(replica) && !ended) {
      ended = true;
      answer.succeeded(Done.DONE);
    }
  }

  private void lacks(NodeInfo replica, ReplicaRefusal refusal, byte[] rows) {
    if (quorum.refused(replica) && !ended) {
      ended = true;
      answer.failed(refusal);
    }
    List<NodeInfo> others = List.copyOf(spare);
    spare.clear();
    for (NodeInfo other : others) {
      if (!ended) {
        send(other, rows, rows);
      }
    }
  }
}
