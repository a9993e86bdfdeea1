package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.schema.RowCopies;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.simulation.cluster.Accounts;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node gets many small rows under a long key. If this breaks, they are one small mutation that
 * fills its heap.
 */
@Tag("soak")
class LongKeysTest {
  private static final int ROWS = 3_000;
  private static final String KEY = "k = '" + "x".repeat(40_000) + "'";
  private static final String COUNT = "SELECT count(*) FROM ks.t WHERE " + KEY;
  private static final String REPLICATION =
      " KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': %d}";

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final Accounts client = new Accounts(cluster, "none", 0);
  private final SimulatedHost first = cluster.hosts().getFirst();
  private final LostMessages lost = new LostMessages();
  private long mostBytes;

  @BeforeEach
  void start() {
    cluster.settings().hintWindowMillis = 0;
    cluster.filterMessaging(lost::filter);
    cluster.startAll();
  }

  private List<String> execute(String cql) {
    return client.execute(first, cql);
  }

  private void createTable(int factor) {
    execute("CREATE" + REPLICATION.formatted(factor));
    execute("CREATE TABLE ks.t (k text, c int, v int, PRIMARY KEY (k, c))");
    world.runFor(SECONDS.toNanos(1));
  }

  private void writeRows() {
    for (int row = 0; row < ROWS; row += 20) {
      String rows = IntStream.range(row, row + 20).mapToObj(String::valueOf).collect(joining(","));
      execute("UPDATE ks.t SET v = 1 WHERE " + KEY + " AND c IN (" + rows + ")");
      world.runFor(MILLISECONDS.toNanos(50));
    }
  }

  /** Looks at the memtables of all nodes every tenth of a millisecond. */
  private void watchMemtables(int millis) {
    for (int step = 0; step < 10 * millis; step++) {
      for (SimulatedHost host : cluster.hosts()) {
        cluster
            .node(host)
            .engine()
            .status()
            .memtableBytes(
                all -> all.values().forEach(its -> mostBytes = Math.max(mostBytes, its)));
      }
      world.runFor(100_000);
    }
  }

  private void assertMemtablesWereBounded() {
    assertThat(mostBytes).isBetween(RowCopies.MAX_BYTES / 8, RowCopies.MAX_BYTES * 5 / 4);
  }

  @Test
  void aReadRepairIsSplit() {
    createTable(3);
    SimulatedHost last = cluster.hosts().getLast();
    world.runFor(SECONDS.toNanos(30)); // until the first repair round is over
    lost.lose((from, to, message) -> to.equals(last.name()) && LostMessages.mayUpdate(message));
    writeRows();
    world.runFor(SECONDS.toNanos(20));
    lost.lose((from, to, message) -> LostMessages.asks(message, Verb.HINT));

    new CqlClient(cluster)
        .send(
            first,
            "SELECT v FROM ks.t WHERE " + KEY,
            QueryParameters.of(ConsistencyLevel.ALL),
            any -> {});
    watchMemtables(200);

    assertMemtablesWereBounded();
  }

  @Test
  void aFetchAsksForSmallerPages() {
    createTable(1);
    writeRows();

    execute("ALTER" + REPLICATION.formatted(2));
    watchMemtables(1_000);
    world.runFor(SECONDS.toNanos(30));

    assertMemtablesWereBounded();
    assertThat(cluster.node(first).coordinator().metadata().isChanging()).isFalse();
    assertThat(execute(COUNT)).containsExactly(String.valueOf(ROWS));
  }
}
