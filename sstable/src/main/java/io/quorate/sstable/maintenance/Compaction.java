package io.quorate.sstable.maintenance;

import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Invariant;
import io.quorate.environment.Pacer;
import io.quorate.environment.Throttle;
import io.quorate.sstable.compaction.CompactionCandidate;
import io.quorate.sstable.compaction.CompactionPlan;
import io.quorate.sstable.compaction.CompactionSettings;
import io.quorate.sstable.compaction.CompactionStrategy;
import io.quorate.sstable.compaction.DiskSpace;
import io.quorate.sstable.compaction.TombstoneRule;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.table.Backlog;
import io.quorate.sstable.table.CrashLoopGuard;
import io.quorate.sstable.table.PurgeLimit;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.SetAsideWork;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableManifest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compacts SSTables in the background: when the {@link CompactionStrategy} of a table asks for it,
 * and on requests of administrators ({@link Maintenance}).
 *
 * <p>One thread decides, and others do the work. Each runs one job in steps of a few milliseconds.
 * Between two steps a job can be cancelled. It also gets a pause from the {@link Pacer}. If all
 * threads are busy, a much smaller merge runs as a <i>guest</i> on one of them, and their steps
 * take turns. Otherwise flushed runs would pile up behind a large merge, and stop the writes.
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
  private static final long REST_NANOS = 60_000_000_000L;

  /** The reason of the merges that the {@link GarbageRule} plans. */
  private static final String GARBAGE = "garbage";

  private static final String DUE = "due";
  private static final String STRONG = "strong compression";

  /** Enough for one merge on each of the upper levels. */
  private static final int MOST_GUESTS = 3;

  /** A snapshot that stays longer than this is probably not that of a backup. */
  private static final long MAX_SUSPENDED_NANOS = TimeUnit.DAYS.toNanos(1);

  /** A shorter pause is not worth a timer. */
  private static final long SHORTEST_PAUSE_NANOS = 1_000_000;

  /** The usual size of a thread's buffers, without the memory for sorting. */
  private static final long BUFFER_BYTES = 8 << 20;

  private final Environment environment;
  private final Clock clock;
  private final TableFiles files;
  private final Memtables memtables;
  private final Maintenance maintenance;
  private final StorageEvents events;
  private final Executor thread;
  private final Throttle throttle;
  private final MergeSpeed speed = new MergeSpeed();
  private volatile CompactionOptions options = CompactionOptions.DEFAULT;
  private final PurgeRule purgeRule;
  private volatile PurgeLimit purgeLimit = PurgeLimit.EVERYTHING;
  private boolean stopped;

  /** The queue of a dropped table stays, closed, as long as a timer may ask for it. */
  private final Map<Table, CompactionQueue> queues = new WeakHashMap<>();

  /** The worker threads that have no job, or only guests. */
  private final ArrayDeque<Executor> idle = new ArrayDeque<>();

  private final List<Executor> threads = new ArrayList<>();

  /** The running jobs that share a thread in their present stage. */
  private final List<Running> guests = new ArrayList<>();

  /** Requested jobs that wait for a thread. */
  private final ArrayDeque<Running> ready = new ArrayDeque<>();

  /** Tables that may have due compactions, in the order in which they are checked. */
  private final Set<Table> considered = new LinkedHashSet<>();

  /** The request that waits for the space of other jobs, and the end of that wait. */
  private @Nullable Running awaitingSpace;

  private long spaceDeadlineNanos;

  /** Number of due compactions that wait. */
  private int pendingDue;

  private final AtomicInteger pacedTables = new AtomicInteger();

  /** True if other work waits for the running jobs. Then none of them is optional. */
  private volatile boolean isRequestWaiting;

  private final List<Running> running = new ArrayList<>();

  /** The running jobs that are between two stages, and have no thread. */
  private final ArrayDeque<Running> parked = new ArrayDeque<>();

  /**
   * Merges of garbage that wait until a snapshot releases their inputs. Only the last stage frees
   * the inputs that span all tokens, so a merge that began anew after each backup would never free
   * them.
   */
  private final List<Running> suspended = new ArrayList<>();

  /** True if a parked job gets the next thread. Parked jobs and new ones take turns. */
  private boolean isTurnOfParked;

  private final List<Stop> stops = new ArrayList<>();

  private volatile int runningCount;
  private volatile int pendingCount;
  private final AtomicLong completed = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong readBytes = new AtomicLong();
  private final AtomicLong writtenBytes = new AtomicLong();
  private final CompactionHistory history = new CompactionHistory();

  /** A running job. The request is null when the strategy asked for the job. */
  private record Running(
      CompactionJob job,
      StorageTask task,
      String why,
      long sinceNanos,
      @Nullable MaintenanceRequest request) {}

  /** Waits until certain jobs have ended. */
  private record Stop(Predicate<Running> awaited, Runnable then) {}

  /** The memtables of the shards, whose data a purged tombstone may cover. */
  public interface Memtables {
    /** Returns the least timestamp in the memtables of a table. Called on the shard. */
    long minTimestampMicros(int shardIndex, UUID tableId);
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
    this.throttle = new Throttle(clock, 0);
    this.files = files;
    this.events = events;
    this.thread = environment.background().serial("compaction");
    this.memtables = memtables;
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
    return speed.bytesPerSecond();
  }

  // ---- for jobs, on any thread ----

  TableFiles files() {
    return files;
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

  /** Returns the SSTables of a table that are not set aside. */
  private List<SSTable> compactable(Table table) {
    return table.version().tables().stream().filter(each -> !isSetAside(each.number())).toList();
  }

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

  private void later(long nanos, Runnable task) {
    environment.shards().get(0).schedule(nanos, () -> thread.execute(task));
  }

  /** Changes the options. May be called on any thread. */
  void configure(CompactionOptions next) {
    throttle.limitTo(next.bytesPerSecond());
    thread.execute(() -> {
      if (next.isAutomatic() != options.isAutomatic()) {
        files.tables().values().forEach(this::planCount);
      }
      options = next;
      files.shareSortMemory(mostThreads() + mostGuests());
      if (!next.isAutomatic()) {
        // Paused jobs would keep their space, and block the requests for their tables.
        running.stream().filter(each -> each.request == null).forEach(each -> each.task.cancel());
      }
      schedule();
    });
  }

  CompactionHistory history() {
    return history;
  }

  CompactionStats stats() {
    return new CompactionStats(
        pendingCount,
        runningCount,
        completed.get(),
        failed.get(),
        readBytes.get(),
        writtenBytes.get());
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

  private void considerNow(Table table) {
    if (!stopped && !queue(table).isClosed()) {
      planCheck(table);
      planOwnRequests(table);
      unsuspend(each -> each.job.table == table);
      considered.add(table);
      schedule();
      planCount(table);
    }
  }

  /** Requests the restoration of writes that were set aside, and the build of missing indexes. */
  private void planOwnRequests(Table table) {
    if (!restorableWrites(table).isEmpty()) {
      requestOnce(
          table, StorageTask.Kind.SCRUB, "restoring writes of ", maintenance::restoreWrites);
    }
    if (table.version().tables().stream().anyMatch(sstable -> needsIndexBuild(table, sstable))) {
      requestOnce(table, StorageTask.Kind.INDEX_BUILD, "indexing ", maintenance::buildIndexes);
    }
  }

  /** Makes a request, unless one of its kind is under way or has just failed. */
  private void requestOnce(
      Table table,
      StorageTask.Kind kind,
      String what,
      BiConsumer<UUID, Callback<Done, IOException>> request) {
    CompactionQueue queue = queue(table);
    if (!queue.requested.add(kind)) {
      return;
    }
    Runnable again =
        () -> {
          queue.requested.remove(kind);
          considerNow(table);
        };
    request.accept(
        table.id(),
        Callback.of(
            done -> thread.execute(again),
            failure -> {
              if (files.tables().containsKey(table.id())) {
                events.backgroundWorkFailed(what + table.directory(), failure);
                later(REST_NANOS, again);
              }
            }));
  }

  private void planCount(Table table) {
    long nanos = stopped ? -1 : queue(table).planCount();
    if (nanos >= 0) {
      later(nanos, () -> countWaiting(table));
    }
  }

  /** Counts the backlog of a table, and its due compactions that wait. One may begin as a guest. */
  private void countWaiting(Table table) {
    CompactionQueue queue = queue(table);
    long beginNanos = clock.nanos();
    List<CompactionPlan> waiting = waiting(table);
    Backlog backlog = backlog(table);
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

  private Backlog backlog(Table table) {
    CompactionQueue queue = queue(table);
    CompactionSettings settings = table.settings().compaction();
    if (!settings.enabled() || queue.isClosed()) {
      return Backlog.NONE;
    }
    DiskSpace disk = files.lastSpace();
    List<SSTable> all = compactable(table);
    Set<SSTable> held = queue.reserved();
    suspended.forEach(each -> held.addAll(each.job.inputs));
    List<SSTable> mergeable = all.stream().filter(each -> !held.contains(each)).toList();
    int ofRuns = settings.strategy().backlog(CompactionQueue.candidates(mergeable, Set.of(), disk));
    int ofGarbage =
        queue.reclaiming.isEmpty() ? 0 : queue.garbage.backlog(CompactionJob.bytes(all), disk);
    int runs = Math.max(ofRuns, ofGarbage);
    boolean isBehind = runs > (table.backlog().pacesWrites() ? 0 : Backlog.PACED);
    return new Backlog(runs, ofGarbage > ofRuns, isBehind && canBeMerged(table));
  }

  /** Returns whether a merge of a table runs, or waits only for a thread. */
  private boolean canBeMerged(Table table) {
    CompactionQueue queue = queue(table);
    if (!options.isAutomatic()) {
      return false;
    }
    boolean isMerging =
        running.stream()
            .anyMatch(each ->
                each.job.table == table && each.request == null && !suspended.contains(each));
    if (queue.isShortOfSpace) {
      return isMerging && queue.garbage.isOverwritten(); // only such merges make room
    }
    List<CompactionCandidate> candidates = queue.candidates(compactable(table), files.lastSpace());
    return isMerging
        || (queue.isOpen()
            && !table.settings().compaction().strategy().due(candidates, nowSeconds()).isEmpty());
  }

  /**
   * Begins or continues a merge of a table on a busy thread, if it is at most half as large as each
   * merge that has a thread of its own. The last place is kept for a merge that is also that much
   * smaller than the other guests. Returns false if there is no such merge.
   */
  private boolean beginGuest(Table table, List<CompactionPlan> waiting) {
    // While a request waits for the stage of a large merge, only smaller merges may begin.
    boolean isAwaited =
        queue(table).isAwaited()
            && running.stream()
                .anyMatch(each -> each.job.table == table && isNeeded(each) && hasThread(each));
    if (stopped
        || threads.isEmpty()
        || (freeThreads() > 0 && !isAwaited)
        || guests.size() >= mostGuests()
        || !options.isAutomatic()) {
      return false;
    }
    boolean isLastGuest = guests.size() == mostGuests() - 1;
    long mostBytes =
        running.stream()
            .filter(each -> isNeeded(each) && hasThread(each))
            .filter(each -> isLastGuest || isAwaited || !guests.contains(each))
            .mapToLong(each -> each.job.inputBytes() / 2)
            .min()
            .orElse(Long.MAX_VALUE);
    for (Running each : List.copyOf(parked)) {
      if (each.job.table == table && isNeeded(each) && each.job.inputBytes() <= mostBytes) {
        parked.remove(each);
        resume(each);
        return true;
      }
    }
    if (!(queue(table).isOpen() || (isAwaited && !queue(table).isPaused()))
        || waiting.stream().allMatch(plan -> plan.inputBytes() > mostBytes)) {
      return false;
    }
    Merges merges = merges(table, compactable(table));
    StorageTask task = new StorageTask(StorageTask.Kind.COMPACTION, table.id());
    for (CompactionPlan plan :
        table.settings().compaction().strategy().due(merges.candidates(), nowSeconds())) {
      boolean isSmall = plan.inputBytes() <= mostBytes && !plan.isMove();
      CompactionJob job = isSmall ? merges.jobThatFits(plan, false, task) : null;
      if (job != null) {
        begin(announce(new Due(DUE, job)));
        return true;
      }
    }
    return false;
  }

  private boolean hasThread(Running work) {
    return !parked.contains(work) && !suspended.contains(work);
  }

  private static boolean isNeeded(Running work) {
    return work.request == null && !work.why.equals(STRONG);
  }

  /**
   * The compactions that would be due without the inputs of the running ones. With these inputs,
   * the leveled strategy finds nothing due while it merges flushed SSTables, however many further
   * ones wait.
   */
  private List<CompactionPlan> waiting(Table table) {
    CompactionSettings settings = table.settings().compaction();
    if (!settings.enabled() || queue(table).isClosed()) {
      return List.of();
    }
    List<CompactionCandidate> candidates =
        queue(table).candidates(compactable(table), files.lastSpace());
    return settings
        .strategy()
        .due(candidates.stream().filter(c -> !c.busy()).toList(), nowSeconds());
  }

  /** Accepts a request. May be called on any thread. */
  void request(MaintenanceRequest request) {
    thread.execute(() -> {
      queue(request.table).waiting.add(request);
      unsuspend(each -> each.job.table == request.table);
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
        stopped = true;
      } else {
        queue(table).close();
        giveUpRequest(table);
        countWaiting(table);
        beginWaiting(table);
      }
      for (Running each : running) {
        if (table == null || each.job.table == table) {
          each.task.cancel();
        }
      }
      stops.add(new Stop(each -> table == null || each.job.table == table, then));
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
          .filter(each -> each.request == request)
          .forEach(each -> request.ended(each.job, true));
      ready.removeIf(each -> each.request == request);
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
      Stream.concat(running.stream(), ready.stream())
          .filter(each -> each.task.kind() == kind)
          .forEach(each -> each.task.cancel());
      stops.add(new Stop(each -> each.task.kind() == kind && each.task.isCancelled(), then));
      endCancelled();
      endStops();
    });
  }

  /** Ends the parked jobs that were cancelled, so that nothing waits for their turn. */
  private void endCancelled() {
    unsuspend(each -> each.job.isCancelled());
    List<Running> cancelled = parked.stream().filter(each -> each.job.isCancelled()).toList();
    parked.removeAll(cancelled);
    cancelled.forEach(each -> ended(each, true));
  }

  /** Lets some suspended merges check their room again. */
  private void unsuspend(Predicate<Running> chosen) {
    for (Running each : suspended.stream().filter(chosen).toList()) {
      suspended.remove(each);
      queue(each.job.table).reclaiming.add(each.job);
      parked.add(each);
    }
  }

  /** The files of a suspended merge stay busy, which would stop all merges of a level. */
  private boolean maySuspend(Running work) {
    CompactionJob job = work.job;
    return work.why.equals(GARBAGE)
        && job.pinnedBytes() > 0
        && !job.isCancelled()
        && job.generation == job.table.generation()
        && clock.nanos() - job.stageBeganNanos < MAX_SUSPENDED_NANOS
        && !job.table.settings().compaction().hasLevels();
  }

  private void endStops() {
    for (Stop stop : List.copyOf(stops)) {
      if (running.stream().noneMatch(stop.awaited)) {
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
    while (!stopped && !queue.isClosed() && queue.isIdle() && !queue.waiting.isEmpty()) {
      MaintenanceRequest request = queue.waiting.remove();
      List<CompactionJob> jobs = request.begin();
      if (jobs.isEmpty()) {
        request.end();
      } else {
        queue.current = request;
        for (CompactionJob job : jobs) {
          String why = request.task.kind().toString().toLowerCase(Locale.ROOT);
          ready.add(new Running(job, request.task, why, clock.nanos(), request));
        }
      }
    }
  }

  /** Starts jobs on idle threads. */
  private void schedule() {
    while (threads.size() < mostThreads()) {
      threads.add(environment.background().serial("compaction-" + threads.size()));
      idle.add(threads.getLast());
    }
    while (!stopped && freeThreads() > 0) {
      Running next = mayBeginNew() ? nextNew() : null;
      isTurnOfParked = next != null;
      if (next != null) {
        begin(next);
        planCount(next.job.table);
      } else if (!parked.isEmpty()) {
        resume(parked.remove());
      } else {
        break;
      }
    }
    isRequestWaiting =
        !ready.isEmpty()
            || running.stream().anyMatch(each -> !queue(each.job.table).waiting.isEmpty());
  }

  /**
   * New and parked jobs take turns. Each parked job holds disk space, so their number is limited.
   */
  private boolean mayBeginNew() {
    return parked.isEmpty() || (!isTurnOfParked && parked.size() <= mostThreads());
  }

  private int mostThreads() {
    return Math.min(options.threads(), Math.max(2, files.parallelism().fitting(BUFFER_BYTES)));
  }

  private int freeThreads() {
    return mostThreads() - (threads.size() - idle.size());
  }

  private int mostGuests() {
    return Math.clamp(files.parallelism().fitting(BUFFER_BYTES) - mostThreads(), 1, MOST_GUESTS);
  }

  /**
   * The next requested job, or else a due one. Beside a running request, due jobs come first. A job
   * waits while other jobs use the space that it needs.
   */
  private @Nullable Running nextNew() {
    Running due = running.stream().anyMatch(each -> each.request != null) ? nextDue() : null;
    if (due != null) {
      return due;
    }
    Running asked = ready.peek();
    if (asked == null || mustWait(asked)) {
      return nextDue();
    }
    awaitingSpace = null;
    return ready.remove();
  }

  private boolean mustWait(Running asked) {
    CompactionJob job = asked.job;
    long usable = usableBytes(job.table);
    boolean lacksSpace = job.spaceBytes() > usable;
    return running.stream().anyMatch(each -> each.request == asked.request)
        ? lacksSpace || job.followsEarlierJobs()
        : lacksSpace && mayAwaitSpace(asked, usable);
  }

  /** The wait is limited, because due merges may never all end, and other requests wait behind. */
  private boolean mayAwaitSpace(Running asked, long usableBytes) {
    if (!asked.equals(awaitingSpace)) {
      awaitingSpace = asked;
      spaceDeadlineNanos = clock.nanos() + REST_NANOS;
      later(REST_NANOS, this::schedule);
    }
    long bytes = asked.job.spaceBytes();
    return bytes > 0
        && bytes <= usableBytes + takenBytes()
        && !asked.job.isCancelled()
        && spaceDeadlineNanos - clock.nanos() > 0;
  }

  /** The most urgent due job of the next table; null when nothing is due. */
  private @Nullable Running nextDue() {
    if (!options.isAutomatic()) {
      return null;
    }
    for (Table table : List.copyOf(considered)) {
      considered.remove(table);
      StorageTask task = new StorageTask(StorageTask.Kind.COMPACTION, table.id());
      Due due = due(table, task);
      if (due != null) {
        considered.add(table);
        return announce(due);
      }
    }
    return null;
  }

  private Running announce(Due due) {
    StorageTask task = due.job.task;
    task.begin(due.job.inputBytes());
    events.taskBegan(task);
    return new Running(due.job, task, due.why, clock.nanos(), null);
  }

  /** A due job and the reason for it. */
  record Due(String why, CompactionJob job) {}

  private @Nullable Due due(Table table, StorageTask task) {
    CompactionSettings settings = table.settings().compaction();
    if (!settings.enabled() || !queue(table).isOpen()) {
      return null;
    }
    List<SSTable> tables = compactable(table);
    if (tables.isEmpty()) {
      return null;
    }
    Merges merges = merges(table, tables);
    boolean isBesideRequest = queue(table).current != null; // then only the backlog cannot wait
    List<SSTable> expired =
        isBesideRequest ? List.of() : queue(table).expired(tables, received(table));
    if (!expired.isEmpty()) {
      return new Due(
          "everything has expired", merges.jobInOneStage(rewriting(table, expired), task));
    }

    List<CompactionPlan> reclaiming =
        queue(table).reclaiming.isEmpty() && !isBesideRequest ? merges.reclaiming() : List.of();
    String why = DUE;
    List<CompactionPlan> plans = settings.strategy().due(merges.candidates(), nowSeconds());
    if (plans.isEmpty() && !isBesideRequest) {
      why = "tombstones";
      plans = alone(table, tables, settings.tombstones());
    }
    CompactionPlan postponed = null;
    for (CompactionPlan plan : Stream.concat(reclaiming.stream(), plans.stream()).toList()) {
      if (plan.isMove()) {
        move(table, merges.sstable(plan.inputs().getFirst()), plan.level());
        consider(table); // hundreds of moves may follow, so other work comes first
        return null;
      }
      boolean reclaims = reclaiming.contains(plan);
      CompactionJob job = merges.jobThatFits(plan, reclaims, task);

      if (job != null && reclaims) {
        queue(table).reclaiming.add(job);
      }
      if (job != null) {
        return new Due(reclaims ? GARBAGE : why, job);
      }
      postponed = plan;
    }

    if (queue(table).isIdle()) {
      Due window = queue(table).windows.next(settings, merges, received(table), nowSeconds(), task);
      if (window != null) {
        return window;
      }
    }
    for (CompactionPlan plan : toCompress(table, tables)) {
      CompactionJob job = merges.jobWithinRun(plan, task);
      if (job != null) {
        return new Due(STRONG, job);
      }
    }
    if (postponed != null) {
      postpone(table, postponed.inputBytes());
    }
    return null;
  }

  Merges merges(Table table, List<SSTable> tables) {
    return new Merges(
        this, events, table, tables, usableBytes(table) - queue(table).reservedBytes());
  }

  /** Reports that a merge waits for disk space, and checks the table again after a while. */
  private void postpone(Table table, long inputBytes) {
    CompactionQueue queue = queue(table);
    if (!queue.isShortOfSpace) {
      queue.isShortOfSpace = true;
      events.compactionPostponed(table.directory(), inputBytes, usableBytes(table));
      planCount(table);
      later(
          REST_NANOS,
          () -> {
            queue.isShortOfSpace = false;
            considerNow(table);
          });
    }
  }

  /** A plan that merges SSTables into one on the same level. */
  private CompactionPlan rewriting(Table table, List<SSTable> sstables) {
    return new CompactionPlan(
        queue(table).candidates(sstables, files.lastSpace()),
        sstables.getFirst().level(),
        List.of(),
        Long.MAX_VALUE,
        false);
  }

  private List<CompactionPlan> alone(Table table, List<SSTable> tables, TombstoneRule rule) {
    return queue(table).worthAlone(tables, rule, received(table), clock.wallSeconds()).stream()
        .map(sstable -> rewriting(table, List.of(sstable)))
        .toList();
  }

  /** One at a time, and only beside no other job of the table, because this work can wait. */
  private List<CompactionPlan> toCompress(Table table, List<SSTable> tables) {
    long now = clock.wallSeconds();
    boolean isHalfFull = files.lastSpace().isHalfFullWith(0);
    return tables.stream()
        .filter(sstable ->
            queue(table).isIdle()
                && !table.backlog().pacesWrites()
                && options.strong().isDue(sstable, table.settings(), now))
        .filter(sstable -> !(isHalfFull && files.pinned().contains(sstable)))
        .min(Comparator.comparingLong(SSTable::fileBytes))
        .map(sstable -> List.of(rewriting(table, List.of(sstable))))
        .orElse(List.of());
  }

  /** Returns the tombstones of a table that can be purged in all partitions. */
  private Purge received(Table table) {
    return horizon(table).everywhere();
  }

  private void move(Table table, SSTable sstable, int level) {
    try {
      table.move(sstable, level);
    } catch (IOException e) {
      events.backgroundWorkFailed("moving a table of " + table.directory(), e);
      pause(table, queue(table).backoff.nextNanos());
    }
  }

  /** Disk space that a further job may use. */
  private long usableBytes(Table table) {
    try {
      long free = files.space(table).freeBytes();
      return (long) (free * options.maxSpaceShare()) - takenBytes();
    } catch (IOException e) {
      events.backgroundWorkFailed("asking for the free space of " + table.directory(), e);
      return 0;
    }
  }

  private long takenBytes() {
    return running.stream()
        .filter(each -> !suspended.contains(each))
        .mapToLong(each -> each.job.spaceBytes())
        .sum();
  }

  private void pause(Table table, long nanos) {
    queue(table).pause();
    planCount(table);
    later(
        nanos,
        () -> {
          queue(table).resume();
          considerNow(table);
        });
  }

  private void begin(Running work) {
    CompactionJob job = work.job;
    long usable = work.request == null ? Long.MAX_VALUE : usableBytes(job.table);
    queue(job.table).began(job);
    running.add(work);
    runningCount = running.size();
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
  private void resume(Running work) {
    CompactionJob job = work.job;
    job.nextStage();
    long needed = job.leastSpaceBytes();
    long usable = usableBytes(job.table) + job.spaceBytes();
    if (work.request == null && queue(job.table).isAwaited()) {
      job.endEarly("a request for its table waits");
      ended(work, false);
    } else if (needed <= usable) {
      beginStage(work);
    } else if (maySuspend(work)) {
      suspended.add(work);
      queue(job.table).reclaiming.remove(job);
      postpone(job.table, job.inputBytes());
    } else if (work.request == null) {
      postpone(job.table, job.inputBytes());
      job.endEarly("the disk has too little room");
      ended(work, false);
    } else {
      refuse(work, needed, usable);
    }
  }

  private void refuse(Running work, long neededBytes, long usableBytes) {
    boolean isPinned = files.pinned().bytesOf(work.job.inputs) > 0;
    work.job.fail(
        new IOException(
            String.format(
                "%d bytes are needed to rewrite SSTables, and only %d may be used%s",
                neededBytes,
                Math.max(0, usableBytes),
                isPinned ? "; snapshots keep the old files ('nodetool listsnapshots')" : "")));
    ended(work, false);
  }

  private void beginStage(Running work) {
    CompactionJob job = work.job;
    if (job.fileNumbers().stream().anyMatch(this::isSetAside)) {
      job.fail(
          new IOException(
              describe(job, job.fileNumbers()) + " are set aside; 'nodetool info' says why"));
      ended(work, false);
      return;
    }

    // Half of the free threads stay for the jobs that become due meanwhile.
    List<CompactionJob> shares =
        job.divide(Math.clamp(freeThreads() / 2, 1, files.parallelism().threads()));
    List<Executor> workers = takeThreads(work, shares.size());
    job.stageBeganNanos = clock.nanos();
    job.prepare();
    // The memtables first: data that is flushed in between is then seen twice, and never missed.
    AtomicLong leastMicros = new AtomicLong(Long.MAX_VALUE);
    environment
        .shards()
        .onEach(
            shard ->
                leastMicros.accumulateAndGet(
                    memtables.minTimestampMicros(shard.index(), job.table.id()), Math::min),
            () ->
                workers
                    .getFirst()
                    .execute(() -> {
                      job.fileNumbers()
                          .forEach(
                              number -> files.crashGuard().begin(CrashLoopGuard.ofFile(number)));
                      List<SSTable> retained = job.table.retainAll();
                      if (new HashSet<>(retained).containsAll(job.reading)) {
                        job.begin(leastMicros.get(), retained);
                        runAll(
                            work,
                            shares,
                            workers,
                            () -> {
                              complete(work);
                              end(work, workers, retained);
                            });
                      } else {
                        // An input was truncated, dropped or quarantined in the meantime.
                        end(work, workers, retained);
                      }
                    }));
  }

  private List<Executor> takeThreads(Running work, int count) {
    if (freeThreads() > 0) {
      return Stream.generate(idle::remove).limit(count).toList();
    }
    guests.add(work);
    return List.of(threads.get(guests.size() % mostThreads()));
  }

  /** Called on the first worker. {@code then} runs on the worker that ends last. */
  private void runAll(
      Running work, List<CompactionJob> shares, List<Executor> workers, Runnable then) {
    AtomicInteger open = new AtomicInteger(shares.size());
    Runnable ended =
        () -> {
          if (open.decrementAndGet() == 0) {
            then.run();
          }
        };
    for (int i = 1; i < shares.size(); i++) {
      CompactionJob share = shares.get(i);
      Executor worker = workers.get(i);
      worker.execute(() -> step(work, share, worker, ended));
    }
    step(work, shares.getFirst(), workers.getFirst(), ended);
  }

  /** Runs one step of a job, or of one of its subcompactions. */
  private void step(Running work, CompactionJob share, Executor worker, Runnable ended) {
    CompactionJob job = work.job;
    long beganNanos = clock.nanos();
    boolean over;
    try {
      over = job.isCancelled() || job.failure() != null || stepOrSetAside(share);
    } catch (IOException e) {
      over = true;
      job.fail(e);
    } catch (RuntimeException bug) {
      throw new Invariant.Broken("a compaction cannot be set aside", bug);
    }
    long bytes = share.takeUnpaidBytes();
    readBytes.addAndGet(bytes);
    long workedNanos = clock.nanos() - beganNanos;
    long limitedNanos = job.isUrgent() || over ? 0 : throttle.pauseNanos(bytes);
    if (isNeeded(work)) {
      speed.addStep(bytes * job.expansion, beganNanos, beganNanos + workedNanos + limitedNanos);
    }
    long pauseNanos = Math.max(limitedNanos, pauseNanos(work, workedNanos));
    Runnable next = () -> worker.execute(() -> step(work, share, worker, ended));
    if (over) {
      ended.run();
    } else if (pauseNanos > SHORTEST_PAUSE_NANOS) {
      environment.shards().get(0).schedule(pauseNanos, next);
    } else {
      next.run();
    }
  }

  /** No job pauses while its table is behind, because the merges may wait for its files. */
  private long pauseNanos(Running work, long workedNanos) {
    double urgency = urgency(work.job);
    if (isNeeded(work) || urgency >= 1) {
      return files.pacer().afterNeeded(workedNanos, urgency);
    }
    return work.request != null || isRequestWaiting || pendingCount > 0
        ? files.pacer().afterElastic(workedNanos)
        : files.pacer().afterOptional(workedNanos);
  }

  private static double urgency(CompactionJob job) {
    return job.isUrgent() ? 1 : job.table.backlog().urgency();
  }

  private void complete(Running work) {
    CompactionJob job = work.job;
    if (job.isCancelled() || job.failure() != null || job.isDryRun()) {
      return;
    }
    long bytesBefore = job.writtenBytes;
    try {
      job.complete();
    } catch (IOException e) {
      job.fail(e);
      return;
    } catch (RuntimeException bug) {
      throw new Invariant.Broken("the end of a compaction has failed", bug);
    }
    writtenBytes.addAndGet(job.writtenBytes - bytesBefore);
    if (!job.hasNextStage()) {
      completed.incrementAndGet();
      history.add(job, work.task, clock.wallMicros(), clock.nanos() - work.sinceNanos);
    }
  }

  /** A step changes nothing but its job, so a bug in it need not end the node. */
  private boolean stepOrSetAside(CompactionJob job) throws IOException {
    boolean yields = urgency(job) < 1 && files.pacer().isYielding();
    try {
      return job.step(options.stepEntries(), yields ? environment.background() : null);
    } catch (RuntimeException bug) {
      List<Long> suspects = job.currentFileNumbers();
      suspects.forEach(number -> files.crashGuard().fail(CrashLoopGuard.ofFile(number)));
      String what = describe(job, suspects) + " cannot be processed: " + bug;
      files.bugs().report(new SetAsideWork(job.table.id(), null, what), bug);
      throw new IOException(what, bug);
    }
  }

  private static String describe(CompactionJob job, List<Long> fileNumbers) {
    return "the files " + fileNumbers + " of " + job.table.directory();
  }

  /** Ends a job or one of its stages, on the job's thread. */
  private void end(Running work, List<Executor> workers, List<SSTable> retained) {
    CompactionJob job = work.job;
    boolean cancelled = job.isCancelled() && job.failure() == null;
    try {
      job.abandon();
    } catch (IOException e) {
      events.backgroundWorkFailed("removing what a compaction left behind", e);
    }
    files.release(retained);
    job.fileNumbers().stream()
        .filter(number -> !isSetAside(number))
        .forEach(number -> files.crashGuard().end(CrashLoopGuard.ofFile(number)));
    if (job.failure() instanceof CorruptFileException corrupt) {
      files.quarantine(job.table, corrupt);
    }
    // The next decision waits until the replaced SSTables are deleted, so that it sees their space.
    // The disk may free a small part of it later.
    files.retire(List.of(), () -> thread.execute(() -> stageEnded(work, workers, cancelled)));
  }

  private void stageEnded(Running work, List<Executor> workers, boolean cancelled) {
    if (!guests.remove(work)) {
      idle.addAll(workers);
    }
    if (work.job.hasNextStage() && !work.job.isCancelled()) {
      parked.add(work);
      schedule();
      planCount(work.job.table);
    } else {
      ended(work, cancelled || work.job.hasNextStage());
    }
  }

  private void ended(Running work, boolean cancelled) {
    Table table = work.job.table;
    CompactionQueue queue = queue(table);
    running.remove(work);
    runningCount = running.size();
    queue.ended(work.job);
    if (table.settings().compaction().logsAll()) {
      events.compactionEnded(table.directory(), account(work, cancelled));
    }
    if (work.job.failure() != null) {
      failed.incrementAndGet();
    }
    if (work.request == null) {
      endDue(work, cancelled);
    } else {
      work.request.ended(work.job, cancelled);
      if (work.request.isOver()) {
        queue.current = null;
        work.request.end();
      }
    }
    considered.add(table);
    beginWaiting(table);
    endStops();
    schedule();
    planCount(table);
  }

  /** A description of a job and its result, for the log. */
  private String account(Running work, boolean cancelled) {
    List<String> inputs = new ArrayList<>();
    for (SSTable input : work.job.inputs) {
      inputs.add(
          String.format(
              "%d (%d bytes, level %d)", input.number(), input.fileBytes(), input.level()));
    }
    IOException failure = work.job.failure();
    String result = "wrote " + work.job.writtenBytes + " bytes";
    if (failure != null) {
      result = "failed: " + failure.getMessage();
    } else if (cancelled) {
      result = "was cancelled";
    } else if (work.job.earlyEnd() != null) {
      result += " and " + work.job.earlyEnd();
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(clock.nanos() - work.sinceNanos);
    return work.why + ": " + String.join(", ", inputs) + "; " + result + " in " + millis + " ms";
  }

  private void endDue(Running work, boolean cancelled) {
    Table table = work.job.table;
    IOException failure = work.job.failure();
    if (failure != null) {
      work.task.end(StorageTask.State.FAILED, FileFailure.describe(failure));
      if (!(failure instanceof CorruptFileException)) {
        events.backgroundWorkFailed("compacting " + table.directory(), failure);
      }
      pause(table, queue(table).backoff.nextNanos());
    } else if (cancelled) {
      work.task.end(StorageTask.State.CANCELLED, null);
      pause(table, REST_NANOS);
    } else if (work.job.earlyEnd() != null) {
      work.task.end(StorageTask.State.CANCELLED, work.job.earlyEnd());
    } else {
      work.task.end(StorageTask.State.DONE, null);
      queue(table).backoff.reset();
    }
  }
}
