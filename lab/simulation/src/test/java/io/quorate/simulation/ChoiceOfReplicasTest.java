package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.MessageTap;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a request relies on a bad replica although it has a better one. */
class ChoiceOfReplicasTest {
  /** The first node coordinates. Seed 7001367 of AVAILABILITY has found this. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  @Tag("ci")
  void aSlowReplicaLeadsRatherThanOneThatIsCutOff(int slowNode) {
    StoryCluster story = new StoryCluster(4, _ -> {}).withTable(2, "");
    SimulatedHost slow = story.cluster.hosts().get(slowNode);
    story.run("CREATE TABLE k.counts (k int PRIMARY KEY, n counter)");
    slow.slowSyncs(TimeUnit.MILLISECONDS.toNanos(120));
    for (int k = 0; k < 20; k++) {
      story.run("UPDATE k.t SET v = 1 WHERE k = " + k); // the nodes measure their syncs
    }
    story.world.links().cutOneWay(story.last.name(), story.first.name());
    story.runFor(7);

    Set<UUID> both = Set.of(id(story, slow), id(story, story.last));
    List<Integer> keys =
        IntStream.range(0, 100)
            .filter(k ->
                story
                    .cluster
                    .metadata()
                    .placement()
                    .holders("k", KeyedTables.token(k))
                    .equals(both))
            .boxed()
            .toList();
    assertThat(keys).isNotEmpty();
    for (int k : keys) {
      story.run(story.first, ConsistencyLevel.ONE, "UPDATE k.counts SET n = n + 1 WHERE k = " + k);
    }
  }

  /** No third node of the data centre shows that the neighbour is slow (seed 8000083). */
  @Test
  @Tag("ci")
  void aReadDoesNotWaitForANeighbourThatIsSlowerThanAnotherDatacenter() {
    StoryCluster story =
        new StoryCluster(
                4,
                nodes -> nodes.hosts().subList(2, 4).forEach(it -> nodes.setDatacenter(it, "far")))
            .withTable(4, "");
    long delayNanos = TimeUnit.MILLISECONDS.toNanos(150);
    story.world.links().delay(story.cluster.hosts().get(1).name(), delayNanos);
    story.runFor(5);
    for (int k = 0; k < 200; k++) {
      long beganNanos = story.world.nowNanos();
      story.run("SELECT v FROM k.t WHERE k = " + k);
      assertThat(story.world.nowNanos() - beganNanos).as("read %d", k).isLessThan(delayNanos);
      story.world.runFor(delayNanos / 5);
    }
  }

  /** The late answers after a pause are no measure for the other replicas. */
  @ParameterizedTest
  @EnumSource(names = {"QUORUM", "ALL"})
  @Tag("ci")
  void aPauseDoesNotProlongTheWaitForTheNextSilentReplica(ConsistencyLevel level) {
    StoryCluster story = new StoryCluster(3, _ -> {}).withTable(3, "");
    SimulatedHost second = story.cluster.hosts().get(1);
    long pauseNanos = TimeUnit.MILLISECONDS.toNanos(700);
    second.pause(pauseNanos);
    for (int k = 0; k < 300; k++) {
      String select = "SELECT v FROM k.t WHERE k = " + k;
      story.client.send(story.first, select, QueryParameters.of(level), _ -> {});
    }
    story.runFor(1);

    story.last.pause(pauseNanos);
    long beganNanos = story.world.nowNanos();
    for (int k = 0; k < 10; k++) {
      story.run("SELECT v FROM k.t WHERE k = " + k);
    }
    assertThat(story.world.nowNanos() - beganNanos).isLessThan(pauseNanos / 3);
  }

  /** Each lost request doubles the timeout of the neighbour (seed 104240). */
  @Test
  @Tag("ci")
  void aProposerWaitsOnlyBrieflyForASilentNeighbour() {
    StoryCluster story = withOneNeighbour(3);
    SimulatedHost second = story.cluster.hosts().get(1);
    UUID proposer =
        story.cluster.metadata().replicas("k", KeyedTables.token(0)).stream()
            .filter(node -> node.datacenter().equals("datacenter1"))
            .findFirst()
            .orElseThrow()
            .hostId();
    SimulatedHost via = proposer.equals(id(story, second)) ? second : story.first;
    story.world.links().cutOneWay(second.name(), story.first.name());
    for (int v = 0; v < 15; v++) {
      assertThat(millisOf(story, via, "UPDATE k.t SET v = " + v + " WHERE k = 0 IF v != -1"))
          .as("update %d", v)
          .isLessThan(150);
    }
  }

