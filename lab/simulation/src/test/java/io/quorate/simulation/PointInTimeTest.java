package io.quorate.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.admin.AdminFeature;
import io.quorate.backup.BackupFolder;
import io.quorate.backup.LogArchiver;
import io.quorate.backup.feature.BackupFeature;
import io.quorate.backup.restore.RestoreSource;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Bucket;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.MissingKeyException;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.encrypted.EncryptedFiles;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.environment.encrypted.MasterKeys;
import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedBucket;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.roles.Requester;
import io.quorate.node.RunningNode;
import io.quorate.node.config.BackupConfig;
import io.quorate.node.state.NodeState;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.sstable.snapshot.Exports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If this breaks, a restore to a point in time lacks a write from before that time, has one from
 * after it, or hides a gap. Clients write while nodes crash, join and leave, and the store loses
 * requests.
 */
@Tag("soak")
class PointInTimeTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long NEVER = Long.MAX_VALUE / 2;

  /** A conditional update is logged at its commit, which a crash can delay by this time. */
  private static final long COMMIT_MICROS = 5_000_000;

  private SimulatedWorld world;
  private SimulatedCluster cluster;
  private SimulatedBucket bucket;
  private CqlClient client;
  private long skewMicros;
  private long originMicros;
  private boolean isWorking = true;
  private final Map<Kind, List<Operation>> operations = new EnumMap<>(Kind.class);

  private enum Kind {
    INSERT("INSERT INTO ks.plain (k) VALUES (%d) USING TIMESTAMP 1"),
    DELETE("DELETE FROM ks.plain WHERE k = %d"),
    CONDITIONAL("INSERT INTO ks.locks (k) VALUES (%d) IF NOT EXISTS"),
    BATCH(
        "BEGIN BATCH INSERT INTO ks.pairs (k) VALUES (%1$d); INSERT INTO ks.pairs (k) VALUES (-1%1$d); APPLY BATCH"),
    INCREMENT("UPDATE ks.counts SET n = n + 1 WHERE k = 0"),
    SHORT_LIVED("INSERT INTO ks.queue (k) VALUES (%d)"),
    TRUNCATE("TRUNCATE ks.queue");

    final String cql;

    Kind(String cql) {
      this.cql = cql;
    }
  }

  /** A statement. Its key is its position among those of its kind. */
  private final class Operation {
    final long sentMicros = nowMicros();
    long acknowledgedMicros = NEVER;

    boolean isBefore(long micros) {
      return acknowledgedMicros + skewMicros < micros;
    }

    boolean isAfter(long micros) {
      return sentMicros - skewMicros > micros;
    }
  }

  static List<Long> seeds() {
    return Seeds.of(3);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("seeded")
  void aRestoreHasTheWritesUpToItsTime(long seed) throws IOException {
    begin(seed);
    long first = nowMicros();
    bucket.lose(0.1);
    for (int round = 0; round < 4; round++) {
      runFor(3);
      SimulatedHost victim = cluster.hosts().get(world.random().nextInt(cluster.hosts().size()));
      victim.crash();
      runFor(3);
      cluster.start(victim);
      await(() -> cluster.serves(victim));
      if (round == 1) {
        SimulatedHost joining = cluster.addHost();
        cluster.start(joining);
        await(() -> cluster.serves(joining));
      }
    }
    if (seed % 2 == 0) {
      decommission(cluster.hosts().get(2));
    }
    // The last writes of this node are never archived.
    cluster.retire(cluster.hosts().get(1));
    runFor(3);
    long last = nowMicros();
    end();
    for (int i = 0; i < 3; i++) {
      long micros =
          i == 0 ? last : first + 1_000L * world.random().nextInt((int) ((last - first) / 1_000));
      RestoreSource source = source(micros, "copy" + i);
      assertThat(source.problems()).isEmpty();
      restore(source, true); // without the node that is lost
      assertThat(mistakes("copy" + i, micros)).as("seed %d, %d µs", seed, micros - first).isEmpty();
    }
    assertThat(source(last, "any").notes())
        .as("a crash leaves no gap")
        .singleElement()
        .asString()
        .contains("10.0.0.2");
  }

  /** In this run, the archive of the lost node ends while another node is about to leave. */
  @Test
  void theArchiveOfALeavingNodeKeepsBatchesWhole() throws IOException {
    aRestoreHasTheWritesUpToItsTime(1_799_528_770_000_012L);
  }

  @Test
  void aDecommissionWaitsForTheArchive() throws IOException {
    begin(2);
    SimulatedHost leaving = cluster.addHost();
    cluster.start(leaving);
    await(() -> cluster.serves(leaving));
    runFor(2);
    bucket.lose(1);
    world.after(15 * SECOND, () -> bucket.lose(0));
    decommission(leaving);
    runFor(15);
    long last = nowMicros();
    end();

    assertThat(source(last, "any").notes()).isEmpty();
  }

  @Test
  @Tag("soak")
  void aNodeThatHasLeftReportsASlowLastUpload() throws IOException {
    begin(2);
    SimulatedHost leaving = cluster.addHost();
    cluster.start(leaving);
    await(() -> cluster.serves(leaving));
    RunningNode node = cluster.node(leaving);
    bucket.observe((request, key) -> {
      if (node.core().life().isDraining() && key.contains(node.core().hostId().toString())) {
        bucket.observe((_, _) -> {});
        node.core().environment().background().sleep(80 * SECOND);
      }
    });
    leave(leaving);

    LogArchiver archiver = BackupFeature.of(node.parts()).backup().archiver();
    assertThat(archiver.problems()).singleElement().asString().contains("the store is slow");
    runFor(30);
    assertThat(archiver.problems()).isEmpty();
  }

  @Test
  void aStoppingNodeRetriesItsLastUpload() throws IOException {
    begin(2);
    SimulatedHost leaving = cluster.hosts().getLast();
    runFor(2);
    bucket.lose(1);
    LogArchiver archiver = BackupFeature.of(cluster.node(leaving).parts()).backup().archiver();
    runFor(3);
    long failures = archiver.failures();
    List<Double> lagsAtStop = new ArrayList<>();
    cluster
        .shard(leaving, 0)
        .execute(() -> archiver.stop(() -> lagsAtStop.add(archiver.lagSeconds())));
    await(() -> archiver.failures() > failures + 1 || !lagsAtStop.isEmpty());
    bucket.lose(0);

    await(() -> !lagsAtStop.isEmpty());
    assertThat(lagsAtStop.getFirst()).isLessThan(1);
  }

  /** The negative control: the checker notices another time, and missing parts of the logs. */
  @Test
  void gapsAndDamageAreNotHidden() throws IOException {
    begin(1);
    runFor(8);
    long early = nowMicros();
    List<String> before = bucket.keys();
    runFor(3);
    List<String> parts = bucket.keys().stream().filter(key -> !before.contains(key)).toList();
    runFor(8);
    long late = nowMicros();
    end();
    restore(source(early, "early"), false);
    assertThat(mistakes("early", early)).isEmpty();
    assertThat(mistakes("early", late)).anyMatch(mistake -> mistake.contains("missing"));
    restore(source(late, "late"), false);
    assertThat(mistakes("late", early)).anyMatch(mistake -> mistake.contains("present"));

    String damaged =
        parts.stream().filter(key -> key.endsWith(".writes")).findFirst().orElseThrow();
    bucket.damage(damaged);
    assertThatThrownBy(() -> restore(source(late, "damaged"), false)).hasMessageContaining(damaged);

    String oneNode = damaged.substring(0, damaged.indexOf("/log/"));
    for (String key : parts.stream().filter(key -> key.startsWith(oneNode)).toList()) {
      folder().store().delete(key);
    }
    assertThat(source(late, "one").problems()).isEmpty();
    assertThat(source(late, "one").notes()).singleElement().asString().contains("gap");
    restore(source(late, "one"), false);
    assertThat(mistakes("one", late)).isEmpty();

    for (String key : parts) {
      folder().store().delete(key);
    }
    assertThat(source(late, "all").problems()).anyMatch(problem -> problem.contains("gap"));
    assertThat(
            RestoreSource.spans(folder(), new RestoreScope("ks", null, null, null))
                .getLast()
                .last())
        .isBefore(instant(early + 1_000_000));
    restore(source(late, "all"), true);
    assertThat(mistakes("all", late)).anyMatch(mistake -> mistake.contains("missing"));
  }

  @Test
  void logsAreDeletedWithTheLastBackupThatNeedsThem() throws IOException {
    begin(2);
    runFor(2);
    long early = nowMicros();
    end();
    List<String> old = bucket.keys().stream().filter(key -> key.endsWith(".writes")).toList();
    cluster.hosts().forEach(host -> host.jumpClock(TimeUnit.MINUTES.toMicros(11)));
    runFor(5);
    backUp("second");
    assertThat(source(early, "any").problems()).isEmpty();
    assertThat(bucket.keys())
        .containsAll(old)
        .filteredOn(key -> key.endsWith(".nothing"))
        .as("an idle node leaves few objects")
        .hasSizeLessThan(20);
    this.<Done, String>run(answer ->
        BackupFeature.of(node().parts())
            .backup()
            .control()
            .commands(Requester.NODE)
            .delete("first", false, answer));
    await(() -> Collections.disjoint(bucket.keys(), old));
    runFor(3);
    assertThat(
            source(cluster.clock(cluster.hosts().getFirst()).wallMicros() - 2_000_000, "any")
                .problems())
        .isEmpty();
  }

  @Test
  void aFolderOfAnotherClusterGetsNoLogs() throws IOException {
    begin(3);
    folder()
        .store()
        .unencrypted()
        .put(
            "OWNER",
            "{\"version\": 1, \"folder_id\": \"%s\", \"cluster\": \"other\"}"
                .formatted(new UUID(1, 1))
                .getBytes(UTF_8));
    runFor(1);
    List<String> before = bucket.keys();
    runFor(3);
    assertThat(bucket.keys()).isEqualTo(before);
    assertThat(AdminFeature.problemsOf(node().parts()))
        .anyMatch(
            problem -> problem.contains("not archived") && problem.contains("another cluster"));
  }

  @Test
  void droppedTablesAndColumnsStayEmptyWhenTheyAreCreatedAgain() throws IOException {
    begin(7);
    end();
    execute("ALTER TABLE ks.locks ADD v int");
    execute("INSERT INTO ks.locks (k, v) VALUES (-1, 1)");
    backUp("second");
    execute("INSERT INTO ks.locks (k, v) VALUES (-2, 2)");
    execute("INSERT INTO ks.plain (k) VALUES (-1)");
    runFor(2);
    long before = nowMicros();
    runFor(2);
    execute("ALTER TABLE ks.locks DROP v");
    execute("ALTER TABLE ks.locks ADD v int");
    execute("DROP TABLE ks.plain");
    execute("CREATE TABLE ks.plain (k int PRIMARY KEY)");
    runFor(2);
    execute("INSERT INTO ks.locks (k, v) VALUES (-3, 4)");
    execute("INSERT INTO ks.plain (k) VALUES (-2)");
    runFor(2);
    long after = nowMicros();
    runFor(2);

    restore(source(before, "early"), false);
    assertThat(execute("SELECT sum(v) FROM early.locks")).containsExactly("3");
    assertThat(execute("SELECT k FROM early.plain")).contains("-1").doesNotContain("-2");
    // A repeated restore changes nothing.
    restore(source(after, "late"), false);
    restore(source(after, "late"), false);
    assertThat(execute("SELECT sum(v) FROM late.locks")).containsExactly("4");
    assertThat(execute("SELECT k FROM late.plain")).containsExactly("-2");
    assertThat(execute("SELECT n FROM late.counts")).isEqualTo(execute("SELECT n FROM ks.counts"));
  }

  @Test
  void aDroppedColumnComesBackWithItsComment() throws IOException {
    begin(7);
    end();
    execute("ALTER TABLE ks.locks ADD v int");
    execute("COMMENT ON COLUMN ks.locks.v IS 'the owner'");
    backUp("second");
    execute("ALTER TABLE ks.locks DROP v");

    RestoreScope scope = new RestoreScope("ks", "locks", null, null);
    SimulatedRestore.run(cluster, "second", scope, PresentRows.REPLACE);

    assertThat(cluster.metadata().keyspaces())
        .anyMatch(each -> each.annotations().texts().containsValue("the owner"));
  }

  /** The log of one node has its part of a batch on the other side of the restored time. */
  @ParameterizedTest
  @CsvSource({"-400, -200", "400, 200"})
  void clocksThatDifferSplitNoBatch(long aheadMillis, long restoredMillis) throws IOException {
    beginWithOneReplica(() -> {});
    cluster.hosts().getLast().jumpClock(1_000 * aheadMillis);
    runFor(1);
    long time = nowMicros() + 1_000 * restoredMillis;
    for (int batch = 0; batch < 8; batch++) {
      execute(wideBatch(batch));
    }
    runFor(1);
    execute(wideBatch(8));

    restore(source(time, "copy"), false);

    assertThat(execute("SELECT count(*) FROM copy.wide")).containsExactly("" + 8 * 20);
  }

  @Test
  void aLaterBatchThatRepeatsAWriteOfAnEarlierOneIsNotRestored() throws IOException {
    beginWithOneReplica(() -> {});
    String repeated = "INSERT INTO ks.wide (k) VALUES (-1) USING TIMESTAMP 5; APPLY";
    execute(wideBatch(0).replace("APPLY", repeated));
    long time = nowMicros() + 100_000;
    runFor(1);
    execute(wideBatch(1).replace("APPLY", repeated));

    restore(source(time, "copy"), false);

    assertThat(execute("SELECT k FROM copy.wide")).hasSize(21);
  }

  @Test
  void aLaterBatchWithTheTimestampOfAnotherRowIsNotRestored() throws IOException {
    beginWithOneReplica(() -> {});
    execute("CREATE TABLE ks.events (k int, c int, PRIMARY KEY (k, c))");
    runFor(1);
    String event = "INSERT INTO ks.events (k, c) VALUES (1, %d) USING TIMESTAMP 5;";
    execute(event.formatted(1));
    long time = nowMicros() + 100_000;
    runFor(1);
    execute(wideBatch(0).replace("APPLY", event.formatted(2) + " APPLY"));

    restore(source(time, "copy"), false);

    assertThat(execute("SELECT c FROM copy.events")).hasSize(1);
    assertThat(execute("SELECT k FROM copy.wide")).isEmpty();
  }

  @Test
  void aBatchFromBeforeTheBackupIsCompleted() throws IOException {
    LostMessages messages = new LostMessages();
    beginWithOneReplica(() -> cluster.filterMessaging(messages::filter));
    messages.lose(
        (from, to, message) -> MessageTap.isMutation(message) || MessageTap.isHint(message));
    client.send(
        cluster.hosts().getFirst(),
        wideBatch(0),
        QueryParameters.of(ConsistencyLevel.ONE),
        _ -> {});
    runFor(4);
    backUp("second");
    runFor(1);
    long time = nowMicros();
    assertThat(execute("SELECT k FROM ks.wide")).as("before its replay").hasSizeBetween(1, 19);

    restore(source(time, "copy"), false);

    assertThat(execute("SELECT k FROM copy.wide")).hasSize(20);
  }

  private void beginWithOneReplica(Runnable beforeStart) {
    begin(7, beforeStart);
    end();
    execute("DROP KEYSPACE ks");
    execute(
        "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
    execute("CREATE TABLE ks.wide (k int PRIMARY KEY)");
    runFor(1);
  }

  /** Returns a batch with 20 partitions, so that each node has some. */
  private static String wideBatch(int number) {
    return IntStream.range(20 * number, 20 * (number + 1))
        .mapToObj("INSERT INTO ks.wide (k) VALUES (%d);"::formatted)
        .collect(Collectors.joining(" ", "BEGIN BATCH ", " APPLY BATCH"));
  }

  @Test
  void aPartialBackupIsNotTheBaseOfARestore() throws IOException {
    begin(4);
    end();
    execute(
        "ALTER KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
    await(() -> !node().core().metadata().isChanging());
    SimulatedHost down = cluster.hosts().getLast();
    down.crash();
    runFor(10);
    backUp(new BackupRequest("partial", "", "", false, true));
    cluster.start(down);
    await(() -> cluster.serves(down));
    long time = nowMicros();
    runFor(3);

    assertThat(source(time, "copy").backup()).isEqualTo("first");
    assertThat(source(time, "copy").problems()).isEmpty();
    assertThat(RestoreSource.of(folder(), "partial", instant(time), RestoreScope.ALL).problems())
        .anyMatch(problem -> problem.contains("the backup is missing 10.0.0.3"));
  }

  @Test
  void clocksThatGoBackDestroyNoArchivedWrite() throws IOException {
    begin(5);
    runFor(3);
    long time = nowMicros();
    end();
    for (long hours : List.of(-1L, 1L)) {
      cluster.hosts().forEach(host -> host.jumpClock(TimeUnit.HOURS.toMicros(hours)));
      runFor(3);
    }

    restore(source(time, "copy"), true);
    assertThat(mistakes("copy", time)).isEmpty();
  }

  /** The parts that end in the future are superseded. The gap begins before the backup. */
  @Test
  void clocksThatGoBackBeyondTheBackupHideNoGap() throws IOException {
    begin(5);
    end();
    for (long hours : List.of(-1L, 1L)) {
      cluster.hosts().forEach(host -> host.jumpClock(TimeUnit.HOURS.toMicros(hours)));
      runFor(3);
    }
    assertThat(source(nowMicros() - 2_000_000, "any").problems()).isNotEmpty();

    backUp("second");
    runFor(14); // a node doubts its clock for ten seconds after it has differed from the others
    assertThat(source(nowMicros() - 2_000_000, "any").problems()).isEmpty();
  }

  /**
   * Each time around a wrong clock is restored exactly, or refused.
   *
   * @param clocks the number of nodes whose clocks are wrong
   */
  @ParameterizedTest
  @CsvSource({
    "3, 55, 4",
    "3, -30, 4",
    "1, 55, 4",
    "1, -8, 20",
    "2, 8, 20",
    "3, 3, 30",
    "1, -70, 8"
  })
  void aWrongClockGivesTheRightRowsOrAnError(int clocks, int wrongSeconds, int forSeconds)
      throws IOException {
    begin(7);
    runFor(3);
    long before = nowMicros();
    runFor(wrongSeconds < 0 ? 3 - wrongSeconds : 3);
    long during = nowMicros() + forSeconds * 1_000_000L / 4;
    for (long sign : List.of(1L, -1L)) {
      cluster
          .hosts()
          .subList(0, clocks)
          .forEach(host -> host.jumpClock(sign * wrongSeconds * 1_000_000));
      runFor(sign > 0 ? forSeconds : 10);
    }
    long soonAfter = nowMicros();
    isWorking = false;
    runFor(70);
    long after = nowMicros();
    end();

    assertThat(source(during, "any").problems())
        .singleElement()
        .asString()
        .contains("the clock of");
    for (long micros : List.of(before, soonAfter, after)) {
      RestoreSource source = source(micros, "at" + micros);
      if (micros != soonAfter || source.problems().isEmpty()) {
        assertThat(source.problems()).isEmpty();
        restore(source, false);
        assertThat(mistakes("at" + micros, micros)).isEmpty();
      }
    }
    assertThat(RestoreSource.spans(folder(), RestoreScope.ALL))
        .hasSizeGreaterThan(1)
        .noneMatch(
            span -> span.first().isBefore(instant(during)) && span.last().isAfter(instant(during)));
  }

  /** A node that gets the metadata in a Raft snapshot does not log the changes. */
  @Test
  void aLastChangeThatIsInNoLogIsNoticed() throws IOException {
    begin(6);
    end();
    List<String> before = bucket.keys();
    execute("TRUNCATE ks.plain");
    execute("INSERT INTO ks.plain (k) VALUES (-1)");
    runFor(2);
    long time = nowMicros();
    runFor(2);
    ObjectStore store = folder().store();
    for (String key : bucket.keys()) {
      if (key.endsWith(".changes") && !before.contains(key)) {
        store.put(key.replace(".changes", ".writes"), store.get(key));
        store.delete(key);
      }
    }
    assertThatThrownBy(() -> restore(source(time, "copy"), false))
        .hasMessageContaining("is missing change");
  }

  @Test
  void aKeyIsNotNeededForTheBackupsAfterItsRotation() throws IOException {
    List<String> keys = List.of("A".repeat(43) + "=", "E".repeat(43) + "=");
    begin(
        8,
        () -> {
          cluster.settings().encryptionKeys = new KeySource.InFile(EncryptedClusterTest.KEYS);
          cluster.hosts().forEach(host -> EncryptedClusterTest.store(host, keys.subList(0, 1)));
        });
    long early = nowMicros();
    for (SimulatedHost host : cluster.hosts()) {
      EncryptedClusterTest.store(host, keys);
      host.crash();
      cluster.start(host);
      await(() -> cluster.serves(host));
    }
    runFor(3);
    backUp("second");
    runFor(2);
    long late = nowMicros();
    end();
    RestoreScope scope = new RestoreScope("ks", null, "copy", null);
    restore(RestoreSource.of(folder(), "first", instant(late), scope), false);
    assertThat(mistakes("copy", late)).as("with logs under both keys").isEmpty();

    MasterKeys newKey = MasterKeys.parse("test", keys.getLast());
    ObjectStore store =
        new EncryptedFiles(cluster.hosts().getFirst().disk(), world.random(), newKey)
            .protect(folder().store().unencrypted());
    Exports folder = new BackupFolder(store, "").exports();
    assertThat(RestoreSource.at(folder, instant(late), scope).problems()).isEmpty();
    assertThatThrownBy(() -> RestoreSource.at(folder, instant(early), scope))
        .isInstanceOf(MissingKeyException.class);
  }

  /**
   * One node of three is a quorum, if it is the only replica in its data centre. It also has the
   * only log of its batches.
   */
  @Test
  void eachDatacenterNeedsTheLogsOfItsQuorum() throws IOException {
    begin(
        9,
        () -> {
          cluster.hosts().forEach(host -> cluster.setDatacenter(host, "east"));
          cluster.setDatacenter(cluster.hosts().getLast(), "west");
        });
    execute(
        "CREATE KEYSPACE sites WITH replication = {'class': 'NetworkTopologyStrategy', 'east': 2, 'west': 1}");
    execute("CREATE TABLE sites.t (k int PRIMARY KEY)");
    cluster.retire(cluster.hosts().getLast());
    runFor(2);
    long time = nowMicros();
    end();
    assertThat(RestoreSource.at(folder(), instant(time), RestoreScope.ALL).problems())
        .satisfiesExactlyInAnyOrder(
            problem -> assertThat(problem).contains("10.0.0.3", "a quorum for rows of sites"),
            problem -> assertThat(problem).contains("10.0.0.3", "can split a batch of ks"));
  }

  // ---- the cluster and its clients ----

  private void begin(long seed) {
    begin(seed, () -> {});
  }

  private void begin(long seed, Runnable beforeStart) {
    world = new SimulatedWorld(seed);
    bucket = world.bucket("backups");
    cluster = new SimulatedCluster(world, 3);
    cluster.settings().backups =
        new BackupConfig(Path.of("/backups"), new Bucket("backups", "", null, null, null), 0);
    cluster.settings().archiveIntervalMillis = 500;
    beforeStart.run();
    cluster.startAll();
    client = new CqlClient(cluster);
    originMicros =
        cluster.clock(cluster.hosts().getFirst()).wallMicros() - world.nowNanos() / 1_000;
    skewMicros =
        1
            + cluster.hosts().stream()
                .mapToLong(host -> Math.abs(cluster.clock(host).wallMicros() - nowMicros()))
                .max()
                .orElseThrow();
    execute(
        "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
    for (String table : List.of("plain", "locks", "pairs", "queue")) {
      execute("CREATE TABLE ks." + table + " (k int PRIMARY KEY)");
    }
    execute("CREATE TABLE ks.counts (k int PRIMARY KEY, n counter)");
    for (Kind kind : Kind.values()) {
      operations.put(kind, new ArrayList<>());
      repeat(
          kind,
          switch (kind) {
            case TRUNCATE -> 4_000;
            case DELETE -> 400;
            default -> 60;
          });
    }
    runFor(1);
    backUp("first");
    runFor(1);
  }

  private void backUp(String name) {
    backUp(new BackupRequest(name, "", "", false, false));
  }

  private void backUp(BackupRequest request) {
    this.<Done, String>run(answer ->
        BackupFeature.of(node().parts())
            .backup()
            .control()
            .commands(Requester.NODE)
            .begin(request, answer));
    await(() -> node().core().metadata().backups().named(request.name()) != null);
  }

  private void decommission(SimulatedHost leaving) {
    leave(leaving);
    cluster.retire(leaving);
  }

  private void leave(SimulatedHost leaving) {
    UUID id = cluster.node(leaving).core().hostId();
    await(() -> !node().core().metadata().isChanging());
    cluster.mayFail(leaving);
    change(BeginTransition.of(Transition.Kind.LEAVE, node().core().metadata().node(id), false));
    await(() -> node().core().metadata().isRemoved(id));
    await(() -> cluster.state(leaving) == NodeState.DECOMMISSIONED);
  }

  private void change(MetadataChange change) {
    // A node that has just restarted serves rows before the first heartbeat of the leader.
    await(() -> node().raft().status().leader() != null);
    this.<ChangeOutcome, RequestFailure>run(
        answer -> node().core().ring().change(change, world.nowNanos() + 10 * SECOND, answer));
  }

  private void end() {
    isWorking = false;
    bucket.lose(0);
    runFor(8);
  }

  private void repeat(Kind kind, int millis) {
    SimulatedHost host = client.anyWith("ks", "counts");
    if (isWorking && host != null) {
      List<Operation> earlier = operations.get(kind);
      Operation operation = new Operation();
      client.send(
          host,
          kind.cql.formatted(earlier.size()),
          QueryParameters.of(ConsistencyLevel.QUORUM),
          response -> {
            if (!(response instanceof Response.Failure)) {
              operation.acknowledgedMicros = nowMicros();
            } else if (kind == Kind.TRUNCATE && response.toString().contains("UNAVAILABLE")) {
              earlier.remove(operation);
            }
          });
      earlier.add(operation);
    }
    if (isWorking) {
      world.after(
          TimeUnit.MILLISECONDS.toNanos(1 + world.random().nextInt(2 * millis)),
          () -> repeat(kind, millis));
    }
  }

  private long nowMicros() {
    return originMicros + world.nowNanos() / 1_000;
  }

  private static Instant instant(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }

  private RunningNode node() {
    return cluster.node(cluster.hosts().getFirst());
  }

  private void runFor(int seconds) {
    world.runFor(seconds * SECOND);
  }

  private void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, 120 * SECOND)).as("seed %d", world.seed()).isTrue();
  }

  private <T, F> void run(Consumer<Callback<T, F>> work) {
    run(cluster.hosts().getFirst(), work);
  }

  private <T, F> void run(SimulatedHost host, Consumer<Callback<T, F>> work) {
    List<String> ended = new ArrayList<>();
    cluster
        .shard(host, 0)
        .execute(() ->
            work.accept(Callback.of(done -> ended.add(""), failure -> ended.add("" + failure))));
    await(() -> !ended.isEmpty());
    assertThat(ended).containsExactly("");
  }

  private List<String> execute(String cql) {
    List<Response> responses = new ArrayList<>();
    client.send(
        cluster.hosts().getFirst(),
        cql,
        QueryParameters.of(ConsistencyLevel.QUORUM),
        responses::add);
    await(() -> !responses.isEmpty());
    assertThat(responses.getFirst()).as(cql).isNotInstanceOf(Response.Failure.class);
    return responses.getFirst() instanceof Response.Rows rows ? CqlClient.lines(rows) : List.of();
  }

  // ---- restores ----

  private Exports folder() {
    return new BackupFolder(BackupFeature.of(node().parts()).backup().store(), "").exports();
  }

  private RestoreSource source(long micros, String keyspace) throws IOException {
    return RestoreSource.at(
        folder(), instant(micros), new RestoreScope("ks", null, keyspace, null));
  }

  private void restore(RestoreSource source, boolean isPartial) {
    SimulatedRestore.run(cluster, source, isPartial);
  }

  /** Compares a restored keyspace with the operations that were surely before or after a time. */
  private List<String> mistakes(String keyspace, long micros) {
    Map<String, Set<String>> rows = new TreeMap<>();
    for (String table : List.of("plain", "locks", "pairs", "queue")) {
      rows.put(table, Set.copyOf(execute("SELECT k FROM " + keyspace + "." + table)));
    }
    List<String> mistakes = new ArrayList<>();
    for (Kind kind : List.of(Kind.INSERT, Kind.CONDITIONAL, Kind.BATCH, Kind.SHORT_LIVED)) {
      Set<String> keys = rows.get(kind.cql.replaceFirst(".*?ks\\.(\\w+).*", "$1"));
      for (int key = 0; key < operations.get(kind).size(); key++) {
        Operation write = operations.get(kind).get(key);
        List<Operation> deletes = deletesOf(kind, key, write);
        boolean isNeeded =
            write.isBefore(kind == Kind.CONDITIONAL ? micros - COMMIT_MICROS : micros)
                && deletes.stream().allMatch(delete -> delete.isAfter(micros));
        boolean isForbidden =
            write.isAfter(micros)
                || deletes.stream()
                    .anyMatch(
                        delete -> delete.isBefore(micros) && write.isBefore(delete.sentMicros));
        boolean isPresent = keys.contains("" + key);
        if (isPresent ? isForbidden : isNeeded) {
          mistakes.add(kind + " " + key + (isPresent ? " is present" : " is missing"));
        }
        if (kind == Kind.BATCH && isPresent != keys.contains("-1" + key)) {
          mistakes.add("half of batch " + key);
        }
      }
    }
    long count = Long.parseLong(execute("SELECT sum(n) FROM " + keyspace + ".counts").getFirst());
    List<Operation> increments = operations.get(Kind.INCREMENT);
    if (count < increments.stream().filter(each -> each.isBefore(micros)).count()
        || count > increments.stream().filter(each -> !each.isAfter(micros)).count()) {
      mistakes.add("the counter is " + count);
    }
    return mistakes;
  }

  /** Returns the operations that may have removed a row. */
  private List<Operation> deletesOf(Kind kind, int key, Operation write) {
    return switch (kind) {
      case INSERT -> operations.get(Kind.DELETE).stream().skip(key).limit(1).toList();
      case SHORT_LIVED ->
          operations.get(Kind.TRUNCATE).stream()
              .filter(each -> !each.isBefore(write.sentMicros))
              .toList();
      default -> List.of();
    };
  }
}
