package io.quorate.coordinator.write;

import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.WriteCopies;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.write.BatchEntry.Removal;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.LogLimit;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of logged batches. Two nodes store a batch on their disks before any of its mutations is
 * sent: its coordinator, and another node of the same data centre, in another rack if possible.
 * They remove it when a quorum has each mutation, whatever the level of the client ({@link
 * BatchProgress}). The batches that wait for that have a {@link BatchQuota}.
 *
 * <p>{@link BatchReplay} completes the entries that are found later, after a crash or a timeout.
 *
 * <p>Safe for use from every shard; replay runs on the shard that started it.
 */
public final class BatchLog {
  private static final Logger log = LoggerFactory.getLogger(BatchLog.class);

  private static final int PAGE_ENTRIES = 128;

  /** The candidates for a copy, in other racks and in this rack. No batch has time to ask more. */
  static final int MAX_CANDIDATES = 10;

  private final Environment environment;
  private final MetadataRing ring;
  private final Internode internode;
  private final LocalReplica local;
  private final Replicas replicas;
  private final LogLimit logLimit;
  private final BatchQuota quota;
  private final BatchReplay replay;
  private volatile @Nullable Retention retention;

  /** True once all entries from before the start were visited. */
  private volatile boolean wasRead;

  /** Keeps the entries of completed batches in the log for a while, as a backup does. */
  public interface Retention {
    /** Returns true if the entry stays. The retention then calls {@link BatchLog#erase} later. */
    boolean defers(Removal removal);

    /** Returns whether the entry of a completed batch stays. It is not replayed. */
    boolean has(UUID batch);
  }

  /**
   * Registers message handlers, so it must be created before the messaging starts.
   *
   * @param timeoutNanos the timeout of a write. An entry is replayed when it is much older
   */
  public BatchLog(
      Environment environment,
      Replicas replicas,
      OnlyCopies onlyCopies,
      BatchQuota quota,
      long timeoutNanos) {
    this.environment = environment;
    this.replicas = replicas;
    this.ring = replicas.ring();
    this.internode = replicas.internode();
    this.local = replicas.local();
    this.logLimit = new LogLimit(environment.clock());
    this.quota = quota;
    this.replay = new BatchReplay(this, environment, replicas, onlyCopies, quota, timeoutNanos);
    internode.onRequest(
        Verb.BATCH_STORE,
        BatchEntry::readCopy,
        (from, epoch, deadline, entry, reply) -> {
          requestMarks(entry);
          if (isOvertaken(entry, true)) {
            reply.refuse(new ReplicaRefusal("a repair round has overtaken the batch. Try again"));
          } else {
            store(
                entry.keptSince(environment.clock().wallMicros()),
                Callback.of(done -> reply.ok(), reply::refuse));
          }
        });
    internode.onOneWay(Verb.BATCH_REMOVE, Removal::read, (from, removal) -> removeHere(removal));
  }

  public BatchReplay replay() {
    return replay;
  }

  /** Called while the node is built. */
  public void use(Retention ofFeature) {
    retention = ofFeature;
  }

  /**
   * Logs a batch, sends it, and removes it from the log when a quorum has each part.
   *
   * @param epoch of the metadata with which the batch was planned
   * @param send writes the mutations, and lets the progress follow each of them
   */
  public void write(
      List<byte[]> mutations,
      long epoch,
      ConsistencyLevel level,
      long deadlineNanos,
      Callback<Done, RequestFailure> answer,
      BiConsumer<BatchProgress, Callback<Done, RequestFailure>> send) {
    byte[] encoded = BatchEntry.encode(mutations);
    int limit = local.maxMutationBytes() - BatchEntry.OVERHEAD_BYTES;
    if (encoded.length > limit) {
      answer.failed(
          RequestFailure.invalid(
              "Batch too large: it has " + encoded.length + " bytes; the limit is " + limit));
      return;
    }
    ClusterMetadata metadata = ring.metadata();
    if (quota.isHalfFull()
        && (quota.isFull()
            || !mutations.stream().allMatch(each -> canReachQuorum(metadata, each)))) {
      answer.failed(RequestFailure.overloaded(quota.refusal()));
      return;
    }
    NodeInfo self = metadata.node(replicas.localHostId());
    List<NodeInfo> candidates = self == null ? List.of() : candidates(metadata, self);
    long micros = environment.clock().wallMicros();
    UUID partner = candidates.isEmpty() ? null : candidates.getFirst().hostId();
    BatchEntry entry =
        new BatchEntry(
            environment.random().nextUuid(), micros, epoch, encoded, false, partner, micros);
    boolean isMarked = requestMarks(entry);
    if (partner == null
        && self != null
        && needsCopy(metadata, self)
        && (level != ConsistencyLevel.ANY || !isMarked)) {
      answer.failed(noOtherNode());
      return;
    }
    // After a failure, or without a quorum, a replay will complete the batch.
    Consumer<List<NodeInfo>> logged =
        asked -> {
          BatchProgress progress =
              new BatchProgress(
                  replicas, level, mutations.size(), () -> remove(entry.removal(), asked));
          send.accept(
              progress,
              answer.onSuccess(done -> {
                progress.answered();
                answer.succeeded(done);
              }));
        };
    new LoggedBatch(this, replicas, entry, candidates, deadlineNanos, answer.onSuccess(logged))
        .start();
  }

  private boolean canReachQuorum(ClusterMetadata metadata, byte[] bytes) {
    Mutation mutation = Mutation.of(bytes);
    TableMetadata table = metadata.table(mutation.tableId());
    return table == null
        || replicas
            .unavailable(
                BatchProgress.quorum(replicas, metadata, table.keyspace(), mutation.token()))
            .isEmpty();
  }

