package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.BackupFolder;
import io.quorate.backup.feature.BackupFeature;
import io.quorate.backup.restore.RestoreSource;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.transactions.TransactionPause;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.simulation.cluster.Accounts;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.sstable.snapshot.Exports;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If this breaks, a backup, a restore to a point in time or a DROP leaves half of a transaction, or
 * transactions stay paused. Clients keep moving money between the accounts of a bank.
 */
@Tag("soak")
class WholeTransactionsTest {
  private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final int ACCOUNTS = 20;
  private static final int TELLERS = 6;

  private final LostMessages messages = new LostMessages();
  private BackupCluster backups;
  private SimulatedWorld world;
  private SimulatedCluster cluster;
  private SimulatedHost first;
  private Accounts bank;
  private boolean isWorking = true;
  private long transfers;
  private int restores;

  static List<Long> seeds() {
    return Seeds.of(1);
  }

  private void begin(long seed, int nodes) {
    backups =
        new BackupCluster(
            seed,
            nodes,
            3,
            each -> {
              each.settings().archiveIntervalMillis = 500;
              each.filterMessaging(messages::filter);
              if (seed % 2 == 1) {
                each.settings().encryptionKeys = new KeySource.InFile(EncryptedClusterTest.KEYS);
                List<String> keys = List.of("A".repeat(43) + "=");
                each.hosts().forEach(host -> EncryptedClusterTest.store(host, keys));
              }
            });
    world = backups.world;
    cluster = backups.cluster;
    first = cluster.hosts().getFirst();
    bank = new Accounts(cluster, "bank", ACCOUNTS);
    bank.open(first);
    for (int teller = 0; teller < TELLERS; teller++) {
      work();
    }
    awaitTransfers();
  }

  private void work() {
    List<SimulatedHost> hosts = backups.serving();
    if (isWorking) {
      bank.transfer(
          hosts.get(world.random().nextInt(hosts.size())),
          true,
          isDone -> {
            transfers += isDone ? 1 : 0;
            world.after(world.random().nextInt(30) * MILLISECOND, this::work);
          });
    }
  }

  /** Keeps reading at QUORUM, which repairs the replicas that have missed a transaction. */
  private void audit() {
    if (isWorking) {
      bank.audit(first, false, total -> audit(), this::audit);
    }
  }

  private void awaitTransfers() {
    long wanted = transfers + 20;
    backups.await(() -> transfers >= wanted);
  }

  private void stopWork() {
    isWorking = false;
    world.runFor(3 * SECOND);
  }

  private ClusterMetadata metadata() {
    return cluster.node(first).core().metadata();
  }

  private boolean isAt(TransactionPause.Step step) {
    return metadata().transactions().pauses().stream().anyMatch(pause -> pause.step() == step);
  }

  private void restart(SimulatedHost host) {
    cluster.start(host);
    backups.await(() -> cluster.serves(host));
  }

  private Instant now() {
    return Instant.EPOCH.plus(cluster.clock(first).wallMicros(), ChronoUnit.MICROS);
  }

  private Exports folder() {
    return new BackupFolder(BackupFeature.of(cluster.node(first).parts()).backup().store(), "")
        .exports();
  }

