package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.LOCAL_QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a data centre stops serving because of the nodes of another one. */
class MinorityTest {
  private static final long HOUR_MICROS = TimeUnit.HOURS.toMicros(1);

  private StoryCluster story;
  private List<SimulatedHost> near;
  private List<SimulatedHost> far;
  private int value;

  private void start(int nearNodes, int farNodes, int snapshotEntries) {
    story =
        new StoryCluster(
            nearNodes + farNodes,
            cluster -> {
              far = List.copyOf(cluster.hosts().subList(0, farNodes));
              near = List.copyOf(cluster.hosts().subList(farNodes, farNodes + nearNodes));
              near.forEach(host -> cluster.setDatacenter(host, "near"));
              cluster.settings().metadataSnapshotEntries = snapshotEntries;
              cluster.settings().repairIntervalMillis = 2_000;
            });
    story.run(
        "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'near': %d, 'datacenter1': %d}"
            .formatted(nearNodes, farNodes));
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, v int)");
    story.runFor(2);
  }

  private void assertServes(List<SimulatedHost> hosts, String table) {
    for (SimulatedHost via : hosts) {
      story.run(
          via,
          LOCAL_QUORUM,
          "UPDATE %s USING TTL 9000 SET v = %d WHERE k = 1".formatted(table, ++value));
      Response read = story.run(via, LOCAL_QUORUM, "SELECT v FROM " + table);
      assertThat(CqlClient.lines((Response.Rows) read)).containsExactly(String.valueOf(value));
    }
  }

  /** A repair round raises the fence, so the others refuse the requests of the late node. */
  @ParameterizedTest
  @CsvSource({"10000, t", "4, later"})
  @Tag("ci")
  void aNodeGetsMissedMetadataWithoutALeader(int snapshotEntries, String table) {
    start(2, 3, snapshotEntries);
    long known = story.cluster.metadata(story.last).epoch();
    story.last.crash();
    story.runFor(2);
    story.run("CREATE TABLE k.later (k int PRIMARY KEY, v int)");
    story.await(() -> story.cluster.metadata(near.getFirst()).fence() > known + 8);
    far.forEach(SimulatedHost::crash);
    story.start(story.last);

    assertServes(near.reversed(), "k." + table);
    assertThat(story.cluster.node(story.last).core().ring().hasLeader()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1, 1, false", "1, 1, true", "2, 2, true", "1, 2, false"})
  @Tag("ci")
  void clocksThatGoBackElsewhereStopNoWrite(int nearNodes, int farNodes, boolean restarts) {
    start(nearNodes, farNodes, 10_000);
    assertServes(near, "k.t");
    for (SimulatedHost host : far) {
      host.jumpClock(-HOUR_MICROS);
      if (restarts) {
        host.kill();
        story.start(host);
      }
    }
    story.runFor(3);

    assertServes(near, "k.t");
    // Two clocks can differ by the delay of a message, which a client needs for this way too.
    story.world.runFor(TimeUnit.MILLISECONDS.toNanos(1));
    assertServes(far, "k.t");
  }
}
