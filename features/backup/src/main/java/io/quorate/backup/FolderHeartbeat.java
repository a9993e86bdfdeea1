package io.quorate.backup;

import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.CheckedFile;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.Origin;
import io.quorate.environment.ObjectStore;
import io.quorate.gossip.Membership;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
 * A copy does not, so it stays a copy until a take-over gives the folder a new ID. These nodes
 * count as copies:
 *
 * <ul>
 *   <li>A node that finds a greater counter in the folder.
 *   <li>A node whose disk has another {@link Origin} than at its last beat. If a process that it
 *       knows from gossip has a heartbeat, the node has only moved within the owning cluster.
 *   <li>For 75 s after its start, also a node whose last heartbeat is from another address. If its
 *       original is running, the counter rises meanwhile.
 *   <li>A node without a beat in this folder, if the heartbeats of its peers are all from processes
 *       that it does not know. It has joined a clone.
 * </ul>
 *
 * <pre>
 * in the data directory   HEARTBEAT: a {@link CheckedFile} with the counter i64, and three lines:
 *                         the folder ID, and the creation time and the serials of the origin
 * in the folder           heartbeats/&lt;host id&gt;&#64;&lt;folder id&gt;/&lt;counter&gt;, which names
 *                         the process
 * </pre>
 *
 * <p>Releases up to 0.5.0 write only the counter, and empty objects.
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

  /** A later beat of the original, whose store is slow, finds that the copy has the folder. */
  private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(INTERVAL_SECONDS + 15);

  private final NodeCore node;
  private final long startNanos;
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

  /**
   * The process of each node in gossip, also of this one. Not updated once a beat has succeeded.
   */
  private volatile Map<UUID, String> processes = Map.of();

  /**
   * The content of the file.
   *
   * @param folderId empty if it is unknown
   */
  private record Beat(long counter, String folderId, Origin origin) {}

  FolderHeartbeat(NodeCore node, ObjectStore store) {
    this.node = node;
    this.startNanos = node.clock().nanos();
    this.store = store.unencrypted();
    this.files = node.environment().files().unencrypted();
    this.file = node.config().dataDirectory().resolve("HEARTBEAT");
    this.thread = node.environment().background().serial("backup-heartbeat");
    this.worker = node.worker();
  }

  @Override
  public void start() {
    if (!node.config().isWitness()) {
      node.onMetadata(this::watchProcesses);
      worker.every(TimeUnit.SECONDS.toNanos(1), this::reconcile);
    }
  }

  private void watchProcesses() {
    UUID id = node.metadata().backups().folderId();
    if (id != null && !id.equals(confirmedId)) {
      node.membership().report(this::noteProcesses);
    }
  }

  private void reconcile() {
    watchProcesses();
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

  private void noteProcesses(List<Membership.Report> reports) {
    Map<UUID, String> known = new HashMap<>();
    for (Membership.Report each : reports) {
      if (each.member() != null) {
        known.put(each.hostId(), each.generation() + " " + each.member().endpoint());
      }
    }
    processes = known;
  }

  private void beat(BackupState state, UUID id) throws IOException {
    confirmedId = null;
    if (!new BackupFolder(store, "").isOwnedBy(state)) {
      if (!files.exists(file)) {
        write(0, id); // the first backup is about to claim the folder
      }
      return;
    }
    List<Long> stored = storedCounters(node.hostId(), id);
    Beat last = lastBeat(stored);
    if (last.counter() >= greatest(stored)) {
      if (isOfClone(last, id)) {
        throw new IOException(
            "no peer shows that this node is in the cluster that owns the folder");
      }
      boolean followsInterruption = mayHaveUploads;
      mayHaveUploads = true;
      String folder = folderOf(node.hostId(), id);
      write(last.counter() + 1, id);
      store.put(
          folder + "/" + (last.counter() + 1),
          processes.getOrDefault(node.hostId(), "").getBytes(StandardCharsets.UTF_8));
      confirmedId = id;
      for (long old : stored) {
        store.delete(folder + "/" + old);
      }
      if (followsInterruption) {
        store.abortUploads(folder);
      }
      mayHaveUploads = false;
    }
  }

  /** Returns whether this node may be part of a clone of the cluster that owns a folder. Blocks. */
  boolean isCopy(UUID folderId) throws IOException {
    if (folderId.equals(confirmedId)) {
      return false;
    }
    List<Long> stored = storedCounters(node.hostId(), folderId); // first: a beat may run meanwhile
    Beat last = lastBeat(stored);
    return last.counter() < greatest(stored) || isOfClone(last, folderId);
  }

  private boolean isOfClone(Beat last, UUID folderId) throws IOException {
    boolean isOfFolder = last.folderId().equals(folderId.toString());
    if (isOfFolder && !last.origin().differsFrom(origin()) && !hasJustMoved(folderId)) {
      return false;
    }
    boolean isSuspect = isOfFolder;
    for (NodeInfo peer : node.metadata().members()) {
      String process =
          peer.hostId().equals(node.hostId()) ? "" : processOf(peer.hostId(), folderId);
      if (process.equals(processes.get(peer.hostId()))) {
        return false;
      }
      isSuspect |= !process.isEmpty();
    }
    return isSuspect;
  }

  private boolean hasJustMoved(UUID folderId) throws IOException {
    if (node.clock().nanos() - startNanos > WATCH_NANOS) {
      return false;
    }
    String last = processOf(node.hostId(), folderId);
    String own = processes.getOrDefault(node.hostId(), " ");
    return !last.isEmpty() && !last.endsWith(own.substring(own.indexOf(' ')));
  }

  /** Returns the process that has written the last heartbeat of a node; empty if it is unknown. */
  private String processOf(UUID host, UUID folderId) throws IOException {
    List<Long> stored = storedCounters(host, folderId);
    String key = folderOf(host, folderId) + "/" + greatest(stored);
    return stored.isEmpty() ? "" : new String(store.get(key, 1 << 10), StandardCharsets.UTF_8);
  }

  private static String folderOf(UUID host, UUID folderId) {
    return FOLDER + "/" + host + "@" + folderId;
  }

  private List<Long> storedCounters(UUID host, UUID folderId) throws IOException {
    return store.children(folderOf(host, folderId)).stream()
        .filter(name -> name.matches("[0-9]{1,18}"))
        .map(Long::valueOf)
        .toList();
  }

  private static long greatest(List<Long> counters) {
    return counters.stream().reduce(0L, Math::max);
  }

  private Origin origin() throws IOException {
    return files.origin(file.resolveSibling("lock"));
  }

  private void write(long counter, UUID folderId) throws IOException {
    Origin origin = origin();
    byte[] lines =
        (folderId + "\n" + origin.created() + "\n" + origin.disk())
            .getBytes(StandardCharsets.UTF_8);
    FORMAT.write(
        files,
        file,
        ByteBuffer.allocate(Long.BYTES + lines.length).putLong(counter).put(lines).flip());
  }

  private Beat lastBeat(List<Long> stored) throws IOException {
    ByteBuffer body = ByteBuffer.allocate(Long.BYTES);
    try {
      body = files.exists(file) ? FORMAT.read(files, file) : body;
    } catch (CorruptFileException damage) {
      BackupMember.LOG.warn(
          "the heartbeat continues with the counter in the store: {}", damage.getMessage());
      body.putLong(0, greatest(stored));
    }
    long counter = body.getLong();
    String[] lines = (StandardCharsets.UTF_8.decode(body) + "\n\n").split("\n", -1);
    return new Beat(counter, lines[0], new Origin(lines[1], lines[2]));
  }
}
