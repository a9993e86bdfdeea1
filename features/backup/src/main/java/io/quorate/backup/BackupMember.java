package io.quorate.backup;

import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Countdown;
import io.quorate.environment.FileFailure;
import io.quorate.environment.IoTask;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.Throttle;
import io.quorate.environment.encrypted.MasterKeys;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import io.quorate.paxos.feature.PauseMember;
import io.quorate.sstable.snapshot.SnapshotExport;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in the running backup. It does the step for which the metadata wait, and reports
 * the result there. Each step can be repeated, so a node that starts again just continues.
 *
 * <p>A step that fails is tried a few times. Then the node asks to be left out, and the backup goes
 * on without it if it can.
 *
 * <p>A {@link BackupCut} makes the snapshot.
 *
 * <p>Owned by the first shard. All requests to the store are made on threads of its own, for which
 * nothing else waits, not even the stop of the node.
 */
public final class BackupMember implements NodeService {
  static final Logger LOG = LoggerFactory.getLogger(BackupMember.class);

  /** The number of failures in a row, without a new file, after which a step is given up. */
  private static final int MAX_FAILURES = 5;

  /** A step is given up if a request to the store takes this long. */
  private static final int MAX_SILENT_SECONDS = 600;

  private final NodeCore node;
  private final BackupFolder folder;
  private final ObjectStore store;
  private final PauseMember pauses;
  private final KeptBatches batches;
  private final @Nullable Supplier<MasterKeys> keys;
  private final Throttle throttle;
  private final Executor thread;

  /** The threads that copy files. The first one is {@link #thread}. */
  private final List<Executor> copiers = new ArrayList<>();

  private final Worker worker;

  private @Nullable Job job;

  /** The last state of the running backup for which old snapshots were deleted. */
  private List<Object> clearedFor = List.of();

  private volatile @Nullable String problem;

  /**
   * @param keys gives the master keys; null if encryption is off
   */
  BackupMember(
      NodeCore node,
      BackupFolder folder,
      PauseMember pauses,
      KeptBatches batches,
      @Nullable Supplier<MasterKeys> keys,
      Throttle throttle) {
    this.node = node;
    this.folder = folder;
    this.store = folder.store();
    this.pauses = pauses;
    this.batches = batches;
    this.keys = keys;
    this.throttle = throttle;
    this.worker = node.worker();
    this.thread = node.environment().background().serial("backup-uploads");
    copiers.add(thread);
    while (copiers.size() < node.environment().parallelism().threads()) {
      copiers.add(node.environment().background().serial("backup-uploads"));
    }
  }

  /** Returns why this node's last work for a backup has failed; null if it has not. Any thread. */
  public @Nullable String problem() {
    return problem;
  }

  @Override
  public void start() {
    node.onMetadata(this::reconcile);
    worker.every(
        TimeUnit.SECONDS.toNanos(1),
        () -> {
          reconcile();
          if (job != null) {
            job.countSilence();
          }
        });
  }

  private void reconcile() {
    BackupState state = node.metadata().backups();
    RunningBackup running = state.running();
    boolean hasWork = running != null && running.workers().contains(node.hostId());
    if (job != null && !(hasWork && job.isFor(running))) {
      job.isOver = true;
      job.endCut();
      job = null;
    }
    if (node.life().isDraining()) {
      return;
    }
    if (running != null && hasWork && job == null) {
      job = new Job(running);
      job.attempt();
    }
    if (job != null && job.cut != null) {
      job.cut.follow();
    }
    List<Object> situation = List.of(state.lastNumber(), needsSnapshot(state, state.lastNumber()));
    if (state.lastNumber() > 0 && !situation.equals(clearedFor)) {
      clearedFor = situation;
      clearSnapshots();
    }
  }

  /** A node that starts has old metadata, and does not know the later numbers yet. */
  private boolean needsSnapshot(BackupState state, long number) {
    RunningBackup running = state.running();
    return number > state.lastNumber()
        || (running != null
            && running.number() == number
            && running.awaited().contains(node.hostId()));
  }

  private void clearSnapshots() {
    Consumer<IOException> warn =
        failure ->
            LOG.warn("cannot delete the snapshot of a backup: {}", FileFailure.describe(failure));
    node.engine()
        .snapshots()
        .clearAll(
            name -> {
              BackupId id = BackupId.parse(name);
              return id != null && !needsSnapshot(node.metadata().backups(), id.number());
            },
            Callback.of(done -> {}, warn));
  }

  /** One step of one backup. */
  private final class Job implements BackupCut.Outcome {
    private final RunningBackup backup;
    private final BackupId id;
    private final Backoff backoff = new Backoff(node.environment().random(), 1_000, 8_000);

