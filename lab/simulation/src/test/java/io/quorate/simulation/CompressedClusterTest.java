package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.block.BlockCache;
import io.quorate.sstable.file.SSTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a node writes files that the release before cannot read, or loses rows together
 * with a dictionary.
 */
class CompressedClusterTest {
  private static final int ROWS = 60;

  /** With this seed, even a few rows get a dictionary. */
  private final SimulatedWorld world = new SimulatedWorld(3);

  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final SimulatedHost first = cluster.hosts().getFirst();

  private void await(String what, BooleanSupplier condition) {
    assertThat(world.runUntil(condition, SECONDS.toNanos(300))).as(what).isTrue();
  }

  private Response execute(String cql) {
    List<Response> answer = new ArrayList<>();
    new CqlClient(cluster).send(first, cql, QueryParameters.of(ConsistencyLevel.ALL), answer::add);
    await(cql, () -> !answer.isEmpty());
    return answer.getFirst();
  }

  private UUID table() {
    return cluster.metadata().table("ks", "t").id();
  }

  private void load() {
    cluster.startAll();
    execute(
        "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
    execute("CREATE TABLE ks.t (k int PRIMARY KEY, v text)");
    await("all know the table", cluster::hasOneEpoch);
    for (int row = 0; row < ROWS; row++) {
      execute("INSERT INTO ks.t (k, v) VALUES (%d, 'the value of row %1$d')".formatted(row));
    }
    compact();
  }

  private void compact() {
    cluster.node(first).engine().flush(table(), Callback.ended(() -> {}));
    world.runFor(SECONDS.toNanos(1));
    cluster.node(first).engine().maintenance().compact(table(), Callback.ended(() -> {}));
    world.runFor(SECONDS.toNanos(1));
  }

  private List<SSTable> sstables() throws IOException {
    List<SSTable> all = new ArrayList<>();
    for (Path file : first.disk().files()) {
      if (file.toString().matches(".*/tables/" + table() + "/.*\\.sst")) {
        all.add(SSTable.open(first.disk(), file, 0, 0, new BlockCache(0), (_, _, _) -> 0));
      }
    }
    assertThat(all).isNotEmpty();
    return all;
  }

  private void restart(SimulatedHost host) {
    host.crash();
    host.disk().heal();
    cluster.start(host);
    await("it is back", () -> cluster.serves(host));
    world.runFor(SECONDS.toNanos(10));
  }

  @Test
  void lastingSSTablesGetStrongCompression() throws IOException {
    load();
    compact();
    world.runFor(SECONDS.toNanos(10));

    assertThat(sstables()).allMatch(SSTable::isStrong);
  }

  @Test
  void aChangeOfSettingsThatMissedTheManifestIsAppliedAtTheNextStart() throws IOException {
    load();
    first.disk().fail(Operation.WRITE, "MANIFEST");
    execute(
        "ALTER TABLE ks.t WITH compression ="
            + " {'class': 'LZ4Compressor', 'lz4_compressor_type': 'fast'}");
    world.runFor(SECONDS.toNanos(5));
    restart(first);

    compact();

    assertThat(sstables()).noneMatch(SSTable::isStrong);
  }

  /** A start first restores a snapshot of the metadata, which is older than the change. */
  @Test
  void aStartDoesNotPutOldSettingsBack() throws IOException {
    cluster.settings().metadataSnapshotEntries = 20;
    load();
    for (int change = 0; change < 20; change++) {
      execute("ALTER TABLE ks.t WITH comment = '%d'".formatted(change));
    }
    execute("INSERT INTO ks.t (k, v) VALUES (0, 'fresh')");
    execute(
        "ALTER TABLE ks.t WITH compaction = {'class': 'UnifiedCompactionStrategy', 'enabled': false}");
    cluster.node(first).engine().flush(table(), Callback.ended(() -> {}));
    world.runFor(SECONDS.toNanos(10));
    List<Path> before = sstables().stream().map(SSTable::path).toList();

    restart(first);

    assertThat(sstables()).map(SSTable::path).isEqualTo(before);
  }

  @Test
  void theRowsOfAFileWithoutItsDictionaryComeFromOtherReplicas() throws IOException {
    load();
    List<String> rows = CqlClient.lines((Response.Rows) execute("SELECT * FROM ks.t"));
    for (SSTable sstable : sstables()) {
      first.disk().flipBit(sstable.path(), 80);
      first.disk().flipBit(sstable.path(), 8 * sstable.dictionary().secondPosition() + 80);
    }
    restart(first);

    assertThat(execute("SELECT * FROM ks.t")).isInstanceOf(Response.Failure.class);
    cluster.node(first).engine().maintenance().verify(table(), Callback.ended(() -> {}));
    world.runFor(SECONDS.toNanos(1));
    await(
        "the rows are back",
        () -> cluster.node(first).engine().repairState().damagedTokens().isEmpty());

    assertThat(CqlClient.lines((Response.Rows) execute("SELECT * FROM ks.t")))
        .hasSize(ROWS)
        .isEqualTo(rows);
  }
}
