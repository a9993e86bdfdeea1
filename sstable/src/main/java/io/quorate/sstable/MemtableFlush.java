package io.quorate.sstable;

import io.quorate.environment.Background;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.IoTask;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.sstable.compaction.Compaction;
import io.quorate.sstable.snapshot.SnapshotCut;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.transfer.FileTransfers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Flushes tables. The flush of a table has three steps:
 *
 * <ol>
 *   <li>All shards freeze their memtables of the table, and hand them over to its {@link
 *       TableFlush}.
 *   <li>A {@link FlushJob} writes them as one sorted run, and changes the manifest.
 *   <li>The shards release the memtables, and with them segments of the commit log.
 * </ol>
 *
 * <p>The thread {@code flush} owns the queues, and never waits for the disk. Many threads write
 * small jobs, whose time goes into syncs. The parts of large jobs get up to half of the cores.
 *
 * <p>A part works in steps. Between two steps it pauses for requests, as long as there is enough
 * memory for new writes and nobody waits for a flush. Otherwise it would take a whole core for a
 * second, which delays requests on small machines. Backups, streams and repair rounds are in no
 * hurry, so their flushes pause too: for a limited time, and only while nothing else needs a flush.
 *
 * <p>Safe for concurrent use.
 */
final class MemtableFlush implements FileTransfers.Flushes {
  /** The largest number of rows in a step. They take about two milliseconds. */
  private static final int MOST_STEP_ROWS = 4_096;

  /** A step ends after it has written this much. */
  private static final int STEP_BYTES = 1 << 20;

  /** When memory is short, a job begins without the shards that are this late. */
  private static final long LATE_SHARD_NANOS = 100_000_000;

  /**
   * The time for which a flush pauses although background work waits for it. It is half of the time
   * after which a stream asks again.
   */
  private static final long PATIENCE_NANOS = 5_000_000_000L;

  /** The number of tables that a small node can flush at once. */
  private static final int SMALL_JOBS = 16;

  /** A request for up to this number of tables is urgent. */
  private static final int FEW_TABLES = 4;

  private final Environment environment;
  private final TableFiles files;
  private final EngineShards shards;
  private final Compaction compaction;
  private final StorageEvents events;
  private final MemtableMemory memory;
  private final FlushJob.Limits limits;
  private final Executor thread;
  private final int stepRows;
  private final AtomicBoolean isReliefPlanned = new AtomicBoolean();
  private final AtomicInteger timers = new AtomicInteger();

  /** The number and the duration of the jobs that have succeeded. */
  final LongAdder completed = new LongAdder();

  final LongAdder completedNanos = new LongAdder();
  volatile long lastCompletedNanos;

  /** The number of callers and tasks that wait. */
  private final AtomicInteger awaited = new AtomicInteger();

  /** Until this time, flushes pause although background work waits for them. */
  private volatile long patientUntilNanos = Long.MIN_VALUE;

  private volatile boolean isStopped;
  private volatile @Nullable String failure;

