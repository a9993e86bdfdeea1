package io.quorate.simulation;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.transactions.TransactionPause.Step;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.simulation.cluster.Accounts;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.LoggedBatches;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a backup has rows of several moments or half of a logged batch, or changes of the
 * schema keep it from ending. Most rows have one replica, so that no node hides another's mistake.
 */
@Tag("soak")
class BackupCutTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;
  private static final int ROWS = 20;

  /** More than a page of the batch log. */
  private static final int BATCHES = 200;

  private final LostMessages messages = new LostMessages();
  private BackupCluster backups;
  private SimulatedCluster cluster;
  private SimulatedWorld world;
  private SimulatedHost first;
  private SimulatedHost last;
  private Accounts bank;
  private LoggedBatches batches;
  private long repairIntervalMillis = 3_600_000;
  private boolean isWorking;
  private int nextKey;

  private void start() {
    backups =
        new BackupCluster(
            3,
            3,
            1,
            each -> {
              each.filterMessaging(messages::filter);
              each.settings().memtableMaxAgeMillis = 1_000_000;
              each.settings().metadataSnapshotEntries = 10_000;
              each.settings().repairIntervalMillis = repairIntervalMillis;
            });
    cluster = backups.cluster;
    world = backups.world;
    first = cluster.hosts().getFirst();
    last = cluster.hosts().getLast();
    assertThat(cluster.node(last).core().ring().isLeader()).as("the stories cut it off").isFalse();
    bank = new Accounts(cluster, "bank", ROWS);
    batches = new LoggedBatches(cluster, "ks");
    isWorking = true;
    bank.execute(first, batches.creation());
    bank.execute(first, "CREATE TABLE ks.u (k int PRIMARY KEY) WITH allow_auto_snapshot = false");
    for (int row = 0; row < ROWS; row++) {
      bank.execute(first, insert());
    }
  }

  private String insert() {
    return "INSERT INTO ks.u (k) VALUES (" + nextKey++ + ")";
  }

  private void send(String cql, Runnable then) {
    new CqlClient(cluster)
        .send(first, cql, QueryParameters.of(ConsistencyLevel.QUORUM), _ -> then.run());
  }

  private void repeat(long pauseNanos, Consumer<Runnable> request) {
    if (isWorking) {
      request.accept(() -> world.after(pauseNanos, () -> repeat(pauseNanos, request)));
    }
  }

  private void await(Step step) {
    backups.await(() ->
        cluster.metadata().transactions().pauses().stream().anyMatch(one -> one.step() == step));
  }

  /** Awaits the running backup, and returns the number of its attempts. */
  private int awaitEnd() {
    AtomicInteger attempts = new AtomicInteger();
    backups.await(() -> {
      RunningBackup running = backups.state().running();
      attempts.set(running == null ? attempts.get() : running.attempts());
      return running == null;
    });
    assertThat(backups.state().failure()).isNull();
    return attempts.get();
  }

  /** Ends the work and the faults, and restores a keyspace under a new name. Returns that name. */
  private String restore(String backup, String keyspace) {
    isWorking = false;
    messages.heal();
    cluster.hosts().forEach(host -> host.slowSyncs(0));
    world.runFor(5 * SECOND);
    String copy = keyspace + "_" + backup;
    RestoreScope scope = new RestoreScope(keyspace, null, copy, null);
    SimulatedRestore.run(cluster, backup, scope, RestoreRequest.PresentRows.KEEP);
    return copy;
  }

  private List<String> restoredKeys(String backup, String table) {
    return bank.execute(first, "SELECT k FROM " + restore(backup, "ks") + "." + table);
  }

  @Test
  void thePauseDoesNotGrowWithTheTablesOfASlowNode() {
    long fewNanos = pauseBesideNewTables(1);
    assertThat(pauseBesideNewTables(100)).isLessThan(fewNanos + 4 * SECOND);
  }

  private long pauseBesideNewTables(int tables) {
    start();
    bank.open(first);
    for (int table = 0; table < tables; table++) {
      bank.execute(first, "CREATE TABLE bank.busy" + table + " (k int PRIMARY KEY)");
      String insert = "INSERT INTO bank.busy" + table + " (k) VALUES (1)";
      repeat(3 * SECOND, then -> send(insert, then));
    }
    repeat(200 * MILLISECOND, then -> bank.transfer(first, true, _ -> then.run()));
    repeat(200 * MILLISECOND, then -> batches.send(first, then));
    world.runFor(SECOND);
    last.slowSyncs(SECOND);
    repeat(
        SECOND,
        then ->
            send("CREATE TABLE ks.new" + nextKey++ + " (k int PRIMARY KEY)", () -> agree(then)));
    backups.begin(first, "one");
    await(Step.DRAINING);
    long beganNanos = world.nowNanos();
    await(Step.ENDED);
    long nanos = world.nowNanos() - beganNanos;
    last.slowSyncs(50 * MILLISECOND);

    assertThat(awaitEnd()).isOne();
    assertThat(LoggedBatches.halves(restoredKeys("one", "batches").stream())).isEmpty();
    assertThat(new Accounts(cluster, restore("one", "bank"), ROWS).total(first))
        .isEqualTo(bank.expectedTotal());
    return nanos;
  }

  /** Waits for schema agreement, as a driver does. */
  private void agree(Runnable then) {
    world.after(100 * MILLISECOND, cluster.hasOneEpoch() ? then : () -> agree(then));
  }

  @Test
  void repeatedTruncationsNeedNoSecondAttempt() {
    start();
    cluster.hosts().forEach(host -> host.slowSyncs(20 * MILLISECOND));
    repeat(0, then -> batches.send(first, then));
    repeat(0, then -> send("TRUNCATE ks.batches", then));
    repeat(0, then -> send("ALTER TABLE ks.u ADD c" + nextKey++ + " int", then));
    backups.begin(first, "one");

    assertThat(awaitEnd()).isOne();
    assertThat(restoredKeys("one", "u")).hasSize(ROWS);
  }

  /** The last node is still creating tables, and so has the cut and the statement to apply. */
  @ParameterizedTest
  @ValueSource(strings = {"TRUNCATE ks.u", "DROP TABLE ks.u"})
  void aRemovalJustAfterTheCutTakesNothingFromIt(String cql) {
    start();
    last.slowSyncs(50 * MILLISECOND);
    backups.begin(first, "one");
    await(Step.DRAINING);
    cluster.hosts().get(1).pause(SECOND);
    world.runFor(800 * MILLISECOND);
    for (int table = 0; table < 10; table++) {
      send("CREATE TABLE ks.new" + table + " (k int PRIMARY KEY)", () -> {});
    }
    await(Step.DRAINED);
    send(cql, () -> {});

    assertThat(awaitEnd()).isOne();
    assertThat(restoredKeys("one", "u")).hasSize(ROWS);
  }

  @Test
  void aFlushAfterTheCutAddsNothingToIt() {
    start();
    for (SimulatedHost host : cluster.hosts()) {
      host.slowSyncs(50 * MILLISECOND);
      repeat(
          10 * MILLISECOND,
          then -> {
            send(insert(), () -> {});
            cluster.node(host).engine().flushAll(Callback.ended(() -> {}));
            then.run();
          });
    }
    backups.begin(first, "one");
    await(Step.DRAINED);
    long cutEpoch = cluster.metadata().epoch();
    backups.await(() -> cluster.metadata(first).epoch() >= cutEpoch);
    int firstLaterKey = nextKey;
    awaitEnd();

    assertThat(restoredKeys("one", "u"))
        .hasSizeGreaterThan(ROWS)
        .allMatch(key -> Integer.parseInt(key) < firstLaterKey);
  }

  @Test
  void allNodesCutAgainIfOneLosesItsCut() {
    start();
    last.slowSyncs(200 * MILLISECOND);
    backups.begin(first, "one");
    await(Step.ENDED);
    last.crash();
    backups.change(
        new MetadataChange.TruncateTable(cluster.metadata().table("ks", "u").publicId()));
    last.slowSyncs(0);
    cluster.start(last);
    awaitEnd();

    assertThat(restoredKeys("one", "u")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, true", "true, false"})
  void anIncompleteBatchIsRestoredUnlessItWasTruncated(boolean isTruncated, boolean retires) {
    start();
    bank.execute(first, "ALTER TABLE ks.batches WITH allow_auto_snapshot = " + retires);
    sendIncompleteBatches();
    if (isTruncated) {
      bank.execute(first, "TRUNCATE ks.batches");
    }
    assertThat(backups.backUp(first, "one")).isEmpty();

    assertThat(restoredKeys("one", "batches"))
        .hasSize(isTruncated ? 0 : BATCHES * LoggedBatches.ROWS);
  }

  @Test
  void aBatchThatEndsAfterTheCutIsWholeAndLeavesTheLog() {
    start();
    sendIncompleteBatches();
    holdAfterTheCut();
    world.runFor(40 * SECOND); // replays complete the batches, while one report is missing
    messages.heal();
    assertThat(awaitEnd()).isOne();
    world.runFor(SECOND);

    assertThat(hasBatches(first)).isFalse();
    assertThat(restoredKeys("one", "batches")).hasSize(BATCHES * LoggedBatches.ROWS);
  }

  @Test
  void aBatchThatItsReplayHasLeftInHintsIsWhole() {
    start();
    last.pause(10 * SECOND); // so it gets no copy of an entry
    sendIncompleteBatches();
    last.kill();
    world.runFor(90 * SECOND);
    assertThat(hasBatches(first)).as("a repair round waits").isFalse();
    messages.lose((_, _, message) -> LostMessages.mayUpdate(message));
    cluster.start(last);
    world.runFor(5 * SECOND);
    assertThat(LoggedBatches.halves(bank.execute(first, "SELECT k FROM ks.batches").stream()))
        .isNotEmpty();
    assertThat(backups.backUp(first, "one")).isEmpty();

    assertThat(restoredKeys("one", "batches")).hasSize(BATCHES * LoggedBatches.ROWS);
  }

  @Test
  void aBatchFromAfterTheCutIsNotRestored() {
    start();
    holdAfterTheCut();
    bank.execute(first, "INSERT INTO ks.u (k) VALUES (-1)");
    bank.execute(first, "BEGIN BATCH DELETE FROM ks.u WHERE k IN (0, 1); APPLY BATCH");
    messages.heal();
    assertThat(awaitEnd()).isOne();

    assertThat(restoredKeys("one", "u")).contains("0", "1").doesNotContain("-1");
  }

  /** Begins a backup, and loses the last node's report of its cut. */
  private void holdAfterTheCut() {
    backups.begin(first, "one");
    await(Step.DRAINED);
    messages.lose(
        (from, _, message) -> from.equals(last.name()) && LostMessages.asks(message, Verb.RAFT));
    world.runFor(SECOND);
  }

  /** The backup needs each node here, so it fails at once, and with the true reason. */
  @Test
  void aNodeThatCannotAddItsBatchesAsksForNoOtherCut() {
    start();
    holdAfterTheCut();
    cluster.node(first).engine().dropTable(InternalTable.BATCH_LOG.id(), Callback.ended(() -> {}));
    world.runFor(SECOND);
    messages.heal();
    backups.await(
        () -> backups.state().running() == null || backups.state().running().attempts() > 1);

    assertThat(String.valueOf(backups.state().failure())).contains("cannot read the batch log");
  }

  private boolean hasBatches(SimulatedHost host) {
    List<Boolean> answers = new ArrayList<>();
    BatchLog log = cluster.node(host).parts().data().batches();
    cluster.shard(host, 0).execute(() -> log.replay().hasBefore(Long.MAX_VALUE, answers::add));
    backups.await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  private void sendIncompleteBatches() {
    messages.lose((_, to, message) -> to.equals(last.name()) && MessageTap.isWriteOrHint(message));
    for (int batch = 0; batch < BATCHES; batch++) {
      batches.send(first, () -> {});
    }
    world.runFor(3 * SECOND);
  }

  /** The purge waits for an incomplete batch, so no horizon passes it, whatever its timestamp. */
  @Test
  void aBackdatedBatchIsWholeAfterManyRepairRounds() {
    repairIntervalMillis = 6_000;
    start();
    world.runFor(30 * SECOND);
    messages.lose((_, to, message) ->
        to.equals(last.name())
            && (LostMessages.mayUpdate(message) || LostMessages.asks(message, Verb.BATCH_STORE)));
    String keys = IntStream.range(0, ROWS).mapToObj(String::valueOf).collect(joining(", "));
    bank.execute(first, "CREATE TABLE ks.old (k int PRIMARY KEY, v int)");
    world.runFor(SECOND);
    send(
        "BEGIN BATCH USING TIMESTAMP 1 UPDATE ks.old SET v = 1 WHERE k IN (%s); APPLY BATCH"
            .formatted(keys),
        () -> {});
    long fence = cluster.metadata().repairRounds().fence();
    world.runFor(90 * SECOND);
    assertThat(cluster.metadata().repairRounds().horizonSeconds()).isPositive();
    assertThat(cluster.metadata().repairRounds().fence()).isGreaterThan(fence + 10);
    assertThat(bank.execute(first, "SELECT k FROM ks.old")).hasSizeBetween(1, ROWS - 1);
    assertThat(backups.backUp(first, "one")).isEmpty();

    assertThat(restoredKeys("one", "old")).hasSize(ROWS);
  }
}
