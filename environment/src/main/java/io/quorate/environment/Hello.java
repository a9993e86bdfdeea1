package io.quorate.environment;

import io.quorate.environment.Messaging.Identity;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The IDs that each end of a connection sends first.
 *
 * @param clusterId null while the sender does not know it
 * @param process tells one start of the sender from all others
 * @param addressee null for any node
 * @param nodes the size of the sender's cluster; 0 if the sender does not tell it
 * @param mark the last mark of the addressee's disk that the sender knows; null for none
 */
public record Hello(
    @Nullable UUID clusterId,
    UUID sender,
    long process,
    @Nullable UUID addressee,
    int nodes,
    @Nullable DiskMark mark) {

  /** Returns the hello with which a node opens a connection. */
  public static Hello opening(Identity self, @Nullable UUID addressee) {
    DiskMark mark = addressee == null ? null : self.encounters().markOf(addressee);
    return of(self, addressee).with(self.encounters().clusterSize(), mark);
  }

  /** Returns only the IDs of a node, as its answer to a hello has them. */
  public static Hello of(Identity self, @Nullable UUID addressee) {
    return new Hello(self.clusterId().get(), self.hostId(), self.process(), addressee, 0, null);
  }

  public Hello with(int clusterSize, @Nullable DiskMark lastMark) {
    return new Hello(clusterId, sender, process, addressee, clusterSize, lastMark);
  }

  /** The answer to a hello. The order is part of the format. */
  public enum Outcome {
    ACCEPTED,
    OTHER_CLUSTER,
    OTHER_NODE,
    /** The receiver knows another process with the sender's host ID, and is probing it. */
    CONTESTED,
    /** That process runs. One of the two uses a copy of the other's disk. */
    DUPLICATE,
    /** The disk of the receiver lacks the mark. */
    OLD_DISK
  }
}
