package io.quorate.sstable;

import io.quorate.environment.Answer;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.sstable.maintenance.Compaction;
import io.quorate.sstable.memtable.Memtable;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.transfer.FileTransfers;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Flushes frozen memtables to SSTables, one after the other, on a thread of its own. Truncations
 * end on this thread, too: memtables from before the truncation are dropped, and later ones wait
 * until the old SSTables are removed.
 *
 * <p>A flush works in steps. Between two steps it pauses for requests, as long as there is enough
 * memory for new writes and nobody waits for its end. Otherwise it would take a whole core for a
 * second, which delays requests on small machines.
 *
 * <p>Safe for concurrent use.
 */
final class MemtableFlush implements FileTransfers.Flushes {
  /** The largest number of rows in a step. They take about two milliseconds. */
  private static final int MOST_STEP_ROWS = 4_096;

  /** A step ends after it has written this much. */
  private static final int STEP_BYTES = 1 << 20;

  private final TableFiles files;
  private final EngineShards shards;
  private final Compaction compaction;
  private final StorageEvents events;
  private final Clock clock;
  private final Executor thread;
  private final int stepRows;

  /** Work that waits for the end of the current flush. Used by the flush thread only. */
  private final Deque<Work> waiting = new ArrayDeque<>();

  /** Flushes that wait for the end of a truncation. Used by the flush thread only. */
  private final List<Flush> postponed = new ArrayList<>();

  /** The flush that is under way; null if there is none. Used by the flush thread only. */
  private @Nullable GuardedFlush current;

  private boolean isStopped;

  /** Number of times that a shard was asked for a pause. The shards are asked in turn. */
  private int asked;

  private volatile @Nullable String failure;

  /**
   * A task of the flush thread.
   *
   * @param shard the shard whose memtable is flushed; null for other work, which should begin soon
   */
  private record Work(@Nullable EngineShard shard, Runnable task) {}

  /** The flush of one memtable. */
  private static final class Flush {
    final Table table;
    final EngineShard shard;
    final Memtable memtable;
    final int generation;
    final Answer<Done, IOException> answer;

    /** True once there is no more time for pauses. */
    boolean isUrgent;

    private int rowsLeft;

    Flush(
        Table table,
        EngineShard shard,
        Memtable memtable,
        int generation,
        Answer<Done, IOException> answer) {
      this.table = table;
      this.shard = shard;
      this.memtable = memtable;
      this.generation = generation;
      this.answer = answer;
    }

    /** Writes the next rows. Returns whether all were written. */
    boolean step(GuardedFlush copy, int rows) throws IOException {
      rowsLeft = rows;
      long end = copy.writtenBytes() + STEP_BYTES;
      return copy.step(() -> --rowsLeft == 0 || copy.writtenBytes() >= end);
    }
  }

  /**
   * @param memtableBytes memory for memtables; small ones are flushed in small steps
   */
  MemtableFlush(
      Environment environment,
      TableFiles files,
      EngineShards shards,
      Compaction compaction,
      StorageEvents events,
      long memtableBytes) {
    this.stepRows = Math.clamp(memtableBytes >> 16, 16, MOST_STEP_ROWS);
    this.files = files;
    this.shards = shards;
    this.compaction = compaction;
    this.events = events;
    this.clock = environment.clock();
    this.thread = environment.background().essential("flush");
  }

  /** The reason why the last flush failed; null when it succeeded. */
  @Nullable String failure() {
    return failure;
  }

  @Override
  public void memtableBytes(UUID tableId, LongConsumer answer) {
    AtomicLong bytes = new AtomicLong();
    shards.onEach(
        shard -> {
          TableShard table = shard.table(tableId);
          bytes.addAndGet(table == null ? 0 : table.memoryBytes());
        },
        () -> answer.accept(bytes.get()));
  }

  @Override
  public void flushTable(UUID tableId, Answer<Done, IOException> answer) {
    flushChosen(shard -> Stream.ofNullable(shard.table(tableId)).toList(), answer);
  }

  /**
   * Flushes the memtables of some tables. Fails if any of their rows are not on the disk then, also
   * those of a memtable whose flush has failed before and will be repeated.
   */
  void flushWhere(Predicate<UUID> wanted, Answer<Done, IOException> answer) {
    flushChosen(
        shard -> shard.tables().stream().filter(table -> wanted.test(table.table.id())).toList(),
        answer);
  }

  private void flushChosen(
      Function<EngineShard, List<TableShard>> chosen, Answer<Done, IOException> answer) {
    Set<Memtable> frozen = ConcurrentHashMap.newKeySet();
    AtomicBoolean awaitsLog = new AtomicBoolean();
    Runnable check = () -> runAfterFlushes(() -> checkFlushed(chosen, frozen, answer));
    shards.onEach(
        shard -> {
          for (TableShard table : chosen.apply(shard)) {
            shard.freeze(table);
            frozen.addAll(table.frozen);
          }
          if (shard.hasFlushAwaitingLog()) {
            awaitsLog.set(true);
          }
        },
        () -> {
          if (awaitsLog.get()) {
            shards.drainLog(check);
          } else {
            check.run();
          }
        });
  }

