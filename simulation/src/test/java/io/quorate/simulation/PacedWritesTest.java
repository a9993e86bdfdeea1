package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.monitor.ProblemWatch;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.maintenance.CompactionOptions;
import io.quorate.sstable.table.TableUse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, clients that never pause pile up SSTables or hints without end, or their writes
 * stop for minutes.
 */
@Tag("soak")
class PacedWritesTest {
  private static final long SECOND = 1_000_000_000;
  private static final int DISK = 8 << 20;
  private static final String UNIFIED =
      "'UnifiedCompactionStrategy', 'flush_size_override': '128KiB'";

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final Random random = new Random(1);
  private SimulatedCluster cluster;
  private CqlClient cql;
  private int mostBacklog;

  /** Sends writes to a table, and counts their answers. */
  private final class Writer {
    final String table;
    final int valueBytes;
    final List<Response.Failure> failures = new ArrayList<>();
    boolean isConditional;
    int written;
    long longestNanos;

    Writer(String table, int valueBytes) {
      this.table = table;
      this.valueBytes = valueBytes;
    }

    Writer inFlight(int count) {
      for (int i = 0; i < count; i++) {
        send(() -> inFlight(1));
      }
      return this;
    }

    Writer perSecond(int count) {
      send(() -> {});
      world.after(SECOND / count, () -> perSecond(count));
      return this;
    }

    private void send(Runnable then) {
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      byte[] key = ByteBuffer.allocate(4).putInt(random.nextInt(4_000)).array();
      long beganNanos = world.nowNanos();
      cql.send(
          isConditional ? cluster.hosts().getFirst() : cql.anyWith("ks", table),
          "UPDATE ks." + table + " SET v = ? WHERE k = ?" + (isConditional ? " IF n = null" : ""),
          QueryParameters.of(ConsistencyLevel.QUORUM, BoundValues.of(List.of(value, key))),
          response -> {
            longestNanos = Math.max(longestNanos, world.nowNanos() - beganNanos);
            if (response instanceof Response.Failure failure) {
              failures.add(failure);
            } else {
              written++;
            }
            then.run();
          });
    }
  }

  private void start(String strategy, int... diskBytesPerSecond) {
    cluster = new SimulatedCluster(world, diskBytesPerSecond.length);
    cluster.setMemtableBytes(1 << 20);
    cluster.startAll();
    cql = new CqlClient(cluster);
    world.runUntil(() -> cluster.serving().size() == diskBytesPerSecond.length, 60 * SECOND);
    change(
        "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': %d}"
            .formatted(diskBytesPerSecond.length));
    change(
        "CREATE TABLE ks.t (k int PRIMARY KEY, v blob, n int) WITH compaction = {'class': "
            + strategy
            + "}");
    change("CREATE TABLE ks.other (k int PRIMARY KEY, v blob)");
    for (int i = 0; i < diskBytesPerSecond.length; i++) {
      cluster.hosts().get(i).limitBandwidth(diskBytesPerSecond[i]);
    }
  }

  private void change(String statement) {
    List<Response> answers = new ArrayList<>();
    cql.send(
        cluster.hosts().getFirst(),
        statement,
        QueryParameters.of(ConsistencyLevel.ONE, BoundValues.NONE),
        answers::add);
    world.runFor(3 * SECOND);
    assertThat(answers).singleElement().isNotInstanceOf(Response.Failure.class);
  }

  private StorageEngine engine(int node) {
    return cluster.node(cluster.hosts().get(node)).engine();
  }

  private void limitCompaction(int... bytesPerSecond) {
    for (int i = 0; i < bytesPerSecond.length; i++) {
      engine(i).maintenance().configure(new CompactionOptions(1, bytesPerSecond[i], 0.8, 8));
    }
  }

