package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.MetadataRules;
import io.quorate.node.ownership.NextChange;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.SimulatedRestore;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, rows lose their last replica, or clients believe in copies that do not exist. */
class ReplicationFactorTest {
  private static final String INSERT = "INSERT INTO k.t (k, v) VALUES (1, 1)";

  @Test
  void aKeyspaceWithTablesKeepsAReplica() {
    StoryCluster nodes = new StoryCluster(2, _ -> {}).withTable(1, "");
    nodes.run(INSERT);
    String alter = "ALTER KEYSPACE k" + StoryCluster.replication(0);

    assertThat(nodes.failure(ConsistencyLevel.ONE, alter).message())
        .contains("would have no replica");
    assertThat(nodes.values()).isOne();
    nodes.run("DROP TABLE k.t");
    assertThat(nodes.failure(ConsistencyLevel.ONE, alter).message()).contains("auto snapshots");
    SimulatedRestore.clear(nodes.cluster, _ -> true);
    nodes.run(alter);
  }

  /** Makes a change without the checks of CQL, and waits for its end. */
  private static void change(StoryCluster nodes, MetadataChange change) {
    List<Object> outcomes = new ArrayList<>();
    nodes.cluster.propose(
        nodes.first,
        change,
        TimeUnit.SECONDS.toNanos(10),
        Callback.of(outcomes::add, outcomes::add));
    nodes.await(() -> !outcomes.isEmpty() && !nodes.cluster.metadata(nodes.first).isChanging());
    assertThat(outcomes).hasOnlyElementsOfType(ChangeOutcome.Applied.class);
  }

  @Test
  void theLastOwnerOfAKeyspaceCannotBeForcedToLeave() {
    StoryCluster nodes =
        new StoryCluster(2, cluster -> cluster.setDatacenter(cluster.hosts().getLast(), "west"));
    nodes.run(
        "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', 'west': 1}");
    nodes.run("CREATE TABLE k.t (k int PRIMARY KEY)");
    ClusterMetadata metadata = nodes.cluster.metadata(nodes.first);
    MetadataChange leave =
        new MetadataChange.BeginTransition(
            Transition.Kind.LEAVE, metadata.replicas("k", 0), new TreeSet<>(), true, false);

    assertThat(MetadataRules.apply(metadata, leave))
        .isInstanceOfSatisfying(
            ChangeOutcome.Invalid.class,
            refusal -> assertThat(refusal.message()).contains("no node would be left"));
  }

  @Test
  void simultaneousChangesOfDifferentOptionsBothHold() {
    StoryCluster nodes = new StoryCluster(3, _ -> {}).withTable(1, "");
    List<Response> answers = new ArrayList<>();
    for (String options : List.of(StoryCluster.replication(3), " WITH durable_writes = false")) {
      nodes.client.send(
          nodes.last,
          "ALTER KEYSPACE k" + options,
          QueryParameters.of(ConsistencyLevel.ONE),
          answers::add);
    }
    nodes.await(() -> answers.size() == 2);

    assertThat(answers).hasOnlyElementsOfType(Response.SchemaChanged.class);
    assertThat(nodes.cluster.metadata(nodes.last).keyspace("k"))
        .returns(3, keyspace -> keyspace.replication().totalFactor())
        .returns(false, keyspace -> keyspace.durableWrites());
  }

  @ParameterizedTest
  @CsvSource({"1, 3, QUORUM, 2", "1, 3, LOCAL_QUORUM, 2", "1, 3, EACH_QUORUM, 2", "3, 7, ALL, 7"})
  void aLevelCountsByTheFactor(int size, int factor, ConsistencyLevel level, int required) {
    StoryCluster nodes = new StoryCluster(size, _ -> {}).withTable(factor, "");

    for (String cql : List.of(INSERT, "SELECT v FROM k.t WHERE k = 1", "SELECT v FROM k.t")) {
      Response.Failure failure = nodes.failure(level, cql);
      assertThat(failure.details()).isEqualTo(new ErrorDetails.Unavailable(level, required, size));
      assertThat(failure.message()).contains("ALTER KEYSPACE k");
      nodes.run(nodes.first, ConsistencyLevel.ONE, cql);
    }
    assertThat(nodes.failure(ConsistencyLevel.ONE, INSERT + " IF NOT EXISTS").message())
        .contains("SERIAL", "ALTER KEYSPACE k");

    nodes.run("ALTER KEYSPACE k" + StoryCluster.replication(size));
    nodes.run(nodes.first, level, INSERT + " IF NOT EXISTS");
  }

  @Test
  void aQuorumOfFiveNeedsAllOfThreeNodes() {
    StoryCluster nodes = new StoryCluster(3, _ -> {}).withTable(5, "");
    nodes.run(INSERT + " IF NOT EXISTS");
    nodes.last.kill();

    nodes.failure(ConsistencyLevel.QUORUM, INSERT);
  }

  @Test
  @Tag("soak")
  void aReplacementGivesUpTheOnlyReplicaOnlyWithConsent() {
    StoryCluster nodes =
        new StoryCluster(3, cluster -> cluster.settings().replaceAcceptsDataLoss = false)
            .withTable(1, "");
    nodes.last.kill();
    SimulatedHost replacement = nodes.cluster.addReplacement(nodes.last);
    nodes.cluster.start(replacement);
    nodes.runFor(40);

    ClusterMetadata metadata = nodes.cluster.metadata(nodes.first);
    assertThat(metadata.removed()).isEmpty();
    JoiningNode waiting = metadata.joiningNodes().firstEntry().getValue();
    assertThat(NextChange.whyWaiting(metadata, waiting, id -> id.equals(waiting.replaced())))
        .contains("keyspace k", "replace_accepts_data_loss");

    replacement.kill();
    nodes.cluster.settings().replaceAcceptsDataLoss = true;
    nodes.start(replacement);
  }
}
