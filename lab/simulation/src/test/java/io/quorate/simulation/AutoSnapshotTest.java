package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.sstable.snapshot.AutoSnapshots.Summary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a mistaken TRUNCATE or DROP is final, or its files fill the disk. */
class AutoSnapshotTest {
  private static final int ROWS = 30;

  private StoryCluster story;

  private void start(int nodes, int replicas, String options) {
    story = new StoryCluster(nodes, _ -> {}).withTable(replicas, options);
    insert(0, ROWS);
  }

  private void insert(int from, int to) {
    for (int k = from; k < to; k++) {
      story.run("INSERT INTO k.t (k, v) VALUES (" + k + ", 1)");
    }
  }

  private List<Summary> snapshots(SimulatedHost host) {
    List<List<Summary>> answers = new ArrayList<>();
    story.cluster.node(host).engine().autoSnapshots().list(answers::add);
    story.await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  private RestoreRequest request(PresentRows rows, boolean isPartial) {
    String name =
        snapshots(story.first).stream()
            .map(Summary::name)
            .filter(each -> !each.startsWith(RestoreRequest.ALTERED))
            .findFirst()
            .orElseThrow();
    RestoreRequest.Wish no = RestoreRequest.Wish.NO;
    return new RestoreRequest(
        name,
        "",
        RestoreRequest.AUTO_SNAPSHOTS,
        RestoreScope.ALL,
        rows,
        false,
        isPartial,
        no,
        no,
        "");
  }

  private void restore(PresentRows rows, boolean isPartial) {
    SimulatedRestore.run(story.cluster, request(rows, isPartial));
    story.runFor(1);
  }

  private static List<Path> files(SimulatedHost host) {
    return host.disk().files().stream()
        .filter(path -> path.toString().contains("auto-snapshots/"))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"TRUNCATE k.t", "DROP TABLE k.t", "DROP KEYSPACE k"})
  @Tag("ci")
  void theRowsComeBackWithMoreNodesThanReplicas(String mistake) {
    start(3, 1, "");
    story.run(mistake);
    restore(PresentRows.KEEP, false);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("soak")
  void aRestoreNeedsNoRoomForACopy() {
    start(2, 1, "");
    story.run("ALTER TABLE k.t ADD old int");
    story.run("ALTER TABLE k.t DROP old");
    story.run("DROP TABLE k.t");
    story.runFor(1);
    story.last.disk().pretendSpace("/tables/", 1L << 30, () -> 0);
    restore(PresentRows.KEEP, false);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("soak")
  void aStartOnAFullDiskKeepsTheSnapshotThatIsBeingRestored(boolean canReadItsName) {
    start(3, 1, "");
    story.run("DROP TABLE k.t");
    story.runFor(1);
    SimulatedRestore.begin(story.cluster, story.first, request(PresentRows.KEEP, false));
    story.await(() -> story.cluster.metadata(story.last).keyspace("k").table("t") != null);
    story.last.crash();
    if (!canReadItsName) {
      story.last.disk().fail(Operation.READ, "restoring");
    }
    story.last.disk().pretendSpace("auto-snapshots", 1L << 40, () -> 1_000);
    story.start(story.last);

    story.await(() -> !SimulatedRestore.last(story.cluster).isRunning());
    assertThat(SimulatedRestore.last(story.cluster).failures()).isEmpty();
    assertThat(story.values()).isEqualTo(ROWS);
    story.await(() -> files(story.last).isEmpty());
  }

  @Test
  @Tag("ci")
  void repeatedTruncationsKeepTheLargestSnapshot() {
    start(1, 1, "");
    for (int i = 0; i < 20; i++) {
      story.run("TRUNCATE k.t");
      insert(ROWS, ROWS + 1);
    }
    assertThat(snapshots(story.first)).hasSize(8);
    restore(PresentRows.MERGE, false);
    assertThat(story.values()).isEqualTo(ROWS + 1);
    restore(PresentRows.REPLACE, false);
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
      if (!snapshots(story.first).isEmpty()) {
        restore(PresentRows.KEEP, false);
        restored++;
      }
      assertThat(story.values()).as("after %d operations", operations).isEqualTo(ROWS);
    }
    assertThat(restored).isGreaterThan(10);
  }

  @Test
  @Tag("soak")
  void aNodeThatWasDownTakesItsSnapshotLater() {
    start(3, 1, "");
    story.last.crash();
    story.runFor(20);
    story.run("ALTER TABLE k.t ADD more int");
    story.run("DROP TABLE k.t");
    story.run("DROP KEYSPACE k");
    story.start(story.last);
    story.runFor(5);
    restore(PresentRows.KEEP, false);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("soak")
  void aFullDiskDeletesTheSnapshotAndTheRestoreSaysSo() {
    start(3, 3, "");
    story.run("DROP TABLE k.t");
    story.last.disk().pretendSpace("auto-snapshots", 1L << 40, () -> 1L << 30);
    story.runFor(3);
    assertThat(snapshots(story.last)).as("too small to matter").hasSize(1);
    story.last.disk().pretendSpace("auto-snapshots", 1L << 40, () -> 1_000);
    story.runFor(3);
    assertThat(files(story.last)).isEmpty();

    // The start replays the DROP, and must not take an empty snapshot for the deleted one.
    story.last.disk().pretendSpace("auto-snapshots", 1L << 40, () -> 1L << 40);
    story.last.kill();
    story.start(story.last);
    story.runFor(5);
    assertThatThrownBy(() -> restore(PresentRows.KEEP, false))
        .hasMessageContainingAll("has no auto snapshot", "--partial");
    restore(PresentRows.KEEP, true);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("soak")
  void aSnapshotExpiresButNotByAWrongClock() {
    start(3, 3, "");
    story.run("DROP TABLE k.t");
    story.runFor(1);
    story.last.crash();
    story.last.jumpClock(TimeUnit.DAYS.toMicros(2));
    story.start(story.last);
    story.runFor(10);
    assertThat(snapshots(story.last)).hasSize(1);
    for (SimulatedHost host : story.cluster.hosts()) {
      story.cluster.node(host).engine().autoSnapshots().expireAfter(30_000);
    }
    story.runFor(30);
    story.cluster.hosts().forEach(host -> assertThat(files(host)).isEmpty());
  }

  @Test
  @Tag("ci")
  void aTableCanRefuseSnapshots() {
    start(1, 1, "WITH allow_auto_snapshot = false");
    story.run("TRUNCATE k.t");
    story.run("DROP KEYSPACE k");
    assertThat(snapshots(story.first)).isEmpty();
  }

  @Test
  void aTruncationGoesOnIfItsSnapshotFails() {
    start(1, 1, "");
    story.first.disk().fail(SimulatedFileSystem.Operation.WRITE, "auto-snapshots");
    story.run("TRUNCATE k.t");
    assertThat(story.values()).isZero();
    assertThat(files(story.first)).isEmpty();
  }

  @Test
  @Tag("soak")
  void aRaftSnapshotDoesNotHideAnUnfinishedDrop() {
    story = new StoryCluster(1, cluster -> cluster.setSnapshotInterval(1)).withTable(1, "");
    for (int table = 0; table < 160; table++) {
      story.run("CREATE TABLE k.more" + table + " (k int PRIMARY KEY)");
      story.run("INSERT INTO k.more" + table + " (k) VALUES (1)");
    }
    insert(0, ROWS);
    story.first.slowSyncs(TimeUnit.MILLISECONDS.toNanos(50));
    story.run("DROP KEYSPACE k");
    story.run("CREATE KEYSPACE other" + StoryCluster.replication(1));
    story.runFor(1);
    assertThat(files(story.first)).as("the flushes go on").isEmpty();
    story.first.crash();
    story.first.slowSyncs(0);
    story.start(story.first);
    story.runFor(10);
    restore(PresentRows.KEEP, false);
    assertThat(story.values()).isEqualTo(ROWS);
  }
}
