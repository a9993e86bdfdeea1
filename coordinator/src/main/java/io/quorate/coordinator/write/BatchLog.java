package io.quorate.coordinator.write;

import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.WriteCopies;
import io.quorate.coordinator.replica.WriteCopies.Fate;
import io.quorate.coordinator.replica.WriteCopies.Kind;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.write.BatchEntry.Removal;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.LogLimit;
import io.quorate.environment.Shard;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.snapshot.RemovedWrites;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of logged batches. Two nodes store a batch on their disks before any of its mutations is
 * sent: its coordinator, and another node of the same data centre, in another rack if possible.
 * They remove it when all mutations have reached their consistency level.
 *
 * <p>Entries that are found later, after a crash or a timeout, are replayed. Mutations are
 * idempotent, since they carry their timestamps, so it does no harm if both nodes replay a batch.
 * Normally only the coordinator does: the other node waits longer while the coordinator is alive.
 * {@link WriteCopies} decides for how long a mutation can be replayed.
 *
 * <p>A backup has no hints, and may lack a node. So a replay first stores a second copy, and the
 * entry stays until each mutation has reached a quorum.
 *
 * <p>The log also has the writes that an auto snapshot lacks, for as long as that exists. These are
 * incomplete batches, and <em>late writes</em>: a conditional update, a transaction, an increment
 * or a write at {@code ANY} was decided before a {@code TRUNCATE} or {@code DROP}, and reached the
 * rows too late. A late write is never replayed. Only an undo sends it.
 *
 * <p>Safe for use from every shard; replay runs on the shard that started it.
 */
public final class BatchLog {
  private static final Logger log = LoggerFactory.getLogger(BatchLog.class);

  private static final long REPLAY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long REPLAY_MARGIN_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long MAX_RETRY_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final int MAX_REPLAYS = 1 << 16;
  private static final int REPLAY_PAGE_ENTRIES = 128;

  /** Gives a coordinator that is alive the time to replay its batches itself. */
  private static final int COPY_GRACE_FACTOR = 3;

  /** Further entries that are kept for a backup are removed by their replay. */
  private static final int MAX_DEFERRED = 1 << 18;

  private final UUID hostId;

  /** The candidates for a copy, in other racks and in this rack. No batch has time to ask more. */
  private static final int MAX_CANDIDATES = 10;

  private final Environment environment;
  private final MetadataRing ring;
  private final Internode internode;
  private final LocalReplica local;
  private final Replicas replicas;
  private final OnlyCopies onlyCopies;
  private final long timeoutNanos;
  private final long replayAfterMicros;
  private final ReplayNeed replayNeed;
  private final LogLimit logLimit;
  private final Backoff backoff;
  private final LongAdder resent = new LongAdder();

  /** The completed batches that stay in the log for a backup, by their ids. */
  private final Map<UUID, Removal> deferred = new ConcurrentHashMap<>();

  private volatile boolean keepsEntries;

  /** The replayed batches that are still in the log. Others are replayed as for the first time. */
  private final Map<UUID, Progress> replays = new ConcurrentHashMap<>();

  private volatile boolean hasReplayedAlone;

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

    /** True once no mutation waits for a quorum. The entry may stay for an undo. */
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

