package io.quorate.metadata.schema;

import io.quorate.environment.PersistentMap;
import io.quorate.sstable.compaction.CompactionSettings;
import io.quorate.sstable.row.Lifetime;

/**
 * The rules of release 0.3.0 for the <i>lifetime limit</i> of a table: no node has a value of the
 * table with a longer {@link Lifetime}. Nodes of that release drop expired values by this limit
 * while a replica is down.
 *
 * <p>This release never relies on a limit. It needs the rules to replay old metadata logs. And
 * until the upgrade is finalized, an old node may run. So a coordinator still raises the limit
 * before it sends a longer-lived value. With {@code Feature.UNLIMITED_LIFETIMES}, no table has a
 * limit.
 */
public final class LifetimeLimits {
  /** A limit has room for timestamps that are this share of the lifetime in the past. */
  private static final int RESERVE_SHARE = 16;

  /** The reserve for the rounding of times to seconds. */
  private static final long RESERVE_SECONDS = 2;

  /** A longer lifetime is as good as none: about 270 years. */
  private static final long MAX_SECONDS = 1L << 33;

  private LifetimeLimits() {}

  /** Returns a keyspace with the first limit of a new table, if the table is for expiring data. */
  public static KeyspaceMetadata created(KeyspaceMetadata keyspace, TableMetadata table) {
    TableOptions options = table.options();
    boolean expires =
        options.defaultTimeToLiveSeconds() > 0
            || CompactionSettings.hasTimeWindows(options.compaction());
    return expires && !table.isCounter() ? altered(with(keyspace, table, 0), table) : keyspace;
  }

  /** Returns a keyspace in which the limit of a table fits its options. */
  public static KeyspaceMetadata altered(KeyspaceMetadata keyspace, TableMetadata table) {
    // A table that purges tombstones by their age never waits for a replica.
    return raised(
        keyspace,
        table,
        CompactionSettings.purgesByAge(table.options().compaction())
            ? Lifetime.UNLIMITED
            : table.options().defaultTimeToLiveSeconds());
  }

  /** Returns a keyspace in which the limit of a table has room for a lifetime. */
  public static KeyspaceMetadata raised(
      KeyspaceMetadata keyspace, TableMetadata table, long seconds) {
    Long limit = keyspace.lifetimeLimits().get(table.id());
    if (limit == null || seconds <= limit) {
      return keyspace;
    }
    return seconds > MAX_SECONDS
        ? keyspace.withLifetimeLimits(
            PersistentMap.copyOf(keyspace.lifetimeLimits()).without(table.id()))
        : with(keyspace, table, seconds + seconds / RESERVE_SHARE + RESERVE_SECONDS);
  }

  private static KeyspaceMetadata with(KeyspaceMetadata keyspace, TableMetadata table, long limit) {
    return keyspace.withLifetimeLimits(
        PersistentMap.copyOf(keyspace.lifetimeLimits()).with(table.id(), limit));
  }
}
