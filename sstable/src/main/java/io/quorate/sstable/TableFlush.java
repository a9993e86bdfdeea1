package io.quorate.sstable;

import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.table.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The queue of one table in the {@link MemtableFlush}. One job or one group of tasks runs at a
 * time. While it runs, the active memtables grow on, and all new callers share the next job. So a
 * caller waits for at most two jobs, however many flushes were requested.
 *
 * <p>Owned by the thread of {@link MemtableFlush}, except {@link #table}, {@link #memory} and
 * {@link #emptyMemtable}.
 */
final class TableFlush {
  final Table table;
  final MemtableMemory.OfTable memory;
  final Backoff backoff;

  /** Begins the next job or the next tasks. */
  final FlushThreads.Work turn;

  /** The callers whose writes may still be in active memtables. */
  final List<Callback<Done, IOException>> unfrozenCallers = new ArrayList<>();

  /** The callers whose writes are in {@link #waiting}, in the running job, or in SSTables. */
  final List<Callback<Done, IOException>> callers = new ArrayList<>();

  final List<Frozen> waiting = new ArrayList<>();
  final List<Runnable> tasks = new ArrayList<>();

  /** The number of the last freeze that has included this table. */
  long lastFreeze;

  /** True if the active memtables are to be frozen next. */
  boolean isRequested;

  boolean isFreezing;
  boolean isUrgent;
  boolean isRunning;
  boolean hasRunTasks;

  /** True for a while after a job has failed. Only a caller starts the next job earlier. */
  boolean isBackingOff;

  /** Not null from the freeze for a cut until the cut has retained the SSTables. */
  @Nullable Callback<Done, IOException> cut;

  /** The requests for tasks that have come since that freeze. */
  final List<Runnable> afterCut = new ArrayList<>();

  boolean isDropped;
  private volatile @Nullable Empty empty;

  /** A memtable that its shard has handed over. The shard reads it until it is released. */
  record Frozen(EngineShard shard, TableShard owner, Memtable memtable, int generation) {
    void release() {
      shard.shard().execute(() -> shard.flushed(owner, memtable));
    }
  }

  private record Empty(List<SecondaryIndex> indexes, Memtable memtable) {}

  TableFlush(
      Table table,
      MemtableMemory memory,
      Backoff backoff,
      BiConsumer<TableFlush, Executor> onTurn) {
    this.table = table;
    this.memory = memory.new OfTable();
    this.backoff = backoff;
    this.turn = thread -> onTurn.accept(this, thread);
  }

  /** Returns a frozen memtable with the present indexes, for all shards that have no writes. */
  Memtable emptyMemtable() {
    List<SecondaryIndex> indexes = table.indexes();
    Empty known = empty;
    if (known == null || !known.indexes.equals(indexes)) {
      known = new Empty(indexes, new Memtable(indexes, RowSizes.DEFAULT));
      known.memtable.freeze();
      empty = known;
    }
    return known.memtable;
  }

  boolean isIdle() {
    return !isRequested && !isFreezing && !isRunning && waiting.isEmpty();
  }

  boolean mayFreeze() {
    return isRequested
        && cut == null
        && !isFreezing
        && !isRunning
        && !(isBackingOff && unfrozenCallers.isEmpty());
  }

  /** Forgets the memtables that the shards have discarded for a truncation or a drop. */
  void forgetDiscarded() {
    waiting.removeIf(frozen -> isDropped || frozen.generation < table.generation());
  }

  /** Memtables from after a truncation wait until the old SSTables are removed. */
  boolean mayWrite() {
    return !waiting.isEmpty()
        && !(isBackingOff && callers.isEmpty())
        && waiting.stream().allMatch(frozen -> frozen.generation == table.generation());
  }
}
