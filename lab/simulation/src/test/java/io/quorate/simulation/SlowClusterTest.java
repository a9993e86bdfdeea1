package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.BackupFolder;
import io.quorate.backup.feature.BackupFeature;
import io.quorate.backup.restore.RestoreSource;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.roles.Requester;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.sstable.snapshot.Exports;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this fails, an operation never ends when all disks or all links are slow. */
@Tag("soak")
class SlowClusterTest {
  /** Each snapshot has to flush 300 tables, which takes longer than the usual limit. */
  @Test
  void aBackupEndsAlthoughItsSnapshotsOutlastAPause() {
    assertThat(backUpBusyTables(300, 200, 200).leftOut()).isZero();
  }

  @Test
  void aBackupHasASickNodeWhoseFlushesAreLate() {
    assertThat(backUpBusyTables(100, 0, 600).leftOut()).isZero();
  }

  @Test
  void aBackupEndsWithoutASickNodeWhoseCutIsLate() {
    assertThat(backUpBusyTables(5, 0, 8_000).leftOut()).isOne();
  }

  @Test
  void aPauseGoesOnWithoutASickNodeThatDrainsLate() {
    RegionsCluster regions =
        new RegionsCluster(2, 1, cluster -> cluster.settings().timeFactor = 60);
    SimulatedCluster cluster = regions.cluster;
    SimulatedHost first = regions.host(0, 0);
    regions.fill(2);
    regions.execute(first, RegionsCluster.transfer(0, 1), QUORUM);
    cluster.hosts().getLast().slowSyncs(TimeUnit.SECONDS.toNanos(8));
    String insert = "INSERT INTO ks.t (k, v) VALUES (1%d, 0)";
    RegionsCluster.Client client =
        regions.new Client(first, QUORUM, SERIAL, 200, insert::formatted);
    regions.runSeconds(30);
    client.stop();

    regions.send(first, "DROP TABLE ks.t", QUORUM, SERIAL, result -> {});
    regions.runSeconds(15);

    assertThat(cluster.metadata().table("ks", "t")).isNull();
  }

  /** Flushes end the segments of the commit log. No write may wait for the next one. */
  @Test
  void aTransactionTakesFewSyncsBetweenFrequentFlushes() {
    RegionsCluster regions =
        new RegionsCluster(
            1,
            1,
            cluster -> {
              cluster.settings().timeFactor = 30;
              cluster.settings().repairIntervalMillis = TimeUnit.MINUTES.toMillis(2);
              cluster.beforeStart(host -> host.slowSyncs(TimeUnit.SECONDS.toNanos(2)));
            });
    regions.fill(2);

    assertThat(regions.execute(regions.host(0, 0), RegionsCluster.transfer(0, 1), QUORUM))
        .matches(it -> !it.isFailure() && it.millis() < 14_000);
  }

  private static KeptBackup backUpBusyTables(int tables, int syncMillis, int lastNodeSyncMillis) {
    RegionsCluster regions =
        new RegionsCluster(
            2,
            1,
            cluster -> {
              cluster.settings().backups = SimulatedBackups.config(0);
              cluster.settings().memtableMaxAgeMillis = 1_000_000;
            });
    SimulatedCluster cluster = regions.cluster;
    SimulatedHost first = regions.host(0, 0);
    for (int i = 0; i < tables; i++) {
      regions.change("CREATE TABLE ks.t" + i + " (k int PRIMARY KEY, v int)");
    }
    regions.fill(2);
    regions.execute(first, RegionsCluster.transfer(0, 1), QUORUM);
    cluster.hosts().forEach(host -> host.slowSyncs(TimeUnit.MILLISECONDS.toNanos(syncMillis)));
    cluster.hosts().getLast().slowSyncs(TimeUnit.MILLISECONDS.toNanos(lastNodeSyncMillis));
    for (int i = 0; i < tables; i++) {
      String insert = "INSERT INTO ks.t" + i + " (k, v) VALUES (%d, 0)";
      regions.new Client(first, QUORUM, SERIAL, 4_000, insert::formatted);
    }

    BackupRequest request = new BackupRequest("first", "", "", false, false);
    cluster
        .shard(first, 0)
        .execute(() ->
            BackupFeature.of(cluster.node(first).parts())
                .backup()
                .control()
                .commands(Requester.NODE)
                .begin(request, Callback.ended(() -> {})));

    await(regions, "backup", () -> !cluster.metadata().backups().kept().isEmpty());
    return cluster.metadata().backups().kept().getFirst();
  }

  @ParameterizedTest
  @CsvSource({"2000, 0", "0, 1000"})
  void eachOperationEnds(int syncMillis, int roundTripMillis) throws IOException {
    RegionsCluster regions =
        new RegionsCluster(
            2,
            1,
            cluster -> {
              cluster.settings().timeFactor = 30;
              cluster.settings().backups = SimulatedBackups.config(0);
              cluster.settings().repairIntervalMillis = TimeUnit.MINUTES.toMillis(2);
              cluster.beforeStart(host -> {
                host.slowSyncs(TimeUnit.MILLISECONDS.toNanos(syncMillis));
                cluster
                    .world()
                    .links()
                    .delay(host.name(), TimeUnit.MILLISECONDS.toNanos(roundTripMillis) / 4);
              });
            });
    SimulatedCluster cluster = regions.cluster;
    SimulatedHost first = regions.host(0, 0);
    regions.fill(2);
    regions.change("TRUNCATE ks.t");
    regions.fill(2);
    // After a transaction, a backup and a DROP need a pause of transactions.
    assertThat(regions.execute(first, RegionsCluster.transfer(0, 1), QUORUM))
        .matches(it -> !it.isFailure());
    regions.runSeconds(5);
    assertThat(cluster.hosts())
        .as("equally slow nodes are not sick")
        .allMatch(host -> cluster.node(host).core().internode().peers().own().trouble() == null);

    BackupRequest request = new BackupRequest("first", "", "", false, false);
    cluster
        .shard(first, 0)
        .execute(() ->
            BackupFeature.of(cluster.node(first).parts())
                .backup()
                .control()
                .commands(Requester.NODE)
                .begin(request, Callback.ended(() -> {})));
    await(regions, "backup", () -> !cluster.metadata().backups().kept().isEmpty());

    Exports folder =
        new BackupFolder(BackupFeature.of(cluster.node(first).parts()).backup().store(), "")
            .exports();
    RestoreScope copy = new RestoreScope("ks", null, "copy", null);
    SimulatedRestore.run(cluster, RestoreSource.of(folder, "first", null, copy), false);
    Response restored = regions.execute(first, "SELECT k FROM copy.t", QUORUM).response();
    assertThat(TransactionClients.rows(restored)).hasSize(2);

    SimulatedHost restarted = regions.host(0, 1);
    restarted.crash();
    cluster.start(restarted);
    await(regions, "restart", () -> cluster.serves(restarted));

    SimulatedHost added = cluster.addHost();
    cluster.setDatacenter(added, RegionsCluster.name(0));
    cluster.start(added);
    await(regions, "join", () -> cluster.serves(added) && !cluster.metadata().isChanging());

    long compared = cluster.metadata().repairRounds().compared();
    await(regions, "repair round", () -> cluster.metadata().repairRounds().compared() > compared);
    regions.change("DROP TABLE ks.t");
  }

  private static void await(RegionsCluster regions, String operation, BooleanSupplier hasEnded) {
    for (int second = 0; second < 900 && !hasEnded.getAsBoolean(); second++) {
      regions.runSeconds(1);
    }
    assertThat(hasEnded.getAsBoolean()).as(operation).isTrue();
  }
}
