package io.quorate.backup.restore;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.steps;

import io.quorate.backup.BackupFolder;
import io.quorate.environment.FileFailure;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.Procedure;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.sstable.snapshot.Exports;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps another cluster from deleting objects in its folder while this node restores from there.
 * The lease is an empty object in {@link BackupFolder#READERS}. Each renewal gives it a new name.
 *
 * <p>Owned by the first shard. The requests to the store have a thread of their own.
 */
final class FolderLease {
  private static final Logger LOG = LoggerFactory.getLogger(FolderLease.class);
  private static final long RENEWAL_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final NodeCore node;
  private final LocalImports imports;
  private final BackupFolder ownFolder;
  private final ObjectStore store;
  private final Executor thread;
  private final Worker worker;

  private long renewedNanos;

  /** The key of the lease; null if there is none. Written by the thread. */
  private volatile @Nullable String held;

  FolderLease(NodeCore node, LocalImports imports, BackupFolder ownFolder) {
    this.node = node;
    this.imports = imports;
    this.ownFolder = ownFolder;
    this.store = ownFolder.exports().store().unencrypted();
    this.thread = node.environment().background().serial("restore-lease");
    this.worker = node.worker();
    this.renewedNanos = node.clock().nanos() - RENEWAL_NANOS;
  }

  /**
   * Takes the lease. Fails if the folder refuses that, unless the operator has accepted the risk.
   */
  Procedure take(RestoreRequest request) {
    renewedNanos = node.clock().nanos();
    return request.isOfAutoSnapshot() ? NOTHING : steps().on(thread, () -> renew(request));
  }

  /** Renews the lease while a restore runs, and ends it afterwards. */
  void follow(Restore restore) {
    if (!worker.isIdle() || node.life().isDraining()) {
      return;
    }
    if (!restore.isRunning() || !restore.nodes().contains(node.hostId())) {
      if (held != null) {
        start(steps().on(thread, () -> replace(null)));
      }
    } else if (restore.step().compareTo(Restore.Step.SEARCHING) > 0
        && node.clock().nanos() - renewedNanos >= RENEWAL_NANOS) {
      start(take(restore.request()));
    }
  }

  private void start(Procedure request) {
    worker.start(
        request.ifFailed(why -> LOG.warn("cannot renew or end the lease of a restore: {}", why)));
  }

  private void renew(RestoreRequest request) throws IOException {
    Exports place;
    try {
      place = imports.folder(request.directory());
    } catch (IllegalArgumentException refused) {
      throw new IOException(refused.getMessage(), refused);
    }
    BackupFolder folder =
        place.folder().isEmpty() ? ownFolder : new BackupFolder(store, place.folder());
    if (!folder.hasOtherOwner(node.metadata().backups())) {
      return;
    }
    String key = place.key(BackupFolder.READERS + "/" + node.environment().random().nextUuid());
    try {
      store.put(key, new byte[0]);
    } catch (IOException e) {
      if (request.isConfirmed()) {
        return;
      }
      throw new IOException(
          ("the cluster that owns %s could delete the backup during the restore, because this node"
                  + " cannot store a lease there: %s. Let it write to %s. If that cluster is gone or"
                  + " keeps the backup, add --yes")
              .formatted(
                  folder, FileFailure.describe(e), store.describe(place.key(BackupFolder.READERS))),
          e);
    }
    replace(key);
  }

  /** A lease that cannot be deleted expires. */
  private void replace(@Nullable String next) throws IOException {
    String old = held;
    held = next;
    if (old != null) {
      store.delete(old);
    }
  }
}
