package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.transfer.TransferSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a change of ownership waits for one sync after the other: one for each range of
 * each small table.
 */
class SmallTablesTest {
  private static final int TABLES = 8;
  private static final int ROWS = 200;
  private static final long SYNC_MILLIS = 50;

  /** With two ranges at a time, each change takes more than 160. */
  private static final long MAX_SYNCS = 90;

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final SimulatedHost first = cluster.hosts().getFirst();

  private void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, MINUTES.toNanos(5))).isTrue();
  }

  private Response execute(SimulatedHost via, String cql, ConsistencyLevel level) {
    List<Response> answers = new ArrayList<>();
    new CqlClient(cluster).send(via, cql, QueryParameters.of(level), answers::add);
    await(() -> !answers.isEmpty() && cluster.hasOneEpoch());
    assertThat(answers.getFirst()).isNotInstanceOf(Response.Failure.class);
    return answers.getFirst();
  }

  private void replicate(String verb, int replicas) {
    execute(
        first,
        "%s KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': %d}"
            .formatted(verb, replicas),
        ConsistencyLevel.ALL);
  }

  private void createTables(int replicas) {
    cluster.settings().tokensPerNode = 32;
    cluster.settings().transferSizes = TransferSizes.DEFAULT;
    cluster.startAll();
    replicate("CREATE", replicas);
    for (int table = 0; table < TABLES; table++) {
      String name = "ks.t" + table;
      execute(first, "CREATE TABLE " + name + " (k int PRIMARY KEY)", ConsistencyLevel.ALL);
      execute(
          first,
          IntStream.range(0, ROWS)
              .mapToObj(key -> "INSERT INTO " + name + " (k) VALUES (" + key + ");")
              .collect(Collectors.joining(" ", "BEGIN UNLOGGED BATCH ", " APPLY BATCH")),
          ConsistencyLevel.ALL);
    }
  }

  /** Returns the duration of the change that begins now, in syncs. */
  private long syncsOfChange() {
    await(() -> !cluster.metadata().transitions().isEmpty());
    long beganNanos = world.nowNanos();
    await(() -> cluster.metadata().transitions().isEmpty() && cluster.hasOneEpoch());
    return NANOSECONDS.toMillis(world.nowNanos() - beganNanos) / SYNC_MILLIS;
  }

  private void assertAllRowsThrough(SimulatedHost host) {
    await(() -> cluster.serves(host));
    for (int table = 0; table < TABLES; table++) {
      Response all = execute(host, "SELECT k FROM ks.t" + table, ConsistencyLevel.ONE);
      assertThat(((Response.Rows) all).rowCount()).isEqualTo(ROWS);
    }
  }

  @Test
  @Tag("ci")
  void theRangesOfAJoinShareTheirSyncs() {
    createTables(2);
    SimulatedHost added = cluster.addHost();
    cluster.start(added);
    added.slowSyncs(MILLISECONDS.toNanos(SYNC_MILLIS));

    assertThat(syncsOfChange()).isLessThan(MAX_SYNCS);
    assertAllRowsThrough(added);
  }

  @Test
  @Tag("ci")
  void theRangesOfFurtherReplicasShareTheirSyncs() {
    createTables(2);
    cluster.hosts().getLast().slowSyncs(MILLISECONDS.toNanos(SYNC_MILLIS));
    replicate("ALTER", 3);

    assertThat(syncsOfChange()).isLessThan(MAX_SYNCS);
    assertAllRowsThrough(cluster.hosts().getLast());
  }
}