  /** The sick neighbour answers each range before the silent replica is overdue (seed 104305). */
  @Test
  @Tag("ci")
  void aSickReplicaDoesNotHideASilentOneFromAScan() {
    StoryCluster story = withOneNeighbour(4);
    story
        .world
        .links()
        .delay(story.cluster.hosts().get(1).name(), TimeUnit.MILLISECONDS.toNanos(90));
    story.runFor(5);
    story.world.links().cutOneWay(story.last.name(), story.first.name());
    assertThat(millisOf(story, story.first, "SELECT v FROM k.t")).isLessThan(400);
  }

  /** Its answers to the other scans show that it is not silent (seed 1799171911000009). */
  @Test
  @Tag("ci")
  void aScanWaitsOnlyOnceForAReplicaThatAnswersReadsAndLosesRepairs() {
    StoryCluster story =
        new StoryCluster(
                5,
                nodes -> {
                  nodes.hosts().getFirst().setShardCount(1);
                  String last = nodes.hosts().getLast().name();
                  nodes.filterMessaging((_, real) ->
                      new MessageTap(
                          real,
                          (to, message) ->
                              to.host().equals(last) && MessageTap.isMutation(message)));
                })
            .withTable(3, "");
    story.run("CREATE TABLE k.other (k int PRIMARY KEY)");
    story.insert(story.first, ConsistencyLevel.QUORUM, 0, 300);
    for (int millis = 0; millis < 5_000; millis += 20) {
      QueryParameters quorum = QueryParameters.of(ConsistencyLevel.QUORUM);
      story.world.after(
          TimeUnit.MILLISECONDS.toNanos(millis),
          () -> story.client.send(story.first, "SELECT k FROM k.other", quorum, _ -> {}));
    }
    assertThat(millisOf(story, story.first, "SELECT v FROM k.t")).isBetween(200L, 400L);
  }

  /** The second node is the relay for some rows. The last one is alone in a third data centre. */
  @Test
  void aSlowDatacenterDoesNotProlongTheWaitForTheRelayOfAnother() {
    StoryCluster story =
        new StoryCluster(
                5,
                nodes -> {
                  nodes.hosts().subList(1, 4).forEach(it -> nodes.setDatacenter(it, "far"));
                  nodes.setDatacenter(nodes.hosts().getLast(), "slow");
                })
            .withTable(5, "");
    story.world.links().delay(story.last.name(), TimeUnit.MILLISECONDS.toNanos(200));
    story.runFor(5);
    story.cluster.hosts().get(1).crash();
    for (int k = 0; k < 10; k++) {
      assertThat(millisOf(story, story.first, "UPDATE k.t SET v = 1 WHERE k = " + k))
          .as("write %d", k)
          .isLessThan(150);
    }
  }

  /** Returns five replicas, of which three are in another data centre than the first node. */
  private static StoryCluster withOneNeighbour(int farNodes) {
    StoryCluster story =
        new StoryCluster(
            2 + farNodes,
            nodes -> nodes.hosts().stream().skip(2).forEach(it -> nodes.setDatacenter(it, "far")));
    story.run(
        "CREATE KEYSPACE k WITH replication ="
            + " {'class': 'NetworkTopologyStrategy', 'datacenter1': 2, 'far': 3}");
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, v int)");
    story.runFor(1);
    return story;
  }

  private static long millisOf(StoryCluster story, SimulatedHost via, String cql) {
    long beganNanos = story.world.nowNanos();
    story.run(via, ConsistencyLevel.QUORUM, cql);
    return TimeUnit.NANOSECONDS.toMillis(story.world.nowNanos() - beganNanos);
  }

  private static UUID id(StoryCluster story, SimulatedHost host) {
    return story.cluster.node(host).coordinator().localHostId();
  }
}