    /** The current key before the snapshot. */
    private final SortedSet<String> firstKey = currentKey();

    private int failures;
    private boolean isReported;

    /** Null unless the snapshot is being made. */
    private @Nullable BackupCut cut;

    /** True when the metadata no longer wait for this job. */
    private volatile boolean isOver;

    /** The seconds for which the thread has had work without progress; -1 while it has none. */
    private final AtomicInteger silentSeconds = new AtomicInteger(-1);

    // Owned by the thread.
    private @Nullable BackupUpload upload;
    private @Nullable StorageTask task;

    Job(RunningBackup backup) {
      this.backup = backup;
      this.id = BackupId.of(backup);
    }

    boolean isFor(@Nullable RunningBackup running) {
      return running != null
          && running.number() == backup.number()
          && running.step() == backup.step();
    }

    private boolean isWanted() {
      return !isOver && !node.life().isDraining();
    }

    /** Begins with the latest metadata, so that a node does not repeat old backups at its start. */
    void attempt() {
      worker.start(
          node.catchUp()
              .retry(backoff::nextNanos, _ -> {})
              .run(this::work)
              .ifFailed(why -> failed(new IOException(why), false))
              .onlyWhile(() -> isWanted() && !isReported));
    }

    private void work() {
      reconcile();
      if (!isWanted()) {
        return;
      }
      ClusterMetadata metadata = node.metadata();
      switch (backup.step()) {
        case CLAIMING ->
            onThread(() -> {
              folder.claim(metadata.backups(), node.config().clusterName());
              succeed(new BackupChange.Claimed(id.number()));
            });
        case UPLOADING -> takeSnapshot();
        case SEALING ->
            onThread(() ->
                succeed(
                    BackupSeal.seal(
                        folder,
                        metadata,
                        backup,
                        node.environment().random(),
                        () -> silentSeconds.set(0))));
      }
    }

    private void onThread(IoTask work) {
      silentSeconds.set(0);
      thread.execute(() -> {
        try {
          if (!isWanted()) {
            throw new IOException("it is no longer needed");
          }
          work.run();
        } catch (IOException e) {
          abandonUpload(e);
        }
      });
    }

    void countSilence() {
      if (silentSeconds.updateAndGet(seconds -> seconds < 0 ? seconds : seconds + 1)
          == MAX_SILENT_SECONDS) {
        failed(
            new BackupFolder.Refusal(folder + " has not answered for " + MAX_SILENT_SECONDS + " s"),
            false);
      }
    }

    // ---- the snapshot ----

    private void takeSnapshot() {
      Consumer<IOException> failed = failure -> failed(failure, false);
      node.engine()
          .snapshots()
          .exists(
              id.toString(),
              Callback.<Boolean, IOException>of(
                      exists -> {
                        if (exists) {
                          made();
                        } else if (isWanted()) {
                          cut = new BackupCut(node, worker, pauses, batches, backup, this);
                          cut.follow();
                        }
                      },
                      failed)
                  .on(node.shard()));
    }

    void endCut() {
      if (cut != null) {
        cut.end();
        cut = null;
      }
    }

    @Override
    public void made() {
      endCut();
      BackupState state = node.metadata().backups();
      if (isFor(state.running()) && !isOver) {
        onThread(() -> beginUpload(state));
      } else {
        clearSnapshots();
      }
    }

    @Override
    public void missed(String why) {
      endCut();
      LOG.info("backup {}: this node asks for another cut: {}", id.name(), why);
      report(new BackupChange.Restart(id.number()));
    }

    @Override
    public void broken(IOException failure) {
      endCut();
      failed(failure, false);
    }

    // ---- the upload, on the thread ----

    private SortedSet<String> currentKey() {
      return new TreeSet<>(keys == null ? List.of() : List.of(keys.get().currentId()));
    }

    private String manifestKey() {
      return folder.exports().manifestKey(node.hostId(), id.toString());
    }

