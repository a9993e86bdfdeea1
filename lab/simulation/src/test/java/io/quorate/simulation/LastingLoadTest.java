package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.repair.TableRepair;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.BulkRows;
import io.quorate.simulation.cluster.LongJobs;
import io.quorate.simulation.cluster.LongJobs.Job;
import io.quorate.simulation.cluster.Operator;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.transfer.TransferSizes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a long job never ends on a busy cluster, or clients suffer while it runs. */
@Tag("soak")
class LastingLoadTest {
  @Test
  void everyKindOfJobEndsUnderFullLoad() {
    Map<String, Long> counts =
        ScenarioRuns.pass(Scenario.LASTING, 3, "join", "move", "leave", "remove", "crashes");

    assertThat(counts.get("ended_jobs")).isEqualTo(5 * counts.get("seeds"));
  }

  /** No quorum waits for the node with the slowest disk. Its hints must still get a share. */
  @ParameterizedTest
  @ValueSource(longs = {1798795196000001L, 890028, 890034, 891061, 891448})
  void hintsEndAlthoughOneDiskIsSlower(long seed) {
    assertThat(Simulation.run(Scenario.LASTING.recipe(seed)).violations()).isEmpty();
  }

  @Test
  void batchWorkLetsTheHintsOfASlowerDiskEnd() {
    SimulatedWorld world = new SimulatedWorld(1);
    SimulatedCluster cluster = new SimulatedCluster(world, 3);
    cluster.settings().memtableBytes = 2 << 20;
    cluster.settings().rowSizes = RowSizes.DEFAULT;
    cluster.startAll();
    createTable(cluster);
    world.runFor(SECONDS.toNanos(1));
    cluster.hosts().forEach(host -> host.limitBandwidth(3_000_000));
    cluster.hosts().getLast().limitBandwidth(1_500_000);
    BulkRows rows = new BulkRows(cluster, 192, ConsistencyLevel.QUORUM);
    rows.saturate(6, () -> true);
    world.runFor(SECONDS.toNanos(15));
    assertThat(cluster.hosts()).anyMatch(cluster::hasHints);

    rows.becomeBatchWork();

    world.runUntil(
        () -> cluster.hosts().stream().noneMatch(cluster::hasHints), SECONDS.toNanos(240));
    assertThat(cluster.hosts()).noneMatch(cluster::hasHints);
  }

  /** The slowest replica is in another data centre. It refused writes, but took them as hints. */
  @Test
  void aDistantReplicaDoesNotFallBehindWithoutBound() {
    Recipe recipe = Scenario.SWARM.recipe(1799295196000093L).with(Setting.MANY_SHARDS);
    assertThat(Simulation.run(recipe).violations()).isEmpty();
  }

  /** The repair waited a minute for the request that the replica had lost. */
  @Test
  void aRepairGoesOnWhenARestartedReplicaIsUp() {
    SimulatedWorld world = new SimulatedWorld(1);
    SimulatedCluster cluster = new SimulatedCluster(world, 3);
    cluster.startAll();
    createTable(cluster);
    world.runFor(SECONDS.toNanos(1));
    SimulatedHost replica = cluster.hosts().getLast();

    replica.crash();
    StorageTask repair =
        cluster
            .node(cluster.hosts().getFirst())
            .parts()
            .repair()
            .tables()
            .add(TableRepair.Scope.ofAll(BulkRows.TABLE.id(), false), () -> {});
    world.runFor(SECONDS.toNanos(5));
    cluster.start(replica);
    world.runFor(SECONDS.toNanos(20));

    assertThat(repair.state()).isEqualTo(StorageTask.State.DONE);
  }

  @Test
  void theSameSeedGivesTheSameSteps() {
    ScenarioRuns.repeat(Scenario.LASTING.recipe(1));
  }

  @Test
  void aJobThatWaitsForAPauseOfTheClientsIsDetected() {
    ScenarioRuns.detect(
        "a job does not end under load", 1, Scenario.LASTING, NegativeControl.STARVED_STREAMS);
  }

  @Test
  void staleRowsAreDetected() {
    ScenarioRuns.detect("a large row is stale", 10, Scenario.LASTING, NegativeControl.LEVEL_ONE);
  }

  @Test
  void atHalfLoadJobsDelayRequestsLittleAndFailNone() {
    HalfLoad load = new HalfLoad();
    Phase calm = load.measure(() -> load.runSeconds(10));
    Map<String, Phase> phases = new LinkedHashMap<>(Map.of("calm", calm));
    SimulatedHost absent = load.cluster.hosts().getLast();
    absent.kill();
    load.runSeconds(10);
    load.cluster.start(absent);
    phases.put("RETURN", load.measure(Job.HINTS));
    for (Job job : List.of(Job.JOIN, Job.DECOMMISSION, Job.REPAIR, Job.BACKUP, Job.INDEX_BUILD)) {
      phases.put(job.name(), load.measure(job));
    }
    // The negative control: the same limit notices disks that are taken away for a moment.
    load.cluster.hosts().forEach(host -> host.hangDisk(SECONDS.toNanos(1)));
    Phase hung = load.measure(() -> load.runSeconds(2));

    phases.forEach((name, phase) -> System.out.printf("%-13s%s%n", name, phase.describe(calm)));
    assertThat(load.cluster.story().violations()).isEmpty();
    assertThat(load.cluster.story().counted("failed_repairs")).isZero();
    assertThat(p99(hung.writes)).isGreaterThan(3 * p99(calm.writes));
    assertThat(phases)
        .allSatisfy((name, phase) -> {
          assertThat(phase.failures).as(name).isZero();
          assertThat(phase.reads).as(name).hasSizeGreaterThan(100);
          assertThat(p99(phase.writes)).as(name).isLessThanOrEqualTo(3 * p99(calm.writes));
          assertThat(p99(phase.reads)).as(name).isLessThanOrEqualTo(3 * p99(calm.reads));
        });
  }

