package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.HintedMutation;
import io.quorate.environment.DirectoryStore;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedLinks;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.node.config.BackupConfig;
import io.quorate.node.data.HintedHandoff;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.simulation.model.History;
import io.quorate.sstable.row.Mutation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, an undo says "restored" without the rows whose owners have changed. */
class UndoOwnersTest {
  private static final int ROWS = 90;

  private final LostMessages messages = new LostMessages();
  private long roundMillis = 3_600_000;
  private long hintMillis;
  private boolean waitsForHints = true;
  private int nodes = 3;
  private boolean hasOneToken;
  private StoryCluster story;
  private String snapshot;

  private void start(int replicas) {
    story = new StoryCluster(nodes, this::configure).withTable(replicas, "");
  }

  private void configure(SimulatedCluster cluster) {
    cluster.settings().repairIntervalMillis = roundMillis;
    cluster.settings().hintWindowMillis = hintMillis;
    cluster.settings().purgeWaitsForHints = waitsForHints;
    if (hasOneToken) {
      cluster.settings().tokensPerNode = 1;
    }
    cluster.settings().backups = SimulatedBackups.config(0);
    cluster.filterMessaging(messages::filter);
  }

  private void fill() {
    IntStream.range(0, ROWS)
        .forEach(k -> story.run("INSERT INTO k.t (k, v) VALUES (" + k + ", 1)"));
  }

  private void withoutLastNode(Runnable writes) {
    messages.lose(
        (_, to, message) -> to.equals(story.last.name()) && LostMessages.mayUpdate(message));
    writes.run();
  }

  private void mistake(String statement) {
    story.run(statement);
    story.runFor(1);
    messages.heal();
    snapshot = SimulatedRestore.autoSnapshots(story.cluster).getLast();
  }

  private void undo(boolean isPartial) {
    SimulatedRestore.run(story.cluster, SimulatedRestore.ofUndo(snapshot, isPartial));
    story.await(story.cluster::hasOneEpoch);
  }

  private void awaitOwners() {
    story.runFor(1);
    story.await(() -> !story.cluster.metadata().isChanging() && story.cluster.hasOneEpoch());
  }

  private void join() {
    story.start(story.cluster.addHost());
    awaitOwners();
  }

  private int rowsAtOne(SimulatedHost via) {
    return ((Response.Rows) story.run(via, ConsistencyLevel.ONE, "SELECT k FROM k.t")).rowCount();
  }

