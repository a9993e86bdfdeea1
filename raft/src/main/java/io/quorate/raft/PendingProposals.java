package io.quorate.raft;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The proposals made at this member that wait for an answer. Each is answered exactly once. Owned
 * by its member's shard.
 */
final class PendingProposals {

  /** A proposal and its callbacks. */
  static final class Pending {
    final ProposalId id;
    final RaftProposal proposal;
    final long deadlineNanos;
    private final List<Consumer<ProposalOutcome>> callbacks = new ArrayList<>(1);

    /**
     * True if it was ever given to a log or a leader. From then on a failure is an unknown outcome.
     */
    private boolean mayBeInLog;

    /** The term of the leader that received it last; -1 before. */
    long offeredInTerm = -1;

    /** The tick at which it was offered last. */
    long offeredAtTick;

    Pending(RaftProposal proposal, long deadlineNanos) {
      this.id = proposal.id();
      this.proposal = proposal;
      this.deadlineNanos = deadlineNanos;
    }

    void offered(long term, long tick) {
      mayBeInLog = true;
      offeredInTerm = term;
      offeredAtTick = tick;
    }

    void answer(ProposalOutcome outcome) {
      callbacks.forEach(callback -> callback.accept(outcome));
    }

    void fail(Refusal reason) {
      answer(
          mayBeInLog ? new ProposalOutcome.Unknown(reason) : new ProposalOutcome.Rejected(reason));
    }
  }

  private final Map<ProposalId, Pending> byId = new LinkedHashMap<>();

  int size() {
    return byId.size();
  }

  /** Adds a proposal. If it waits already, one answer serves both callers. */
  Pending add(RaftProposal proposal, long deadlineNanos, Consumer<ProposalOutcome> callback) {
    Pending pending =
        byId.computeIfAbsent(proposal.id(), _ -> new Pending(proposal, deadlineNanos));
    pending.callbacks.add(callback);
    return pending;
  }

  @Nullable Pending remove(ProposalId id) {
    return byId.remove(id);
  }

  List<Pending> all() {
    return new ArrayList<>(byId.values());
  }

  /** Answers the proposals whose deadline has passed. */
  void expire(long nowNanos, Refusal reason) {
    List<Pending> late = new ArrayList<>();
    for (Iterator<Pending> at = byId.values().iterator(); at.hasNext(); ) {
      Pending pending = at.next();
      if (nowNanos - pending.deadlineNanos >= 0) {
        at.remove();
        late.add(pending);
      }
    }
    late.forEach(pending -> pending.fail(reason));
  }

  /** Answers all waiting proposals. */
  void failAll(Refusal reason) {
    List<Pending> waiting = all();
    byId.clear();
    waiting.forEach(pending -> pending.fail(reason));
  }
}
