package io.quorate.paxos;

import io.quorate.environment.Invariant;
import io.quorate.paxos.lock.Intent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one partition at one replica: which proposers it follows, and which proposals it has
 * accepted and applied.
 *
 * <p>Example: a proposer sends proposal 7 and dies. This replica has accepted 7 and applied 6, so 7
 * is open: perhaps a majority has accepted it. The next proposer must complete it before it
 * proposes anything else.
 *
 * @param promised the greatest ballot that this replica has promised to follow
 * @param accepted the latest proposal that it has accepted; null if there is none
 * @param committed the latest chosen proposal that it has applied to its rows; null if there is
 *     none
 */
public record PaxosRegister(
    Ballot promised, @Nullable Proposal accepted, @Nullable Proposal committed) {

  /** The register of a partition without conditional updates. */
  static final PaxosRegister EMPTY = new PaxosRegister(Ballot.NONE, null, null);

  /** Returns whether the replica may promise to follow a new ballot. */
  public boolean mayPromise(Ballot ballot) {
    return ballot.compareTo(promised) > 0;
  }

  public PaxosRegister withPromised(Ballot ballot) {
    return new PaxosRegister(ballot, accepted, committed);
  }

  /** Returns whether messages of a ballot are still answered. */
  public boolean follows(Ballot ballot) {
    return ballot.compareTo(promised) >= 0;
  }

  /** Returns this register with the promise of this node for deleted registers. */
  public PaxosRegister above(Ballot floor) {
    return withPromised(Ballot.later(promised, floor));
  }

  /**
   * Returns whether a proposal is the last one, as far as this replica knows. A replica that knows
   * none may have deleted its register before the others. A proposal with intents is never the
   * last.
   */
  public boolean endsWith(ProposalNumber last) {
    return isSettled() && (committed == null || committed.number().equals(last));
  }

  /** Returns whether the register has no open proposal, no intent and no commit record. */
  boolean isSettled() {
    return open() == null && chosenIntents().isEmpty();
  }

  /** Returns whether the proposer of the promised ballot seems to have an update under way. */
  boolean isInUse() {
    return !isSettled() || promised.compareTo(committedNumber().ballot()) > 0;
  }

  private List<Intent> chosenIntents() {
    return committed == null ? List.of() : committed.intents();
  }

  /** Returns the list of the applied proposal, and after it the list of the open one. */
  public List<Intent> intents() {
    Proposal open = open();
    if (open == null || open.intents().isEmpty()) {
      return chosenIntents();
    }
    List<Intent> all = new ArrayList<>(chosenIntents());
    all.addAll(open.intents());
    return all;
  }

  /** Returns the latest ballot that this register knows. */
  Ballot latestBallot() {
    return Ballot.later(
        promised, Ballot.later(acceptedNumber().ballot(), committedNumber().ballot()));
  }

  /** Returns the epoch of the latest proposal; 0 if there is none. */
  long epoch() {
    return Math.max(
        accepted == null ? 0 : accepted.epoch(), committed == null ? 0 : committed.epoch());
  }

  /** Returns the least epoch of the writes that the rows may still lack; the greatest if none. */
  long undecidedEpoch() {
    Proposal open = open();
    return intents().stream()
        .filter(Intent::writes)
        .mapToLong(intent -> intent.attempt().epoch())
        .reduce(open == null || open.isEmpty() ? Long.MAX_VALUE : open.epoch(), Math::min);
  }

  ProposalNumber acceptedNumber() {
    return accepted == null ? ProposalNumber.NONE : accepted.number();
  }

  public ProposalNumber committedNumber() {
    return committed == null ? ProposalNumber.NONE : committed.number();
  }

  /**
   * Returns the accepted proposal if this replica does not know whether it was chosen; otherwise
   * null.
   */
  @Nullable Proposal open() {
    return acceptedNumber().compareTo(committedNumber()) > 0 ? accepted : null;
  }

  /** Returns whether a proposal can be accepted, as far as its proposal number is concerned. */
  public boolean mayAccept(ProposalNumber number) {
    return follows(number.ballot())
        && number.compareTo(acceptedNumber()) > 0
        && number.compareTo(committedNumber()) > 0;
  }

  public PaxosRegister withAccepted(Proposal proposal) {
    return new PaxosRegister(
        Ballot.later(promised, proposal.number().ballot()), proposal, committed);
  }

  /** Returns whether a chosen proposal is later than all that were applied here. */
  public boolean isNew(Proposal chosen) {
    return chosen.number().compareTo(committedNumber()) > 0;
  }

  /**
   * Returns the open proposal if a chosen proposal number shows that it was chosen too; otherwise
   * null. In one ballot, a proposer makes the next proposal only after the previous one was chosen.
   */
  public @Nullable Proposal openUpTo(ProposalNumber chosen) {
    ProposalNumber number = acceptedNumber();
    return number.ballot().equals(chosen.ballot()) && number.compareTo(chosen) <= 0 ? open() : null;
  }

  /**
   * Returns whether a chosen proposal ends the open one, and leaves it unknown whether that was
   * chosen: this replica has missed the proposals in between. The same holds for an intent, which
   * one of them may have applied.
   */
  public boolean isSkippedBy(Proposal chosen) {
    boolean endsOpen = open() != null && chosen.number().compareTo(acceptedNumber()) > 0;
    return chosen.predecessor().compareTo(committedNumber()) > 0
        && (endsOpen || chosenIntents().stream().anyMatch(Intent::writes));
  }

  public PaxosRegister withCommitted(Proposal chosen) {
    return new PaxosRegister(promised, accepted, chosen);
  }

  /** Asserts the rules of an acceptor for one change of this register. */
  void checkSuccessor(PaxosRegister next) {
    Invariant.check(next.promised.compareTo(promised) >= 0, "a promise never falls");
    Invariant.check(
        next.committedNumber().compareTo(committedNumber()) >= 0,
        "the number of the applied proposal never falls");
    ProposalNumber number = next.acceptedNumber();
    if (!number.equals(acceptedNumber())) {
      Invariant.check(
          number.compareTo(acceptedNumber()) > 0 && number.compareTo(committedNumber()) > 0,
          "an acceptor accepts proposals in their order");
      Invariant.check(
          number.ballot().equals(next.promised),
          "an acceptor accepts only in the ballot that it follows");
    }
  }
}
