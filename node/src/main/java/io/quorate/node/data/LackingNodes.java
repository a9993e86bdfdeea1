package io.quorate.node.data;

import java.util.Collection;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The nodes that may lack writes that this node has coordinated, and for which it has no hints.
 * When this node closes a repair round, it reports these nodes. Then they are compared with the
 * other replicas.
 *
 * <p>A write may reach a replica after the replica has closed the present round. So each node is
 * reported in two rounds.
 *
 * <p>Safe for concurrent use.
 */
public final class LackingNodes {
  /** The nodes, each with the latest epoch at which a missing write may have been planned. */
  private final Map<UUID, Long> epochs = new ConcurrentHashMap<>();

  /** The same for the nodes that are reported only as a precaution. */
  private final Map<UUID, Long> suspected = new ConcurrentHashMap<>();

  /**
   * Adds a node that may lack a write.
   *
   * @param epoch the present epoch of the metadata
   */
  public void add(UUID hostId, long epoch) {
    Long known = epochs.get(hostId);
    if (known == null || known < epoch) { // a quick check, since many writes can call this method
      epochs.merge(hostId, epoch, Math::max);
    }
  }

  public void addAll(Collection<UUID> hostIds, long epoch) {
    hostIds.forEach(hostId -> add(hostId, epoch));
  }

  /** Adds nodes that are not known to lack writes. They are no reason for an early round. */
  public void suspect(Collection<UUID> hostIds, long epoch) {
    hostIds.forEach(hostId -> suspected.merge(hostId, epoch, Math::max));
  }

  public SortedSet<UUID> all() {
    SortedSet<UUID> all = new TreeSet<>(epochs.keySet());
    all.addAll(suspected.keySet());
    return all;
  }

  /** Returns whether one of some nodes needs an early round. */
  public boolean hasAny(Predicate<UUID> wanted) {
    return epochs.keySet().stream().anyMatch(wanted);
  }

  public boolean isEmpty() {
    return epochs.isEmpty() && suspected.isEmpty();
  }

  /**
   * Forgets the nodes that have been reported twice.
   *
   * @param roundBefore the last round before the present one. Nodes that were added before it are
   *     forgotten
   */
  public void reported(long roundBefore) {
    epochs.values().removeIf(epoch -> epoch < roundBefore);
    suspected.values().removeIf(epoch -> epoch < roundBefore);
  }
}
