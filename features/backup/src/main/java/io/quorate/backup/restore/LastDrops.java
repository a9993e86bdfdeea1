package io.quorate.backup.restore;

import io.quorate.environment.FileFailure;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.SavedSchema;
import io.quorate.sstable.snapshot.AutoSnapshots;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last state of restored tables that were dropped, as far as this node has the auto snapshots
 * of the drops. A table may have got masks or lost readers after a backup. Immutable.
 */
record LastDrops(Map<UUID, SavedSchema> byTable) {
  static final LastDrops NONE = new LastDrops(Map.of());

  private static final Logger LOG = LoggerFactory.getLogger(LastDrops.class);

  /** Blocks. */
  static LastDrops read(AutoSnapshots snapshots, RestoreSource source) {
    Set<UUID> restored =
        source.tables().stream().map(TableMetadata::id).collect(Collectors.toSet());
    Map<UUID, SavedSchema> byTable = new HashMap<>();
    for (String name : snapshots.namesWithAny(restored)) {
      if (name.equals(source.backup()) && source.folder().local() != null) {
        add(name, source.schema(), byTable);
        continue;
      }
      try {
        for (SnapshotManifest each : snapshots.asExports().named(name)) {
          add(name, SavedSchema.read(each.origin(), null, null), byTable);
        }
      } catch (IOException e) {
        // The backup may be needed just because of this damage. The restore warns about the masks.
        LOG.warn(
            "cannot read the masks in the auto snapshot {}: {}", name, FileFailure.describe(e));
      }
    }
    return new LastDrops(byTable);
  }

  private static void add(String name, SavedSchema schema, Map<UUID, SavedSchema> byTable) {
    if (name.startsWith(RestoreRequest.DROPPED)) {
      RestoreSource.tablesOf(schema).forEach(table -> byTable.put(table.id(), schema));
    }
  }

  /** Returns a table as it was at its drop; null if that is unknown. */
  @Nullable TableMetadata table(TableMetadata saved) {
    SavedSchema schema = byTable.get(saved.id());
    return schema == null ? null : schema.table(saved.keyspace() + "." + saved.name());
  }
}
