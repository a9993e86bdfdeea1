package io.quorate.backup;

import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.CheckedFile;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.ObjectStore;
import io.quorate.metadata.backup.BackupState;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells this node from a node that runs on a copy of its disk. A cloned cluster has the host IDs
 * and the folder ID of its original. Its sweeps would delete the later backups of the original, and
 * its logs would mix with the archived ones.
 *
 * <p>At its start and each minute, a node raises a counter: first on its disk, then in the folder.
 * A node that finds a greater counter in the folder is a copy. It does not raise its counter, so it
 * stays a copy until a take-over gives the folder a new ID.
 *
 * <pre>
 * in the data directory   HEARTBEAT: a {@link CheckedFile} with the counter i64
 * in the folder           heartbeats/&lt;host id&gt;&#64;&lt;folder id&gt;/&lt;counter&gt;, an empty object
 * </pre>
 *
 * <p>Owned by the first shard; the beats run on a thread of their own. {@link #isCopy} is safe for
 * concurrent use.
 */
final class FolderHeartbeat implements NodeService {
  /** The folder with the heartbeats of all nodes. */
  static final String FOLDER = "heartbeats";

  private static final CheckedFile FORMAT =
      new CheckedFile("the heartbeat for the folder of backups", 0x5142_4854, 1);
  private static final int INTERVAL_SECONDS = 60;
  private static final int RETRY_SECONDS = 5;

  private final NodeCore node;
  private final ObjectStore store;
  private final FileSystem files;
  private final Path file;
  private final Executor thread;
  private final Worker worker;

  /** The ID of the folder for which the last beat began; null before the first one. */
  private @Nullable UUID triedId;

  private int secondsLeft;

  /** The same if that beat has succeeded; otherwise null. It saves requests to the store. */
  private volatile @Nullable UUID confirmedId;

  /** True if a crash or a failure may have interrupted a beat. Owned by the thread. */
  private boolean mayHaveUploads = true;

  FolderHeartbeat(NodeCore node, ObjectStore store) {
    this.node = node;
    this.store = store.unencrypted();
    this.files = node.environment().files().unencrypted();
    this.file = node.config().dataDirectory().resolve("HEARTBEAT");
    this.thread = node.environment().background().serial("backup-heartbeat");
    this.worker = node.worker();
  }

  @Override
  public void start() {
    if (!node.config().isWitness()) {
      worker.every(TimeUnit.SECONDS.toNanos(1), this::reconcile);
    }
  }

  private void reconcile() {
    BackupState state = node.metadata().backups();
    UUID id = state.folderId();
    if (id == null || !worker.isIdle() || node.life().isDraining()) {
      return;
    }
    if (--secondsLeft <= 0 || !id.equals(triedId)) {
      secondsLeft = INTERVAL_SECONDS;
      triedId = id;
      // Backups and the archive raise the alerts for a store that fails.
      worker.start(
          steps()
              .on(thread, () -> beat(state, id))
              .ifFailed(why -> {
                secondsLeft = RETRY_SECONDS;
                BackupMember.LOG.debug("no heartbeat in the store: {}", why);
              }));
    }
  }

  private void beat(BackupState state, UUID id) throws IOException {
    confirmedId = null;
    if (!new BackupFolder(store, "").isOwnedBy(state)) {
      return;
    }
    List<Long> stored = storedCounters(id);
    long counter = ownCounter(stored);
    if (counter >= greatest(stored)) {
      boolean followsInterruption = mayHaveUploads;
      mayHaveUploads = true;
      FORMAT.write(files, file, ByteBuffer.allocate(Long.BYTES).putLong(0, counter + 1));
      store.put(folderOf(id) + "/" + (counter + 1), new byte[0]);
      confirmedId = id;
      for (long old : stored) {
        store.delete(folderOf(id) + "/" + old);
      }
      if (followsInterruption) {
        store.abortUploads(folderOf(id));
      }
      mayHaveUploads = false;
    }
  }

  /**
   * Returns whether another node with this host ID has used a folder since the disk was copied.
   * Blocks.
   */
  boolean isCopy(UUID folderId) throws IOException {
    if (folderId.equals(confirmedId)) {
      return false;
    }
    List<Long> stored = storedCounters(folderId); // first, because a beat may run meanwhile
    return ownCounter(stored) < greatest(stored);
  }

  private String folderOf(UUID folderId) {
    return FOLDER + "/" + node.hostId() + "@" + folderId;
  }

  private List<Long> storedCounters(UUID folderId) throws IOException {
    return store.children(folderOf(folderId)).stream()
        .filter(name -> name.matches("[0-9]{1,18}"))
        .map(Long::valueOf)
        .toList();
  }

  private static long greatest(List<Long> counters) {
    return counters.stream().reduce(0L, Math::max);
  }

  private long ownCounter(List<Long> stored) throws IOException {
    try {
      return files.exists(file) ? FORMAT.read(files, file).getLong() : 0;
    } catch (CorruptFileException damage) {
      BackupMember.LOG.warn(
          "the heartbeat continues with the counter in the store: {}", damage.getMessage());
      return greatest(stored);
    }
  }
}
