package io.quorate.coordinator.lock;

/**
 * The way by which a request has come to a proposer. A proposer may send it on to another one, but
 * only twice, so that it cannot go round in a circle. The ordinal is part of the protocol.
 */
public enum Hop {
  /** The proposer has to decide the request itself. */
  LAST,
  /** The coordinator has chosen the proposer. */
  FIRST,
  /** Another proposer has named this one. */
  SECOND;

  /** Returns the hop of a request that was sent on. */
  public Hop next() {
    return this == FIRST ? SECOND : LAST;
  }
}
