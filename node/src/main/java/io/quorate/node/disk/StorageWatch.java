package io.quorate.node.disk;

import io.quorate.environment.Callback;
import io.quorate.environment.FileFailure;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import io.quorate.raft.RaftStatus;
import io.quorate.sstable.EngineStatus;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.StorageMetrics;
import io.quorate.sstable.snapshot.Snapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the disk of this node periodically, so that metrics and health checks need no I/O. Safe
 * for concurrent use.
 */
public final class StorageWatch {
  private static final Logger log = LoggerFactory.getLogger(StorageWatch.class);

  /** Snapshots are checked less often, since each of their manifests has to be read. */
  private static final int LOOKS_BETWEEN_SNAPSHOTS = 6;

  /** A damaged commit log concerns all tables. */
  private static final int NAMED_TROUBLES = 5;

  private final WatchedFiles files;
  private final StorageReports reports;
  private final Path directory;
  private int looks;

  private volatile StorageMetrics metrics = new StorageMetrics(0, 0, 0, 0, 0);
  private volatile Space space = new Space(0, 0);
  private volatile long newestSnapshotMillis;
  private volatile @Nullable Long fullInSeconds;

  /**
   * The space on the disk of the data directory.
   *
   * @param totalBytes 0 while unknown
   */
  public record Space(long usableBytes, long totalBytes) {
    /** Returns the usable share, 0 to 1; NaN while unknown. */
    public double usableShare() {
      return totalBytes == 0 ? Double.NaN : (double) usableBytes / totalBytes;
    }
  }

  public StorageWatch(WatchedFiles files, StorageReports reports, Path directory) {
    this.files = files;
    this.reports = reports;
    this.directory = directory;
  }

  /**
   * Updates the metrics, and at each sixth call the age of the newest snapshot. Called by one
   * thread.
   *
   * @param then called on a background thread
   */
  public void check(StorageEngine engine, Runnable then) {
    updateMetrics(engine, then);
    if (looks++ % LOOKS_BETWEEN_SNAPSHOTS == 0) {
      engine.snapshots().list(Callback.of(this::noteNewest, StorageWatch::warnOfSnapshots));
    }
  }

  /**
   * Updates the metrics.
   *
   * @param then called on a background thread
   */
  public void updateMetrics(StorageEngine engine, Runnable then) {
    engine
        .status()
        .metrics(found -> {
          metrics = found;
          try {
            space = new Space(files.usableBytes(directory), files.totalBytes(directory));
          } catch (IOException e) {
            log.warn("cannot read the free space: {}. Check the disk", FileFailure.describe(e));
          }
          then.run();
        });
  }

  private void noteNewest(List<Snapshots.Listed> listed) {
    newestSnapshotMillis =
        listed.stream()
            .mapToLong(one -> one.manifest() == null ? 0 : one.manifest().createdMillis())
            .reduce(0, Math::max);
  }

  private static void warnOfSnapshots(IOException why) {
    log.warn(
        "cannot read the age of the last snapshot: {}. Its metric keeps the last value. Check the disk",
        why.getMessage());
  }

  public WatchedFiles files() {
    return files;
  }

  public StorageReports reports() {
    return reports;
  }

  public StorageMetrics metrics() {
    return metrics;
  }

  public Space space() {
    return space;
  }

  public void forecast(@Nullable Long seconds) {
    fullInSeconds = seconds;
  }

  /** Returns the predicted time until the disk is full; null if its use does not grow. */
  public @Nullable Long fullInSeconds() {
    return fullInSeconds;
  }

  /**
   * Returns the creation time of the newest intact snapshot in milliseconds since the Unix epoch; 0
   * if there is none.
   */
  public long newestSnapshotMillis() {
    return newestSnapshotMillis;
  }

  /**
   * Returns the current problems of the disk.
   *
   * @param engine storage engine of this node
   */
  public List<Problem> problems(StorageEngine engine, RaftStatus raft) {
    List<Problem> problems = new ArrayList<>();
    String writeRefusal = engine.status().writeRefusal();
    if (writeRefusal != null) {
      problems.add(
          reports.isPoisoned()
              ? Alert.COMMIT_LOG_FAILED.because(
                  "writes are refused until a restart: " + writeRefusal)
              : Alert.WRITES_REFUSED.because("writes are refused: " + writeRefusal));
    }
    if (engine.status().isDiskHanging()) {
      problems.add(
          Alert.DISK_HANGING.because(
              "the disk is hanging: the commit log has waited for over "
                  + EngineStatus.HANG_SECONDS
                  + " s"));
    }
    if (engine.status().flushFailure() != null) {
      problems.add(
          Alert.WRITES_REFUSED.because(
              "memtables cannot be flushed: " + engine.status().flushFailure()));
    }
    if (raft.failure() != null) {
      problems.add(
          Alert.METADATA_MEMBER_FAILED.because(
              "this node has dropped out of the metadata ring: " + raft.failure()));
    }
    if (metrics.quarantined() > 0) {
      problems.add(
          Alert.FILES_DAMAGED.because(
              "damaged SSTables: "
                  + metrics.quarantined()
                  + "; this node refuses reads of their rows until they are restored from other"
                  + " replicas or a backup"));
    }
    if (metrics.lost() > 0) {
      problems.add(
          Alert.FILES_DAMAGED.because(
              "token ranges with lost rows: "
                  + metrics.lost()
                  + "; this node refuses reads of them until they are restored from other replicas"
                  + " or a backup"));
    }
    engine.repairState().refillTroubles().stream()
        .limit(NAMED_TROUBLES)
        .forEach(why -> problems.add(Alert.FILES_DAMAGED.because("a refill cannot end: " + why)));
    if (files.lastError() != null) {
      problems.add(
          Alert.DISK_ERRORS.because(
              (files.errors() + files.foundFull())
                  + " disk operations have failed since the start; the last error: "
                  + files.lastError()));
    }
    return problems;
  }
}