  /** Answers after the shards have heard of the end of the flushes. */
  private void checkFlushed(
      Function<EngineShard, List<TableShard>> chosen,
      Set<Memtable> frozen,
      Answer<Done, IOException> answer) {
    AtomicBoolean isIncomplete = new AtomicBoolean();
    shards.onEach(
        shard -> {
          for (TableShard table : chosen.apply(shard)) {
            if (table.frozen.stream().anyMatch(frozen::contains)) {
              isIncomplete.set(true);
            }
          }
        },
        () -> runAfterFlushes(() -> flushed(isIncomplete.get(), answer)));
  }

  private void flushed(boolean isIncomplete, Answer<Done, IOException> answer) {
    if (isIncomplete) {
      String last = failure;
      answer.failed(new IOException(last == null ? "a flush has failed and is repeated" : last));
    } else {
      answer.succeeded(Done.DONE);
    }
  }

  /** Flushes a memtable of a shard, and answers on the flush thread. */
  void begin(
      Table table,
      EngineShard shard,
      Memtable frozen,
      int generation,
      Answer<Done, IOException> answer) {
    files.arrivals().expect(table.id(), frozen.minTimestampMicros());
    Work work = work(new Flush(table, shard, frozen, generation, answer));
    thread.execute(() -> run(work));
  }

  private Work work(Flush flush) {
    return new Work(flush.shard, () -> start(flush));
  }

  /** Runs a task on the flush thread after all flushes that have begun. */
  @Override
  public void runAfterFlushes(Runnable task) {
    thread.execute(() -> run(new Work(null, task)));
  }

  private void run(Work work) {
    waiting.add(work);
    runWaiting();
  }

  private void runWaiting() {
    while (current == null && !waiting.isEmpty()) {
      waiting.remove().task().run();
    }
  }

  private void start(Flush flush) {
    if (isStopped) {
      return;
    }
    if (flush.generation > flush.table.generation()) {
      postponed.add(flush);
    } else if (flush.generation < flush.table.generation()) {
      succeeded(flush); // the table was truncated
    } else {
      try {
        files.arrivals().add(flush.table.id(), flush.memtable.minTimestampMicros());
      } catch (IOException e) {
        failed(flush, e);
        return;
      }
      GuardedFlush copy = new GuardedFlush(files, flush.table, flush.generation, flush.memtable);
      current = copy;
      step(flush, copy);
    }
  }

  private void step(Flush flush, GuardedFlush copy) {
    long begin = clock.nanos();
    try {
      if (!flush.step(copy, stepRows)) {
        pause(flush, copy, clock.nanos() - begin);
        return;
      }
      current = null;
      events.flushed(flush.table.id(), copy.fileBytes());
      succeeded(flush);
    } catch (IOException e) {
      current = null;
      failed(flush, e);
    }
  }

  private void failed(Flush flush, IOException cause) {
    failure = String.valueOf(cause.getMessage());
    events.backgroundWorkFailed("flushing " + flush.table.directory(), cause);
    flush.answer.failed(cause);
  }

  private void succeeded(Flush flush) {
    failure = null;
    flush.answer.succeeded(Done.DONE);
    compaction.consider(flush.table);
  }

  /** Pauses a flush, unless other work or a shard with full memory waits for its end. */
  private void pause(Flush flush, GuardedFlush copy, long tookNanos) {
    List<EngineShard> flushing = new ArrayList<>(List.of(flush.shard));
    for (Work work : waiting) {
      EngineShard shard = work.shard();
      if (shard == null) {
        flush.isUrgent = true;
      } else if (!flushing.contains(shard)) {
        flushing.add(shard);
      }
    }
    if (flush.isUrgent) {
      thread.execute(() -> proceed(flush, copy));
      return;
    }
    flushing
        .get(Math.floorMod(asked++, flushing.size()))
        .pauseFlush(
            tookNanos,
            isUrgent ->
                thread.execute(() -> {
                  flush.isUrgent = isUrgent;
                  proceed(flush, copy);
                }));
  }

  private void proceed(Flush flush, GuardedFlush copy) {
    if (copy == current) { // not stopped
      step(flush, copy);
      runWaiting();
    }
  }

  /**
   * Removes the SSTables of a truncated table and stores the epoch. Called when all shards have
   * dropped their memtables.
   */
  void endTruncation(Table table, long epoch, Answer<Done, IOException> answer) {
    runAfterFlushes(() -> {
      try {
        files.retire(table.truncate());
        files.truncations().note(table.id(), epoch);
        answer.succeeded(Done.DONE);
      } catch (IOException e) {
        answer.failed(e);
      }
      postponed.reversed().forEach(flush -> waiting.addFirst(work(flush)));
      postponed.clear();
    });
  }

  /**
   * Gives the current flush up, and begins no other one. The commit log has their writes.
   *
   * @param done called on the flush thread
   */
  void stop(Runnable done) {
    thread.execute(() -> {
      isStopped = true;
      GuardedFlush last = current;
      current = null;
      if (last != null) {
        abandon(last);
      }
      run(new Work(null, done));
    });
  }

  private void abandon(GuardedFlush copy) {
    try {
      copy.abandon();
    } catch (IOException e) {
      // The next start removes the files.
      events.backgroundWorkFailed("ending a flush", e);
    }
  }
}
