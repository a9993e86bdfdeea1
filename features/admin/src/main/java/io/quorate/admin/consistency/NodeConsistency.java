package io.quorate.admin.consistency;

import io.quorate.admin.consistency.ReadSampler.Sample;
import io.quorate.admin.consistency.ReportedLevels.TableSamples;
import io.quorate.admin.consistency.ShardLevels.Tally;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.cql.request.RequestKind;
import io.quorate.environment.Histogram;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.NodeParts;
import io.quorate.node.clients.RequestObserver.Answered;
import io.quorate.node.core.NodeCore;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.sstable.row.ReadResult;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The levels of the requests that this node has coordinated in the last 30 to 60 minutes, and the
 * stale reads among them. Owned by the thread for metrics, unless a method says otherwise.
 */
public final class NodeConsistency {
  private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(30);
  private static final long SHORT_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** With these limits, the answer of a node fits into one message. */
  private static final int MAX_USAGES = 2_500;

  private static final int MAX_SAMPLED_TABLES = 1_000;

  /** The most handovers of the shards that may wait for the thread. */
  private static final int MAX_WAITING = 256;

  private static final int MAX_STATEMENT_LENGTH = 200;

  /** The time for which a write counts as under way, if this node has timed no write. */
  private static final long USUAL_WRITE_MICROS = 100_000;

  /** The assumed round trip between a client and its node, which the node cannot measure. */
  private static final long CLIENT_MICROS = 1_000;

  private final NodeCore node;
  private final Executor thread;
  private final List<ShardLevels> shards;
  private final ReadSampler sampler;
  private final Recent<TableUsage, LevelCounts> levels =
      new Recent<>(PERIOD_NANOS, MAX_USAGES, LevelCounts::new, LevelCounts::add);
  private final Recent<UUID, StaleCounts> ofHour = samples(PERIOD_NANOS);
  private final Recent<UUID, StaleCounts> ofNow = samples(SHORT_PERIOD_NANOS);
  private final Recent<String, Long> omitted = new Recent<>(PERIOD_NANOS, 1, () -> 0L, Long::sum);

  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicLong newlyOmitted = new AtomicLong();

  /** The writes among the keys of {@link #levels}, by table, for the shards. */
  private volatile Map<UUID, List<TableUsage>> writes = Map.of();

  private long nextCleaningNanos;

  /** The samples since the start of the node. */
  private volatile Map<ConsistencyLevel, StaleCounts> byLevel = Map.of();

  public NodeConsistency(NodeParts parts, Executor thread) {
    this.node = parts.core();
    this.thread = thread;
    this.shards =
        node.environment().shards().all().stream()
            .map(shard -> new ShardLevels(shard, node.self().datacenter(), this::receive))
            .toList();
    this.sampler = new ReadSampler(parts, this::writeLevels, thread, this::judge);
    this.nextCleaningNanos = node.clock().nanos();
  }

  private static Recent<UUID, StaleCounts> samples(long periodNanos) {
    return new Recent<>(periodNanos, MAX_SAMPLED_TABLES, () -> StaleCounts.NONE, StaleCounts::plus);
  }

  /**
   * Counts an answer, on the shard of its connection.
   *
   * @param id the ID of the fingerprint of the statement
   */
  public void answered(long id, Answered request, Response response, long nowNanos) {
    RequestKind kind = request.kind();
    if (kind != null) {
      shards.get(request.shard().index()).add(id, kind, request, response, nowNanos);
    }
  }

  /** May take a sample of a read. Called on any shard. */
  public void read(PartitionRead read, ReadResult rows, ConsistencyLevel level, long sinceNanos) {
    sampler.consider(read, rows, level, sinceNanos);
  }

  /** Returns the share of the reads that are drawn for a sample. Safe for any thread. */
  public double sampleProbability() {
    return sampler.probability();
  }

  /** Returns the samples since the start of the node. Safe for any thread. */
  public Map<ConsistencyLevel, StaleCounts> samplesByLevel() {
    return byLevel;
  }

  /** Returns the sum of {@link #samplesByLevel}. Safe for any thread. */
  public StaleCounts allSamples() {
    return byLevel.values().stream().reduce(StaleCounts.NONE, StaleCounts::plus);
  }

