package io.quorate.node.core;

import io.quorate.coordinator.health.Peers;
import io.quorate.gossip.Member.Storage;
import io.quorate.metadata.SchemaDiff;
import io.quorate.node.state.NodeService;
import io.quorate.raft.RaftNode;
import io.quorate.sstable.EngineStatus;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the cluster by gossip when this node cannot store rows or metadata. The other nodes then
 * wait for it no longer than for a dead node ({@link Downtime}).
 *
 * <p>Owned by the first shard. It never touches the disk.
 */
public final class DiskReport implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(DiskReport.class);
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long HANG_NANOS = TimeUnit.SECONDS.toNanos(EngineStatus.HANG_SECONDS);

  /** A full disk may take one write between two failures. That must not end the downtime. */
  private static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** New metadata may wait for a flush, which takes long on a slow disk even if it works. */
  private static final long PUBLISH_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final NodeCore node;
  private Storage reported = Storage.WORKING;
  private long seenNanos;
  private long publishedEpoch;
  private long publishedNanos;

  public DiskReport(NodeCore node) {
    this.node = node;
  }

  /** Returns the trouble of a node whose disk is in some state; null if it works. */
  public static Peers.@Nullable Trouble troubleOf(Storage storage) {
    return switch (storage) {
      case WORKING -> null;
      case REFUSES_ROWS -> Peers.Trouble.REFUSING_DISK;
      case STALLED -> Peers.Trouble.STALLED_DISK;
      case RAFT_STOPPED -> Peers.Trouble.STOPPED_RAFT;
    };
  }

  @Override
  public void start() {
    node.worker().every(TICK_NANOS, this::tick);
  }

  private void tick() {
    Storage found = examine();
    long now = node.clock().nanos();
    boolean isFenced = (isStalled(found) || isStalled(reported)) && mayMissProtections();
    if (isFenced) {
      node.internode().refusedAsStale(node.metadata().epoch() + 1);
    }
    // The fence stays until the node has caught up, unless it has no leader to catch up with.
    if (found.compareTo(reported) < 0
        && (now - seenNanos < RECOVERY_NANOS || (isFenced && node.ring().hasLeader()))) {
      return;
    }
    seenNanos = now;
    if (found != reported && !node.life().isDraining()) {
      log.warn(
          "this node reports the state of its disk to the cluster: {}. nodetool doctor says what to do",
          found);
      reported = found;
      node.internode().peers().report(node.hostId(), troubleOf(found));
      node.membership().updateSelf(own -> own.withStorage(found));
    }
  }

  private static boolean isStalled(Storage storage) {
    return storage.compareTo(Storage.STALLED) >= 0;
  }

  /** No change waits for a stalled node, and a change that it has not seen may protect rows. */
  private boolean mayMissProtections() {
    return !node.metadata().roles().all().isEmpty()
        && (node.lacksChanges()
            || !SchemaDiff.hasSameProtections(node.metadata(), node.ring().ordered()));
  }

  /** Returns for how long this node has been unable to use newer metadata that it has stored. */
  private long unpublishedNanos() {
    long epoch = node.metadata().epoch();
    long now = node.clock().nanos();
    if (epoch != publishedEpoch
        || epoch == node.ring().ordered().epoch()
        || !node.life().isNormal()) {
      publishedEpoch = epoch;
      publishedNanos = now;
    }
    return now - publishedNanos;
  }

  /** Such a node cannot hand its ranges over, so a change of ownership must go on without it. */
  private boolean lacksTable(EngineStatus engine) {
    return !node.config().isWitness()
        && node.metadata().storedKeyspaces().stream()
            .flatMap(keyspace -> keyspace.tables().values().stream())
            .anyMatch(table -> engine.tableHistograms(table.id()) == null);
  }

  private Storage examine() {
    RaftNode raft = node.ring().raft();
    EngineStatus engine = node.engine().status();
    boolean flushFails = engine.flushFailure() != null;
    boolean refusesRows = engine.writeRefusal() != null || flushFails;
    if (raft.stopCause() != null) {
      return Storage.RAFT_STOPPED;
    } else if (unpublishedNanos() >= (flushFails ? HANG_NANOS : PUBLISH_NANOS)
        || raft.status().failure() != null
        || raft.pendingWriteNanos() >= HANG_NANOS + 2 * raft.writeNanos()
        || engine.isDiskHanging()
        || (refusesRows && node.metadata().isChanging() && lacksTable(engine))) {
      return Storage.STALLED;
    }
    return refusesRows ? Storage.REFUSES_ROWS : Storage.WORKING;
  }
}
