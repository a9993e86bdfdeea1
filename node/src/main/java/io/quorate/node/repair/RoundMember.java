package io.quorate.node.repair;

import io.quorate.environment.Answer;
import io.quorate.environment.Clock;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.BeginRound;
import io.quorate.metadata.MetadataChange.CloseRound;
import io.quorate.metadata.MetadataChange.EndComparison;
import io.quorate.metadata.MetadataChange.LeaveOutOfRound;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.RepairRound;
import io.quorate.metadata.RepairRounds;
import io.quorate.node.state.NodeService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in the {@link RepairRounds} for this node. Closes each round, and then compares the
 * rows whose first replica is this node.
 *
 * <p>The live node with the lowest host id begins a round every hour. It leaves out the nodes that
 * have been down for ten minutes. Any node begins a round earlier in two cases: it was left out of
 * the last round, or it knows of a live node that may lack writes. A node that is behind does not,
 * because it stays out of the rounds until it has caught up.
 *
 * <p>Owned by the metadata ring's shard.
 */
public final class RoundMember implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(RoundMember.class);
  private static final long LOOK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long MAX_MARGIN_SECONDS = 600;

  /** The shortest pause before a round that begins early, because a node may lack writes. */
  private static final long SHORT_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** An early round also waits for this multiple of the duration of the last comparison. */
  private static final int PAUSE_FACTOR = 5;

  /** A node that is up has this number of intervals to complete a step. */
  private static final int MAX_INTERVALS = 24;

  /** An alert is raised when the replicas have not been compared for this number of intervals. */
  private static final int LATE_INTERVALS = 3;

  /** The rate of comparisons is the streaming rate divided by this number. */
  private static final int RATE_SHARE = 4;

  private final RoundServices node;
  private final TableRepairs repairs;
  private final Predicate<UUID> alive;
  private final Path dataDirectory;
  private final LongSupplier streamBytesPerSecond;
  private final Executor files;
  private final RepairCounters counters = new RepairCounters();

  private final Consumer<String> fail;

  /** The nodes that are down, and since when, by the monotonic clock. */
  private final Map<UUID, Long> downSince = new HashMap<>();

  private volatile ClosedRound last;

  /** Number of the round that this node closed before {@link #last}. */
  private long roundBefore;

  private volatile @Nullable RoundClosing closing;

  /** Epoch of the comparison that this node has begun. */
  private long comparing;

  /** The epoch of the present step, and the time when this node learned of it. */
  private long stepEpoch = -1;

  private long stepSinceNanos;

  /** Duration of the last comparison. */
  private long comparedNanos;

  /** The time when this node learned that the cluster has tables. */
  private volatile long tablesSinceNanos;

  private boolean isProposing;
  private boolean isStarted;
  private boolean isStopped;

  /**
   * @param last the last round that this node closed before its start
   * @param alive returns whether another node is considered alive
   * @param streamBytesPerSecond returns the rate limit for streaming; 0 for none. A comparison uses
   *     at most a quarter of it
   * @param fail receives the reason if this node must not serve any more
   */
  public RoundMember(
      RoundServices node,
      TableRepairs repairs,
      Predicate<UUID> alive,
      Path dataDirectory,
      ClosedRound last,
      LongSupplier streamBytesPerSecond,
      Consumer<String> fail) {
    this.node = node;
    this.fail = fail;
    this.repairs = repairs;
    this.alive = alive;
    this.dataDirectory = dataDirectory;
    this.last = last;
    this.streamBytesPerSecond = streamBytesPerSecond;
    this.files = node.environment().background().serial("repair-rounds");
    this.tablesSinceNanos = node.environment().clock().nanos();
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
    ClusterMetadata metadata = node.ring().metadata();
    long equalSeconds = metadata.repairRounds().equalSeconds();
    Clock clock = node.environment().clock();
    if (!metadata.hasTables()) {
      return 0;
    }
    return equalSeconds == 0
        ? TimeUnit.NANOSECONDS.toSeconds(clock.nanos() - tablesSinceNanos)
        : Math.max(0, clock.wallSeconds() - equalSeconds);
  }

  /** Returns whether no round was completed for three intervals. Safe for any thread. */
  public boolean isLate() {
    long expected = LATE_INTERVALS * node.intervalNanos() + RoundServices.MAX_PATIENCE_NANOS;
    return lagSeconds() > TimeUnit.NANOSECONDS.toSeconds(expected);
  }

  /** Returns what this node waits for before it can close the present round; null if nothing. */
  public @Nullable String waitsFor() {
    RoundClosing now = closing;
    return now == null ? null : now.waitsFor();
  }

  /**
   * Returns an error message if the data directory is an old copy, with which deleted rows could
   * come back; null otherwise. Other nodes have purged tombstones that this node had in the newer
   * data. An old copy is not detected while this node is absent from the rounds.
   */
  public @Nullable String oldData() {
    ClusterMetadata metadata = node.ring().metadata();
    long closed = metadata.repairRounds().closedRound(node.hostId());
    NodeInfo self = metadata.node(node.hostId());
    boolean isOwner = self != null && !self.isWitness();
    return !isOwner || last.number() >= closed
        ? null
        : "the data directory is an old copy: this node has closed repair round "
            + closed
            + ", but the last round in the directory is "
            + last.number()
            + ". Deleted rows could come back. Replace this node: start it with an empty data"
            + " directory and replace_node";
  }

  @Override
  public void start() {
    isStarted = true;
    ClusterMetadata metadata = node.ring().metadata();
    if (!last.isClean()) {
      // Before the restart, some writes of this node may have reached only a part of the replicas.
      for (NodeInfo each : metadata.nodes()) {
        node.lacking().add(each.hostId(), metadata.epoch());
      }
    }
    last = last.clean(false);

    node.ring().onMetadata(newer -> node.shard().execute(this::follow));
    follow();
    look();
  }

  /** Records whether all replicas have the writes of this node, or hints for them. */
  @Override
  public void stop(Runnable then) {
    isStopped = true;
    node.noteUnreportedWrites();
    // If this node has not served clients since its start, the file keeps its present content.
    store(isStarted ? last.clean(node.lacking().isEmpty()) : last, then);
  }

  private void store(ClosedRound next, Runnable then) {
    last = next;
    files.execute(() -> {
      try {
        next.store(node.environment().files(), dataDirectory);
      } catch (IOException e) {
        log.warn("cannot record the last repair round: {}", e.getMessage());
      }
      then.run();
    });
  }

  // ---------------------------------------------------------------------------------------------
  // Taking part

  private void follow() {
    RepairRounds rounds = node.ring().metadata().repairRounds();
    RepairRound newest = rounds.newest();
    String old = isStopped ? null : oldData();
    if (old != null) {
      isStopped = true;
      fail.accept(old);
    }
    if (isStopped) {
      return;
    }
    if (newest.stepEpoch() != stepEpoch) {
      long now = node.environment().clock().nanos();
      if (newest.step() == RepairRound.Step.DONE && stepEpoch >= 0) {
        comparedNanos = now - stepSinceNanos;
      }
      stepEpoch = newest.stepEpoch();
      stepSinceNanos = now;
    }
    boolean isAwaited = newest.awaits(node.hostId());
    RoundClosing before = closing;
    if (newest.step() == RepairRound.Step.CLOSING && isAwaited) {
      if (before == null || before.round() != newest.number()) {
        RoundClosing next = new RoundClosing(node, newest, this::closed);
        closing = next;
        next.start();
      }
    } else {
      closing = null;
    }
    if (newest.step() == RepairRound.Step.COMPARING && isAwaited && comparing != stepEpoch) {
      comparing = stepEpoch;
      ClusterMetadata metadata = node.ring().metadata();
      files.execute(() -> {
        ComparisonLog progress =
            ComparisonLog.open(node.environment().files(), files, dataDirectory, newest);
        node.shard().execute(() -> compare(metadata, progress));
      });
    }
  }

  private void closed(CloseRound report) {
    ClosedRound next = new ClosedRound(report.round(), false);
    // The round must not be closed in the metadata if the disk does not have it.
    files.execute(() -> {
      try {
        next.store(node.environment().files(), dataDirectory);
      } catch (IOException e) {
        log.warn("cannot close repair round {} yet: {}", report.round(), e.getMessage());
        node.shard().execute(() -> closing = null); // begins again with the next metadata
        return;
      }
      node.shard()
          .execute(() -> {
            roundBefore = last.number();
            last = next;
            propose(report);
          });
    });
  }

  private void propose(CloseRound report) {
    node.ring()
        .change(
            report,
            node.environment().clock().nanos() + TimeUnit.SECONDS.toNanos(5),
            Answer.of(
                outcome ->
                    node.shard()
                        .execute(() -> proposed(report, outcome instanceof ChangeOutcome.Applied)),
                failure -> node.shard().execute(() -> proposed(report, false))));
  }

  /**
   * @param isTaken whether the round has received the report. If this is unknown, the next round
   *     receives the data again
   */
  private void proposed(CloseRound report, boolean isTaken) {
    RoundClosing now = closing;
    if (isTaken) {
      node.lacking().reported(roundBefore);
      node.engine()
          .repairState()
          .acknowledgeArrivals(
              Answer.of(
                  done -> {},
                  failure ->
                      log.warn(
                          "more rows than necessary will be compared: {}", failure.getMessage())));
    } else if (now != null && now.round() == report.round() && now.isAwaited()) {
      node.shard().schedule(TimeUnit.MILLISECONDS.toNanos(100), () -> propose(report));
    }
  }

  private void compare(ClusterMetadata metadata, ComparisonLog progress) {
    long step = metadata.repairRounds().newest().stepEpoch();
    BooleanSupplier isObsolete =
        () -> isStopped || node.ring().metadata().repairRounds().newest().stepEpoch() != step;
    new RoundComparison(
            node.shard(),
            node.environment().random(),
            node.hostId(),
            metadata,
            node.engine().repairState(),
            repairs,
            counters,
            progress,
            () -> Math.ceilDiv(streamBytesPerSecond.getAsLong(), RATE_SHARE),
            isObsolete,
            () ->
                node.propose(
                    new EndComparison(step, node.hostId()),
                    () ->
                        !isObsolete.getAsBoolean()
                            && node.ring()
                                .metadata()
                                .repairRounds()
                                .newest()
                                .awaits(node.hostId())))
        .start();
  }

  // ---------------------------------------------------------------------------------------------
  // Beginning rounds, and leaving out nodes

  private void look() {
    if (!node.life().isNormal() || isStopped) {
      return;
    }
    node.shard().schedule(LOOK_EVERY_NANOS, this::look);
    follow();
    ClusterMetadata metadata = node.ring().metadata();
    long now = node.environment().clock().nanos();
    if (!metadata.hasTables()) {
      tablesSinceNanos = now;
    }
    for (NodeInfo each : metadata.nodes()) {
      if (each.hostId().equals(node.hostId()) || alive.test(each.hostId())) {
        downSince.remove(each.hostId());
      } else {
        downSince.putIfAbsent(each.hostId(), now);
      }
    }
    if (!metadata.hasTables() || isProposing) {
      return;
    }
    RepairRound newest = metadata.repairRounds().newest();
    boolean isComparing =
        newest.step() == RepairRound.Step.COMPARING && !newest.absent().contains(node.hostId());
    if (isComparing && node.hasDamage()) {
      // The others cannot compare these rows.
      boolean isPatient = now - stepSinceNanos < node.patienceNanos();
      if (!isPatient) {
        node.leaveRound();
      }
    }
    if (newest.step() != RepairRound.Step.DONE) {
      leaveOutLate(metadata, now);
    } else if (isDue(metadata, now)) {
      propose(
          new BeginRound(
              newest.number(),
              node.environment().clock().wallSeconds(),
              marginSeconds(),
              absent(metadata, now)));
    }
  }

  private void propose(MetadataChange change) {
    isProposing = true;
    node.ring()
        .change(
            change,
            node.environment().clock().nanos() + TimeUnit.SECONDS.toNanos(5),
            Answer.ended(() -> node.shard().execute(() -> isProposing = false)));
  }

  /** Returns whether this node begins the regular rounds. It does no harm if several nodes try. */
  private boolean isFirst(ClusterMetadata metadata) {
    return metadata.nodes().stream()
        .map(NodeInfo::hostId)
        .filter(host -> !downSince.containsKey(host))
        .findFirst()
        .filter(node.hostId()::equals)
        .isPresent();
  }

  private boolean isDue(ClusterMetadata metadata, long now) {
    RepairRounds rounds = metadata.repairRounds();
    long intervalNanos = node.intervalNanos();
    boolean isFirst = isFirst(metadata);
    long rested = now - stepSinceNanos;
    long pause = Math.max(Math.min(SHORT_PAUSE_NANOS, intervalNanos), PAUSE_FACTOR * comparedNanos);
    // Tombstones are purged only after a second round. At the beginning, it follows soon.
    boolean isNeeded =
        rounds.newest().absent().contains(node.hostId())
            || (isFirst && rounds.compared() < 2)
            || node.lacking().hasAny(host -> host.equals(node.hostId()) || alive.test(host));
    isNeeded &= !metadata.missed().nodes().contains(node.hostId());
    return rested >= (isNeeded ? Math.min(pause, intervalNanos) : intervalNanos)
        && (isNeeded || isFirst);
  }

  /**
   * Returns the greatest expected difference between the clocks of nodes and clients: ten minutes
   * if there is a round every hour.
   */
  private long marginSeconds() {
    return Math.min(MAX_MARGIN_SECONDS, TimeUnit.NANOSECONDS.toSeconds(node.intervalNanos()) / 6);
  }

  /** Returns the nodes that cannot take part in the next round. */
  private SortedSet<UUID> absent(ClusterMetadata metadata, long now) {
    SortedSet<UUID> absent = new TreeSet<>(metadata.missed().nodes());
    downSince.forEach((host, since) -> {
      boolean isKnown = metadata.repairRounds().absences().containsKey(host);
      if (metadata.node(host) != null && (isKnown || now - since >= node.patienceNanos())) {
        absent.add(host);
      }
    });
    return absent;
  }

  private void leaveOutLate(ClusterMetadata metadata, long now) {
    RepairRound newest = metadata.repairRounds().newest();
    long stepNanos = now - stepSinceNanos;
    if (!isFirst(metadata) || stepNanos < node.patienceNanos()) {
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
      Long down = downSince.get(host);
      boolean isDown = down != null && now - down >= node.patienceNanos();
      boolean isStuck =
          newest.step() == RepairRound.Step.CLOSING
              && newest.awaits(host)
              && stepNanos >= MAX_INTERVALS * node.intervalNanos();
      if (isDown || isStuck) {
        late.add(host);
      }
    }
    if (!late.isEmpty() && late.size() < present.size()) {
      log.warn("repair round {} continues without {}", newest.number(), late);
      propose(new LeaveOutOfRound(newest.number(), late));
    }
  }
}
