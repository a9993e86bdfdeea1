package io.quorate.node.backup;

import io.quorate.environment.Answer;
import io.quorate.metadata.BackupOrder;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.RunningBackup;
import io.quorate.metadata.RunningBackup.Step;
import io.quorate.node.state.NodeService;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Begins the scheduled backups, and leaves out nodes that are down. Only the leader of the metadata
 * ring does this. It needs no access to the store, so it may be a witness.
 *
 * <p>Times are counted in looks, so that a pause of this node does not count against the others.
 * Owned by the first shard.
 */
public final class BackupLeader implements NodeService {
  /** The names of scheduled backups begin with this. */
  public static final String SCHEDULED = "auto-";

  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** The time for which a backup waits for a node without which it would fail. */
  private static final int NEEDED_NODE_SECONDS = 600;

  /** A node that has just started does not know yet which nodes are up. */
  private static final int WARM_UP_SECONDS = 10;

  /** The time for which a backup that is due waits for enough nodes. Then it begins, and fails. */
  private static final int DUE_SECONDS = 60;

  private final BackupServices node;
  private final BooleanSupplier isLeader;
  private final LongSupplier leaveOutMillis;

  private final Map<UUID, Integer> downSeconds = new TreeMap<>();
  private long upSeconds;
  private long dueSeconds;
  private boolean isProposing;

  public BackupLeader(BackupServices node, BooleanSupplier isLeader, LongSupplier leaveOutMillis) {
    this.node = node;
    this.isLeader = isLeader;
    this.leaveOutMillis = leaveOutMillis;
  }

  /** Returns the change that begins a backup without the nodes that are down. */
  static BackupChange.Begin begin(BackupServices node, BackupOrder order) {
    ClusterMetadata metadata = node.ring().metadata();
    SortedSet<UUID> down = metadata.readingNodes();
    down.removeIf(node.isAlive());
    return new BackupChange.Begin(
        metadata.backups().lastNumber(),
        order,
        node.wallMillis(),
        node.environment().random().nextUuid(),
        down);
  }

  @Override
  public void start() {
    node.eachSecond(this::look);
  }

  private void look() {
    upSeconds++;
    ClusterMetadata metadata = node.ring().metadata();
    RunningBackup running = metadata.backups().running();
    boolean leads = isLeader.getAsBoolean();
    dueSeconds = leads && metadata.backups().isDue(node.wallMillis() / 1_000) ? dueSeconds + 1 : 0;
    if (leads && running != null) {
      watch(metadata, running);
      return;
    }
    downSeconds.clear();
    if (dueSeconds > 0 && upSeconds > WARM_UP_SECONDS) {
      String name = SCHEDULED + NAME.format(Instant.ofEpochMilli(node.wallMillis()));
      BackupChange.Begin begin = begin(node, new BackupOrder(name, "", "", true, false));
      if (dueSeconds > DUE_SECONDS || metadata.backupGaps(begin.order(), begin.down()).isEmpty()) {
        propose(begin);
      }
    }
  }

  private void watch(ClusterMetadata metadata, RunningBackup running) {
    Set<UUID> workers = running.workers();
    downSeconds.keySet().removeIf(host -> !workers.contains(host) || node.isAlive().test(host));
    for (UUID host : workers) {
      if (!node.isAlive().test(host)) {
        int seconds = downSeconds.merge(host, 1, Integer::sum);
        if (!isProposing
            && TimeUnit.SECONDS.toMillis(seconds) >= leaveOutMillis.getAsLong()
            && (seconds >= NEEDED_NODE_SECONDS || !isNeeded(metadata, running, host))) {
          propose(new BackupChange.LeaveOut(running.number(), host, "it is down"));
        }
      }
    }
  }

  private static boolean isNeeded(ClusterMetadata metadata, RunningBackup running, UUID host) {
    Set<UUID> absent = new TreeSet<>(running.leftOut().keySet());
    absent.add(host);
    return running.step() != Step.SEALING
        && !metadata.backupGaps(running.order(), absent).isEmpty();
  }

  private void propose(BackupChange change) {
    if (!isProposing) {
      isProposing = true;
      node.ring().change(change, node.deadlineNanos(), Answer.ended(() -> isProposing = false));
    }
  }
}