  /**
   * Registers message handlers, so it must be created before the messaging starts.
   *
   * @param timeoutNanos the timeout of a write. An entry is replayed when it is much older
   */
  public BatchLog(
      Environment environment, Replicas replicas, OnlyCopies onlyCopies, long timeoutNanos) {
    this.onlyCopies = onlyCopies;
    this.hostId = replicas.localHostId();
    this.environment = environment;
    this.replicas = replicas;
    this.ring = replicas.ring();
    this.internode = replicas.internode();
    this.local = replicas.local();
    this.timeoutNanos = timeoutNanos;
    this.replayAfterMicros = (2 * timeoutNanos + REPLAY_MARGIN_NANOS) / 1_000;
    long replayAfterNanos = replayAfterMicros * 1_000;
    // Twice the longest wait, because the age of an entry shrinks when the clock is set back.
    this.replayNeed =
        new ReplayNeed(
            environment.clock(), replayAfterNanos / 2, 2 * COPY_GRACE_FACTOR * replayAfterNanos);
    this.logLimit = new LogLimit(environment.clock());
    this.backoff = Backoff.afterFailure(environment.random());
    internode.onRequest(
        Verb.BATCH_STORE,
        BatchEntry::readCopy,
        (from, epoch, deadline, entry, reply) ->
            store(
                entry.keptSince(environment.clock().wallMicros()),
                Callback.of(done -> reply.ok(), reply::refuse)));
    internode.onOneWay(Verb.BATCH_REMOVE, Removal::read, (from, removal) -> removeHere(removal));
  }

  UUID hostId() {
    return hostId;
  }

  /** Returns the number of mutations that replays have sent since the start. */
  long resentMutations() {
    return resent.sum();
  }

  /** Returns whether a replay since the start has found no node for a second copy. */
  public boolean hasReplayedAlone() {
    return hasReplayedAlone;
  }

  long nowNanos() {
    return environment.clock().nanos();
  }

  /**
   * Logs a batch, sends it, and removes it from the log when it has succeeded.
   *
   * @param epoch of the metadata with which the batch was planned
   */
  public void write(
      List<byte[]> mutations,
      long epoch,
      ConsistencyLevel level,
      long deadlineNanos,
      Callback<Done, RequestFailure> answer,
      Consumer<Callback<Done, RequestFailure>> send) {
    byte[] encoded = BatchEntry.encode(mutations);
    int limit = local.maxMutationBytes() - BatchEntry.OVERHEAD_BYTES;
    if (encoded.length > limit) {
      answer.failed(
          RequestFailure.invalid(
              "Batch too large: it has " + encoded.length + " bytes; the limit is " + limit));
      return;
    }
    ClusterMetadata metadata = ring.metadata();
    NodeInfo self = metadata.node(hostId);
    List<NodeInfo> candidates = self == null ? List.of() : candidates(metadata, self);
    if (candidates.isEmpty()
        && self != null
        && level != ConsistencyLevel.ANY
        && metadata.nodes().stream().anyMatch(mayStoreCopy(metadata, self))) {
      answer.failed(noOtherNode());
      return;
    }
    long micros = environment.clock().wallMicros();
    UUID partner = candidates.isEmpty() ? null : candidates.getFirst().hostId();
    BatchEntry entry =
        new BatchEntry(
            environment.random().nextUuid(), micros, epoch, encoded, false, partner, micros);
    Consumer<Callback<Done, RequestFailure>> sender =
        level == ConsistencyLevel.ANY ? remove -> send.accept(unlessHinted(remove, answer)) : send;
    new LoggedBatch(this, internode, entry, candidates, deadlineNanos, answer, sender).start();
  }

  /**
   * At {@code ANY}, a part of an acknowledged batch may exist only as a hint. Then the entry stays
   * for a replay. Any such hint on this node counts, so most of these batches are sent twice while
   * a replica is down.
   *
   * @param remove removes the entry, and answers the client
   * @param keep only answers the client
   */
  private Callback<Done, RequestFailure> unlessHinted(
      Callback<Done, RequestFailure> remove, Callback<Done, RequestFailure> keep) {
    long hints = replicas.awaitedHints();
    return keep.onSuccess(
        done -> (replicas.awaitedHints() == hints ? remove : keep).succeeded(done));
  }

  /** Selects the other nodes of this data centre, except those that are leaving. */
  private static Predicate<NodeInfo> mayStoreCopy(ClusterMetadata metadata, NodeInfo self) {
    return node ->
        node.datacenter().equals(self.datacenter())
            && !node.hostId().equals(self.hostId())
            && metadata.isStaying(node.hostId());
  }