  /** Called on a shard. */
  private void receive(List<Tally> tallies) {
    if (waiting.incrementAndGet() > MAX_WAITING) {
      waiting.decrementAndGet();
      tallies.forEach(each -> newlyOmitted.addAndGet(each.counts().requests()));
    } else {
      thread.execute(() -> {
        waiting.decrementAndGet();
        add(tallies);
      });
    }
  }

  private void add(List<Tally> tallies) {
    long nowNanos = node.clock().nanos();
    boolean hasNewWrites = false;
    for (Tally tally : tallies) {
      tally.counts().attributeTo(shortened(tally.statement()));
      for (TableUsage usage : tally.usages()) {
        boolean isNew = !levels.keys(nowNanos).contains(usage);
        if (levels.add(usage, tally.counts(), nowNanos)) {
          hasNewWrites |= isNew && usage.isWrite();
        } else {
          newlyOmitted.addAndGet(tally.counts().requests());
        }
      }
    }
    omitted.add("", newlyOmitted.getAndSet(0), nowNanos);
    if (hasNewWrites || nowNanos - nextCleaningNanos >= 0) {
      nextCleaningNanos = nowNanos + SHORT_PERIOD_NANOS;
      ClusterMetadata metadata = node.metadata();
      levels.removeIf(usage -> metadata.table(usage.table()) == null);
      ofHour.removeIf(table -> !metadata.isNamed(table));
      writes =
          levels.keys(nowNanos).stream()
              .filter(TableUsage::isWrite)
              .collect(Collectors.groupingBy(TableUsage::table));
      sampler.writeLevelsChanged();
    }
  }

  private static String shortened(String text) {
    return text.codePointCount(0, text.length()) <= MAX_STATEMENT_LENGTH
        ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_STATEMENT_LENGTH)) + "…";
  }

  /** Safe for any thread. */
  private List<LevelInUse> writeLevels(UUID table) {
    return writes.getOrDefault(table, List.of()).stream().map(TableUsage::at).toList();
  }

  private void judge(Sample sample) {
    long nowNanos = node.clock().nanos();
    UUID table = sample.read().table().id();
    OptionalLong missed =
        sample.isUnanimous()
            ? OptionalLong.empty()
            : StaleReadCheck.newestMissed(
                sample.got(),
                sample.ofReplicas(),
                sample.read().limits(),
                sample.beganMicros() - underWayMicros(table, nowNanos));
    StaleCounts one =
        missed.isEmpty()
            ? StaleCounts.ofFreshRead(sample.weight())
            : StaleCounts.ofStaleRead(
                sample.weight(), sample.beganMicros() / 1_000 - missed.getAsLong() / 1_000);
    ofHour.add(table, one, nowNanos);
    ofNow.add(table, one, nowNanos);
    Map<ConsistencyLevel, StaleCounts> sums = new TreeMap<>(byLevel);
    sums.merge(sample.level(), one, StaleCounts::plus);
    byLevel = Collections.unmodifiableMap(sums);
  }

  /**
   * Returns the time after its timestamp in which a write is probably not acknowledged yet. No
   * replica knows the true time, so this is the time that 99 % of the table's writes take.
   */
  private long underWayMicros(UUID table, long nowNanos) {
    Histogram micros =
        writes.getOrDefault(table, List.of()).stream()
            .map(usage -> levels.sum(usage, nowNanos).micros())
            .reduce(Histogram.EMPTY, Histogram::plus);
    return micros.count() == 0
        ? USUAL_WRITE_MICROS
        : (long) micros.percentile(0.99) + CLIENT_MICROS;
  }

  /**
   * Returns the counts of this node.
   *
   * @param only null for all tables. Only the answer for one table names clients and statements
   */
  public ReportedLevels report(@Nullable UUID only) {
    long nowNanos = node.clock().nanos();
    Predicate<UUID> isWanted = table -> only == null || only.equals(table);
    return new ReportedLevels(
        levels.keys(nowNanos).stream()
            .filter(usage -> isWanted.test(usage.table()))
            .map(usage -> levels.sum(usage, nowNanos).totals(usage, only != null, nowNanos))
            .toList(),
        ofHour.keys(nowNanos).stream()
            .filter(isWanted)
            .map(table ->
                new TableSamples(table, ofHour.sum(table, nowNanos), ofNow.sum(table, nowNanos)))
            .toList(),
        omitted.sum("", nowNanos) + newlyOmitted.get());
  }
}
