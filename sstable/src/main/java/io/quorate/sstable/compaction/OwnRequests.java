package io.quorate.sstable.compaction;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * The requests for {@link Maintenance} that a node makes by itself. Owned by the deciding thread of
 * its {@link Compaction}.
 *
 * @param thread the deciding thread
 */
record OwnRequests(Compaction compaction, Executor thread, TableFiles files, StorageEvents events) {
  /** Requests the restoration of writes that were set aside, and the build of missing indexes. */
  void plan(Table table) {
    if (!compaction.restorableWrites(table).isEmpty()) {
      requestOnce(
          table,
          StorageTask.Kind.SCRUB,
          "restoring writes of ",
          compaction.maintenance()::restoreWrites);
    }
    if (table.version().tables().stream()
        .anyMatch(sstable -> compaction.needsIndexBuild(table, sstable))) {
      requestOnce(
          table, StorageTask.Kind.INDEX_BUILD, "indexing ", compaction.maintenance()::buildIndexes);
    }
  }

  /** Makes a request, unless one of its kind is under way or has just failed. */
  private void requestOnce(
      Table table,
      StorageTask.Kind kind,
      String what,
      BiConsumer<UUID, Callback<Done, IOException>> request) {
    CompactionQueue queue = compaction.queue(table);
    if (!queue.requested.add(kind)) {
      return;
    }
    Runnable again =
        () -> {
          queue.requested.remove(kind);
          compaction.considerNow(table);
        };
    request.accept(
        table.id(),
        Callback.of(
            done -> thread.execute(again),
            failure -> {
              if (files.tables().containsKey(table.id())) {
                events.backgroundWorkFailed(what + table.directory(), failure);
                compaction.later(Compaction.REST_NANOS, again);
              }
            }));
  }
}
