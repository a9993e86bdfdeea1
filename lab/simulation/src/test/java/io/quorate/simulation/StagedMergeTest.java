package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.TableModel;
import io.quorate.sstable.EngineOptions;
import io.quorate.sstable.compaction.Maintenance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** If this breaks, a power loss between two stages of a merge loses rows, or brings some back. */
class StagedMergeTest {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final int KEYS = 160;

  private final SimulatedWorld world = new SimulatedWorld(3);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 1);
  private final SimulatedHost host = cluster.hosts().getFirst();

  @Test
  void aPowerLossAfterTheFirstStageChangesNoRow() {
    assertThat(wrongRows()).isEmpty();
  }

  static List<PlantedMistake> mistakes() {
    PlantedMistake.Trial trial = PlantedMistake.Trial.of(() -> new StagedMergeTest().wrongRows());
    return List.of(
        new PlantedMistake(
            "stages.PURGES_OVER_AN_INPUT_THAT_STAYS",
            trial.withSymptom("is back"),
            new Edit(
                "sstable.compaction.RewriteJob", "parts.element().stage.replaced()", "inputs")),
        new PlantedMistake(
            "stages.DELETES_AN_INPUT_TOO_EARLY",
            trial.withSymptom("is lost"),
            new Edit(
                "sstable.compaction.MergeStage",
                "input.tokens().last() <= tokens.last()",
                "true")));
  }

  /** One old SSTable has all rows. Eight newer ones delete the odd rows of their tokens. */
  private List<String> wrongRows() {
    cluster.settings().memtableMaxAgeMillis = 1_000_000;
    cluster.startAll();
    run(
        "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
    run(
        "CREATE TABLE k.t (k int PRIMARY KEY) WITH gc_grace_seconds = 0 AND compaction = {'class':"
            + " 'SizeTieredCompactionStrategy', 'enabled': false,"
            + " 'only_purge_repaired_tombstones': false}");
    List<Integer> keys =
        IntStream.range(0, KEYS).boxed().sorted(Comparator.comparing(TableModel::token)).toList();
    keys.forEach(key -> run("INSERT INTO k.t (k) VALUES (" + key + ")"));
    flush();
    for (int first = 0; first < KEYS; first += KEYS / 8) {
      keys.subList(first, first + KEYS / 8).stream()
          .filter(key -> key % 2 == 1)
          .forEach(key -> run("DELETE FROM k.t WHERE k = " + key));
      flush();
    }
    world.runFor(TIMEOUT_NANOS);

    long usableBytes = EngineOptions.DEFAULT.reservedDiskBytes() + 12_000;
    host.disk().pretendSpace("/tables/", 60_000, () -> usableBytes);
    Maintenance maintenance = cluster.node(host).engine().maintenance();
    long writtenBytes = maintenance.stats().writtenBytes();
    long completed = maintenance.stats().completed();
    maintenance.compact(table(), Callback.ended(() -> {}));
    assertThat(
            world.runUntil(() -> maintenance.stats().writtenBytes() > writtenBytes, TIMEOUT_NANOS))
        .isTrue();
    assertThat(maintenance.stats().completed()).as("further stages follow").isEqualTo(completed);
    host.crash();
    cluster.start(host);
    world.runUntil(() -> cluster.serves(host), TIMEOUT_NANOS);

    List<String> found = CqlClient.lines((Response.Rows) run("SELECT k FROM k.t"));
    return keys.stream()
        .filter(key -> found.contains("" + key) == (key % 2 == 1))
        .map(key -> "row " + key + (key % 2 == 1 ? " is back" : " is lost"))
        .toList();
  }

  private UUID table() {
    return cluster.metadata().table("k", "t").id();
  }

  private void flush() {
    List<Boolean> ends = new ArrayList<>();
    cluster.node(host).engine().flush(table(), Callback.ended(() -> ends.add(true)));
    world.runUntil(() -> !ends.isEmpty(), TIMEOUT_NANOS);
  }

  private Response run(String cql) {
    List<Response> responses = new ArrayList<>();
    new CqlClient(cluster)
        .send(host, cql, QueryParameters.of(ConsistencyLevel.ONE), responses::add);
    world.runUntil(() -> !responses.isEmpty(), TIMEOUT_NANOS);
    assertThat(responses.getFirst()).as(cql).isNotInstanceOf(Response.Failure.class);
    return responses.getFirst();
  }
}
