package io.quorate.coordinator.replica;

import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Guards the ranges that this node gains. Its old data in them may have been deleted without its
 * knowledge, so it removes them before it fetches the ranges. The methods are called for each
 * request, and allocate nothing in the usual case. Safe for concurrent use.
 */
public interface GainGuard {
  /** Returns a test for the partitions that a read must not return; null if it may return all. */
  @Nullable Predicate<PartitionRows> outdatedIn(UUID tableId);

  /** Returns whether this node would remove a write later, without being sure to fetch it again. */
  boolean wouldLose(Mutation mutation);

  /** Returns whether this node may still have Paxos registers from an earlier ownership. */
  boolean mayHaveOutdatedRegisters(UUID tableId, long token);
}