  private static void createTable(SimulatedCluster cluster) {
    Registers schema = new Registers(cluster, new History());
    schema.change(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata("bulk", new Replication.Simple(3), true), false));
    schema.change(new MetadataChange.CreateTable(BulkRows.TABLE, false));
  }

  private static double p99(List<Double> millis) {
    return millis.stream().sorted().toList().get(millis.size() * 99 / 100);
  }

  /** The requests that were sent during some time, with their latencies in milliseconds. */
  private static final class Phase {
    final List<Double> writes = new ArrayList<>();
    final List<Double> reads = new ArrayList<>();
    int failures;
    double seconds;

    String describe(Phase calm) {
      return "%5.1f s, p99 of writes %6.1f ms (%.1f times), of reads %6.1f ms (%.1f times), %d failed"
          .formatted(
              seconds,
              p99(writes),
              p99(writes) / p99(calm.writes),
              p99(reads),
              p99(reads) / p99(calm.reads),
              failures);
    }
  }

  /** Three nodes with 12 MiB of rows. Requests arrive at random, whether answers do or not. */
  private static final class HalfLoad {
    final SimulatedWorld world = new SimulatedWorld(1);
    final SimulatedCluster cluster = new SimulatedCluster(world, 3);
    final BulkRows rows = new BulkRows(cluster, 1_536, ConsistencyLevel.QUORUM);
    final Operator operator = new Operator(cluster, Map.of("datacenter1", 3), 1, world.random());
    final LongJobs jobs = new LongJobs(cluster, operator);
    private Phase phase = new Phase();
    private double topRate;

    HalfLoad() {
      cluster.settings().memtableBytes = 4 << 20;
      cluster.settings().memtableMaxAgeMillis = 3_000; // frees the commit log, which is on the heap
      cluster.settings().rowSizes = RowSizes.DEFAULT;
      // As on real nodes: a chunk is a short step, and a range is larger than the read-ahead.
      cluster.settings().transferSizes = new TransferSizes(1 << 20, 64 << 20, 1_024, 128 << 10);
      cluster.settings().tokensPerNode = 2;
      cluster.settings().backups = SimulatedBackups.config(0);
      cluster.beforeStart(host -> host.limitBandwidth(32 << 20));
      cluster.startAll();
      createTable(cluster);
      operator.beginOnRequest();
      runSeconds(1);

      rows.saturate(32, () -> topRate == 0);
      runSeconds(10); // until compaction has its share
      long before = answers();
      runSeconds(10);
      topRate = (answers() - before) / 10.0;
      System.out.printf("top rate: %.0f requests a second%n", topRate);
      assertThat(rows.isFull()).isTrue();
      send();
      runSeconds(10);
    }

    private long answers() {
      return cluster.story().counted("bulk_writes") + cluster.story().counted("bulk_reads");
    }

    private void send() {
      world.after(
          (long) (-2e9 / topRate * StrictMath.log(1 - world.random().nextDouble())), this::send);
      Phase sentIn = phase;
      long sentNanos = world.nowNanos();
      boolean isRead = world.random().nextInt(4) == 0;
      Consumer<Boolean> ended =
          isDone -> {
            (isRead ? sentIn.reads : sentIn.writes).add((world.nowNanos() - sentNanos) / 1e6);
            sentIn.failures += isDone ? 0 : 1;
          };
      if (isRead) {
        rows.read(rows.anyKey(), ended);
      } else {
        rows.write(ended);
      }
    }

    Phase measure(Job job) {
      return measure(() -> {
        jobs.begin(job);
        assertThat(world.runUntil(() -> jobs.running().isEmpty(), SECONDS.toNanos(240)))
            .as("%s ends", job)
            .isTrue();
      });
    }

    /** The failures of the next seconds count too. */
    Phase measure(Runnable work) {
      Phase measured = new Phase();
      phase = measured;
      long beginNanos = world.nowNanos();
      work.run();
      measured.seconds = (world.nowNanos() - beginNanos) / 1e9;
      phase = new Phase();
      runSeconds(5);
      measured.failures += phase.failures;
      return measured;
    }

    void runSeconds(int seconds) {
      world.runFor(SECONDS.toNanos(seconds));
    }
  }
}
