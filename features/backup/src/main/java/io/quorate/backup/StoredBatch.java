package io.quorate.backup;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.write.BatchEntry;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.environment.Callback;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The mutations of an entry of the {@link BatchLog}, which a backup or a restore adds to its rows.
 *
 * @param epoch of the metadata with which the mutations were planned
 */
public record StoredBatch(long epoch, List<Mutation> mutations) {
  /**
   * Some batches of the log.
   *
   * @param next the start of the next page; null after the last one
   */
  public record Page(List<StoredBatch> batches, @Nullable RangePosition next) {}

  /**
   * Reads the entries of a log.
   *
   * @param isWanted tests a mutation, with the epoch at which it was planned
   * @param answer called on the current shard
   */
  public static void read(
      BatchLog log,
      RangePosition from,
      BiPredicate<Mutation, Long> isWanted,
      Callback<Page, ReplicaRefusal> answer) {
    log.readEntries(
        from,
        answer.from(rows -> {
          List<StoredBatch> batches = new ArrayList<>();
          log.visit(rows, entry -> batches.add(wantedOf(entry, isWanted)));
          return new Page(batches, rows.next());
        }));
  }

  private static StoredBatch wantedOf(BatchEntry entry, BiPredicate<Mutation, Long> isWanted) {
    return new StoredBatch(
        entry.epoch(),
        entry.decoded().stream()
            .map(Mutation::of)
            .filter(each -> isWanted.test(each, entry.epoch()))
            .toList());
  }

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
