package io.quorate.metadata.old;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The lifetime limits of the releases before 0.4.0: no value of a table lived longer than its
 * limit. Nothing relies on them any more, but each raise of a limit has taken an epoch.
 *
 * <pre>
 *   raise := 1 u8 | 24 u8 | table id | seconds i64 | 0 u8
 * </pre>
 */
final class OldLifetimes {
  private static final int RAISE_CODE = 24;
  private static final int RAISE_BYTES = 27;
  private static final long MAX_SECONDS = 1L << 33;

  private OldLifetimes() {}

  static boolean isRaise(byte[] command) {
    return command.length == RAISE_BYTES && command[1] == RAISE_CODE;
  }

  static @Nullable ClusterMetadata raise(ClusterMetadata metadata, byte[] command) {
    ByteBuffer in = ByteBuffer.wrap(command).position(2);
    UUID table = new UUID(in.getLong(), in.getLong());
    long seconds = in.getLong();
    return Release.V0_4.isIn(metadata)
            || seconds <= metadata.lifetimeLimits().getOrDefault(table, Long.MAX_VALUE)
        ? null
        : metadata.next(
            draft -> draft.lifetimeLimits = raised(draft.lifetimeLimits, table, seconds));
  }

  /** Gives a new table its first limit, if it is for expiring data. */
  static ClusterMetadata created(ClusterMetadata next, TableMetadata table) {
    TableOptions options = table.options();
    boolean expires =
        options.defaultTimeToLiveSeconds() > 0
            || options
                .compaction()
                .getOrDefault("class", "")
                .endsWith("TimeWindowCompactionStrategy");
    return expires && !table.isCounter() && !Release.V0_4.isIn(next)
        ? fitted(next, Persistent.map(next.lifetimeLimits()).plus(table.id(), 0L), table)
        : next;
  }

  /** Lets the limit of a table fit its options. */
  static ClusterMetadata fitted(
      ClusterMetadata next, SortedMap<UUID, Long> limits, TableMetadata table) {
    TableOptions options = table.options();
    long seconds =
        "false".equalsIgnoreCase(options.compaction().get("only_purge_repaired_tombstones"))
            ? Long.MAX_VALUE
            : options.defaultTimeToLiveSeconds();
    return next.at(
        next.epoch(), draft -> draft.lifetimeLimits = raised(limits, table.id(), seconds));
  }

  private static SortedMap<UUID, Long> raised(
      SortedMap<UUID, Long> limits, UUID table, long seconds) {
    if (seconds <= limits.getOrDefault(table, Long.MAX_VALUE)) {
      return limits;
    }
    return seconds > MAX_SECONDS
        ? Persistent.map(limits).minus(table)
        : Persistent.map(limits).plus(table, seconds + seconds / 16 + 2);
  }
}
