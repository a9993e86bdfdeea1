package io.quorate.paxos.lock;

import java.util.List;

/**
 * The way by which a request has come to a proposer. A proposer may send it on to another one, but
 * only twice, so that it cannot go round in a circle.
 */
public enum Hop {
  /** The proposer has to decide the request itself. */
  LAST,
  /** The coordinator has chosen the proposer. */
  FIRST,
  /** Another proposer has named this one. */
  SECOND;

  private static final List<Hop> BY_CODE = List.of(LAST, FIRST, SECOND);

  /** Returns the number for this hop in messages. */
  public int code() {
    return BY_CODE.indexOf(this);
  }

  /** Returns the hop with a code. Throws {@link IndexOutOfBoundsException} if there is none. */
  public static Hop of(int code) {
    return BY_CODE.get(code);
  }

  /** Returns the hop of a request that was sent on. */
  public Hop next() {
    return this == FIRST ? SECOND : LAST;
  }
}
