package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.AdminFeature;
import io.quorate.environment.Callback;
import io.quorate.environment.FileSystem;
import io.quorate.environment.Invariant;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.protocol.types.RowKey;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.table.CrashLoopGuard;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a bug on one partition ends a node or fails other requests, or the operator does
 * not hear of it. {@code SetAsideTest} has the cases of the storage engine.
 */
class SetAsideWorkTest {
  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final CqlClient client = new CqlClient(cluster);
  private final SimulatedHost first = cluster.hosts().getFirst();
  private final List<Throwable> logged = new ArrayList<>();
  private final UUID table;

  SetAsideWorkTest() {
    cluster.settings().repairIntervalMillis = 6_000;
    cluster.startAll();
    first.onTaskFailure(logged::add);
    run(
        "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
    run("CREATE TABLE k.t (k text PRIMARY KEY, v int)");
    run("INSERT INTO k.t (k, v) VALUES ('bad', 1)");
    table = Objects.requireNonNull(metadata().table("k", "t")).id();
  }

  /** A broken invariant would end a real node. */
  @AfterEach
  void nothingHasEndedTheNode() {
    assertThat(logged).noneMatch(each -> each instanceof Invariant.Broken);
  }

  private ClusterMetadata metadata() {
    return cluster.node(first).coordinator().metadata();
  }

  private Response ask(SimulatedHost host, ConsistencyLevel level, String cql) {
    List<Response> answers = new ArrayList<>();
    client.send(host, cql, QueryParameters.of(level), answers::add);
    world.runUntil(() -> !answers.isEmpty(), TimeUnit.SECONDS.toNanos(10));
    return answers.getFirst();
  }

  private void run(String cql) {
    assertThat(ask(first, ConsistencyLevel.ALL, cql)).isNotInstanceOf(Response.Failure.class);
  }

  private void runFor(int seconds) {
    world.runFor(TimeUnit.SECONDS.toNanos(seconds));
  }

  private String problems() {
    return String.join("; ", AdminFeature.problemsOf(cluster.node(first).parts()));
  }

  /** Returns a write of a row with one cell. */
  private byte[] write(UUID tableId, byte[] key) {
    return new FragmentWriter()
        .begin(tableId, Murmur3.token(key), key)
        .beginRow(RowKey.onlyRow())
        .cell(0, null, 1, new byte[4])
        .endRow()
        .finish();
  }

  private void applyOnFirst(byte[] bytes) {
    Mutation mutation = Mutation.of(bytes);
    StorageEngine engine = cluster.node(first).engine();
    Shard owner = cluster.shard(first, Shards.ownerIndex(mutation.token(), 2));
    owner.execute(
        () -> engine.apply(mutation, Long.MAX_VALUE, SyncStart.AT_ONCE, owner, outcome -> {}));
    runFor(1);
  }

  private void restart() {
    first.kill();
    cluster.start(first);
    world.runUntil(() -> cluster.serves(first), TimeUnit.SECONDS.toNanos(30));
  }

  @Test
  void otherReplicasAnswerForAPartitionThatIsSetAside() {
    byte[] bytes = write(table, "bad".getBytes(StandardCharsets.UTF_8));
    bytes[bytes.length - 14] = (byte) 0xFF; // the flags of the cell
    applyOnFirst(bytes);
    assertThat(problems()).contains("k.t, partition bad: a write cannot be applied");
    cluster.node(first).engine().flush(table, Callback.ended(() -> {}));
    runFor(1);
    restart();

    assertThat(problems()).contains("k.t: reads of the tokens", ".sst.writes");
    run("INSERT INTO k.t (k, v) VALUES ('good', 2)");
    run("SELECT v FROM k.t WHERE k = 'good'");
    String select = "SELECT v FROM k.t WHERE k = 'bad'";
    assertThat(ask(first, ConsistencyLevel.ALL, select)).isInstanceOf(Response.Failure.class);
    for (ConsistencyLevel level : List.of(ConsistencyLevel.ONE, ConsistencyLevel.QUORUM)) {
      assertThat(((Response.Rows) ask(first, level, select)).rowCount()).isOne();
      assertThat(((Response.Rows) ask(first, level, "SELECT v FROM k.t")).rowCount()).isEqualTo(2);
    }
  }

  @Test
  void aBatchThatCannotBeReplayedIsAProblem() {
    applyOnFirst(write(InternalTable.BATCH_LOG.id(), new byte[16])); // an entry without an epoch
    runFor(60);
    assertThat(problems()).contains("a logged batch cannot be replayed");
    assertThat(logged).as("the bug is logged once").hasSize(1);
  }

  @Test
  @Tag("ci")
  void aComparisonWaitsAfterTheProcessHasEndedDuringThree() throws IOException {
    first.kill();
    FileSystem disk = first.boot().files();
    Path attempts = Path.of("/data/storage/attempts");
    disk.createDirectories(attempts);
    disk.replace(attempts.resolve(CrashLoopGuard.ofComparison(table) + ".3"), new byte[0]);
    restart();
    runFor(60);

    assertThat(problems()).contains("k.t: repair rounds are paused");
    run("SELECT v FROM k.t");
    long horizonSeconds = metadata().repairRounds().horizonSeconds();

    cluster.node(first).engine().maintenance().scrub(table, Callback.ended(() -> {}));
    runFor(90);

    assertThat(problems()).isEmpty();
    assertThat(metadata().repairRounds().horizonSeconds()).isGreaterThan(horizonSeconds);
  }
}
