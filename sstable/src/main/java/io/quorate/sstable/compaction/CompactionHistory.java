package io.quorate.sstable.compaction;

import io.quorate.sstable.table.StorageTask;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** The last completed compactions, since the start of the node. Safe for concurrent use. */
public final class CompactionHistory {
  private static final int MAX_ENTRIES = 100;

  private final AtomicReference<List<Entry>> entries = new AtomicReference<>(List.of());

  /**
   * A completed compaction.
   *
   * @param kind the reason for it
   * @param endedMicros wall clock
   * @param inputs number of SSTables that were merged or rewritten
   * @param writtenBytes size of the new SSTables
   */
  public record Entry(
      UUID tableId,
      StorageTask.Kind kind,
      long endedMicros,
      long tookNanos,
      int inputs,
      long inputBytes,
      long writtenBytes) {}

  CompactionHistory() {}

  void add(CompactionJob job, StorageTask task, long endedMicros, long tookNanos) {
    if (task.kind() == StorageTask.Kind.VERIFY) {
      return; // it only reads
    }
    Entry entry =
        new Entry(
            job.table.id(),
            task.kind(),
            endedMicros,
            tookNanos,
            job.inputs.size(),
            job.inputBytes(),
            job.writtenBytes);
    entries.updateAndGet(
        before -> Stream.concat(Stream.of(entry), before.stream()).limit(MAX_ENTRIES).toList());
  }

  /** Returns the compactions, newest first. */
  public List<Entry> entries() {
    return entries.get();
  }
}
