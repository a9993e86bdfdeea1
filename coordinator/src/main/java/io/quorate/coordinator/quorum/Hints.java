package io.quorate.coordinator.quorum;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Stores writes for replicas that missed them. Safe for use from every shard. */
public interface Hints {

  /**
   * @param hint in the encoding of {@link HintedMutation}
   * @param stored called on the calling shard once the hint is on disk; not called if the hint is
   *     refused. Null if nobody waits for it
   */
  void keep(UUID target, byte[] hint, @Nullable Runnable stored);
}
