package io.quorate.coordinator.replica;

import java.util.UUID;

/**
 * The conditional updates for which a read waits at a replica: those of some tokens of a table.
 *
 * @param lastToken the end of the range, inclusive
 */
public record AwaitedRange(AwaitedUpdates updates, UUID table, long firstToken, long lastToken) {

  /** Returns whether the range has no token. Another node can ask for such a range. */
  public boolean isEmpty() {
    return firstToken > lastToken;
  }
}
