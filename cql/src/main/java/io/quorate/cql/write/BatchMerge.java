package io.quorate.cql.write;

import io.quorate.coordinator.request.Coordinator.TableMutation;
import io.quorate.cql.request.Work;
import io.quorate.metadata.TableMetadata;
import io.quorate.sstable.row.FragmentDiff;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.Mutation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Merges the mutations of a batch by partition, so that each partition gets one mutation. There is
 * hardly any cost in the usual cases: a single mutation, or different partitions.
 */
public final class BatchMerge {
  private BatchMerge() {}

  @SuppressWarnings("ArrayRecordComponent") // compared by content below
  private record Partition(TableMetadata table, byte[] key) {
    static Partition of(TableMutation change) {
      Mutation mutation = Mutation.of(change.mutation());
      return new Partition(
          change.table(),
          Arrays.copyOfRange(
              mutation.bytes(), mutation.keyOffset(), mutation.keyOffset() + mutation.keyLength()));
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Partition that
          && table.id().equals(that.table.id())
          && Arrays.equals(key, that.key);
    }

    @Override
    public int hashCode() {
      return 31 * table.id().hashCode() + Arrays.hashCode(key);
    }
  }

  public static List<TableMutation> byPartition(List<TableMutation> mutations) {
    if (mutations.size() < 2) {
      return mutations;
    }
    Map<Partition, List<Mutation>> byPartition = new LinkedHashMap<>();
    for (TableMutation each : mutations) {
      byPartition
          .computeIfAbsent(Partition.of(each), partition -> new ArrayList<>())
          .add(Mutation.of(each.mutation()));
    }
    if (byPartition.size() == mutations.size()) {
      return mutations;
    }
    List<TableMutation> merged = new ArrayList<>(byPartition.size());
    byPartition.forEach((partition, parts) ->
        merged.add(new TableMutation(partition.table(), Mutation.merge(parts).bytes())));
    return merged;
  }

  /**
   * Removes the increments of counters that the same batch deletes, with a newer timestamp. The
   * leader of a counter gives an increment a timestamp of its own, so the deletion could lose.
   */
  static List<TableMutation> withoutDeletedIncrements(List<TableMutation> mutations, Work work) {
    if (mutations.stream().allMatch(TableMutation::isIncrement)) {
      return mutations;
    }
    List<TableMutation> kept =
        new ArrayList<>(
            byPartition(mutations.stream().filter(each -> !each.isIncrement()).toList()));
    Map<Partition, byte[]> deletions = new HashMap<>();
    kept.forEach(deletion -> deletions.put(Partition.of(deletion), fragment(deletion)));
    for (TableMutation increment : mutations.stream().filter(TableMutation::isIncrement).toList()) {
      Partition partition = Partition.of(increment);
      byte[] deleted = deletions.get(partition);
      if (deleted == null) {
        kept.add(increment);
        continue;
      }
      work.examined(deleted.length);
      byte[] rest =
          FragmentDiff.missing(
              new FragmentMerger().begin().add(deleted).add(fragment(increment)).merge(), deleted);
      if (rest != null) {
        long token = Mutation.of(increment.mutation()).token();
        kept.add(
            new TableMutation(
                increment.table(),
                Mutation.of(increment.table().id(), token, partition.key(), rest).bytes(),
                true));
      }
    }
    return kept;
  }

  /** Returns the rows of a mutation in their canonical form. */
  private static byte[] fragment(TableMutation change) {
    Mutation mutation = Mutation.of(change.mutation());
    return new FragmentMerger()
        .begin()
        .add(mutation.bytes(), mutation.fragmentOffset(), mutation.fragmentLength())
        .merge();
  }
}