  /** Returns whether the batches of a node need a second log. The other nodes may be down. */
  static boolean needsCopy(ClusterMetadata metadata, NodeInfo self) {
    return metadata.nodes().stream().anyMatch(mayStoreCopy(metadata, self));
  }

  /** Selects the other nodes of this data centre, except those that are leaving. */
  static Predicate<NodeInfo> mayStoreCopy(ClusterMetadata metadata, NodeInfo self) {
    return node ->
        node.datacenter().equals(self.datacenter())
            && !node.hostId().equals(self.hostId())
            && metadata.isStaying(node.hostId());
  }

  /**
   * Returns live nodes that can store a copy: first nodes of other racks, then nodes of this rack.
   * The nodes of each group and their order are random, but slow nodes come last.
   */
  List<NodeInfo> candidates(ClusterMetadata metadata, NodeInfo self) {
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
    quota.note(entry, replicas.nowNanos());
    // A refused entry may have reached the memtable too.
    local.apply(entry.mutation(), answer.runningFirst(() -> replay.need().stored(entry.id())));
  }

  /** Returns whether all tables of a batch have their marks, and asks for the missing ones. */
  private boolean requestMarks(BatchEntry entry) {
    boolean hasAll = true;
    for (byte[] mutation : entry.decoded()) {
      hasAll &= replicas.marks().request(Mutation.of(mutation).tableId(), entry.epoch());
    }
    return hasAll;
  }

  /** Returns whether the tables of all entries have their marks. Called on a shard. */
  public boolean hasAllMarks() {
    return wasRead && !replicas.marks().proposeWanted();
  }

  /**
   * Returns whether the purge has passed a part of a batch that is older than the mark of its table
   * (rule A19). While two nodes have an entry, one of them marks its tables in time. So the batch
   * is complete, or it has never been sent. In both cases, no part of it is needed.
   *
   * @param whenClosed also asks about the close of the present round, for which the report of this
   *     node may come too late
   */
  private boolean isOvertaken(BatchEntry entry, boolean whenClosed) {
    ClusterMetadata now = ring.metadata();
    RepairRounds rounds = now.repairRounds();
    if (entry.epoch() >= rounds.newest().number()
        || !rounds.hintWait().isOn()
        || rounds.marked().roundsUntilComplete() > 0) {
      return false;
    }
    long comingMicros =
        whenClosed && rounds.newest().step() == RepairRound.Step.CLOSING
            ? TimeUnit.SECONDS.toMicros(rounds.nextHorizonSeconds())
            : Long.MIN_VALUE;
    boolean isPassed = false;
    for (byte[] bytes : entry.decoded()) {
      Mutation part = Mutation.of(bytes);
      TableMetadata table = now.table(part.tableId());
      if (table == null || entry.epoch() < now.truncatedAt(table)) {
        return false; // its replay skips this part, and completes the others
      }
      isPassed |=
          !rounds.marked().had(table.id(), entry.epoch())
              && (WriteCopies.isBelowHorizon(now, table, part, entry.epoch())
                  || (part.oldestMicros() < comingMicros
                      && !rounds.marked().had(table.id(), now.epoch())));
    }
    return isPassed;
  }

  /** Removes a completed batch from the logs of this node and of others. */
  void remove(Removal removal, List<NodeInfo> others) {
    removeHere(removal);
    if (!others.isEmpty()) {
      byte[] message = removal.encode();
      others.forEach(node -> internode.sendOneWay(node.address(), Verb.BATCH_REMOVE, message));
    }
  }

  void removeHere(Removal removal) {
    replay.forget(removal.id());
    quota.release(removal.id());
    Retention keeper = retention;
    if (keeper == null || !keeper.defers(removal)) {
      erase(removal, () -> {});
    }
  }

  boolean isRetained(UUID batch) {
    Retention keeper = retention;
    return keeper != null && keeper.has(batch);
  }

  /** Deletes an entry on this node. {@code ended} also runs after a failure. */
  public void erase(Removal removal, Runnable ended) {
    IrreversibleStep.BATCH_LOG_ENTRY.reached();
    local.apply(
        removal.mutation(environment.clock().wallSeconds()),
        Callback.of(
            done -> {
              replay.need().removed(removal.id());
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

  /**
   * Decodes the entries of a page, and removes those that are {@linkplain #isOvertaken overtaken}.
   * A bug on one entry is reported, and skips only that one.
   */
  public void visit(RangeRows page, Consumer<BatchEntry> visitor) {
    for (PartitionRows partition : page.partitions()) {
      try {
        BatchEntry entry = BatchEntry.of(partition);
        if (entry != null && !isRetained(entry.id()) && isOvertaken(entry, false)) {
          removeHere(entry.removal());
        } else if (entry != null) {
          requestMarks(entry);
          visitor.accept(entry);
        }
      } catch (RuntimeException bug) {
        report(bug);
      }
    }
    if (page.next() == null) {
      wasRead = true;
    }
  }

  /** Reports a bug on one batch. The batch stays in the log, and the others are replayed. */
  void report(RuntimeException bug) {
    local.engine().reportBug("a logged batch cannot be replayed, and is kept", bug);
  }

  /** Reads a page of the log. Answers on the current shard. */
  public void readEntries(RangePosition from, Callback<RangeRows, ReplicaRefusal> answer) {
    local.readInternal(InternalTable.BATCH_LOG, from, PAGE_ENTRIES, answer);
  }
}
