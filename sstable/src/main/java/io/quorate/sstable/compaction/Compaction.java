package io.quorate.sstable.compaction;

import io.quorate.environment.Clock;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.sstable.compaction.CompactionPlanner.Due;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.memtable.OldestWrites;
import io.quorate.sstable.strategy.CompactionPlan;
import io.quorate.sstable.strategy.CompactionStrategy;
import io.quorate.sstable.table.Backlog;
import io.quorate.sstable.table.CrashLoopGuard;
import io.quorate.sstable.table.PurgeLimit;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableManifest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compacts SSTables in the background: when the {@link CompactionStrategy} of a table asks for it,
 * and on requests of administrators ({@link Maintenance}).
 *
 * <p>One thread decides, and others do the work. The {@link CompactionPlanner} chooses a job,
 * {@link CompactionSpace} tells if the disk has room for it, the {@link CompactionScheduler} gives
 * it threads, and the {@link StageRunner} runs it on them. This class connects them.
 *
 * <p>A failed job changes nothing, but the {@linkplain MergeStage stages} that it has completed
 * stay. Its table is then left alone for a time that doubles with each failure. If a job meets a
 * bug, or the process ends during it several times, its files are set aside ({@link
 * CrashLoopGuard}). They are still read, and compactions of the other files keep the tombstones
 * that may cover their data.
 *
 * <p>All methods run on the deciding thread, except {@link #consider}, {@link #request} and {@link
 * #stop}, and those that say otherwise.
 */
public final class Compaction {
  /** The time for which a table is left alone after a cancellation, or while there is no space. */
  static final long REST_NANOS = 60_000_000_000L;

  /** The usual size of a thread's buffers, without the memory for sorting. */
  private static final long BUFFER_BYTES = 8 << 20;

  private final Environment environment;
  private final Clock clock;
  private final TableFiles files;
  private final Maintenance maintenance;
  private final StorageEvents events;
  private final Executor thread;
  private final CompactionScheduler<ScheduledJob, Executor> scheduler;
  private final CompactionPlanner planner;
  private final CompactionSpace space;
  private final StageRunner runner;
  private final OwnRequests ownRequests;
  private volatile CompactionOptions options = CompactionOptions.DEFAULT;
  private final PurgeRule purgeRule;
  private volatile PurgeLimit purgeLimit = PurgeLimit.EVERYTHING;

  /** The queue of a dropped table stays, closed, as long as a timer may ask for it. */
  private final Map<Table, CompactionQueue> queues = new WeakHashMap<>();

  /** Requested jobs that wait for a thread. */
  private final ArrayDeque<ScheduledJob> ready = new ArrayDeque<>();

  /** Tables that may have due compactions, in the order in which they are checked. */
  private final Set<Table> considered = new LinkedHashSet<>();

  /** Number of due compactions that wait. */
  private int pendingDue;

  private final AtomicInteger pacedTables = new AtomicInteger();

  private volatile boolean isRequestWaiting;

  private final List<Stop> stops = new ArrayList<>();

  private volatile int runningCount;
  private volatile int pendingCount;
  private final AtomicLong failed = new AtomicLong();

  /** Waits until certain jobs have ended. */
  private record Stop(Predicate<ScheduledJob> awaited, Runnable then) {}

  /** The memtables of the shards, whose data a purged tombstone may cover. */
  public interface Memtables {
    /** Adds the oldest writes in the memtables of a table. Called on the shard. */
    void addOldestWrites(int shardIndex, UUID tableId, OldestWrites.Union union);
  }

  public Compaction(
      Environment environment,
      TableFiles files,
      Memtables memtables,
      Maintenance.Checkpoint checkpoint,
      PurgeRule purgeRule,
      StorageEvents events) {
    this.purgeRule = purgeRule;
    this.environment = environment;
    this.clock = environment.clock();
    this.files = files;
    this.events = events;
    this.thread = environment.background().serial("compaction");
    this.scheduler =
        new CompactionScheduler<>(
            () -> options.threads(),
            () -> files.parallelism().fitting(BUFFER_BYTES),
            number -> environment.background().serial("compaction-" + number));
    this.space = new CompactionSpace(this, scheduler, clock, files, events);
    this.planner = new CompactionPlanner(this, scheduler, space, files, events);
    this.runner = new StageRunner(this, environment, files, memtables, events);
    this.ownRequests = new OwnRequests(this, thread, files, events);
    this.maintenance = new Maintenance(files, this, checkpoint, events);
  }

  /** May be called on any thread. */
  public Maintenance maintenance() {
    return maintenance;
  }

  /** Replaces the check for older data outside a compaction. May be called on any thread. */
  public void limitPurges(PurgeLimit limit) {
    purgeLimit = limit;
  }

  /**
   * Counts the compactions that are due for some SSTables of a table. May be called on any thread.
   */
  public static int countDue(Table table, List<SSTable> sstables, TableFiles files) {
    return table
        .settings()
        .compaction()
        .strategy()
        .due(CompactionQueue.candidates(sstables, Set.of(), files.lastSpace()), files.nowSeconds())
        .size();
  }

  /** Returns the number of tables whose backlog paces writes. May be called on any thread. */
  public int pacedTables() {
    return pacedTables.get();
  }

  /** See {@link MergeSpeed}. May be called on any thread. */
  public long mergedBytesPerSecond() {
    return runner.mergedBytesPerSecond();
  }

  // ---- for jobs, on any thread ----

  TableFiles files() {
    return files;
  }

  CompactionOptions options() {
    return options;
  }

  /** Returns whether other work waits for the running jobs. Then none of them is optional. */
  boolean isWorkWaiting() {
    return isRequestWaiting || pendingCount > 0;
  }

  PurgeLimit purgeLimit() {
    return purgeLimit;
  }

  long nowSeconds() {
    return clock.wallSeconds();
  }

  /** Returns the time up to which values and snapshots have surely expired. */
  public long confirmedSeconds() {
    return purgeRule.confirmedSeconds(clock.wallSeconds());
  }

  /** Returns the tombstones of a table that can be purged now. */
  PurgeRule.Horizon horizon(Table table) {
    return purgeRule
        .horizon(table.id(), table.settings(), confirmedSeconds())
        .except(table.keptTombstones());
  }

  boolean isSetAside(long fileNumber) {
    return files.crashGuard().isAnySetAside()
        && files.crashGuard().isSetAside(CrashLoopGuard.ofFile(fileNumber));
  }

  boolean needsIndexBuild(Table table, SSTable sstable) {
    return table.lacksIndex(sstable)
        && !isSetAside(sstable.number())
        && !files.crashGuard().isSetAside(CrashLoopGuard.ofFlush(table.id()));
  }

  /** Returns the numbers of the files of writes that may be restored now. */
  List<Long> restorableWrites(Table table) {
    return files.quarantined().writesOf(table).stream()
        .map(TableManifest.Listed::number)
        .filter(number -> !isSetAside(number))
        .toList();
  }

  // ---- decisions ----

  CompactionQueue queue(Table table) {
    return queues.computeIfAbsent(table, unknown -> new CompactionQueue(environment.random()));
  }

  /** Schedules the next check for expired data, which can make a compaction due without a flush. */
  private void planCheck(Table table) {
    long nanos = TimeUnit.SECONDS.toNanos(table.settings().compaction().expiredCheckSeconds());
    int number = queue(table).planCheck(nanos);
    if (number > 0) {
      Runnable look =
          () -> {
            if (queue(table).beginCheck(number)) {
              considerNow(table);
            }
          };
      later(nanos, look);
    }
  }

  void later(long nanos, Runnable task) {
    environment.shards().get(0).schedule(nanos, () -> thread.execute(task));
  }

  /** Changes the options. May be called on any thread. */
  void configure(CompactionOptions next) {
    runner.limitTo(next.bytesPerSecond());
    thread.execute(() -> {
      if (next.isAutomatic() != options.isAutomatic()) {
        files.tables().values().forEach(this::planCount);
      }
      options = next;
      files.shareSortMemory(scheduler.mostJobsAtOnce());
      if (!next.isAutomatic()) {
        // Paused jobs would keep their space, and block the requests for their tables.
        scheduler.running().stream()
            .filter(each -> each.request() == null)
            .forEach(each -> each.task().cancel());
      }
      schedule();
    });
  }

  CompactionHistory history() {
    return runner.history();
  }

  CompactionStats stats() {
    return runner.stats(pendingCount, runningCount, failed.get());
  }

  /**
   * Checks in the background whether compactions of the table are due. May be called on any thread.
   */
  public void consider(Table table) {
    thread.execute(() -> considerNow(table));
  }

  /** Counts the backlog of a table that has lost SSTables. May be called on any thread. */
  public void recount(Table table) {
    if (table.backlog().runs() > 0) {
      thread.execute(() -> planCount(table));
    }
  }

  /** Checks the tables again that were checked before. May be called on any thread. */
  public void considerAll() {
    thread.execute(() ->
        files.tables().values().stream()
            .filter(table -> queues.containsKey(table) && queue(table).isCheckPlanned())
            .forEach(this::considerNow));
  }

  void considerNow(Table table) {
    if (!scheduler.isStopped() && !queue(table).isClosed()) {
      planCheck(table);
      ownRequests.plan(table);
      unsuspend(each -> each.table() == table);
      considered.add(table);
      schedule();
      planCount(table);
    }
  }

  void planCount(Table table) {
    long nanos = scheduler.isStopped() ? -1 : queue(table).planCount();
    if (nanos >= 0) {
      later(nanos, () -> countWaiting(table));
    }
  }

  /** Counts the backlog of a table, and its due compactions that wait. One may begin as a guest. */
  private void countWaiting(Table table) {
    CompactionQueue queue = queue(table);
    long beginNanos = clock.nanos();
    List<CompactionPlan> waiting = planner.waiting(table);
    Backlog backlog = planner.backlog(table);
    pacedTables.addAndGet(Boolean.compare(backlog.pacesWrites(), table.backlog().pacesWrites()));
    table.noteBacklog(backlog);
    queue.counted(clock.nanos() - beginNanos);
    pendingDue += waiting.size() - queue.due;
    queue.due = waiting.size();
    pendingCount = pendingDue + ready.size();
    if (beginGuest(table, waiting)) { // may sample rows, which must not delay the next count
      planCount(table);
    }
  }

  /**
   * Begins or continues a merge of a table on a busy thread. Returns false if it has no merge that
   * is {@linkplain CompactionScheduler#mostGuestBytes small enough}.
   */
  private boolean beginGuest(Table table, List<CompactionPlan> waiting) {
    // While a request waits for the stage of a large merge, only smaller merges may begin.
    boolean isAwaited =
        queue(table).isAwaited()
            && scheduler.running().stream()
                .anyMatch(
                    each -> each.table() == table && each.isNeeded() && scheduler.hasThread(each));
    OptionalLong room = scheduler.mostGuestBytes(isAwaited);
    if (room.isEmpty() || !options.isAutomatic()) {
      return false;
    }
    long mostBytes = room.getAsLong();
    ScheduledJob parked =
        scheduler.unparkFirst(
            each -> each.table() == table && each.isNeeded() && each.inputBytes() <= mostBytes);
    if (parked != null) {
      resume(parked);
      return true;
    }
    if (!(queue(table).isOpen() || (isAwaited && !queue(table).isPaused()))
        || waiting.stream().allMatch(plan -> plan.inputBytes() > mostBytes)) {
      return false;
    }
    Due due = planner.smallMerge(table, mostBytes);
    if (due != null) {
      begin(announce(due));
    }
    return due != null;
  }

  /** Accepts a request. May be called on any thread. */
  void request(MaintenanceRequest request) {
    thread.execute(() -> {
      queue(request.table).waiting.add(request);
      unsuspend(each -> each.table() == request.table);
      beginWaiting(request.table);
      schedule();
    });
  }

  /**
   * Cancels the jobs of a table, or of all tables when it is null, and begins no further ones. May
   * be called on any thread.
   *
   * @param then runs when all of these jobs have ended
   */
  public void stop(@Nullable Table table, Runnable then) {
    thread.execute(() -> {
      if (table == null) {
        scheduler.stop();
      } else {
        queue(table).close();
        giveUpRequest(table);
        countWaiting(table);
        beginWaiting(table);
      }
      for (ScheduledJob each : scheduler.running()) {
        if (table == null || each.table() == table) {
          each.task().cancel();
        }
      }
      stops.add(new Stop(each -> table == null || each.table() == table, then));
      endCancelled();
      endStops();
      schedule();
    });
  }

  /** Gives up the request of a dropped table. It ends when its running jobs have. */
  private void giveUpRequest(Table table) {
    CompactionQueue queue = queue(table);
    MaintenanceRequest request = queue.current;
    if (request != null) {
      request.noteDrop();
      ready.stream()
          .filter(each -> each.request() == request)
          .forEach(each -> request.ended(each.job(), true));
      ready.removeIf(each -> each.request() == request);
      if (request.isOver()) {
        queue.current = null;
        request.end();
      }
    }
  }

  /**
   * Cancels the requests of a kind that have made their jobs. May be called on any thread.
   *
   * @param then runs when none of these jobs can take effect any more
   */
  void cancel(StorageTask.Kind kind, Runnable then) {
    thread.execute(() -> {
      Stream.concat(scheduler.running().stream(), ready.stream())
          .filter(each -> each.task().kind() == kind)
          .forEach(each -> each.task().cancel());
      stops.add(new Stop(each -> each.task().kind() == kind && each.task().isCancelled(), then));
      endCancelled();
      endStops();
    });
  }

  /** Ends the parked jobs that were cancelled, so that nothing waits for their turn. */
  private void endCancelled() {
    unsuspend(each -> each.job().isCancelled());
    scheduler.unpark(each -> each.job().isCancelled()).forEach(each -> ended(each, true));
  }

  /** Lets some suspended merges check their room again. */
  private void unsuspend(Predicate<ScheduledJob> chosen) {
    scheduler.unsuspend(chosen).forEach(each -> queue(each.table()).reclaiming.add(each.job()));
  }

  private void endStops() {
    for (Stop stop : List.copyOf(stops)) {
      if (scheduler.running().stream().noneMatch(stop.awaited)) {
        stops.remove(stop);
        stop.then.run();
      }
    }
  }

  /**
   * Begins the next request for a table if no other job runs on it. Refuses all if the table was
   * dropped.
   */
  private void beginWaiting(Table table) {
    CompactionQueue queue = queue(table);
    while (queue.isClosed() && !queue.waiting.isEmpty()) {
      queue.waiting.remove().refuse();
    }
    while (!scheduler.isStopped()
        && !queue.isClosed()
        && queue.isIdle()
        && !queue.waiting.isEmpty()) {
      MaintenanceRequest request = queue.waiting.remove();
      List<CompactionJob> jobs = request.begin();
      if (jobs.isEmpty()) {
        request.end();
      } else {
        queue.current = request;
        for (CompactionJob job : jobs) {
          ready.add(new ScheduledJob(job, request.task, JobReason.REQUEST, clock.nanos(), request));
        }
      }
    }
  }

  /** Starts jobs on idle threads. */
  void schedule() {
    scheduler.fillThreads(
        this::nextNew,
        next -> {
          begin(next);
          planCount(next.table());
        },
        this::resume);
    isRequestWaiting =
        !ready.isEmpty()
            || scheduler.running().stream()
                .anyMatch(each -> !queue(each.table()).waiting.isEmpty());
  }

  /**
   * The next requested job, or else a due one. Beside a running request, due jobs come first. A job
   * waits while other jobs use the space that it needs.
   */
  private @Nullable ScheduledJob nextNew() {
    ScheduledJob due =
        scheduler.running().stream().anyMatch(each -> each.request() != null) ? nextDue() : null;
    if (due != null) {
      return due;
    }
    ScheduledJob asked = ready.peek();
    if (asked == null || space.mustWait(asked)) {
      return nextDue();
    }
    space.endWait();
    return ready.remove();
  }

  /** The most urgent due job of the next table; null when nothing is due. */
  private @Nullable ScheduledJob nextDue() {
    if (!options.isAutomatic()) {
      return null;
    }
    for (Table table : List.copyOf(considered)) {
      considered.remove(table);
      StorageTask task = new StorageTask(StorageTask.Kind.COMPACTION, table.id());
      Due due = planner.due(table, task);
      if (due != null) {
        considered.add(table);
        return announce(due);
      }
    }
    return null;
  }

  private ScheduledJob announce(Due due) {
    StorageTask task = due.job().task;
    task.begin(due.job().inputBytes());
    events.taskBegan(task);
    return new ScheduledJob(due.job(), task, due.reason(), clock.nanos(), null);
  }

  Merges merges(Table table, List<SSTable> tables) {
    return new Merges(
        this, events, table, tables, space.usableBytes(table) - queue(table).reservedBytes());
  }

  /** Begins no due compaction of a table for some time. */
  void pause(Table table, long nanos) {
    queue(table).pause();
    planCount(table);
    later(
        nanos,
        () -> {
          queue(table).resume();
          considerNow(table);
        });
  }

  private void begin(ScheduledJob work) {
    CompactionJob job = work.job();
    long usable = work.request() == null ? Long.MAX_VALUE : space.usableBytes(job.table);
    queue(job.table).began(job);
    scheduler.began(work);
    runningCount = scheduler.running().size();
    if (job.spaceBytes() > Math.max(0, usable)) {
      refuse(work, job.spaceBytes(), usable);
    } else {
      beginStage(work);
    }
  }

  /**
   * Continues a parked job, if the disk still has room for it. A due merge also ends early for a
   * request, which might otherwise wait for hours.
   */
  private void resume(ScheduledJob work) {
    CompactionJob job = work.job();
    job.nextStage();
    long needed = job.leastSpaceBytes();
    long usable = space.usableBytes(job.table) + job.spaceBytes();
    if (work.request() == null && queue(job.table).isAwaited()) {
      job.endEarly("a request for its table waits");
      ended(work, false);
    } else if (needed <= usable) {
      beginStage(work);
    } else if (space.maySuspend(work)) {
      scheduler.suspend(work);
      queue(job.table).reclaiming.remove(job);
      space.postpone(job.table, job.inputBytes());
    } else if (work.request() == null) {
      space.postpone(job.table, job.inputBytes());
      job.endEarly("the disk has too little room");
      ended(work, false);
    } else {
      refuse(work, needed, usable);
    }
  }

  private void refuse(ScheduledJob work, long neededBytes, long usableBytes) {
    work.job().fail(space.shortage(work.job(), neededBytes, usableBytes));
    ended(work, false);
  }

  private void beginStage(ScheduledJob work) {
    CompactionJob job = work.job();
    if (job.fileNumbers().stream().anyMatch(this::isSetAside)) {
      job.fail(
          new IOException(
              StageRunner.describe(job, job.fileNumbers())
                  + " are set aside; 'nodetool info' says why"));
      ended(work, false);
      return;
    }

    List<CompactionJob> shares =
        job.divide(scheduler.threadsForStage(files.parallelism().threads()));
    List<Executor> workers = scheduler.takeThreads(work, shares.size());
    runner.run(
        work,
        shares,
        workers,
        cancelled -> thread.execute(() -> stageEnded(work, workers, cancelled)));
  }

  private void stageEnded(ScheduledJob work, List<Executor> workers, boolean cancelled) {
    scheduler.returnThreads(work, workers);
    if (work.job().hasNextStage() && !work.job().isCancelled()) {
      scheduler.park(work);
      schedule();
      planCount(work.table());
    } else {
      ended(work, cancelled || work.job().hasNextStage());
    }
  }

  private void ended(ScheduledJob work, boolean cancelled) {
    Table table = work.table();
    CompactionQueue queue = queue(table);
    scheduler.ended(work);
    runningCount = scheduler.running().size();
    queue.ended(work.job());
    if (table.settings().compaction().logsAll()) {
      events.compactionEnded(table.directory(), work.account(cancelled, clock.nanos()));
    }
    if (work.job().failure() != null) {
      failed.incrementAndGet();
    }
    if (work.request() == null) {
      endDue(work, cancelled);
    } else {
      work.request().ended(work.job(), cancelled);
      if (work.request().isOver()) {
        queue.current = null;
        work.request().end();
      }
    }
    considered.add(table);
    beginWaiting(table);
    endStops();
    schedule();
    planCount(table);
  }

  private void endDue(ScheduledJob work, boolean cancelled) {
    Table table = work.table();
    IOException failure = work.job().failure();
    if (failure != null) {
      work.task().end(StorageTask.State.FAILED, FileFailure.describe(failure));
      if (!(failure instanceof CorruptFileException)) {
        events.backgroundWorkFailed("compacting " + table.directory(), failure);
      }
      pause(table, queue(table).backoff.nextNanos());
    } else if (cancelled) {
      work.task().end(StorageTask.State.CANCELLED, null);
      pause(table, REST_NANOS);
    } else if (work.job().earlyEnd() != null) {
      work.task().end(StorageTask.State.CANCELLED, work.job().earlyEnd());
    } else {
      work.task().end(StorageTask.State.DONE, null);
      queue(table).backoff.reset();
    }
  }
}
