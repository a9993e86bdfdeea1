package io.quorate.backup;

import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.Backoff;
import io.quorate.environment.Procedure;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link BackupSweep} when the metadata have recorded garbage. The live node with the least
 * host ID does this. Two nodes that both take themselves for it do no harm. The same node checks
 * each hour that the newest backup has not gone cold.
 *
 * <p>Owned by the first shard. The sweep has a thread of its own.
 */
public final class BackupSweeper implements NodeService {
  /** A single failure may come from a backup that was deleted during the sweep. */
  private static final int FAILURES_FOR_PROBLEM = 3;

  /** A lease of a reader expires when it has been seen for this long. So clocks may differ. */
  private static final long LEASE_NANOS = TimeUnit.HOURS.toNanos(1);

  private static final String IS_READ = "another cluster is restoring a backup from the folder";

  private final NodeCore node;
  private final BackupFolder folder;
  private final Executor thread;
  private final Backoff backoff;
  private final Worker worker;

  /** The time at which each lease was first seen. Owned by the thread. */
  private final Map<String, Long> leases = new HashMap<>();

  private volatile Set<BackupId> cold = Set.of();
  private int failures;
  private volatile @Nullable String problem;

  BackupSweeper(NodeCore node, BackupFolder folder) {
    this.folder = folder;
    this.node = node;
    this.worker = node.worker();
    this.thread = node.environment().background().serial("backup-sweeps");
    this.backoff = new Backoff(node.environment().random(), 2_000, 60_000);
  }

  /** Returns why the sweeps of this node fail; null if they do not. Any thread. */
  public @Nullable String problem() {
    return problem;
  }

  /** Returns whether the last check of this node has found a backup cold. Any thread. */
  boolean isCold(KeptBackup backup) {
    return cold.contains(BackupId.of(backup));
  }

  @Override
  public void start() {
    worker.every(TimeUnit.SECONDS.toNanos(1), this::reconcile);
    // A node that starts takes itself for the chosen one until it has heard of the others.
    node.shard()
        .schedule(
            TimeUnit.MINUTES.toNanos(1),
            () -> worker.every(TimeUnit.HOURS.toNanos(1), this::checkNewest));
  }

  private void checkNewest() {
    KeptBackup newest = node.metadata().backups().newestWhole();
    if (newest == null || !isChosen()) {
      cold = Set.of();
    } else {
      worker.start(
          steps()
              .on(thread, () -> cold = folder.cold(List.of(BackupId.of(newest)), true))
              .ifFailed(why -> BackupMember.LOG.warn("cannot check the newest backup: {}", why)));
    }
  }

  private void reconcile() {
    if (node.metadata().backups().sweepEpoch() == 0 || !isChosen()) {
      failures = 0;
      problem = null;
    } else if (worker.isIdle() && !node.life().isDraining()) {
      worker.start(node.catchUp().then(this::sweep).orElse(_ -> pause()));
    }
  }

  private boolean isChosen() {
    for (NodeInfo each : node.metadata().nodes()) {
      if (node.storesMetadata(each.hostId())) {
        return each.hostId().equals(node.hostId());
      }
    }
    return false;
  }

  private boolean isUploading(UUID host) {
    RunningBackup running = node.metadata().backups().running();
    return running != null && running.awaited().contains(host);
  }

  private Procedure sweep() {
    BackupState state = node.metadata().backups();
    BackupSweep sweep = new BackupSweep(folder, state);
    boolean mayBeFull = failures > 1;
    Set<UUID> hosts = new TreeSet<>(node.metadata().removed());
    node.metadata().members().forEach(member -> hosts.add(member.hostId()));
    return steps()
        .on(
            thread,
            () -> {
              sweep.run(this::isUploading, this::checkReaders, mayBeFull);
              sweep.abortAbandonedUploads(hosts, node::isAlive);
            })
        .run(() -> {
          failures = 0;
          problem = null;
          backoff.reset();
        })
        .then(node.offer(new BackupChange.Swept(state.sweepEpoch())))
        .orElse(why -> {
          if (why.equals(IS_READ)) {
            BackupMember.LOG.info("old backups are deleted later: {}", why);
            return pause();
          }
          BackupMember.LOG.warn("cannot delete the objects of old backups: {}", why);
          problem = ++failures >= FAILURES_FOR_PROBLEM ? why : null;
          return pause();
        });
  }

  /** Fails while a reader has a lease, and deletes the expired ones. Blocks. */
  private void checkReaders() throws IOException {
    // A pause after the listing must not age a lease, which may have been renewed meanwhile.
    long askedNanos = node.clock().nanos();
    List<String> names = folder.store().children(BackupFolder.READERS);
    leases.keySet().retainAll(names);
    names.forEach(name -> leases.putIfAbsent(name, node.clock().nanos()));
    if (leases.values().stream().anyMatch(seenNanos -> askedNanos - seenNanos < LEASE_NANOS)) {
      throw new IOException(IS_READ);
    }
    for (String name : names) {
      folder.store().delete(BackupFolder.READERS + "/" + name);
    }
  }

  private Procedure pause() {
    return steps().sleep(backoff.nextNanos());
  }
}
