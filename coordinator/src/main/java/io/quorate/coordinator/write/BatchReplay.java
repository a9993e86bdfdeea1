package io.quorate.coordinator.write;

import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.WriteCopies;
import io.quorate.coordinator.replica.WriteCopies.Fate;
import io.quorate.coordinator.replica.WriteCopies.Kind;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.LogLimit;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.snapshot.AutoSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the batches that are found in the {@link BatchLog} after a crash or a timeout.
 * Mutations are idempotent, since they carry their timestamps, so it does no harm if both nodes of
 * a batch replay it. Normally only the coordinator does: the other node waits longer while the
 * coordinator is alive. {@link WriteCopies} decides for how long a mutation can be replayed.
 *
 * <p>A backup has no hints, and may lack a node. So a replay first stores a second copy, and the
 * entry stays until each mutation has reached a quorum: of all replicas, or else of those in this
 * data centre.
 *
 * <p>Safe for use from every shard; a pass over the log runs on the shard that started it.
 */
public final class BatchReplay {
  private static final Logger log = LoggerFactory.getLogger(BatchReplay.class);

  private static final long REPLAY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long REPLAY_MARGIN_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long MAX_RETRY_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** Gives a coordinator that is alive the time to replay its batches itself. */
  private static final int COPY_GRACE_FACTOR = 3;

  private final BatchLog batches;
  private final UUID hostId;
  private final Environment environment;
  private final MetadataRing ring;
  private final Internode internode;
  private final Replicas replicas;
  private final OnlyCopies onlyCopies;
  private final BatchQuota quota;
  private final long timeoutNanos;
  private final long replayAfterMicros;
  private final ReplayNeed need;
  private final Backoff backoff;
  private final LogLimit logLimit;

  /** The replayed batches that are still in the log. The {@link BatchQuota} limits their number. */
  private final Map<UUID, Progress> replays = new ConcurrentHashMap<>();

  /** The results of the earlier replays of a batch. */
  private static final class Progress {
    final long firstNanos;
    volatile long lastNanos;

    /** The nodes that were last asked for a copy. */
    volatile List<NodeInfo> asked = List.of();

    /**
     * True while another node has the entry, and stays in the cluster. Asking that node again would
     * postpone its own replay.
     */
    volatile boolean isCopied;

    /** True once each mutation is at least in hints. */
    volatile boolean isHinted;

    /** True once no mutation waits for a quorum. */
    volatile boolean isComplete;

    /** The digests of the mutations that were given up, so that each counts once. */
    final Set<Digest> givenUp = ConcurrentHashMap.newKeySet();

    Progress(long nowNanos) {
      firstNanos = nowNanos;
      lastNanos = nowNanos;
    }

    /** The pauses between the attempts to reach a quorum double. */
    boolean pauses(long nowNanos) {
      return isHinted
          && nowNanos - lastNanos < Math.min(lastNanos - firstNanos, MAX_RETRY_PAUSE_NANOS);
    }
  }

  BatchReplay(
      BatchLog batches,
      Environment environment,
      Replicas replicas,
      OnlyCopies onlyCopies,
      BatchQuota quota,
      long timeoutNanos) {
    this.batches = batches;
    this.hostId = replicas.localHostId();
    this.environment = environment;
    this.ring = replicas.ring();
    this.internode = replicas.internode();
    this.replicas = replicas;
    this.onlyCopies = onlyCopies;
    this.quota = quota;
    this.timeoutNanos = timeoutNanos;
    this.replayAfterMicros = (2 * timeoutNanos + REPLAY_MARGIN_NANOS) / 1_000;
    long replayAfterNanos = replayAfterMicros * 1_000;
    // Twice the longest wait, because the age of an entry shrinks when the clock is set back.
    this.need =
        new ReplayNeed(
            environment.clock(), replayAfterNanos / 2, 2 * COPY_GRACE_FACTOR * replayAfterNanos);
    this.backoff = Backoff.afterFailure(environment.random());
    this.logLimit = new LogLimit(environment.clock());
  }

