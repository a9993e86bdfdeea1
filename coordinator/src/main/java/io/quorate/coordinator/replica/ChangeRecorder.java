package io.quorate.coordinator.replica;

import io.quorate.sstable.row.Mutation;
import org.jspecify.annotations.Nullable;

/** Notes the keys that this node writes, for the change feed. Called on the owning shard. */
public interface ChangeRecorder {
  /**
   * Returns the entries that have to be stored together with a mutation; null if its table has no
   * feed. The caller applies them before its task ends.
   *
   * @param roomBytes the size that the entries should not exceed
   */
  @Nullable Mutation entriesOf(Mutation mutation, int roomBytes);
}
