package io.quorate.metadata;

import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The tables that have a change feed. They follow from the other metadata: see {@link #whyNone}.
 * Immutable.
 *
 * @param fence the last epoch at which an existing table got a feed. A write that was planned
 *     earlier could be acknowledged without its entries; see {@link ClusterMetadata#fence}
 * @param removed the number of nodes that have left with their entries, by data centre
 */
public record ChangeFeeds(
    SortedMap<UUID, Feed> byTable,
    long fence,
    SortedMap<String, Integer> removed,
    PastRings rings) {
  public static final ChangeFeeds NONE =
      new ChangeFeeds(new TreeMap<>(), 0, new TreeMap<>(), PastRings.NONE);

  /** Stands for all data centres, if a keyspace does not tell them apart. */
  public static final String EVERYWHERE = "";

  /**
   * The feed of one table.
   *
   * @param since the epoch at which it was switched on
   * @param replicatedSince the epoch of the last later change of the replication, by data centre
   */
  public record Feed(long since, SortedMap<String, Long> replicatedSince) {
    public Feed {
      replicatedSince = Collections.unmodifiableSortedMap(new TreeMap<>(replicatedSince));
    }

    /** Returns the epoch of the last change of the replication in a data centre; 0 for none. */
    public long replicatedSince(String datacenter) {
      return Math.max(
          replicatedSince.getOrDefault(datacenter, 0L),
          replicatedSince.getOrDefault(EVERYWHERE, 0L));
    }

    private Feed after(Replication before, Replication now, long epoch) {
      if (before.equals(now)) {
        return this;
      }
      SortedMap<String, Long> changed = new TreeMap<>(replicatedSince);
      if (before instanceof Replication.NetworkTopology one
          && now instanceof Replication.NetworkTopology other) {
        Stream.concat(one.factors().keySet().stream(), other.factors().keySet().stream())
            .filter(name -> !Objects.equals(one.factors().get(name), other.factors().get(name)))
            .forEach(name -> changed.put(name, epoch));
      } else {
        changed.put(EVERYWHERE, epoch);
      }
      return new Feed(since, changed);
    }
  }

  public ChangeFeeds {
    byTable = Persistent.map(byTable);
    removed = Persistent.map(removed);
  }

  /** Returns the number of nodes that have left a data centre while some table had a feed. */
  public int removedIn(String datacenter) {
    return datacenter.equals(EVERYWHERE)
        ? removed.values().stream().mapToInt(Integer::intValue).sum()
        : removed.getOrDefault(datacenter, 0);
  }

  public boolean isEmpty() {
    return byTable.isEmpty();
  }

  public boolean has(UUID table) {
    return byTable.containsKey(table);
  }

  /** Returns the reason why a table has no feed; null if it has one. */
  public static @Nullable String whyNone(ClusterMetadata metadata, TableMetadata table) {
    Restore restore = metadata.restore();
    if (!table.options().cdc()) {
      return "enable it with ALTER TABLE … WITH cdc = true";
    } else if (!Objects.requireNonNull(metadata.keyspace(table.keyspace())).durableWrites()) {
      return "its keyspace has durable_writes = false";
    }
    // Imported files leave no entries.
    return restore != null && restore.changesRowsOf(table) ? "it is being restored" : null;
  }

  /**
   * Returns the event after which a cursor may miss changes; null if there was none.
   *
   * @param since the epoch of the cursor's first page
   */
  public static @Nullable String interruption(
      ClusterMetadata metadata, UUID tableId, String datacenter, long since) {
    TableMetadata table = metadata.table(tableId);
    Feed feed = metadata.feeds().byTable.get(tableId);
    if (table == null) {
      return "its table was dropped";
    } else if (feed == null) {
      return table + " has no change feed now: " + whyNone(metadata, table);
    } else if (feed.since > since) {
      return table + " was restored, or its cdc was off for some time";
    } else if (metadata.truncatedAt(table) > since) {
      return table + " was truncated";
    }
    return feed.replicatedSince(datacenter) > since
        ? "the replication of keyspace " + table.keyspace() + " has changed"
        : null;
  }

  /** Returns the epoch since which a table has had its feed, and was not truncated. */
  public static long historyEpoch(ClusterMetadata metadata, UUID tableId) {
    TableMetadata table = metadata.table(tableId);
    Feed feed = metadata.feeds().byTable.get(tableId);
    return table == null || feed == null
        ? Long.MAX_VALUE
        : Math.max(feed.since, metadata.truncatedAt(table));
  }

  /** Returns the feeds after a change of the metadata. */
  static ChangeFeeds follow(ClusterMetadata before, ClusterMetadata next) {
    TreePMap<UUID, Feed> feeds = Persistent.map(before.feeds().byTable);
    long fence = before.feeds().fence;
    for (UUID id : before.feeds().byTable.keySet()) {
      TableMetadata table = next.table(id);
      if (table == null || whyNone(next, table) != null) {
        feeds = feeds.minus(id);
      }
    }
    for (KeyspaceMetadata keyspace : next.keyspaces()) {
      KeyspaceMetadata earlier = before.keyspace(keyspace.name());
      for (TableMetadata table : keyspace.tables().values()) {
        Feed feed = feeds.get(table.id());
        if (feed != null && earlier != null) {
          Feed after = feed.after(earlier.replication(), keyspace.replication(), next.epoch());
          feeds = after.equals(feed) ? feeds : feeds.plus(table.id(), after);
        } else if (whyNone(next, table) == null) {
          feeds = feeds.plus(table.id(), new Feed(next.epoch(), new TreeMap<>()));
          fence = earlier == null || earlier.table(table.name()) == null ? fence : next.epoch();
        }
      }
    }
    SortedMap<String, Integer> removed = new TreeMap<>(before.feeds().removed);
    for (NodeInfo node : feeds.isEmpty() ? List.<NodeInfo>of() : before.nodes()) {
      if (next.isRemoved(node.hostId())) {
        removed.merge(node.datacenter(), 1, Integer::sum);
      }
    }
    PastRings rings = before.feeds().rings.follow(before, next, feeds.keySet());
    return new ChangeFeeds(feeds, fence, removed, rings);
  }
}
