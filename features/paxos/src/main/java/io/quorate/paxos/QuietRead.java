package io.quorate.paxos;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.environment.Callback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.paxos.PaxosReply.Quiet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Confirms the rows of a SERIAL read in one round, without a ballot and without a write. That is
 * possible while the partition is <em>quiet</em>:
 *
 * <ol>
 *   <li>A majority has the same rows, has applied the same last proposal, and has neither an open
 *       proposal nor an intent. So the rows have every update that was chosen before the read.
 *   <li>The proposer of the latest ballot among them <em>vouches</em> that all its proposals were
 *       chosen, and that it holds no lock. This is not needed if none of them has a register.
 * </ol>
 *
 * <p>The second rule makes the answer final. Example: A proposes {@code x = 2}, only B gets that,
 * and the client times out. A read at C, D, E and F returns {@code x = 1}. Then B has the proposal
 * completed, although the read has shown that it was not applied.
 *
 * <p>Owned by the shard of the partition.
 */
final class QuietRead extends TimeoutWheel.Entry {
  /**
   * A value that expires within this time needs a ballot. Otherwise a node whose clock is behind
   * could return it after another node has reported it as expired.
   */
  static final long SKEW_SECONDS = 30;

  private final Proposer.Services node;
  private final Replicas replicas;
  private final RequestQuorum majority;
  private final Consumer<Boolean> then;
  private final List<NodeInfo> awaited = new ArrayList<>();
  private final Map<NodeInfo, Quiet> replies = new LinkedHashMap<>();
  private boolean hasEnded;

  /**
   * @param then is told once whether the rows are confirmed
   */
  QuietRead(Proposer.Services node, RequestQuorum majority, Consumer<Boolean> then) {
    this.node = node;
    this.replicas = node.replicas();
    this.majority = majority;
    this.then = then;
  }

  void start(PaxosRequest.Peek peek, long timeoutNanos) {
    long deadlineNanos = replicas.nowNanos() + timeoutNanos;
    replicas.internode().timeouts().enter(this, deadlineNanos);
    majority.targets().stream()
        .filter(each -> majority.weight(each) > 0 && replicas.canAnswer(each, majority))
        .forEach(awaited::add);
    for (NodeInfo replica : List.copyOf(awaited)) {
      Callback<PaxosReply, ReplicaRefusal> answer =
          Callback.of(
              reply -> heard(replica, reply), refusal -> heard(replica, new PaxosReply.Differs()));
      PaxosRound.send(node, replica, peek, majority.epoch(), deadlineNanos, answer);
    }
  }

  private void heard(NodeInfo replica, PaxosReply reply) {
    awaited.remove(replica);
    if (reply instanceof Quiet quiet) {
      replies.put(replica, quiet);
      List<NodeInfo> agreeing =
          replies.keySet().stream().filter(each -> agrees(replies.get(each), quiet)).toList();
      if (majority.isReachedBy(agreeing)) {
        judge(replies.values().stream().filter(each -> agrees(each, quiet)).toList());
        return;
      }
    }
    List<NodeInfo> possible = new ArrayList<>(awaited);
    possible.addAll(replies.keySet());
    // A sick node is not worth the wait.
    possible.removeIf(each -> awaited.contains(each) && replicas.internode().peers().isSick(each));
    if (possible.size() == replies.size() || !majority.isReachedBy(possible)) {
      end(false);
    }
  }

  private static boolean agrees(@Nullable Quiet one, Quiet other) {
    return one != null && one.committed().equals(other.committed());
  }

  /** Ends the read, unless the proposer may still vouch. */
  private void judge(List<Quiet> ofMajority) {
    Ballot latest = ofMajority.stream().map(Quiet::promised).reduce(Ballot.NONE, Ballot::later);
    if (latest.equals(Ballot.NONE)
        || ofMajority.stream().anyMatch(each -> each.vouches() && each.promised().equals(latest))) {
      end(true);
    } else if (awaited.stream().noneMatch(each -> isHealthy(each, latest.node()))) {
      end(false);
    }
  }

  private boolean isHealthy(NodeInfo replica, UUID proposer) {
    return replica.hostId().equals(proposer) && !replicas.internode().peers().isSick(replica);
  }

  private void end(boolean isConfirmed) {
    if (!hasEnded) {
      hasEnded = true;
      leaveWheel();
      then.accept(isConfirmed);
    }
  }

  @Override
  public void timedOut() {
    end(false);
  }
}