  /** Returns the writes of each ten seconds, after a minute in which the backlog builds up. */
  private IntSummaryStatistics measure(Writer writer, int seconds) {
    world.runFor(60 * SECOND);
    List<Integer> windows = new ArrayList<>();
    List<Integer> backlogs = new ArrayList<>();
    UUID table = cluster.metadata().table("ks", "t").id();
    for (int i = 0; i < seconds / 10; i++) {
      int before = writer.written;
      world.runFor(10 * SECOND);
      windows.add(writer.written - before);
      backlogs.add(engine(cluster.hosts().size() - 1).writePacer().status(table).backlog());
    }
    mostBacklog = Collections.max(backlogs);
    System.out.printf(
        "writes %s%nbacklog %s%nfailures %d%n", windows, backlogs, writer.failures.size());
    return windows.stream().mapToInt(Integer::intValue).summaryStatistics();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        UNIFIED,
        "'SizeTieredCompactionStrategy', 'min_sstable_size': 1000",
        "'LeveledCompactionStrategy', 'sstable_size_in_mb': 1",
        "'TimeWindowCompactionStrategy', 'compaction_window_unit': 'MINUTES', 'compaction_window_size': 2"
      })
  void writesFollowASlowCompactionSmoothly(String strategy) {
    start(strategy, DISK);
    limitCompaction(400_000);
    Writer writer = new Writer("t", 4_000).inFlight(4);
    world.runFor(30 * SECOND);
    Writer other = new Writer("other", 100).perSecond(5);
    IntSummaryStatistics windows = measure(writer, 400);
    assertThat(writer.failures.stream().distinct()).isEmpty();
    assertThat(mostBacklog).isBetween(4, 30);
    assertThat((double) windows.getMin()).isGreaterThan(windows.getAverage() / 3);
    assertThat(other.longestNanos).isLessThan(SECOND / 10);
    ProblemWatch watch = new ProblemWatch(cluster.node(cluster.hosts().getFirst()).parts());
    cluster.shard(cluster.hosts().getFirst(), 0).execute(watch::check);
    world.runFor(SECOND);
    assertThat(watch.all().toString())
        .contains("writes to ks.t are slowed down, because compaction is behind")
        .doesNotContain("ks.other");
  }

  /** Also the negative control: this backlog is what the writes cause without a pace. */
  @Test
  void aTableThatIsNotMergedIsNotPaced() {
    start(UNIFIED, DISK / 8);
    engine(0).maintenance().configure(CompactionOptions.DEFAULT.withAutomatic(false));
    measure(new Writer("t", 4_000).inFlight(4), 30);
    assertThat(mostBacklog).isGreaterThan(30);
    assertThat(engine(0).writePacer().isDiskBehind()).isFalse();
  }

  @Test
  void clientsThatDoNotSlowDownAreRefusedBeforeAnyReplicaHasTheirWrite() {
    start(UNIFIED, DISK, DISK, DISK);
    limitCompaction(400_000, 400_000, 400_000);
    Writer writer = new Writer("t", 4_000).perSecond(125);
    assertThat(measure(writer, 200).getMin()).isPositive();
    assertThat(mostBacklog).isLessThan(30);
    assertThat(writer.failures)
        .filteredOn(failure -> failure.code() == ErrorCode.OVERLOADED)
        .hasSizeGreaterThan(writer.failures.size() * 9 / 10);
  }

  @ParameterizedTest
  @ValueSource(ints = {99, 70, 45})
  void aHealthyButSlowerReplicaSetsThePace(int percent) {
    start(UNIFIED, DISK, DISK, DISK);
    limitCompaction(400_000, 400_000, 4_000 * percent);
    Writer writer = new Writer("t", 4_000).inFlight(4);
    measure(writer, 200);
    assertThat(writer.failures.stream().distinct()).isEmpty();
    assertThat(mostBacklog).isLessThan(30);
    assertThat(applied(2)).isGreaterThanOrEqualTo(writer.written - 10);
  }

  @Test
  void aSlowerReplicaSetsThePaceOfConditionalUpdatesThroughAnotherNode() {
    start(UNIFIED, DISK, DISK, DISK);
    limitCompaction(800_000, 800_000, 250_000);
    Writer writer = new Writer("t", 4_000);
    writer.isConditional = true;

    measure(writer.inFlight(4), 100);

    assertThat(writer.failures.stream().distinct()).isEmpty();
    assertThat(mostBacklog).isLessThan(30);
  }

  @Test
  void aSickReplicaDoesNot() {
    start(UNIFIED, DISK, DISK, DISK);
    limitCompaction(400_000, 400_000, 40_000);
    Writer writer = new Writer("t", 4_000).inFlight(4);
    assertThat(measure(writer, 100).getAverage() * 4_000 / 10).isGreaterThan(100_000);
    // The sick replica refuses most writes, but takes the repairs of reads.
    List<Response> answers = new ArrayList<>();
    for (int key = 0; key < 5; key++) {
      cql.send(
          cluster.hosts().getFirst(),
          "SELECT v FROM ks.t WHERE k = " + key,
          QueryParameters.of(ConsistencyLevel.ALL, BoundValues.NONE),
          answers::add);
    }
    world.runFor(SECOND * 2 / 5);
    assertThat(answers).hasSize(5).allMatch(Response.Rows.class::isInstance);
    assertThat(writer.failures.stream().distinct()).isEmpty();
  }

  private long applied(int node) {
    return engine(node).status().tableUse().stream().mapToLong(TableUse::writes).max().orElse(0);
  }

  @Test
  void mergesGoOnDuringAnIndexBuild() {
    start(UNIFIED, DISK);
    limitCompaction(400_000);
    Writer writer = new Writer("t", 4_000).inFlight(4);
    world.runFor(200 * SECOND);
    change("CREATE INDEX ON ks.t (n)");
    assertThat(measure(writer, 200).getMin()).isPositive();
    assertThat(mostBacklog).isLessThan(30);
    TableMetadata table = cluster.metadata().table("ks", "t");
    String index = ColumnIndex.of(table).getFirst().signature();
    assertThat(world.runUntil(() -> engine(0).isIndexBuilt(table.id(), index), 400 * SECOND))
        .isTrue();
  }
}
