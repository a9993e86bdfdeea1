package io.quorate.coordinator.replica;

import io.quorate.coordinator.request.Coordinator.PartitionRows;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a replica from answering with rows that may have been deleted without its knowledge. Safe
 * for concurrent use.
 */
@FunctionalInterface
public interface ReadGuard {
  /**
   * Returns a test for the partitions that a read must not return; null if it may return all.
   * Called before each read, so the usual case allocates nothing.
   */
  @Nullable Predicate<PartitionRows> outdatedIn(UUID tableId);
}
