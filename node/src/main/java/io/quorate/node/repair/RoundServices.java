package io.quorate.node.repair;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** The parts of a node that repair rounds use, and the rules that their classes share. */
public record RoundServices(NodeCore node, DataParts data, List<? extends RoundCheck> checks) {
  /** The longest time for which a round waits for a node that is down or stuck. */
  static final long MAX_GRACE_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** Returns the regular pause between two rounds. */
  long intervalNanos() {
    return TimeUnit.MILLISECONDS.toNanos(node.config().repair().intervalMillis());
  }

  /** Returns the time after which a round continues without a node. */
  long graceNanos() {
    return Math.min(MAX_GRACE_NANOS, intervalNanos());
  }

  /** Returns whether this node has damaged rows that it can fetch from other replicas. */
  boolean hasDamage() {
    return DamagedRows.canFetchSome(
        node.metadata(), node.hostId(), node.engine().repairState().damagedTokens());
  }

  /** Lets the others continue a round without this node. */
  public void leaveRound() {
    ClusterMetadata metadata = node.metadata();
    RepairRound newest = metadata.repairRounds().newest();
    if (metadata.nodes().size() - newest.absent().size() > 1) {
      SortedSet<UUID> self = new TreeSet<>(Set.of(node.hostId()));
      node.worker().start(node.offer(new MetadataChange.LeaveOutOfRound(newest.number(), self)));
    }
  }

  /**
   * Asks for a comparison of this node's rows if it has had requests from an absent node. Such a
   * node may coordinate writes, and does not report which replicas lack them.
   */
  void noteUnreportedWrites() {
    ClusterMetadata metadata = node.metadata();
    Set<UUID> absent = metadata.repairRounds().newest().absent();
    boolean hasUnreported =
        node.internode().senders().take().stream()
            .map(metadata::memberAt)
            .anyMatch(sender -> sender == null || absent.contains(sender.hostId()));
    if (!absent.isEmpty() && hasUnreported) {
      data.lacking().suspect(metadata.placement().sharingRowsWith(node.hostId()), metadata.epoch());
    }
  }
}
