package io.quorate.simulation;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.KeyspaceMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.Transition;
import io.quorate.raft.SafetyChecker;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks the steps of ownership changes. Nodes may be one step of a change apart, but never two.
 * The step between makes sure that requests with the old owners and requests with the new owners
 * overlap in a replica. Therefore each step must keep one of the replica sets of every range, and
 * each step implies an epoch that all nodes must have reached before.
 *
 * <p>Steps are recorded from any node that publishes them. Some nodes learn of them late.
 */
final class OwnershipSteps {
  /** The number of epochs that are kept for comparison. */
  private static final int KEPT = 64;

  private final TreeMap<Long, ClusterMetadata> known = new TreeMap<>();

  /** For each change, the ownership epoch at which it moved reads, or the one before. */
  private final Map<Long, Long> readsMovedAt = new TreeMap<>();

  /** For each change, the dead nodes that an operator has skipped so that it could end. */
  private final Map<Long, Set<UUID>> skipped = new TreeMap<>();

  private long writesBothFloor;
  private long floor;

  /** The ownership epoch that all awaited nodes must have reached. */
  long floor() {
    return floor;
  }

  /**
   * The ownership epoch that a node must have reached. A node that was skipped need not know that a
   * change has moved reads and ended. It still uses both the old and the new owners, which is safe.
   */
  long floorOf(UUID hostId) {
    return Math.max(
        writesBothFloor,
        floorOfEnded(change -> !skipped.getOrDefault(change, Set.of()).contains(hostId)));
  }

  /** Records that a change does not wait for a dead node any more. */
  void skip(long change, UUID hostId) {
    skipped.computeIfAbsent(change, added -> new TreeSet<>()).add(hostId);
  }

  /**
   * Records the metadata that a node has published.
   *
   * @throws SafetyChecker.Violation when a step replaces all replicas of a range
   */
  void take(ClusterMetadata metadata) {
    if (known.putIfAbsent(metadata.epoch(), metadata) != null) {
      return;
    }
    ClusterMetadata before = value(known.lowerEntry(metadata.epoch()));
    ClusterMetadata after = value(known.higherEntry(metadata.epoch()));
    boolean isNext = before.epoch() + 1 == metadata.epoch();
    if (isNext) {
      checkSets(before, metadata);
    }
    if (after.epoch() == metadata.epoch() + 1) {
      checkSets(metadata, after);
    }
    for (Transition transition : metadata.transitions()) {
      if (hasMovedReads(metadata, transition.number())) {
        writesBothFloor = Math.max(writesBothFloor, transition.number());
        if (!hasMovedReads(before, transition.number())) {
          readsMovedAt.merge(
              transition.number(),
              isNext ? metadata.ownershipEpoch() : before.ownershipEpoch() + 1,
              Math::max);
        }
      }
    }
    for (Transition transition : before.transitions()) {
      Transition.Alteration alteration = transition.alteration();
      if (alteration != null && metadata.keyspace(alteration.keyspace()) == null) {
        readsMovedAt.remove(
            transition.number()); // it ended with its keyspace, and waited for nobody
      }
    }
    floor = Math.max(writesBothFloor, floorOfEnded(change -> true));
    if (known.size() > KEPT) {
      known.pollFirstEntry();
    }
  }

  private static ClusterMetadata value(Map.@Nullable Entry<Long, ClusterMetadata> entry) {
    return entry == null ? ClusterMetadata.EMPTY : entry.getValue();
  }

  private static boolean hasMovedReads(ClusterMetadata metadata, long change) {
    Transition transition = metadata.transition(change);
    return transition != null && transition.step() == Transition.Step.READ_NEW;
  }

  /**
   * The latest epoch at which an ended change moved reads. A change ends when all nodes know it.
   */
  private long floorOfEnded(LongPredicate counts) {
    ClusterMetadata newest = value(known.lastEntry());
    long highest = 0;
    for (Map.Entry<Long, Long> moved : readsMovedAt.entrySet()) {
      if (newest.transition(moved.getKey()) == null && counts.test(moved.getKey())) {
        highest = Math.max(highest, moved.getValue());
      }
    }
    return highest;
  }

  /**
   * Checks that each range keeps one of its replica sets, so that quorums before and after overlap.
   */
  static void checkSets(ClusterMetadata before, ClusterMetadata after) {
    Set<Long> tokens = new TreeSet<>();
    for (ClusterMetadata metadata : List.of(before, after)) {
      metadata.members().forEach(node -> tokens.addAll(node.tokens()));
      metadata.nodesAfter().forEach(node -> tokens.addAll(node.tokens()));
    }
    for (KeyspaceMetadata keyspace : after.keyspaces()) {
      KeyspaceMetadata known = before.keyspace(keyspace.name());
      if (known == null || known.tables().isEmpty()) {
        continue;
      }
      for (long token : tokens) {
        Set<Set<UUID>> old = sets(before, keyspace.name(), token);
        Set<Set<UUID>> updated = sets(after, keyspace.name(), token);
        if (!old.containsAll(updated) && !updated.containsAll(old)) {
          throw new SafetyChecker.Violation(
              "at epoch "
                  + after.epoch()
                  + " token "
                  + token
                  + " of keyspace "
                  + keyspace.name()
                  + " has different replica sets after one step: "
                  + old
                  + ", then "
                  + updated
                  + ", during these changes: "
                  + after.transitions());
        }
      }
    }
  }

  private static Set<Set<UUID>> sets(ClusterMetadata metadata, String keyspace, long token) {
    Set<Set<UUID>> sets = new HashSet<>();
    sets.add(ids(metadata.replicas(keyspace, token)));
    List<NodeInfo> others = metadata.otherReplicas(keyspace, token);
    if (!others.isEmpty()) {
      sets.add(ids(others));
    }
    return sets;
  }

  private static Set<UUID> ids(List<NodeInfo> nodes) {
    return nodes.stream().map(NodeInfo::hostId).collect(Collectors.toSet());
  }
}
