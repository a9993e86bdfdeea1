package io.quorate.backup;

import static io.quorate.environment.Procedure.steps;

import io.quorate.environment.Backoff;
import io.quorate.environment.Procedure;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link BackupSweep} when the metadata have recorded garbage. The live node with the least
 * host ID does this. Two nodes that both take themselves for it do no harm.
 *
 * <p>Owned by the first shard. The sweep has a thread of its own.
 */
public final class BackupSweeper implements NodeService {
  /** A single failure may come from a backup that was deleted during the sweep. */
  private static final int FAILURES_FOR_PROBLEM = 3;

  private final NodeCore node;
  private final BackupFolder folder;
  private final Executor thread;
  private final Backoff backoff;
  private final Worker worker;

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

  @Override
  public void start() {
    worker.every(TimeUnit.SECONDS.toNanos(1), this::reconcile);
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
    Set<UUID> hosts = new TreeSet<>(node.metadata().removed());
    node.metadata().members().forEach(member -> hosts.add(member.hostId()));
    return steps()
        .on(
            thread,
            () -> {
              sweep.run(this::isUploading);
              sweep.abortAbandonedUploads(hosts, node::isAlive);
            })
        .run(() -> {
          failures = 0;
          problem = null;
          backoff.reset();
        })
        .then(node.offer(new BackupChange.Swept(state.sweepEpoch())))
        .orElse(why -> {
          BackupMember.LOG.warn("cannot delete the objects of old backups: {}", why);
          problem = ++failures >= FAILURES_FOR_PROBLEM ? why : null;
          return pause();
        });
  }

  private Procedure pause() {
    return steps().sleep(backoff.nextNanos());
  }
}
