package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.backup.feature.BackupFeature;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.cql.functions.TimeUuids;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.data.HintedHandoff;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, the undo of a mistake loses a write, brings a deleted row back, or refuses. */
class UndoTest {
  private static final int ROWS = 20;

  private final LostMessages messages = new LostMessages();
  private long roundMillis = 2_000;
  private StoryCluster story;

  private void start(int nodes, String options) {
    startEmpty(nodes, options);
    IntStream.range(0, ROWS).forEach(k -> story.run(story.first, ConsistencyLevel.ALL, insert(k)));
  }

  private void startEmpty(int nodes, String options) {
    story =
        new StoryCluster(
                nodes,
                cluster -> {
                  cluster.settings().repairIntervalMillis = roundMillis;
                  cluster.filterMessaging(messages::filter);
                })
            .withTable(nodes, options);
  }

  private static String insert(int key) {
    return "INSERT INTO k.t (k, v) VALUES (" + key + ", 1)";
  }

  private List<String> snapshots() {
    return SimulatedRestore.autoSnapshots(story.cluster);
  }

  private void undo(String snapshot) {
    SimulatedRestore.run(story.cluster, SimulatedRestore.ofUndo(snapshot, false));
    story.await(story.cluster::hasOneEpoch);
  }

  private void clearSnapshots() {
    SimulatedRestore.clear(story.cluster, _ -> true);
    story.await(story.cluster::hasOneEpoch);
  }

  /** Waits until all tombstones so far may be purged. */
  private void passHorizon() {
    long now = story.cluster.wallSeconds(story.first);
    story.await(() -> {
      RepairRounds rounds = story.cluster.metadata().repairRounds();
      return rounds.horizonSeconds() > now + 1 && rounds.absences().isEmpty();
    });
    story.runFor(1);
  }

  private void compactAll() {
    story.cluster.hosts().forEach(story::compact);
  }

  private boolean hasFiles() {
    String id = story.cluster.metadata().table("k", "t").id().toString();
    return story.first.disk().files().stream()
        .map(String::valueOf)
        .anyMatch(path -> path.contains(id) && path.endsWith(".sst"));
  }

  /**
   * Sends a statement, and meanwhile another one every 100 µs. Returns the answers to the others.
   */
  private List<Response> beside(
      String statement, ConsistencyLevel level, IntFunction<String> others) {
    List<Response> ended = new ArrayList<>();
    List<Response> answers = new ArrayList<>();
    story.client.send(story.first, statement, QueryParameters.of(ConsistencyLevel.ONE), ended::add);
    for (int i = 0; ended.isEmpty(); i++) {
      story.client.send(story.last, others.apply(i), QueryParameters.of(level), answers::add);
      story.world.runFor(100_000);
    }
    story.runFor(10);
    assertThat(ended.getFirst()).isNotInstanceOf(Response.Failure.class);
    assertThat(answers).hasSizeGreaterThan(5);
    return answers;
  }

