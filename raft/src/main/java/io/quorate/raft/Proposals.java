package io.quorate.raft;

import io.quorate.raft.AppliedProposals.Applied;
import io.quorate.raft.PendingProposals.Pending;
import io.quorate.raft.ProposalOutcome.Committed;
import io.quorate.raft.ProposalOutcome.Rejected;
import io.quorate.raft.ProposalOutcome.Unknown;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The proposals made at this member and those that it has in its log as the leader. It brings each
 * proposal to the current leader and the answer back to the caller. A lost proposal is offered
 * again; its id makes sure that it is applied only once ({@link AppliedProposals}). Owned by its
 * member's shard.
 */
final class Proposals {
  private static final Logger log = LoggerFactory.getLogger(Proposals.class);

  private final RaftConfig config;
  private final ReplicatedState state;
  private final Sender sender;
  private final PendingProposals waiting = new PendingProposals();

  /** For the leader of the current term: the ids in its log that are not applied yet. */
  private final Set<ProposalId> inLog = new LinkedHashSet<>();

  Proposals(RaftConfig config, ReplicatedState state, Sender sender) {
    this.config = config;
    this.state = state;
    this.sender = sender;
  }

  /** The number of proposals that wait for an answer. */
  int size() {
    return waiting.size();
  }

  /**
   * Offers a proposal to the present or the next leader, or answers it immediately.
   *
   * @param running the core, or null when this member is not running
   * @param expectsLeader whether a leader is known, or likely to be elected soon
   * @return whether the proposal waits for its answer
   */
  boolean accept(
      @Nullable RaftCore running,
      boolean expectsLeader,
      RaftProposal proposal,
      long deadlineNanos,
      long tick,
      Consumer<ProposalOutcome> callback) {
    Applied earlier = state.find(proposal.id());
    if (running == null) {
      callback.accept(new Rejected(Refusal.NOT_RUNNING));
    } else if (earlier != null) {
      callback.accept(new Committed(earlier.index(), earlier.result()));
    } else if (!expectsLeader) {
      callback.accept(new Rejected(Refusal.NO_LEADER));
    } else if (proposal.command().length > config.maxCommandBytes()) {
      callback.accept(new Rejected(Refusal.TOO_LARGE));
    } else if (waiting.size() >= config.bounds().maxPendingProposals()) {
      callback.accept(new Rejected(Refusal.OVERLOADED));
    } else {
      offer(running, waiting.add(proposal, deadlineNanos, callback), tick);
      return true;
    }
    return false;
  }

  /** Gives a proposal to the leader if one is known. */
  private void offer(RaftCore running, Pending pending, long tick) {
    if (running.isLeader()) {
      boolean isThere = inLog.contains(pending.id);
      RaftCore.ProposeResult result =
          isThere ? RaftCore.ProposeResult.ACCEPTED : running.propose(pending.encoded);
      switch (result) {
        case ACCEPTED -> {
          inLog.add(pending.id);
          pending.offered(running.term(), tick);
        }
        case OVERLOADED -> {
          waiting.remove(pending.id);
          pending.fail(Refusal.OVERLOADED);
        }
        case TRANSFERRING, NOT_LEADER -> {} // offered again when a leader is known
      }
    } else if (running.leader() != null) {
      sender.send(running.leader(), new Message.Forward(pending.encoded));
      pending.offered(running.term(), tick);
    }
  }

  /**
   * Offers proposals again that an earlier leader received, or that are unanswered for so long that
   * the message is probably lost.
   */
  void offerAgain(RaftCore running, long tick) {
    for (Pending pending : waiting.all()) {
      boolean isWithLeader = pending.offeredInTerm == running.term();
      boolean isLost =
          !running.isLeader() && tick - pending.offeredAtTick >= RaftConfig.ELECTION_TICKS;
      if (!isWithLeader || isLost) {
        offer(running, pending, tick);
      }
    }
  }

  /** Handles a proposal that another member forwarded to the leader. */
  void onForward(RaftCore running, byte[] encoded) {
    int commandBytes = encoded.length - RaftProposal.HEADER_BYTES;
    if (commandBytes < 0 || commandBytes > config.maxCommandBytes()) {
      log.warn(
          "a forwarded proposal is dropped: {} bytes are not a valid size. If this repeats, report it as a bug",
          encoded.length);
      return;
    }
    RaftProposal proposal = RaftProposal.decode(encoded);
    ProposalId id = proposal.id();
    if (!running.isLeader() || inLog.contains(id) || state.find(id) != null) {
      return; // its member offers it again, or sees it in the log
    }
    if (!state.accepts(proposal)) {
      log.warn(
          "a forwarded proposal of {} bytes is dropped: the state machine cannot apply it. If this repeats, report it as a bug",
          encoded.length);
      return;
    }
    if (running.propose(encoded) == RaftCore.ProposeResult.ACCEPTED) {
      inLog.add(id);
    }
  }

  /** Forgets the entries of this member as a leader, after a change of the term or the ring. */
  void forgetLog() {
    inLog.clear();
  }

  /** Applies a committed proposal, and answers it if it was made here. */
  void apply(long index, RaftProposal proposal) {
    inLog.remove(proposal.id());
    Applied application = state.apply(index, proposal);
    Pending pending = waiting.remove(proposal.id());
    if (pending != null) {
      pending.answer(
          application == null
              ? new Unknown(Refusal.FORGOTTEN)
              : new Committed(application.index(), application.result()));
    }
  }

  /** Answers the proposals that a restored snapshot contains. */
  void answerApplied() {
    for (Pending pending : waiting.all()) {
      Applied earlier = state.find(pending.id);
      if (earlier != null) {
        waiting.remove(pending.id);
        pending.answer(new Committed(earlier.index(), earlier.result()));
      }
    }
  }

  void expire(long nowNanos, Refusal reason) {
    waiting.expire(nowNanos, reason);
  }

  void failAll(Refusal reason) {
    waiting.failAll(reason);
  }
}
