package io.quorate.metadata.rules;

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
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows that may be lost with dead nodes. A write that was acknowledged at QUORUM is on a
 * quorum of the replicas of its range. If a quorum of them is dead, the write may exist on no other
 * node. The same applies to LOCAL_QUORUM and the replicas in one data centre.
 *
 * <p>A replica that has {@linkplain MissedRanges gained} the range counts as dead, because no node
 * fetches from it. It may have acknowledged writes before the change that it missed was complete.
 */
public final class DataLossCheck {
  private static final int NAMED_KEYSPACES = 5;

  private DataLossCheck() {}

  /**
   * Describes the rows that may be lost with dead nodes although they were acknowledged at QUORUM;
   * empty if there are none.
   */
  public static String ofDeadNodes(ClusterMetadata metadata, SortedSet<UUID> dead) {
    Ownership other = metadata.placement().other();
    String losses =
        of(metadata.placement().reading(), metadata.storedKeyspaces(), metadata.missed(), dead, 1);
    return losses.isEmpty() && other != null
        ? of(other, metadata.storedKeyspaces(), metadata.missed(), dead, 1)
        : losses;
  }

  /**
   * Describes the affected ranges; empty if there are none.
   *
   * @param fewestReplicas ranges with fewer replicas than this are not checked
   */
  static String of(
      Ownership owners,
      Collection<KeyspaceMetadata> keyspaces,
      MissedRanges missed,
      Set<UUID> dead,
      int fewestReplicas) {
    Losses losses = find(owners, keyspaces, missed, dead, fewestReplicas);
    return losses.ranges().isEmpty()
        ? ""
        : "rows that were acknowledged at QUORUM may be lost, because too many of their replicas"
            + " are dead ("
            + losses.ranges()
            + "); "
            + (losses.behind() == null ? "" : MissedRanges.catchUpFirst(losses.behind()) + "; or ")
            + "wait for one of them to come back, or accept the loss (nodetool removenode"
            + " --accept-data-loss)";
  }

  /**
   * Returns the refusal of a change after which no node would own the rows of a keyspace; otherwise
   * null. Their next owner would find no source, and the cleanup would delete the only copies.
   */
  public static @Nullable String ofLastReplica(ClusterMetadata metadata, MetadataChange change) {
    if (change instanceof MetadataChange.AlterKeyspace alter) {
      KeyspaceMetadata keyspace = metadata.storedKeyspace(alter.name());
      if (keyspace != null && isOrphaned(metadata, keyspace, alter.replication(), List.of())) {
        return ("Keyspace %s would have no replica, so its rows would be lost. Keep at least one"
                + " replica, or first drop its tables and clear their auto snapshots")
            .formatted(alter.name());
      }
    } else if (change instanceof MetadataChange.BeginTransition begin
        && begin.kind() == Transition.Kind.LEAVE
        && begin.forced()) {
      for (KeyspaceMetadata keyspace : metadata.storedKeyspaces()) {
        if (isOrphaned(metadata, keyspace, keyspace.replication(), begin.nodes())) {
          return ("no node would be left for the rows of keyspace %s; give it replicas on other"
                  + " nodes first, or drop it")
              .formatted(keyspace.name());
        }
      }
    }
    return null;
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

  /** Describes the ranges in which some nodes alone are a quorum; empty if there are none. */
  static String ranges(ClusterMetadata metadata, Set<UUID> hosts, List<KeyspaceMetadata> within) {
    return hosts.isEmpty()
        ? ""
        : find(metadata.placement().reading(), within, metadata.missed(), hosts, 1).ranges();
  }

  /**
   * Returns a data centre in which some absent nodes may have all copies of a logged batch, or
   * null. The coordinator logs a batch on itself and, if there is one, on another node of its data
   * centre. A node that is about to leave counts as absent beside them.
   */
  public static @Nullable String ofBatches(ClusterMetadata metadata, Set<UUID> absent) {
    return absent.isEmpty()
        ? null
        : ofBatches(metadata, absent, metadata.placement().readingNodes());
  }

  /**
   * @param logged the nodes whose batch logs are at hand, unless they are absent
   */
  public static @Nullable String ofBatches(
      ClusterMetadata metadata, Set<UUID> absent, Set<UUID> logged) {
    Set<UUID> present = new HashSet<>(logged);
    present.removeAll(absent);
    for (NodeInfo node : metadata.nodes()) {
      if (absent.contains(node.hostId())) {
        List<UUID> others =
            metadata.nodes().stream()
                .filter(
                    other -> other.datacenter().equals(node.datacenter()) && !other.equals(node))
                .map(NodeInfo::hostId)
                .toList();
        if (!present.containsAll(others) || others.stream().noneMatch(metadata::isStaying)) {
          return node.datacenter();
        }
      }
    }
    return null;
  }

  /**
   * @param behind a live replica that lacks one of the ranges
   */
  private record Losses(String ranges, @Nullable NodeInfo behind) {}

  private static Losses find(
      Ownership owners,
      Collection<KeyspaceMetadata> keyspaces,
      MissedRanges missed,
      Set<UUID> dead,
      int fewestReplicas) {
    TokenRing ring = owners.ring();
    List<String> losses = new ArrayList<>();
    NodeInfo behind = null;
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
          for (NodeInfo replica : replicas) {
            behind = lacking.contains(replica.hostId()) ? replica : behind;
          }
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
    return new Losses(String.join("; ", losses), behind);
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