  ReplayNeed need() {
    return need;
  }

  /** Forgets the progress of a batch that is complete. */
  void forget(UUID batch) {
    replays.remove(batch);
  }

  private long nowNanos() {
    return environment.clock().nanos();
  }

  /** Replays old entries now and then periodically, if there may be any. */
  public void start(Shard shard) {
    // An entry may have been removed just before its replay began.
    replays.values().removeIf(each -> nowNanos() - each.lastNanos > 6 * MAX_RETRY_PAUSE_NANOS);
    IntConsumer planNext =
        found -> {
          if (found > 0) {
            need.watch();
          }
          shard.schedule(REPLAY_INTERVAL_NANOS, () -> start(shard));
        };
    if (need.beginsPass()) {
      new Pass(false, 0, Long.MAX_VALUE, pass -> planNext.accept(pass.found)).readPage();
    } else {
      planNext.accept(0);
    }
  }

  /**
   * Replays all entries regardless of their age, because this node leaves the cluster. Mutations
   * that were sent before are applied twice, which has no effect.
   *
   * @param patientUntilNanos the end of the wait for the entries that another node has too, on the
   *     monotonic clock
   * @param deadlineNanos the end of the wait for the entries that only this node has
   * @param done called on the shard when the log is empty, or the wait is over
   */
  public void finish(Shard shard, long patientUntilNanos, long deadlineNanos, Runnable done) {
    Runnable again = () -> finish(shard, patientUntilNanos, deadlineNanos, done);
    Consumer<Pass> ended =
        pass -> {
          if (pass.found > 0
              && nowNanos() < (pass.hasOnlyCopy ? deadlineNanos : patientUntilNanos)) {
            if (nowNanos() >= patientUntilNanos && logLimit.permits()) {
              log.warn(
                  "this node cannot leave yet: it has the only copy of some logged batches. Start the nodes that are down, or make room on their disks");
            }
            shard.schedule(backoff.nextNanos(), again);
            return;
          }
          if (pass.hasOnlyCopy) {
            log.error("this node leaves with logged batches that may stay incomplete; repeat them");
          }
          done.run();
        };
    new Pass(true, 0, deadlineNanos, pass -> shard.execute(() -> ended.accept(pass))).readPage();
  }

  /**
   * Replays the batches that were planned before an epoch, even if they are too young for that.
   *
   * @param ended called on the current shard, after one pass over the log or at the deadline
   */
  public void replayBefore(long epoch, long deadlineNanos, Runnable ended) {
    new Pass(false, epoch, deadlineNanos, _ -> ended.run()).readPage();
  }

  /** Returns whether a replay has left a batch in hints, because it has reached no quorum. */
  public boolean hasIncomplete() {
    return replays.values().stream().anyMatch(each -> each.isHinted && !each.isComplete);
  }

  /**
   * Gives whether this node has batches that were planned before an epoch. Those that a replay has
   * left in hints do not count.
   *
   * @param answer called on the current shard; true also if the log cannot be read
   */
  public void hasBefore(long epoch, Consumer<Boolean> answer) {
    hasBefore(epoch, RangePosition.startOf(Long.MIN_VALUE), answer);
  }

  private void hasBefore(long epoch, RangePosition from, Consumer<Boolean> answer) {
    batches.readEntries(
        from,
        Callback.of(
            rows -> {
              RangePosition next = rows.next();
              boolean isFound =
                  rows.partitions().stream().anyMatch(each -> mayBeBefore(epoch, each));
              if (isFound || next == null) {
                answer.accept(isFound);
              } else {
                hasBefore(epoch, next, answer);
              }
            },
            refusal -> answer.accept(true)));
  }

  private boolean mayBeBefore(long epoch, PartitionRows partition) {
    try {
      BatchEntry entry = BatchEntry.of(partition);
      return entry != null && entry.epoch() < epoch && !isHinted(entry);
    } catch (RuntimeException bug) {
      batches.report(bug);
      return true;
    }
  }

  private boolean isHinted(BatchEntry entry) {
    Progress progress = replays.get(entry.id());
    return progress != null && progress.isHinted && !leavesGap(entry);
  }

