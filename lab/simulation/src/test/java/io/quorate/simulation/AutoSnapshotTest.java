package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreRequest.Wish;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.simulation.model.History;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a mistaken TRUNCATE or DROP is final, or its rows fill the disk. */
class AutoSnapshotTest {
  private static final int ROWS = 30;

  private StoryCluster story;

  /** The directory of the table that gets the rows. */
  private String directory;

  private void start(int nodes, int replicas, String options) {
    start(nodes, replicas, options, _ -> {});
  }

  private void start(int nodes, int replicas, String options, Consumer<SimulatedCluster> settings) {
    story = new StoryCluster(nodes, settings).withTable(replicas, options);
    directory = story.cluster.metadata().table("k", "t").id().toString();
    story.insert(story.first, ConsistencyLevel.ALL, 0, ROWS);
  }

  private List<String> snapshots() {
    return SimulatedRestore.autoSnapshots(story.cluster);
  }

  private RestoreRequest request(PresentRows rows) {
    return SimulatedRestore.ofUndo(snapshots().getFirst(), false, rows);
  }

  private void restore(PresentRows rows) {
    SimulatedRestore.run(story.cluster, request(rows));
    story.runFor(1);
  }

  private static List<Path> files(SimulatedHost host, String part) {
    return host.disk().files().stream().filter(path -> path.toString().contains(part)).toList();
  }

