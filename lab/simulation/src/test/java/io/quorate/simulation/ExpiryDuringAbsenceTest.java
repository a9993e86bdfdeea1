package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.table.TableUse;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a time series fills the disks while one node is down, or a value that was
 * overwritten comes back with this node. {@link Scenario#DELETES} tests the same under random
 * faults.
 */
class ExpiryDuringAbsenceTest {
  private static final String WINDOWS =
      "compaction = {'class': 'TimeWindowCompactionStrategy', 'compaction_window_unit': 'MINUTES',"
          + " 'expired_sstable_check_frequency_seconds': 5}";
  private static final int VALUE_BYTES = 4_000;

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final CqlClient client = new CqlClient(cluster);
  private final SimulatedHost first = cluster.hosts().getFirst();
  private final SimulatedHost absent = cluster.hosts().getLast();
  private int rows;

  private void start() {
    cluster.settings().repairIntervalMillis = 6_000;
    cluster.settings().hintWindowMillis = 0;
    cluster.startAll();
    run(
        "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
  }

  private Response ask(SimulatedHost host, ConsistencyLevel level, String cql) {
    List<Response> answers = new ArrayList<>();
    client.send(host, cql, QueryParameters.of(level), answers::add);
    world.runUntil(() -> !answers.isEmpty(), TimeUnit.SECONDS.toNanos(10));
    return answers.getFirst();
  }

  private void run(String cql) {
    assertThat(ask(first, ConsistencyLevel.QUORUM, cql)).isNotInstanceOf(Response.Failure.class);
  }

  private void create(String options) {
    start();
    run("CREATE TABLE k.t (k int, c int, v blob, PRIMARY KEY (k, c)) WITH " + options);
    runFor(30); // the first rounds
  }

  private void runFor(int seconds) {
    world.runFor(TimeUnit.SECONDS.toNanos(seconds));
  }

  /** Writes one row a second, which cannot be compressed. */
  private void write(int seconds, String using) {
    Random random = new Random(rows);
    byte[] value = new byte[VALUE_BYTES];
    for (int i = 0; i < seconds; i++, rows++) {
      random.nextBytes(value);
      run(
          "INSERT INTO k.t (k, c, v) VALUES (%d, %d, 0x%s) %s"
              .formatted(rows % 5, rows, HexFormat.of().formatHex(value), using));
      runFor(1);
    }
  }

  private ClusterMetadata metadata() {
    return cluster.node(first).coordinator().metadata();
  }

  private TableMetadata table() {
    return Objects.requireNonNull(metadata().table("k", "t"));
  }

  private long diskBytes() {
    return cluster.node(first).engine().status().tableUse().stream()
        .filter(use -> use.tableId().equals(table().id()))
        .mapToLong(TableUse::diskBytes)
        .sum();
  }

  @ParameterizedTest
  @CsvSource({"AND default_time_to_live = 20, ''", "'', USING TTL 20"})
  @Tag("soak")
  void aTimeSeriesFreesItsSpaceWhileAReplicaIsDown(String option, String using) {
    create(WINDOWS + " " + option);
    write(20, using);
    absent.kill();

    write(240, using);
    assertThat(diskBytes()).as("a window, the TTL and two rounds").isLessThan(110 * VALUE_BYTES);
    runFor(60);
    System.out.printf("240 expired rows have left %d bytes%n", diskBytes());
    assertThat(diskBytes()).as("tombstones without their values").isBetween(1L, 240L * 100);

    cluster.start(absent);
    runFor(90);
    assertThat(metadata().repairRounds().absences()).isEmpty();
    assertThat(diskBytes()).isZero();
  }

  @Test
  @Tag("ci")
  void onlyValuesFromBeforeTheAbsenceGoCompletely() {
    create(WINDOWS);
    write(10, "USING TTL 60");
    runFor(30);
    absent.kill();
    runFor(60);
    assertThat(diskBytes()).as("they have expired during the absence").isZero();

    write(30, "USING TTL 20");
    runFor(60);
    assertThat(diskBytes()).as("tombstones without their values").isBetween(1L, 2L * VALUE_BYTES);
  }

  @Test
  @Tag("ci")
  void anExpiredValueKeepsCoveringAnOlderOneThatLivesLonger() {
    create(WINDOWS + " AND default_time_to_live = 5");
    run("INSERT INTO k.t (k, c, v) VALUES (1, 1, 0x01) USING TTL 1000");
    runFor(30);
    absent.kill();
    run("INSERT INTO k.t (k, c, v) VALUES (1, 1, 0x02)");
    for (int i = 0; i < 6; i++) {
      runFor(10);
      for (SimulatedHost host : cluster.hosts().subList(0, 2)) {
        cluster.node(host).engine().maintenance().compact(table().id(), Callback.ended(() -> {}));
      }
    }
    cluster.start(absent);
    runFor(60);

    Response.Rows found =
        (Response.Rows) ask(absent, ConsistencyLevel.ONE, "SELECT * FROM k.t WHERE k = 1");
    assertThat(found.rowCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {WINDOWS, "default_time_to_live = 60"})
  @Tag("ci")
  void noWriteNeedsTheMetadataRing(String options) {
    create(options);
    cluster.hosts().subList(0, 2).forEach(SimulatedHost::kill);
    runFor(15);

    for (String using : List.of("TTL 7200", "TTL 0", "TIMESTAMP 1")) {
      assertThat(
              ask(
                  absent,
                  ConsistencyLevel.ONE,
                  "INSERT INTO k.t (k, c) VALUES (1, 1) USING " + using))
          .isNotInstanceOf(Response.Failure.class);
    }
  }
}
