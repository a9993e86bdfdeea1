package io.quorate.simulation;

import static io.quorate.protocol.Response.Failure.INVALID_CURSOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.node.ownership.Rebuild;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.simulation.FeedCluster.Gate;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.sstable.row.RowSizes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a copy is wrong although its page was complete, or a consumer sees keys of
 * another history. {@link FeedMistakes} has the negative controls.
 */
@Tag("soak")
class FeedCopiesTest {
  private static final int KEYS = 20;

  private static void forEachKey(FeedCluster nodes, String cql) {
    QueryParameters local = QueryParameters.of(ConsistencyLevel.LOCAL_QUORUM);
    for (int k = 0; k < KEYS; k++) {
      RaceCluster.lines(nodes.send(nodes.a, cql + " WHERE k = " + k, local).get());
    }
    nodes.run(50);
  }

  @Test
  void aCoordinatorWithAnOldSchemaPassesNoNewColumn() {
    FeedCluster nodes = new FeedCluster();
    nodes.source = "* FROM ks.t";
    nodes.catchUp(nodes.c);
    Gate behind = nodes.hold(nodes.c, Verb.RAFT);
    nodes.hold((from, to, message) ->
        from.equals(nodes.a.name())
            && to.equals(nodes.c.name())
            && LostMessages.asks(message, Verb.MUTATION));
    nodes.run(5_000);
    nodes.execute(nodes.a, "ALTER TABLE ks.t ADD w int");
    forEachKey(nodes, "UPDATE ks.t SET w = 7");
    nodes.world.after(TimeUnit.MILLISECONDS.toNanos(300), behind::open);
    nodes.catchUp(nodes.c);
    assertThat(nodes.copy).hasSize(KEYS);
  }

  // ---- streams ----

  private static void useTopology(FeedCluster nodes, String factors, boolean hasFeed) {
    nodes.execute(nodes.a, "DROP KEYSPACE ks");
    SimulatedRestore.clear(nodes.cluster, _ -> true);
    nodes.execute(
        nodes.a,
        "CREATE KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy', %s}"
            .formatted(factors));
    nodes.execute(nodes.a, "CREATE TABLE ks.t (k int PRIMARY KEY, v int) WITH cdc = " + hasFeed);
    nodes.run(500);
  }

  /** Returns a cluster whose last nodes are in a second data centre, and miss all writes of A. */
  static FeedCluster twoDatacenters(int remoteNodes, boolean hasFeed) {
    FeedCluster nodes =
        new FeedCluster(
            false,
            cluster -> {
              for (int i = 0; i < remoteNodes; i++) {
                cluster.setDatacenter(cluster.addHost(), "remote");
              }
            });
    useTopology(nodes, "'datacenter1': 3, 'remote': " + remoteNodes, hasFeed);
    nodes.hold((from, to, message) ->
        from.equals(nodes.a.name())
            && !to.equals(nodes.b.name())
            && LostMessages.asks(message, Verb.MUTATION));
    return nodes;
  }

  static void rebuild(FeedCluster nodes, SimulatedHost host, Runnable meanwhile) {
    List<String> ended = new ArrayList<>();
    Rebuild rebuild = nodes.cluster.node(host).parts().ownership().rebuild();
    Runnable done = () -> ended.add("done");
    nodes
        .cluster
        .shard(host, 0)
        .execute(() -> rebuild.start("datacenter1", "ks", _ -> {}, ended::add, done));
    meanwhile.run();
    nodes.await(() -> !ended.isEmpty());
    assertThat(ended).containsExactly("done");
  }

  @Test
  void aRebuildDeliversOnlyTheRowsThatWereMissing() {
    FeedCluster nodes = twoDatacenters(1, true);
    SimulatedHost remote = nodes.cluster.hosts().getLast();
    nodes.catchUp(remote);
    forEachKey(nodes, "UPDATE ks.t SET v = 1");
    rebuild(nodes, remote, () -> {});
    nodes.catchUp(remote);
    assertThat(nodes.copy).hasSize(KEYS);
    nodes.changes.clear();
    rebuild(nodes, remote, () -> {});
    nodes.catchUp(remote);
    assertThat(nodes.changes).isEmpty();
  }

