package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.ClusterAnswers.Combined;
import io.quorate.admin.api.HistoryAnswers.Event;
import io.quorate.admin.api.HistoryAnswers.MetricSeries;
import io.quorate.admin.api.Json;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.raft.RaftRole;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, the history of a cluster lacks nodes, lists an event twice, or waits for a node
 * that hangs.
 */
class ClusterHistoryTest {
  private final SimulatedWorld world = new SimulatedWorld(2);

  private SimulatedCluster start(int nodes) {
    SimulatedCluster cluster = new SimulatedCluster(world, nodes);
    cluster.settings().tokensPerNode = 1;
    cluster.settings().areVotersTheSeeds = true;
    cluster.startAll();
    return cluster;
  }

  @Test
  @Tag("soak")
  void moreNodesThanAreAskedAtOnceAreCombined() throws IOException {
    List<SimulatedHost> hosts = start(70).hosts();
    world.runFor(SECONDS.toNanos(25));
    hosts.get(9).pause(SECONDS.toNanos(4));

    Combined history = get(hosts.getFirst(), "history?period=10m");
    assertThat(history.missing())
        .extracting(each -> each.node().host())
        .containsExactly(hosts.get(9).name());
    assertThat(Json.convert(history.result(), MetricSeries.class).nodes()).endsWith(69);
    assertThat(events(hosts.getFirst(), "text=starts")).hasSize(69);
  }

  @Test
  @Tag("ci")
  void aWrongClockAndARestartRepeatNoEventAndMoveNoSample() throws IOException {
    SimulatedCluster cluster = start(3);
    world.runFor(SECONDS.toNanos(20));
    SimulatedHost leader =
        cluster.hosts().stream()
            .filter(host -> cluster.node(host).raft().status().role() == RaftRole.LEADER)
            .findFirst()
            .orElseThrow();
    leader.crash();
    world.runFor(SECONDS.toNanos(60));
    leader.jumpClock(-HOURS.toMicros(5));
    cluster.start(leader);
    world.runFor(SECONDS.toNanos(40));

    assertThat(events(leader, "kind=election"))
        .extracting(Event::text)
        .hasSize(2)
        .doesNotHaveDuplicates();
    assertThat(events(leader, "text=down"))
        .singleElement()
        .satisfies(down -> assertThat(down.seenBy()).hasSize(2));
    assertThat(Json.convert(get(leader, "history?period=10m").result(), MetricSeries.class).nodes())
        .containsSequence(2, 2, 2, 2)
        .endsWith(3, 3);
  }

  private List<Event> events(SimulatedHost host, String query) throws IOException {
    return List.of(Json.convert(get(host, "events?" + query).result(), Event[].class));
  }

  private Combined get(SimulatedHost host, String path) throws IOException {
    return Json.read(AdminRequests.send(world, host, "GET /v1/cluster/" + path, 2), Combined.class);
  }
}