  /** Returns whether the next replay has to note a gap in an auto snapshot. */
  private boolean leavesGap(BatchEntry entry) {
    AutoSnapshots snapshots = replicas.local().engine().autoSnapshots();
    return entry.decoded().stream()
        .anyMatch(part -> snapshots.wouldLack(Mutation.of(part).tableId(), entry.epoch()));
  }

  private boolean isDue(BatchEntry entry) {
    long ageMicros = environment.clock().wallMicros() - entry.keptSinceMicros();
    boolean coordinatorMayReplay =
        entry.isCopy() && entry.partner() != null && replicas.storesMetadata(entry.partner());
    // After the clock was set back, the age is unknown.
    return ageMicros < 0
        || ageMicros >= replayAfterMicros * (coordinatorMayReplay ? COPY_GRACE_FACTOR : 1);
  }

  /**
   * Sends a mutation of an incomplete batch again, with the lowest epoch that replicas accept. So
   * they refuse it once another repair round is closed, which may not have awaited this entry.
   */
  void resend(
      byte[] bytes,
      long epoch,
      ConsistencyLevel level,
      boolean keepsHints,
      Callback<Done, RequestFailure> answer) {
    if (ring.metadata().epoch() < epoch) {
      // This node has restarted, or keeps the batch for another one. It may not know the table yet.
      answer.failed(RequestFailure.metadataRefused("this node does not know epoch " + epoch));
      return;
    }
    long deadlineNanos = nowNanos() + timeoutNanos;
    Mutation mutation = Mutation.of(bytes);
    Replanning.start(
        replicas,
        deadlineNanos,
        answer,
        (metadata, planned) -> {
          TableMetadata table = metadata.table(mutation.tableId());
          if (table == null || epoch < metadata.truncatedAt(table)) {
            Consumer<ReplicaRefusal> fail =
                refusal -> planned.failed(RequestFailure.metadataRefused(refusal.why()));
            replicas
                .local()
                .noteGap(mutation.tableId(), epoch, Callback.of(planned::succeeded, fail));
            return;
          }
          // A new plan passes the new fence, so it must also respect the new horizon.
          if (fate(mutation, epoch) != Fate.APPLY) {
            planned.failed(
                RequestFailure.metadataRefused("the purge horizon has passed the batch"));
            return;
          }
          Function<ConsistencyLevel, RequestQuorum> quorums =
              each ->
                  RequestQuorum.ofReplay(
                      metadata,
                      table.keyspace(),
                      mutation.token(),
                      Math.max(epoch, metadata.fence(table.id())),
                      each,
                      replicas.localDatacenter());
          RequestQuorum quorum = quorums.apply(level);
          if (level == ConsistencyLevel.QUORUM && replicas.unavailable(quorum).isPresent()) {
            quorum = quorums.apply(ConsistencyLevel.LOCAL_QUORUM);
          }
          new WriteCoordination(
                  replicas,
                  mutation,
                  quorum,
                  WriteType.BATCH,
                  new RequestContext(ConsistencyLevel.ALL, deadlineNanos),
                  planned)
              .asReplay(epoch, keepsHints)
              .start();
        });
  }

  /** Decides about a mutation. If its table was dropped or truncated, its replay sends nothing. */
  public Fate fate(Mutation mutation, long plannedEpoch) {
    ClusterMetadata metadata = ring.metadata();
    TableMetadata table = metadata.table(mutation.tableId());
    return table == null || plannedEpoch < metadata.truncatedAt(table)
        ? Fate.APPLY
        : WriteCopies.fate(
            metadata, table, mutation, plannedEpoch, Kind.ONLY_COPY, replicas.clock());
  }

  /**
   * One pass over the log, page by page. The next page is read when all batches of the last one
   * have been answered, so a long log needs little memory, and adds little load.
   *
   * <p>Owned by the calling shard.
   */
  private final class Pass implements Callback<RangeRows, ReplicaRefusal> {
    private final boolean isLeaving;
    private final long epoch;
    private final long deadlineNanos;
    private final Consumer<Pass> ended;
    private final long beginNanos = nowNanos();
    private @Nullable RangePosition next = RangePosition.startOf(Long.MIN_VALUE);

