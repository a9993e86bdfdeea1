package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.LOCAL_QUORUM;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.metadata.rules.TransitionAdvice;
import io.quorate.protocol.Response;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, an ALTER KEYSPACE beside dead nodes is refused, is undone, or loses rows. */
class RetiredDatacenterTest {
  private static final String NETWORK = " WITH replication = {'class': 'NetworkTopologyStrategy', ";
  private static final String RETIRE = "ALTER KEYSPACE k" + NETWORK + "'datacenter1': 3}";

  /** Three nodes in the first data centre, and two in the second. */
  private final StoryCluster story =
      new StoryCluster(
          5,
          cluster ->
              cluster.hosts().subList(3, 5).forEach(host -> cluster.setDatacenter(host, "dc2")));

  private final List<SimulatedHost> near = story.cluster.hosts().subList(0, 3);
  private final List<SimulatedHost> far = story.cluster.hosts().subList(3, 5);

  private void create(String factors) {
    story.run("CREATE KEYSPACE k" + NETWORK + factors + "}");
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, v int)");
    story.await(() -> story.cluster.node(story.first).raft().status().voters().size() == 5);
    story.runFor(1);
  }

  private ClusterMetadata metadata() {
    return story.cluster.metadata(story.first);
  }

  private void cut(List<SimulatedHost> some, List<SimulatedHost> others) {
    some.forEach(one -> others.forEach(other -> story.world.links().cut(one.name(), other.name())));
  }

  private void kill(List<SimulatedHost> hosts) {
    hosts.forEach(SimulatedHost::kill);
    story.runFor(15);
  }

  /** The write is on both distant replicas, and on one of those that stay. */
  @Test
  void theReplicasThatStayShareAWriteAtQuorum() {
    create("'datacenter1': 3, 'dc2': 2");
    List<SimulatedHost> lacking = near.subList(0, 2);
    lacking.forEach(SimulatedHost::kill);
    story.run(near.getLast(), QUORUM, "INSERT INTO k.t (k, v) VALUES (1, 1)");
    far.forEach(SimulatedHost::kill);
    lacking.forEach(story::start);
    story.runFor(15);

    Response answer = story.run(RETIRE);
    story.await(() -> !metadata().isChanging());
    kill(List.of(near.getLast()));

    assertThat(answer.toString()).contains("Too many nodes of dc2 are down");
    assertThat(((Response.Rows) story.run("SELECT * FROM k.t WHERE k = 1")).rowCount()).isOne();
  }

  @Test
  @Tag("soak")
  void aDatacenterThatComesBackHandsItsWritesOver() {
    create("'datacenter1': 3, 'dc2': 2");
    cut(near, far);
    story.runFor(15);
    story.run(far.getFirst(), LOCAL_QUORUM, "INSERT INTO k.t (k, v) VALUES (1, 1)");

    story.run(RETIRE);
    story.await(() -> !metadata().isChanging());
    story.world.links().heal();
    story.await(() -> metadata().missed().isEmpty() && !metadata().isChanging());

    assertThat(story.values()).isOne();
  }

  @Test
  @Tag("soak")
  void theOnlyReplicasAreNotGivenUp() {
    create("'dc2': 2");
    kill(far);

    assertThat(story.failure(QUORUM, RETIRE).message()).contains("the new replicas would be empty");
  }

  @Test
  @Tag("soak")
  void noDatacenterIsGivenUpWithoutAStatementOrACommand() {
    create("'datacenter1': 3, 'dc2': 2");
    far.forEach(SimulatedHost::kill); // gossip does not know that yet
    story.run(RETIRE);
    story.runFor(120);
    assertThat(metadata().isMoving("k")).isTrue();

    story.run(RETIRE);
    story.await(() -> !metadata().isChanging());
  }

  @Test
  @Tag("soak")
  void aRemovalDoesNotUndoAChangeThatNeedsTheDeadNode() {
    create("'dc2': 1");
    NodeInfo dead = metadata().node(story.cluster.node(story.last).coordinator().localHostId());
    story.last.kill();
    story.run("ALTER KEYSPACE k" + NETWORK + "'dc2': 2}");

    assertThat(MetadataRules.apply(metadata(), BeginTransition.removal(List.of(dead), true, true)))
        .isInstanceOf(ChangeOutcome.Invalid.class);
    assertThat(
            TransitionAdvice.obstacle(
                metadata(), metadata().alterationOf("k"), dead.hostId()::equals))
        .contains("nodetool cluster cancel");
  }

  /** The pauses make a statement meet each step of the change before it. */
  @Test
  @Tag("ci")
  void statementsInARowSucceed() {
    create("'datacenter1': 3");
    story.run("INSERT INTO k.t (k, v) VALUES (1, 1)");
    for (int pause = 0; pause < 60; pause++) {
      story.run("ALTER KEYSPACE k" + NETWORK + "'datacenter1': " + (1 + pause % 3) + "}");
      story.world.runFor(pause * pause * 200_000L);
    }
    story.await(() -> !metadata().isChanging());

    assertThat(metadata().replicas("k", 0)).hasSize(3);
    assertThat(story.values()).isOne();
  }
}
