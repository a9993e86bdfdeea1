package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.raft.RaftRole;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, the first transaction on a table fails during an election. */
class FirstTransactionTest {
  @Test
  void itWaitsForALeaderOfTheMetadataRing() {
    StoryCluster story = new StoryCluster(3, _ -> {}).withTable(3, "");
    List<String> names = story.cluster.hosts().stream().map(SimulatedHost::name).toList();
    SimulatedHost follower =
        story.cluster.hosts().stream()
            .filter(host -> story.cluster.node(host).raft().status().role() == RaftRole.FOLLOWER)
            .findFirst()
            .orElseThrow();
    story.world.links().partition(names.subList(0, 1), names.subList(1, 3));
    story.world.links().partition(names.subList(1, 2), names.subList(2, 3));
    story.await(() -> story.cluster.node(follower).raft().status().leader() == null);
    story.world.links().heal();

    String transaction = "BEGIN TRANSACTION DELETE FROM k.t WHERE k IN (1, 2); COMMIT TRANSACTION";
    assertThat(story.ask(follower, QueryParameters.of(ConsistencyLevel.QUORUM), transaction))
        .isNotInstanceOf(Response.Failure.class);
  }
}
