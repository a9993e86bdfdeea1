package io.quorate.paxos.transaction;

import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.MemoryHold;
import io.quorate.coordinator.request.Transaction;
import io.quorate.environment.Invariant;
import io.quorate.paxos.ForwardedSteps;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.lock.Attempt;
import io.quorate.paxos.lock.Participant;
import io.quorate.paxos.lock.Step;
import io.quorate.paxos.lock.StepReply;
import io.quorate.paxos.lock.StepReply.State;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The end of one attempt: collects a vote from each partition, decides, and resolves the intents.
 * The coordinator does this once, and any number of recoveries may do it at the same time. All of
 * them reach the same decision.
 *
 * <p>Example: the coordinator sends an intent to A and to B, and dies. The message to B is delayed.
 * A recovery asks both. A votes {@code STAGED}. B removes the lock and votes {@code ABSENT}. So the
 * attempt is aborted, and the late intent finds no lock at B.
 *
 * <p>Owned by one shard.
 */
final class AtomicCommit extends TimeoutWheel.Entry {
  private final Replicas replicas;
  private final Attempt attempt;
  private final long deadlineNanos;
  private final List<ProposerLink> links = new ArrayList<>();
  private final Runnable ended;

  /** The answers that the present phase still needs. */
  private int missing;

  /** The memory of the attempt's rows and changes. */
  private final MemoryHold held;

  private boolean isOver;
  private boolean isDecided;
  private boolean isCommitted;

  /** Null unless somebody waits for the first commit record. */
  private @Nullable Runnable recorded;

  /**
   * Starts the timer of the links.
   *
   * @param scope the data centre whose replicas decide; empty if all decide
   * @param retries the number of earlier attempts of the transaction
   * @param deadlineNanos then the rest is left to a recovery, unless a proposer works on it
   * @param ended called when nothing more is sent
   */
  AtomicCommit(
      Replicas replicas,
      ForwardedSteps steps,
      Attempt attempt,
      String scope,
      int retries,
      long deadlineNanos,
      Runnable ended) {
    this.replicas = replicas;
    this.attempt = attempt;
    this.deadlineNanos = deadlineNanos;
    this.ended = ended;
    this.held = new MemoryHold(replicas.memory());
    for (Participant each : attempt.participants()) {
      Partition partition = new Partition(each.table(), each.token(), each.key(), scope);
      links.add(new ProposerLink(replicas, steps, attempt, partition, retries, links));
    }
    planTick();
  }

  /** Returns a link for each participant, in their order. */
  List<ProposerLink> links() {
    return links;
  }

  /** Returns the usual time of a step at all participants, once each has had one. */
  long stepNanos() {
    return links.stream().mapToLong(ProposerLink::stepNanos).max().orElse(0);
  }

  /**
   * Reserves memory until the end of the attempt. Returns null, or else the reason why it cannot.
   *
   * @param lockedBytes the locked rows. They count twice, because this node may have the locks too
   * @param changedBytes the changes and the result. They count one and a half times, because the
   *     client's request holds the changes too
   */
  @Nullable StepReply hold(long lockedBytes, long changedBytes) {
    long more = lockedBytes + changedBytes - held.bytes();
    if (lockedBytes > Transaction.MAX_BYTES
        || 2 * lockedBytes + 3 * changedBytes / 2 > replicas.memory().mostBytes()) {
      return StepReply.State.TOO_LARGE.vote();
    }
    return isOver || more <= 0 || held.take(more) ? null : StepReply.State.NO_MEMORY.vote();
  }

  private void planTick() {
    replicas.internode().timeouts().enter(this, replicas.nowNanos() + ProposerLink.TICK_NANOS);
  }

  @Override
  public void timedOut() {
    if (replicas.nowNanos() - deadlineNanos >= 0
        && links.stream().noneMatch(ProposerLink::makesProgress)) {
      end();
    } else {
      planTick();
      links.forEach(ProposerLink::tick);
    }
  }

  void end() {
    if (!isOver) {
      isOver = true;
      leaveWheel();
      held.release();
      links.forEach(ProposerLink::stop);
      ended.run();
    }
  }

  /** Receives the decision. */
  interface Listener {
    /**
     * @param votes of each participant; null where the decision did not need it
     */
    void decided(boolean commits, @Nullable StepReply[] votes);
  }

  /**
   * Sends one step to each participant, and decides by their votes. The intents are then resolved,
   * unless the steps only validate.
   */
  void decide(IntFunction<Step> stepOf, Listener listener) {
    @Nullable StepReply[] votes = new StepReply[links.size()];
    missing = links.size();
    for (int i = 0; i < links.size(); i++) {
      int index = i;
      Step step = stepOf.apply(i);
      links
          .get(i)
          .call(
              step,
              vote -> {
                votes[index] = vote;
                missing = vote.is(State.STAGED) || vote.is(State.VALID) ? missing - 1 : 0;
                if (missing == 0) {
                  boolean commits = !vote.is(State.ABSENT);
                  noteDecision(commits, votes);
                  if (step instanceof Step.Validate) {
                    end();
                  } else {
                    resolve(commits);
                  }
                  listener.decided(commits, votes);
                }
              });
    }
  }

  private void noteDecision(boolean commits, @Nullable StepReply[] votes) {
    Invariant.check(!isDecided, "an attempt is decided once");
    boolean allAgree = true;
    boolean hasRecord = false;
    for (StepReply each : votes) {
      allAgree &= each != null && (each.is(State.STAGED) || each.is(State.VALID));
      hasRecord |= each != null && each.is(State.COMMITTED);
    }
    Invariant.check(
        commits == (allAgree || hasRecord),
        "an attempt commits exactly if all partitions agree, or one has a commit record");
    isDecided = true;
    isCommitted = commits;
  }

  /** Returns whether the attempt is known to be committed, or its reads to be valid. */
  boolean isCommitted() {
    return isCommitted;
  }

  /** Runs a task when a partition has resolved its intent. To be called by the listener. */
  void whenRecorded(Runnable task) {
    recorded = task;
  }

  private void resolve(boolean commits) {
    List<ProposerLink> records = new ArrayList<>();
    missing = links.size();
    for (ProposerLink link : links) {
      link.call(
          new Step.Resolve(attempt.id(), commits),
          vote -> {
            if (vote.is(State.COMMITTED)) {
              records.add(link);
            }
            // Before that, a recovery would take a partition without its record for an abort.
            if (--missing == 0) {
              clear(records);
            }
            Runnable waiting = recorded;
            recorded = null;
            if (waiting != null) {
              waiting.run();
            }
          });
    }
  }

  private void clear(List<ProposerLink> records) {
    missing = records.size();
    if (records.isEmpty()) {
      end();
    }
    for (ProposerLink link : records) {
      link.call(
          new Step.Clear(attempt.id()),
          vote -> {
            if (--missing == 0) {
              end();
            }
          });
    }
  }
}
