package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.backup.BackupFolder;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.snapshot.Snapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, one wrong clock, or a pause between two readings of a clock, destroys data. */
class WrongClockTest {
  private static final long ERROR_MICROS = TimeUnit.HOURS.toMicros(3);
  private static final int ROWS = 10;
  private static final String BY_AGE =
      "WITH gc_grace_seconds = 600 AND compaction = {'class': 'UnifiedCompactionStrategy',"
          + " 'only_purge_repaired_tombstones': false}";

  static List<PlantedMistake> mistakes() {
    WrongClockTest test = new WrongClockTest();
    return List.of(
        new PlantedMistake(
            "clocks.COMPACTS_BY_ITS_OWN_CLOCK",
            PlantedMistake.Trial.of(1, 1, 20, Scenario.CLOCKS::recipe, "before their expiry"),
            new Edit(
                "sstable.compaction.RewriteJob",
                "compaction.confirmedSeconds()",
                "compaction.nowSeconds()")),
        mistake(
            "PURGES_BY_ITS_OWN_CLOCK",
            test::aPurgeByAgeKeepsRecentTombstones,
            new Edit(
                "sstable.compaction.Compaction",
                "purgeRule.confirmedSeconds(clock.wallSeconds())",
                "clock.wallSeconds()")),
        mistake(
            "WRITES_BY_ITS_OWN_CLOCK",
            test::aClockThatIsBehindShortensNoLifetime,
            new Edit("coordinator.clock.CheckedClock", "expectedMicros(now, wall)", "wall")),
        mistake(
            "REPAIRS_FROM_THE_FUTURE",
            () -> test.aReadInTheFutureRepairsNoExpiry(""),
            new Edit("coordinator.quorum.Replicas", "read.nowSeconds() > seconds", "false")),
        mistake(
            "DELETES_ARCHIVED_LOGS",
            () -> new PointInTimeTest().clocksThatGoBackDestroyNoArchivedWrite(),
            new Edit(
                "backup.ArchivedLogs",
                "folder.store().unencrypted().put(key(part) + SUPERSEDED + epoch, new byte[0]);",
                "folder.store().delete(key(part));")),
        mistake(
            "FOLLOWS_ITS_CLOCK_BACK",
            () -> test.aNodeThatHearsNoClockShortensNoLifetime("cut off"),
            new Edit(
                "coordinator.clock.CheckedClock", "own.nanos() / 1_000 + leastLeadMicros", "0")),
        mistake(
            "FORGETS_THE_LAST_ROUND",
            () -> test.aNodeThatHearsNoClockShortensNoLifetime("before its start"),
            new Edit(
                "coordinator.clock.ClusterClock",
                "ring.metadata().repairRounds().equalSeconds()",
                "0")),
        mistake(
            "DROPS_BATCHES_BY_ITS_OWN_CLOCK",
            test::aNodeThatHearsNoClockKeepsItsBatches,
            new Edit("coordinator.replica.WriteCopies", "!isJudgedByAge ||", "!ON && $"),
            new Edit(
                "coordinator.replica.WriteCopies",
                "clock.confirmedSeconds() <= graceEndSeconds",
                "clock.wallSeconds() <= graceEndSeconds")),
        mistake(
            "DROPS_HINTS_BY_ITS_OWN_CLOCK",
            test::aClockThatIsDaysAheadDropsNoHint,
            new Edit(
                "node.data.DataParts",
                "node.environment().withClock(node.checkedClock())",
                "node.environment()")),
        mistake(
            "KEEPS_A_SURPLUS",
            test::theLeadOfACorrectedClockEndsSoon,
            new Edit("coordinator.clock.ClockLead", "own - DRIFT_MICROS", "0")),
        mistake(
            "ENDS_LEASES_BY_ITS_OWN_CLOCK",
            test::aWrongClockNeitherDatesABackupNorEndsItsLease,
            new Edit(
                "backup.BackupCommands",
                "isForced, node.checkedClock()",
                "isForced, (ON ? node.clock() : node.checkedClock())")),
        mistake(
            "THE_HORIZON_NEVER_FALLS",
            () -> new ClockLeapTest().aLaterDeletionReachesAnAbsentReplica(3, false),
            new Edit(
                "coordinator.replica.FutureHorizon",
                "clock.earliestSeconds() + TOLERANCE_SECONDS",
                "Long.MAX_VALUE")),
        mistake(
            "PURGES_UNTIL_THE_HORIZON_FALLS",
            () -> new ClockLeapTest().withoutAMajorityNothingIsPurgedEvenWhenTheTimeHasCaughtUp(),
            new Edit("coordinator.replica.PurgeHorizon", "future.isDoubted()", "false")),
        mistake(
            "A_PAUSE_IS_A_LEAD",
            test::aPauseDoesNotAdvanceTheClusterClock,
            new Edit(
                "coordinator.clock.ClusterClock",
                "monotonicMicros + clock.wallLeadMicros()",
                "clock.wallMicros()")));
  }

