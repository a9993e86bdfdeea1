package io.quorate.simulation;

import static io.quorate.protocol.Response.Failure.INVALID_CURSOR;
import static io.quorate.simulation.FeedCluster.INCOMPLETE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.quorate.backup.feature.BackupFeature;
import io.quorate.backup.restore.ImportTargets;
import io.quorate.backup.restore.LocalImports;
import io.quorate.backup.restore.RestoreSource;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.node.NodeParts;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.FeedCluster.Gate;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.simulation.model.History;
import io.quorate.sstable.snapshot.SnapshotImport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a consumer is not told that changes are lost, loses its cursor without need, or
 * the entries fill the disk. {@link FeedMistakes} has the negative controls.
 */
@Tag("soak")
class FeedGapsTest {
  /** Longer than the time by which a lost node reaches back. */
  private static final long MARGIN_MILLIS = 125_000;

  private static final Path STATE = Path.of("/data/FEED");

  private static void writeRows(FeedCluster nodes, int first) {
    IntStream.range(first, first + 20)
        .forEach(k -> nodes.execute(nodes.a, "UPDATE ks.t SET v = 1 WHERE k = " + k));
    nodes.run(50);
  }

  /** B has the only entry of a write. So no page is complete without B, but later ones are. */
  private static void needsB(FeedCluster nodes) {
    Gate silent = nodes.silence(nodes.b);
    assertThat(nodes.pages(nodes.c)).isEqualTo(INCOMPLETE);
    silent.lose();
    nodes.catchUp(nodes.c);
    assertThat(nodes.copy).containsEntry(1, 1);
    nodes.silence(nodes.b);
    nodes.catchUp(nodes.c);
  }

