package io.quorate.metadata.feed;

import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Ownership;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The last changes of the ring that answers reads. Each write at a quorum has reached a quorum of
 * that ring, so the change feed can tell which nodes have its entries. Immutable.
 *
 * @param since the rings are known from this ownership epoch on
 * @param changes the newest one first
 */
public record PastRings(long since, List<Change> changes) {
  public static final PastRings NONE = new PastRings(Long.MAX_VALUE, List.of());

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

    public int nodeCount() {
      return former.size() + added.size();
    }
  }

  public PastRings {
    changes = List.copyOf(changes);
  }

  /** Returns the ownership before each change. */
  public List<Ownership> ownerships(Topology now, Collection<KeyspaceMetadata> keyspaces) {
    SortedMap<UUID, NodeInfo> nodes = new TreeMap<>(now.nodesAfter(Transition.Step.READ_NEW));
    List<Ownership> all = new ArrayList<>();
    for (Change change : changes) {
      nodes.keySet().removeAll(change.added);
      change.former.forEach(node -> nodes.put(node.hostId(), node));
      all.add(new Ownership(nodes.values(), keyspaces));
    }
    return all;
  }
}
