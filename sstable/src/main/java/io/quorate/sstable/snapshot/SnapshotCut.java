package io.quorate.sstable.snapshot;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.IoTask;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.PartitionCopy;
import io.quorate.sstable.table.SSTableSeries;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of some tables at one moment, which become a snapshot afterwards. The cut freezes the
 * memtables, and retains the SSTables of each table as soon as these memtables are flushed.
 *
 * <p>A cut can also get further writes, of any tokens. They are stored in SSTables that only the
 * snapshot has, under a second {@link SnapshotManifest.SavedTable} that owns all tokens.
 *
 * <p>Safe for concurrent use. The thread of {@link Snapshots} owns the state.
 */
public final class SnapshotCut {
  final Snapshots.Request request;
  final long beganMillis;

  private final TableFiles files;
  private final Executor thread;
  private final long limitBytes;
  private final Map<UUID, Table> tables = new LinkedHashMap<>();

  /** Filled by the threads that flush. */
  private final Map<UUID, Version> retained = new ConcurrentSkipListMap<>();

  private final Map<UUID, Memtable> addedRows = new TreeMap<>();
  private final Map<UUID, List<SSTable>> addedFiles = new TreeMap<>();
  private boolean isFlushed;
  private @Nullable IOException failure;
  private Runnable whenFlushed = () -> {};

  /** Flushes exactly the writes that some tables have now. */
  public interface Cutter {
    /**
     * Later flushes, truncations and drops of a table wait until {@code flushed} has returned.
     *
     * @param frozen called when no write can enter these memtables any more, also after a failure
     * @param flushed called for each table, on a thread that may block
     * @param answer called after the last call of {@code flushed}
     */
    void cut(
        Collection<Table> tables,
        Runnable frozen,
        Consumer<Table> flushed,
        Callback<Done, IOException> answer);
  }

  /**
   * @param limitBytes the memory for added writes
   */
  SnapshotCut(
      Snapshots.Request request,
      long beganMillis,
      TableFiles files,
      Executor thread,
      long limitBytes) {
    this.request = request;
    this.beganMillis = beganMillis;
    this.files = files;
    this.thread = thread;
    this.limitBytes = limitBytes;
    tables.putAll(files.tables());
    tables.keySet().retainAll(request.tables().keySet());
  }

  void begin(Cutter cutter, Runnable frozen) {
    cutter.cut(
        tables.values(),
        frozen,
        table -> retained.put(table.id(), table.retainVersion()),
        Callback.of(_ -> flushed(null), this::flushed));
  }

  private void flushed(@Nullable IOException cause) {
    thread.execute(() -> {
      isFlushed = true;
      failure = cause;
      whenFlushed.run();
    });
  }

  /** Runs one task on the thread, when the flushes have succeeded or failed. */
  void whenFlushed(Runnable task) {
    thread.execute(() -> {
      whenFlushed = task;
      if (isFlushed) {
        task.run();
      }
    });
  }

  /** Adds writes to the snapshot, but not to the tables. Ignores those of other tables. */
  public void add(List<Mutation> writes, Callback<Done, IOException> answer) {
    thread.execute(() -> {
      for (Mutation write : writes) {
        if (tables.containsKey(write.tableId())) {
          addedRows.computeIfAbsent(write.tableId(), _ -> new Memtable()).put(write);
        }
      }
      long bytes = addedRows.values().stream().mapToLong(Memtable::dataBytes).sum();
      IoTask.answer(answer, bytes > limitBytes ? this::writeAddedRows : () -> {});
    });
  }

  private void writeAddedRows() throws IOException {
    for (Map.Entry<UUID, Memtable> rows : addedRows.entrySet()) {
      rows.getValue().freeze();
      SSTableSeries out = files.newTables(Objects.requireNonNull(tables.get(rows.getKey())));
      try {
        new PartitionCopy(List.of(rows.getValue().scanCursor()), out, _ -> true).copy(() -> false);
        for (SSTable written : out.finish()) {
          written.obsolete(); // only the snapshot's link stays
          addedFiles.computeIfAbsent(rows.getKey(), _ -> new ArrayList<>()).add(written);
        }
      } finally {
        out.abandon();
      }
    }
    addedRows.clear();
  }

  /** Returns the files of the snapshot, which the caller must release. */
  List<Snapshots.Kept> takeFiles() throws IOException {
    if (failure != null) {
      throw failure;
    }
    writeAddedRows();
    List<Snapshots.Kept> kept = new ArrayList<>();
    for (Map.Entry<UUID, Snapshots.Named> wanted : request.tables().entrySet()) {
      String name = wanted.getValue().name();
      Table table = tables.get(wanted.getKey());
      Version version = retained.get(wanted.getKey());
      if (table == null || version == null) {
        throw new IOException("table " + name + " was dropped, or could not be created");
      }
      kept.add(new Snapshots.Kept(table, wanted.getValue(), version));
      List<SSTable> added = addedFiles.get(table.id());
      if (added != null) {
        Snapshots.Named anyToken = new Snapshots.Named(name, List.of(TokenRange.ALL));
        kept.add(new Snapshots.Kept(table, anyToken, new Version(added, List.of())));
      }
    }
    retained.clear();
    addedFiles.clear();
    return kept;
  }

  /** Releases the files that were not taken. */
  void release() {
    retained.values().forEach(version -> files.release(version.tables()));
    addedFiles.values().forEach(files::release);
  }
}
