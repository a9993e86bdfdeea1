package io.quorate.node.core;

import io.quorate.metadata.schema.TableMetadata;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * The materialized views that were dropped lately. {@code DROP TABLE} is refused while a table has
 * views, so their drop is a part of the mistake that an auto snapshot undoes. Epochs measure the
 * time, so a replay of the Raft log gives the same result. Owned by the first shard.
 */
final class DroppedViews {
  private static final int REMEMBERED_EPOCHS = 100;

  /** Earlier versions of tables, with the same columns and more views. */
  private final Map<UUID, Earlier> tables = new HashMap<>();

  private record Earlier(TableMetadata table, long epoch) {}

  /** Notes that a table has changed. */
  void changed(TableMetadata before, TableMetadata after, long epoch) {
    forgetOld(epoch);
    if (!after.columns().equals(before.columns())
        || !before.viewDefinitions().containsAll(after.viewDefinitions())) {
      tables.remove(before.id());
    } else if (after.views().size() < before.views().size()) {
      tables.put(before.id(), new Earlier(remove(before, epoch), epoch));
    }
  }

  /** Forgets a table. Returns it with the views that it has just lost. */
  TableMetadata remove(TableMetadata table, long epoch) {
    forgetOld(epoch);
    Earlier earlier = tables.remove(table.id());
    return earlier == null ? table : table.withViews(earlier.table().viewDefinitions());
  }

  private void forgetOld(long epoch) {
    tables.values().removeIf(earlier -> epoch - earlier.epoch() > REMEMBERED_EPOCHS);
  }
}
