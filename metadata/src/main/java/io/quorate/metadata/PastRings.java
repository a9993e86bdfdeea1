package io.quorate.metadata;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The last changes of the ring that answers reads. Each write at a quorum has reached a quorum of
 * that ring, so the change feed can tell which nodes have its entries. Immutable.
 *
 * @param since the rings are known from this ownership epoch on
 * @param changes the newest one first
 */
public record PastRings(long since, List<Change> changes) {
  public static final PastRings NONE = new PastRings(Long.MAX_VALUE, List.of());

  private static final int MAX_CHANGES = 16;

  /** Bounds the size of the metadata: a node has all its tokens. */
  private static final int MAX_NODES = 64;

  /**
   * One change of the ring.
   *
   * @param former the nodes that have left or moved, as they were before
   * @param added the nodes that have joined or moved
   */
  public record Change(long epoch, List<NodeInfo> former, SortedSet<UUID> added) {
    public Change {
      former = List.copyOf(former);
      added = Collections.unmodifiableSortedSet(new TreeSet<>(added));
    }

    private int nodeCount() {
      return former.size() + added.size();
    }
  }

  public PastRings {
    changes = List.copyOf(changes);
  }

  /** Returns the rings after a change of the metadata, for the tables with a feed. */
  PastRings follow(ClusterMetadata before, ClusterMetadata next, Set<UUID> tables) {
    // A ring does not tell the replicas of another replication.
    if (tables.isEmpty()
        || tables.stream()
            .anyMatch(id -> next.isMoving(Objects.requireNonNull(next.table(id)).keyspace()))) {
      return NONE;
    } else if (equals(NONE)) {
      return new PastRings(next.ownershipEpoch(), List.of());
    }
    SortedSet<UUID> added = new TreeSet<>();
    placedOnlyIn(next, before).forEach(node -> added.add(node.hostId()));
    Change change = new Change(next.ownershipEpoch(), placedOnlyIn(before, next), added);
    if (change.nodeCount() == 0) {
      return this;
    }
    List<Change> kept = new ArrayList<>(changes);
    kept.addFirst(change);
    long known = since;
    while (kept.size() > MAX_CHANGES
        || kept.stream().mapToInt(Change::nodeCount).sum() > MAX_NODES) {
      known = kept.removeLast().epoch;
    }
    return new PastRings(known, kept);
  }

  private static List<NodeInfo> placedOnlyIn(ClusterMetadata one, ClusterMetadata other) {
    SortedMap<UUID, NodeInfo> others = nodesOf(other);
    return nodesOf(one).values().stream()
        .filter(node -> !node.isWitness() && !hasSamePlace(node, others.get(node.hostId())))
        .toList();
  }

  private static boolean hasSamePlace(NodeInfo node, @Nullable NodeInfo other) {
    return other != null
        && node.datacenter().equals(other.datacenter())
        && node.rack().equals(other.rack())
        && node.tokens().equals(other.tokens());
  }

  private static SortedMap<UUID, NodeInfo> nodesOf(ClusterMetadata metadata) {
    return metadata.topology().nodesAfter(Transition.Step.READ_NEW);
  }

  /** Returns the ownership before each change. */
  List<Ownership> ownerships(ClusterMetadata now) {
    SortedMap<UUID, NodeInfo> nodes = new TreeMap<>(nodesOf(now));
    List<Ownership> all = new ArrayList<>();
    for (Change change : changes) {
      nodes.keySet().removeAll(change.added);
      change.former.forEach(node -> nodes.put(node.hostId(), node));
      all.add(new Ownership(nodes.values(), now.keyspaces()));
    }
    return all;
  }
}
