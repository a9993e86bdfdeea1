package io.quorate.simulation;

import static io.quorate.metadata.settings.ClusterVersion.LAST_RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.admin.api.SnapshotAnswers.ListedBackup;
import io.quorate.backup.BackupParts;
import io.quorate.backup.feature.BackupFeature;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedBucket;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreRequest.Wish;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.node.identity.StoredRefusal;
import io.quorate.node.state.Problem;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a lifecycle rule or a second cluster in the folder makes backups useless, and
 * nobody is told.
 */
@Tag("ci")
class BackupFolderTest {
  private static BackupCluster withBackup(int nodes) {
    BackupCluster backups = new BackupCluster(2, nodes, nodes, _ -> {});
    backups.writeFile(0, 20);
    assertThat(backups.backUp(first(backups), "one")).isEmpty();
    backups.awaitIdle();
    return backups;
  }

  private static SimulatedHost first(BackupCluster backups) {
    return backups.cluster.hosts().getFirst();
  }

  private static BackupParts parts(BackupCluster backups) {
    return BackupFeature.of(backups.cluster.node(first(backups)).parts()).backup();
  }

  private static void pass(BackupCluster backups, int seconds) {
    backups.world.runFor(TimeUnit.SECONDS.toNanos(seconds));
  }

  private static RestoreRequest restoreOfOne(boolean isConfirmed) {
    return new RestoreRequest(
        "one",
        "",
        "",
        RestoreScope.ALL,
        PresentRows.REPLACE,
        false,
        false,
        Wish.NO,
        Wish.NO,
        "",
        isConfirmed);
  }

  // ---- cold storage ----

