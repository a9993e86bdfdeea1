package io.quorate.paxos;

/**
 * The number of a proposal: its ballot, and its place among the proposals of that ballot.
 *
 * @param sequence counts from 1
 */
public record ProposalNumber(Ballot ballot, int sequence) implements Comparable<ProposalNumber> {
  /** The proposal number before all others. */
  static final ProposalNumber NONE = new ProposalNumber(Ballot.NONE, 0);

  @Override
  public int compareTo(ProposalNumber other) {
    int order = ballot.compareTo(other.ballot);
    return order != 0 ? order : Integer.compareUnsigned(sequence, other.sequence);
  }
}