    /** The number of batches that were due. */
    private int found;

    /** True if an entry may stay in the log, and no other node is known to have a copy of it. */
    private boolean hasOnlyCopy;

    private int completed;
    private int open;

    /**
     * @param isLeaving true to replay all entries, because this node leaves the cluster
     * @param epoch the batches that were planned before it are replayed regardless of their age
     */
    Pass(boolean isLeaving, long epoch, long deadlineNanos, Consumer<Pass> ended) {
      this.isLeaving = isLeaving;
      this.epoch = epoch;
      this.deadlineNanos = deadlineNanos;
      this.ended = ended;
    }

    void readPage() {
      RangePosition from = next;
      if (from == null || nowNanos() >= deadlineNanos) {
        hasOnlyCopy |= from != null;
        if (from == null) { // an entry that was noted later may still be on its way to the log
          quota.releaseNotedBefore(beginNanos - timeoutNanos);
        }
        if (found > 0) {
          log.info("replayed {} incomplete batches; {} are complete now", found, completed);
        }
        ended.accept(this);
        return;
      }
      batches.readEntries(from, this);
    }

    @Override
    public void succeeded(RangeRows rows) {
      next = rows.next();
      open = 1;
      batches.visit(rows, this::replayIfDue);
      batchEnded();
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      log.warn("cannot read the batch log; its replay is retried later: {}", refusal.why());
      found++; // there may be more
      hasOnlyCopy = true;
      ended.accept(this);
    }

    private void replayIfDue(BatchEntry entry) {
      if (!batches.isRetained(entry.id())) {
        quota.note(entry, nowNanos());
      }
      boolean isUrgent = isLeaving || entry.epoch() < epoch;
      if (!(isUrgent || isDue(entry)) || batches.isRetained(entry.id())) {
        return;
      }
      Progress progress = replays.getOrDefault(entry.id(), new Progress(nowNanos()));
      if (progress.pauses(nowNanos()) && !isLeaving && !leavesGap(entry)) {
        return;
      }
      found++;
      Replayed replayed = new Replayed(this, entry, progress);
      progress.lastNanos = nowNanos();
      replays.put(entry.id(), progress);
      open++;
      progress.isCopied &=
          progress.asked.stream().map(NodeInfo::hostId).allMatch(ring.metadata()::isStaying);
      if (!progress.isCopied) {
        replayed.copyAndSend();
      } else {
        replayed.send();
      }
    }

    void batchEnded() {
      if (--open == 0) {
        readPage();
      }
    }
  }

  /** One replay of one batch. Receives the answers to its mutations. */
  private final class Replayed implements Callback<Done, RequestFailure> {
    private final Pass pass;
    private final BatchEntry entry;
    private final Progress progress;
    private final List<byte[]> mutations;
    private int open;
    private boolean hasFailed;
    private boolean lacksQuorum;

    Replayed(Pass pass, BatchEntry entry, Progress progress) {
      this.pass = pass;
      this.entry = entry;
      this.progress = progress;
      this.mutations = entry.decoded();
      this.open = mutations.size();
    }

