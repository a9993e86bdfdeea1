package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.MetadataChange.RaiseVersion;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.StorageEngine;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a write that only a hint or a batch log has is lost before an upgrade is
 * finalized. The metadata cannot hold the purge horizon for it in that time.
 */
@Tag("soak")
class CopiesDuringUpgradeTest extends OnlyCopiesFixture {
  private void begin(int replicas, Consumer<SimulatedCluster> settings) {
    beginBeforeTheFirstRound(
        5,
        replicas,
        "",
        settings.andThen(cluster ->
            cluster
                .hosts()
                .forEach(host -> cluster.setClusterVersion(host, ClusterVersion.OLDEST))));
    runRounds(2);
  }

  private void beginWithUndeliveredHints() {
    begin(1, _ -> {});
    pauseHints(true);
    insertWhileTheReplicaIsDown(" USING TIMESTAMP 1");
  }

  @Test
  void theRoundsWaitForTheDeliveryOfHints() {
    beginWithUndeliveredHints();
    story.start(story.last);
    story.runFor(900);
    pauseHints(false);

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
    runRounds(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theRoundsWaitForANodeThatIsDownUntilTheHorizonCanWait(boolean isFinalized) {
    beginWithUpgradedNodes(1);
    insertWhileTheReplicaIsDown(" USING TIMESTAMP 1");
    holder.kill();
    story.start(story.last);
    story.runFor(900);
    if (isFinalized) {
      change(new RaiseVersion(ClusterVersion.LATEST));
      runRounds(4);
    }
    story.start(holder);

    assertThat(rowsAfterDelivery()).isEqualTo(ROWS);
    runRounds(2);
  }

  private void beginWithUpgradedNodes(int replicas) {
    begin(replicas, _ -> {});
    for (SimulatedHost host : story.cluster.hosts()) {
      story.cluster.setClusterVersion(host, ClusterVersion.LATEST);
      restart(host);
    }
    runRounds(4);
  }

  private void restart(SimulatedHost host) {
    host.kill();
    story.start(host);
  }

  /** Each other node has closed the round, so none of them could make it wait for the writes. */
  @Test
  void aNodeThatLeavesDeliversItsHintsItself() {
    beginWithUndeliveredHints();
    story.start(story.last);
    loseTheWritesToTheReplica();

    assertThat(rowsAfterTheHolderHasLeft()).isEqualTo(ROWS);
  }

  /** The node is alone in its data centre, so no other node has logged the batch. */
  @Test
  void aNodeThatLeavesCompletesItsBatchItself() {
    begin(
        1,
        cluster -> {
          cluster.setHintWindow(0);
          cluster.setDatacenter(cluster.hosts().get(1), "far");
        });
    String both = insertion(keys.getFirst()) + "; " + insertion(keysOf(story.first).getFirst());
    loseTheWritesToTheReplica();
    story.ask(
        holder, QueryParameters.of(ALL), "BEGIN BATCH USING TIMESTAMP 1 " + both + "; APPLY BATCH");

    assertThat(rowsAfterTheHolderHasLeft()).isEqualTo(2);
  }

  private void loseTheWritesToTheReplica() {
    messages.lose((_, to, message) ->
        to.equals(story.last.name())
            && LostMessages.asks(message, Verb.MUTATION, Verb.BATCH_STORE));
  }

  private int rowsAfterTheHolderHasLeft() {
    story.runFor(60);
    NodeInfo leaving = nodeOf(holder);
    change(BeginTransition.of(Transition.Kind.LEAVE, leaving, false));
    story.runFor(240);
    messages.heal();
    story.await(() -> metadata().isRemoved(leaving.hostId()));
    return rowsAfterDelivery();
  }

  /** The removal needs the registers, and these need a round, which waits for the dead node. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChangeThatWaitsForARoundNamesBothWaysOut(boolean isFinalized) throws IOException {
    beginWithUpgradedNodes(3);
    IntStream.range(0, 40).forEach(key -> story.run(insertion(key) + " IF NOT EXISTS"));
    story.compact(holder);
    NodeInfo dead = nodeOf(story.last);
    story.last.kill();
    RoundsCluster.flipBits(holder, InternalTable.REGISTERS.id());
    StorageEngine engine = story.cluster.node(holder).engine();
    engine.maintenance().verify(InternalTable.REGISTERS.id(), Callback.ended(() -> {}));
    story.runFor(30);
    change(BeginTransition.removal(List.of(dead), false, false));
    story.runFor(120);
    assertThat(story.cluster.serving())
        .flatMap(
            host -> story.cluster.node(host).parts().ownership().transitions().progress().values())
        .anySatisfy(progress ->
            assertThat(progress.trouble()).contains("upgrade finalize", "purge_waits_for_hints"));
    if (isFinalized) {
      change(new RaiseVersion(ClusterVersion.LATEST));
    } else {
      story.cluster.setPurgeWaitsForHints(false);
      story.cluster.serving().forEach(this::restart);
    }
    story.acceptLoss(holder, "k"); // the damaged registers and the dead node are a majority

    story.await(() -> metadata().isRemoved(dead.hostId()));
  }

  static List<PlantedMistake> mistakes() {
    Edit handsOver =
        new Edit("coordinator.replica.WriteCopies", "metadata.isRemoved(leaving)", "true");
    return List.of(
        mistake(
            "AN_UPGRADE_KEEPS_THE_OLD_ROUNDS",
            CopiesDuringUpgradeTest::theRoundsWaitForTheDeliveryOfHints,
            new Edit("node.repair.RoundServices", "node.config().hints().holdsPurge()", "false")),
        mistake(
            "HANDS_OVER_HINTS_DURING_AN_UPGRADE",
            CopiesDuringUpgradeTest::aNodeThatLeavesDeliversItsHintsItself,
            handsOver),
        mistake(
            "HANDS_OVER_BATCHES_DURING_AN_UPGRADE",
            CopiesDuringUpgradeTest::aNodeThatLeavesCompletesItsBatchItself,
            handsOver));
  }

  private static PlantedMistake mistake(
      String name, Consumer<CopiesDuringUpgradeTest> test, Edit edit) {
    return new PlantedMistake(
        "repair." + name, Trial.ofTest(() -> test.accept(new CopiesDuringUpgradeTest())), edit);
  }
}