  @Test
  void fewerReplicasGetTheWritesThatTheyHadMissed() {
    start(3);
    withoutLastNode(this::fill);
    mistake("DROP KEYSPACE k");
    story.withTable(1, "");
    undo(false);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  void fewerReplicasGetTheDeletionsThatTheyHadMissed() {
    start(3);
    fill();
    withoutLastNode(
        () -> IntStream.range(1, ROWS).forEach(k -> story.run("DELETE FROM k.t WHERE k = " + k)));
    mistake("DROP TABLE k.t");
    story.run("ALTER KEYSPACE k" + StoryCluster.replication(1));
    awaitOwners();
    undo(false);
    assertThat(story.values()).isOne();
  }

  @Test
  @Tag("ci")
  void moreReplicasAllGetTheRows() {
    start(1);
    fill();
    mistake("DROP KEYSPACE k");
    story.withTable(3, "");

    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.MUTATION));
    assertThatThrownBy(() -> undo(false)).hasMessageContaining("REPAIRING");
    messages.heal();
    story.await(() -> !SimulatedRestore.last(story.cluster).isRunning());
    undo(false);
    story.cluster.hosts().forEach(host -> assertThat(rowsAtOne(host)).isEqualTo(ROWS));
  }

  @Test
  @Tag("ci")
  void largeRowsReachTheOtherColumnsOfANewTable() {
    start(3);
    story.run(
        "CREATE TABLE k.l (k int, c int, s text static, m map<int, text>, PRIMARY KEY (k, c))");
    String value = "x".repeat(10);
    withoutLastNode(() -> {
      for (int i = 0; i < 6 * 10; i++) {
        String entries =
            IntStream.range(100 * i, 100 * i + 100)
                .mapToObj(key -> key + ": '" + value + "'")
                .collect(Collectors.joining(", "));
        story.run(
            "UPDATE k.l SET s = 's', m = m + {%s} WHERE k = %d AND c = 1"
                .formatted(entries, i % 6));
      }
    });
    List<String> before = countEntries();
    mistake("DROP KEYSPACE k");
    story.withTable(1, "");
    story.run(
        "CREATE TABLE k.l (k int, c int, a int, m map<int, text>, s text static, PRIMARY KEY (k, c))");
    undo(false);
    assertThat(countEntries()).hasSize(6).isEqualTo(before);
  }

  private List<String> countEntries() {
    return IntStream.range(0, 6)
        .mapToObj(k -> story.run("SELECT k, s, collection_count(m) FROM k.l WHERE k = " + k))
        .flatMap(rows -> CqlClient.lines((Response.Rows) rows).stream())
        .toList();
  }

  @Test
  @Tag("ci")
  void aNewNodeGetsItsRowsAndKeepsTheLaterDeletions() {
    roundMillis = 2_000;
    start(1);
    fill();
    mistake("TRUNCATE k.t");
    IntStream.range(0, ROWS / 2).forEach(k -> story.run("DELETE FROM k.t WHERE k = " + k));
    join();
    long compared = story.cluster.metadata().repairRounds().compared();
    story.await(() -> story.cluster.metadata().repairRounds().compared() > compared + 6);
    story.cluster.hosts().forEach(story::compact);
    undo(false);
    assertThat(story.values()).isEqualTo(ROWS / 2);
  }

  /**
   * The new node gets tombstones that the horizon has passed, and compacts before the next round.
   */
  @Test
  @Tag("soak")
  void aNodeThatJoinsAfterManyRoundsKeepsTheLaterDeletions() {
    roundMillis = 60_000;
    start(1);
    fill();
    mistake("TRUNCATE k.t");
    IntStream.range(0, ROWS / 2).forEach(k -> story.run("DELETE FROM k.t WHERE k = " + k));
    for (int round = 0; round < 4; round++) {
      long compared = story.cluster.metadata().repairRounds().compared();
      story.await(() -> story.cluster.metadata().repairRounds().compared() > compared);
    }
    join();
    story.cluster.hosts().forEach(story::compact);
    undo(false);
    assertThat(story.values()).isEqualTo(ROWS / 2);
  }

  /** The only node with rows for the new one cannot renew its hold on the purge. */
  @Test
  @Tag("soak")
  void aNewNodeKeepsTheLaterDeletionsWhileTheFormerOwnerIsDown() {
    roundMillis = 2_000;
    hasOneToken = true;
    start(1);
    fill();
    mistake("TRUNCATE k.t");
    IntStream.range(0, ROWS).forEach(k -> story.run("DELETE FROM k.t WHERE k = " + k));
    ClusterMetadata before = story.cluster.metadata();
    join();
    story.runFor(30);
    UUID joiningNode = story.cluster.node(story.cluster.hosts().getLast()).core().hostId();
    long token = story.cluster.metadata().node(joiningNode).tokens().getFirst();
    String giver = story.cluster.hostOf(before.replicas("k", token).getFirst());
    SimulatedHost former =
        story.cluster.hosts().stream()
            .filter(host -> host.name().equals(giver))
            .findAny()
            .orElseThrow();
    former.kill();
    story.runFor(60);
    story.cluster.serving().forEach(story::compact);
    story.start(former);
    story.runFor(30);
    undo(false);
    assertThat(story.values()).isZero();
  }

  /** The snapshots of the other nodes are empty, and the purge does not wait for hints. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("soak")
  void theLaterDeletionsOutlastTheAbsenceOfTheOnlyNodeWithRows(boolean isDownAtTheStatement) {
    roundMillis = 2_000;
    waitsForHints = false;
    story =
        new StoryCluster(
            3,
            cluster -> {
              configure(cluster);
              cluster.hosts().forEach(host -> cluster.setDatacenter(host, "near"));
              cluster.setDatacenter(cluster.hosts().getLast(), "far");
            });
    createIn("far");
    fill();
    if (isDownAtTheStatement) {
      story.last.kill();
      story.runFor(30);
    }
    mistake("DROP KEYSPACE k");
    story.last.kill();
    createIn("near");
    IntStream.range(0, ROWS).forEach(k -> story.run("DELETE FROM k.t WHERE k = " + k));
    purgeAndUndoWith(story.last);
  }

  @Test
  @Tag("ci")
  void aKeyspaceInAnotherDatacenterGetsTheRows() {
    story =
        new StoryCluster(
            2,
            cluster -> {
              configure(cluster);
              cluster.setDatacenter(cluster.hosts().getFirst(), "old");
              cluster.setDatacenter(cluster.hosts().getLast(), "new");
            });
    createIn("old");
    fill();
    mistake("DROP KEYSPACE k");
    createIn("new");
    undo(false);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  private void createIn(String datacenter) {
    story.run(
        "CREATE KEYSPACE k WITH replication = {'class': 'NetworkTopologyStrategy', '%s': 1}"
            .formatted(datacenter));
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, v int)");
  }

  /** No node that is up has the auto snapshot. */
  @Test
  @Tag("soak")
  void theLaterDeletionsOutlastTheAbsenceOfAllFormerNodes() {
    roundMillis = 2_000;
    waitsForHints = false;
    nodes = 1;
    start(1);
    fill();
    mistake("TRUNCATE k.t");
    IntStream.range(0, ROWS).forEach(k -> story.run("DELETE FROM k.t WHERE k = " + k));
    join();
    join();
    story.runFor(60);
    story.first.kill();
    purgeAndUndoWith(story.first);
  }

  private void purgeAndUndoWith(SimulatedHost absent) {
    story.runFor(90);
    story.cluster.serving().forEach(story::compact);
    story.start(absent);
    story.runFor(30);
    undo(false);
    assertThat(story.values()).isZero();
  }

  @Test
  @Tag("soak")
  void largeRowsCrossANarrowLink() {
    start(3);
    story.run("CREATE TABLE k.l (k int PRIMARY KEY, v blob)");
    for (int k = 0; k < 48; k++) {
      byte[] value = new byte[100_000];
      new Random(k).nextBytes(value);
      story.run(
          "INSERT INTO k.l (k, v) VALUES (%d, 0x%s)".formatted(k, HexFormat.of().formatHex(value)));
    }
    mistake("DROP KEYSPACE k");
    story.withTable(1, "");
    SimulatedLinks links = story.world.links();
    story.cluster.hosts().forEach(host -> links.place(host.name(), host.name()));
    links.pipes().forEach(pipe -> pipe.setRate(35_000));
    undo(false);
    links.pipes().forEach(pipe -> pipe.setRate(0));
    assertThat(((Response.Rows) story.run("SELECT k FROM k.l")).rowCount()).isEqualTo(48);
  }

  @Test
  void aTableThatCannotTakeItsRowsIsFoundBeforeAnythingChanges() {
    start(3);
    story.run("CREATE TABLE k.a (k int PRIMARY KEY)");
    fill();
    mistake("DROP KEYSPACE k");
    story.run("CREATE KEYSPACE k" + StoryCluster.replication(3));
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, v text)");
    assertThatThrownBy(() -> undo(false)).hasMessageContaining("k.t");
    assertThat(story.cluster.metadata().table("k", "a")).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("ci")
  void theOnlyReplicaHandsItsRowsOverWhenItLeaves(boolean hasNearlyLeft) {
    start(1);
    fill();
    UUID leaving = story.cluster.node(story.last).core().hostId();
    if (!hasNearlyLeft) {
      mistake("DROP TABLE k.t");
    }
    story.cluster.mayFail(story.last);
    NodeInfo node = story.cluster.metadata().node(leaving);
    new Registers(story.cluster, new History())
        .attempt(
            story.first,
            MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, node, false),
            _ -> {});
    if (hasNearlyLeft) {
      story.await(() -> !story.cluster.metadata().placement().readingNodes().contains(leaving));
      mistake("DROP KEYSPACE k");
    }
    story.await(() -> story.cluster.metadata().member(leaving) == null);
    story.last.kill();
    story.cluster.retire(story.last);
    awaitOwners();

    undo(false);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TRUNCATE k.t", "DROP TABLE k.t", "DROP KEYSPACE k"})
  @Tag("ci")
  void theUndoWorksAfterANodeWasReplaced(String statement) {
    start(3);
    fill();
    mistake(statement);
    story.last.kill();
    story.runFor(30);
    story.start(story.cluster.addReplacement(story.last));
    awaitOwners();

    undo(false);
    story.cluster.serving().forEach(host -> assertThat(rowsAtOne(host)).isEqualTo(ROWS));
  }

  @Test
  @Tag("ci")
  void theUndoIsWholeIfANodeWithoutRowsWasDown() {
    start(1);
    story.last.kill();
    story.runFor(20);
    int rows = 0;
    for (int k = 0; k < ROWS; k++) {
      String insert = "INSERT INTO k.t (k, v) VALUES (" + k + ", 1)";
      Response answer = story.ask(story.first, QueryParameters.of(ConsistencyLevel.ONE), insert);
      rows += answer instanceof Response.Failure ? 0 : 1;
    }
    mistake("DROP TABLE k.t");
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, v int)");
    story.start(story.last);
    story.runFor(5);

    undo(false);
    assertThat(story.values()).isPositive().isEqualTo(rows);
  }

  @Test
  @Tag("ci")
  void aKeyspaceThatIsDroppedWhileItsReplicasChangeKeepsItsRows() {
    start(1);
    fill();
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.OFFER_FILES, Verb.READ_RANGE));
    story.client.send(
        story.first,
        "ALTER KEYSPACE k" + StoryCluster.replication(3),
        QueryParameters.of(ConsistencyLevel.ONE),
        _ -> {});
    story.await(() -> story.cluster.metadata().isChanging());
    mistake("DROP KEYSPACE k");
    assertThat(story.cluster.metadata().isChanging()).isFalse();

    undo(false);
    assertThat(story.cluster.metadata().replicas("k", 0)).hasSize(1);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  void theHintsForACancelledJoinAreNotAwaited() {
    hintMillis = 3_600_000;
    start(3);
    fill();
    ClusterMetadata metadata = story.cluster.metadata();
    Mutation write = Mutation.of(metadata.table("k", "t").id(), 0, new byte[4], new byte[1]);
    byte[] hint = new HintedMutation(metadata.epoch(), write, false).encode();
    HintedHandoff hints = story.cluster.node(story.first).parts().data().hints();
    story.cluster.shard(story.first, 0).execute(() -> hints.keep(new UUID(9, 9), hint, null));
    mistake("TRUNCATE k.t");
    assertThat(hints.stats().targets()).hasSize(1);
    undo(false);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("ci")
  void theRowsOfADamagedFileComeFromTheOtherReplicas() throws IOException {
    truncateAndDamage(3);
    undo(false);
    assertThat(rowsAtOne(story.last)).isEqualTo(ROWS);
  }

  @Test
  @Tag("ci")
  void aDamagedFileIsNotTakenForWhole() throws IOException {
    truncateAndDamage(1);
    assertThatThrownBy(() -> undo(false)).hasMessageContainingAll("damaged", "--partial");

    undo(true);
    assertThat(story.values()).isBetween(1, ROWS - 1);
  }

  private void truncateAndDamage(int replicas) throws IOException {
    start(replicas);
    fill();
    String id = story.cluster.metadata().table("k", "t").id().toString();
    mistake("TRUNCATE k.t");
    for (Path file : story.last.disk().files()) {
      if (file.toString().matches(".*" + id + "/.*sst")) {
        story.last.disk().flipBit(file, 800);
      }
    }
  }

  @Test
  @Tag("ci")
  void fewerReplicasNeedTheExportsOfTheOtherNodes() throws IOException {
    start(3);
    withoutLastNode(this::fill);
    SimulatedBackups backups = new SimulatedBackups(story.cluster);
    assertThat(backups.backUp(story.first, "one")).isEmpty();
    mistake("DROP KEYSPACE k");
    story.withTable(1, "");

    // The operator gives each node a directory with only its own export.
    story.cluster.settings().backups = new BackupConfig(Path.of("/backups"), null, 0);
    for (SimulatedHost host : story.cluster.hosts()) {
      String own = story.cluster.node(host).core().hostId().toString();
      ObjectStore directory =
          new DirectoryStore(host.disk(), story.world.random(), Path.of("/backups"));
      for (String key : backups.bucket.keys()) {
        if (key.startsWith(own) || !key.matches("[0-9a-f-]{36}/.*")) {
          directory.put(key, backups.store().get(key));
        }
      }
      host.kill();
      story.start(host);
    }
    story.runFor(5);
    assertThatThrownBy(
            () -> SimulatedRestore.run(story.cluster, "one", RestoreScope.ALL, PresentRows.KEEP))
        .hasMessageContaining("cannot find the export of");
  }
}
