package io.quorate.metadata.feed;

import io.quorate.metadata.schema.Persistent;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The tables that have a change feed. They follow from the other metadata: see {@code FeedHistory}.
 * Immutable.
 *
 * @param fence the last epoch at which an existing table got a feed. A write that was planned
 *     earlier could be acknowledged without its entries; see {@code ClusterMetadata.fence}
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
}