  @Test
  void aFeedThatBeginsDuringARebuildGetsItsRows() {
    FeedCluster nodes = twoDatacenters(1, false);
    SimulatedHost remote = nodes.cluster.hosts().getLast();
    forEachKey(nodes, "UPDATE ks.t SET v = 1");
    Gate files = nodes.hold((from, to, message) -> LostMessages.asks(message, Verb.READ_FILES));
    Runnable begin =
        () -> {
          nodes.run(1_000);
          nodes.execute(remote, "ALTER TABLE ks.t WITH cdc = true");
          nodes.catchUp(remote);
          files.open();
        };
    rebuild(nodes, remote, begin);
    nodes.catchUp(remote);
    assertThat(nodes.copy).hasSize(KEYS);
  }

  @Test
  void filesThatWereInstalledBeforeACrashReachANewFeed() {
    FeedCluster nodes = twoDatacenters(3, false);
    SimulatedHost other = nodes.cluster.hosts().get(3);
    SimulatedHost remote = nodes.cluster.hosts().getLast();
    forEachKey(nodes, "UPDATE ks.t SET v = 1");
    Gate files = nodes.hold((from, to, message) -> LostMessages.asks(message, Verb.READ_FILES));
    Rebuild first = nodes.cluster.node(remote).parts().ownership().rebuild();
    nodes
        .cluster
        .shard(remote, 0)
        .execute(() -> first.start("datacenter1", "ks", _ -> {}, _ -> {}, () -> {}));
    nodes.run(1_000);
    remote.hangDisk(TimeUnit.SECONDS.toNanos(30));
    files.open();
    nodes.run(500);
    nodes.execute(other, "ALTER TABLE ks.t WITH cdc = true");
    nodes.catchUp(other);
    assertThat(nodes.copy).isEmpty();
    List<String> released = new ArrayList<>();
    Gate installed =
        nodes.hold((from, to, message) ->
            from.equals(remote.name())
                && LostMessages.asks(message, Verb.RELEASE_FILES)
                && released.add(to));
    nodes.await(() -> !released.isEmpty());
    remote.crash();
    installed.lose();
    nodes.start(remote);
    rebuild(nodes, remote, () -> {});
    nodes.catchUp(remote);
    nodes.catchUp(remote);
    assertThat(nodes.copy).hasSize(KEYS);
  }

  private static void replace(FeedCluster nodes, SimulatedHost dead) {
    nodes.run(15_000);
    SimulatedHost added = nodes.cluster.addReplacement(dead);
    nodes.cluster.setDatacenter(added, nodes.cluster.datacenter(dead));
    nodes.start(added);
  }

  @Test
  void aReplacementDeliversTheRowsOfAnotherDataCentre() {
    FeedCluster nodes = twoDatacenters(3, true);
    SimulatedHost remote = nodes.cluster.hosts().get(3);
    SimulatedHost dead = nodes.cluster.hosts().getLast();
    nodes.catchUp(remote);
    forEachKey(nodes, "UPDATE ks.t SET v = 1");
    dead.kill();
    replace(nodes, dead);
    nodes.catchUp(remote);
    assertThat(nodes.copy).hasSize(KEYS);
  }

  /** A and B have a rack each. Two further nodes share the rack of C. */
  private static FeedCluster threeRacks() {
    FeedCluster nodes =
        new FeedCluster(
            false,
            cluster -> {
              cluster.addHost();
              cluster.addHost();
              cluster.settings(cluster.hosts().get(0)).rack = "a";
              cluster.settings(cluster.hosts().get(1)).rack = "b";
              cluster.settings().ownershipPolicy = new OwnershipPolicy(1_000, 0);
            });
    useTopology(nodes, "'datacenter1': 3", true);
    nodes.catchUp(nodes.a);
    return nodes;
  }

  @Test
  void aCursorSurvivesTheReplacementOfTwoNodesOfOneRack() {
    FeedCluster nodes = threeRacks();
    List<SimulatedHost> dead = List.copyOf(nodes.cluster.hosts().subList(3, 5));
    byte[] sleeping = nodes.cursor;
    dead.forEach(SimulatedHost::kill);
    forEachKey(nodes, "UPDATE ks.t SET v = 1");
    for (SimulatedHost host : dead) {
      replace(nodes, host);
      nodes.catchUp(nodes.a);
    }
    nodes.cursor = sleeping;
    nodes.copy.clear();
    nodes.catchUp(nodes.a);
    assertThat(nodes.copy).hasSize(KEYS);
  }

