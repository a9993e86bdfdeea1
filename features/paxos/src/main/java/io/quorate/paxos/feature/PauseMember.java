package io.quorate.paxos.feature;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.MetadataChange.TransactionChange;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.BackupRules;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.transactions.TransactionPause;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import io.quorate.paxos.SerialService;
import io.quorate.paxos.lock.HeldIntent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in each {@link TransactionPause}. It reports when it has no intent or commit
 * record of the paused tables. On the leader of the metadata ring, it also leaves out the nodes
 * that are down, stalled, or sick and late, and ends a pause that lasts too long. So a pause does
 * not depend on the node that began it.
 *
 * <p>Owned by the first shard. Does nothing while there is no pause.
 */
public final class PauseMember implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(PauseMember.class);

  /** The limit with fast disks and links; see {@link RaftMetadataRing#timeoutNanos}. */
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The limit while the cut of a node that is down is awaited. It may just have started. */
  private static final long MAX_PAUSE_FOR_DOWN_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** See {@link #doublings}. */
  private static final int MAX_DOUBLINGS = 3;

  private static final long WATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * The interval in which a draining node checks whether it can list and remove its intents. It
   * leaves the pause only after a refusal or with damage, and not because a step is slow.
   */
  private static final long UNREADABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** An intent of this age would probably outlast a pause. */
  private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final String BLOCKED = "a transaction is blocked; see 'nodetool transactions'";
  private static final String DAMAGED = "its Paxos registers are damaged";

  private final NodeCore node;
  private final Worker worker;
  private final SerialService serial;

  /** The pauses in force, by number, with the last step for which this node has begun to drain. */
  private final Map<Long, Long> drainedSteps = new TreeMap<>();

  public PauseMember(NodeCore node, SerialService serial) {
    this.node = node;
    this.worker = node.worker();
    this.serial = serial;
  }

  @Override
  public void start() {
    node.ring()
        .onMetadata(newer -> {
          if (!newer.transactions().pauses().isEmpty()) {
            node.shard().execute(this::reconcile);
          }
        });
    reconcile();
  }

  private void reconcile() {
    for (TransactionPause pause : node.metadata().transactions().pauses()) {
      if (!pause.isInForce()) {
        continue;
      }
      Long drained = drainedSteps.put(pause.number(), pause.stepEpoch());
      if (drained == null) {
        worker.start(watch(pause.number(), node.clock().nanos()));
      }
      boolean isNewStep = drained == null || drained != pause.stepEpoch();
      if (isNewStep && pause.step() == TransactionPause.Step.DRAINING) {
        // Before its report, this node must refuse the proposals from before the pause, also those
        // that wait on a shard, and also after a restart.
        worker.start(node.settle().run(() -> drain(pause)));
      }
    }
  }

  /**
   * Reports when this node has no intents. With damaged registers or a full disk it may be unable
   * to list them, or to remove them. The pause then drains without it: the other replicas know all
   * committed transactions.
   */
  private void drain(TransactionPause pause) {
    worker.start(
        checkEmpty(pause)
            .retry(() -> POLL_NANOS, _ -> {})
            .run(() -> report(pause))
            .onlyWhile(() -> isAwaited(pause)));
    MetadataChange leave =
        new TransactionChange.LeaveOut(pause.number(), new TreeSet<>(Set.of(node.hostId())));
    worker.start(
        failWhenStuck(pause)
            .orElse(_ -> node.proposeWhile(() -> isAwaited(pause), leave))
            .onlyWhile(() -> isAwaited(pause)));
  }

  private Procedure failWhenStuck(TransactionPause pause) {
    Function<List<HeldIntent>, Procedure> judge =
        held ->
            !held.isEmpty() && (hasDamagedRegisters() || !node.storesRows(node.hostId()))
                ? fail(
                    "it cannot end its transactions: its disk takes no rows, or a file is damaged")
                : failWhenStuck(pause);
    return steps().sleep(UNREADABLE_NANOS).then(() -> withIntents(pause, judge));
  }

  private boolean hasDamagedRegisters() {
    return node.engine().repairState().damagedTokens().containsKey(InternalTable.REGISTERS.id());
  }

  /** Returns whether a pause is still at its step, and waits for this node. */
  public boolean isAwaited(TransactionPause pause) {
    return !node.life().isDraining()
        && node.metadata().transactions().pauses().stream()
            .filter(now -> now.number() == pause.number() && now.stepEpoch() == pause.stepEpoch())
            .anyMatch(now -> now.awaited().contains(node.hostId()));
  }

  /** Reports that this node has completed the step of a pause, if the pause waits for that. */
  public void report(TransactionPause pause) {
    MetadataChange report =
        new TransactionChange.Report(pause.number(), pause.stepEpoch(), node.hostId());
    worker.start(node.proposeWhile(() -> isAwaited(pause), report));
  }

  /** Fails if this node has an intent or a commit record in the tables of a pause. */
  public Procedure checkEmpty(TransactionPause pause) {
    return withIntents(
        pause, held -> held.isEmpty() ? NOTHING : fail("it has an unfinished transaction"));
  }

  /** Fails with the reason if a pause would not drain, and would hold up clients in vain. */
  public Procedure checkUnblocked(TransactionPause pause) {
    long blockedNanos = Math.max(BLOCKED_NANOS, node.ring().timeoutNanos(0) / 3);
    return withIntents(
        pause,
        held ->
            held.stream().anyMatch(each -> each.ageNanos() > blockedNanos)
                ? fail(hasDamagedRegisters() ? DAMAGED : BLOCKED)
                : NOTHING);
  }

  private Procedure withIntents(
      TransactionPause pause, Function<List<HeldIntent>, Procedure> next) {
    if (!node.metadata().mayHaveIntents(pause)) {
      return steps().then(() -> next.apply(List.of()));
    }
    return steps()
        .<List<HeldIntent>, ReplicaRefusal>ask(
            serial::intents,
            ReplicaRefusal::why,
            all -> next.apply(all.stream().filter(each -> isPaused(pause, each)).toList()));
  }

  private boolean isPaused(TransactionPause pause, HeldIntent intent) {
    TableMetadata table = node.metadata().table(intent.partition().table());
    return table != null && pause.covers(table);
  }

  /** Follows a pause until it ends. Each node does so, because it may become the leader. */
  private Procedure watch(long number, long seenNanos) {
    ClusterMetadata metadata = node.metadata();
    TransactionPause pause =
        metadata.transactions().pauses().stream()
            .filter(each -> each.number() == number && each.isInForce())
            .findAny()
            .orElse(null);
    if (pause == null || node.life().isDraining()) {
      drainedSteps.remove(number);
      return NOTHING;
    }
    Procedure again = steps().sleep(WATCH_NANOS).then(() -> watch(number, seenNanos));
    long nowNanos = node.clock().nanos();
    SortedSet<UUID> down = new TreeSet<>(pause.awaited());
    down.removeIf(node::storesMetadata);
    boolean leavesOut = pause.step() == TransactionPause.Step.DRAINING && !down.isEmpty();
    long limitNanos =
        down.isEmpty() || leavesOut
            ? node.ring().timeoutNanos(MAX_PAUSE_NANOS)
            : MAX_PAUSE_FOR_DOWN_NANOS;
    limitNanos <<= down.isEmpty() ? doublings(metadata, pause) : 0;
    boolean isOverdue = nowNanos - seenNanos >= limitNanos;
    if (!node.ring().isLeader() || !(isOverdue || leavesOut)) {
      return again;
    }
    if (!isOverdue) {
      return node.offer(new TransactionChange.LeaveOut(number, down)).then(again);
    }
    log.warn("a pause of transactions is overdue; it has waited for {}", pause.awaited());
    boolean awaitsSick =
        !pause.awaited().isEmpty() && pause.awaited().stream().allMatch(this::isSick);
    if (awaitsSick && pause.step() == TransactionPause.Step.DRAINING) {
      // The other nodes drain again, and need time for their cuts.
      return node.offer(new TransactionChange.LeaveOut(number, pause.awaited()))
          .then(() -> watch(number, node.clock().nanos()));
    }
    return (awaitsSick ? leaveOutOfBackup(metadata, pause) : NOTHING)
        .then(node.offer(new TransactionChange.Expire(number)))
        .then(again);
  }

  /**
   * Returns how often the limit of a pause is doubled. A backup gets more time if it holds up no
   * transaction, and in its late attempts.
   */
  private static int doublings(ClusterMetadata metadata, TransactionPause pause) {
    RunningBackup backup = metadata.backups().running();
    if (backup == null || backup.number() != pause.backup()) {
      return 0;
    }
    return metadata.mayHaveIntents(pause)
        ? Math.min((backup.attempts() - 1) / 2, MAX_DOUBLINGS)
        : MAX_DOUBLINGS;
  }

  private boolean isSick(UUID host) {
    NodeInfo member = node.metadata().member(host);
    return member != null && node.internode().peers().isSick(member);
  }

  /** Lets a backup go on without the nodes that its pause awaits, unless it needs them. */
  private Procedure leaveOutOfBackup(ClusterMetadata metadata, TransactionPause pause) {
    RunningBackup backup = metadata.backups().running();
    if (backup == null || backup.number() != pause.backup()) {
      return NOTHING;
    }
    Set<UUID> without = new TreeSet<>(backup.leftOut().keySet());
    without.addAll(pause.awaited());
    without.addAll(pause.absent());
    // A backup that accepts gaps would not notice that it needs a node.
    if (backup.request().acceptsGaps()
        || !BackupRules.gaps(metadata, backup.request(), without).isEmpty()) {
      return NOTHING;
    }
    String why = "it is slow or cannot store, and was not ready for its snapshot in time";
    return steps()
        .forEach(
            pause.awaited(),
            host -> node.offer(new BackupChange.LeaveOut(backup.number(), host, why)));
  }
}
