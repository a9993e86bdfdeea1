package io.quorate.metadata;

import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.feed.ChangeFeeds.Feed;
import io.quorate.metadata.retired.Removal;
import io.quorate.metadata.retired.Removal.Kind;
import io.quorate.metadata.schema.TableMetadata;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Tells whether a table has a change feed, and since when its history is unbroken. */
public final class FeedHistory {
  private FeedHistory() {}

  /** Returns the reason why a table has no feed; null if it has one. */
  public static @Nullable String whyNone(ClusterMetadata metadata, TableMetadata table) {
    Restore restore = metadata.restore();
    if (!metadata.isNamed(table.id())) {
      return "it was truncated or dropped";
    } else if (!table.options().cdc()) {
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
    Feed feed = metadata.feeds().byTable().get(tableId);
    Removal removal = metadata.retirementOf(tableId);
    if (removal != null) {
      return removal.subject() + (removal.kind() == Kind.DROP ? " was dropped" : " was truncated");
    } else if (table == null) {
      return "its table was truncated or dropped";
    } else if (feed == null) {
      return table + " has no change feed now: " + whyNone(metadata, table);
    } else if (feed.since() > since) {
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
    Feed feed = metadata.feeds().byTable().get(tableId);
    return table == null || feed == null
        ? Long.MAX_VALUE
        : Math.max(feed.since(), metadata.truncatedAt(table));
  }
}