  /**
   * Returns live nodes that can store a copy: first nodes of other racks, then nodes of this rack.
   * The nodes of each group and their order are random, but slow nodes come last.
   */
  private List<NodeInfo> candidates(ClusterMetadata metadata, NodeInfo self) {
    Predicate<NodeInfo> mayStoreCopy = mayStoreCopy(metadata, self);
    List<NodeInfo> elsewhere = new ArrayList<>();
    List<NodeInfo> sameRack = new ArrayList<>();
    List<NodeInfo> nodes = metadata.nodes();
    int first = nodes.size() > MAX_CANDIDATES ? environment.random().nextInt(nodes.size()) : 0;
    for (int i = 0; i < nodes.size() && elsewhere.size() < MAX_CANDIDATES; i++) {
      NodeInfo node = nodes.get((first + i) % nodes.size());
      List<NodeInfo> group = node.rack().equals(self.rack()) ? sameRack : elsewhere;
      if (group.size() < MAX_CANDIDATES
          && mayStoreCopy.test(node)
          && replicas.isAlive(node.hostId())) {
        group.add(node);
      }
    }
    long now = environment.clock().nanos();
    for (List<NodeInfo> some : List.of(elsewhere, sameRack)) {
      Collections.rotate(some, some.isEmpty() ? 0 : environment.random().nextInt(some.size()));
      some.sort(Comparator.comparing(node -> internode.slowReplicas().contains(node, now)));
    }
    elsewhere.addAll(sameRack);
    elsewhere.sort(Comparator.comparing(internode.peers()::isSick));
    elsewhere.sort(Comparator.comparing(internode.peers()::isCutOff));
    return elsewhere;
  }

  /** The error that Cassandra gives, except that this node counts as an available one. */
  private static RequestFailure noOtherNode() {
    return RequestFailure.unavailable(ConsistencyLevel.TWO, 2, 1)
        .withMessage(
            "Cannot achieve consistency level TWO for batchlog in local DC, required:2, available:1");
  }

  /** Stores an entry on this node. */
  void store(BatchEntry entry, Callback<Done, ReplicaRefusal> answer) {
    // A refused entry may have reached the memtable too.
    local.apply(entry.mutation(), answer.runningFirst(() -> replayNeed.stored(entry.id())));
  }

  /** Returns the entry for a late write. The calling shard owns its token, and must apply it. */
  public Mutation lateWrite(byte[] mutation, long plannedEpoch) {
    BatchEntry entry = BatchEntry.ofLateWrite(environment, mutation, plannedEpoch);
    replayNeed.stored(entry.id());
    return entry.mutation();
  }

  /** Stores a late write. {@code then} runs on the calling shard, also after a failure. */
  public void keepLateWrite(byte[] mutation, long plannedEpoch, Runnable then) {
    local.apply(
        lateWrite(mutation, plannedEpoch),
        Callback.of(
            _ -> then.run(),
            refusal -> {
              if (logLimit.permits()) {
                log.warn(
                    "cannot keep a write for the undo of a TRUNCATE or DROP: {}", refusal.why());
              }
              then.run();
            }));
  }

  private boolean isForUndo(BatchEntry entry) {
    return forUndo(entry).findAny().isPresent();
  }

  private Stream<Mutation> forUndo(BatchEntry entry) {
    return entry.decoded().stream()
        .map(Mutation::of)
        .filter(each -> local.engine().autoSnapshots().includes(each, entry.epoch()));
  }

  /**
   * This node may not have heard of the statement yet. After a failure, a later pass tries again.
   */
  private void removeUnlessForUndo(BatchEntry entry) {
    if (!isForUndo(entry)) {
      ring.catchUp(
          nowNanos() + timeoutNanos,
          () -> {
            if (!isForUndo(entry)) {
              IrreversibleStep.LATE_WRITE.reached();
              removeHere(entry.removal());
            }
          },
          _ -> {});
    }
  }

