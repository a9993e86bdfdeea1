package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.repair.TableRepair;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.sstable.compaction.Maintenance;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.transfer.TransferSizes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a large server needs days for a join or a repair, because one thread waits for
 * the disk. Or its threads lose rows between their token ranges.
 */
class ParallelJobsTest {
  @Test
  @Tag("ci")
  void dividedJobsKeepAllRows() {
    assertThat(new Jobs(16, 160).runAll()).hasSize(6);
  }

  @Test
  @Tag("soak")
  void eachJobEndsSoonerWithMoreCores() {
    Map<String, Long> few = new Jobs(2, 2_400).runAll();
    Map<String, Long> many = new Jobs(64, 2_400).runAll();
    System.out.println("seconds with 2 cores: " + few + "; with 64: " + many);
    assertThat(many)
        .hasSize(6)
        .allSatisfy((job, seconds) -> assertThat(3 * seconds).as(job).isLessThan(few.get(job)));
  }

  /** A node with a slow disk, which a second one joins. */
  private static final class Jobs {
    private static final int VALUE_BYTES = 16 << 10;

    private final SimulatedWorld world = new SimulatedWorld(2);
    private final SimulatedCluster cluster = new SimulatedCluster(world, 1);
    private final SimulatedHost first = cluster.hosts().getFirst();
    private final CqlClient client = new CqlClient(cluster);
    private final Map<String, Long> seconds = new LinkedHashMap<>();
    private final int cores;
    private final int rows;

    Jobs(int cores, int rows) {
      this.cores = cores;
      this.rows = rows;
      cluster.settings().memtableBytes = 32 << 20;
      cluster.settings().transferSizes = new TransferSizes(0, 16 << 20, 100, 64 << 10);
      cluster.settings().backups = SimulatedBackups.config(0);
      equip(first);
      cluster.startAll();
      execute(
          first,
          "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}");
      execute(
          first,
          "CREATE TABLE ks.t (k int PRIMARY KEY, n int, v blob) WITH compaction = {'class': 'SizeTieredCompactionStrategy', 'enabled': false}");
      for (int k = 0; k < rows; k++) {
        String value = HexFormat.of().formatHex(world.random().secretBytes(VALUE_BYTES));
        execute(first, "INSERT INTO ks.t (k, n, v) VALUES (%d, %d, 0x%s)".formatted(k, k, value));
      }
      complete(cluster.node(first).engine()::flushAll);
    }

    private void equip(SimulatedHost host) {
      host.setShardCount(cores);
      host.slowReads(512 << 10);
    }

    Map<String, Long> runAll() {
      RunningNode node = cluster.node(first);
      UUID table = cluster.metadata().keyspace("ks").table("t").id();
      Maintenance maintenance = node.engine().maintenance();
      measure("compaction", () -> complete(answer -> maintenance.compact(table, answer)));
      SimulatedHost second = cluster.addHost();
      equip(second);
      measure(
          "join",
          () -> {
            cluster.start(second);
            await(() -> cluster.serves(second) && !cluster.metadata().isChanging());
          });
      measure(
          "repair",
          () -> {
            StorageTask task =
                node.parts().repair().tables().add(TableRepair.Scope.ofAll(table, false), () -> {});
            await(() -> task.outcome() != null);
            assertThat(task.outcome()).isEqualTo("no differences");
            assertThat(task.doneBytes())
                .isBetween((long) rows * VALUE_BYTES, rows * (VALUE_BYTES + 100L));
          });
      measure(
          "backup",
          () -> {
            new SimulatedBackups(cluster).begin(first, "full");
            await(() -> !cluster.metadata().backups().kept().isEmpty());
          });
      measure(
          "index build",
          () -> {
            execute(first, "CREATE INDEX ON ks.t (n)");
            world.runFor(TimeUnit.MILLISECONDS.toNanos(100));
            assertThat(maintenance.stats().running()).isPositive();
            await(() -> maintenance.stats().running() == 0);
          });
      cluster.hosts().forEach(host -> host.slowReads(Long.MAX_VALUE));
      checkRows("ks.t WHERE n = %d");
      new SimulatedBackups(cluster).bucket.slowReads(1 << 20);
      measure(
          "restore",
          () ->
              SimulatedRestore.run(
                  cluster,
                  "full",
                  new RestoreScope("ks", "t", "ks", "copy"),
                  RestoreRequest.PresentRows.KEEP));
      checkRows("ks.copy WHERE k = %d");
      return seconds;
    }

    private void checkRows(String source) {
      for (SimulatedHost host : cluster.hosts()) {
        for (int k = 0; k < rows; k++) {
          Response found = execute(host, "SELECT k FROM " + source.formatted(k));
          assertThat(CqlClient.values((Response.Rows) found)).containsExactly(List.of(k));
        }
      }
    }

    private void measure(String name, Runnable job) {
      long beganNanos = world.nowNanos();
      job.run();
      seconds.put(name, TimeUnit.NANOSECONDS.toSeconds(world.nowNanos() - beganNanos));
    }

    private Response execute(SimulatedHost host, String cql) {
      List<Response> answers = new ArrayList<>();
      client.send(host, cql, QueryParameters.of(ConsistencyLevel.ONE), answers::add);
      await(() -> !answers.isEmpty());
      assertThat(answers.getFirst()).isNotInstanceOf(Response.Failure.class);
      return answers.getFirst();
    }

    private void complete(Consumer<Callback<Done, IOException>> work) {
      List<Object> ended = new ArrayList<>();
      work.accept(Callback.of(ended::add, ended::add));
      await(() -> !ended.isEmpty());
      assertThat(ended).containsExactly(Done.DONE);
    }

    private void await(BooleanSupplier condition) {
      assertThat(world.runUntil(condition, TimeUnit.MINUTES.toNanos(20))).isTrue();
    }
  }
}
