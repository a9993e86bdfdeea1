package io.quorate.coordinator.paxos;

/**
 * The number of a proposal: its term, and its place among the proposals of that term.
 *
 * @param sequence counts from 1
 */
public record ProposalNumber(Term term, int sequence) implements Comparable<ProposalNumber> {
  /** The ballot before all others. */
  public static final ProposalNumber NONE = new ProposalNumber(Term.NONE, 0);

  @Override
  public int compareTo(ProposalNumber other) {
    int order = term.compareTo(other.term);
    return order != 0 ? order : Integer.compareUnsigned(sequence, other.sequence);
  }
}
