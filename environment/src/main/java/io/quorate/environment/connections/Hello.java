package io.quorate.environment.connections;

import io.quorate.environment.Messaging.Identity;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The IDs that each end of a connection sends first.
 *
 * @param clusterId null while the sender does not know it
 * @param process tells one start of the sender from all others
 * @param addressee null for any node
 */
public record Hello(@Nullable UUID clusterId, UUID sender, long process, @Nullable UUID addressee) {
  public static Hello of(Identity self, @Nullable UUID addressee) {
    return new Hello(self.clusterId().get(), self.hostId(), self.process(), addressee);
  }

  /** The answer to a hello. The order is part of the format. */
  public enum Outcome {
    ACCEPTED,
    OTHER_CLUSTER,
    OTHER_NODE,
    /** The receiver knows another process with the sender's host ID, and is probing it. */
    CONTESTED,
    /** That process runs. One of the two uses a copy of the other's disk. */
    DUPLICATE
  }
}
