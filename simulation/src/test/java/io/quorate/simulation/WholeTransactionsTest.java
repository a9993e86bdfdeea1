package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.TransactionPause;
import io.quorate.node.backup.BackupFolder;
import io.quorate.node.backup.RestoreScope;
import io.quorate.node.backup.RestoreSource;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.sstable.maintenance.Exports;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If this breaks, a backup, a restore to a point in time or a DROP leaves half of a transaction, or
 * transactions stay paused. Clients keep moving money between the accounts of a bank.
 */
class WholeTransactionsTest {
  private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final int ACCOUNTS = 20;
  private static final int TELLERS = 6;

  private BackupCluster backups;
  private SimulatedWorld world;
  private SimulatedCluster cluster;
  private SimulatedHost first;
  private Accounts bank;
  private boolean isWorking = true;
  private long transfers;
  private int restores;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("quorate.simulation.banks", 1));
  }

  private void begin(long seed, int nodes) {
    backups = new BackupCluster(seed, nodes, 3, each -> each.setArchiveInterval(500));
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

  private void awaitTransfers() {
    long wanted = transfers + 20;
    backups.await(() -> transfers >= wanted);
  }

  private void stopWork() {
    isWorking = false;
    world.runFor(7 * SECOND);
  }

  private ClusterMetadata metadata() {
    return cluster.node(first).parts().metadata();
  }

  private boolean isAt(TransactionPause.Step step) {
    return metadata().transactions().pauses().stream().anyMatch(pause -> pause.step() == step);
  }

  private void restart(SimulatedHost host) {
    cluster.start(host);
    backups.await(() -> cluster.serves(host));
  }

  private Exports folder() {
    return new BackupFolder(cluster.node(first).parts().backupStore(), "").exports();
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
    for (String backup : List.of("calm", "DRAINING", "DRAINING-down", "DRAINED", "DRAINED-down")) {
      assertWhole(backup, null);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachRestoredTimeHasTheTotalOfTheBank(long seed) throws IOException {
    begin(seed, 5);
    for (SimulatedHost host : cluster.hosts()) {
      host.jumpClock(world.random().nextInt(100_000));
    }
    assertThat(backups.backUp(first, "base")).isEmpty();
    world.runFor(SECOND / 2);
    List<Instant> times = new ArrayList<>();
    while (times.size() < 6) {
      world.runFor(world.random().nextInt(500) * MILLISECOND);
      times.add(Instant.EPOCH.plus(cluster.clock(first).wallMicros(), ChronoUnit.MICROS));
    }
    world.runFor(SECOND);
    // The end of the archive, if the cluster were destroyed now.
    times.add(RestoreSource.lastTime(folder(), new RestoreScope("bank", null, null, null)));
    stopWork();

    for (Instant time : times) {
      assertWhole(null, time);
    }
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
