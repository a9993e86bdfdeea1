package io.quorate.admin.consistency;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.RowsRequest;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.environment.Callback;
import io.quorate.environment.Countdown;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.NodeParts;
import io.quorate.node.core.NodeCore;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.CellSelection;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Repeats a few reads by key at all live replicas of this data centre, to find out whether they
 * were stale. A read is a candidate if its level can miss a write of its table. The client's answer
 * does not wait for the sample, and no replica is repaired.
 *
 * <p>A node takes at most 20 samples a second, and has at most {@value #MAX_UNDER_WAY} under way.
 * If these limits skip a drawn read, its weight is added to the next sample. Safe for use from
 * every shard.
 */
final class ReadSampler {
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MAX_UNDER_WAY = 8;

  /** A larger result is not sampled. */
  private static final int MAX_BYTES = 64 << 10;

  /** A larger answer of a replica is ignored. */
  private static final int MAX_ANSWER_BYTES = 4 * MAX_BYTES;

  /** A replica returns at most this many rows more than the client has got. */
  private static final int FURTHER_ROWS = 16;

  /** A replica returns only the beginning of a large row. Such an answer is ignored. */
  private static final CellSelection FIRST_CELLS = CellSelection.of(List.of());

  /**
   * The rows that a client has got, and those of the replicas.
   *
   * @param beganMicros the time at which the read began, on the clock of the cluster
   * @param weight the number of reads that the sample stands for
   */
  record Sample(
      PartitionRead read,
      ConsistencyLevel level,
      ReadResult got,
      List<ReadResult> ofReplicas,
      long beganMicros,
      double weight) {

    /** Returns whether each replica has the very bytes that the client has got, as is usual. */
    boolean isUnanimous() {
      return ofReplicas.stream().allMatch(each -> Arrays.equals(each.fragment(), got.fragment()));
    }
  }

  private final NodeCore node;
  private final Replicas replicas;
  private final LongSupplier nowMicros;
  private final Function<UUID, List<LevelInUse>> writeLevels;
  private final Executor thread;
  private final Consumer<Sample> receiver;
  private final AtomicLong nextNanos;
  private final AtomicInteger underWay = new AtomicInteger();

  /** The reads that were drawn since the last sample began. */
  private final AtomicInteger drawn = new AtomicInteger();

  /**
   * The results of {@link #canMissWrites}, by table, level and the replicas in each data centre.
   * Samples are too rare for their code to be compiled, so a search costs more than ten reads.
   */
  private final Map<List<?>, Boolean> gaps = new ConcurrentHashMap<>();

  /**
   * @param writeLevels returns the levels of the writes of a table that this node has coordinated
   * @param receiver called on the thread
   */
  ReadSampler(
      NodeParts parts,
      Function<UUID, List<LevelInUse>> writeLevels,
      Executor thread,
      Consumer<Sample> receiver) {
    this.node = parts.core();
    this.replicas = parts.data().replicas();
    this.nowMicros = parts.data().coordinator()::nowMicros;
    this.writeLevels = writeLevels;
    this.thread = thread;
    this.receiver = receiver;
    this.nextNanos = new AtomicLong(node.clock().nanos());
  }

  double probability() {
    return node.config().diagnostics().staleReadProbability();
  }

  /** Tells this sampler that the levels of the writes may have changed. */
  void writeLevelsChanged() {
    gaps.clear();
  }

  /** Draws a read for a sample, or ignores it. */
  void consider(PartitionRead read, ReadResult got, ConsistencyLevel level, long sinceNanos) {
    double probability = probability();
    if (probability == 0 || node.environment().random().nextDouble() >= probability) {
      return;
    }
    RowReplicas row = new RowReplicas(node.metadata(), read.table().keyspace(), read.token());
    List<?> kind = List.of(read.table().id(), level, row.byDatacenter());
    if (!gaps.computeIfAbsent(kind, _ -> canMissWrites(row, read.table(), level))) {
      return;
    }
    List<NodeInfo> asked = new ArrayList<>(row.all());
    asked.removeIf(
        each -> !each.datacenter().equals(replicas.localDatacenter()) || !replicas.isAlive(each));
    if (asked.size() < 2 || !canCompare(read, got)) {
      return;
    }
    drawn.incrementAndGet();
    long nowNanos = node.clock().nanos();
    long next = nextNanos.get();
    if (nowNanos - next >= 0
        && underWay.get() < MAX_UNDER_WAY
        && nextNanos.compareAndSet(next, nowNanos + INTERVAL_NANOS)) {
      underWay.incrementAndGet();
      long beganMicros = nowMicros.getAsLong() - (nowNanos - sinceNanos) / 1_000;
      double weight = Math.max(1, drawn.getAndSet(0)) / probability;
      ask(
          asked,
          row.metadata().epoch(),
          new Sample(read, level, got, new ArrayList<>(), beganMicros, weight));
    }
  }

  private static boolean canCompare(PartitionRead read, ReadResult got) {
    return !read.table().isView() && isSmall(got, MAX_BYTES);
  }

  private static boolean isSmall(ReadResult rows, int maxBytes) {
    return rows.sizeBytes() <= maxBytes && !FragmentReader.hasPartialRows(rows.fragment());
  }

  /** If this node has seen no write, it assumes that writes have the level of the read. */
  private boolean canMissWrites(RowReplicas row, TableMetadata table, ConsistencyLevel level) {
    LevelInUse read = new LevelInUse(level, null, replicas.localDatacenter());
    List<LevelInUse> writes = writeLevels.apply(table.id());
    return (writes.isEmpty() ? List.of(read) : writes)
        .stream().anyMatch(write -> row.overlap(write, read).hasGap());
  }

  private void ask(List<NodeInfo> asked, long epoch, Sample sample) {
    PartitionRead read = sample.read;
    ReadLimits limits =
        read.limits()
            .withCells(FIRST_CELLS)
            .withLiveRows(Math.min(read.limits().liveRows(), sample.got.liveRows() + FURTHER_ROWS));
    RowsRequest request =
        new RowsRequest(
            new ReadCommand(read.table().id(), read.token(), read.key(), limits),
            AwaitedUpdates.NONE);
    long deadlineNanos = node.clock().nanos() + TIMEOUT_NANOS;
    Countdown arrived = new Countdown(asked.size(), () -> thread.execute(() -> report(sample)));
    Callback<ReadResult, ReplicaRefusal> answers =
        Callback.of(
            rows -> {
              if (isSmall(rows, MAX_ANSWER_BYTES)) {
                sample.ofReplicas.add(rows);
              }
              arrived.run();
            },
            _ -> arrived.run());
    asked.forEach(replica -> replicas.ask(replica, request, epoch, deadlineNanos, answers));
  }

  /** A single answer may come from the replica that has served the read, and says nothing. */
  private void report(Sample sample) {
    underWay.decrementAndGet();
    if (sample.ofReplicas.size() >= 2) {
      receiver.accept(sample);
    }
  }
}
