package io.quorate.simulation.model;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.raft.SafetyChecker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Checks the steps of ownership changes. Each step must keep one of the replica sets of every
 * range, so that requests before and after it overlap in a replica. And when reads move to new
 * replicas, no quorum of the old ones may still accept writes for the old set alone.
 *
 * <p>Steps are recorded from any node that publishes them. Some nodes learn of them late.
 */
public final class OwnershipSteps {
  /** The number of epochs that are kept for comparison. */
  private static final int KEPT = 64;

  private final TreeMap<Long, ClusterMetadata> known = new TreeMap<>();

  /** By the ID of a table, the lowest epoch at which a node has known the table. */
  private final Map<UUID, Long> knownSince = new HashMap<>();

  /**
   * Records the metadata that a node has published.
   *
   * @param serving returns the metadata of the nodes that serve requests now
   * @throws SafetyChecker.Violation if a step breaks a rule
   */
  public void take(ClusterMetadata metadata, Supplier<Map<UUID, ClusterMetadata>> serving) {
    if (known.putIfAbsent(metadata.epoch(), metadata) != null) {
      return;
    }
    recordTables(metadata);
    ClusterMetadata before = known.get(metadata.epoch() - 1);
    ClusterMetadata after = known.get(metadata.epoch() + 1);
    if (before != null) {
      checkSets(before, metadata);
      if (before.ownershipEpoch() != metadata.ownershipEpoch()) {
        checkFence(before, metadata, serving.get());
      }
    }
    if (after != null) {
      checkSets(metadata, after);
    }
    if (known.size() > KEPT) {
      known.pollFirstEntry();
    }
  }

  private void recordTables(ClusterMetadata metadata) {
    for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
      for (TableMetadata table : keyspace.tables().values()) {
        knownSince.merge(table.id(), metadata.epoch(), Math::min);
      }
    }
  }

  /**
   * Checks that the old replicas that have missed a change are no quorum when its reads move. Only
   * a table that a node has known before the change can have a write for the old replicas alone.
   */
  private void checkFence(
      ClusterMetadata before, ClusterMetadata after, Map<UUID, ClusterMetadata> serving) {
    serving.values().forEach(this::recordTables);
    long begun = beginningOfChange(before, after);
    for (KeyspaceMetadata keyspace : after.keyspaces()) {
      String name = keyspace.name();
      boolean hasOlderTable =
          keyspace.tables().values().stream()
              .anyMatch(table -> Objects.requireNonNull(knownSince.get(table.id())) < begun);
      for (long token : keyspace.tables().isEmpty() ? Set.<Long>of() : tokens(before, after)) {
        Set<UUID> old = ids(before.replicas(name, token));
        Set<UUID> next = ids(after.replicas(name, token));
        boolean allWritesHadBoth = !hasOlderTable && sets(before, name, token).contains(next);
        if (old.isEmpty() || old.equals(next) || allWritesHadBoth) {
          continue;
        }
        List<UUID> unfenced =
            old.stream()
                .filter(serving::containsKey)
                .filter(hostId ->
                    after.transitions().stream().noneMatch(each -> each.dead().contains(hostId)))
                .filter(hostId ->
                    sets(Objects.requireNonNull(serving.get(hostId)), name, token)
                        .equals(Set.of(old)))
                .sorted()
                .toList();
        if (unfenced.size() > old.size() / 2) {
          throw new SafetyChecker.Violation(
              ("at epoch %d reads of token %d of keyspace %s move,"
                      + " but a quorum of its old replicas has missed the change: %s")
                  .formatted(after.epoch(), token, name, unfenced));
        }
      }
    }
  }

  /** Returns the first epoch of the newest change that a step moves on; else that after it. */
  private static long beginningOfChange(ClusterMetadata before, ClusterMetadata after) {
    return before.transitions().stream()
        .filter(change -> {
          Transition next = after.transition(change.number());
          return next != null && next.step() != change.step();
        })
        .mapToLong(Transition::number)
        .max()
        .orElse(after.epoch() + 1);
  }

  private static Set<Long> tokens(ClusterMetadata before, ClusterMetadata after) {
    Set<Long> tokens = new TreeSet<>();
    for (ClusterMetadata metadata : List.of(before, after)) {
      metadata.members().forEach(node -> tokens.addAll(node.tokens()));
      metadata.placement().nodesAfter().forEach(node -> tokens.addAll(node.tokens()));
    }
    return tokens;
  }

  /**
   * Checks that each range keeps one of its replica sets, so that quorums before and after overlap.
   */
  static void checkSets(ClusterMetadata before, ClusterMetadata after) {
    Set<Long> tokens = tokens(before, after);
    // One epoch can cancel a change and begin another. Both need the old replicas.
    boolean givesWay =
        after.transition(after.epoch()) != null
            && after.transitions().size() <= before.transitions().size();
    for (KeyspaceMetadata keyspace : after.keyspaces()) {
      KeyspaceMetadata known = before.keyspace(keyspace.name());
      if (known == null || known.tables().isEmpty()) {
        continue;
      }
      for (long token : tokens) {
        Set<Set<UUID>> old = sets(before, keyspace.name(), token);
        Set<Set<UUID>> updated = sets(after, keyspace.name(), token);
        boolean keepsOld =
            givesWay
                && before
                    .replicas(keyspace.name(), token)
                    .equals(after.replicas(keyspace.name(), token));
        if (!old.containsAll(updated) && !updated.containsAll(old) && !keepsOld) {
          throw new SafetyChecker.Violation(
              ("at epoch %d token %d of keyspace %s has different replica sets after one step:"
                      + " %s, then %s, during these changes: %s")
                  .formatted(
                      after.epoch(), token, keyspace.name(), old, updated, after.transitions()));
        }
      }
    }
  }

  private static Set<Set<UUID>> sets(ClusterMetadata metadata, String keyspace, long token) {
    Set<Set<UUID>> sets = new HashSet<>();
    sets.add(ids(metadata.replicas(keyspace, token)));
    List<NodeInfo> others = metadata.placement().otherReplicas(keyspace, token);
    if (!others.isEmpty()) {
      sets.add(ids(others));
    }
    return sets;
  }

  private static Set<UUID> ids(List<NodeInfo> nodes) {
    return nodes.stream().map(NodeInfo::hostId).collect(Collectors.toSet());
  }
}