  private static void leaveFree(SimulatedHost host, long bytes) {
    host.disk().pretendSpace("/tables", 1L << 40, () -> bytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TRUNCATE k.t", "DROP TABLE k.t", "DROP KEYSPACE k"})
  @Tag("ci")
  void theRowsComeBackWithMoreNodesThanReplicas(String mistake) {
    start(3, 1, "");
    story.run(mistake);
    restore(PresentRows.KEEP);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("soak")
  void aMergeNeedsNoRoomForACopy() {
    start(2, 1, "");
    story.run("TRUNCATE k.t");
    story.runFor(1);
    story
        .last
        .disk()
        .pretendSpace(story.cluster.metadata().table("k", "t").id().toString(), 1L << 30, () -> 0);
    restore(PresentRows.KEEP);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("soak")
  void aStartOnAFullDiskKeepsTheRowsThatAreBeingRestored() {
    start(3, 1, "");
    story.run("TRUNCATE k.t");
    story.runFor(1);
    SimulatedRestore.begin(story.cluster, story.first, request(PresentRows.KEEP));
    story.last.crash();
    leaveFree(story.last, 1_000);
    story.start(story.last);
    story.await(() -> !SimulatedRestore.last(story.cluster).isRunning());

    assertThat(SimulatedRestore.last(story.cluster).failures()).isEmpty();
    assertThat(story.values()).isEqualTo(ROWS);
    story.await(() -> files(story.last, directory).isEmpty());
  }

  @Test
  @Tag("ci")
  void repeatedTruncationsKeepTheLargestSnapshot() {
    start(1, 1, "");
    for (int i = 0; i < 20; i++) {
      story.run("TRUNCATE k.t");
      story.insert(story.first, ConsistencyLevel.ALL, ROWS, ROWS + 1);
    }
    story.runFor(1);
    assertThat(snapshots()).hasSize(8);
    restore(PresentRows.MERGE);
    assertThat(story.values()).isEqualTo(ROWS + 1);
    restore(PresentRows.REPLACE);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("soak")
  void manyTruncationsAndDropsLeaveLittle() {
    start(3, 3, "");
    int metadataBytes = MetadataCodec.encode(story.cluster.metadata()).length;
    for (int i = 0; i < 2_000; i++) {
      story.insert(story.first, ConsistencyLevel.ALL, i, i + 1);
      story.run("TRUNCATE k.t");
      assertThat(snapshots()).hasSizeLessThan(16);
    }
    for (int i = 0; i < 500; i++) {
      story.run("CREATE KEYSPACE k" + i + StoryCluster.replication(3));
      story.run("CREATE TABLE k" + i + ".t (k int PRIMARY KEY)");
      story.run("DROP KEYSPACE k" + i);
    }
    story.await(() -> snapshots().size() == 8 + 100);
    story.runFor(60);

    assertThat(story.cluster.metadata().storedKeyspaces()).hasSize(1);
    assertThat(MetadataCodec.encode(story.cluster.metadata()).length - metadataBytes)
        .isLessThan(100_000);
    // One for each table: the present one, the retired ones, and the internal ones.
    assertThat(files(story.last, "/tables/").stream().filter(path -> path.endsWith("MANIFEST")))
        .hasSizeLessThanOrEqualTo(1 + 8 + InternalTable.values().length);
  }

  @Test
  @Tag("ci")
  void anEmptyTableLeavesOnlyItsSchema() {
    start(3, 3, "");
    story.run("CREATE TABLE k.e (k int PRIMARY KEY)");
    story.run("TRUNCATE k.e");
    story.run("DROP TABLE k.e");
    story.runFor(60);
    assertThat(snapshots()).singleElement().asString().startsWith("dropped");
    assertThat(story.cluster.metadata().storedKeyspace("k").tables()).containsOnlyKeys("t");

    restore(PresentRows.KEEP);
    story.run("INSERT INTO k.e (k) VALUES (1)");
  }

  @Test
  @Tag("ci")
  void aTruncationWaitsForNoFlush() {
    start(3, 3, "");
    story.cluster.hosts().forEach(host -> host.disk().fail(Operation.WRITE, ".sst"));
    story.run("TRUNCATE k.t");
    assertThat(story.values()).isZero();

    story.cluster.hosts().forEach(host -> host.disk().heal());
    story.runFor(30);
    restore(PresentRows.KEEP);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TRUNCATE k.t", "DROP TABLE k.t"})
  @Tag("soak")
  void aPowerLossAtAnyStepLosesNoRow(String mistake) {
    int restored = 0;
    for (int operations = 1; ; operations++) {
      start(1, 1, "");
      story.first.disk().losePowerAt(operations);
      story.client.send(story.first, mistake, QueryParameters.of(ConsistencyLevel.ONE), _ -> {});
      story.runFor(1);
      if (story.first.isUp()) {
        break;
      }
      story.start(story.first);
      story.runFor(1);
      if (!snapshots().isEmpty()) {
        restore(PresentRows.KEEP);
        restored++;
      }
      assertThat(story.values()).as("after %d operations", operations).isEqualTo(ROWS);
    }
    assertThat(restored).isGreaterThan(10);
  }

  @Test
  @Tag("soak")
  void aNodeThatWasDownKeepsItsRows() {
    start(3, 1, "");
    story.last.crash();
    story.runFor(20);
    story.run("ALTER TABLE k.t ADD more int");
    story.run("DROP TABLE k.t");
    story.run("DROP KEYSPACE k");
    story.start(story.last);
    story.runFor(5);
    restore(PresentRows.KEEP);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("soak")
  void aFullDiskEndsTheSnapshot() {
    start(3, 3, "");
    story.run("DROP TABLE k.t");
    leaveFree(story.last, 1L << 30);
    story.runFor(3);
    assertThat(snapshots()).as("too small to matter").hasSize(1);

    leaveFree(story.last, 1_000);
    story.runFor(3);
    assertThat(snapshots()).isEmpty();
    story.cluster.hosts().forEach(host -> assertThat(files(host, directory)).isEmpty());
  }

  /** Waits for the end of the first table, whose deletion then takes half a minute. */
  private void awaitSlowDeletion() {
    UUID id = UUID.fromString(directory);
    story.await(() -> !story.cluster.node(story.first).engine().tableIds().contains(id));
    story.first.slowSyncs(TimeUnit.SECONDS.toNanos(30));
    story.await(() -> !files(story.first, "DROPPED").isEmpty());
    story.first.slowSyncs(0);
  }

  /** The disk has a number of free bytes while the files of the first table exist. */
  private void leaveFreeUntilDeleted(long bytes) {
    story
        .first
        .disk()
        .pretendSpace(
            "/tables", 1L << 40, () -> files(story.first, directory).isEmpty() ? 1L << 40 : bytes);
  }

  @Test
  void aSlowDeletionEndsNoFurtherSnapshot() {
    start(1, 1, "");
    story.run("TRUNCATE k.t");
    story.insert(story.first, ConsistencyLevel.ALL, 0, ROWS);
    story.run("TRUNCATE k.t");
    story.runFor(1);
    String second = snapshots().getLast();
    leaveFreeUntilDeleted(1_000);
    awaitSlowDeletion();
    story.await(() -> files(story.first, directory).isEmpty());
    story.runFor(5);

    assertThat(snapshots()).containsExactly(second);
  }

  @Test
  void aReplacementWaitsForTheDeletionOfTheReplacedRows() {
    start(1, 1, "", cluster -> cluster.settings().backups = SimulatedBackups.config(0));
    assertThat(new SimulatedBackups(story.cluster).backUp(story.first, "one")).isEmpty();
    story.insert(story.first, ConsistencyLevel.ALL, ROWS, 2 * ROWS);
    SimulatedRestore.begin(
        story.cluster,
        story.first,
        RestoreStory.ofBackup("", RestoreScope.ALL, PresentRows.REPLACE, Wish.NO, ""));
    story.await(() -> !snapshots().isEmpty());
    leaveFreeUntilDeleted(0);
    awaitSlowDeletion();
    story.await(() -> !SimulatedRestore.last(story.cluster).isRunning());

    assertThat(SimulatedRestore.last(story.cluster).failures()).isEmpty();
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  @Tag("soak")
  void withoutAMajorityAFullDiskGivesUpItsFilesAndTheUndoKnows(int replicas) {
    start(3, replicas, "");
    story.run("TRUNCATE k.t");
    story.runFor(1);
    List<SimulatedHost> others = story.cluster.hosts().subList(0, 2);
    others.forEach(SimulatedHost::kill);
    leaveFree(story.last, 1_000);
    story.runFor(30);
    assertThat(files(story.last, directory)).noneMatch(path -> path.toString().endsWith(".sst"));

    leaveFree(story.last, 1L << 40);
    others.forEach(story.cluster::start);
    story.runFor(90);
    if (replicas == 1) {
      assertThatThrownBy(() -> restore(PresentRows.KEEP))
          .hasMessageContainingAll("damaged", "--partial");
    } else {
      restore(PresentRows.KEEP);
      assertThat(story.values()).isEqualTo(ROWS);
    }
  }

  @Test
  @Tag("soak")
  void aSnapshotExpiresButNotByAWrongClock() {
    start(3, 3, "");
    story.run("DROP TABLE k.t");
    story.runFor(1);
    for (SimulatedHost host : story.cluster.hosts()) { // one of them is the leader
      host.crash();
      host.jumpClock(TimeUnit.DAYS.toMicros(2));
      story.start(host);
      story.runFor(10);
      host.jumpClock(-TimeUnit.DAYS.toMicros(2));
      story.runFor(10);
    }
    assertThat(snapshots()).hasSize(1);

    story.cluster.hosts().forEach(SimulatedHost::kill);
    for (SimulatedHost host : story.cluster.hosts()) {
      host.jumpClock(TimeUnit.DAYS.toMicros(2));
      story.cluster.start(host);
    }
    story.runFor(120);
    story.cluster.hosts().forEach(host -> assertThat(files(host, directory)).isEmpty());
  }

  @Test
  @Tag("ci")
  void aTableCanRefuseSnapshots() {
    start(1, 1, "WITH allow_auto_snapshot = false");
    story.run("TRUNCATE k.t");
    story.run("DROP KEYSPACE k");
    story.runFor(1);
    assertThat(snapshots()).isEmpty();
    assertThat(files(story.first, directory)).isEmpty();
  }

  private void startLastRelease() {
    start(
        3,
        1,
        "",
        cluster ->
            cluster
                .hosts()
                .forEach(
                    host -> cluster.settings(host).clusterVersion = ClusterVersion.LAST_RELEASE));
  }

  private void upgrade() {
    for (SimulatedHost host : story.cluster.hosts()) {
      story.cluster.settings(host).clusterVersion = ClusterVersion.LATEST;
      host.kill();
      story.start(host);
    }
    story.runFor(5);
    new Registers(story.cluster, new History())
        .change(new MetadataChange.RaiseVersion(ClusterVersion.LATEST));
  }

  @Test
  @Tag("ci")
  void theFirstStatementAfterAnUpgradeRetiresItsTable() {
    startLastRelease();
    upgrade();
    story.run("TRUNCATE k.t");
    restore(PresentRows.KEEP);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TRUNCATE k.t", "DROP KEYSPACE k", "ALTER TABLE k.t DROP v"})
  @Tag("ci")
  void aMistakeDuringAnUpgradeIsUndoneAfterIt(String mistake) {
    startLastRelease();
    story.run(mistake);
    story.runFor(1);
    upgrade();
    story.run("CREATE KEYSPACE other" + StoryCluster.replication(1));
    story.runFor(5);
    if (mistake.startsWith("ALTER")) {
      story.cluster.hosts().forEach(story::compact);
    }

    List<List<SnapshotManifest>> lists = new ArrayList<>();
    story.cluster.node(story.first).engine().autoSnapshots().list(lists::add);
    story.await(() -> !lists.isEmpty());
    SimulatedRestore.run(
        story.cluster, SimulatedRestore.ofUndo(lists.getFirst().getFirst().name(), false));
    story.runFor(1);
    assertThat(story.values()).isEqualTo(ROWS);
  }
}
