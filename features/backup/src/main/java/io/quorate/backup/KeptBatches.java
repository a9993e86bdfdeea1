package io.quorate.backup;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.replica.WriteCopies.Fate;
import io.quorate.coordinator.write.BatchEntry;
import io.quorate.coordinator.write.BatchEntry.Removal;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.environment.Callback;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.RangePosition;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The logged batches that a backup must complete. During its cut, the entries of completed batches
 * stay in the {@link BatchLog}. Safe for use from every shard.
 */
final class KeptBatches implements BatchLog.Retention {
  /** Further entries are removed by their replay. */
  private static final int MAX_DEFERRED = 1 << 18;

  /** This many removals share a sync. */
  private static final int PARALLEL_REMOVALS = 128;

  private final BatchLog log;

  /** The completed batches that stay in the log, by their ids. */
  private final Map<UUID, Removal> deferred = new ConcurrentHashMap<>();

  private volatile boolean keepsEntries;

  KeptBatches(BatchLog log) {
    this.log = log;
  }

  @Override
  public boolean defers(Removal removal) {
    if (keepsEntries) {
      if (deferred.size() < MAX_DEFERRED) {
        deferred.put(removal.id(), removal);
      }
      if (keepsEntries) { // otherwise removeDeferred may have missed it
        return true;
      }
      deferred.remove(removal.id());
    }
    return false;
  }

  @Override
  public boolean has(UUID batch) {
    return deferred.containsKey(batch);
  }

  /** Keeps the entries of completed batches until {@link #releaseEntries}. */
  void keepEntries() {
    keepsEntries = true;
  }

  /** Removes the kept entries. Called on the shard that has called {@link #keepEntries}. */
  void releaseEntries(Shard shard) {
    keepsEntries = false;
    Iterator<Removal> removals = deferred.values().iterator();
    for (int i = 0; i < PARALLEL_REMOVALS; i++) {
      removeDeferred(removals, shard);
    }
  }

  private void removeDeferred(Iterator<Removal> removals, Shard shard) {
    if (!keepsEntries && removals.hasNext()) {
      Removal next = removals.next();
      removals.remove();
      log.erase(next, () -> shard.execute(() -> removeDeferred(removals, shard)));
    }
  }

  /**
   * Some mutations of the log.
   *
   * @param next the start of the next page; null after the last one
   */
  record Page(List<Mutation> writes, @Nullable RangePosition next) {}

  /**
   * Reads the mutations that a replay would send, and that were planned before a cut. No cut has a
   * part of a later batch. Answers on the current shard.
   */
  void read(ClusterMetadata cut, RangePosition from, Callback<Page, ReplicaRefusal> answer) {
    log.readEntries(
        from,
        answer.from(rows -> {
          List<Mutation> writes = new ArrayList<>();
          log.visit(rows, entry -> writes.addAll(writesOf(entry, cut)));
          return new Page(writes, rows.next());
        }));
  }

  private List<Mutation> writesOf(BatchEntry entry, ClusterMetadata cut) {
    return entry.decoded().stream()
        .map(Mutation::of)
        .filter(write -> {
          TableMetadata table = cut.table(write.tableId());
          return table != null
              && cut.isNamed(table.id())
              && entry.epoch() >= cut.truncatedAt(table)
              && entry.epoch() < cut.epoch()
              && log.replay().fate(write, entry.epoch()) == Fate.APPLY;
        })
        .toList();
  }
}
