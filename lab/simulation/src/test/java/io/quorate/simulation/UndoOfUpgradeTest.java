package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.data.HintedHandoff;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.simulation.model.History;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, the undo of a statement from before {@code finalize} says "restored" without an
 * acknowledged write, or with a part of a batch.
 */
class UndoOfUpgradeTest {
  private static final int ROWS = 12;

  private final LostMessages messages = new LostMessages();
  private StoryCluster story;

  /** The only place that has some rows at the statement. */
  enum Place {
    HINT,
    BATCH_LOG,
    REGISTER
  }

  private void start(int replicas) {
    story =
        new StoryCluster(
                3,
                cluster -> {
                  cluster.settings().hintWindowMillis = 3_600_000;
                  cluster.filterMessaging(messages::filter);
                  cluster
                      .hosts()
                      .forEach(
                          it -> cluster.settings(it).clusterVersion = ClusterVersion.LAST_RELEASE);
                })
            .withTable(replicas, "");
    story.insert(story.first, ConsistencyLevel.ALL, -ROWS, 0);
  }

  private HintedHandoff hints() {
    return story.cluster.node(story.first).parts().data().hints();
  }

  private void writeOnlyTo(Place place) {
    start(place == Place.REGISTER ? 3 : 1);
    hints().setPaused(true, () -> {});
    switch (place) {
      case HINT -> {
        story.last.kill();
        story.runFor(20);
        story.insert(story.first, ConsistencyLevel.ANY, 0, ROWS);
        story.start(story.last);
        story.runFor(5);
      }
      case BATCH_LOG -> {
        String last = story.last.name();
        messages.lose(
            (_, to, message) -> to.equals(last) && LostMessages.asks(message, Verb.MUTATION));
        story.failure(
            ConsistencyLevel.ONE,
            IntStream.range(0, ROWS)
                .mapToObj("INSERT INTO k.t (k, v) VALUES (%d, 1);"::formatted)
                .collect(Collectors.joining(" ", "BEGIN BATCH ", " APPLY BATCH")));
      }
      case REGISTER -> {
        messages.lose((_, _, message) -> LostMessages.isCommit(message));
        story.run("INSERT INTO k.t (k, v) VALUES (0, 1) IF NOT EXISTS");
        messages.lose((_, _, message) -> LostMessages.asks(message, Verb.PAXOS));
        story.cluster.hosts().forEach(SimulatedHost::crash);
        story.cluster.hosts().forEach(story.cluster::start);
        story.runFor(10);
      }
    }
  }

  private void upgrade() {
    for (SimulatedHost host : story.cluster.hosts()) {
      story.cluster.settings(host).clusterVersion = ClusterVersion.LATEST;
      host.crash();
      story.start(host);
    }
    story.runFor(5);
    new Registers(story.cluster, new History())
        .change(new MetadataChange.RaiseVersion(ClusterVersion.LATEST));
  }

  private void undo(boolean isPartial) {
    List<List<SnapshotManifest>> lists = new ArrayList<>();
    story.cluster.node(story.first).engine().autoSnapshots().list(lists::add);
    story.await(() -> !lists.isEmpty());
    String name = lists.getFirst().getFirst().name();
    SimulatedRestore.run(story.cluster, SimulatedRestore.ofUndo(name, isPartial));
    story.await(story.cluster::hasOneEpoch);
  }

  /** Refuses while the write waits, and also after the nodes have discarded it. */
  private void assertOnlyAPartialUndo(Place place, String mistake, boolean isAtOnce) {
    writeOnlyTo(place);
    story.run(mistake);
    story.runFor(1);
    messages.heal();
    hints().setPaused(false, () -> {});
    if (!isAtOnce) {
      story.runFor(400); // the registers are swept every five minutes
      upgrade();
    }

    assertThatThrownBy(() -> undo(false)).hasMessageContainingAll("under way", "--partial");
    undo(true);
    int written = ROWS + (place == Place.REGISTER ? 1 : ROWS);
    assertThat(story.values()).isGreaterThanOrEqualTo(ROWS).isLessThan(written);
  }

  @ParameterizedTest
  @CsvSource({"HINT, TRUNCATE k.t", "BATCH_LOG, DROP KEYSPACE k", "REGISTER, DROP TABLE k.t"})
  @Tag("ci")
  void aWaitingWriteMakesTheUndoPartial(Place place, String mistake) {
    assertOnlyAPartialUndo(place, mistake, true);
  }

  @ParameterizedTest
  @CsvSource({
    "HINT, TRUNCATE k.t",
    "HINT, DROP TABLE k.t",
    "BATCH_LOG, TRUNCATE k.t",
    "BATCH_LOG, DROP TABLE k.t",
    "REGISTER, TRUNCATE k.t",
    "REGISTER, DROP TABLE k.t"
  })
  @Tag("soak")
  void aDiscardedWriteMakesTheUndoPartial(Place place, String mistake) {
    assertOnlyAPartialUndo(place, mistake, false);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TRUNCATE k.t", "DROP TABLE k.t"})
  @Tag("ci")
  void completeWritesNeedNoPartialUndo(String mistake) {
    start(3);
    story.run("INSERT INTO k.t (k, v) VALUES (0, 1) IF NOT EXISTS");
    story.run(
        "BEGIN BATCH UPDATE k.t SET v = 1 WHERE k = 1; UPDATE k.t SET v = 1 WHERE k = 2; APPLY BATCH");
    story.run(story.first, ConsistencyLevel.ANY, "INSERT INTO k.t (k, v) VALUES (3, 1)");
    story.runFor(5);
    story.run(mistake);
    story.runFor(5);
    upgrade();

    undo(false);
    assertThat(story.values()).isEqualTo(ROWS + 4);
  }
}
