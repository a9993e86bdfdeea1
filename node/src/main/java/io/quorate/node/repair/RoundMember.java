package io.quorate.node.repair;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.replica.FutureHorizon;
import io.quorate.environment.Clock;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.BeginRound;
import io.quorate.metadata.MetadataChange.CloseRound;
import io.quorate.metadata.MetadataChange.EndComparison;
import io.quorate.metadata.MetadataChange.LeaveOutOfRound;
import io.quorate.metadata.MetadataChange.RewindRounds;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.Downtime;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.data.LackingNodes;
import io.quorate.node.state.NodeService;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in the {@link RepairRounds} for this node. Closes each round, and then compares the
 * rows whose first replica is this node.
 *
 * <p>The working node with the lowest host id begins a round every hour. It leaves out the nodes
 * that have been down or unable to store for ten minutes. Any node begins a round earlier in two
 * cases: it was left out of the last round, or it knows of a live node that may lack writes. A node
 * that is behind does not, because it stays out of the rounds until it has caught up.
 *
 * <p>Owned by the first shard.
 */
public final class RoundMember implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(RoundMember.class);
  private static final long RECONCILE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long REPORT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MAX_MARGIN_SECONDS = 600;

  /** The shortest pause before a round that begins early, because a node may lack writes. */
  private static final long SHORT_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** An early round also waits for this multiple of the duration of the last comparison. */
  private static final int PAUSE_FACTOR = 5;

  /** An alert is raised when the replicas have not been compared for this number of intervals. */
  private static final int LATE_INTERVALS = 3;

  private final NodeCore node;
  private final RoundServices services;
  private final LackingNodes lacking;
  private final Downtime downtime;
  private final FutureHorizon future;
  private final TableRepairs repairs;
  private final Path dataDirectory;
  private final Worker worker;
  private final Worker proposals;
  private final Executor files;
  private final RepairCounters counters = new RepairCounters();

  private volatile ClosedRound last;

  /** Number of the round that this node closed before {@link #last}. */
  private long roundBefore;

  private volatile @Nullable RoundClosing closing;

  /** Epoch of the comparison that this node has begun. */
  private long comparing;

  /** The epoch of the present step, and the time when this node learned of it. */
  private long stepEpoch = -1;

  private volatile long stepSinceNanos;

  /** Duration of the last comparison. */
  private long comparedNanos;

  /** The time when this node learned that the cluster has tables. */
  private volatile long tablesSinceNanos;

  /** The purge horizon at the last look. */
  private long horizonSeconds;

  private boolean isStarted;
  private boolean isStopped;

  /**
   * @param last the last round that this node closed before its start
   */
  RoundMember(
      RoundServices services,
      Downtime downtime,
      TableRepairs repairs,
      ClosedRound last,
      FutureHorizon future) {
    this.future = future;
    this.node = services.node();
    this.services = services;
    this.lacking = services.data().lacking();
    this.downtime = downtime;
    this.repairs = repairs;
    this.dataDirectory = node.config().dataDirectory();
    this.last = last;
    this.worker = node.worker();
    this.proposals = node.worker();
    this.files = node.environment().background().serial("repair-rounds");
    this.tablesSinceNanos = node.clock().nanos();
  }

  /** Returns statistics of the comparisons of this node. Safe for any thread. */
  public RepairCounters counters() {
    return counters;
  }

  /**
   * Returns the age of the newest writes that all replicas are known to have, in seconds; 0 if
   * there are no tables. Safe for any thread.
   */
  public long lagSeconds() {
    ClusterMetadata metadata = node.metadata();
    long equalSeconds = metadata.repairRounds().equalSeconds();
    Clock clock = node.clock();
    if (!metadata.hasTables()) {
      return 0;
    }
    return equalSeconds == 0
        ? TimeUnit.NANOSECONDS.toSeconds(clock.nanos() - tablesSinceNanos)
        : Math.max(0, clock.wallSeconds() - equalSeconds);
  }

  /**
   * Returns the wall time of the next regular round; null during a round, and without tables. Safe
   * for any thread.
   */
  public @Nullable Long nextRoundMillis() {
    ClusterMetadata metadata = node.metadata();
    if (!metadata.hasTables() || newestRound().step() != RepairRound.Step.DONE) {
      return null;
    }
    long pauseNanos = services.intervalNanos();
    if (metadata.repairRounds().compared() < 2) {
      pauseNanos = Math.min(SHORT_PAUSE_NANOS, pauseNanos);
    }
    long leftNanos = Math.max(0, stepSinceNanos + pauseNanos - node.clock().nanos());
    return node.clock().wallMillis() + TimeUnit.NANOSECONDS.toMillis(leftNanos);
  }

  /** Returns whether no round was completed for three intervals. Safe for any thread. */
  public boolean isLate() {
    return lagSeconds() > TimeUnit.NANOSECONDS.toSeconds(lateNanos());
  }

  private long lateNanos() {
    return LATE_INTERVALS * services.intervalNanos() + RoundServices.MAX_GRACE_NANOS;
  }

  /** Describes a purge horizon in the future; null if there is none. Safe for any thread. */
  public @Nullable String horizonProblem() {
    long seconds = node.metadata().repairRounds().comingHorizonSeconds();
    return future.isDoubted()
        ? "the clock has gone back behind the purge horizon ("
            + Instant.ofEpochSecond(seconds)
            + "), so this node purges no tombstones"
        : null;
  }

  /** Returns what this node waits for before it can close the present round; null if nothing. */
  public @Nullable String waitsFor() {
    RoundClosing now = closing;
    return now == null ? null : now.waitsFor();
  }

  @Override
  public void start() {
    isStarted = true;
    ClusterMetadata metadata = node.metadata();
    if (!last.isClean()) {
      // Before the restart, some writes of this node may have reached only a part of the replicas.
      for (NodeInfo each : metadata.nodes()) {
        lacking.add(each.hostId(), metadata.epoch());
      }
    }
    last = last.clean(false);

    node.onMetadata(this::follow);
    proposals.every(RECONCILE_INTERVAL_NANOS, this::reconcile);
  }

  /** Records whether all replicas have the writes of this node, or hints for them. */
  @Override
  public void stop(Runnable then) {
    isStopped = true;
    services.noteUnreportedWrites();
    // If this node has not served clients since its start, the file keeps its present content.
    store(isStarted ? last.clean(lacking.isEmpty()) : last, then);
  }

  private void store(ClosedRound next, Runnable then) {
    last = next;
    files.execute(() -> {
      try {
        next.store(node.environment().files(), dataDirectory);
      } catch (IOException e) {
        log.warn(
            "cannot record the last repair round: {}. No rows are lost, but the next repair round may compare more of them. Check the disk",
            e.getMessage());
      }
      then.run();
    });
  }

  // ---------------------------------------------------------------------------------------------
  // Taking part

  private void follow() {
    RepairRounds rounds = node.metadata().repairRounds();
    RepairRound newest = rounds.newest();
    if (isStopped) {
      return;
    }
    if (newest.stepEpoch() != stepEpoch) {
      long now = node.clock().nanos();
      if (newest.step() == RepairRound.Step.DONE && stepEpoch >= 0) {
        comparedNanos = now - stepSinceNanos;
      }
      stepEpoch = newest.stepEpoch();
      stepSinceNanos = now;
    }
    if (rounds.horizonSeconds() < horizonSeconds) {
      log.warn(
          "the clocks have gone back, so the purge horizon falls from {} to {}; see docs/clocks.md",
          Instant.ofEpochSecond(horizonSeconds),
          Instant.ofEpochSecond(rounds.horizonSeconds()));
    }
    horizonSeconds = rounds.horizonSeconds();
    boolean isAwaited = newest.awaits(node.hostId());
    RoundClosing before = closing;
    if (newest.step() == RepairRound.Step.CLOSING && isAwaited) {
      if (before == null || before.round() != newest.number()) {
        RoundClosing next = new RoundClosing(services, newest, this::closed);
        closing = next;
        worker.start(next.close());
      }
    } else {
      closing = null;
    }
    if (newest.step() == RepairRound.Step.COMPARING && isAwaited && comparing != stepEpoch) {
      comparing = stepEpoch;
      worker.start(compare(node.metadata()));
    }
  }

  private void closed(CloseRound report) {
    ClosedRound next = new ClosedRound(report.round(), false);
    worker.start(
        steps()
            // The round must not be closed in the metadata if the disk does not have it.
            .on(files, () -> next.store(node.environment().files(), dataDirectory))
            .run(() -> {
              roundBefore = last.number();
              last = next;
            })
            .then(propose(report))
            .ifFailed(why -> {
              log.warn(
                  "cannot close repair round {} yet: {}. The node tries again by itself. If this repeats, check the disk and the metadata ring",
                  report.round(),
                  why);
              closing = null; // the next pass begins again
            }));
  }

  /** If it stays unknown whether the round has the report, the next round gets the data again. */
  private Procedure propose(CloseRound report) {
    return node.propose(
            report,
            outcome ->
                outcome instanceof ChangeOutcome.Applied
                    ? forgetReported()
                    : Procedure.fail("not taken"))
        .orElse(_ ->
            isAwaited(report) ? steps().sleep(REPORT_PAUSE_NANOS).then(propose(report)) : NOTHING);
  }

  private boolean isAwaited(CloseRound report) {
    RoundClosing now = closing;
    return now != null && now.round() == report.round() && now.isAwaited();
  }

  private Procedure forgetReported() {
    lacking.reported(roundBefore);
    return steps()
        .io(node.engine().repairState()::acknowledgeUnrepaired)
        .ifFailed(why ->
            log.warn(
                "more rows than necessary will be compared: {}. No rows are lost. Check the disk",
                why));
  }

  /** Compares the rows whose first replica is this node, and reports the end. */
  private Procedure compare(ClusterMetadata metadata) {
    RepairRound round = metadata.repairRounds().newest();
    BooleanSupplier isObsolete = () -> isStopped || newestRound().stepEpoch() != round.stepEpoch();
    return steps()
        .<ComparisonLog>receive(
            opened ->
                files.execute(() ->
                    opened.accept(
                        ComparisonLog.open(
                            node.environment().files(), files, dataDirectory, round))),
            progress ->
                new RoundComparison(node, metadata, repairs, counters, progress, isObsolete)
                    .compareAll())
        .then(
            node.proposeWhile(
                () -> !isObsolete.getAsBoolean() && newestRound().awaits(node.hostId()),
                new EndComparison(round.stepEpoch(), node.hostId())));
  }

  private RepairRound newestRound() {
    return node.metadata().repairRounds().newest();
  }

  // ---------------------------------------------------------------------------------------------
  // Beginning rounds, and leaving out nodes

  private void reconcile() {
    boolean isDoubted = future.isDoubted();
    if (!node.life().isNormal() || isStopped) {
      return;
    }
    follow();
    ClusterMetadata metadata = node.metadata();
    long now = node.clock().nanos();
    if (!metadata.hasTables()) {
      tablesSinceNanos = now;
    }
    if (isDoubted && proposals.isIdle()) {
      future.rewindSeconds().ifPresent(this::rewind);
    }
    if (!metadata.hasTables() || !proposals.isIdle()) {
      return;
    }
    RepairRound newest = metadata.repairRounds().newest();
    boolean isComparing =
        newest.step() == RepairRound.Step.COMPARING && !newest.absent().contains(node.hostId());
    if (isComparing && services.hasDamage()) {
      // The others cannot compare these rows.
      boolean isInGracePeriod = now - stepSinceNanos < services.graceNanos();
      if (!isInGracePeriod) {
        services.leaveRound();
      }
    }

    if (newest.step() != RepairRound.Step.DONE) {
      leaveOutLate(metadata, now);
    } else if (isDue(metadata, now)) {
      proposals.start(
          node.offer(
              new BeginRound(
                  newest.number(),
                  node.checkedClock().earliestSeconds(),
                  marginSeconds(),
                  absent(metadata),
                  node.config().hints().holdsPurge())));
    }
  }

  private void rewind(long seconds) {
    proposals.start(node.offer(new RewindRounds(newestRound().number(), seconds)));
  }

  /** Returns whether this node begins the regular rounds. It does no harm if several nodes try. */
  private boolean isFirst(ClusterMetadata metadata) {
    return metadata.nodes().stream()
        .map(NodeInfo::hostId)
        .filter(node::storesRows)
        .findFirst()
        .filter(node.hostId()::equals)
        .isPresent();
  }

  private boolean isDue(ClusterMetadata metadata, long now) {
    RepairRounds rounds = metadata.repairRounds();
    long intervalNanos = services.intervalNanos();
    boolean isFirst = isFirst(metadata);
    long rested = now - stepSinceNanos;
    long pause = Math.max(Math.min(SHORT_PAUSE_NANOS, intervalNanos), PAUSE_FACTOR * comparedNanos);
    // Tombstones are purged only after a second round. At the beginning, it follows soon.
    boolean isNeeded =
        rounds.newest().absent().contains(node.hostId())
            || (isFirst && rounds.compared() < 2)
            || lacking.hasAny(node::storesRows);
    isNeeded &=
        node.storesRows(node.hostId()) && !metadata.missed().nodes().contains(node.hostId());
    return rested >= (isNeeded ? Math.min(pause, intervalNanos) : intervalNanos)
        && (isNeeded || isFirst || rested >= lateNanos());
  }

  /**
   * Returns the greatest expected difference between the clocks of nodes and clients: ten minutes
   * if there is a round every hour.
   */
  private long marginSeconds() {
    return Math.min(
        MAX_MARGIN_SECONDS, TimeUnit.NANOSECONDS.toSeconds(services.intervalNanos()) / 6);
  }

  /** Returns the nodes that cannot take part in the next round. */
  private SortedSet<UUID> absent(ClusterMetadata metadata) {
    SortedSet<UUID> absent = new TreeSet<>(metadata.missed().nodes());
    for (NodeInfo each : metadata.nodes()) {
      boolean isKnown = metadata.repairRounds().absences().containsKey(each.hostId());
      if (downtime.isAtLeast(each.hostId(), isKnown ? 0 : services.graceNanos())) {
        absent.add(each.hostId());
      }
    }
    return absent;
  }

  private void leaveOutLate(ClusterMetadata metadata, long now) {
    RepairRound newest = metadata.repairRounds().newest();

    // A node may be stuck without knowing it, and may even be the first one.
    boolean isStuck =
        newest.step() == RepairRound.Step.CLOSING
            && now - stepSinceNanos >= lateNanos()
            && node.storesMetadata(node.hostId());
    if (!(isFirst(metadata) || isStuck) || now - stepSinceNanos < services.graceNanos()) {
      return;
    }
    SortedSet<UUID> present = new TreeSet<>();
    SortedSet<UUID> late = new TreeSet<>();
    for (NodeInfo each : metadata.nodes()) {
      UUID host = each.hostId();
      if (newest.absent().contains(host)) {
        continue;
      }
      present.add(host);
      if (downtime.isAtLeast(host, services.graceNanos()) || (isStuck && newest.awaits(host))) {
        late.add(host);
      }
    }
    // If no node is left, the round ends, and this node begins the next one.
    boolean mayAbandon = newest.absent().contains(node.hostId());
    if (!late.isEmpty() && (late.size() < present.size() || mayAbandon)) {
      log.warn(
          "repair round {} continues without {}. These nodes are down or late, and are compared when they are back. Start them again",
          newest.number(),
          late);
      proposals.start(node.offer(new LeaveOutOfRound(newest.number(), late)));
    }
  }
}