  @Test
  void theReplacementOfTwoReplicasEndsASleepingCursor() {
    FeedCluster nodes = threeRacks();
    for (SimulatedHost host : List.of(nodes.b, nodes.c)) {
      host.kill();
      replace(nodes, host);
    }
    assertThat(nodes.page(nodes.a)).startsWith(INVALID_CURSOR).contains("2 nodes were removed");
  }

  // ---- clocks ----

  @Test
  void aFastClockDeletesNoRow() {
    startsWithAWrongClock(2);
  }

  @Test
  void aSlowClockProlongsNoTtl() {
    startsWithAWrongClock(-2);
  }

  private static void startsWithAWrongClock(int hours) {
    FeedCluster nodes = new FeedCluster();
    nodes.source = "k, ttl(v) FROM ks.t";
    nodes.catchUp(nodes.c);
    forEachKey(nodes, "UPDATE ks.t USING TTL 3600 SET v = 1");
    nodes.c.kill();
    nodes.c.jumpClock(TimeUnit.HOURS.toMicros(hours));
    Gate clocks = nodes.hold(nodes.c, Verb.CLOCK);
    nodes.start(nodes.c);
    String unconfirmed = nodes.page(nodes.c);
    clocks.lose();
    nodes.run(10_000);
    nodes.catchUp(nodes.c);
    assertThat(nodes.copy.values()).hasSize(KEYS).allMatch(ttl -> ttl > 3_500 && ttl <= 3_600);
    assertThat(unconfirmed).contains("no other node confirms the clock");
  }

  // ---- large rows ----

  private static String elements(int count) {
    return IntStream.range(0, count)
        .mapToObj(Integer::toString)
        .collect(Collectors.joining(",", "{", "}"));
  }

  /** Returns the different changes up to a complete page. */
  private static List<String> changesOfLargeRows(FeedCluster nodes, int leastPages) {
    nodes.changes.clear();
    int pages = 1;
    for (String outcome = nodes.page(nodes.c); !outcome.equals(FeedCluster.COMPLETE); pages++) {
      assertThat(outcome).isEqualTo(FeedCluster.INCOMPLETE);
      assertThat(pages).isLessThan(100);
      outcome = nodes.page(nodes.c);
    }
    assertThat(pages).isGreaterThanOrEqualTo(leastPages);
    return nodes.changes.stream().distinct().toList();
  }

  /** The links are so slow that pages end between the rows, in the entries and in the scan. */
  @Test
  void onlyLiveCellsMakeARowTooLarge() {
    FeedCluster nodes =
        new FeedCluster(
            true, cluster -> cluster.settings().rowSizes = new RowSizes(256, 128, 1_000, 2_000));
    nodes.execute(
        nodes.a,
        "CREATE TABLE ks.w (k int, c int, s set<int>, PRIMARY KEY (k, c)) WITH cdc = true");
    nodes.run(200);
    nodes.source = "k, s, c FROM ks.w";
    nodes.catchUp(nodes.c);
    List<String> existing = new ArrayList<>();
    for (int k = 0; k < 2; k++) {
      String update = "UPDATE ks.w SET s = s %s WHERE k = " + k + " AND c IN (%s)";
      nodes.execute(nodes.a, update.formatted("+ " + elements(301), "0, 1, 2, 3"));
      nodes.execute(nodes.a, update.formatted("- " + elements(300), "0, 1, 3"));
      nodes.execute(nodes.a, update.formatted("- {300}", "1"));
      existing.add("[row, " + k + ", [300], 0]");
      existing.add("[too large, " + k + ", null, 2]");
      existing.add("[row, " + k + ", [300], 3]");
    }
    nodes.world.links().latency(30_000_000, 31_000_000);
    assertThat(changesOfLargeRows(nodes, 3))
        .containsAll(existing)
        .contains("[delete, 0, null, 1]", "[delete, 1, null, 1]")
        .hasSize(8);
    nodes.run(125_000); // so only the scan finds the rows
    nodes.cursor = null;
    assertThat(changesOfLargeRows(nodes, 4)).containsExactlyInAnyOrderElementsOf(existing);

    Gate missed = nodes.hold(nodes.c, Verb.MUTATION);
    nodes.execute(nodes.a, "DELETE FROM ks.w WHERE k = 0 AND c = 2");
    missed.lose();
    assertThat(changesOfLargeRows(nodes, 1)).containsExactly("[delete, 0, null, 2]");
  }

