package io.quorate.metadata.old;

import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Ownership;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The old rules for the changes of ownership that may run at the same time. */
final class OldOverlaps {
  private static final int MAX_CONCURRENT = 4;

  private OldOverlaps() {}

  private record Overlap(Transition older, double share) {}

  static boolean existIn(KeyspaceMetadata keyspace, Topology owners) {
    return !of(owners.nodes(), owners.transitions(), List.of(keyspace)).isEmpty();
  }

  /** Returns the change that a new one has to wait for; null if it can start. */
  static @Nullable Transition blocker(
      Transition begun, Topology topology, Collection<KeyspaceMetadata> keyspaces) {
    List<Transition> underWay = topology.transitions();
    for (Transition other : underWay) {
      if (!Collections.disjoint(begun.subjects(), other.subjects())
          || begun.kind() == Transition.Kind.CATCH_UP
          || other.kind() == Transition.Kind.CATCH_UP) {
        return other;
      }
    }
    if (begun.alteration() == null && ofNodes(underWay).size() >= MAX_CONCURRENT) {
      return ofNodes(underWay).getFirst();
    }
    List<Transition> all = new ArrayList<>(underWay);
    all.add(begun);
    return of(topology.nodes(), all, keyspaces).stream()
        .max(Comparator.comparingDouble(Overlap::share))
        .map(Overlap::older)
        .orElse(null);
  }

  private static List<Transition> ofNodes(List<Transition> transitions) {
    return transitions.stream().filter(transition -> transition.alteration() == null).toList();
  }

  private static List<Overlap> of(
      SortedMap<UUID, NodeInfo> nodes,
      List<Transition> transitions,
      Collection<KeyspaceMetadata> keyspaces) {
    List<Transition> ofNodes = ofNodes(transitions);
    List<KeyspaceMetadata> unaltered = new ArrayList<>(keyspaces);
    List<Overlap> overlaps = new ArrayList<>();
    for (Transition transition : transitions) {
      Transition.Alteration alteration = transition.alteration();
      if (alteration != null) {
        List<KeyspaceMetadata> altered =
            unaltered.stream().filter(each -> each.name().equals(alteration.keyspace())).toList();
        unaltered.removeAll(altered);
        List<Transition> concerned =
            transitions.stream()
                .filter(each -> each.alteration() == null || each.number() == transition.number())
                .toList();
        overlaps.addAll(in(altered, nodes, concerned));
      }
    }
    overlaps.addAll(in(unaltered, nodes, ofNodes));
    return overlaps;
  }

  private static List<Overlap> in(
      List<KeyspaceMetadata> keyspaces,
      SortedMap<UUID, NodeInfo> nodes,
      List<Transition> transitions) {
    List<Overlap> overlaps = new ArrayList<>();
    if (transitions.size() < 2 || keyspaces.isEmpty()) {
      return overlaps;
    }
    Ownership[] owners = owners(nodes, transitions, keyspaces);
    List<Long> ends = List.copyOf(ends(owners));
    for (int one = 0; one < transitions.size(); one++) {
      for (int other = one + 1; other < transitions.size(); other++) {
        double share = 0;
        boolean isShared = false;
        for (int i = 0; i < ends.size(); i++) {
          long end = ends.get(i);
          long before = ends.get(i == 0 ? ends.size() - 1 : i - 1);
          for (KeyspaceMetadata keyspace : keyspaces) {
            if (concerns(owners, one, keyspace.name(), end)
                && concerns(owners, other, keyspace.name(), end)) {
              isShared = true;
              share += ends.size() == 1 ? 1 : ((end - before) >>> 1) / 0x1.0p63;
              break;
            }
          }
        }
        if (isShared) {
          overlaps.add(new Overlap(transitions.get(one), share));
        }
      }
    }
    return overlaps;
  }

  private static Ownership[] owners(
      SortedMap<UUID, NodeInfo> nodes,
      List<Transition> transitions,
      Collection<KeyspaceMetadata> keyspaces) {
    Ownership[] owners = new Ownership[1 << transitions.size()];
    for (int effective = 0; effective < owners.length; effective++) {
      SortedMap<UUID, NodeInfo> then = nodes;
      Collection<KeyspaceMetadata> replicated = keyspaces;
      for (int i = 0; i < transitions.size(); i++) {
        Transition.Alteration alteration = transitions.get(i).alteration();
        if ((effective >>> i & 1) == 1) {
          then = transitions.get(i).nodesAfter(then);
        } else if (alteration != null) {
          replicated = replicated.stream().map(alteration::undoneIn).toList();
        }
      }
      owners[effective] = new Ownership(then.values(), replicated);
    }
    return owners;
  }

  private static SortedSet<Long> ends(Ownership[] owners) {
    SortedSet<Long> ends = new TreeSet<>();
    for (Ownership each : owners) {
      for (int range = 0; range < each.ring().rangeCount(); range++) {
        ends.add(each.ring().token(range));
      }
    }
    return ends;
  }

  private static boolean concerns(Ownership[] owners, int change, String keyspace, long token) {
    for (int effective = 0; effective < owners.length; effective++) {
      if ((effective >>> change & 1) == 0
          && !Ownership.isSame(
              owners[effective].replicas(keyspace, token),
              owners[effective | 1 << change].replicas(keyspace, token))) {
        return true;
      }
    }
    return false;
  }
}
