package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a write that is delivered again within the grace period undoes a deletion. */
class GracePeriodTest {
  /** The tables whose row comes back are the negative controls: their tombstones are purged. */
  @ParameterizedTest
  @CsvSource({
    "WITH gc_grace_seconds = 864000, 0",
    "WITH gc_grace_seconds = 600, 0",
    "WITH gc_grace_seconds = 10, 1",
    "WITH gc_grace_seconds = 0, 1",
    "'', 0"
  })
  @Tag("ci")
  void aTombstoneStaysForTheTimeThatDriversSee(String options, int rows) {
    StoryCluster nodes = cluster().withTable(3, options);
    nodes.run("ALTER TABLE k.t WITH comment = 'another option'");
    String insert =
        "INSERT INTO k.t (k, v) VALUES (1, 1) USING TIMESTAMP "
            + nodes.cluster.clock(nodes.first).wallMicros();
    nodes.run(insert);
    nodes.run("DELETE FROM k.t WHERE k = 1");
    nodes.runFor(30);
    nodes.cluster.hosts().forEach(nodes::compact);

    nodes.run(insert);

    assertThat(nodes.values()).isEqualTo(rows);
  }

  private static StoryCluster cluster() {
    return new StoryCluster(
        3,
        cluster -> {
          cluster.settings().repairIntervalMillis = 6_000;
          cluster.settings().hasDefaultGrace = true;
        });
  }

  @Test
  @Tag("ci")
  void newReplicasGetTheTombstonesOfTheGracePeriod() {
    StoryCluster nodes = cluster().withTable(1, "");
    String insert = insertAtThisTime(nodes, 1);
    nodes.run("DELETE FROM k.t WHERE k = 1");
    nodes.runFor(30);
    nodes.run("ALTER KEYSPACE k" + StoryCluster.replication(3));
    nodes.await(() -> !nodes.cluster.metadata().isChanging());
    nodes.runFor(30);

    nodes.run(nodes.first, ConsistencyLevel.ALL, insert);

    for (SimulatedHost host : nodes.cluster.hosts()) {
      Response rows = nodes.run(host, ConsistencyLevel.ONE, "SELECT * FROM k.t WHERE k = 1");
      assertThat(((Response.Rows) rows).rowCount()).as(host.name()).isZero();
    }
  }

  /** Each old write comes back if its tombstone was purged. That of row 2 is in a memtable. */
  @Test
  @Tag("ci")
  void aBackdatedWriteKeepsOnlyTheTombstoneOfItsPartition() {
    String onlyOnRequest = "compaction = {'class': 'UnifiedCompactionStrategy', 'enabled': false}";
    StoryCluster nodes = cluster().withTable(3, "WITH gc_grace_seconds = 0 AND " + onlyOnRequest);
    String first = insertAtThisTime(nodes, 1);
    String second = insertAtThisTime(nodes, 2);
    nodes.run("DELETE FROM k.t WHERE k IN (1, 2)");
    nodes.runFor(30);
    nodes.run(nodes.first, ConsistencyLevel.ALL, second);
    assertThat(nodes.values()).as("the tombstones are not purged yet").isZero();
    UUID table = nodes.cluster.metadata().table("k", "t").id();
    for (SimulatedHost host : nodes.cluster.hosts()) {
      AtomicBoolean isDone = new AtomicBoolean();
      Callback<Done, IOException> ended = Callback.of(_ -> isDone.set(true), e -> fail(e));
      nodes.cluster.node(host).engine().maintenance().compact(table, ended); // without a flush
      nodes.await(isDone::get);
    }

    nodes.run(first);

    assertThat(CqlClient.lines((Response.Rows) nodes.run("SELECT k FROM k.t")))
        .containsExactly("1");
  }

  private static String insertAtThisTime(StoryCluster nodes, int key) {
    long micros = nodes.cluster.clock(nodes.first).wallMicros() - 1_000_000;
    return "INSERT INTO k.t (k, v) VALUES (" + key + ", 1) USING TIMESTAMP " + micros;
  }
}
