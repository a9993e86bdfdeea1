package io.quorate.paxos;

import java.util.UUID;

/**
 * A Paxos ballot: one node's attempt to propose the updates of a partition. As in Multi-Paxos, one
 * ballot lasts for many proposals. An acceptor that has promised a ballot refuses the messages of
 * lower ballots (Lamport, "The Part-Time Parliament", sections 2.3 and 3.1).
 *
 * @param micros microseconds since the Unix epoch, or more if a later ballot is known
 * @param node the host ID of the proposer, which makes ballots unique
 */
record Ballot(long micros, UUID node) implements Comparable<Ballot> {
  /** The ballot before all others. */
  static final Ballot NONE = new Ballot(0, new UUID(0, 0));

  /** Orders by time, then by the bytes of the host ID, as the cells of {@link RegisterRows} do. */
  @Override
  public int compareTo(Ballot other) {
    int order = Long.compare(micros, other.micros);
    if (order == 0) {
      order =
          Long.compareUnsigned(node.getMostSignificantBits(), other.node.getMostSignificantBits());
    }
    return order != 0
        ? order
        : Long.compareUnsigned(
            node.getLeastSignificantBits(), other.node.getLeastSignificantBits());
  }

  /** Returns a ballot of a node that is after this one, and not before the given time. */
  public Ballot next(long nowMicros, UUID proposer) {
    return new Ballot(Math.max(nowMicros, micros + 1), proposer);
  }

  public static Ballot later(Ballot one, Ballot other) {
    return one.compareTo(other) >= 0 ? one : other;
  }
}