  @Test
  void aNodeWithDamagedEntriesIsMissingUntilAPageCovers() throws IOException {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.c);
    nodes.writeWithout(nodes.c, 1, 1);
    nodes.damageEntries(nodes.a);
    nodes.run(MARGIN_MILLIS);
    needsB(nodes);
  }

  @Test
  void aNodeThatHasMissedTheFirstPageIsMissingUntilAPageCovers() {
    FeedCluster nodes = new FeedCluster();
    Gate silent = nodes.silence(nodes.a);
    nodes.catchUp(nodes.c);
    silent.lose();
    nodes.writeWithout(nodes.c, 1, 1);
    nodes.run(MARGIN_MILLIS);
    needsB(nodes);
  }

  /** Otherwise one more event, such as a decommission, would end the new cursor. */
  @Test
  void theFirstPageWaitsForASlowNode() {
    FeedCluster nodes = new FeedCluster();
    Gate slow = nodes.silence(nodes.a);
    nodes.world.after(TimeUnit.MILLISECONDS.toNanos(600), slow::open);
    nodes.page(nodes.c);
    nodes.run(600);
    nodes.silence(nodes.b);
    nodes.catchUp(nodes.c);
  }

  /** The new stamps of A begin below the position, and have passed it when the consumer is back. */
  @Test
  void aNodeThatHasLostItsStateKnowsNoEarlierPosition() throws IOException {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.c);
    nodes.a.kill();
    nodes.a.disk().flipBit(STATE);
    nodes.a.jumpClock(-TimeUnit.SECONDS.toMicros(140));
    nodes.start(nodes.a);
    nodes.a.jumpClock(TimeUnit.SECONDS.toMicros(140));
    nodes.writeWithout(nodes.c, 1, 1);
    nodes.run(MARGIN_MILLIS + 25_000);
    needsB(nodes);
  }

  @Test
  void twoDamagedCommitLogsEndTheCursor() throws IOException {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.c);
    writeRows(nodes, 0);
    for (SimulatedHost host : List.of(nodes.a, nodes.b)) {
      host.kill();
      for (Path segment : FeedCluster.files(host, ".*/commitlog-.*[.]log")) {
        host.disk().flipBit(segment, 8 * 500);
      }
    }
    nodes.start(nodes.a, nodes.b);
    nodes.run(10_000);
    assertThat(nodes.pages(nodes.c)).startsWith(INVALID_CURSOR).contains("were damaged on");
    nodes.cursor = null;
    assertThat(nodes.page(nodes.c)).contains("Begin again in a few minutes");
  }

  @Test
  void aCursorSurvivesRestartsWithOtherShardsAndClocks() {
    FeedCluster nodes =
        new FeedCluster(true, cluster -> cluster.hosts().forEach(host -> host.setShardCount(7)));
    nodes.run(20_000);
    nodes.catchUp(nodes.c);
    for (int shards = 2; shards <= 3; shards++) {
      writeRows(nodes, 20 * shards);
      for (SimulatedHost host : nodes.cluster.hosts()) {
        host.crash();
        host.setShardCount(shards);
        host.jumpClock(TimeUnit.DAYS.toMicros(shards == 2 ? -2 : 4));
      }
      nodes.start(nodes.a, nodes.b, nodes.c);
      nodes.catchUp(nodes.c);
      assertThat(nodes.copy).hasSize(20 * (shards - 1));
    }
  }

  /** The retention is shorter than the margin, as it is with a very long write timeout. */
  @Test
  void oldEntriesLeaveTheDiskAndEndOnlyOldCursors() {
    FeedCluster nodes =
        new FeedCluster(true, cluster -> cluster.settings().feedRetentionMillis = 60_000);
    nodes.catchUp(nodes.c);
    byte[] old = nodes.cursor;
    writeRows(nodes, 0);
    nodes.cluster.hosts().forEach(nodes::flush);
    assertThat(nodes.cluster.hosts()).noneMatch(host -> FeedCluster.entryFiles(host).isEmpty());
    for (int i = 0; i < 4; i++) {
      nodes.run(47_000);
      nodes.catchUp(nodes.c);
    }
    assertThat(nodes.cluster.hosts()).allMatch(host -> FeedCluster.entryFiles(host).isEmpty());
    nodes.cursor = old;
    assertThat(nodes.page(nodes.c)).startsWith(INVALID_CURSOR).contains("change_feed_retention");
    nodes.cursor = null;
    nodes.copy.clear();
    nodes.catchUp(nodes.c);
    assertThat(nodes.copy).hasSize(20);
  }

  @Test
  void aTableWithoutAFeedWritesNothingForIt() throws IOException {
    FeedCluster nodes = new FeedCluster(false, cluster -> {});
    byte[] state = nodes.a.disk().readAll(STATE);
    writeRows(nodes, 0);
    nodes.run(20_000);
    nodes.flush(nodes.a);
    assertThat(FeedCluster.entryFiles(nodes.a)).isEmpty();
    assertThat(nodes.a.disk().readAll(STATE)).isEqualTo(state);
  }

  private static void endsTheCursor(String why, String... statements) {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.c);
    List.of(statements).forEach(statement -> nodes.execute(nodes.c, statement));
    assertThat(nodes.page(nodes.c)).startsWith(INVALID_CURSOR).contains(why);
  }

  @Test
  void aTruncationEndsTheCursor() {
    endsTheCursor("was truncated", "TRUNCATE ks.t");
    endsTheCursor(
        "was truncated", "ALTER TABLE ks.t WITH allow_auto_snapshot = false", "TRUNCATE ks.t");
  }

  @Test
  void aTimeWithoutTheFeedEndsTheCursor() {
    endsTheCursor(
        "was off", "ALTER TABLE ks.t WITH cdc = false", "ALTER TABLE ks.t WITH cdc = true");
  }

  @Test
  void anotherReplicationEndsTheCursor() {
    endsTheCursor("replication", "ALTER KEYSPACE ks" + RaceCluster.replication(2));
  }

  /** The coordinator has not heard that the feed is off. The other nodes write no entries. */
  @Test
  void eachNodeChecksThatItsFeedIsOn() {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.c);
    nodes.hold(nodes.c, Verb.RAFT, Verb.MUTATION);
    nodes.run(5_000);
    nodes.execute(nodes.a, "ALTER TABLE ks.t WITH cdc = false");
    nodes.execute(nodes.a, "UPDATE ks.t SET v = 1 WHERE k = 1");
    assertThat(nodes.pages(nodes.c)).isNotEqualTo(FeedCluster.COMPLETE);
  }

  /** The restore truncates nothing, so only it can end the cursor. */
  @Test
  void aRestoreEndsTheCursor() {
    FeedCluster nodes =
        new FeedCluster(true, cluster -> cluster.settings().backups = SimulatedBackups.config(0));
    writeRows(nodes, 0);
    assertThat(new SimulatedBackups(nodes.cluster).backUp(nodes.a, "full")).isEmpty();
    nodes.execute(nodes.a, "TRUNCATE ks.t");
    nodes.catchUp(nodes.c);
    assertThat(nodes.copy).isEmpty();
    SimulatedRestore.run(
        nodes.cluster, "full", new RestoreScope("ks", "t", null, null), PresentRows.MERGE);
    nodes.run(200);
    assertThat(nodes.page(nodes.c)).startsWith(INVALID_CURSOR).contains("was restored");
    nodes.cursor = null;
    nodes.catchUp(nodes.c);
    assertThat(nodes.copy).hasSize(20);
  }

  /** An import is one task of the simulator, so the tests take its steps by hand. */
  private static Map<LocalImports, SnapshotImport.Request> prepareImports(FeedCluster nodes)
      throws IOException {
    writeRows(nodes, 0);
    assertThat(new SimulatedBackups(nodes.cluster).backUp(nodes.a, "full")).isEmpty();
    Map<LocalImports, SnapshotImport.Request> begun = new LinkedHashMap<>();
    for (SimulatedHost host : nodes.cluster.hosts()) {
      NodeParts parts = nodes.cluster.node(host).parts();
      LocalImports imports = BackupFeature.of(parts).restore().imports();
      RestoreScope scope = new RestoreScope("ks", "t", null, null);
      RestoreSource source = RestoreSource.of(imports.folder(""), "full", null, scope);
      ImportTargets targets = imports.targets(source, true, Set.of(), "", false);
      begun.put(imports, targets.request(false, false));
      targets.of(source.folder().named(source.backup()).getFirst().origin(), "ks.t");
    }
    return begun;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCrashEndsTheCursorOnlyWhileFilesAreAdded(boolean hasEnded) throws IOException {
    FeedCluster nodes =
        new FeedCluster(false, cluster -> cluster.settings().backups = SimulatedBackups.config(0));
    for (var each : prepareImports(nodes).entrySet()) {
      if (hasEnded) {
        each.getKey().begin(each.getValue(), Callback.ended(() -> {}));
      } else {
        each.getValue().targets().confirm();
      }
    }
    nodes.run(200);
    nodes.execute(nodes.a, "ALTER TABLE ks.t WITH cdc = true");
    nodes.run(200);
    nodes.catchUp(nodes.c);
    for (SimulatedHost host : nodes.cluster.hosts()) {
      host.crash();
      nodes.start(host);
    }
    nodes.run(5_000);
    if (hasEnded) {
      nodes.catchUp(nodes.c);
    } else {
      assertThat(nodes.page(nodes.c)).startsWith(INVALID_CURSOR);
    }
  }

  @Test
  void anImportFailsIfItsTableGetsAFeedMeanwhile() throws IOException {
    FeedCluster nodes =
        new FeedCluster(false, cluster -> cluster.settings().backups = SimulatedBackups.config(0));
    Map<LocalImports, SnapshotImport.Request> begun = prepareImports(nodes);
    nodes.execute(nodes.a, "ALTER TABLE ks.t WITH cdc = true");
    nodes.run(200);
    nodes.catchUp(nodes.c);
    begun.forEach((imports, request) -> {
      assertThatIOException().isThrownBy(request.targets()::confirm).withMessageContaining("miss");
      imports.begin(request, Callback.ended(() -> {}));
    });
    nodes.run(5_000);
    nodes.catchUp(nodes.c); // no rows were added, so no node counts as lost
  }

  /** The entries of each shard are more than one tail may hold. */
  @Test
  void largeEntriesAreReadInSteps() {
    FeedCluster nodes =
        new FeedCluster(true, cluster -> cluster.settings().memtableBytes = 16 << 20);
    nodes.execute(nodes.a, "CREATE TABLE ks.w (k int, c text, PRIMARY KEY (k, c)) WITH cdc = true");
    nodes.await(() -> nodes.cluster.metadata(nodes.c).table("ks", "w") != null);
    Set<Object> keys = new HashSet<>();
    String position = "NOW";
    for (boolean isComplete = false; !isComplete; ) {
      String select = "SELECT k, c FROM ks.w CHANGES AFTER " + position;
      Response page = nodes.send(nodes.c, select, QueryParameters.of(ConsistencyLevel.ONE)).get();
      assertThat(page).isInstanceOf(Response.Rows.class);
      List<List<Object>> rows = CqlClient.values((Response.Rows) page);
      List<Object> end = rows.removeLast();
      rows.forEach(row -> keys.add(row.get(1)));
      isComplete = !position.equals("NOW") && (Boolean) end.get(4);
      for (int k = 0; position.equals("NOW") && k < 100; k++) {
        nodes.execute(
            nodes.a, "INSERT INTO ks.w (k, c) VALUES (%d, '%s')".formatted(k, "x".repeat(30_000)));
      }
      position = "0x" + HexFormat.of().formatHex(((ByteBuffer) end.get(3)).array());
    }
    assertThat(keys).hasSize(100);
  }

  @Test
  void masksAreCheckedForEachPage() {
    FeedCluster nodes = new FeedCluster();
    Role role =
        Role.named(new UUID(0, 1), "anna")
            .withStatus(true, false)
            .withPermissionsOn(Resource.ALL_KEYSPACES, Set.of(Permission.SELECT));
    new Registers(nodes.cluster, new History())
        .change(
            new MetadataChange.ChangeRoles(
                nodes.cluster.metadata().epoch(), List.of(role), new TreeSet<>()));
    nodes.role = role.name();
    nodes.catchUp(nodes.a);
    nodes.execute(nodes.a, "ALTER TABLE ks.t ALTER v MASKED WITH mask_default()");
    nodes.execute(nodes.a, "UPDATE ks.t SET v = 7 WHERE k = 1");
    nodes.catchUp(nodes.a);
    assertThat(nodes.copy).containsEntry(1, 0);
    nodes.execute(nodes.a, "ALTER TABLE ks.t ALTER k MASKED WITH mask_default()");
    assertThat(nodes.page(nodes.a)).contains("has no UNMASK permission");
  }

  @Test
  void aPageDoesNotWaitForAChangeOfAnotherTable() {
    FeedCluster story = new FeedCluster();
    SimulatedHost behind = story.cluster.node(story.c).core().ring().isLeader() ? story.b : story.c;
    story.cluster.shard(behind, 0).execute(story.cluster.node(behind).raft()::stop);
    story.execute(story.a, "CREATE TABLE ks.other (k int PRIMARY KEY)");
    story.catchUp(story.a);
    story.execute(story.a, "UPDATE ks.t SET v = 1 WHERE k = 1");

    assertThat(story.page(behind)).isEqualTo(FeedCluster.COMPLETE);
    assertThat(story.copy).containsEntry(1, 1);
    assertThat(story.cluster.metadata(behind).table("ks", "other")).isNull();
  }
}
