package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.monitor.ProblemWatch;
import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.hintedhandoff.HintStats;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.data.HintedHandoff;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.LongJobs;
import io.quorate.simulation.cluster.LongJobs.Job;
import io.quorate.simulation.cluster.Operator;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.table.Backlog;
import io.quorate.sstable.table.TableUse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
  private int mostOfRegisters;
  private boolean isLastRemote;

  /** Sends writes to a table, and counts their answers. */
  private final class Writer {
    final String table;
    final int valueBytes;
    final List<Response.Failure> failures = new ArrayList<>();
    boolean isConditional;
    ConsistencyLevel level = ConsistencyLevel.QUORUM;
    boolean isStopped;
    Supplier<SimulatedHost> coordinator;
    int late;
    int written;
    long longestNanos;

    Writer(String table, int valueBytes) {
      this.table = table;
      this.coordinator = () -> cql.anyWith("ks", table);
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
      if (isStopped) {
        return;
      }
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      byte[] key = ByteBuffer.allocate(4).putInt(random.nextInt(4_000)).array();
      long beganNanos = world.nowNanos();
      cql.send(
          isConditional ? cluster.hosts().getFirst() : coordinator.get(),
          "UPDATE ks." + table + " SET v = ? WHERE k = ?" + (isConditional ? " IF n = null" : ""),
          QueryParameters.of(level, BoundValues.of(List.of(value, key))),
          response -> {
            longestNanos = Math.max(longestNanos, world.nowNanos() - beganNanos);
            late += world.nowNanos() - beganNanos > SECOND / 10 ? 1 : 0;
            if (response instanceof Response.Failure failure) {
              failures.add(failure);
            } else {
              written++;
            }
            world.after(response instanceof Response.Failure ? SECOND / 10 : 0, then);
          });
    }
  }

  private void start(String strategy, int... diskBytesPerSecond) {
    cluster = new SimulatedCluster(world, diskBytesPerSecond.length);
    cluster.settings().memtableBytes = 1 << 20;
    if (isLastRemote) {
      cluster.setDatacenter(cluster.hosts().getLast(), "far");
    }
    cluster.startAll();
    cql = new CqlClient(cluster);
    world.runUntil(() -> cluster.serving().size() == diskBytesPerSecond.length, 60 * SECOND);
    world.runFor(SECOND); // the first node may not know the data centre of the last one yet
    change(
        "CREATE KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy', '%s': %d%s}"
            .formatted(
                cluster.datacenter(cluster.hosts().getFirst()),
                Math.min(3, diskBytesPerSecond.length),
                isLastRemote ? ", 'far': 1" : ""));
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

  private int backlog(int node, UUID table) {
    return engine(node).writePacer().status(table).backlog();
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
      backlogs.add(backlog(cluster.hosts().size() - 1, table));
      for (int node = 0; node < cluster.hosts().size(); node++) {
        mostOfRegisters = Math.max(mostOfRegisters, backlog(node, InternalTable.REGISTERS.id()));
      }
    }
    mostBacklog = Collections.max(backlogs);
    System.out.printf(
        "writes %s%nbacklog %s%nof registers at most %d%nfailures %d%n",
        windows, backlogs, mostOfRegisters, writer.failures.size());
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
    assertThat(problems())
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
  void aSlowerReplicaSetsThePaceOfALevelThatNeedsIt(int percent) {
    start(UNIFIED, DISK, DISK, DISK);
    limitCompaction(400_000, 400_000, 4_000 * percent);
    Writer writer = new Writer("t", 4_000);
    writer.level = ConsistencyLevel.ALL;
    measure(writer.inFlight(4), 200);
    assertThat(writer.failures.stream().distinct()).isEmpty();
    assertThat(mostBacklog).isLessThan(30);
    assertThat(applied(2)).isGreaterThanOrEqualTo(writer.written - 10);
  }

  @Test
  void theMajoritySetsThePaceOfConditionalUpdatesThroughAnotherNode() {
    start(UNIFIED, DISK, DISK, DISK);
    limitCompaction(800_000, 800_000, 250_000);
    Writer writer = new Writer("t", 4_000);
    writer.isConditional = true;

    measure(writer.inFlight(4), 250);

    assertThat(writer.failures.stream().distinct()).isEmpty();
    // The slower replica sets no pace, so its backlog grows until it counts as far behind.
    assertThat(mostBacklog).isLessThanOrEqualTo(Backlog.SLOWEST + Backlog.PACED);
    // The slower replica still takes the least rate, while a long merge of its registers ends.
    assertThat(mostOfRegisters).isLessThanOrEqualTo(Backlog.SHARED_REFUSED + Backlog.PACED);
  }

  /** The pause is the negative control of {@link Job#HINTS}. */
  @Test
  void aReplicaThatClientsOutrunStillGetsItsOlderHints() {
    start(UNIFIED, DISK, DISK, DISK);
    limitCompaction(400_000, 400_000, 150_000);
    HintedHandoff paused = cluster.node(cluster.hosts().getFirst()).parts().data().hints();
    paused.setPaused(true, () -> {});
    new Writer("t", 4_000).inFlight(4);
    assertThat(world.runUntil(() -> paused.stats().pending() > 100, 120 * SECOND)).isTrue();
    LongJobs jobs =
        new LongJobs(cluster, new Operator(cluster, Map.of("datacenter1", 3), 0, world.random()));
    jobs.begin(Job.HINTS);
    assertThat(world.runUntil(() -> jobs.running().isEmpty(), 60 * SECOND)).isFalse();

    paused.setPaused(false, () -> {});

    assertThat(world.runUntil(() -> jobs.running().isEmpty(), 240 * SECOND)).isTrue();
    assertThat(hints()).isNotEmpty();
  }

  @Test
  void aFarSlowerReplicaStillTakesReadRepairs() {
    start(UNIFIED, DISK, DISK, DISK);
    limitCompaction(400_000, 400_000, 40_000);
    Writer writer = new Writer("t", 4_000).inFlight(4);
    assertThat(measure(writer, 100).getAverage() * 4_000 / 10).isGreaterThan(100_000);
    // The slow replica refuses most writes, but takes the repairs of reads.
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

  enum Trouble {
    MERGES_SLOWLY,
    TWO_MERGE_SLOWLY,
    RESUMES_COMPACTION,
    IS_SLOW_AND_REMOTE,
    RETURNS
  }

  /** The clients have a rate of their own, which the healthy nodes can follow. */
  @ParameterizedTest
  @CsvSource({
    "3, MERGES_SLOWLY, LOCAL_QUORUM",
    "3, TWO_MERGE_SLOWLY, ONE",
    "3, RESUMES_COMPACTION, ONE",
    "4, IS_SLOW_AND_REMOTE, QUORUM",
    "3, RETURNS, QUORUM",
    "12, MERGES_SLOWLY, ONE",
    "12, RESUMES_COMPACTION, LOCAL_QUORUM",
    "12, IS_SLOW_AND_REMOTE, QUORUM",
    "12, RETURNS, QUORUM"
  })
  void oneNodeDelaysNoWriteThatDoesNotNeedIt(int nodes, Trouble trouble, ConsistencyLevel level) {
    isLastRemote = trouble == Trouble.IS_SLOW_AND_REMOTE;
    start(UNIFIED, IntStream.range(0, nodes).map(_ -> DISK).toArray());
    int last = nodes - 1;
    SimulatedHost host = cluster.hosts().getLast();
    CompactionOptions slow = new CompactionOptions(1, 60_000, 0.8, 8);
    engine(last).maintenance().configure(slow.withAutomatic(trouble != Trouble.RESUMES_COMPACTION));
    if (trouble == Trouble.TWO_MERGE_SLOWLY) {
      engine(1).maintenance().configure(slow);
    } else if (trouble == Trouble.RETURNS) {
      host.kill();
    }
    Writer writer = new Writer("t", 4_000);
    writer.level = level;
    writer.coordinator = () -> cluster.hosts().get(random.nextInt(last));
    writer.perSecond(10 * nodes);
    world.runFor(60 * SECOND);
    if (trouble == Trouble.RETURNS) {
      cluster.start(host);
      world.runUntil(() -> cluster.serves(host), 60 * SECOND);
    }
    engine(last).maintenance().configure(slow);

    measure(writer, 30);

    System.out.printf("%s: %d of %d writes were late%n", trouble, writer.late, writer.written);
    assertThat(mostBacklog).isGreaterThan(Backlog.PACED);
    assertThat(writer.failures.stream().distinct()).isEmpty();
    assertThat(writer.late).isLessThan(writer.written / 100);
  }

  /** The price of the pace. Prints the figures of docs/internals/load.md. */
  @Test
  void theLagOfASlowerReplicaRaisesAnAlertAndHeals() {
    int minutes = 60;
    start(UNIFIED, DISK, DISK, DISK);
    limitCompaction(400_000, 400_000, 280_000);
    Writer writer = new Writer("t", 4_000).inFlight(4);
    for (int minute = 5; minute <= minutes; minute += 5) {
      world.runFor(299 * SECOND);
      long nowMillis = cluster.clock(cluster.hosts().getFirst()).wallMillis();
      System.out.printf(
          "minute %d: %d writes, %d failures, %d hints, the oldest of %d s, alert %b%n",
          minute,
          writer.written,
          writer.failures.size(),
          hints().mapToLong(HintStats.Target::hints).sum(),
          hints().mapToLong(each -> nowMillis - each.oldestMillis()).max().orElse(0) / 1_000,
          problems().contains("QuorateReplicaLags"));
    }
    assertThat(problems()).contains("QuorateReplicaLags");

    writer.isStopped = true;
    int healing = 0;
    for (; healing < minutes && hints().findAny().isPresent(); healing++) {
      world.runFor(60 * SECOND);
    }
    System.out.printf("healed in %d minutes%n", healing);
    assertThat(hints()).isEmpty();
    assertThat(problems()).doesNotContain("QuorateReplicaLags");
    assertThat(applied(2)).isGreaterThanOrEqualTo(writer.written);
    assertThat(writer.failures.stream().distinct()).isEmpty();
  }

  private Stream<HintStats.Target> hints() {
    return cluster.hosts().stream()
        .flatMap(host -> cluster.node(host).parts().data().hints().stats().targets().stream())
        .filter(each -> each.hints() > 0);
  }

  private String problems() {
    ProblemWatch watch = SickNodeTest.newWatch(cluster.node(cluster.hosts().getFirst()));
    cluster.shard(cluster.hosts().getFirst(), 0).execute(watch::check);
    world.runFor(SECOND);
    return watch.all().toString();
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
