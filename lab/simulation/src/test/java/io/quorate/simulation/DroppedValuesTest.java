package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.sstable.compaction.Maintenance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, the values of a dropped column stay on the disk, or leave it before an undo. */
class DroppedValuesTest {
  private static final int ROWS = 30;
  private static final String SECRET = "a secret of a customer";
  private static final String PLAIN = "WITH compression = {'enabled': false}";

  private final LostMessages messages = new LostMessages();
  private StoryCluster story;

  private void start(int nodes, int replicas, String options) {
    story = new StoryCluster(nodes, cluster -> cluster.filterMessaging(messages::filter));
    story.run("CREATE KEYSPACE k" + StoryCluster.replication(replicas));
    story.run(
        "CREATE TABLE k.t (k int, c int, v int, a text, s text static, m map<text, text>,"
            + " PRIMARY KEY (k, c)) "
            + options);
    story.runFor(1);
    for (int k = 0; k < ROWS; k++) {
      write("UPDATE k.t SET v = 1, a = '%s', s = '%1$s' WHERE k = %d AND c = 1", SECRET, k);
    }
    // Large rows, of which one has nothing else.
    String entries =
        IntStream.range(0, 1_000)
            .mapToObj(i -> "'%s %d': '%1$s'".formatted(SECRET, i))
            .collect(Collectors.joining(", "));
    write("UPDATE k.t SET m = {%s} WHERE k = 1 AND c IN (1, 2)", entries);
    story.cluster.hosts().forEach(story::compact);
  }

  private void write(String statement, Object... values) {
    story.run(story.first, ConsistencyLevel.ALL, statement.formatted(values));
  }

  private List<String> read(String query) {
    return CqlClient.lines((Response.Rows) story.run(story.first, ConsistencyLevel.ALL, query));
  }

  private void drop() {
    story.run("ALTER TABLE k.t DROP (a, s, m)");
    story.runFor(1);
  }

  private List<String> snapshots() {
    return SimulatedRestore.autoSnapshots(story.cluster);
  }

  private void clear() {
    SimulatedRestore.clear(story.cluster, _ -> true);
    story.runFor(1);
  }

  private boolean hasSecret(SimulatedHost host) {
    try {
      for (Path file : host.disk().files()) {
        if (file.toString().endsWith(".sst")
            && new String(host.disk().readAll(file), StandardCharsets.ISO_8859_1)
                .contains(SECRET)) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void undo(String snapshot) {
    SimulatedRestore.run(story.cluster, SimulatedRestore.ofUndo(snapshot, false));
    story.await(story.cluster::hasOneEpoch);
    assertThat(read("SELECT a, s FROM k.t WHERE c = 1 ALLOW FILTERING"))
        .hasSize(ROWS)
        .noneMatch(line -> line.contains("null"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"compact", "upgradesstables"})
  void aRewriteErasesThem(String command) {
    start(1, 1, PLAIN);
    drop();
    story.run("ALTER TABLE k.t ADD a text");
    write("UPDATE k.t SET a = 'later' WHERE k = 2 AND c = 1");
    clear();
    assertThat(hasSecret(story.first)).isTrue();

    Maintenance maintenance = story.cluster.node(story.first).engine().maintenance();
    UUID table = story.cluster.metadata().table("k", "t").id();
    List<Done> done = new ArrayList<>();
    Callback<Done, IOException> answer = Callback.of(done::add, e -> fail(e));
    if (command.equals("compact")) {
      maintenance.compact(table, answer);
    } else {
      maintenance.upgradeAll(table, answer);
    }
    story.await(() -> !done.isEmpty());
    story.runFor(1);
    assertThat(hasSecret(story.first)).isFalse();
    assertThat(read("SELECT v FROM k.t")).hasSize(ROWS).containsOnly("1");
    assertThat(read("SELECT a FROM k.t WHERE k IN (1, 2)")).containsExactly("null", "later");
  }

  @Test
  void noPostingOfADroppedIndexKeepsThem() {
    start(1, 1, PLAIN);
    story.run("CREATE INDEX by_a ON k.t (a)");
    story.runFor(5);
    story.run("DROP INDEX k.by_a");
    drop();
    clear();
    assertThat(hasSecret(story.first)).isTrue();
    story.compact(story.first);
    story.runFor(1);
    assertThat(hasSecret(story.first)).isFalse();
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("ci")
  void noRepairBringsThemBack() {
    start(3, 3, PLAIN);
    drop();
    clear();
    story.compact(story.first);
    assertThat(story.values()).isEqualTo(ROWS);
    assertThat(read("SELECT * FROM k.t WHERE k = 1")).hasSize(1);
    assertThat(story.cluster.node(story.first).parts().data().replicas().mismatches()).isZero();
    story.compact(story.first);
    story.runFor(1);
    assertThat(hasSecret(story.first)).isFalse();
    assertThat(hasSecret(story.last)).isTrue();
  }

  @Test
  @Tag("ci")
  void theSnapshotKeepsThemOnAllNodes() {
    start(3, 1, PLAIN);
    drop();
    story.start(story.cluster.addHost());
    story.await(() -> !story.cluster.metadata().isChanging());
    story.cluster.hosts().forEach(story::compact);

    undo(snapshots().getFirst());
  }

  @Test
  @Tag("ci")
  void aNodeThatHasMissedTheUndoKeepsThem() {
    start(3, 1, PLAIN);
    drop();
    String last = story.last.name();
    messages.lose((from, to, _) -> from.equals(last) || to.equals(last));
    story.runFor(30);
    SimulatedRestore.run(story.cluster, SimulatedRestore.ofUndo(snapshots().getFirst(), false));
    clear();
    assertThat(story.cluster.metadata(story.last).table("k", "t").column("a")).isNull();
    story.compact(story.last);

    messages.heal();
    story.await(() -> story.cluster.hasOneEpoch() && story.cluster.serves(story.last));
    story.runFor(5); // gossip shows that it is up
    assertThat(read("SELECT a FROM k.t WHERE c = 1 ALLOW FILTERING")).containsOnly(SECRET);
  }

  @Test
  @Tag("ci")
  void aNodeThatIsDownDoesNotDelayTheErasure() {
    start(3, 3, PLAIN);
    story.last.kill();
    story.runFor(20);
    drop();
    clear();
    story.compact(story.first);
    story.runFor(1);

    assertThat(hasSecret(story.first)).isFalse();
  }

  @Test
  @Tag("ci")
  void noStartOffersAnUndoAfterTheErasure() {
    start(1, 1, PLAIN);
    drop();
    clear();
    story.compact(story.first);
    story.first.crash();
    story.start(story.first);
    story.start(story.cluster.addHost());
    story.runFor(5);
    assertThat(snapshots()).isEmpty();
  }

  /** The restarted node must not return cells that the first leaves out. */
  @Test
  void aNodeThatRestartsWhileAnotherIsDownCausesNoMismatches() {
    start(3, 3, PLAIN);
    drop();
    clear();
    story.last.kill();
    SimulatedHost second = story.cluster.hosts().get(1);
    second.kill();
    story.start(second);
    story.runFor(15);
    for (int i = 0; i < 20; i++) {
      story.run("SELECT v FROM k.t WHERE k = 3");
    }
    assertThat(story.cluster.node(story.first).parts().data().replicas().mismatches()).isZero();
  }
}
