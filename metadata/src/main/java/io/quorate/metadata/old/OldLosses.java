package io.quorate.metadata.old;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.MissedRanges;
import io.quorate.metadata.ring.MissingReplicas;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Ownership;
import io.quorate.metadata.ring.TokenRing;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/** The old rules for the rows that may be lost with some nodes. */
final class OldLosses {
  private static final int NAMED_KEYSPACES = 5;

  private OldLosses() {}

  static boolean losesLastReplica(ClusterMetadata metadata, MetadataChange change) {
    if (change instanceof MetadataChange.AlterKeyspace alter) {
      KeyspaceMetadata keyspace = metadata.keyspace(alter.name());
      return keyspace != null && isOrphaned(metadata, keyspace, alter.replication(), List.of());
    }
    return change instanceof MetadataChange.BeginTransition begin
        && begin.kind() == Transition.Kind.LEAVE
        && begin.forced()
        && metadata.keyspaces().stream()
            .anyMatch(each -> isOrphaned(metadata, each, each.replication(), begin.nodes()));
  }

  private static boolean isOrphaned(
      ClusterMetadata metadata,
      KeyspaceMetadata keyspace,
      Replication after,
      List<NodeInfo> leaving) {
    List<NodeInfo> staying = new ArrayList<>(metadata.nodes());
    metadata
        .transitions()
        .forEach(each -> staying.removeIf(node -> each.leaving().contains(node.hostId())));
    leaving.forEach(each -> staying.removeIf(node -> node.hostId().equals(each.hostId())));
    return !keyspace.tables().isEmpty()
        && !metadata.replicas(keyspace.name(), 0).isEmpty()
        && MissingReplicas.of(after, staying).total() == after.totalFactor();
  }

  static String ranges(ClusterMetadata metadata, Set<UUID> hosts, List<KeyspaceMetadata> within) {
    return ranges(metadata.placement().reading(), within, metadata.missed(), hosts, 1);
  }

  /** Describes the ranges in which some nodes are a quorum. A failed backup keeps this text. */
  static String ranges(
      Ownership owners,
      Collection<KeyspaceMetadata> keyspaces,
      MissedRanges missed,
      Set<UUID> dead,
      int fewestReplicas) {
    if (dead.isEmpty()) {
      return "";
    }
    TokenRing ring = owners.ring();
    List<String> losses = new ArrayList<>();
    for (KeyspaceMetadata keyspace : keyspaces) {
      int ranges = 0;
      double share = 0;
      String example = "";
      for (int range = 0; range < ring.rangeCount() && !keyspace.tables().isEmpty(); range++) {
        List<NodeInfo> replicas = owners.replicas(keyspace.name(), ring.token(range));
        long first = ring.token((range + ring.rangeCount() - 1) % ring.rangeCount());
        Set<UUID> lacking = missed.gainingIn(keyspace.name(), first, ring.token(range));
        lacking.removeAll(dead);
        boolean hasDead = replicas.stream().map(NodeInfo::hostId).anyMatch(dead::contains);
        if (hasDead
            && isLost(replicas, id -> dead.contains(id) || lacking.contains(id), fewestReplicas)) {
          if (ranges == 0) {
            example = "]" + first + ", " + ring.token(range) + "]";
          }
          ranges++;
          share += ring.share(range);
        }
      }
      if (ranges > 0) {
        losses.add(
            String.format(
                Locale.ROOT,
                "keyspace %s: %d of %d ranges, %.1f %% of the ring, the first %s",
                keyspace.name(),
                ranges,
                ring.rangeCount(),
                100 * share,
                example));
      }
    }
    int more = losses.size() - NAMED_KEYSPACES;
    if (more > 0) {
      losses.subList(NAMED_KEYSPACES, losses.size()).clear();
      losses.add("and " + more + " more keyspaces");
    }
    return String.join("; ", losses);
  }

  private static boolean isLost(
      List<NodeInfo> replicas, Predicate<UUID> isGone, int fewestReplicas) {
    SortedMap<String, int[]> byDatacenter = new TreeMap<>();
    int gone = 0;
    for (NodeInfo replica : replicas) {
      int[] count = byDatacenter.computeIfAbsent(replica.datacenter(), name -> new int[2]);
      count[0]++;
      if (isGone.test(replica.hostId())) {
        count[1]++;
        gone++;
      }
    }
    return isQuorum(gone, replicas.size(), fewestReplicas)
        || byDatacenter.values().stream()
            .anyMatch(count -> isQuorum(count[1], count[0], fewestReplicas));
  }

  private static boolean isQuorum(int some, int all, int fewest) {
    return all >= fewest && some >= all / 2 + 1;
  }
}