  // Owned by the thread.
  private final FlushThreads smallThreads;
  private final FlushThreads largeThreads;
  private final Map<Table, TableFlush> queues = new LinkedHashMap<>();
  private final Map<Table, String> failures = new LinkedHashMap<>();
  private final List<Runnable> whenIdle = new ArrayList<>();
  private long freezes;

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
    this.environment = environment;
    this.stepRows = Math.clamp(memtableBytes >> 16, 16, MOST_STEP_ROWS);
    this.files = files;
    this.shards = shards;
    this.compaction = compaction;
    this.events = events;
    this.memory = new MemtableMemory(memtableBytes);
    this.limits = FlushJob.Limits.of(environment.shards().count(), memtableBytes);
    Background background = environment.background();
    this.thread = background.essential("flush");
    this.smallThreads =
        new FlushThreads(background, "flush-small", Math.max(SMALL_JOBS, limits.threads()));
    this.largeThreads = new FlushThreads(background, "flush-large", limits.threads());
  }

  MemtableMemory memory() {
    return memory;
  }

  /** The reason why the last flush of some table has failed; null if there is no such table. */
  @Nullable String failure() {
    return failure;
  }

  /** Creates the queues of some tables, before the shards get these. */
  List<TableFlush> add(Collection<Table> tables) {
    List<TableFlush> added = tables.stream().map(this::newQueue).toList();
    thread.execute(() -> added.forEach(queue -> queues.put(queue.table, queue)));
    return added;
  }

  private TableFlush newQueue(Table table) {
    return new TableFlush(
        table, memory, Backoff.afterFailure(environment.random()), this::takeTurn);
  }

  // ---- requests ----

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
  public void flushTable(UUID tableId, Callback<Done, IOException> answer) {
    thread.execute(() -> {
      endPatience();
      TableFlush queue = queues.get(files.tables().get(tableId));
      flush(queue == null ? List.of() : List.of(queue), answer);
    });
  }

  /** Flushes some tables. Succeeds when all writes that they have now are in SSTables. */
  void flushWhere(Predicate<UUID> wanted, Callback<Done, IOException> answer) {
    thread.execute(() -> {
      endPatience();
      flush(queuesWhere(wanted), answer);
    });
  }

  @Override
  public void flushInBackground(Predicate<UUID> wanted, Callback<Done, IOException> answer) {
    thread.execute(() -> {
      beginPatience();
      flush(queuesWhere(wanted), answer);
    });
  }

  private List<TableFlush> queuesWhere(Predicate<UUID> wanted) {
    return queues.values().stream().filter(queue -> wanted.test(queue.table.id())).toList();
  }

  /** Slows no flush that is under way, because a client may wait for that one. */
  private void beginPatience() {
    if (awaited.get() == 0 && queues.values().stream().allMatch(TableFlush::isIdle)) {
      patientUntilNanos = environment.clock().nanos() + PATIENCE_NANOS;
    }
  }

  private void endPatience() {
    patientUntilNanos = Long.MIN_VALUE;
  }

  private void flush(List<TableFlush> chosen, Callback<Done, IOException> answer) {
    if (chosen.isEmpty()) {
      answer.succeeded(Done.DONE);
      return;
    }
    Caller caller = new Caller(chosen.size(), answer);
    chosen.forEach(queue -> queue.unfrozenCallers.add(caller));
    request(chosen, chosen.size() <= FEW_TABLES);
  }

  /** Gets an answer from each of some tables, and then gives one. */
  private final class Caller implements Callback<Done, IOException> {
    private final Callback<Done, IOException> answer;
    private int missing;
    private @Nullable IOException cause;

    Caller(int tables, Callback<Done, IOException> answer) {
      this.missing = tables;
      this.answer = answer;
      awaited.incrementAndGet();
    }

    @Override
    public void succeeded(Done done) {
      if (--missing > 0) {
        return;
      }
      awaited.decrementAndGet();
      if (cause == null) {
        answer.succeeded(done);
      } else {
        answer.failed(cause);
      }
    }

    @Override
    public void failed(IOException ofTable) {
      cause = ofTable;
      succeeded(Done.DONE);
    }
  }

  /**
   * Flushes tables for a shard. All shards may ask for the same reason, and get one flush.
   *
   * @param lastFreeze the last freeze that has reached the shard. A later one takes its memtables
   */
  void flushSoon(List<TableFlush> chosen, long lastFreeze) {
    thread.execute(() -> {
      endPatience();
      request(chosen.stream().filter(queue -> queue.lastFreeze <= lastFreeze).toList(), false);
    });
  }

  /** Flushes the largest tables if more than half of the memory is dirty. */
  void flushIfHalfFull() {
    if (memory.excessBytes() > 0 && !isReliefPlanned.getAndSet(true)) {
      thread.execute(this::flushLargest);
    }
  }

  private void flushLargest() {
    isReliefPlanned.set(false);
    record Dirty(TableFlush queue, long bytes) {}
    List<Dirty> candidates =
        queues.values().stream()
            .filter(queue -> !queue.isRequested && !queue.isFreezing)
            .map(queue -> new Dirty(queue, queue.memory.dirtyBytes()))
            .collect(Collectors.toCollection(ArrayList::new));
    long bytes = candidates.stream().mapToLong(Dirty::bytes).sum();
    long half = memory.limitBytes() / 2;
    if (bytes > half) {
      candidates.sort(Comparator.comparingLong(Dirty::bytes));
      List<TableFlush> chosen = new ArrayList<>();
      // A little more than necessary, so that many small tables share one search and one freeze.
      while (bytes > half - half / 16) {
        bytes -= candidates.getLast().bytes;
        chosen.add(candidates.removeLast().queue);
      }
      request(chosen, true);
    }
  }

  private void request(List<TableFlush> chosen, boolean isUrgent) {
    for (TableFlush queue : chosen) {
      queue.isRequested = true;
      queue.isUrgent |= isUrgent;
    }
    advance(chosen);
  }

  @Override
  public void runBetweenFlushes(Table table, Runnable task) {
    afterCut(table, queue -> enqueue(queue, task));
  }

  private void afterCut(Table table, Consumer<TableFlush> action) {
    thread.execute(() -> {
      endPatience();
      TableFlush queue = queueOf(table);
      if (queue.cut == null) {
        action.accept(queue);
      } else {
        queue.afterCut.add(() -> action.accept(queue));
        queue.isUrgent = true;
        advance(List.of(queue));
      }
    });
  }

  /** See {@link SnapshotCut.Cutter}. */
  void cut(
      Collection<Table> tables,
      Runnable frozen,
      Consumer<Table> flushed,
      Callback<Done, IOException> answer) {
    thread.execute(() -> {
      List<TableFlush> chosen = tables.stream().map(queues::get).filter(Objects::nonNull).toList();
      if (isStopped) {
        answer.failed(closed());
      } else if (chosen.isEmpty()) {
        answer.succeeded(Done.DONE);
      } else {
        beginPatience();
        Caller caller = new Caller(chosen.size(), answer);
        for (TableFlush queue : chosen) {
          queue.cut = new TableCut(queue, flushed, caller);
          queue.unfrozenCallers.add(queue.cut);
        }
        new Freeze(chosen).begin(); // also beside a running job
      }
      environment.shards().afterAll(frozen);
    });
  }

  /** Waits for the flush of the memtables that a cut has frozen in one table. */
  private final class TableCut implements Callback<Done, IOException> {
    private final TableFlush queue;
    private final Consumer<Table> flushed;
    private final Caller caller;

    TableCut(TableFlush queue, Consumer<Table> flushed, Caller caller) {
      this.queue = queue;
      this.flushed = flushed;
      this.caller = caller;
    }

    @Override
    public void succeeded(Done done) {
      Runnable retain =
          () -> {
            flushed.accept(queue.table);
            thread.execute(() -> end(null));
          };
      thread.execute(() -> {
        if (isStopped) {
          end(closed());
        } else {
          enqueue(queue, retain);
        }
      });
    }

    @Override
    public void failed(IOException cause) {
      thread.execute(() -> end(cause));
    }

    private void end(@Nullable IOException cause) {
      if (!equals(queue.cut)) {
        caller.failed(new IOException("a later cut has replaced this one"));
        return;
      }
      queue.cut = null;
      takeAll(queue.afterCut).forEach(Runnable::run);
      advance(List.of(queue));
      if (cause == null) {
        caller.succeeded(Done.DONE);
      } else {
        caller.failed(cause);
      }
    }
  }

  private TableFlush queueOf(Table table) {
    TableFlush queue = queues.get(table);
    return queue == null ? newQueue(table) : queue; // the table was dropped
  }

  private void enqueue(TableFlush queue, Runnable task) {
    awaited.incrementAndGet();
    queue.tasks.add(task);
    advance(List.of(queue));
  }

  /**
   * Removes the SSTables of a truncated table and stores the epoch. Called when all shards have
   * dropped their memtables.
   */
  void endTruncation(Table table, long epoch, Callback<Done, IOException> answer) {
    IoTask end =
        () -> {
          files.retire(table.truncate());
          files.truncations().note(table.id(), epoch);
          compaction.recount(table);
        };
    runBetweenFlushes(table, () -> IoTask.answer(answer, end));
  }

  /**
   * Ends the flushes of a table that no shard has any more.
   *
   * @param last runs after the running job, and may block
   */
  void remove(Table table, Runnable last) {
    afterCut(
        table,
        queue -> {
          queue.isDropped = true;
          enqueue(queue, last);
        });
  }

  /**
   * Gives the running jobs up, and begins no other one. The commit log has their writes.
   *
   * @param done called when no job and no task runs
   */
  void stop(Runnable done) {
    thread.execute(() -> {
      isStopped = true;
      whenIdle.add(done);
      advance(List.copyOf(queues.values()));
    });
  }

  // ---- the queues ----

  /** Takes the next steps for some tables. Called after each change of their state. */
  private void advance(List<TableFlush> changed) {
    List<TableFlush> due = changed.stream().filter(TableFlush::mayFreeze).toList();
    if (!due.isEmpty() && !isStopped) {
      new Freeze(due).begin();
    }
    for (TableFlush queue : changed) {
      if (!queue.isRunning) {
        advanceIdle(queue);
      }
    }
    if (isStopped && smallThreads.isIdle() && largeThreads.isIdle()) {
      takeAll(whenIdle).forEach(Runnable::run);
    }
  }

  private void advanceIdle(TableFlush queue) {
    queue.forgetDiscarded();
    if (isStopped) {
      queue.waiting.clear();
      queue.callers.addAll(takeAll(queue.unfrozenCallers));
      takeAll(queue.callers).forEach(caller -> caller.failed(closed()));
    } else if (queue.waiting.isEmpty()) {
      noteFailure(queue.table, null);
      queue.isUrgent &= queue.isRequested || queue.isFreezing;
      takeAll(queue.callers).forEach(caller -> caller.succeeded(Done.DONE));
    }
    if (!queue.tasks.isEmpty() || queue.mayWrite()) {
      smallThreads.submit(queue.turn, queue.isUrgent || !queue.tasks.isEmpty());
    } else if (queue.isDropped) {
      queues.remove(queue.table);
    }
  }

  private static IOException closed() {
    return new IOException("the storage engine is closed");
  }

  private void noteFailure(Table table, @Nullable String reason) {
    failures.compute(table, (_, _) -> reason);
    failure = failures.isEmpty() ? null : failures.values().iterator().next();
  }

  private static <T> List<T> takeAll(List<T> from) {
    List<T> all = List.copyOf(from);
    from.clear();
    return all;
  }

  /** The jobs and the tasks of a table take turns. */
  private void takeTurn(TableFlush queue, Executor worker) {
    queue.isRunning = true;
    queue.hasRunTasks = !queue.mayWrite() || (!queue.tasks.isEmpty() && !queue.hasRunTasks);
    if (!queue.hasRunTasks) {
      Writing writing = new Writing(queue);
      worker.execute(() -> writing.begin(worker));
      return;
    }
    List<Runnable> tasks = takeAll(queue.tasks);
    worker.execute(() -> {
      tasks.forEach(Runnable::run);
      awaited.addAndGet(-tasks.size());
      thread.execute(() -> endTurn(queue, worker));
    });
  }

  private void endTurn(TableFlush queue, Executor worker) {
    queue.isRunning = false;
    smallThreads.release(worker);
    advance(List.of(queue));
  }

  /** Runs a task later. Two shards keep the time, because one of them may be busy for long. */
  private void schedule(long nanos, Executor where, Runnable task) {
    AtomicBoolean isDue = new AtomicBoolean();
    Runnable once =
        () -> {
          if (!isDue.getAndSet(true)) {
            where.execute(task);
          }
        };
    Shards all = environment.shards();
    int first = Math.floorMod(timers.getAndIncrement(), all.count());
    all.get(first).schedule(nanos, once);
    all.get((first + 1) % all.count()).schedule(nanos, once);
  }

  /** Takes the memtables of some tables from all shards at once. */
  private final class Freeze {
    private final long number = ++freezes;
    private final List<TableFlush> tables;
    private final Map<TableFlush, List<Callback<Done, IOException>>> callers =
        new LinkedHashMap<>();
    private final Queue<TableFlush.Frozen> handedOver = new ConcurrentLinkedQueue<>();
    private final AtomicInteger missingShards = new AtomicInteger(environment.shards().count());

    Freeze(List<TableFlush> tables) {
      this.tables = tables;
    }

    void begin() {
      for (TableFlush queue : tables) {
        queue.isRequested = false;
        queue.isFreezing = true;
        queue.lastFreeze = number;
        callers.put(queue, takeAll(queue.unfrozenCallers));
      }
      for (Shard shard : environment.shards().all()) {
        shard.execute(() -> shards.get(shard.index()).handOver(number, tables, this::arrived));
      }
      schedule(LATE_SHARD_NANOS, Runnable::run, this::checkLateShards);
    }

    /** Called on each shard. */
    private void arrived(List<TableFlush.Frozen> frozen) {
      handedOver.addAll(frozen);
      if (missingShards.decrementAndGet() == 0) {
        thread.execute(() -> {
          callers.forEach((queue, ofTable) -> queue.callers.addAll(ofTable));
          collect();
        });
      }
    }

    /** A busy shard must not keep the others from freeing memory. Callers wait for all shards. */
    private void checkLateShards() {
      if (missingShards.get() == 0 || isStopped) {
        return;
      }
      if (memory.usedShare() > 0.5) {
        thread.execute(this::collect);
      }
      schedule(LATE_SHARD_NANOS, Runnable::run, this::checkLateShards);
    }

    private void collect() {
      for (TableFlush.Frozen each = handedOver.poll(); each != null; each = handedOver.poll()) {
        TableFlush queue = each.owner().flush;
        queue.waiting.add(each);
        files.unrepaired().expect(queue.table.id(), each.memtable().minTimestampMicros());
      }
      tables.forEach(queue -> queue.isFreezing &= queue.lastFreeze != number);
      advance(tables);
      flushIfHalfFull();
    }
  }

  /** Runs one job on the threads. */
  private final class Writing {
    private final TableFlush queue;
    private final List<TableFlush.Frozen> batch;
    private final List<Callback<Done, IOException>> callers;
    private final boolean isUrgent;
    private final FlushJob job;
    private final long sinceNanos = environment.clock().nanos();
    private int missingParts;
    private volatile @Nullable IOException cause;

    Writing(TableFlush queue) {
      this.queue = queue;
      this.batch = takeAll(queue.waiting);
      this.callers = takeAll(queue.callers);
      this.isUrgent = queue.isUrgent;
      this.job =
          new FlushJob(
              files, queue.table, batch.stream().map(TableFlush.Frozen::memtable).toList(), limits);
    }

    /** Called on the worker. */
    void begin(Executor worker) {
      List<GuardedFlush> parts;
      try {
        parts = job.begin(environment.clock().wallSeconds());
      } catch (IOException e) {
        cause = e;
        finish(worker);
        return;
      }
      if (job.isLarge()) {
        thread.execute(() -> {
          missingParts = parts.size();
          parts.forEach(this::submit);
          smallThreads.release(worker);
        });
      } else {
        step(parts.getFirst(), worker, () -> finish(worker));
      }
    }

    private void submit(GuardedFlush part) {
      largeThreads.submit(
          worker ->
              worker.execute(
                  () -> step(part, worker, () -> thread.execute(() -> partEnded(worker)))),
          isUrgent);
    }

    private void partEnded(Executor worker) {
      largeThreads.release(worker);
      if (--missingParts == 0) {
        smallThreads.submit(last -> last.execute(() -> finish(last)), true);
      }
    }

    /** Called on the worker. */
    private void step(GuardedFlush part, Executor worker, Runnable ended) {
      long beganNanos = environment.clock().nanos();
      try {
        if (isStopped) {
          cause = closed();
        } else if (cause == null && !part.step(stepRows, STEP_BYTES)) {
          pause(environment.clock().nanos() - beganNanos, worker, () -> step(part, worker, ended));
          return;
        }
      } catch (IOException e) {
        cause = e;
      }
      ended.run();
    }

    /** Called on the worker. */
    private void finish(Executor worker) {
      IOException ofParts = cause;
      try {
        if (ofParts == null) {
          events.flushed(queue.table.id(), job.publish());
          batch.forEach(TableFlush.Frozen::release);
        } else {
          job.discard();
        }
      } catch (IOException e) {
        if (ofParts == null) {
          cause = e;
        } else {
          events.backgroundWorkFailed("ending a flush", e);
        }
      }
      thread.execute(() -> {
        IOException last = cause;
        if (last == null) {
          succeeded();
        } else {
          failed(last);
        }
        endTurn(queue, worker);
      });
    }

    private void succeeded() {
      lastCompletedNanos = environment.clock().nanos();
      completed.increment();
      completedNanos.add(lastCompletedNanos - sinceNanos);
      queue.backoff.reset();
      queue.isBackingOff = false;
      noteFailure(queue.table, null);
      compaction.consider(queue.table);
      callers.forEach(caller -> caller.succeeded(Done.DONE));
    }

    private void failed(IOException reason) {
      queue.waiting.addAll(0, batch);
      if (!isStopped) {
        noteFailure(queue.table, String.valueOf(reason.getMessage()));
        events.backgroundWorkFailed("flushing " + queue.table.directory(), reason);
        backOff(queue);
      }
      callers.forEach(caller -> caller.failed(reason));
    }
  }

  private void backOff(TableFlush queue) {
    if (!queue.isBackingOff) {
      queue.isBackingOff = true;
      schedule(
          queue.backoff.nextNanos(),
          thread,
          () -> {
            queue.isBackingOff = false;
            advance(List.of(queue));
          });
    }
  }

  /**
   * A flush begins when half of the memory is used, and should end before writes are paced. If less
   * is used, the flush has another reason, and somebody may wait for it. Only background work is
   * patient.
   */
  private void pause(long workedNanos, Executor worker, Runnable next) {
    double urgency = (memory.usedShare() - 0.5) / (WritePacer.PACED_MEMORY - 0.5);
    boolean hurries =
        (urgency < 0 || awaited.get() > 0) && environment.clock().nanos() >= patientUntilNanos;
    long nanos = files.pacer().afterNeeded(workedNanos, hurries ? 1 : urgency);
    if (nanos == 0) {
      worker.execute(next);
    } else {
      schedule(nanos, worker, next);
    }
  }
}