  /** Removes a completed batch from the logs of this node and of others. */
  void remove(Removal removal, List<NodeInfo> others) {
    removeHere(removal);
    if (!others.isEmpty()) {
      byte[] message = removal.encode();
      others.forEach(node -> internode.sendOneWay(node.address(), Verb.BATCH_REMOVE, message));
    }
  }

  private boolean isHinted(BatchEntry entry) {
    Progress progress = replays.get(entry.id());
    return progress != null && progress.isHinted;
  }

  private void removeHere(Removal removal) {
    replays.remove(removal.id());
    if (keepsEntries) {
      if (deferred.size() < MAX_DEFERRED) {
        deferred.put(removal.id(), removal);
      }
      if (keepsEntries) { // otherwise removeDeferred may have missed it
        return;
      }
      deferred.remove(removal.id());
    }
    IrreversibleStep.BATCH_LOG_ENTRY.reached();
    erase(removal, () -> {});
  }

  /** Keeps the entries of completed batches until {@link #releaseEntries}, for a backup. */
  public void keepEntries() {
    keepsEntries = true;
  }

  /** Removes the kept entries. Called on the shard that has called {@link #keepEntries}. */
  public void releaseEntries(Shard shard) {
    keepsEntries = false;
    Iterator<Removal> removals = deferred.values().iterator();
    for (int i = 0; i < REPLAY_PAGE_ENTRIES; i++) { // this many share a sync
      removeDeferred(removals, shard);
    }
  }

  private void removeDeferred(Iterator<Removal> removals, Shard shard) {
    if (!keepsEntries && removals.hasNext()) {
      Removal next = removals.next();
      removals.remove();
      erase(next, () -> shard.execute(() -> removeDeferred(removals, shard)));
    }
  }

  private void erase(Removal removal, Runnable ended) {
    local.apply(
        removal.mutation(environment.clock().wallSeconds()),
        Callback.of(
            done -> {
              replayNeed.removed(removal.id());
              ended.run();
            },
            refusal -> {
              ended.run();
              if (logLimit.permits()) {
                log.warn(
                    "cannot remove a completed batch from the batch log; it will be replayed"
                        + " without effect: {}",
                    refusal.why());
              }
            }));
  }

  /** Replays old entries now and then periodically, if there may be any. */
  public void startReplay(Shard shard) {
    // An entry may have been removed just before its replay began.
    replays.values().removeIf(each -> nowNanos() - each.lastNanos > 6 * MAX_RETRY_PAUSE_NANOS);
    IntConsumer planNext =
        found -> {
          if (found > 0) {
            replayNeed.watch();
          }
          shard.schedule(REPLAY_INTERVAL_NANOS, () -> startReplay(shard));
        };
    if (replayNeed.beginsPass()) {
      new Replay(false, Long.MAX_VALUE, pass -> planNext.accept(pass.found)).readPage();
    } else {
      planNext.accept(0);
    }
  }