  private static List<String> states(BackupCluster backups) {
    List<List<String>> answers = new ArrayList<>();
    backups
        .cluster
        .shard(first(backups), 0)
        .execute(() ->
            parts(backups)
                .control()
                .list(
                    new Exports(parts(backups).store(), ""),
                    Callback.of(
                        all -> answers.add(all.stream().map(ListedBackup::state).toList()),
                        why -> answers.add(List.of(why)))));
    backups.await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  @ParameterizedTest
  @ValueSource(strings = {".*\\.sst", ".*(\\.sst|MANIFEST|\\.json)"})
  void aColdBackupIsReportedAndItsFilesAreNotUsedAgain(String frozen) throws IOException {
    BackupCluster backups = withBackup(1);
    backups.bucket.keys().stream()
        .filter(key -> key.matches(frozen))
        .forEach(backups.bucket::freeze);

    assertThat(states(backups)).containsExactly("COLD");
    StorageTask task =
        parts(backups).control().verify(new Exports(parts(backups).store(), ""), "one");
    backups.await(() -> task.result() != null || task.failure() != null);
    assertThat(String.valueOf(task.result())).contains("cold storage class");
    assertThatThrownBy(() -> SimulatedRestore.run(backups.cluster, restoreOfOne(false)))
        .hasMessageContaining("restore-object");
    // The schedule deletes damaged backups early, but a cold one can be thawed.
    assertThat(backups.state().kept()).noneMatch(KeptBackup::isDamaged);

    assertThat(backups.backUp(first(backups), "two")).isEmpty();
    assertThat(backups.objectsOf("two")).isNotEmpty();
    assertThat(states(backups)).containsExactly("COLD", "COMPLETE");
  }

  @Test
  void aNewBackupUploadsAColdFileAgain() throws IOException {
    BackupCluster backups = withBackup(1);
    backups.bucket.keys().stream()
        .filter(key -> key.endsWith(".sst"))
        .forEach(backups.bucket::freeze);
    assertThat(backups.backUp(first(backups), "two")).isEmpty();
    assertThat(backups.objectsOf("two")).isNotEmpty();
  }

  @Test
  @Tag("soak")
  void anAlertLastsWhileTheNewestBackupIsCold() {
    BackupCluster backups = withBackup(1);
    backups.bucket.keys().stream()
        .filter(key -> key.endsWith(".sst"))
        .forEach(backups.bucket::freeze);
    pass(backups, 3_700);
    assertThat(parts(backups).control().ownProblems())
        .map(Problem::name)
        .containsExactly("QuorateBackupDamaged");

    backups.backUp(first(backups), "two");
    assertThat(parts(backups).control().ownProblems()).isEmpty();
  }

  // ---- clones ----

  private static void moveToCopy(SimulatedHost host, String serial) {
    host.kill();
    host.disk().setSerial(serial + host.name());
    StoryCluster.touch(host, StoredRefusal.CONSENT_FILE);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aCloneThatStartsFirstLeavesTheFolderToItsOriginal(int nodes) {
    BackupCluster backups = withBackup(nodes);
    List<SimulatedHost> hosts = List.copyOf(backups.cluster.hosts());
    hosts.forEach(SimulatedHost::kill);
    List<SimulatedFileSystem> originals = new ArrayList<>();
    for (SimulatedHost host : hosts) {
      originals.add(new SimulatedFileSystem(backups.world.random(), "original"));
      originals.getLast().copy(host.disk());
      moveToCopy(host, "clone");
    }
    List<String> objects = backups.bucket.keys();

    backups.cluster.startAll();
    pass(backups, 10);
    assertThat(backups.backUp(first(backups), "clone")).contains("a copy", "take-over");
    assertThat(backups.bucket.keys()).isEqualTo(objects);

    for (SimulatedHost host : hosts) {
      host.kill();
      host.disk().copy(originals.removeFirst());
      host.disk().setSerial(host.name());
    }
    backups.cluster.startAll();
    assertThat(backups.backUp(first(backups), "two")).isEmpty();
  }

  /** The disk seems the same, but the last heartbeat is from another address. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNodeAtAnotherAddressWaitsForABeatOfItsOriginal(boolean isClone) throws IOException {
    BackupCluster backups = withBackup(1);
    pass(backups, 10);
    first(backups).kill();
    String beat =
        backups.bucket.keys().stream().filter(key -> key.startsWith("heartbeats/")).findAny().get();
    byte[] original = "1 original:7000".getBytes(StandardCharsets.UTF_8);
    backups.store().put(beat, original);
    List<String> objects = backups.bucket.keys();
    backups.cluster.startAll();
    pass(backups, 58);
    assertThat(backups.bucket.keys()).isEqualTo(objects);

    if (isClone) {
      int slash = beat.lastIndexOf('/') + 1;
      long next = Long.parseLong(beat.substring(slash)) + 1;
      backups.store().put(beat.substring(0, slash) + next, original);
    }
    pass(backups, 30);
    assertThat(backups.backUp(first(backups), "two").contains("a copy")).isEqualTo(isClone);
  }

  @Test
  @Tag("soak")
  void aNodeThatJoinsACloneWaitsForTheTakeOverToo() {
    BackupCluster backups = withBackup(1);
    pass(backups, 70);
    moveToCopy(first(backups), "clone");
    backups.cluster.startAll();
    List<String> objects = backups.bucket.keys();
    SimulatedHost joiner = backups.cluster.addHost();
    backups.cluster.start(joiner);
    backups.await(() -> backups.cluster.serves(joiner));
    pass(backups, 70);
    assertThat(backups.bucket.keys()).isEqualTo(objects);

    assertThat(backups.command(joiner, (control, answer) -> control.takeOver(false, answer)))
        .isEmpty();
    assertThat(backups.backUp(joiner, "two")).isEmpty();
    assertThat(backups.state().kept().getLast().leftOut()).isZero();
  }

  @Test
  @Tag("soak")
  void nodesThatMoveToCopiesOneByOneKeepTheFolder() {
    BackupCluster backups = withBackup(3);
    pass(backups, 10);
    for (SimulatedHost host : backups.cluster.hosts()) {
      moveToCopy(host, "moved");
      backups.cluster.start(host);
      pass(backups, 15);
    }
    assertThat(backups.backUp(first(backups), "two")).isEmpty();
    assertThat(backups.state().kept().getLast().leftOut()).isZero();
  }

  // ---- restores in another cluster ----

  /** Gives one cluster the objects of another. Each cluster has a simulated world of its own. */
  private static void mirror(BackupCluster from, BackupCluster to) throws IOException {
    for (String key : to.bucket.keys()) {
      to.store().delete(key);
    }
    for (String key : from.bucket.keys()) {
      to.store().put(key, from.store().get(key));
    }
  }

  /** Deletes a backup at its owner, after the other cluster has truncated its tables. */
  private static BackupCluster deleteDuringRestore(BackupCluster owner) throws IOException {
    BackupCluster reader = new BackupCluster(4, 1, 1, _ -> {});
    mirror(owner, reader);
    SimulatedRestore.begin(reader.cluster, first(reader), restoreOfOne(false));
    reader.await(() -> SimulatedRestore.last(reader.cluster).step() == Restore.Step.IMPORTING);
    mirror(reader, owner);
    assertThat(
            owner.command(first(owner), (control, answer) -> control.delete("one", true, answer)))
        .isEmpty();
    pass(owner, 30);
    return reader;
  }

  @Test
  void aBackupStaysWhileAnotherClusterRestoresIt() throws IOException {
    BackupCluster owner = withBackup(1);
    BackupCluster reader = deleteDuringRestore(owner);
    mirror(owner, reader);
    reader.await(() -> !SimulatedRestore.last(reader.cluster).isRunning());
    assertThat(SimulatedRestore.last(reader.cluster).failures()).isEmpty();
    assertThat(reader.table.stored(19)).containsValue(1L);
    assertThat(parts(owner).control().ownProblems()).isEmpty();

    pass(reader, 2);
    mirror(reader, owner);
    owner.awaitIdle();
    assertThat(owner.sealed()).isEmpty();
  }

  /** Nodes of the last release could get the rows, by a repair or after a rollback. */
  @Test
  void aBackupOfAFinalizedUpgradeIsRefusedBeforeTheUpgradeIsFinalized() throws IOException {
    BackupCluster reader =
        new BackupCluster(
            4,
            1,
            1,
            all -> all.hosts().forEach(it -> all.settings(it).clusterVersion = LAST_RELEASE));
    mirror(withBackup(1), reader);
    assertThatThrownBy(() -> SimulatedRestore.run(reader.cluster, restoreOfOne(false)))
        .hasMessageContainingAll("VERIFYING", "nodetool upgrade finalize");
  }

  /** The sweep has seen no lease, and pauses before its first deletion. */
  @Test
  void aRestoreDoesNotBeginWithABackupThatASweepIsAboutToDelete() throws IOException {
    BackupCluster owner = withBackup(1);
    owner.bucket.observe((request, _) -> {
      if (request == SimulatedBucket.Request.DELETE) {
        throw new IOException("paused");
      }
    });
    assertThat(
            owner.command(first(owner), (control, answer) -> control.delete("one", true, answer)))
        .isEmpty();
    pass(owner, 5);
    assertThat(owner.sealed()).containsExactly("one");

    BackupCluster reader = new BackupCluster(4, 1, 1, _ -> {});
    mirror(owner, reader);
    assertThatThrownBy(() -> SimulatedRestore.run(reader.cluster, restoreOfOne(false)))
        .hasMessageContainingAll("SEARCHING", "the backup was deleted");
  }

  @Test
  void aStoreThatTakesNoMarkIsFreed() throws IOException {
    BackupCluster owner = withBackup(1);
    owner.bucket.observe((request, _) -> {
      if (request == SimulatedBucket.Request.PUT) {
        throw new IOException("the quota is exceeded");
      }
    });
    assertThat(
            owner.command(first(owner), (control, answer) -> control.delete("one", true, answer)))
        .isEmpty();
    pass(owner, 30);
    assertThat(owner.bucket.keys()).allMatch(key -> key.matches("OWNER|heartbeats/.*"));
  }

  @Test
  @Tag("soak")
  void theLeaseOfALostClusterExpires() throws IOException {
    BackupCluster owner = withBackup(1);
    deleteDuringRestore(owner);
    pass(owner, 3_000);
    assertThat(owner.sealed()).containsExactly("one");
    owner.awaitIdle();
    assertThat(owner.bucket.keys()).allMatch(key -> key.matches("OWNER|heartbeats/.*"));
  }

  @Test
  void aRestoreThatCannotProtectItsBackupNeedsConsent() throws IOException {
    BackupCluster reader = new BackupCluster(4, 1, 1, _ -> {});
    mirror(withBackup(1), reader);
    reader.bucket.observe((request, _) -> {
      if (request == SimulatedBucket.Request.PUT) {
        throw new IOException("access is denied");
      }
    });
    assertThatThrownBy(() -> SimulatedRestore.run(reader.cluster, restoreOfOne(false)))
        .hasMessageContainingAll("SEARCHING", "access is denied", "--yes");
    SimulatedRestore.run(reader.cluster, restoreOfOne(true));
  }
}
