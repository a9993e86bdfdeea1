package io.quorate.coordinator.replica;

import io.quorate.sstable.row.Mutation;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The conditional updates for which a read waits at a replica: those of some tokens of a table.
 *
 * @param lastToken the end of the range, inclusive
 * @param needs returns whether the read may see a change; see {@link ChangeFilters}
 */
public record AwaitedRange(
    AwaitedUpdates updates,
    UUID table,
    long firstToken,
    long lastToken,
    Predicate<Mutation> needs) {

  /** Returns whether the range has no token. Another node can ask for such a range. */
  public boolean isEmpty() {
    return firstToken > lastToken;
  }
}