    /** Prefers the partner, so that the copies do not spread. */
    void copyAndSend() {
      ClusterMetadata metadata = ring.metadata();
      NodeInfo self = metadata.member(hostId);
      List<NodeInfo> candidates =
          self == null ? new ArrayList<>() : batches.candidates(metadata, self);
      if (pass.isLeaving) { // no client waits for this copy, so any data centre may keep it
        metadata.nodes().stream()
            .filter(node -> !node.hostId().equals(hostId) && metadata.isStaying(node.hostId()))
            .filter(node -> replicas.isAlive(node) && !candidates.contains(node))
            .limit(BatchLog.MAX_CANDIDATES)
            .toList()
            .forEach(candidates::add);
      }
      if (candidates.isEmpty()) {
        sendIfLoggedAlone();
        return;
      }
      NodeInfo partner = partner();
      if (partner != null
          && self != null
          && replicas.isAlive(partner)
          && !internode.peers().refusesRows(partner.hostId())
          && BatchLog.mayStoreCopy(metadata, self).test(partner)) {
        candidates.removeIf(node -> node.hostId().equals(partner.hostId()));
        candidates.addFirst(partner);
      }
      LoggedBatch logging =
          new LoggedBatch(
              batches,
              replicas,
              entry,
              candidates,
              nowNanos() + timeoutNanos,
              Callback.of(
                  _ -> {
                    progress.isCopied = true;
                    send();
                  },
                  _ -> sendIfLoggedAlone()));
      progress.asked = logging.asked();
      logging.startCopy();
    }

    private @Nullable NodeInfo partner() {
      return entry.partner() == null ? null : ring.metadata().member(entry.partner());
    }

    /**
     * No second node has taken the entry. Perhaps none ever had it, and no part was sent. A backup
     * without this node would then have only the parts that this replay sends to others.
     */
    private void sendIfLoggedAlone() {
      ClusterMetadata metadata = ring.metadata();
      NodeInfo self = metadata.member(hostId);
      if (entry.partner() == null || self == null || !BatchLog.needsCopy(metadata, self)) {
        send();
      } else {
        mutations.forEach(_ -> keep());
      }
    }

    void send() {
      for (byte[] mutation : mutations) {
        try {
          send(mutation);
        } catch (RuntimeException bug) {
          batches.report(bug);
          keep();
        }
      }
    }

    private void send(byte[] mutation) {
      if (!maySend(mutation)) {
        return;
      }
      if (pass.isLeaving) {
        hint(mutation);
      } else {
        resend(
            mutation,
            entry.epoch(),
            ConsistencyLevel.QUORUM,
            !progress.isHinted,
            Callback.of(this::succeeded, _ -> hint(mutation)));
      }
    }

    private void hint(byte[] mutation) {
      lacksQuorum = true;
      if (progress.isHinted) {
        answered();
      } else if (maySend(mutation)) { // the horizon may have moved during the attempt at QUORUM
        resend(mutation, entry.epoch(), ConsistencyLevel.ANY, true, this);
      }
    }

    /** Returns false after it has ended the replay of a mutation that is too old. */
    private boolean maySend(byte[] bytes) {
      Mutation mutation = Mutation.of(bytes);
      switch (fate(mutation, entry.epoch())) {
        case APPLY -> {
          if (!progress.isComplete) {
            onlyCopies.sends(mutation);
          }
          return true;
        }
        case KEEP -> keep();
        case DROP, GIVE_UP -> {
          TableMetadata table = ring.metadata().table(mutation.tableId());
          giveUp(bytes, table == null ? null : table.toString());
          answered();
        }
      }
      return false;
    }

    private void giveUp(byte[] mutation, @Nullable String table) {
      if (table != null && !progress.isComplete && progress.givenUp.add(Digest.of(mutation))) {
        onlyCopies.giveUp(table, Mutation.of(mutation));
      }
    }

    private void sent() {
      progress.isComplete |= !lacksQuorum;
      if (!lacksQuorum) {
        pass.completed++;
        batches.remove(
            entry.removal(),
            Stream.concat(progress.asked.stream(), Stream.ofNullable(partner()))
                .distinct()
                .toList());
      } else if (pass.isLeaving) {
        pass.completed++;
        batches.removeHere(entry.removal()); // the other node goes on
      } else {
        progress.isHinted = true;
      }
    }

    @Override
    public void succeeded(Done done) {
      answered();
    }

    @Override
    public void failed(RequestFailure failure) {
      keep();
    }

    void keep() {
      hasFailed = true; // the entry stays, and the next replay retries it
      pass.hasOnlyCopy |= !progress.isCopied;
      answered();
    }

    private void answered() {
      if (--open == 0) {
        if (!hasFailed) {
          sent();
        }
        pass.batchEnded();
      }
    }
  }
}
