package io.quorate.raft;

import io.quorate.raft.AppliedProposals.Applied;
import io.quorate.raft.PendingProposals.Pending;
import io.quorate.raft.ProposalOutcome.Committed;
import io.quorate.raft.ProposalOutcome.Rejected;
import io.quorate.raft.ProposalOutcome.Unknown;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The proposals made at this member, and those that it has to decide as the leader. It brings each
 * proposal to the current leader and the answer back to the caller. A lost proposal is offered
 * again; its id makes sure that it is applied only once ({@link AppliedProposals}).
 *
 * <p>The leader decides only when it has applied its whole log, and then takes all proposals that
 * have arrived. So it knows the state that each entry will meet, also at the start of its term.
 *
 * <p>Owned by its member's shard.
 */
final class Proposals {
  private static final Logger log = LoggerFactory.getLogger(Proposals.class);

  /** Bounds the time for which the decisions of one round trip hold the shard. */
  private static final int MAX_DECISIONS = 256;

  private final RaftConfig config;
  private final ReplicatedState state;
  private final Sender sender;
  private final PendingProposals waiting = new PendingProposals();

  /** For the leader: the proposals that are not in its log yet, in the order of their arrival. */
  private final SequencedMap<ProposalId, RaftProposal> undecided = new LinkedHashMap<>();

  private long undecidedBytes;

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
    PeerId leader = running.leader();
    if (leader == null || running.transferTarget() != null) {
      return; // it is offered again when a leader is known
    } else if (!running.isLeader()) {
      sender.send(leader, new Message.Forward(pending.proposal.encode()));
    } else if (!enqueue(pending.proposal)) {
      waiting.remove(pending.id);
      pending.fail(Refusal.OVERLOADED);
      return;
    }
    pending.offered(running.term(), tick);
  }

  /** Returns false if too many bytes wait already. */
  private boolean enqueue(RaftProposal proposal) {
    if (!undecided.containsKey(proposal.id())) {
      if (undecidedBytes + proposal.sizeBytes() > config.bounds().maxUncommittedBytes()
          && !undecided.isEmpty()) {
        return false;
      }
      undecided.put(proposal.id(), proposal);
      undecidedBytes += proposal.sizeBytes();
    }
    return true;
  }

  /** Appends the proposals that wait, if this member leads and has applied its whole log. */
  void decide(RaftCore running) {
    if (!running.isLeader()) {
      undecided.clear(); // their members offer them to the next leader
      undecidedBytes = 0;
    }
    if (undecided.isEmpty()
        || state.index() < running.lastIndex()
        || running.transferTarget() != null) {
      return;
    }
    UnaryOperator<byte[]> decider = state.decider();
    for (int i = 0; i < MAX_DECISIONS && !undecided.isEmpty(); i++) {
      RaftProposal next = undecided.firstEntry().getValue();
      boolean isDecided = state.find(next.id()) != null;
      byte[] entry = isDecided ? null : entryOf(next, decider);
      if (entry != null && running.propose(entry) != RaftCore.ProposeResult.ACCEPTED) {
        return;
      }
      undecidedBytes -= undecided.pollFirstEntry().getValue().sizeBytes();
      if (entry == null && !isDecided) {
        return; // the decider may count on the dropped entry, so the others get a new one
      }
    }
  }

  /** Returns null for a proposal that is dropped. */
  private byte @Nullable [] entryOf(RaftProposal proposal, UnaryOperator<byte[]> decider) {
    String why;
    try {
      byte[] decided = decider.apply(proposal.command());
      if (decided.length <= config.maxCommandBytes()) {
        return new RaftProposal(proposal.id(), decided).encode();
      }
      why = "its result has " + decided.length + " bytes";
    } catch (RuntimeException e) {
      why = e.toString();
    }
    log.warn("a proposal is dropped, and nothing is changed: {}. Report this as a bug", why);
    return null;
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
    if (running.isLeader()) {
      enqueue(RaftProposal.decode(encoded)); // its member offers it again if it is dropped
    }
  }

  /** Applies a committed proposal, and answers it if it was made here. */
  void apply(long index, RaftProposal proposal) {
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