    private void beginUpload(BackupState state) throws IOException {
      folder.checkOwner(state);
      SortedSet<String> keyIds = currentKey();
      if (store.exists(manifestKey())) {
        // The node was killed before its report. That report may yet arrive: nothing may change.
        if (keys != null && store.hasOutdatedEncryption(manifestKey())) {
          keyIds.addAll(keys.get().ids());
        }
        reportUpload(keyIds);
        return;
      }
      SnapshotExport source = node.engine().snapshots().exportOf(id.toString(), folder.exports());
      refuseMissingFiles(source.manifest());
      store.abortUploads(folder.exports().backupsFolder(node.hostId()));
      StorageTask begun = new StorageTask(StorageTask.Kind.EXPORT, id.toString());
      task = begun;
      node.tasks().add(begun);
      BackupUpload running = new BackupUpload(folder, state, id.number(), source, begun);
      upload = running;
      int count =
          Math.clamp(
              running.waitingFiles(),
              1,
              node.environment().parallelism().threadsAt(throttle.bytesPerSecond()));
      Countdown ended =
          new Countdown(count, () -> onThread(() -> endUpload(running, begun, keyIds)));
      for (Executor each : copiers.subList(0, count)) {
        each.execute(() -> copy(running.new Copier(), each, begun, ended));
      }
    }

    private void refuseMissingFiles(SnapshotManifest snapshot) throws IOException {
      for (SavedTable table : snapshot.tables()) {
        if (!backup.request().acceptsGaps() && table.files().stream().anyMatch(DataFile::missing)) {
          throw new BackupFolder.Refusal(
              "the node has damaged files of " + table.name() + ", and lacks their rows");
        }
      }
    }

    /** Takes one step of a copier, on its thread. */
    private void copy(
        BackupUpload.Copier copier, Executor on, StorageTask progress, Runnable ended) {
      try {
        if (progress.isCancelled() || !isWanted()) {
          throw new BackupFolder.Refusal("its upload was cancelled");
        }
        if (copier.findWork()) {
          long beganNanos = node.clock().nanos();
          long limitedNanos = throttle.pauseNanos(copier.step());
          long pauseNanos =
              Math.max(
                  limitedNanos,
                  node.engine().pacer().afterElastic(node.clock().nanos() - beganNanos));
          silentSeconds.set(0);
          Runnable next = () -> on.execute(() -> copy(copier, on, progress, ended));
          if (pauseNanos == 0) {
            next.run();
          } else {
            node.shard().execute(() -> node.shard().schedule(pauseNanos, next));
          }
          return;
        }
      } catch (IOException e) {
        copier.fail(e);
      }
      ended.run();
    }

    private void endUpload(BackupUpload running, StorageTask progress, SortedSet<String> keyIds)
        throws IOException {
      running.checkCopiers();
      if (currentKey().equals(keyIds)) {
        running.complete();
      }
      if (!currentKey().equals(keyIds)) {
        store.delete(manifestKey());
        throw new IOException("the master key was rotated during the upload");
      }
      progress.end(StorageTask.State.DONE, "uploaded " + running.uploadedFiles() + " files");
      upload = null;
      task = null;
      reportUpload(keyIds);
    }

    private void reportUpload(SortedSet<String> keyIds) {
      // After a rotation during the upload, the archived log since the snapshot needs the old key.
      if (node.engine().archive().position() != null) {
        keyIds.addAll(firstKey);
      }
      succeed(new BackupChange.Uploaded(id.number(), node.hostId(), keyIds));
    }

    private void abandonUpload(IOException failure) {
      boolean hasProgress = upload != null && upload.uploadedFiles() > 0;
      if (upload != null && failure instanceof CorruptFileException) {
        node.engine().snapshots().distrustFiles();
      }
      if (task != null) {
        task.end(
            isWanted() && !task.isCancelled()
                ? StorageTask.State.FAILED
                : StorageTask.State.CANCELLED,
            FileFailure.describe(failure));
      }
      upload = null;
      task = null;
      silentSeconds.set(-1);
      node.shard().execute(() -> failed(failure, hasProgress));
    }

    private void succeed(BackupChange result) {
      silentSeconds.set(-1);
      node.shard()
          .execute(() -> {
            if (!isReported) {
              problem = null;
              report(result);
            }
          });
    }

    // ---- the result, on the shard ----

    private void failed(IOException failure, boolean hasProgress) {
      if (!isWanted() || isReported) {
        return;
      }
      String why = FileFailure.describe(failure);
      failures = hasProgress ? 1 : failures + 1;
      if (failures < MAX_FAILURES && !(failure instanceof BackupFolder.Refusal)) {
        LOG.warn("backup {}: trying again: {}", id.name(), why);
        node.shard().schedule(backoff.nextNanos(), this::attempt);
      } else {
        LOG.error("backup {}: this node gives up: {}", id.name(), why);
        problem = why;
        report(
            new BackupChange.LeaveOut(
                id.number(), node.hostId(), why.substring(0, Math.min(why.length(), 1_000))));
      }
    }

    private void report(BackupChange result) {
      isReported = true;
      worker.start(node.proposeWhile(this::isWanted, result));
    }
  }
}
