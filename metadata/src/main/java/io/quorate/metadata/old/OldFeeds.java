package io.quorate.metadata.old;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.feed.ChangeFeeds;
import io.quorate.metadata.feed.ChangeFeeds.Feed;
import io.quorate.metadata.feed.PastRings;
import io.quorate.metadata.feed.PastRings.Change;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The old rules for the change feeds. */
final class OldFeeds {
  private static final int MAX_CHANGES = 16;
  private static final int MAX_NODES = 64;

  private OldFeeds() {}

  @SuppressWarnings("ReferenceEquality") // an unchanged part keeps its identity
  static ClusterMetadata follow(ClusterMetadata before, ClusterMetadata next) {
    if (next.schemaEpoch() == before.schemaEpoch()
        && (next.version() == before.version() || Release.V0_4.isIn(before))
        && next.removed().size() == before.removed().size()
        && (next.ownershipEpoch() == before.ownershipEpoch()
            || before.feeds().isEmpty()
            || !Release.V0_3.isIn(before))
        && next.restore() == before.restore()) {
      return next;
    }
    ChangeFeeds after = feeds(before, next);
    return after.equals(next.feeds()) ? next : next.at(next.epoch(), draft -> draft.feeds = after);
  }

  private static ChangeFeeds feeds(ClusterMetadata before, ClusterMetadata next) {
    TreePMap<UUID, Feed> feeds = Persistent.map(before.feeds().byTable());
    long fence = before.feeds().fence();
    for (UUID id : before.feeds().byTable().keySet()) {
      TableMetadata table = next.table(id);
      if (table == null || !hasFeed(next, table)) {
        feeds = feeds.minus(id);
      }
    }
    for (KeyspaceMetadata keyspace : next.keyspaces()) {
      KeyspaceMetadata earlier = before.keyspace(keyspace.name());
      for (TableMetadata table : keyspace.tables().values()) {
        Feed feed = feeds.get(table.id());
        if (feed != null && earlier != null) {
          Feed after = after(feed, earlier.replication(), keyspace.replication(), next.epoch());
          feeds = after.equals(feed) ? feeds : feeds.plus(table.id(), after);
        } else if (hasFeed(next, table)) {
          feeds = feeds.plus(table.id(), new Feed(next.epoch(), new TreeMap<>()));
          fence = earlier == null || earlier.table(table.name()) == null ? fence : next.epoch();
        }
      }
    }
    SortedMap<String, Integer> removed = new TreeMap<>(before.feeds().removed());
    for (NodeInfo node : feeds.isEmpty() ? List.<NodeInfo>of() : before.nodes()) {
      if (next.isRemoved(node.hostId())) {
        removed.merge(node.datacenter(), 1, Integer::sum);
      }
    }
    PastRings rings = rings(before, next, feeds.keySet());
    return new ChangeFeeds(feeds, fence, removed, rings);
  }

  private static boolean hasFeed(ClusterMetadata metadata, TableMetadata table) {
    Restore restore = metadata.restore();
    return table.options().cdc()
        && Release.V0_2.isIn(metadata)
        && Objects.requireNonNull(metadata.keyspace(table.keyspace())).durableWrites()
        && (restore == null || !restore.changesRowsOf(table));
  }

  private static Feed after(Feed feed, Replication before, Replication now, long epoch) {
    if (before.equals(now)) {
      return feed;
    }
    SortedMap<String, Long> changed = new TreeMap<>(feed.replicatedSince());
    if (before instanceof Replication.NetworkTopology one
        && now instanceof Replication.NetworkTopology other) {
      Stream.concat(one.factors().keySet().stream(), other.factors().keySet().stream())
          .filter(name -> !Objects.equals(one.factors().get(name), other.factors().get(name)))
          .forEach(name -> changed.put(name, epoch));
    } else {
      changed.put(ChangeFeeds.EVERYWHERE, epoch);
    }
    return new Feed(feed.since(), changed);
  }

  private static PastRings rings(ClusterMetadata before, ClusterMetadata next, Set<UUID> tables) {
    PastRings past = before.feeds().rings();
    if (tables.isEmpty()
        || !Release.V0_3.isIn(next)
        || tables.stream()
            .anyMatch(id -> next.isMoving(Objects.requireNonNull(next.table(id)).keyspace()))) {
      return PastRings.NONE;
    } else if (past.equals(PastRings.NONE)) {
      return new PastRings(next.ownershipEpoch(), List.of());
    }
    SortedSet<UUID> added = new TreeSet<>();
    placedOnlyIn(next, before).forEach(node -> added.add(node.hostId()));
    Change change = new Change(next.ownershipEpoch(), placedOnlyIn(before, next), added);
    if (change.nodeCount() == 0) {
      return past;
    }
    List<Change> kept = new ArrayList<>(past.changes());
    kept.addFirst(change);
    long known = past.since();
    while (kept.size() > MAX_CHANGES
        || kept.stream().mapToInt(Change::nodeCount).sum() > MAX_NODES) {
      known = kept.removeLast().epoch();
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
}
