package io.quorate.metadata.rules;

import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Ownership;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides which changes of ownership may run concurrently: those of which no two concern the same
 * range.
 *
 * <p>A change <em>concerns</em> a range of a keyspace if the range has different replicas, or the
 * same in a different order, with the change than without it, for any combination of the other
 * changes. All combinations are checked, because the effects of two changes are more than their
 * sum: with racks and data centres, the replicas of a range depend on nodes elsewhere in the ring.
 *
 * <p>If at most one change {@code T} concerns a range, its replicas are the <em>old</em> ones (as
 * without any change) until {@code T} takes effect, and the <em>new</em> ones (as with {@code T}
 * alone) afterwards, whatever happens to the other changes: these can be applied or reverted one by
 * one in any order, and no step moves this range. Therefore
 *
 * <ul>
 *   <li>each range has one pair of replica sets, and goes through the steps of {@link Transition}
 *       as if {@code T} were the only change. Reads at ONE use the ring with all changes at {@code
 *       READ_NEW}; the other set comes from the ring with all changes at {@code WRITE_BOTH}
 *       (exactly one of the two rings includes {@code T}, and the other changes make no
 *       difference);
 *   <li>changes can complete or be cancelled in any order. This leaves fewer combinations, all of
 *       which were checked before, so no new overlap can arise;
 *   <li>the nodes that give or receive rows of a range of {@code T} are not removed by another
 *       change: such a node is an old or new replica, so the other change would concern the range,
 *       too. Nor does the pairing of givers and receivers change if a node restarts meanwhile;
 *   <li>dead nodes that may take acknowledged rows with them ({@link DataLossCheck}) are not
 *       replicas of a range of another change, so checking the old replicas is enough.
 * </ul>
 *
 * <p>The same range in two data centres counts as one range. Example with three replicas in each
 * data centre, one of which is replaced in each at the same time: a write with a quorum of {@code
 * {1,2,3,5,6,7}} and of {@code {4,2,3,8,6,7}} may be on 1, 3, 6, 7 and 8, but not on 2. Of {@code
 * {4,2,3,5,6,7}}, the replicas if one change completes and the other is cancelled, these are fewer
 * than four. Two sets would not be enough; it would take four. Changes in two data centres are
 * therefore independent only if no keyspace has replicas in both.
 *
 * <p>In addition, a node can have only one change at a time. A {@link Transition.Kind#CATCH_UP}
 * runs alone, because other changes alter the ranges that its node has missed.
 *
 * <p>A change of replication concerns the ranges of one keyspace. Changes of different keyspaces
 * are independent, so any number of them can run.
 */
final class Overlaps {
  /** Maximum number of concurrent changes of nodes; 2^4 rings are computed for them. */
  static final int MAX_CONCURRENT = 4;

  private Overlaps() {}

  /**
   * Two changes that concern the same ranges.
   *
   * @param share affected share of the ring's tokens
   * @param keyspace the first affected keyspace
   * @param range description of its first affected range
   */
  record Overlap(Transition one, Transition other, double share, String keyspace, String range) {}

  /**
   * A change that a new one has to wait for.
   *
   * @param why the reason, as the second half of a sentence
   */
  record Blocker(Transition transition, String why) {
    String describe() {
      return transition.name() + ": " + why;
    }
  }

  /** Returns the change that a new one has to wait for; null if it can start. */
  static @Nullable Blocker blocker(
      Transition begun,
      SortedMap<UUID, NodeInfo> nodes,
      List<Transition> underWay,
      Collection<KeyspaceMetadata> keyspaces) {
    for (Transition other : underWay) {
      if (!Collections.disjoint(begun.subjects(), other.subjects())) {
        return new Blocker(other, "it concerns the same node");
      }
      if (begun.kind() == Transition.Kind.CATCH_UP || other.kind() == Transition.Kind.CATCH_UP) {
        return new Blocker(other, "no other change runs while a node catches up");
      }
    }
    if (begun.alteration() == null && ofNodes(underWay).size() >= MAX_CONCURRENT) {
      return new Blocker(
          ofNodes(underWay).getFirst(),
          "no more than " + MAX_CONCURRENT + " changes can run at once");
    }
    List<Transition> all = new ArrayList<>(underWay);
    all.add(begun);
    return of(nodes, all, keyspaces).stream()
        .max(Comparator.comparingDouble(Overlap::share))
        .map(widest ->
            new Blocker(
                widest.one,
                String.format(
                    Locale.ROOT,
                    "they share %.1f %% of the ring, the first range %s of keyspace %s",
                    100 * widest.share,
                    widest.range,
                    widest.keyspace)))
        .orElse(null);
  }

  private static List<Transition> ofNodes(List<Transition> transitions) {
    return transitions.stream().filter(transition -> transition.alteration() == null).toList();
  }

  /** Returns all pairs of changes that overlap, the older one first. */
  static List<Overlap> of(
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
        String where = "";
        String range = "";
        for (int i = 0; i < ends.size(); i++) {
          long end = ends.get(i);
          long before = ends.get(i == 0 ? ends.size() - 1 : i - 1);
          for (KeyspaceMetadata keyspace : keyspaces) {
            if (concerns(owners, one, keyspace.name(), end)
                && concerns(owners, other, keyspace.name(), end)) {
              if (where.isEmpty()) {
                where = keyspace.name();
                range = "]" + before + ", " + end + "]";
              }
              share += ends.size() == 1 ? 1 : ((end - before) >>> 1) / 0x1.0p63;
              break;
            }
          }
        }
        if (!where.isEmpty()) {
          overlaps.add(
              new Overlap(transitions.get(one), transitions.get(other), share, where, range));
        }
      }
    }
    return overlaps;
  }

  /**
   * Returns the ownership for each combination of changes. Bit i of the index tells whether change
   * i has taken effect.
   */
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

  /**
   * Returns the ends of all ranges in all rings. Between two of them, replicas are constant in each
   * ring.
   */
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
