package io.quorate.backup;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.backup.RunningBackup.Step;
import io.quorate.metadata.rules.BackupRules;
import io.quorate.node.core.Downtime;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Begins the scheduled backups, and leaves out nodes that are down. Only the leader of the metadata
 * ring does this. It needs no access to the store, so it may be a witness.
 *
 * <p>Owned by the first shard.
 */
public final class BackupLeader implements NodeService {
  /** The names of scheduled backups begin with this. */
  public static final String SCHEDULED = "auto-";

  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** The time for which a backup waits for a node without which it would fail. */
  private static final long NEEDED_NODE_MILLIS = 600_000;

  /** A node that has just started does not know yet which nodes are up. */
  private static final int WARM_UP_SECONDS = 10;

  /** The time for which a backup that is due waits for enough nodes. Then it saves what it can. */
  private static final int DUE_SECONDS = 60;

  private final NodeCore node;
  private final Downtime downtime;
  private final Worker proposals;

  private long upSeconds;
  private long dueSeconds;

  BackupLeader(NodeCore node, Downtime downtime) {
    this.node = node;
    this.downtime = downtime;
    this.proposals = node.worker();
  }

  /**
   * Returns the change that begins a backup without the nodes that are down or cannot store. A node
   * that refuses only rows may still manage a snapshot, so it takes part if it is needed.
   */
  static BackupChange.Begin begin(NodeCore node, BackupRequest request) {
    ClusterMetadata metadata = node.metadata();
    SortedSet<UUID> down = withoutRows(node);
    if (hasGaps(metadata, request, down)) {
      down.removeIf(node::storesMetadata);
    }
    return new BackupChange.Begin(
        metadata.backups().lastNumber(),
        request,
        node.checkedClock().wallMillis(),
        node.environment().random().nextUuid(),
        down);
  }

  private static SortedSet<UUID> withoutRows(NodeCore node) {
    SortedSet<UUID> nodes = node.metadata().placement().readingNodes();
    nodes.removeIf(node::storesRows);
    return nodes;
  }

  @Override
  public void start() {
    proposals.every(TimeUnit.SECONDS.toNanos(1), this::reconcile);
  }

  private void reconcile() {
    upSeconds++;
    ClusterMetadata metadata = node.metadata();
    RunningBackup running = metadata.backups().running();
    boolean leads = node.ring().isLeader();
    dueSeconds =
        leads && metadata.backups().isDue(node.checkedClock().wallMillis() / 1_000)
            ? dueSeconds + 1
            : 0;
    if (leads && running != null) {
      watch(metadata, running);
      return;
    }
    if (dueSeconds > 0 && upSeconds > WARM_UP_SECONDS) {
      String name = SCHEDULED + NAME.format(Instant.ofEpochMilli(node.checkedClock().wallMillis()));
      BackupChange.Begin begin = begin(node, new BackupRequest(name, "", "", true, false));
      // A node that refuses rows has had its chance if the last attempt has failed.
      Set<UUID> absent = metadata.backups().failure() == null ? begin.down() : withoutRows(node);
      if (!hasGaps(metadata, begin.request(), absent)) {
        propose(begin);
      } else if (dueSeconds > DUE_SECONDS) {
        // The further attempts of a period fail at once, until a complete backup is possible.
        boolean isPartial = !metadata.backups().hasPartialOfPeriod(begin.wallMillis() / 1_000);
        propose(begin(node, begin.request().acceptingGaps(isPartial)));
      }
    }
  }

  private void watch(ClusterMetadata metadata, RunningBackup running) {
    long graceMillis = node.config().ownershipPolicy().leaveOutMillis();
    long neededMillis =
        running.request().acceptsGaps() ? graceMillis : Math.max(graceMillis, NEEDED_NODE_MILLIS);
    for (UUID host : running.workers()) {
      if (downtime.stalledMillis(host) >= neededMillis
          || (downtime.millis(host) >= graceMillis && !isNeeded(metadata, running, host))) {
        String why = node.isAlive(host) ? "its disk is full, hangs or fails" : "it is down";
        propose(new BackupChange.LeaveOut(running.number(), host, why));
      }
    }
  }

  private static boolean isNeeded(ClusterMetadata metadata, RunningBackup running, UUID host) {
    Set<UUID> absent = new TreeSet<>(running.leftOut().keySet());
    absent.add(host);
    return running.step() != Step.SEALING && hasGaps(metadata, running.request(), absent);
  }

  private static boolean hasGaps(
      ClusterMetadata metadata, BackupRequest request, Set<UUID> absent) {
    return !BackupRules.gaps(metadata, request.acceptingGaps(false), absent).isEmpty();
  }

  private void propose(BackupChange change) {
    if (proposals.isIdle() && !node.life().isDraining()) {
      proposals.start(node.offer(change));
    }
  }
}
