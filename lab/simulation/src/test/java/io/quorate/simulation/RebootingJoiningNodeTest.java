package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ring.Transition;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.StalledFetches;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** If this breaks, the reboot of one new node makes all other new nodes fetch their rows again. */
class RebootingJoiningNodeTest {
  private static final int ROWS = 40;

  private StalledFetches fetches;

  enum Return {
    IN_TIME,
    WHEN_LEFT_OUT,
    AFTER_THE_JOIN,
    NEVER
  }

  @ParameterizedTest
  @EnumSource
  @Tag("ci")
  void theJoinOfTheOtherNodeGoesOn(Return back) {
    StoryCluster story =
        new StoryCluster(
                3,
                nodes -> {
                  nodes.settings().ownershipPolicy = new OwnershipPolicy(1_000, 0);
                  fetches = new StalledFetches(nodes.world());
                  nodes.filterMessaging((_, real) -> fetches.filter(real));
                })
            .withTable(3, "");
    SimulatedCluster cluster = story.cluster;
    insert(story, 0, ROWS / 2);
    fetches.stall(TimeUnit.HOURS.toNanos(1));
    SimulatedHost steady = cluster.addHost();
    SimulatedHost rebooting = cluster.addHost();
    cluster.start(steady);
    cluster.start(rebooting);
    story.runFor(20);
    Transition join = cluster.metadata().transitions().getFirst();
    assertThat(join.nodes()).hasSize(2);
    UUID hostId = cluster.process(rebooting).core().hostId();

    rebooting.crash();
    story.runFor(back == Return.IN_TIME ? 18 : 35);
    insert(story, ROWS / 2, ROWS);

    assertThat(cluster.metadata().transitions())
        .extracting(Transition::number)
        .containsExactly(join.number());
    assertThat(cluster.metadata().transition(join.number()).takesPart(hostId))
        .isEqualTo(back == Return.IN_TIME);
    if (back == Return.IN_TIME || back == Return.WHEN_LEFT_OUT) {
      cluster.start(rebooting);
      story.runFor(3);
    }
    fetches.stall(0);
    story.await(() -> cluster.serves(steady));
    if (back == Return.NEVER) {
      assertThat(AdminRequests.send(story.world, steady, "POST /v1/removenode?node=" + hostId, 10))
          .doesNotContain("error");
    } else if (back == Return.AFTER_THE_JOIN) {
      cluster.start(rebooting);
    }
    story.await(() -> cluster.metadata().missed().isEmpty() && !cluster.metadata().isChanging());
    story.runFor(5);
    assertThat(cluster.serving()).hasSize(back == Return.NEVER ? 4 : 5);
    for (SimulatedHost host : cluster.serving()) {
      for (int key = 0; key < ROWS; key++) {
        ConsistencyLevel level = key < ROWS / 2 ? ConsistencyLevel.ONE : ConsistencyLevel.QUORUM;
        Response rows = story.run(host, level, "SELECT v FROM k.t WHERE k = " + key);
        assertThat(((Response.Rows) rows).rowCount()).isOne();
      }
    }
  }

  private static void insert(StoryCluster story, int from, int to) {
    for (int key = from; key < to; key++) {
      story.run("INSERT INTO k.t (k, v) VALUES (" + key + ", 1)");
    }
  }
}
