package io.quorate.cql.write;

import io.quorate.coordinator.request.Coordinator.TableMutation;
import io.quorate.cql.request.Work;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.FragmentDiff;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.Mutation;
import java.util.ArrayList;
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

  /** The partition that a mutation changes. */
  private record Partition(TableMetadata table, Mutation mutation) {
    static Partition of(TableMutation change) {
      return new Partition(change.table(), Mutation.of(change.mutation()));
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Partition that
          && table.id().equals(that.table.id())
          && mutation.hasKeyOf(that.mutation);
    }

    @Override
    public int hashCode() {
      return 31 * table.id().hashCode() + Long.hashCode(mutation.token());
    }
  }

  public static List<TableMutation> byPartition(List<TableMutation> mutations) {
    if (mutations.size() < 2) {
      return mutations;
    }
    Map<Partition, List<Mutation>> byPartition = new LinkedHashMap<>();
    for (TableMutation each : mutations) {
      Partition partition = Partition.of(each);
      byPartition.computeIfAbsent(partition, first -> new ArrayList<>()).add(partition.mutation());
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
        kept.add(
            new TableMutation(increment.table(), partition.mutation().with(rest).bytes(), true));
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