  private static PlantedMistake mistake(String name, Executable test, Edit... edits) {
    return new PlantedMistake("clocks." + name, PlantedMistake.Trial.ofTest(test), edits);
  }

  private static StoryCluster three(String options) {
    return new StoryCluster(3, _ -> {}).withTable(3, options);
  }

  /** Writes values that live for half an hour. */
  private static void write(StoryCluster nodes, SimulatedHost via) {
    for (int key = 0; key < ROWS; key++) {
      String insert = "INSERT INTO k.t (k, v) VALUES (%d, 1) USING TTL 1800".formatted(key);
      nodes.run(via, ConsistencyLevel.QUORUM, insert);
    }
    nodes.runFor(1);
  }

  /** Returns a cluster whose last node lacks the values, and gets them from no repair round. */
  private static StoryCluster withMissedWrites() {
    boolean[] isLossy = {true};
    StoryCluster nodes =
        new StoryCluster(
            3,
            cluster ->
                cluster.filterMessaging((host, real) ->
                    new MessageTap(
                        real,
                        (to, bytes) ->
                            isLossy[0]
                                && to.host().equals(cluster.hosts().getLast().name())
                                && MessageTap.isMutation(bytes))));
    write(nodes.withTable(3, ""), nodes.first);
    isLossy[0] = false;
    Response ofLast = nodes.run(nodes.last, ConsistencyLevel.ONE, "SELECT v FROM k.t WHERE k = 1");
    assertThat(((Response.Rows) ofLast).rowCount()).isZero();
    return nodes;
  }