  @Test
  @Tag("soak")
  void theFirstSeedPasses() {
    Verdict verdict = Simulation.run(Scenario.UNDO.recipe(0));
    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.counts().get("writes_beside_mistakes")).isGreaterThan(5);
    assertThat(verdict.counts().get("undone_mistakes")).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "WITH gc_grace_seconds = 1 AND compaction = {'class': 'UnifiedCompactionStrategy', 'only_purge_repaired_tombstones': false}"
      })
  @Tag("ci")
  void restoredTombstonesReachTheReplicaThatMissedThem(String options) {
    start(3, options);
    story.last.crash();
    IntStream.range(0, ROWS).forEach(k -> story.run("DELETE FROM k.t WHERE k = " + k));
    story.run("DROP KEYSPACE k");
    story.withTable(3, options);
    story.start(story.last);
    passHorizon();

    // The undo's own repair fails, so the rounds have to spread the tombstones.
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.SUM_RANGE));
    SimulatedRestore.begin(
        story.cluster, story.first, SimulatedRestore.ofUndo(snapshots().getFirst(), false));
    story.await(() -> SimulatedRestore.last(story.cluster).step() == Restore.Step.REPAIRING);
    BackupFeature.of(story.cluster.node(story.first).parts())
        .restore()
        .control()
        .cancel(Requester.NODE, Callback.ended(() -> {}));
    story.runFor(1);
    clearSnapshots();
    compactAll();
    messages.heal();
    passHorizon();
    compactAll();
    story.runFor(1);
    assertThat(story.values()).isZero();
    assertThat(story.cluster.metadata().repairRounds().imports()).isEmpty();
    assertThat(hasFiles()).as("the tombstones are purged in the end").isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"TRUNCATE k.t", "DROP TABLE k.t"})
  void theApplicationMayWriteOn(String mistake) {
    start(1, "");
    story.run(mistake);
    story.run("CREATE TABLE IF NOT EXISTS k.t (k int PRIMARY KEY, a text, v int)");
    story.run(insert(ROWS));
    story.run("DELETE FROM k.t WHERE k IN (1, 2, 3)");
    story.first.kill();
    story.start(story.first);
    passHorizon();
    compactAll();
    undo(snapshots().getFirst());
    assertThat(story.values()).isEqualTo(ROWS + 1 - 3);
  }

  @ParameterizedTest
  @EnumSource(names = {"ANY", "ONE", "QUORUM", "ALL"})
  @Tag("ci")
  void noWriteFailsOrIsLostBesideATruncation(ConsistencyLevel level) {
    start(3, "");
    UUID table = story.cluster.metadata().table("k", "t").id();
    List<String> afterEpoch = new ArrayList<>();
    IntFunction<String> write =
        i -> {
          if (story.cluster.hosts().stream()
              .allMatch(host -> !story.cluster.metadata(host).isNamed(table))) {
            afterEpoch.add(String.valueOf(ROWS + i));
          }
          return insert(ROWS + i);
        };
    List<Response> answers = beside("TRUNCATE k.t", level, write);
    assertThat(answers).noneMatch(Response.Failure.class::isInstance);
    story.await(() -> story.cluster.hosts().stream().noneMatch(story.cluster::hasHints));
    assertThat(afterEpoch)
        .as("writes after the epoch need no undo")
        .isNotEmpty()
        .isSubsetOf(CqlClient.lines((Response.Rows) story.run("SELECT k FROM k.t")));
    undo(snapshots().getFirst());
    assertThat(story.values()).isEqualTo(ROWS + answers.size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"TRUNCATE k.t", "DROP TABLE k.t"})
  @Tag("ci")
  void aWriteThatOnlyAHintHasIsRestored(String mistake) {
    story =
        new StoryCluster(3, cluster -> cluster.settings().hintWindowMillis = 3_600_000)
            .withTable(1, "");
    HintedHandoff hints = story.cluster.node(story.first).parts().data().hints();
    hints.setPaused(true, () -> {});
    story.last.kill();
    story.runFor(20);
    IntStream.range(0, ROWS).forEach(k -> story.run(story.first, ConsistencyLevel.ANY, insert(k)));
    story.start(story.last);
    story.runFor(5);
    assertThat(story.values()).isLessThan(ROWS);
    story.run(mistake);
    story.run("CREATE TABLE IF NOT EXISTS k.t (k int PRIMARY KEY, v int)");
    story.runFor(60); // the table has a row only in the hints

    assertThatThrownBy(() -> undo(snapshots().getFirst())).hasMessageContaining("hints");
    story.world.after(1_000_000_000, () -> hints.setPaused(false, () -> {}));
    undo(snapshots().getFirst());
    assertThat(story.values()).isEqualTo(ROWS);
  }

  /** No replica has a row at the truncation. */
  @Test
  @Tag("soak")
  void aDeletionHidesALateWriteOfAnEmptyTable() {
    lateWritesOfAnEmptyTable(0);
    story.run("DELETE FROM k.t WHERE k = 0");
    passHorizon();
    passHorizon();
    story.cluster.hosts().forEach(story::compact);
    undo(snapshots().getFirst());

    assertThat(story.values()).isZero();
  }

  /** The write is older than the horizon of the cluster, for which the purge has waited. */
  @Test
  @Tag("soak")
  void aWriteThatAHintHasHadForManyRoundsIsRestored() {
    lateWritesOfAnEmptyTable(60);
    undo(snapshots().getFirst());

    assertThat(story.values()).isOne();
  }

  /** Truncates the table while only a hint has the row 0. */
  private void lateWritesOfAnEmptyTable(int waitSeconds) {
    story =
        new StoryCluster(
                3,
                cluster -> {
                  cluster.settings().hintWindowMillis = 3_600_000;
                  cluster.settings().repairIntervalMillis = 6_000;
                })
            .withTable(1, "");
    SimulatedHost replica = proposerOf(0);
    SimulatedHost holder = replica == story.first ? story.last : story.first;
    HintedHandoff hints = story.cluster.node(holder).parts().data().hints();
    hints.setPaused(true, () -> {});
    replica.kill();
    story.runFor(20);
    story.run(holder, ConsistencyLevel.ANY, insert(0));
    story.start(replica);
    story.runFor(5 + waitSeconds);
    story.run("TRUNCATE k.t");
    hints.setPaused(false, () -> {});
    story.await(() -> !story.cluster.hasHints(holder));
  }

  @Test
  @Tag("ci")
  void aTruncationSplitsNoLoggedBatch() {
    start(3, "");
    List<Response> answers =
        beside(
            "TRUNCATE k.t",
            ConsistencyLevel.QUORUM,
            i -> "BEGIN BATCH %s; %s; APPLY BATCH".formatted(insert(ROWS + i), insert(-ROWS - i)));
    assertThat(answers).noneMatch(Response.Failure.class::isInstance);
    assertThat(CqlClient.lines((Response.Rows) story.run("SELECT sum(k) FROM k.t")))
        .containsExactly("0");
  }

  @Test
  @Tag("ci")
  void noConditionalUpdateFailsOrIsAppliedTwiceBesideATruncation() {
    start(3, "");
    List<Response> answers =
        beside("TRUNCATE k.t", ConsistencyLevel.QUORUM, i -> insert(ROWS + i) + " IF NOT EXISTS");
    assertThat(answers).noneMatch(Response.Failure.class::isInstance);
    int later = story.values();
    story.run("DROP TABLE k.t");
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, a text, v int)");

    undo(snapshots().getFirst());
    assertThat(story.values()).isEqualTo(ROWS + answers.size() - later);
  }

  @Test
  @Tag("ci")
  void noIncrementFailsOrIsLostBesideATruncation() {
    start(3, "");
    story.run("CREATE TABLE k.c (k int PRIMARY KEY, n counter)");
    story.runFor(1);
    List<Response> answers =
        beside(
            "TRUNCATE k.c", ConsistencyLevel.QUORUM, _ -> "UPDATE k.c SET n = n + 1 WHERE k = 0");
    undo(snapshots().getFirst());

    long count =
        Long.parseLong(CqlClient.lines((Response.Rows) story.run("SELECT n FROM k.c")).getFirst());
    assertThat(answers).noneMatch(Response.Failure.class::isInstance);
    assertThat(count).isEqualTo(answers.size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"DROP TABLE k.t", "DROP KEYSPACE k"})
  void theUndoOfADropIsOneChangeThatNeedsNoReplica(String drop) {
    start(3, "");
    UUID id = story.cluster.metadata().table("k", "t").id();
    story.run(drop);
    story.last.kill();
    story.runFor(20);

    SimulatedRestore.run(story.cluster, SimulatedRestore.ofUndo(snapshots().getFirst(), false));
    story.start(story.last);
    assertThat(story.cluster.metadata().table("k", "t").id()).isEqualTo(id);
    assertThat(story.values()).isEqualTo(ROWS);
    assertThat(snapshots()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s IF NOT EXISTS", "BEGIN TRANSACTION %s; %s; COMMIT TRANSACTION"})
  @Tag("ci")
  void aRequestThatIsRepeatedAfterATruncationIsNotAppliedAgain(String form) {
    start(3, "");
    String statement = form.formatted(insert(ROWS), insert(ROWS + 1));
    UUID id = TimeUuids.at(1_000_000 * story.cluster.wallSeconds(story.first), 1);
    QueryParameters repeatable =
        TransactionClients.parameters(ConsistencyLevel.QUORUM, ConsistencyLevel.SERIAL, id);
    assertThat(story.ask(story.first, repeatable, statement))
        .isNotInstanceOf(Response.Failure.class);
    story.run("TRUNCATE k.t");

    for (SimulatedHost via : story.cluster.hosts()) {
      assertThat(story.ask(via, repeatable, statement)).isNotInstanceOf(Response.Failure.class);
    }
    assertThat(story.values()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "WITH allow_auto_snapshot = false"})
  @Tag("ci")
  void aLockHasOneOwnerOnEachSideOfATruncation(String options) {
    start(3, options);
    story.cluster.hosts().forEach(host -> host.slowDisk(20)); // the nodes are sealed for long
    List<Response> answers =
        beside("TRUNCATE k.t", ConsistencyLevel.QUORUM, _ -> insert(ROWS) + " IF NOT EXISTS");

    assertThat(
            answers.stream().map(TransactionClients::rows).filter(List.of(List.of("true"))::equals))
        .hasSizeBetween(1, 2);
  }

  /**
   * The last node has not heard of the statement, and its replicas must not serve the old table.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {"SELECT * FROM k.t WHERE k = 1", "UPDATE k.t SET v = 2 WHERE k = 1 IF v = 1"})
  @Tag("ci")
  void noRequestOfAStaleNodeReachesARetiredTable(String statement) {
    start(3, "");
    String last = story.last.name();
    messages.lose((_, to, message) -> to.equals(last) && LostMessages.asks(message, Verb.RAFT));
    story.client.send(
        story.first, "TRUNCATE k.t", QueryParameters.of(ConsistencyLevel.ONE), _ -> {});
    story.await(() -> !snapshots().isEmpty());
    story.runFor(1);
    story.world.after(200_000_000, messages::heal);

    Response answer = story.run(story.last, ConsistencyLevel.QUORUM, statement);
    assertThat(TransactionClients.rows(answer)).isIn(List.of(), List.of(List.of("false")));
  }

  @Test
  @Tag("ci")
  void theSnapshotsOfAnUpgradeHaveEachAcknowledgedWrite() {
    story =
        new StoryCluster(
                3,
                all ->
                    all.hosts()
                        .forEach(host ->
                            all.settings(host).clusterVersion = ClusterVersion.LAST_RELEASE))
            .withTable(3, "");
    story.run(insert(-1));
    story.cluster.hosts().forEach(host -> host.slowDisk(20)); // writes arrive during the flush
    List<Response> answers = beside("TRUNCATE k.t", ConsistencyLevel.QUORUM, UndoTest::insert);
    List<List<SnapshotManifest>> lists = new ArrayList<>();
    story.cluster.node(story.first).engine().autoSnapshots().list(lists::add);
    story.await(() -> !lists.isEmpty());

    undo(lists.getFirst().getFirst().name());
    assertThat(story.values()).isEqualTo(1 + answers.size());
  }

  @Test
  @Tag("ci")
  void aMergeWaitsForAnOpenProposal() {
    start(3, "");
    messages.lose((_, _, message) -> LostMessages.isCommit(message));
    story.run(proposerOf(ROWS), ConsistencyLevel.QUORUM, insert(ROWS) + " IF NOT EXISTS");
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.PAXOS));
    story.run("TRUNCATE k.t");

    assertThatThrownBy(() -> undo(snapshots().getFirst()))
        .hasMessageContaining("conditional update");
    messages.heal();
    undo(snapshots().getFirst());
    assertThat(story.values()).isEqualTo(ROWS + 1);
  }

  @Test
  @Tag("ci")
  void noWriteIsLostAfterATableWasEmptiedInPlace() {
    start(3, "WITH allow_auto_snapshot = false");
    UUID table = story.cluster.metadata().table("k", "t").id();
    List<String> afterSeals = new ArrayList<>();
    IntFunction<String> write =
        i -> {
          if (story.cluster.hosts().stream()
              .allMatch(host -> story.cluster.node(host).engine().sealedAt(table) > 0)) {
            afterSeals.add(String.valueOf(ROWS + i));
          }
          return insert(ROWS + i);
        };

    assertThat(beside("TRUNCATE k.t", ConsistencyLevel.ANY, write))
        .noneMatch(Response.Failure.class::isInstance);
    story.await(() -> story.cluster.hosts().stream().noneMatch(story.cluster::hasHints));
    assertThat(afterSeals)
        .isNotEmpty()
        .isSubsetOf(CqlClient.lines((Response.Rows) story.run("SELECT k FROM k.t")));
  }

  @Test
  void aTruncatedTableKeepsTheIdThatClientsSee() {
    start(1, "");
    String select = "SELECT id FROM system_schema.tables WHERE keyspace_name = 'k'";
    List<String> before = CqlClient.lines((Response.Rows) story.run(select));
    story.run("TRUNCATE k.t");

    assertThat(CqlClient.lines((Response.Rows) story.run(select))).hasSize(1).isEqualTo(before);
  }

  private SimulatedHost proposerOf(int key) {
    long token = Murmur3.token(ByteBuffer.allocate(4).putInt(key).array());
    UUID first = story.cluster.metadata().replicas("k", token).getFirst().hostId();
    return story.cluster.hosts().stream()
        .filter(host -> story.cluster.node(host).core().hostId().equals(first))
        .findAny()
        .orElseThrow();
  }

  @Test
  @Tag("ci")
  void anUpdateThatOnlyTheRegistersHaveSurvivesADrop() {
    start(3, "");
    int key =
        IntStream.iterate(ROWS, k -> k + 1)
            .filter(k -> proposerOf(k).equals(story.last))
            .findFirst()
            .orElseThrow();
    messages.lose((_, _, message) -> LostMessages.isCommit(message));
    story.run(story.last, ConsistencyLevel.QUORUM, insert(key) + " IF NOT EXISTS");
    story.last.crash();
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.PAXOS));
    story.run("DROP TABLE k.t");
    story.start(story.last);
    story.runFor(10);
    messages.heal();
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, v int)");
    undo(snapshots().getFirst());
    assertThat(story.values()).isEqualTo(ROWS + 1);
  }

  /** No replica has a row at the drop. Paxos completes the update in the retired table. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("soak")
  void aDeletionHidesAnOpenProposalOfAnEmptyTable(boolean isDeleted) {
    startEmpty(3, "");
    SimulatedHost proposer = proposerOf(0);
    messages.lose((_, _, message) -> LostMessages.isCommit(message));
    story.run(proposer, ConsistencyLevel.QUORUM, insert(0) + " IF NOT EXISTS");
    proposer.crash();
    messages.lose((_, _, message) -> LostMessages.asks(message, Verb.PAXOS));
    story.start(proposer);
    story.runFor(3);
    story.run("DROP TABLE k.t");
    story.runFor(5);
    messages.heal();
    story.run("CREATE TABLE k.t (k int PRIMARY KEY, v int)");
    story.run("DELETE FROM k.t WHERE k = " + (isDeleted ? 0 : 1));
    passHorizon();
    passHorizon();
    compactAll();
    undo(snapshots().getFirst());

    assertThat(story.values()).isEqualTo(isDeleted ? 0 : 1);
  }

  @Test
  @Tag("ci")
  void aReplacedProposalIsNotCompleted() {
    roundMillis = 3_600_000; // a proposal from before the horizon is left out anyway

    start(3, "");
    int key =
        IntStream.iterate(ROWS, k -> k + 1)
            .filter(k -> proposerOf(k).equals(story.first))
            .findFirst()
            .orElseThrow();
    String read = "SELECT * FROM k.t WHERE k = " + key;
    story.run("DELETE FROM k.t WHERE k = " + key + " IF EXISTS"); // begins a ballot
    story.runFor(1);
    // Only the last node accepts, and the proposer does not hear of it.
    messages.lose((from, to, message) ->
        from.equals(story.last.name())
            || (!to.equals(story.last.name()) && LostMessages.asks(message, Verb.PAXOS)));
    story.failure(ConsistencyLevel.QUORUM, insert(key) + " IF NOT EXISTS");
    story.last.kill();
    messages.heal();
    story.runFor(10);
    assertThat(
            CqlClient.lines((Response.Rows) story.run(story.first, ConsistencyLevel.SERIAL, read)))
        .isEmpty();
    story.run("DROP TABLE k.t");
    story.start(story.last);
    story.runFor(10);
    undo(snapshots().getFirst());
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  void aTruncationShowsNoDeletedRow() {
    start(1, "WITH allow_auto_snapshot = false");
    compactAll();
    story.run("DELETE FROM k.t WHERE k = 1");
    assertThat(beside("TRUNCATE k.t", ConsistencyLevel.ONE, _ -> "SELECT * FROM k.t WHERE k = 1"))
        .allMatch(answer -> ((Response.Rows) answer).rowCount() == 0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT * FROM k.t",
        "SELECT * FROM k.t WHERE k = 1",
        "SELECT * FROM k.t WHERE v = 1",
        "DELETE FROM k.t WHERE k = 1",
        "DELETE FROM k.t WHERE k = 1 IF EXISTS"
      })
  @Tag("ci")
  void aHealthyClusterIsAvailableBesideADrop(String statement) {
    assertAvailableBesideADrop(statement, "");
    assertAvailableBesideADrop(statement, "WITH allow_auto_snapshot = false");
    RequestQuorum late =
        RequestQuorum.ofWrite(story.cluster.metadata(), "k", 0, ConsistencyLevel.ONE, "any");
    assertThat(late.unavailable(_ -> true).orElseThrow().code()).isEqualTo(ErrorCode.INVALID);
  }

  private void assertAvailableBesideADrop(String statement, String options) {
    start(3, options);
    story.run("CREATE INDEX ON k.t (v)");
    story.runFor(5);
    assertThat(beside("DROP KEYSPACE k", ConsistencyLevel.QUORUM, _ -> statement))
        .noneMatch(answer ->
            answer instanceof Response.Failure failure
                && (failure.code() == ErrorCode.UNAVAILABLE
                    || failure.code() == ErrorCode.SERVER_ERROR));
  }

  @Test
  @Tag("ci")
  void aDroppedColumnComesBackEvenIfItWasAddedAgain() {
    start(3, "");
    story.run("ALTER TABLE k.t DROP v");
    story.run("DELETE FROM k.t WHERE k IN (1, 2)");
    story.run("ALTER TABLE k.t ADD v int");
    story.run(insert(ROWS));
    passHorizon();
    compactAll();
    assertThat(story.values()).isOne();
    undo(snapshots().getFirst());
    assertThat(story.values()).isEqualTo(ROWS - 2 + 1);
  }

  @Test
  void theColumnOfADroppedTableNeedsItsTableFirst() {
    start(1, "");
    story.run("ALTER TABLE k.t DROP v");
    story.run("DROP TABLE k.t");
    assertThatThrownBy(() -> undo(snapshots().getFirst()))
        .hasMessageContaining("undo that DROP first");
    snapshots().reversed().forEach(this::undo);
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDroppedColumnSurvivesTheUndoOfATruncation(boolean isColumnFirst) {
    start(1, "");
    story.run("ALTER TABLE k.t ADD secret int");
    story.run("ALTER TABLE k.t DROP v");
    story.run("TRUNCATE k.t");
    story.run("ALTER TABLE k.t ADD more int");
    List<String> mistakes = snapshots();
    if (isColumnFirst) {
      mistakes.forEach(this::undo);
    } else {
      undo(mistakes.getLast());
      story.run("ALTER TABLE k.t DROP secret");
      undo(mistakes.getFirst());
      assertThat(story.cluster.metadata().table("k", "t").column("secret")).isNull();
    }
    assertThat(story.values()).isEqualTo(ROWS);
  }

  @Test
  void theUndoOfAnEarlierTruncationNamesTheLaterOne() {
    start(1, "");
    story.run("TRUNCATE k.t");
    story.run("DELETE FROM k.t WHERE k = 1");
    UUID second = story.cluster.metadata().table("k", "t").id();
    story.run("TRUNCATE k.t");
    passHorizon();
    story
        .cluster
        .node(story.first)
        .engine()
        .maintenance()
        .compact(second, Callback.ended(() -> {}));
    story.runFor(1);
    undo(snapshots().getFirst());
    assertThat(SimulatedRestore.last(story.cluster).notes())
        .anyMatch(note -> note.contains("truncated again"));
    undo(snapshots().getLast());
    assertThat(story.values()).isEqualTo(ROWS - 1);
  }
}
