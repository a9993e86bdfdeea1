package io.quorate.backup;

import io.quorate.coordinator.write.BatchEntry;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The mutations of an entry of the {@link BatchLog}, which a restore adds to its rows.
 *
 * @param epoch of the metadata with which the mutations were planned
 */
public record StoredBatch(long epoch, List<Mutation> mutations) {
  /**
   * Returns the batch that a mutation of the batch log stores; null if the mutation removes it.
   * Both have the same token.
   */
  public static @Nullable StoredBatch of(Mutation entry) {
    BatchEntry batch =
        BatchEntry.of(new PartitionRows(entry.token(), entry.key(), entry.fragment()));
    return batch == null
        ? null
        : new StoredBatch(batch.epoch(), batch.decoded().stream().map(Mutation::parse).toList());
  }
}
