package io.quorate.coordinator.paxos;

import org.jspecify.annotations.Nullable;

/**
 * The state of one partition at one replica: which proposers it follows, and which proposals it has
 * accepted and applied.
 *
 * <p>Example: a proposer sends proposal 7 and dies. This replica has accepted 7 and applied 6, so 7
 * is open: perhaps a majority has accepted it. The next proposer must complete it before it
 * proposes anything else.
 *
 * @param promised the greatest term that this replica has promised to follow
 * @param accepted the latest proposal that it has accepted; null if there is none
 * @param committed the latest chosen proposal that it has applied to its rows; null if there is
 *     none
 */
public record PaxosRegister(
    Term promised, @Nullable Proposal accepted, @Nullable Proposal committed) {

  /** The register of a partition without conditional updates. */
  public static final PaxosRegister EMPTY = new PaxosRegister(Term.NONE, null, null);

  /** Returns whether the replica may promise to follow a new term. */
  public boolean mayPromise(Term term) {
    return term.compareTo(promised) > 0;
  }

  public PaxosRegister withPromised(Term term) {
    return new PaxosRegister(term, accepted, committed);
  }

  /** Returns whether messages of a term are still answered. */
  public boolean follows(Term term) {
    return term.compareTo(promised) >= 0;
  }

  /** Returns this register with the promise of this node for deleted registers. */
  public PaxosRegister above(Term floor) {
    return withPromised(Term.later(promised, floor));
  }

  /**
   * Returns whether a proposal is the last one, as far as this replica knows. A replica that knows
   * none may have deleted its register before the others.
   */
  public boolean endsWith(ProposalNumber last) {
    return open() == null && (committed == null || committed.ballot().equals(last));
  }

  /** Returns the latest term that this register knows. */
  public Term latestTerm() {
    return Term.later(promised, Term.later(acceptedBallot().term(), committedBallot().term()));
  }

  /** Returns the epoch of the latest proposal; 0 if there is none. */
  public long epoch() {
    return Math.max(
        accepted == null ? 0 : accepted.epoch(), committed == null ? 0 : committed.epoch());
  }

  public ProposalNumber acceptedBallot() {
    return accepted == null ? ProposalNumber.NONE : accepted.ballot();
  }

  public ProposalNumber committedBallot() {
    return committed == null ? ProposalNumber.NONE : committed.ballot();
  }

  /**
   * Returns the accepted proposal if this replica does not know whether it was chosen; otherwise
   * null.
   */
  public @Nullable Proposal open() {
    return acceptedBallot().compareTo(committedBallot()) > 0 ? accepted : null;
  }

  /** Returns whether a proposal can be accepted, as far as its ballot is concerned. */
  public boolean mayAccept(ProposalNumber ballot) {
    return follows(ballot.term())
        && ballot.compareTo(acceptedBallot()) > 0
        && ballot.compareTo(committedBallot()) > 0;
  }

  public PaxosRegister withAccepted(Proposal proposal) {
    return new PaxosRegister(Term.later(promised, proposal.ballot().term()), proposal, committed);
  }

  /** Returns whether a chosen proposal is later than all that were applied here. */
  public boolean isNew(Proposal chosen) {
    return chosen.ballot().compareTo(committedBallot()) > 0;
  }

  /**
   * Returns the open proposal if a chosen ballot shows that it was chosen too; otherwise null. In
   * one term, a proposer makes the next proposal only after the previous one was chosen.
   */
  public @Nullable Proposal openUpTo(ProposalNumber chosen) {
    ProposalNumber ballot = acceptedBallot();
    return ballot.term().equals(chosen.term()) && ballot.compareTo(chosen) <= 0 ? open() : null;
  }

  /**
   * Returns whether a chosen proposal ends the open one, and leaves it unknown whether that was
   * chosen: this replica has missed the proposals in between.
   */
  public boolean isSkippedBy(Proposal chosen) {
    return open() != null
        && chosen.ballot().compareTo(acceptedBallot()) > 0
        && chosen.predecessor().compareTo(committedBallot()) > 0;
  }

  public PaxosRegister withCommitted(Proposal chosen) {
    return new PaxosRegister(promised, accepted, chosen);
  }
}
