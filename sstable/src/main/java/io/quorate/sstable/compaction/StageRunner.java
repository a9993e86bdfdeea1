package io.quorate.sstable.compaction;

import io.quorate.environment.Clock;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Countdown;
import io.quorate.environment.Environment;
import io.quorate.environment.Invariant;
import io.quorate.environment.Pacer;
import io.quorate.environment.Throttle;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.memtable.OldestWrites;
import io.quorate.sstable.table.CrashLoopGuard;
import io.quorate.sstable.table.SetAsideWork;
import io.quorate.sstable.table.StorageEvents;
import io.quorate.sstable.table.TableFiles;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs one stage of a compaction job on worker threads, in steps of a few milliseconds. Between two
 * steps the job can be cancelled. It also gets a pause from the {@link Pacer}. Safe for concurrent
 * use.
 */
final class StageRunner {
  /** A shorter pause is not worth a timer. */
  private static final long SHORTEST_PAUSE_NANOS = 1_000_000;

  private final Compaction compaction;
  private final Environment environment;
  private final Clock clock;
  private final TableFiles files;
  private final Compaction.Memtables memtables;
  private final StorageEvents events;
  private final Throttle throttle;
  private final MergeSpeed speed = new MergeSpeed();
  private final AtomicLong completed = new AtomicLong();
  private final AtomicLong readBytes = new AtomicLong();
  private final AtomicLong writtenBytes = new AtomicLong();
  private final CompactionHistory history = new CompactionHistory();

  /** Called on any thread when a stage has ended, and the SSTables that it replaced are deleted. */
  interface StageEnd {
    void ended(boolean cancelled);
  }

  StageRunner(
      Compaction compaction,
      Environment environment,
      TableFiles files,
      Compaction.Memtables memtables,
      StorageEvents events) {
    this.compaction = compaction;
    this.environment = environment;
    this.clock = environment.clock();
    this.throttle = new Throttle(clock, 0);
    this.files = files;
    this.memtables = memtables;
    this.events = events;
  }

  void limitTo(long bytesPerSecond) {
    throttle.limitTo(bytesPerSecond);
  }

  long mergedBytesPerSecond() {
    return speed.bytesPerSecond();
  }

  CompactionHistory history() {
    return history;
  }

  /** Completes the counts of the deciding thread with those of the workers. */
  CompactionStats stats(int pending, int running, long failed) {
    return new CompactionStats(
        pending, running, completed.get(), failed, readBytes.get(), writtenBytes.get());
  }

  /**
   * Begins the present stage of a job. Called on the deciding thread.
   *
   * @param shares the subcompactions of the stage, one for each worker
   */
  void run(ScheduledJob work, List<CompactionJob> shares, List<Executor> workers, StageEnd then) {
    CompactionJob job = work.job();
    job.stageBeganNanos = clock.nanos();
    job.prepare();
    // The memtables first: data that is flushed in between is then seen twice, and never missed.
    OldestWrites.Union oldest = new OldestWrites.Union();
    environment
        .shards()
        .onEach(
            shard -> memtables.addOldestWrites(shard.index(), job.table.id(), oldest),
            () ->
                workers
                    .getFirst()
                    .execute(() -> {
                      job.fileNumbers()
                          .forEach(
                              number -> files.crashGuard().begin(CrashLoopGuard.ofFile(number)));
                      List<SSTable> retained = job.table.retainAll();
                      if (new HashSet<>(retained).containsAll(job.reading)) {
                        job.begin(oldest, retained);
                        runAll(
                            work,
                            shares,
                            workers,
                            () -> {
                              complete(work);
                              end(work, retained, then);
                            });
                      } else {
                        // An input was truncated, dropped or quarantined in the meantime.
                        end(work, retained, then);
                      }
                    }));
  }

  /** Called on the first worker. {@code then} runs on the worker that ends last. */
  private void runAll(
      ScheduledJob work, List<CompactionJob> shares, List<Executor> workers, Runnable then) {
    Countdown ended = new Countdown(shares.size(), then);
    for (int i = 1; i < shares.size(); i++) {
      CompactionJob share = shares.get(i);
      Executor worker = workers.get(i);
      worker.execute(() -> step(work, share, worker, ended));
    }
    step(work, shares.getFirst(), workers.getFirst(), ended);
  }

  /** Runs one step of a job, or of one of its subcompactions. */
  private void step(ScheduledJob work, CompactionJob share, Executor worker, Runnable ended) {
    CompactionJob job = work.job();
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
    if (work.isNeeded()) {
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
  private long pauseNanos(ScheduledJob work, long workedNanos) {
    double urgency = urgency(work.job());
    if (work.isNeeded() || urgency >= 1) {
      return files.pacer().afterNeeded(workedNanos, urgency);
    }
    return work.request() != null || compaction.isWorkWaiting()
        ? files.pacer().afterElastic(workedNanos)
        : files.pacer().afterOptional(workedNanos);
  }

  private static double urgency(CompactionJob job) {
    return job.isUrgent() ? 1 : job.table.backlog().urgency();
  }

  private void complete(ScheduledJob work) {
    CompactionJob job = work.job();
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
      history.add(job, work.task(), clock.wallMicros(), clock.nanos() - work.sinceNanos());
    }
  }

  /** A step changes nothing but its job, so a bug in it need not end the node. */
  private boolean stepOrSetAside(CompactionJob job) throws IOException {
    boolean yields = urgency(job) < 1 && files.pacer().isYielding();
    try {
      return job.step(compaction.options().stepEntries(), yields ? environment.background() : null);
    } catch (RuntimeException bug) {
      List<Long> suspects = job.currentFileNumbers();
      suspects.forEach(number -> files.crashGuard().fail(CrashLoopGuard.ofFile(number)));
      String what = describe(job, suspects) + " cannot be processed: " + bug;
      files.bugs().report(new SetAsideWork(job.table.id(), null, what), bug);
      throw new IOException(what, bug);
    }
  }

  static String describe(CompactionJob job, List<Long> fileNumbers) {
    return "the files " + fileNumbers + " of " + job.table.directory();
  }

  /** Ends a job or one of its stages, on the job's thread. */
  private void end(ScheduledJob work, List<SSTable> retained, StageEnd then) {
    CompactionJob job = work.job();
    boolean cancelled = job.isCancelled() && job.failure() == null;
    try {
      job.abandon();
    } catch (IOException e) {
      events.backgroundWorkFailed("removing what a compaction left behind", e);
    }
    files.release(retained);
    job.fileNumbers().stream()
        .filter(number -> !compaction.isSetAside(number))
        .forEach(number -> files.crashGuard().end(CrashLoopGuard.ofFile(number)));
    if (job.failure() instanceof CorruptFileException corrupt) {
      files.quarantine(job.table, corrupt);
    }
    // The next decision waits until the replaced SSTables are deleted, so that it sees their space.
    // The disk may free a small part of it later.
    files.retire(List.of(), () -> then.ended(cancelled));
  }
}
