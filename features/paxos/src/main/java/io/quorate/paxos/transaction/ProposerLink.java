package io.quorate.paxos.transaction;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.ReplicaOrder;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.environment.Callback;
import io.quorate.environment.Invariant;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.paxos.ForwardedSteps;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.lock.Attempt;
import io.quorate.paxos.lock.Hop;
import io.quorate.paxos.lock.LockTable;
import io.quorate.paxos.lock.Step;
import io.quorate.paxos.lock.StepReply;
import io.quorate.paxos.lock.StepReply.State;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The way from one attempt to the proposer of one partition, the first one of {@link
 * ReplicaOrder#ofProposers} unless that names another. Has at most one step under way.
 *
 * <p>A step may wait for long. So at each {@link #tick} the link sends a renewal, which the
 * proposer answers at once. If the proposer does not know the step, the link sends it again. If the
 * proposer is silent or cannot decide, the link turns to the next replica.
 *
 * <p>A slow proposer must not get more work. So a renewal is sent only after the last one was
 * answered or seems lost, and a proposer that answers the steps of other attempts does not count as
 * silent.
 *
 * <p>Owned by the shard of the attempt.
 */
final class ProposerLink {
  static final long TICK_NANOS = 100_000_000;

  /** The least silence after which the next replica is asked. It doubles each time. */
  private static final long TIMEOUT_NANOS = 400_000_000;

  private static final int MAX_DOUBLINGS = 6;

  /** A step that a proposer has not answered for this long, or for some rounds, is sent again. */
  private static final long STEP_NANOS = 5_000_000_000L;

  private static final int STEP_ROUNDS = 16;

  /** The least time after which a renewal counts as lost. A slow link lengthens it. */
  private static final long RENEWAL_NANOS = 1_000_000_000;

  private final Replicas replicas;
  private final ForwardedSteps steps;
  private final Attempt attempt;
  private final Partition partition;

  /** The number of earlier attempts of the transaction. Each one doubles the lease. */
  private final int retries;

  /** The links of the attempt in the order of their locks, including this link. */
  private final List<ProposerLink> all;

  /** The step without an answer; null if there is none. */
  private @Nullable Step step;

  private Consumer<StepReply> receiver = reply -> {};
  private @Nullable NodeInfo proposer;

  /** Counts the copies of steps. Only the latest one is waited for. */
  private int copies;

  /** The locks up to this {@link Step.Lock#number} were given up. */
  private int released;

  private boolean isSent;
  private boolean isRenewing;
  private boolean holdsLock;
  private boolean isResolved;
  private boolean isCrowded;
  private int changes;

  /** The proposers that were silent since the last answer. Each one doubles the timeout. */
  private int silences;

  private long calledNanos;
  private long heardNanos;
  private long renewedNanos;
  private long timeoutNanos = TIMEOUT_NANOS;
  private long roundNanos;
  private Hop hop = Hop.FIRST;

  /** When the proposer has last answered a step, or confirmed that one waits. */
  private long progressNanos;

  ProposerLink(
      Replicas replicas,
      ForwardedSteps steps,
      Attempt attempt,
      Partition partition,
      int retries,
      List<ProposerLink> all) {
    this.replicas = replicas;
    this.steps = steps;
    this.attempt = attempt;
    this.partition = partition;
    this.retries = retries;
    this.all = all;
    this.progressNanos = replicas.nowNanos() - STEP_NANOS;
  }

  /** Returns the usual time from a step to its answer, if the proposer makes one proposal. */
  long stepNanos() {
    return roundNanos + travelNanos();
  }

  private long travelNanos() {
    return proposer == null ? 0 : replicas.internode().peers().roundTripNanos(proposer);
  }

  /** Returns whether the step waits among several other requests. */
  boolean isCrowded() {
    return isCrowded;
  }

  /** Returns whether a proposer works on a step, and has not needed far too long for it. */
  boolean makesProgress() {
    return isAtProposer()
        && replicas.nowNanos() - calledNanos < Math.max(STEP_NANOS, STEP_ROUNDS * stepNanos());
  }

  private boolean isAtProposer() {
    return step != null && replicas.nowNanos() - progressNanos < 2 * timeoutNanos;
  }

  /** Sends a step instead of the one before. The receiver gets its answer in a later task. */
  void call(Step next, Consumer<StepReply> nextReceiver) {
    checkOrder(next);
    step = next;
    calledNanos = replicas.nowNanos();
    receiver = nextReceiver;
    holdsLock = false;
    hop = hop == Hop.LAST ? Hop.SECOND : hop; // each step may follow a proposer that has taken over
    send(next);
  }

  /** Asserts that the other partitions of the attempt are ready for a step. */
  private void checkOrder(Step next) {
    if (next instanceof Step.Redemption) {
      Invariant.check(holdsLock, "an attempt stages or validates once, after its lock");
    } else if (next instanceof Step.Lock lock && lock.mayWait()) {
      for (int i = all.indexOf(this) + 1; i < all.size(); i++) {
        Invariant.check(
            !all.get(i).holdsLock && all.get(i).step == null,
            "an attempt that waits for a lock has no lock of a later partition");
      }
    } else if (next instanceof Step.Clear) {
      for (int i = 0; i < all.size(); i++) {
        Invariant.check(
            all.get(i).isResolved, "commit records stay until all intents are resolved");
      }
    }
  }

  /** Gives up the lock, or the wait for it. If the message is lost, the lock expires. */
  void release(int number) {
    released = number;
    if ((holdsLock || step != null) && proposer != null) {
      releaseAt(proposer);
    }
    stop();
  }

  private void releaseAt(NodeInfo at) {
    ask(at, new Step.Release(attempt.id(), released), Callback.ended(() -> {}));
  }

  void stop() {
    step = null;
    holdsLock = false;
    isCrowded = false;
    copies++;
  }

  private void send(Step sent) {
    int copy = ++copies;
    NodeInfo to = choose();
    isSent = to != null;
    isRenewing = false;
    heardNanos = replicas.nowNanos();
    if (to != null) {
      Consumer<StepReply> take =
          reply -> {
            if (reply instanceof StepReply.Locked
                && sent instanceof Step.Lock lock
                && lock.number() <= released) {
              releaseAt(to); // the release may have overtaken the request
            }
            answered(copy, reply);
          };
      ask(to, sent, Callback.of(take, refusal -> refused(copy, refusal)));
    }
  }

  /** Returns the proposer that was asked last, if it is still possible; null if none is. */
  private @Nullable NodeInfo choose() {
    RequestQuorum quorum = partition.deciding(replicas);
    if (quorum == null) {
      return null;
    }
    roundNanos = replicas.roundNanos(quorum);
    List<NodeInfo> candidates = ReplicaOrder.ofProposers(replicas, quorum);
    if (proposer == null || !candidates.contains(proposer)) {
      proposer = candidates.isEmpty() ? null : candidates.get(changes % candidates.size());
    }
    timeoutNanos = Math.max(TIMEOUT_NANOS, 4 * travelNanos()) << Math.min(silences, MAX_DOUBLINGS);
    return proposer;
  }

  private void ask(NodeInfo to, Step sent, Callback<StepReply, ReplicaRefusal> answer) {
    // A renewal follows the answer to the last one, at the next tick.
    long leaseNanos = Math.max(LockTable.LEASE_NANOS, 3 * (travelNanos() + TICK_NANOS));
    leaseNanos <<= Math.min(retries, MAX_DOUBLINGS);
    steps.send(
        to,
        partition,
        sent,
        new LockTable.Sender(hop, Math.min(leaseNanos, ForwardedSteps.MAX_LEASE_NANOS)),
        replicas.ring().metadata().epoch(),
        replicas.nowNanos() + Math.max(STEP_NANOS + timeoutNanos, STEP_ROUNDS * roundNanos),
        answer);
  }

  private void answered(int copy, StepReply reply) {
    if (copy != copies) {
      if (reply instanceof StepReply.Redirect late
          && hop == Hop.FIRST
          && step == null
          && !holdsLock) {
        follow(late); // the lock was given up, but stepNanos needs the distance of its proposer
      }
      return;
    }
    if (reply.is(State.UNKNOWN)) {
      isSent = false;
    } else if (step != null && reply instanceof StepReply.Redirect redirect && hop != Hop.LAST) {
      follow(redirect);
      send(step);
    } else if (step != null && step.isAnsweredBy(reply)) {
      finish(reply);
    } else {
      changeProposer(); // it has refused the step, or its reply is malformed
    }
  }

  private void follow(StepReply.Redirect redirect) {
    RequestQuorum quorum = partition.deciding(replicas);
    proposer = quorum == null ? null : ReplicaOrder.proposer(replicas, quorum, redirect.proposer());
    hop = hop.next();
  }

  private void finish(StepReply reply) {
    isResolved |= step instanceof Step.Resolve;
    silences = 0;
    progressNanos = replicas.nowNanos();
    stop();
    holdsLock = reply instanceof StepReply.Locked;
    receiver.accept(reply);
  }

  private void refused(int copy, ReplicaRefusal refusal) {
    boolean isStillWaiting = refusal.isTimeout() && isAtProposer();
    if (copy == copies && (refusal.isStale() || isStillWaiting)) {
      isSent = false; // by the next tick, this node may have newer metadata
    } else if (copy == copies) {
      changeProposer();
    }
  }

  private void changeProposer() {
    changes++;
    hop = Hop.FIRST;
    proposer = null;
    isSent = false;
  }

  /** To be called every {@link #TICK_NANOS}. */
  void tick() {
    if (step != null && isDropped()) {
      finish(State.ABSENT.vote()); // a table is dropped only when it has no intents
      return;
    }
    long now = replicas.nowNanos();
    if (proposer != null && now - heardNanos > timeoutNanos) {
      heardNanos = now;
      isRenewing = false; // the renewal may be lost
      if (step != null && isSent && !steps.hasAnsweredSince(proposer, now - timeoutNanos)) {
        silences++;
        changeProposer();
        hop = Hop.LAST; // the next one must not send the step back
      }
    }
    isRenewing &= now - renewedNanos < Math.max(RENEWAL_NANOS, 4 * travelNanos());
    if (step != null && !isSent) {
      send(step);
    } else if ((step != null || holdsLock) && proposer != null && !isRenewing) {
      int copy = copies;
      isRenewing = true;
      renewedNanos = now;
      ask(
          proposer,
          new Step.Renew(attempt.id()),
          Callback.of(it -> renewed(copy, it), why -> notRenewed(copy, why)));
    }
  }

  private boolean isDropped() {
    ClusterMetadata metadata = replicas.ring().metadata();
    return metadata.epoch() >= attempt.epoch() && metadata.table(partition.table()) == null;
  }

  private void renewed(int copy, StepReply reply) {
    isRenewing = false;
    if (copy == copies) {
      heardNanos = replicas.nowNanos();
      isCrowded = reply.is(State.CROWDED);
      isSent &= isCrowded || reply.is(State.WAITING);
      progressNanos = isSent ? heardNanos : progressNanos;
    }
  }

  private void notRenewed(int copy, ReplicaRefusal refusal) {
    isRenewing = false;
    if (step != null) {
      refused(copy, refusal);
    }
  }
}
