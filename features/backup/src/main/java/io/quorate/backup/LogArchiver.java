package io.quorate.backup;

import io.quorate.backup.ArchivedLogs.Part;
import io.quorate.environment.Callback;
import io.quorate.environment.FileFailure;
import io.quorate.environment.IoTask;
import io.quorate.environment.Timer;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.Alert;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.Problem;
import io.quorate.paxos.RegisterRows;
import io.quorate.sstable.commitlog.CommitLogArchive;
import io.quorate.sstable.commitlog.CommitLogArchive.Doubt;
import io.quorate.sstable.commitlog.CommitLogArchive.Position;
import io.quorate.sstable.commitlog.CommitLogArchive.Read;
import io.quorate.sstable.row.Mutation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads the new records of the commit log at each {@code commitlog_archive_interval}. An idle
 * node uploads too, because a restore must know that nothing is missing.
 *
 * <p>Owned by the first shard; the uploads run on a thread of their own. The public methods other
 * than those of the service are safe for concurrent use.
 */
public final class LogArchiver implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(LogArchiver.class);

  /** A store that does not answer delays the stop of the node by this time. */
  private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int STOP_ATTEMPTS = 5;

  /** A slow store or disk can exceed this wait. The upload then continues, and is reported late. */
  private static final long LEAVE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The pause between two attempts of the last upload. It does not limit their duration. */
  private static final long LAST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private static final long GAP_REPORTED_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final double LATE_SECONDS = 120;

  private final Executor thread;
  private final NodeCore node;

  private final CommitLogArchive archive;
  private final Worker worker;
  private final BackupFolder folder;
  private final ArchivedLogs logs;

  private final ClockWatch clockWatch;

  private boolean isStarted;
  private boolean isClockWatched;
  private boolean isRunning;

  /**
   * A starting node goes through old metadata, which may have neither the setting nor a backup. So
   * it discards no record until it has caught up with the ring once.
   */
  private volatile boolean isCaughtUp;

  private @Nullable Timer timer;

  /** The callers that wait for the next upload. Null unless it is due when the present one ends. */
  private @Nullable List<Runnable> waiting;

  /** The last uploaded part. Owned by the thread. */
  private @Nullable Part lastPart;

  /** True if a crash or a failure may have interrupted an upload. Owned by the thread. */
  private boolean mayHaveUploads = true;

  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong gaps = new AtomicLong();
  private volatile @Nullable String failure;
  private volatile @Nullable Gap lastGap;

  /** True while the last upload continues, although the node no longer waits for it. */
  private volatile boolean isLastOverdue;

  private record Gap(long foundNanos, String what) {}

  /**
   * @param clockOffsetMicros tells how far this node's clock is ahead of those of the others
   */
  LogArchiver(NodeCore node, BackupFolder folder, LongSupplier clockOffsetMicros) {
    this.archive = node.engine().archive();
    this.clockWatch = new ClockWatch(node.clock(), clockOffsetMicros, archive::noteDoubt);
    this.node = node;
    this.thread = node.environment().background().serial("archive");
    this.worker = node.worker();
    this.folder = folder;
    this.logs = new ArchivedLogs(folder.exports());
  }

  @Override
  public void start() {
    isStarted = true;
    node.settings().follow(now -> now, now -> uploadNow(() -> {}));
  }

  @Override
  public void stop(Runnable done) {
    finish(
        STOP_NANOS,
        STOP_ATTEMPTS,
        () -> {
          isStarted = false;
          done.run();
        });
  }

  /**
   * Uploads the rest of the log, because a node that leaves may be wiped. Called on the first
   * shard.
   *
   * @param done called within a minute. If the upload has not succeeded by then, the node reports
   *     that as a problem, and keeps trying while it runs
   */
  public void beforeLeaving(Runnable done) {
    finish(LEAVE_NANOS, (int) (LEAVE_NANOS / LAST_PAUSE_NANOS), done);
  }

  private void finish(long limitNanos, int attempts, Runnable done) {
    AtomicBoolean isDone = new AtomicBoolean();
    Consumer<Boolean> end =
        isOverdue -> {
          boolean isFirst = !isDone.getAndSet(true);
          isLastOverdue = isOverdue && isFirst;
          if (isFirst) {
            done.run();
          }
        };
    node.shard().schedule(limitNanos, () -> end.accept(true));
    uploadLast(attempts, () -> end.accept(false));
  }

  private void uploadLast(int attempts, Runnable done) {
    uploadNow(() -> {
      if (failure == null || attempts == 1) {
        done.run();
      } else {
        node.shard().schedule(LAST_PAUSE_NANOS, () -> uploadLast(attempts - 1, done));
      }
    });
  }

  /**
   * Uploads all records that are logged by now.
   *
   * @param done called on the first shard, also after a failure
   */
  public void uploadNow(Runnable done) {
    node.shard()
        .execute(() -> {
          waiting = waiting == null ? new ArrayList<>() : waiting;
          waiting.add(done);
          if (!isRunning) {
            begin();
          }
        });
  }

  private long intervalNanos() {
    return node.config().isWitness()
        ? 0
        : TimeUnit.MILLISECONDS.toNanos(node.config().commitLog().archiveMillis());
  }

  private void begin() {
    List<Runnable> callers = Objects.requireNonNullElse(waiting, List.of());
    waiting = null;
    if (timer != null) {
      timer.cancel();
    }
    if (!isStarted || (intervalNanos() == 0 && archive.position() == null)) {
      callers.forEach(Runnable::run);
      return;
    }
    if (isClockWatched) {
      clockWatch.check();
    } else {
      isClockWatched = true;
      worker.every(TimeUnit.SECONDS.toNanos(1), this::watchClock);
    }
    isRunning = true;
    long beganNanos = node.clock().nanos();
    Consumer<IoTask> run =
        work ->
            thread.execute(() -> {
              attempt(work);
              node.shard().execute(() -> ended(callers, beganNanos));
            });
    if (!isCaughtUp) {
      worker.start(node.catchUp().run(() -> isCaughtUp = true).ifFailed(_ -> {}));
    }
    if (intervalNanos() == 0 && isCaughtUp) {
      run.accept(archive::stop);
    } else {
      archive.markEnd(
          Callback.of(
              end -> run.accept(() -> uploadUpTo(end)),
              refusal ->
                  run.accept(() -> {
                    throw refusal;
                  })));
    }
  }

  /** A drained node has closed its log, and hears no other clock. */
  private void watchClock() {
    if (!node.life().isDraining()) {
      clockWatch.check();
    }
  }

  private void ended(List<Runnable> callers, long beganNanos) {
    isRunning = false;
    callers.forEach(Runnable::run);
    long intervalNanos = intervalNanos() == 0 ? STOP_NANOS : intervalNanos();
    if (waiting != null) {
      begin();
    } else {
      long pauseNanos = Math.max(0, beganNanos + intervalNanos - node.clock().nanos());
      timer = node.shard().schedule(pauseNanos, this::begin);
    }
  }

  private void attempt(IoTask work) {
    try {
      work.run();
      if (failure != null) {
        log.info("the commit log is archived again");
      }
      failure = null;
    } catch (IOException e) {
      failures.incrementAndGet();
      if (failure == null) {
        log.warn("cannot archive the commit log; retrying: {}", FileFailure.describe(e));
      }
      failure = FileFailure.describe(e);
    }
  }

  private void uploadUpTo(Position end) throws IOException {
    boolean mayDiscard = isCaughtUp;
    if (archive.position() == null || !isNeeded()) {
      if (archive.position() == null || mayDiscard) {
        archive.advance(end);
      }
      return;
    }
    boolean followsInterruption = mayHaveUploads;
    long sinceMicros = Objects.requireNonNull(archive.position()).wallMicros();
    mayHaveUploads = true;
    Read read;
    do {
      read = archive.read(end, this::isArchived);
      for (Doubt doubt : read.doubts()) {
        logs.store(node.hostId(), doubt);
      }
      lastPart = logs.store(node.hostId(), read.part(), lastPart);
      long nextMicros = read.next().wallMicros();
      if (read.gap() != null && nextMicros < read.part().untilMicros()) {
        // After a restart, either epoch may be an old one.
        long epoch = Math.max(read.part().epoch(), node.metadata().epoch());
        logs.stepBack(node.hostId(), epoch, nextMicros);
      }
      archive.advance(read.next());
      if (read.gap() != null) {
        reportGap(
            "the archived commit log has a gap before "
                + ArchivedLogs.instant(nextMicros)
                + ": "
                + read.gap());
      }
    } while (read.next().segmentId() != end.segmentId() || read.next().offset() != end.offset());
    if (followsInterruption) {
      logs.abortUploads(node.hostId(), sinceMicros, end.wallMicros());
    }
    mayHaveUploads = false;
  }

  /**
   * Returns false if no backup can use the records so far, because its snapshots are still to come.
   *
   * @throws IOException when the folder does not belong to this cluster
   */
  private boolean isNeeded() throws IOException {
    BackupState state = node.metadata().backups();
    boolean hasWhole = state.kept().stream().anyMatch(KeptBackup::isWhole);
    // The first backup claims the folder before it takes snapshots.
    if (!hasWhole && (state.running() == null || !folder.isOwnedBy(state))) {
      return false;
    }
    folder.checkOwner(state);
    return true;
  }

  /** A restore needs no canaries, and of the Paxos registers only those of transactions. */
  private boolean isArchived(UUID table, ByteBuffer mutation) {
    InternalTable internal = InternalTable.of(table);
    if (internal != InternalTable.REGISTERS) {
      return internal == null || internal == InternalTable.BATCH_LOG;
    }
    boolean knowsTables = isCaughtUp;
    Set<UUID> tables = node.metadata().transactions().tables();
    return !(knowsTables && tables.isEmpty()) && restoreNeeds(mutation, tables);
  }

  /**
   * Returns whether a restore needs a mutation of the table of registers. It needs the proposals
   * with intents, and the later ones that show their end.
   *
   * @param tables the tables that have been in transactions, as far as this node knows
   */
  private static boolean restoreNeeds(ByteBuffer mutation, Set<UUID> tables) {
    byte[] bytes = new byte[mutation.remaining()];
    mutation.get(bytes);
    return RegisterRows.registers(Mutation.of(bytes).fragment()).entrySet().stream()
        .anyMatch(each ->
            !each.getValue().intents().isEmpty()
                || (each.getValue().committed() != null && tables.contains(each.getKey().table())));
  }

  private void reportGap(String what) {
    log.error(
        "{}. No restore can reach a time between the gap and the next backup, so make a backup",
        what);
    gaps.incrementAndGet();
    lastGap = new Gap(node.clock().nanos(), what);
  }

  /** Returns the age of the newest archived record; 0 while the log is not archived. */
  public double lagSeconds() {
    Position archived = archive.position();
    return archived == null
        ? 0
        : Math.max(0, node.clock().wallMicros() - archived.wallMicros()) / 1e6;
  }

  public long failures() {
    return failures.get();
  }

  public long gaps() {
    return gaps.get();
  }

  public List<Problem> problems() {
    List<Problem> problems = new ArrayList<>();
    String why = failure;
    if (why != null || isLastOverdue || lagSeconds() > LATE_SECONDS) {
      problems.add(
          Alert.ARCHIVE_LATE.because(
              "the commit log was not archived for %d s: %s"
                  .formatted((long) lagSeconds(), why == null ? "the store is slow" : why)));
    }
    Gap gap = lastGap;
    if (gap != null && node.clock().nanos() - gap.foundNanos() < GAP_REPORTED_NANOS) {
      problems.add(Alert.ARCHIVE_GAP.because(gap.what()));
    }
    return problems;
  }
}
