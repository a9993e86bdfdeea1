package io.quorate.metadata;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Determines which ranges new owners have to fetch, and from which nodes. If a range gets one
 * replica and loses another, the new replica fetches it from the one that is replaced. It then has
 * the same rows, so every quorum still has a replica with each acknowledged write. Pairs are formed
 * within a data centre, for LOCAL_QUORUM. If the replaced node is dead, the new replica fetches the
 * range from all live replicas instead.
 */
public final class Receivers {
  private Receivers() {}

  /**
   * A token range that one node has to fetch.
   *
   * @param firstToken inclusive
   * @param lastToken inclusive
   * @param sources nodes to fetch from; all of them are needed
   * @param onlyMissing whether the receiver compares the rows with its own, and writes only those
   *     that it lacks
   */
  public record Fetch(
      String keyspace,
      long firstToken,
      long lastToken,
      UUID receiver,
      List<NodeInfo> sources,
      boolean onlyMissing) {}

  static SortedSet<UUID> of(
      Ownership before, Ownership after, Collection<KeyspaceMetadata> keyspaces) {
    SortedSet<UUID> receivers = new TreeSet<>();
    for (Fetch fetch : fetches(before, after, keyspaces, Collections.emptySortedSet())) {
      receivers.add(fetch.receiver());
    }
    return receivers;
  }

  /**
   * @param dead nodes that cannot be fetched from
   */
  static List<Fetch> fetches(
      Ownership before,
      Ownership after,
      Collection<KeyspaceMetadata> keyspaces,
      SortedSet<UUID> dead) {
    List<Fetch> fetches = new ArrayList<>();
    if (before.ring().isEmpty() || after.ring().isEmpty()) {
      return fetches;
    }
    for (KeyspaceMetadata keyspace : keyspaces) {
      long first = Long.MIN_VALUE;
      while (true) {
        long last =
            Math.min(before.ring().lastTokenOfRange(first), after.ring().lastTokenOfRange(first));
        List<NodeInfo> old = before.replicas(keyspace.name(), first);
        List<NodeInfo> newReplicas = after.replicas(keyspace.name(), first);
        List<NodeInfo> giving = without(old, newReplicas);
        for (NodeInfo receiver : without(newReplicas, old)) {
          NodeInfo giver = takeOneOf(giving, receiver.datacenter());
          boolean canGive = giver != null && !dead.contains(giver.hostId());
          List<NodeInfo> sources =
              canGive
                  ? List.of(giver)
                  : old.stream().filter(node -> !dead.contains(node.hostId())).toList();
          fetches.add(new Fetch(keyspace.name(), first, last, receiver.hostId(), sources, false));
        }
        if (last == Long.MAX_VALUE) {
          break;
        }
        first = last + 1;
      }
    }
    return fetches;
  }

  /**
   * Returns the fetches for an altered replication. Afterwards, each write that a majority of the
   * old replicas had is on a majority of the new ones, in each data centre and in all together:
   *
   * <ul>
   *   <li>A new replica fetches from a majority of the old ones. It then has all these writes.
   *   <li>If a data centre gets fewer replicas, each replica that stays fetches from a majority of
   *       those that go. Example: A, B and C have been replicas, and only A stays. A write may be
   *       on B and C alone, so A asks both.
   * </ul>
   *
   * @param keyspaces all keyspaces, the altered one with its new replication
   */
  static List<Fetch> fetches(
      Collection<NodeInfo> nodes,
      Transition.Alteration alteration,
      Collection<KeyspaceMetadata> keyspaces) {
    List<KeyspaceMetadata> altered =
        keyspaces.stream()
            .filter(keyspace -> keyspace.name().equals(alteration.keyspace()))
            .toList();
    Ownership after = new Ownership(nodes, altered);
    Ownership before = after.in(altered.stream().map(alteration::undoneIn).toList());
    List<Fetch> fetches = new ArrayList<>();
    if (after.ring().isEmpty() || altered.isEmpty()) {
      return fetches;
    }
    long first = Long.MIN_VALUE;
    while (true) {
      long last = after.ring().lastTokenOfRange(first);
      List<NodeInfo> old = before.replicas(alteration.keyspace(), first);
      List<NodeInfo> next = after.replicas(alteration.keyspace(), first);
      for (NodeInfo replica : next) {
        List<NodeInfo> sources = sources(replica, old, next);
        if (!sources.isEmpty()) {
          fetches.add(
              new Fetch(alteration.keyspace(), first, last, replica.hostId(), sources, true));
        }
      }
      if (last == Long.MAX_VALUE) {
        return fetches;
      }
      first = last + 1;
    }
  }

  /** Returns the old replicas from which a replica fetches when the replication is altered. */
  static List<NodeInfo> sources(NodeInfo replica, List<NodeInfo> old, List<NodeInfo> next) {
    boolean isNew = old.stream().noneMatch(other -> other.hostId().equals(replica.hostId()));
    if (isNew) {
      return majorities(old);
    }
    List<NodeInfo> going = without(old, next);
    going.removeIf(node -> countIn(node.datacenter(), old) <= countIn(node.datacenter(), next));
    return majorities(going);
  }

  private static long countIn(String datacenter, List<NodeInfo> nodes) {
    return nodes.stream().filter(node -> node.datacenter().equals(datacenter)).count();
  }

  /** Returns a majority of the nodes in each data centre. */
  private static List<NodeInfo> majorities(List<NodeInfo> nodes) {
    SortedMap<String, List<NodeInfo>> byDatacenter = new TreeMap<>();
    for (NodeInfo node : nodes) {
      byDatacenter.computeIfAbsent(node.datacenter(), name -> new ArrayList<>()).add(node);
    }
    List<NodeInfo> majorities = new ArrayList<>();
    byDatacenter.values().forEach(some -> majorities.addAll(some.subList(0, some.size() / 2 + 1)));
    return majorities;
  }

  private static @Nullable NodeInfo takeOneOf(List<NodeInfo> nodes, String datacenter) {
    for (int i = 0; i < nodes.size(); i++) {
      if (nodes.get(i).datacenter().equals(datacenter)) {
        return nodes.remove(i);
      }
    }
    return null;
  }

  private static List<NodeInfo> without(List<NodeInfo> some, List<NodeInfo> others) {
    List<NodeInfo> rest = new ArrayList<>();
    for (NodeInfo node : some) {
      if (others.stream().noneMatch(other -> other.hostId().equals(node.hostId()))) {
        rest.add(node);
      }
    }
    return rest;
  }
}
