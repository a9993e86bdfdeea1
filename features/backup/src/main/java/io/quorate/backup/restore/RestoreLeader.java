package io.quorate.backup.restore;

import io.quorate.metadata.MetadataChange.RestoreChange;
import io.quorate.metadata.backup.Restore;
import io.quorate.node.core.Downtime;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a restore from waiting for ever for a node that is down. Only the leader of the metadata
 * ring does this. It needs no access to the store, so it may be a witness.
 *
 * <p>Owned by the first shard.
 */
final class RestoreLeader implements NodeService {
  /**
   * The downtime after which another node becomes the coordinator. Only time in which gossip calls
   * the coordinator down counts, so a slow disk or link does not use it up. A handover that comes
   * too early is safe: the metadata ignore the proposals of the earlier coordinator.
   */
  private static final long COORDINATOR_MILLIS = 3_000;

  /** The time for which a restore waits for a node without which it fails. */
  private static final long NEEDED_NODE_MILLIS = 600_000;

  private final NodeCore node;
  private final Downtime downtime;
  private final Worker worker;

  RestoreLeader(NodeCore node, Downtime downtime) {
    this.node = node;
    this.downtime = downtime;
    this.worker = node.worker();
  }

  @Override
  public void start() {
    worker.every(TimeUnit.SECONDS.toNanos(1), this::reconcile);
  }

  private void reconcile() {
    Restore restore = node.metadata().restore();
    if (restore == null || !node.ring().isLeader()) {
      return;
    }
    for (UUID host : restore.awaited()) {
      RestoreChange remedy = remedy(restore, host);
      if (remedy != null && worker.isIdle()) {
        worker.start(node.offer(remedy));
      }
    }
  }

  /** Returns the change that ends the wait for a node; null if the restore goes on waiting. */
  private @Nullable RestoreChange remedy(Restore restore, UUID host) {
    if (restore.hasLostItsOwners(node.metadata().topology())) {
      return new RestoreChange.Cancel(restore.number(), Restore.OWNERS_HAVE_CHANGED);
    }
    if (node.metadata().member(host) == null) {
      return new RestoreChange.Fail(restore.fencingEpoch(), host, "node " + host + " was removed");
    }
    long millis = downtime.millis(host);
    if (restore.step().isOfCoordinator()) {
      for (UUID successor : restore.possibleCoordinators()) {
        if (millis >= COORDINATOR_MILLIS && node.storesRows(successor)) {
          return new RestoreChange.HandOver(restore.fencingEpoch(), host, successor);
        }
      }
    } else if (restore.request().isPartial()
        && restore.nodes().size() > 1
        && millis >= node.config().ownershipPolicy().leaveOutMillis()) {
      return new RestoreChange.LeaveOut(restore.fencingEpoch(), host);
    }
    return millis >= NEEDED_NODE_MILLIS
        ? new RestoreChange.Fail(
            restore.fencingEpoch(),
            host,
            node.isAlive(host)
                ? "the node has been unable to store for ten minutes"
                : "the node has been down for ten minutes")
        : null;
  }
}