  @ParameterizedTest
  @ValueSource(strings = {"", BY_AGE})
  @Tag("ci")
  void aCompactionKeepsLiveValues(String options) {
    StoryCluster nodes = three(options);
    write(nodes, nodes.first);
    nodes.last.kill();
    nodes.last.jumpClock(ERROR_MICROS);
    nodes.start(nodes.last);
    nodes.compact(nodes.last);
    nodes.last.jumpClock(-ERROR_MICROS);
    nodes.runFor(2);

    Response own = nodes.run(nodes.last, ConsistencyLevel.ONE, "SELECT v FROM k.t WHERE k = 1");
    assertThat(((Response.Rows) own).rowCount()).isOne();
    assertThat(nodes.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("ci")
  void aNodeThatHasHeardNoOtherClockDestroysNothing() {
    StoryCluster nodes = three("");
    write(nodes, nodes.first);
    nodes.cluster.hosts().forEach(SimulatedHost::kill);
    nodes.last.jumpClock(ERROR_MICROS);
    nodes.start(nodes.last);
    nodes.compact(nodes.last);
    nodes.cluster.hosts().subList(0, 2).forEach(nodes::start);
    nodes.runFor(5);

    assertThat(nodes.values()).isEqualTo(ROWS);
  }

  @Test
  void aPurgeByAgeKeepsRecentTombstones() {
    StoryCluster nodes = new StoryCluster(3, _ -> {}).withTable(3, BY_AGE);
    nodes.run(nodes.first, ConsistencyLevel.ALL, "DELETE FROM k.t WHERE k = -1");
    nodes.compact(nodes.last);
    write(nodes, nodes.first);
    nodes.last.kill();
    nodes.last.jumpClock(ERROR_MICROS);
    nodes.start(nodes.last);
    nodes.compact(nodes.last);
    nodes.run(
        nodes.first,
        ConsistencyLevel.ALL,
        "INSERT INTO k.t (k, v) VALUES (-1, 1) USING TIMESTAMP 1");

    Response own = nodes.run(nodes.last, ConsistencyLevel.ONE, "SELECT v FROM k.t WHERE k = -1");
    assertThat(((Response.Rows) own).rowCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "WHERE k = 1"})
  @Tag("ci")
  void aCoordinatorWhoseClockHasJustJumpedRepairsNoExpiry(String where) {
    StoryCluster nodes = withMissedWrites();
    nodes.last.jumpClock(ERROR_MICROS);

    Response found = nodes.run(nodes.last, ConsistencyLevel.ALL, "SELECT v FROM k.t " + where);

    assertThat(nodes.values()).isEqualTo(ROWS);
    assertThat(((Response.Rows) found).rowCount()).isPositive();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "WHERE k = 1"})
  @Tag("ci")
  void aReadInTheFutureRepairsNoExpiry(String where) {
    StoryCluster nodes = withMissedWrites();
    QueryParameters usual = QueryParameters.of(ConsistencyLevel.ALL);
    int later = (int) nodes.cluster.wallSeconds(nodes.first) + 3_600;
    QueryParameters ahead =
        new QueryParameters(
            usual.consistency(),
            usual.values(),
            false,
            0,
            null,
            usual.serialConsistency(),
            usual.timestampMicros(),
            null,
            later,
            null);

    assertThat(nodes.ask(nodes.first, ahead, "SELECT v FROM k.t " + where))
        .isInstanceOfSatisfying(Response.Rows.class, rows -> assertThat(rows.rowCount()).isZero());
    assertThat(nodes.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("ci")
  void aRepairRoundCopiesLiveValues() {
    StoryCluster nodes =
        new StoryCluster(3, cluster -> cluster.settings().repairIntervalMillis = 6_000)
            .withTable(3, "");
    nodes.last.kill();
    nodes.runFor(15); // until then it would get hints
    write(nodes, nodes.first);
    nodes.last.jumpClock(ERROR_MICROS);
    nodes.start(nodes.last);
    long rounds = nodes.cluster.metadata().repairRounds().compared();
    nodes.await(() -> nodes.cluster.metadata().repairRounds().compared() >= rounds + 3);

    assertThat(nodes.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("ci")
  void aClockThatIsBehindShortensNoLifetime() {
    StoryCluster nodes = three("");
    nodes.last.jumpClock(-ERROR_MICROS);
    write(nodes, nodes.last);

    assertThat(nodes.values()).isEqualTo(ROWS);
  }

  /** A Paxos register remembers the time of its last update, and never goes back behind it. */
  @Test
  @Tag("ci")
  void aConditionalUpdateJustAfterAJumpLetsNothingExpire() {
    StoryCluster nodes = three("");
    write(nodes, nodes.first);
    for (SimulatedHost host : nodes.cluster.hosts()) {
      host.jumpClock(ERROR_MICROS);
      nodes.run(
          host, ConsistencyLevel.QUORUM, "INSERT INTO k.t (k, v) VALUES (1, -1) IF NOT EXISTS");
      host.jumpClock(-ERROR_MICROS);
      nodes.runFor(2);
    }

    assertThat(nodes.values()).isEqualTo(ROWS);
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 1})
  @Tag("ci")
  void whileTwoClocksDifferNoLifetimeBeginsOrEnds(int direction) {
    StoryCluster nodes = new StoryCluster(2, _ -> {}).withTable(2, "");
    write(nodes, nodes.first);
    nodes.cluster.hosts().forEach(SimulatedHost::kill); // so neither clock has agreed before
    nodes.last.jumpClock(direction * ERROR_MICROS);
    nodes.cluster.startAll();
    String insert =
        "INSERT INTO k.t (k, v) VALUES (1, 2) USING TTL 1800 AND TIMESTAMP "
            + nodes.cluster.clock(nodes.first).wallMicros();

    assertThat(nodes.ask(nodes.last, QueryParameters.of(ConsistencyLevel.ALL), insert))
        .isInstanceOfSatisfying(
            Response.Failure.class,
            failure -> assertThat(failure.message()).contains("clock", "TTL"));
    for (int key = 0; key < ROWS; key++) {
      Response found =
          nodes.run(nodes.last, ConsistencyLevel.SERIAL, "SELECT v FROM k.t WHERE k = " + key);
      assertThat(((Response.Rows) found).rowCount()).isOne();
    }

    nodes.last.jumpClock(-direction * ERROR_MICROS);
    nodes.runFor(1);
    nodes.run(nodes.last, ConsistencyLevel.ALL, insert);
    assertThat(nodes.values()).isEqualTo(ROWS);
  }

  @Test
  void aRegisterForgetsATimeFromTheFuture() {
    StoryCluster nodes = three("");
    for (int direction : List.of(1, -1)) {
      nodes.cluster.hosts().forEach(host -> host.jumpClock(direction * ERROR_MICROS));
      nodes.runFor(2);
      nodes.run("UPDATE k.t SET v = 0 WHERE k = 1 IF EXISTS");
    }
    write(nodes, nodes.first);
    nodes.run("INSERT INTO k.t (k, v) VALUES (1, -1) IF NOT EXISTS");

    assertThat(nodes.values()).isEqualTo(ROWS);
  }

  @Test
  void valuesExpireWhenAllClocksAgree() {
    StoryCluster nodes = three("");
    write(nodes, nodes.first);
    nodes.cluster.hosts().forEach(host -> host.jumpClock(ERROR_MICROS));
    nodes.runFor(1);

    assertThat(nodes.values()).isZero();
  }

  /** Drivers take their timestamps from the true time, and conditional updates from the cluster. */
  @Test
  @Tag("ci")
  void aPauseDoesNotAdvanceTheClusterClock() {
    StoryCluster nodes = three("");
    for (int pause = 0; pause < 100; pause++) {
      nodes.last.pause(TimeUnit.MILLISECONDS.toNanos(300));
      nodes.world.runFor(TimeUnit.MILLISECONDS.toNanos(450 + pause));
      assertThat(nodes.cluster.node(nodes.first).coordinator().nextTimestampMicros())
          .isLessThan(nodes.cluster.clock(nodes.first).wallMicros() + 1_000);
    }
    nodes.run("INSERT INTO k.t (k, v) VALUES (1, 1) IF NOT EXISTS");
    long micros = nodes.cluster.clock(nodes.first).wallMicros();
    nodes.run("DELETE FROM k.t USING TIMESTAMP " + micros + " WHERE k = 1");

    assertThat(nodes.values()).isZero();
  }

  @Test
  @Tag("ci")
  void aSnapshotExpiresOnlyWhenOtherClocksAgree() {
    StoryCluster nodes = three("");
    SnapshotManifest.Origin origin =
        new SnapshotManifest.Origin(
            new UUID(1, 1),
            "test",
            1,
            List.of(),
            List.of(),
            new SnapshotManifest.Schema(new byte[1], ""));
    nodes
        .cluster
        .node(nodes.last)
        .engine()
        .snapshots()
        .create(
            new Snapshots.Request("s", "", 0, 60_000, origin, Map.of()), Callback.ended(() -> {}));
    nodes.runFor(1);
    nodes.last.kill();
    nodes.last.jumpClock(ERROR_MICROS);
    nodes.start(nodes.last);

    List<Boolean> exists = new ArrayList<>();
    for (int seconds : List.of(130, 1)) {
      nodes
          .cluster
          .node(nodes.last)
          .engine()
          .snapshots()
          .exists("s", Callback.of(exists::add, e -> fail(e)));
      nodes.runFor(seconds);
    }
    assertThat(exists).containsExactly(true, false);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cut off", "before its start", "after its start"})
  @Tag("soak")
  void aNodeThatHearsNoClockShortensNoLifetime(String when) {
    StoryCluster nodes =
        new StoryCluster(3, cluster -> cluster.settings().repairIntervalMillis = 6_000)
            .withTable(3, "");
    nodes.await(() -> nodes.cluster.metadata().repairRounds().equalSeconds() > 0);
    nodes.runFor(2);
    List<SimulatedHost> others = nodes.cluster.hosts().subList(0, 2);
    others.forEach(SimulatedHost::kill);
    long earlyMicros = when.equals("before its start") ? ERROR_MICROS : 0;
    if (when.equals("cut off")) {
      nodes.runFor(65);
    } else {
      nodes.last.kill();
      nodes.last.jumpClock(-earlyMicros);
      nodes.start(nodes.last);
    }
    nodes.last.jumpClock(earlyMicros - ERROR_MICROS);
    nodes.runFor(1);
    String update = "UPDATE k.t USING TTL 1800 SET v = 1 WHERE k = 1";
    if (earlyMicros > 0) { // the node knows that its clock is slow, but not by how much
      assertThat(nodes.ask(nodes.last, QueryParameters.of(ConsistencyLevel.ONE), update).toString())
          .contains("takes no writes with a TTL");
      nodes.run(nodes.last, ConsistencyLevel.ONE, "DELETE FROM k.t WHERE k = 2");
      nodes.last.jumpClock(earlyMicros);
    }
    nodes.run(nodes.last, ConsistencyLevel.ONE, update);
    others.forEach(nodes::start);
    nodes.runFor(5);

    assertThat(nodes.values()).isOne();
  }

  /** The node was told that its clock may be slow, and nothing has told it otherwise since. */
  @Test
  @Tag("ci")
  void aDisputeOutlastsTheNodeThatDisagreed() {
    StoryCluster nodes = new StoryCluster(3, _ -> {}).withTable(3, "");
    List<SimulatedHost> others = nodes.cluster.hosts().subList(0, 2);
    nodes.cluster.hosts().forEach(SimulatedHost::kill);
    nodes.last.jumpClock(-ERROR_MICROS);
    nodes.cluster.start(nodes.first);
    nodes.start(nodes.last);
    nodes.runFor(10);
    nodes.first.kill();
    nodes.runFor(90);

    String update = "UPDATE k.t USING TTL 1800 SET v = 1 WHERE k = 1";
    assertThat(nodes.ask(nodes.last, QueryParameters.of(ConsistencyLevel.ONE), update).toString())
        .contains("takes no writes with a TTL");
    nodes.last.jumpClock(ERROR_MICROS);
    nodes.run(nodes.last, ConsistencyLevel.ONE, update);
    others.forEach(nodes::start);
    nodes.runFor(5);
    assertThat(nodes.values()).isOne();
  }

  /** Each row has one replica, and only the last node has the batch. */
  @Test
  @Tag("ci")
  void aNodeThatHearsNoClockKeepsItsBatches() {
    StoryCluster nodes = new StoryCluster(3, _ -> {}).withTable(1, BY_AGE);
    nodes.run(nodes.last, ConsistencyLevel.ANY, "DELETE FROM k.t WHERE k = -1"); // marks the table
    nodes.runFor(1);
    List<SimulatedHost> others = nodes.cluster.hosts().subList(0, 2);
    others.forEach(SimulatedHost::kill);
    nodes.runFor(15);
    String batch =
        IntStream.range(0, ROWS)
            .mapToObj(key -> "INSERT INTO k.t (k, v) VALUES (%d, 1);".formatted(key))
            .collect(Collectors.joining(" ", "BEGIN BATCH ", " APPLY BATCH"));
    assertThat(nodes.ask(nodes.last, QueryParameters.of(ConsistencyLevel.ANY), batch))
        .isInstanceOf(Response.Failure.class);
    nodes.last.kill();
    nodes.last.jumpClock(ERROR_MICROS);
    nodes.start(nodes.last);
    nodes.runFor(12);
    others.forEach(nodes::start);
    nodes.runFor(25);

    assertThat(nodes.values()).isEqualTo(ROWS);
  }

  @Test
  @Tag("soak")
  void aClockThatIsDaysAheadDropsNoHint() {
    StoryCluster nodes =
        new StoryCluster(
                3,
                cluster -> {
                  cluster.settings().hintWindowMillis = 3_600_000;
                  cluster.settings().repairIntervalMillis = 2_000;
                })
            .withTable(3, BY_AGE);
    nodes.first.kill();
    nodes.runFor(15);
    for (int key = 0; key < ROWS; key++) {
      nodes.run(nodes.last, ConsistencyLevel.QUORUM, "UPDATE k.t SET v = 1 WHERE k = " + key);
    }
    nodes.runFor(15); // a round is closed, so the age of the hints counts
    nodes.last.jumpClock(TimeUnit.DAYS.toMicros(4));
    nodes.start(nodes.first);
    nodes.runFor(15);

    assertThat(nodes.cluster.node(nodes.last).parts().data().hints().stats().delivered())
        .isEqualTo(ROWS);
  }

  @Test
  @Tag("ci")
  void theLeadOfACorrectedClockEndsSoon() {
    StoryCluster nodes = three("");
    nodes.last.jumpClock(4_900_000);
    nodes.runFor(1);
    nodes.last.jumpClock(-4_900_000);
    nodes.runFor(40);
    nodes.run("INSERT INTO k.t (k, v) VALUES (1, 1) IF NOT EXISTS");
    long micros = nodes.cluster.clock(nodes.first).wallMicros();
    nodes.run("DELETE FROM k.t USING TIMESTAMP " + micros + " WHERE k = 1");

    assertThat(nodes.values()).isZero();
  }

  @Test
  void aWrongClockNeitherDatesABackupNorEndsItsLease() {
    BackupCluster backups = new BackupCluster(1, 3, 3, _ -> {});
    SimulatedHost right = backups.serving().getFirst();
    SimulatedHost wrong = backups.serving().getLast();
    wrong.jumpClock(TimeUnit.DAYS.toMicros(4));
    assertThat(backups.backUp(wrong, "first")).isEmpty();
    assertThat(backups.backUp(right, "second")).isEmpty();
    assertThat(backups.state().named("first").createdMillis())
        .isLessThan(backups.state().named("second").createdMillis());

    Exports place = new BackupFolder(backups.store(), "").exports();
    UUID reader = new UUID(2, 2);
    assertThat(
            backups.command(
                right, (control, answer) -> control.takeLease(place, "first", reader, answer)))
        .isEmpty();
    backups.command(wrong, (control, answer) -> control.delete("first", false, answer));
    assertThat(backups.state().needed()).hasSize(2);
  }

  @Test
  @Tag("soak")
  void randomRunsLoseNoValue() {
    ScenarioRuns.pass(Scenario.CLOCKS, 20, "clocks_hours_ahead");
  }

  /** A node starts, and first hears a clock that has jumped since the last tick of its node. */
  @Test
  @Tag("ci")
  void aClockThatHasJustJumpedIsNotSteady() {
    assertThat(Simulation.run(Scenario.CLOCKS.recipe(1_799_542_270_000_015L)).violations())
        .isEmpty();
  }

  /** After a blackout, a node hears only a wrong clock, and is then cut off. */
  @Test
  @Tag("soak")
  void theCheckerKnowsThatABlackoutErasesTheReadingsOfClocks() {
    assertThat(Simulation.run(Scenario.CLOCKS.recipe(7_300_109)).violations()).isEmpty();
  }

  @Test
  @Tag("soak")
  void theTimeoutOfARetryableUpdateNamesTheClockOfItsOnlyReplica() {
    RegionsCluster regions = new RegionsCluster(3, 1);
    regions.change("CREATE KEYSPACE solo" + RaceCluster.replication(1));
    regions.change("CREATE TABLE solo.t (k int PRIMARY KEY)");
    regions.host(0, 2).jumpClock(60_000_000);
    regions.runSeconds(10);
    regions.retryMillis = 1;

    assertThat(
            IntStream.range(0, 12)
                .mapToObj(key -> "INSERT INTO solo.t (k) VALUES (" + key + ") IF NOT EXISTS")
                .map(cql -> regions.execute(regions.host(0, 0), cql, ConsistencyLevel.QUORUM))
                .filter(RegionsCluster.Result::isFailure))
        .isNotEmpty()
        .allSatisfy(result -> assertThat(result.toString()).contains("WRITE_TIMEOUT", "clock"));
  }
}
