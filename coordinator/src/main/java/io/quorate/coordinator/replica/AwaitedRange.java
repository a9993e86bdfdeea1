package io.quorate.coordinator.replica;

import io.quorate.coordinator.paxos.PaxosRequest.Partition;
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

  /** Returns whether the read waits for the updates of a partition. */
  public boolean includes(Partition partition) {
    boolean isOfDatacenter = !partition.scope().isEmpty();
    return partition.token() >= firstToken
        && partition.token() <= lastToken
        && partition.table().equals(table)
        && (updates.scope() == AwaitedUpdates.Scope.ALL || isOfDatacenter);
  }
}
