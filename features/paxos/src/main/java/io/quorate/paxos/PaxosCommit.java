package io.quorate.paxos;

import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.Fanout;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.environment.Callback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.row.Mutation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells all replicas that a proposal was chosen. Each statement of the proposal is answered when
 * ordinary reads see it too, as the statement's consistency level demands:
 *
 * <ul>
 *   <li>Normally this is the case at once. The replicas that have accepted the proposal are enough
 *       for the level, and reads wait there until it is applied ({@link OpenProposals}).
 *   <li>If the level needs all replicas, later reads may ask only one, and reads at ONE do not
 *       wait. So the statement is answered when all replicas have applied the proposal.
 *   <li>Reads at LOCAL_QUORUM do not wait for proposals of several data centres ({@code
 *       AwaitedUpdates}). So at this level, too, the replicas have to apply such a proposal first.
 * </ul>
 *
 * <p>Replicas that are down, refuse, or do not answer get a hint.
 *
 * <p>Owned by the shard of the proposer.
 */
final class PaxosCommit {
  /** A smaller proposal is sent to other data centres again, because it costs little. */
  private static final int SMALL_BYTES = 256;

  private final Replicas replicas;
  private final Proposer.Services node;
  private final Partition partition;
  private final Proposal chosen;
  private final long epoch;
  private final List<NodeInfo> accepted;
  private final List<Waiting> waiting = new ArrayList<>();
  private long deadlineNanos;

  private record Waiting(RequestQuorum quorum, Submission statement) {}

  /**
   * @param accepted the replicas that are known to have accepted the proposal
   */
  PaxosCommit(
      Proposer.Services node,
      Partition partition,
      Proposal chosen,
      long epoch,
      Collection<NodeInfo> accepted) {
    this.node = node;
    this.replicas = node.replicas();
    this.partition = partition;
    this.chosen = chosen;
    this.epoch = epoch;
    this.accepted = List.copyOf(accepted);
  }

  /**
   * Answers a statement when its level is reached. To be called before {@link #send}. At ANY the
   * client does not ask that ordinary reads see the update, so it need not wait.
   */
  void await(RequestQuorum quorum, Submission statement) {
    if (quorum.level() == ConsistencyLevel.ANY
        || quorum.isFoundAt(accepted, !partition.scope().isEmpty())) {
      statement.succeed();
    } else {
      waiting.add(new Waiting(quorum, statement));
      statement.onTimeout = () -> quorum.writeTimeout(WriteType.CAS);
    }
  }

  void send(RequestQuorum all, long timeoutNanos) {
    deadlineNanos = replicas.nowNanos() + timeoutNanos;
    PaxosRequest commit = new PaxosRequest.Commit(partition, chosen, !waiting.isEmpty());
    // At SERIAL the distant replicas have got the update with the request to accept it.
    boolean isKnownAfar = partition.scope().isEmpty() && chosen.sizeBytes() > SMALL_BYTES;
    PaxosRequest ofDistant =
        isKnownAfar
            ? new PaxosRequest.Chosen(partition, chosen.number(), commit.isAwaited())
            : commit;
    Fanout distant = null;
    for (NodeInfo replica : all.targets()) {
      if (!replicas.canAnswer(replica, all)) {
        refused(replica, replica.internode() + " is down");
      } else if (Fanout.reaches(replicas, replica)) {
        if (distant == null) {
          distant = PaxosRound.fanout(replicas, ofDistant, epoch, deadlineNanos, this::isAwaited);
        }
        distant.add(
            replica,
            Internode.pending(PaxosReply::read, answerOf(replica, isKnownAfar ? commit : null))
                .about(partition.table()));
      } else {
        send(replica, commit);
      }
    }
    if (distant != null) {
      distant.send();
    }
  }

  private void send(NodeInfo replica, PaxosRequest commit) {
    PaxosRound.send(node, replica, commit, epoch, deadlineNanos, answerOf(replica, null));
  }

  private boolean isAwaited() {
    return waiting.stream().anyMatch(each -> !each.statement().isAnswered());
  }

  private void refused(NodeInfo replica, String why) {
    if (!chosen.isEmpty()) {
      replicas.hint(replica, Mutation.of(chosen.mutation()), chosen.epoch(), null);
    }
    for (Waiting each : waiting) {
      if (each.quorum().refused(replica)) {
        each.statement().fail(each.quorum().writeFailure(WriteType.CAS, why));
      }
    }
  }

  /**
   * @param whole the request with the update, if the replica has not got that; otherwise null
   */
  private Callback<PaxosReply, ReplicaRefusal> answerOf(
      NodeInfo replica, @Nullable PaxosRequest whole) {
    return Callback.of(
        reply -> {
          if (whole != null && reply instanceof PaxosReply.Missing) {
            send(replica, whole);
          } else {
            applied(replica);
          }
        },
        refusal -> refused(replica, refusal.why()));
  }

  private void applied(NodeInfo replica) {
    for (Waiting each : waiting) {
      if (each.quorum().answered(replica)) {
        each.statement().succeed();
      }
    }
  }
}