  private void assertWhole(@Nullable String backup, @Nullable Instant time) throws IOException {
    String keyspace = "copy" + restores++;
    RestoreScope scope = new RestoreScope("bank", null, keyspace, null);
    RestoreSource source =
        backup == null
            ? RestoreSource.at(folder(), time, scope)
            : RestoreSource.of(folder(), backup, null, scope);
    assertThat(source.problems()).isEmpty();
    SimulatedRestore.run(cluster, source, false);
    assertThat(new Accounts(cluster, keyspace, ACCOUNTS).total(first))
        .as("seed %d: the total of %s", world.seed(), backup == null ? time : backup)
        .isEqualTo(bank.expectedTotal());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachBackupHasTheTotalOfTheBank(long seed) throws IOException {
    begin(seed, 4);
    SimulatedHost last = cluster.hosts().getLast();
    assertThat(backups.backUp(first, "calm")).isEmpty();

    for (TransactionPause.Step step :
        List.of(TransactionPause.Step.DRAINING, TransactionPause.Step.DRAINED)) {
      awaitTransfers();
      backups.begin(first, step.name());
      backups.await(() -> isAt(step));
      last.crash();
      backups.awaitIdle();
      assertThat(backups.backUp(first, step + "-down")).isEmpty();
      restart(last);
    }

    stopWork();
    RestoreScope oneTable = new RestoreScope("bank", "savings", null, null);
    assertThat(RestoreSource.of(folder(), "calm", null, oneTable).notes())
        .containsExactly(
            "transactions that have also changed bank.checking are restored only in part");
    for (String backup : List.of("calm", "DRAINING", "DRAINING-down", "DRAINED", "DRAINED-down")) {
      assertWhole(backup, null);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachRestoredTimeHasTheTotalOfTheBank(long seed) throws IOException {
    begin(seed, 5);
    for (SimulatedHost host : cluster.hosts()) {
      host.jumpClock(world.random().nextInt(400_000));
    }
    assertThat(backups.backUp(first, "base")).isEmpty();
    messages.lose(
        (from, to, message) -> MessageTap.isToAcceptor(message) && world.random().nextInt(20) == 0);
    audit();
    world.runFor(SECOND / 2);
    List<Instant> times = new ArrayList<>();
    while (times.size() < 4) {
      world.runFor(world.random().nextInt(500) * MILLISECOND);
      times.add(now());
    }
    messages.heal();
    stopWork();

    for (Instant time : times) {
      assertWhole(null, time);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theEndOfTheArchiveHasTheTotalOfTheBank(long seed) throws IOException {
    begin(seed, 5);
    cluster.hosts().forEach(host -> host.jumpClock(world.random().nextInt(100_000)));
    assertThat(backups.backUp(first, "base")).isEmpty();
    world.runFor(SECOND);
    // The archive ends here, as if the cluster were destroyed.
    cluster.hosts().forEach(SimulatedHost::crash);
    isWorking = false;
    cluster.settings().archiveIntervalMillis = 0;
    Set<String> archived = Set.copyOf(backups.bucket.keys());
    cluster.startAll();
    world.runFor(3 * SECOND);
    for (String key : List.copyOf(backups.bucket.keys())) {
      if (!archived.contains(key)) {
        backups.store().delete(key);
      }
    }

    assertWhole(null, RestoreSource.lastTime(folder(), new RestoreScope("bank", null, null, null)));
  }

  /**
   * The slow node logs the repaired rows before the restored time, and the others the rest after.
   */
  @ParameterizedTest
  @MethodSource("seeds")
  void aReadRepairAtASlowClockBringsNoHalfTransaction(long seed) throws IOException {
    begin(seed, 5);
    SimulatedHost slow = cluster.hosts().getLast();
    slow.jumpClock(-300_000);
    assertThat(backups.backUp(first, "base")).isEmpty();
    stopWork();
    messages.lose(
        (from, to, message) -> to.equals(slow.name()) && MessageTap.isToAcceptor(message));
    Instant time = now();
    for (int i = 0; i < 10; i++) {
      bank.transfer(first, true, isDone -> {});
      world.runFor(5 * MILLISECOND);
      bank.audit(slow, false, total -> {}, () -> {});
    }
    world.runFor(2 * SECOND);
    messages.heal();

    assertWhole(null, time);
  }

  @Test
  void aDropUnderLoadIsQuickAlsoWithANodeDown() {
    begin(3, 3);
    cluster.hosts().getLast().crash();
    world.runFor(10 * SECOND);
    long begin = world.nowNanos();

    bank.execute(first, "DROP TABLE bank.savings");
    bank.execute(first, "DROP KEYSPACE bank");

    assertThat(world.nowNanos() - begin).isLessThan(2 * SECOND);
    assertThat(metadata().transactions().pauses()).isEmpty();
  }

  @Test
  void aPauseEndsWithoutTheNodeThatBeganIt() {
    begin(4, 3);
    bank.execute(first, "ALTER TABLE bank.savings WITH allow_auto_snapshot = false");
    SimulatedHost dropping = cluster.hosts().getLast();
    new CqlClient(cluster)
        .send(dropping, "DROP KEYSPACE bank", QueryParameters.of(ConsistencyLevel.ONE), any -> {});
    backups.await(() -> isAt(TransactionPause.Step.DRAINING));
    dropping.crash();
    world.runFor(3 * SECOND);
    long before = transfers;
    world.runFor(5 * SECOND);
    assertThat(transfers).as("during the pause").isEqualTo(before);

    world.runFor(5 * SECOND);

    assertThat(transfers).isGreaterThan(before);
    stopWork();
    assertThat(bank.total(first)).isEqualTo(bank.expectedTotal());
  }
}
