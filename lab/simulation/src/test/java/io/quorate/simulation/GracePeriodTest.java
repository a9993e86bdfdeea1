package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import org.junit.jupiter.api.Tag;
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
    "'', 1"
  })
  @Tag("ci")
  void aTombstoneStaysForTheNamedTime(String options, int rows) {
    StoryCluster nodes =
        new StoryCluster(3, cluster -> cluster.setRepairInterval(6_000)).withTable(3, options);
    nodes.run("ALTER TABLE k.t WITH comment = 'another option'");
    String insert =
        "INSERT INTO k.t (k, v) VALUES (1, 1) USING TIMESTAMP "
            + nodes.cluster.clock(nodes.first).wallMicros();
    nodes.run(insert);
    nodes.run("DELETE FROM k.t WHERE k = 1");
    nodes.runFor(30);
    nodes.cluster.hosts().forEach(SimulatedHost::kill); // so the commit log keeps no tombstone
    nodes.cluster.hosts().forEach(nodes::start);
    nodes.runFor(3);
    nodes.cluster.hosts().forEach(nodes::compact);

    nodes.run(insert);

    assertThat(nodes.values()).isEqualTo(rows);
  }
}