  @Test
  void aPauseMakesNoRowTooLarge() {
    FeedCluster nodes =
        new FeedCluster(
            true, cluster -> cluster.settings().rowSizes = new RowSizes(256, 128, 1_000, 2_000));
    nodes.execute(
        nodes.a, "CREATE TABLE ks.w (k int PRIMARY KEY, s set<int>, v int) WITH cdc = true");
    nodes.run(200);
    nodes.source = "k, s, v FROM ks.w";
    nodes.catchUp(nodes.c);
    byte[] before = nodes.cursor;
    nodes.execute(nodes.a, "UPDATE ks.w SET v = 1, s = s - " + elements(2_000) + " WHERE k = 0");
    nodes.world.links().latency(5_000_000, 5_100_000);
    for (int millis = 500; millis < 10_000; millis += 500) {
      long pauseNanos = TimeUnit.MILLISECONDS.toNanos(millis);
      nodes.cursor = before;
      nodes.world.after(TimeUnit.MILLISECONDS.toNanos(80), () -> nodes.c.pause(pauseNanos));
      nodes.page(nodes.c); // a long pause makes it fail
      nodes.run(5_000);
    }
    assertThat(nodes.changes).containsOnly("[row, 0, null, 1]");
  }

  // ---- other histories ----

  /** Changes the id and the stamp of each position in the cursor, as a superuser can. */
  private static void forge(FeedCluster nodes, ObjIntConsumer<ByteBuffer> atId) {
    nodes.cursor = nodes.cluster.metadata().seal().open(new UUID(0, 0), nodes.cursor);
    ByteBuffer cursor = ByteBuffer.wrap(nodes.cursor);
    int end = cursor.capacity() - Integer.BYTES;
    int[] ids =
        IntStream.range(0, end - 16)
            .filter(at ->
                nodes.cluster.metadata().node(new UUID(cursor.getLong(at), cursor.getLong(at + 8)))
                    != null)
            .toArray();
    assertThat(ids).hasSize(3);
    IntStream.of(ids).forEach(at -> atId.accept(cursor, at));
    CRC32C crc = new CRC32C();
    crc.update(nodes.cursor, 0, end);
    cursor.putInt(end, (int) crc.getValue());
  }

  private static void hidesEarlierKeys(String... statements) {
    FeedCluster nodes = new FeedCluster();
    forEachKey(nodes, "DELETE FROM ks.t");
    List.of(statements).forEach(statement -> nodes.execute(nodes.c, statement));
    nodes.execute(nodes.c, "UPDATE ks.t SET v = 1 WHERE k = 99");
    nodes.catchUp(nodes.c);
    assertThat(nodes.changes).containsOnly("[row, 99, 1]");
    nodes.changes.clear();
    forge(nodes, (cursor, at) -> cursor.putLong(at + 16, 1));
    nodes.catchUp(nodes.c);
    assertThat(nodes.changes).containsOnly("[row, 99, 1]");
  }

  @Test
  void noCursorSeesTruncatedKeys() {
    hidesEarlierKeys("TRUNCATE ks.t");
    hidesEarlierKeys("ALTER TABLE ks.t WITH allow_auto_snapshot = false", "TRUNCATE ks.t");
  }

  @Test
  void noCursorSeesTheKeysOfAnEarlierFeed() {
    hidesEarlierKeys("ALTER TABLE ks.t WITH cdc = false", "ALTER TABLE ks.t WITH cdc = true");
  }

  @Test
  void aCursorIsInvalidAlthoughItsEpochNeverComes() {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.c);
    int datacenterAt = 1 + 8 + 16 + 8;
    forge(
        nodes,
        (cursor, _) -> {
          int epochAt = datacenterAt + 2 + cursor.getShort(datacenterAt) + 16;
          cursor.putLong(epochAt, 50_000);
        });
    assertThat(nodes.page(nodes.c)).startsWith(INVALID_CURSOR).contains("another cluster");
  }

  @Test
  void aCursorOfOtherNodesIsInvalid() {
    FeedCluster nodes = new FeedCluster();
    nodes.catchUp(nodes.c);
    forge(nodes, (cursor, at) -> cursor.putLong(at, 1));
    assertThat(nodes.page(nodes.c)).startsWith(INVALID_CURSOR).contains("another cluster");
  }
}