  /**
   * Sends a mutation of an incomplete batch again, with the lowest epoch that replicas accept. So
   * they refuse it once another repair round is closed, which may not have awaited this entry.
   *
   * @param epoch epoch of the metadata with which the batch was planned
   */
  void resend(
      byte[] bytes,
      long epoch,
      ConsistencyLevel level,
      boolean keepsHints,
      Callback<Done, RequestFailure> answer) {
    resent.increment();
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
            planned.succeeded(Done.DONE); // the table was dropped or truncated meanwhile
            return;
          }
          // A new plan passes the new fence, so it must also respect the new horizon.
          if (WriteCopies.fate(metadata, table, mutation, epoch, Kind.ONLY_COPY, replicas.clock())
              != Fate.APPLY) {
            planned.failed(
                RequestFailure.metadataRefused("the purge horizon has passed the batch"));
            return;
          }
          new WriteCoordination(
                  replicas,
                  mutation,
                  RequestQuorum.ofReplay(
                      metadata,
                      table.keyspace(),
                      mutation.token(),
                      Math.max(epoch, metadata.fence()),
                      level,
                      replicas.localDatacenter()),
                  WriteType.BATCH,
                  new RequestContext(ConsistencyLevel.ALL, deadlineNanos),
                  planned)
              .keepingHints(keepsHints)
              .start();
        });
  }

  /** The replay of a mutation whose table was dropped or truncated sends nothing. */
  private Fate fate(Mutation mutation, BatchEntry entry) {
    ClusterMetadata metadata = ring.metadata();
    TableMetadata table = metadata.table(mutation.tableId());
    return table == null || entry.epoch() < metadata.truncatedAt(table)
        ? Fate.APPLY
        : WriteCopies.fate(
            metadata, table, mutation, entry.epoch(), Kind.ONLY_COPY, replicas.clock());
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
    readEntries(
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

  /**
   * Gives the tables, by their ids before a TRUNCATE or DROP, to which an undo would send writes
   * from this log.
   *
   * @param answer called on the current shard
   */
  public void tablesForUndo(Callback<Set<UUID>, ReplicaRefusal> answer) {
    boolean hasSnapshots = !local.engine().autoSnapshots().savedTables().isEmpty();
    tablesForUndo(
        hasSnapshots ? RangePosition.startOf(Long.MIN_VALUE) : null, new TreeSet<>(), answer);
  }

  private void tablesForUndo(
      @Nullable RangePosition from, Set<UUID> tables, Callback<Set<UUID>, ReplicaRefusal> answer) {
    if (from == null) {
      answer.succeeded(tables);
      return;
    }
    readEntries(
        from,
        answer.onSuccess(page -> {
          visit(page, entry -> forUndo(entry).forEach(each -> tables.add(each.tableId())));
          tablesForUndo(page.next(), tables, answer);
        }));
  }

  /**
   * Some batches of the log.
   *
   * @param next the start of the next page; null after the last one
   */
  public record Page(List<Stored> batches, @Nullable RangePosition next) {}

  /**
   * Reads the batches that a backup must complete.
   *
   * @param answer called on the current shard
   */
  public void read(RangePosition from, Callback<Page, ReplicaRefusal> answer) {
    readEntries(from, answer.from(rows -> page(rows, this::harmless)));
  }

  /** Like {@link #read}, for the writes that the undo of a TRUNCATE or DROP must send. */
  public void readRemoved(
      RemovedWrites removed, RangePosition from, Callback<Page, ReplicaRefusal> answer) {
    Function<BatchEntry, List<Mutation>> included =
        entry ->
            entry.decoded().stream()
                .map(Mutation::of)
                .filter(each -> removed.includes(each, entry.epoch()))
                .toList();
    readEntries(from, answer.from(rows -> page(rows, included)));
  }

  private Page page(RangeRows rows, Function<BatchEntry, List<Mutation>> wanted) {
    List<Stored> batches = new ArrayList<>();
    visit(rows, entry -> batches.add(new Stored(entry.epoch(), wanted.apply(entry))));
    return new Page(batches, rows.next());
  }

  private void visit(RangeRows page, Consumer<BatchEntry> visitor) {
    for (PartitionRows partition : page.partitions()) {
      try {
        BatchEntry entry = BatchEntry.of(partition);
        if (entry != null) {
          visitor.accept(entry);
        }
      } catch (RuntimeException bug) {
        report(bug);
      }
    }
  }

  /** Returns the mutations that a replay would send. */
  private List<Mutation> harmless(BatchEntry entry) {
    return entry.decoded().stream()
        .map(Mutation::of)
        .filter(each -> fate(each, entry) == Fate.APPLY)
        .toList();
  }

  private boolean mayBeBefore(long epoch, PartitionRows partition) {
    try {
      BatchEntry entry = BatchEntry.of(partition);
      return entry != null && entry.epoch() < epoch && !isHinted(entry) && !entry.isLateWrite();
    } catch (RuntimeException bug) {
      report(bug);
      return true;
    }
  }

  /** Reports a bug on one batch. The batch stays in the log, and the others are replayed. */
  private void report(RuntimeException bug) {
    local.engine().reportBug("a logged batch cannot be replayed, and is kept", bug);
  }

  private void readEntries(RangePosition from, Callback<RangeRows, ReplicaRefusal> answer) {
    local.readInternal(InternalTable.BATCH_LOG, from, REPLAY_PAGE_ENTRIES, answer);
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
   * Replays all entries regardless of their age, because this node leaves the cluster. Mutations
   * that were sent before are applied twice, which has no effect.
   *
   * @param patientUntilNanos on the monotonic clock. The entries that are left then are abandoned
   *     if another node has them
   * @param deadlineNanos the end of the wait for the other entries
   * @param done called on the shard when the log is empty, or the wait is over
   */
  public void finish(Shard shard, long patientUntilNanos, long deadlineNanos, Runnable done) {
    Runnable again = () -> finish(shard, patientUntilNanos, deadlineNanos, done);
    Consumer<Replay> ended =
        pass -> {
          if (pass.found > 0
              && nowNanos() < (pass.hasOnlyCopy ? deadlineNanos : patientUntilNanos)) {
            shard.schedule(backoff.nextNanos(), again);
            return;
          }
          if (pass.hasOnlyCopy) {
            log.error("logged batches could not be handed over, so they may stay incomplete");
          }
          done.run();
        };
    new Replay(true, deadlineNanos, pass -> shard.execute(() -> ended.accept(pass))).readPage();
  }

  /**
   * One pass over the log, page by page. The next page is read when all batches of the last one
   * have been answered, so a long log needs little memory, and adds little load.
   *
   * <p>Owned by the calling shard.
   */
  private final class Replay implements Callback<RangeRows, ReplicaRefusal> {
    private final boolean isLeaving;
    private final long deadlineNanos;
    private final Consumer<Replay> ended;
    private @Nullable RangePosition next = RangePosition.startOf(Long.MIN_VALUE);

    /** The number of batches that were due. */
    private int found;

    /** True if an entry stays in the log, and no other node is known to have a copy of it. */
    private boolean hasOnlyCopy;

    private int completed;
    private int open;

    /**
     * @param isLeaving true to replay all entries, because this node leaves the cluster
     */
    Replay(boolean isLeaving, long deadlineNanos, Consumer<Replay> ended) {
      this.isLeaving = isLeaving;
      this.deadlineNanos = deadlineNanos;
      this.ended = ended;
    }

    void readPage() {
      RangePosition from = next;
      if (from == null || nowNanos() >= deadlineNanos) {
        if (found > 0) {
          log.info("replayed {} incomplete batches; {} are complete now", found, completed);
        }
        ended.accept(this);
        return;
      }
      readEntries(from, this);
    }

    @Override
    public void succeeded(RangeRows rows) {
      next = rows.next();
      open = 1;
      visit(rows, this::replayIfDue);
      batchEnded();
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      log.warn("cannot read the batch log; its replay is retried later: {}", refusal.why());
      found++; // there may be more
      ended.accept(this);
    }

    private void replayIfDue(BatchEntry entry) {
      if (!(isLeaving || isDue(entry)) || deferred.containsKey(entry.id())) {
        return;
      } else if (entry.isLateWrite()) {
        removeUnlessForUndo(entry);
        return;
      }
      Progress progress = replays.getOrDefault(entry.id(), new Progress(nowNanos()));
      if (progress.pauses(nowNanos()) && !isLeaving) {
        return;
      }
      found++;
      Replayed replayed = new Replayed(this, entry, progress);
      progress.lastNanos = nowNanos();
      if (replays.size() < MAX_REPLAYS) {
        replays.put(entry.id(), progress);
      }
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
    private final Replay replay;
    private final BatchEntry entry;
    private final Progress progress;
    private final List<byte[]> mutations;
    private int open;
    private boolean hasFailed;
    private boolean lacksQuorum;

    Replayed(Replay replay, BatchEntry entry, Progress progress) {
      this.replay = replay;
      this.entry = entry;
      this.progress = progress;
      this.mutations = entry.decoded();
      this.open = mutations.size();
    }

    /** Prefers the partner, so that the copies do not spread. */
    void copyAndSend() {
      ClusterMetadata metadata = ring.metadata();
      NodeInfo self = metadata.member(hostId);
      List<NodeInfo> candidates = self == null ? new ArrayList<>() : candidates(metadata, self);
      if (candidates.isEmpty() && replay.isLeaving) { // no client waits for another data centre
        metadata.nodes().stream()
            .filter(node -> !node.hostId().equals(hostId) && metadata.isStaying(node.hostId()))
            .filter(replicas::isAlive)
            .limit(MAX_CANDIDATES)
            .forEach(candidates::add);
      }
      if (candidates.isEmpty()) {
        sendAlone();
        return;
      }
      NodeInfo partner = partner();
      if (partner != null
          && self != null
          && replicas.isAlive(partner)
          && !internode.peers().refusesRows(partner.hostId())
          && mayStoreCopy(metadata, self).test(partner)) {
        candidates.removeIf(node -> node.hostId().equals(partner.hostId()));
        candidates.addFirst(partner);
      }
      LoggedBatch logging =
          new LoggedBatch(
              BatchLog.this,
              internode,
              entry,
              candidates,
              nowNanos() + timeoutNanos,
              Callback.of(_ -> {}, _ -> sendAlone()),
              _ -> {
                progress.isCopied = true;
                send();
              });
      progress.asked = logging.asked();
      logging.start();
    }

    private @Nullable NodeInfo partner() {
      return entry.partner() == null ? null : ring.metadata().member(entry.partner());
    }

    /** A part may have been applied, so the batch cannot wait for a second node. */
    private void sendAlone() {
      hasReplayedAlone = true;
      send();
    }

    void send() {
      for (byte[] mutation : mutations) {
        try {
          send(mutation);
        } catch (RuntimeException bug) {
          report(bug);
          keep();
        }
      }
    }

    private void send(byte[] mutation) {
      if (!maySend(mutation)) {
        return;
      }
      if (replay.isLeaving) {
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
      switch (fate(mutation, entry)) {
        case APPLY -> {
          if (!progress.isComplete) {
            onlyCopies.sends(mutation);
          }
          giveUp(bytes, local.engine().autoSnapshots().leavingOut(mutation, entry.epoch()));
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
      lacksQuorum |= isForUndo(entry);
      // Without a record of its progress, each pass would store the hints of a batch again.
      if (!lacksQuorum || (replays.size() >= MAX_REPLAYS && !replays.containsKey(entry.id()))) {
        replay.completed++;
        remove(
            entry.removal(),
            Stream.concat(progress.asked.stream(), Stream.ofNullable(partner()))
                .distinct()
                .toList());
      } else if (replay.isLeaving) {
        replay.completed++;
        removeHere(entry.removal()); // the other node goes on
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
      replay.hasOnlyCopy |= !progress.isCopied;
      answered();
    }

    private void answered() {
      if (--open == 0) {
        if (!hasFailed) {
          sent();
        }
        replay.batchEnded();
      }
    }
  }

  /**
   * Returns the batch that a mutation of the batch log stores; null if the mutation removes it.
   * Both have the same token.
   */
  public static @Nullable Stored stored(Mutation entry) {
    BatchEntry batch =
        BatchEntry.of(new PartitionRows(entry.token(), entry.key(), entry.fragment()));
    return batch == null
        ? null
        : new Stored(batch.epoch(), batch.decoded().stream().map(Mutation::parse).toList());
  }

  /** The mutations of a batch, and the epoch with which they were planned. */
  public record Stored(long epoch, List<Mutation> mutations) {}
}
