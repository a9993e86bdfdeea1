package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a view asks more nodes than it has to, or nothing tells its user how many. */
class ViewCostTest {
  private static final String VIEW =
      "CREATE MATERIALIZED VIEW k.%s AS SELECT * FROM k.t WHERE k IS NOT NULL AND v IS NOT NULL PRIMARY KEY (%s)";

  @Test
  @Tag("ci")
  void aLargeClusterWarnsOfAViewAndAsksTwoRacksForIt() {
    LostMessages messages = new LostMessages();
    StoryCluster story =
        new StoryCluster(
            12,
            nodes -> {
              nodes
                  .hosts()
                  .forEach(
                      host -> nodes.settings(host).rack = "rack" + nodes.hosts().indexOf(host) % 3);
              nodes.filterMessaging(messages::filter);
            });
    story.run(
        "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}");
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, v int)");

    assertThat(story.run(VIEW.formatted("near", "k, v")).toString()).doesNotContain("token ranges");
    assertThat(story.run(VIEW.formatted("wide", "v, k")).toString()).contains("token ranges");
    story.runFor(2);
    assertThat(AdminRequests.send(story.world, story.first, "GET /v1/checkup", 30))
        .contains("view-reads", "k.wide")
        .doesNotContain("k.near");

    Set<Object> askedByAny = new HashSet<>();
    for (SimulatedHost via : story.cluster.hosts().subList(0, 3)) {
      Set<Object> asked = new HashSet<>();
      messages.lose((_, to, message) -> {
        if (LostMessages.asks(message, Verb.READ_VIEW)) {
          asked.add(to);
        }
        return false;
      });
      story.run(via, ConsistencyLevel.LOCAL_QUORUM, "SELECT * FROM k.wide WHERE v = 1");
      assertThat(asked).hasSize(7);
      askedByAny.addAll(asked);
    }
    assertThat(askedByAny).hasSize(12);
  }
}
