package io.quorate.node.core;

import io.quorate.environment.Clock;
import io.quorate.metadata.schema.TableMetadata;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The materialized views that were dropped within the last hour. {@code DROP TABLE} is refused
 * while a table has views, so their drop is a part of the mistake that an auto snapshot undoes.
 * Owned by the first shard.
 */
final class DroppedViews {
  private static final long MEMORY_NANOS = TimeUnit.HOURS.toNanos(1);

  private final Clock clock;

  /** Earlier versions of tables, with the same columns and more views. */
  private final Map<UUID, Earlier> tables = new HashMap<>();

  private record Earlier(TableMetadata table, long nanos) {}

  DroppedViews(Clock clock) {
    this.clock = clock;
  }

  /** Notes that a table has changed. */
  void changed(TableMetadata before, TableMetadata after) {
    TableMetadata earlier = remove(before);
    if (after.views().size() < earlier.views().size()
        && earlier.viewDefinitions().containsAll(after.viewDefinitions())
        && after.columns().equals(before.columns())) {
      tables.put(before.id(), new Earlier(earlier, clock.nanos()));
    }
  }

  /** Forgets a table. Returns it with the views that it has just lost. */
  TableMetadata remove(TableMetadata table) {
    long now = clock.nanos();
    tables.values().removeIf(earlier -> now - earlier.nanos() > MEMORY_NANOS);
    Earlier earlier = tables.remove(table.id());
    return earlier == null ? table : table.withViews(earlier.table().viewDefinitions());
  }
}
