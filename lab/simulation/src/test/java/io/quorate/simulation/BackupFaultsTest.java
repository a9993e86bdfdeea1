package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.admin.api.Json;
import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.backup.BackupControl;
import io.quorate.backup.BackupParts;
import io.quorate.backup.feature.BackupFeature;
import io.quorate.environment.Bucket;
import io.quorate.environment.simulated.SimulatedBucket;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.KeptBackup;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreRequest.Wish;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.node.config.BackupConfig;
import io.quorate.node.state.Problem;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.simulation.cluster.SmallRows;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a fault of the store or of a node spoils a backup, or nobody is told about it.
 * Each test tells one story that {@link Scenario#BACKUPS} would find only by chance.
 */
@Tag("soak")
class BackupFaultsTest {
  private final List<String> uploaded = new ArrayList<>();

  private BackupCluster start(int nodes, int replicas, Consumer<SimulatedCluster> prepare) {
    BackupCluster backups = new BackupCluster(2, nodes, replicas, prepare);
    backups.bucket.observe((request, key) -> {
      if (request == SimulatedBucket.Request.PUT && key.endsWith(".sst")) {
        uploaded.add(key);
      }
    });
    backups.writeFile(0, 20);
    return backups;
  }

  private static SimulatedHost first(BackupCluster backups) {
    return backups.cluster.hosts().getFirst();
  }

  private static List<String> alerts(BackupCluster backups) {
    BackupControl control =
        BackupFeature.of(backups.cluster.node(first(backups)).parts()).backup().control();
    return Stream.concat(control.clusterProblems().stream(), control.ownProblems().stream())
        .map(Problem::name)
        .toList();
  }

  private static List<Integer> keys(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  @Test
  void aBackupNeitherUploadsNorReadsOldFiles() {
    BackupCluster backups = start(3, 3, any -> {});
    assertThat(backups.backUp(first(backups), "one")).isEmpty();
    List<String> old = List.copyOf(uploaded);
    backups.writeFile(20, 20);
    List<String> touched = new ArrayList<>();
    backups.bucket.observe((request, key) -> touched.add(key));
    assertThat(backups.backUp(first(backups), "two")).isEmpty();
    assertThat(
            backups.command(
                first(backups), (control, answer) -> control.delete("one", false, answer)))
        .isEmpty();
    assertThat(
            backups.command(
                first(backups), (control, answer) -> control.delete("two", false, answer)))
        .contains("last complete backup");
    backups.awaitIdle();
    assertThat(touched).doesNotContainAnyElementsOf(old);
    assertThat(backups.sealed()).containsExactly("two");
    assertThat(backups.missingAfterRestore("two", keys(40))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"heartbeats/", "/log/"})
  void aNodeAbortsTheUploadThatItsCrashHasLeft(String part) throws IOException {
    BackupCluster backups = start(1, 1, cluster -> cluster.settings().archiveIntervalMillis = 500);
    assertThat(backups.backUp(first(backups), "one")).isEmpty();
    backups.world.runFor(TimeUnit.SECONDS.toNanos(3));
    String key =
        backups.bucket.keys().stream().filter(any -> any.contains(part)).findFirst().orElseThrow();
    first(backups).crash();
    backups.bucket.open(new Bucket("backups", "", null, null, null)).upload(key + "0", 0);

    assertThat(backups.bucket.unfinishedUploads()).hasSize(1);
    backups.cluster.start(first(backups));
    backups.world.runFor(TimeUnit.SECONDS.toNanos(20));
    assertThat(backups.bucket.unfinishedUploads()).isEmpty();
  }

  @Test
  void aKilledNodeContinuesItsThrottledUpload() {
    BackupCluster backups =
        start(1, 1, cluster -> cluster.settings().backups = BackupCluster.config(50));
    backups.writeFile(20, 20);
    backups.begin(first(backups), "one");
    backups.await(() -> !uploaded.isEmpty());
    backups.world.runFor(TimeUnit.SECONDS.toNanos(1));
    assertThat(uploaded).hasSize(1);
    first(backups).crash();
    backups.cluster.startAll();
    backups.await(() -> backups.state().named("one") != null);
    assertThat(uploaded).hasSizeGreaterThan(1).doesNotHaveDuplicates();
    assertThat(backups.missingAfterRestore("one", keys(40))).isEmpty();
  }

  @Test
  void theBaseOfARunningBackupCanBeDeleted() throws IOException {
    BackupCluster backups =
        start(1, 1, cluster -> cluster.settings().backups = BackupCluster.config(50));
    backups.backUp(first(backups), "one");
    backups.writeFile(20, 20);
    backups.begin(first(backups), "two");
    int before = uploaded.size();
    backups.await(() -> uploaded.size() > before);
    assertThat(
            backups.command(
                first(backups), (control, answer) -> control.delete("one", true, answer)))
        .isEmpty();
    assertThat(backups.state().held()).hasSize(1);
    backups.awaitIdle();
    assertThat(backups.objectsOf("two")).containsAll(uploaded);
  }

  @Test
  void eachFaultOfTheStoreFailsTheBackupWithItsReason() {
    BackupCluster backups = start(3, 3, any -> {});
    backups.bucket.refuse("access is denied");
    assertThat(backups.backUp(first(backups), "one")).contains("access is denied");
    backups.bucket.refuse(null);
    backups.bucket.limitTo(500);
    assertThat(backups.backUp(first(backups), "one")).contains("QuotaExceeded");
    backups.bucket.limitTo(Long.MAX_VALUE);
    backups.bucket.lose(1);
    assertThat(backups.backUp(first(backups), "one")).contains("the connection has failed");
    backups.world.runFor(TimeUnit.SECONDS.toNanos(1));
    assertThat(alerts(backups)).contains("QuorateBackupFailed");
    assertThat(backups.sealed()).isEmpty();

    backups.bucket.lose(0);
    assertThat(backups.backUp(first(backups), "one")).isEmpty();
    backups.awaitIdle();
    backups.world.runFor(TimeUnit.SECONDS.toNanos(2));
    assertThat(alerts(backups)).isEmpty();
  }

  @Test
  void aDamagedFileIsReportedForAllItsBackupsAndIsUploadedAgain() throws IOException {
    BackupCluster backups = start(1, 1, any -> {});
    backups.backUp(first(backups), "one");
    backups.backUp(first(backups), "two");
    String damaged = uploaded.getFirst();
    backups.bucket.damage(damaged);
    StorageTask task = verify(backups, "one");
    backups.await(() -> task.result() != null);
    assertThat(String.valueOf(task.result())).contains(damaged, "its checksum is wrong");
    assertThat(backups.state().kept()).hasSize(2).allMatch(KeptBackup::isDamaged);
    assertThat(alerts(backups)).containsExactly("QuorateBackupDamaged");

    backups.backUp(first(backups), "three");
    assertThat(backups.objectsOf("three")).doesNotContain(damaged);
  }

  private static StorageTask verify(BackupCluster backups, String name) {
    BackupParts parts = BackupFeature.of(backups.cluster.node(first(backups)).parts()).backup();
    return parts.control().verify(new Exports(parts.store(), ""), name);
  }

  @Test
  void aVerificationIsThrottled() {
    BackupCluster backups =
        start(1, 1, cluster -> cluster.settings().backups = BackupCluster.config(50));
    backups.writeFile(20, 20);
    backups.backUp(first(backups), "one");

    StorageTask task = verify(backups, "one");
    backups.world.runFor(TimeUnit.SECONDS.toNanos(1));

    assertThat(task.doneBytes()).isPositive().isLessThan(task.totalBytes());
    assertThat(verify(backups, "one").outcome()).contains("is verifying backup one");
    backups.await(() -> task.state() == StorageTask.State.DONE);
    assertThat(task.doneBytes()).isEqualTo(task.totalBytes());
  }

  /** The damage is found and recorded at each moment of the next backup, which uses the file. */
  @Test
  void noBackupThatIsMadeDuringAVerificationHidesItsDamage() throws IOException {
    BackupCluster backups = start(1, 1, any -> {});
    backups.backUp(first(backups), "b");
    for (int round = 0; round < 40; round++) {
      String damaged = backups.state().kept().getLast().name();
      String next = "b" + round;
      backups.bucket.damage(
          backups.objectsOf(damaged).stream()
              .filter(key -> key.endsWith(".sst"))
              .findFirst()
              .orElseThrow());
      backups.begin(first(backups), next);
      backups.await(() ->
          backups.state().running() == null
              || backups.state().running().step() == RunningBackup.Step.SEALING);
      backups.world.runFor(TimeUnit.MICROSECONDS.toNanos(50L * round));
      StorageTask task = verify(backups, damaged);
      backups.await(() -> task.result() != null);
      backups.awaitIdle();

      if (backups.state().kept().getLast().isDamaged()) {
        backups.backUp(first(backups), next + "-again");
      }
      assertThat(backups.objectsOf(backups.state().kept().getLast().name())).isNotEmpty();
    }
  }

  /** Lets the coordinator of a backup write the manifest, but keeps it from learning that. */
  private static void sealInVain(BackupCluster backups, String name) {
    backups.bucket.observe((request, key) -> {
      if (key.endsWith(".json")
          && request != SimulatedBucket.Request.PUT
          && key.startsWith(name + "@")) {
        throw new IOException("access is denied");
      }
    });
    assertThat(backups.backUp(first(backups), name)).contains("access is denied");
    assertThat(backups.sealed()).contains(name);
    backups.bucket.observe((request, key) -> {
      if (request == SimulatedBucket.Request.DELETE) {
        throw new IOException("access is denied");
      }
    });
  }

  @Test
  void aFailedBackupThatHasLeftItsManifestIsNeitherFoundNorTakenOver() {
    BackupCluster backups = start(1, 1, any -> {});
    backups.backUp(first(backups), "one");
    sealInVain(backups, "two");

    StorageTask task = verify(backups, "two");
    backups.await(() -> task.result() != null || task.failure() != null);
    String refusal =
        backups.command(first(backups), (control, answer) -> control.takeOver(false, answer));

    assertThat(refusal).isEmpty();
    // A sweep that began before the take-over may still delete the backup.
    assertThat(backups.state().kept()).map(KeptBackup::name).containsExactly("one");
    assertThat(task.outcome()).contains("there is no backup two");
  }

  @ParameterizedTest
  @ValueSource(strings = {"huge", "without nodes", "long keyspace"})
  void aForgedManifestIsRefused(String forgery) throws IOException {
    BackupCluster old = start(1, 1, any -> {});
    old.backUp(first(old), "one");
    BackupCluster next = new BackupCluster(4, 1, 1, any -> {});
    for (String key : old.bucket.keys()) {
      byte[] bytes = old.store().get(key);
      next.store().put(key, key.endsWith(".json") ? forged(bytes, forgery) : bytes);
    }

    assertThat(next.command(first(next), (control, answer) -> control.takeOver(false, answer)))
        .contains("one@", ".json");
    assertThat(next.state().kept()).isEmpty();
  }

  private static byte[] forged(byte[] manifest, String forgery) throws IOException {
    String text = new String(manifest, StandardCharsets.UTF_8);
    BackupManifest read = Json.read(text, BackupManifest.class);
    CRC32C withoutNodes = new CRC32C();
    withoutNodes.update(Long.toString(read.createdMillis()).getBytes(StandardCharsets.UTF_8));
    String changed =
        switch (forgery) {
          case "huge" -> text + " ".repeat(9 << 20);
          case "without nodes" ->
              text.replace("true", "false")
                  .replace(read.checksum(), "%08x".formatted(withoutNodes.getValue()));
          default -> text.replaceFirst("(\"keyspace\" *: *\")", "$1" + "k".repeat(70_000));
        };
    return changed.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void eachDataCentreMustKeepItsLocalQuorums() {
    BackupCluster backups =
        new BackupCluster(
            2,
            6,
            3,
            cluster ->
                cluster.hosts().subList(3, 6).forEach(host -> cluster.setDatacenter(host, "east")));
    backups.change(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata(
                "wide",
                new Replication.NetworkTopology(new TreeMap<>(Map.of("datacenter1", 3, "east", 3))),
                true),
            false));
    SmallRows wide =
        new SmallRows(backups.cluster, new UUID(2, 2), "wide", "t", TableOptions.DEFAULT);
    backups.change(new MetadataChange.CreateTable(wide.table(), false));
    backups.change(new MetadataChange.DropKeyspace(BackupCluster.KEYSPACE, false));
    List<SimulatedHost> hosts = backups.cluster.hosts();

    List.of(hosts.get(2), hosts.get(5)).forEach(SimulatedHost::crash);
    backups.world.runFor(TimeUnit.SECONDS.toNanos(30));
    assertThat(backups.backUp(first(backups), "one")).isEmpty();
    assertThat(backups.state().kept().getLast().leftOut()).isEqualTo(2);

    backups.cluster.start(hosts.get(2));
    backups.world.runFor(TimeUnit.SECONDS.toNanos(30));
    hosts.get(4).crash();
    backups.world.runFor(TimeUnit.SECONDS.toNanos(30));
    assertThat(backups.backUp(first(backups), "two"))
        .contains("would be missing writes", "keyspace wide");
  }

  @Test
  void theCostOfABackupAndOfItsSweepDoesNotGrowWithTheKeptOnes() {
    BackupCluster backups = start(1, 1, any -> {});
    SmallRows dropped =
        new SmallRows(
            backups.cluster, new UUID(2, 2), BackupCluster.KEYSPACE, "u", TableOptions.DEFAULT);
    backups.change(new MetadataChange.CreateTable(dropped.table(), false));
    dropped.write(first(backups), 1, 1, 1, ConsistencyLevel.ONE, any -> {});
    backups.world.runFor(TimeUnit.SECONDS.toNanos(1));
    backups.backUp(first(backups), "first");
    backups.change(new MetadataChange.DropTable(BackupCluster.KEYSPACE, "u", false));
    for (int i = 0; i < Integer.getInteger("quorate.simulation.keptBackups", 60); i++) {
      backups.backUp(first(backups), "b" + i);
    }
    backups.awaitIdle();
    List<String> requests = new ArrayList<>();
    backups.bucket.observe((request, key) -> requests.add(request + " " + key));

    backups.backUp(first(backups), "last");
    backups.command(first(backups), (control, answer) -> control.delete("first", false, answer));
    backups.awaitIdle();

    assertThat(requests).hasSizeLessThan(80);
    assertThat(backups.bucket.keys())
        .noneMatch(key -> key.contains(dropped.table().id().toString()));
  }

  @Test
  void anUnreadableBackupKeepsOnlyItsOwnFilesFromBeingSwept() {
    BackupCluster backups = start(1, 1, any -> {});
    backups.backUp(first(backups), "one");
    backups.backUp(first(backups), "two");
    List<String> ofTwo = List.copyOf(uploaded);
    backups.writeFile(20, 20);
    backups.backUp(first(backups), "three");
    backups.bucket.keys().stream()
        .filter(key -> key.matches(".*/two@.*/MANIFEST"))
        .forEach(backups.bucket::damage);

    for (String name : List.of("one", "three")) {
      backups.command(first(backups), (control, answer) -> control.delete(name, false, answer));
    }
    backups.await(() -> alerts(backups).contains("QuorateBackupStoreFails"));

    assertThat(backups.bucket.keys())
        .filteredOn(key -> key.endsWith(".sst"))
        .hasSameElementsAs(ofTwo);
  }

  @Test
  void aScheduleThatMissesItsBackupsRaisesAnAlertAndDeletesNothing() {
    BackupCluster backups = start(1, 1, any -> {});
    backups.command(
        first(backups),
        (control, answer) -> control.schedule(null, new BackupSchedule(60, 0, 1, 0), true, answer));
    backups.await(() -> !backups.state().kept().isEmpty());
    List<String> sealed = backups.sealed();
    backups.bucket.limitTo(0);
    backups.world.runFor(TimeUnit.MINUTES.toNanos(13));
    assertThat(alerts(backups)).contains("QuorateBackupOld");
    assertThat(backups.sealed()).isEqualTo(sealed);
  }

  @Test
  void theFolderOfAnotherClusterIsOnlyReadUntilItIsTakenOver() throws IOException {
    BackupCluster old = start(1, 1, any -> {});
    old.backUp(first(old), "one");
    BackupCluster next = new BackupCluster(4, 1, 1, any -> {});
    for (String key : old.bucket.keys()) {
      next.store().put(key, old.store().get(key));
    }
    assertThat(next.backUp(first(next), "two")).contains("belongs to another cluster", "take-over");
    next.awaitIdle();
    assertThat(next.bucket.keys()).isEqualTo(old.bucket.keys());

    assertThat(next.command(first(next), (control, answer) -> control.takeOver(false, answer)))
        .isEmpty();
    assertThat(next.backUp(first(next), "two")).isEmpty();
    next.awaitIdle();
    assertThat(next.bucket.keys()).containsAll(old.objectsOf("one"));
    assertThat(next.command(first(next), (control, answer) -> control.delete("one", false, answer)))
        .isEmpty();
    next.awaitIdle();
    assertThat(next.bucket.keys()).doesNotContainAnyElementsOf(old.objectsOf("one"));
  }

  @Test
  void aClusterFromCopiesOfTheDisksDeletesNoBackupOfTheOriginal() throws IOException {
    BackupCluster backups = start(1, 1, any -> {});
    SimulatedHost host = first(backups);
    backups.backUp(host, "one");
    host.kill();
    SimulatedFileSystem copy = new SimulatedFileSystem(backups.world.random(), "copy");
    copy.copy(host.disk());
    backups.cluster.start(host);
    backups.world.runFor(TimeUnit.SECONDS.toNanos(10));
    assertThat(backups.backUp(host, "two")).as("after a restart").isEmpty();

    host.kill();
    host.disk().copy(copy);
    backups.cluster.start(host);
    backups.world.runFor(TimeUnit.SECONDS.toNanos(10));
    String failure = backups.backUp(host, "three");
    backups.world.runFor(TimeUnit.SECONDS.toNanos(70));
    assertThat(backups.sealed()).containsExactly("one", "two");
    assertThat(failure).contains("a copy", "take-over");

    assertThat(backups.command(host, (control, answer) -> control.takeOver(false, answer)))
        .isEmpty();
    assertThat(backups.backUp(host, "three")).isEmpty();
    backups.awaitIdle();
    assertThat(backups.bucket.keys()).containsAll(backups.objectsOf("two"));
  }

  @Test
  void directoriesThatAreNotSharedAreRefused() {
    BackupCluster backups =
        start(
            3,
            3,
            cluster -> cluster.settings().backups = new BackupConfig(Path.of("/backups"), null, 0));
    assertThat(backups.backUp(first(backups), "one"))
        .contains("a backup_directory that they share");
    assertThat(backups.state().kept()).isEmpty();
  }

  @Test
  void nothingIsDeletedWithoutAMajority() {
    BackupCluster backups = start(3, 3, any -> {});
    backups.backUp(first(backups), "one");
    backups.bucket.refuse("access is denied");
    backups.command(first(backups), (control, answer) -> control.delete("one", true, answer));
    backups.cluster.hosts().subList(1, 3).forEach(SimulatedHost::crash);
    backups.world.runFor(TimeUnit.SECONDS.toNanos(5));
    backups.bucket.refuse(null);
    backups.world.runFor(TimeUnit.MINUTES.toNanos(3));
    assertThat(backups.sealed()).containsExactly("one");

    backups.cluster.start(backups.cluster.hosts().get(1));
    backups.awaitIdle();
    assertThat(backups.bucket.keys())
        .filteredOn(key -> !key.startsWith("heartbeats/"))
        .containsExactly("OWNER");
  }

  private static void schedule(BackupCluster backups, BackupSchedule schedule) {
    assertThat(
            backups.command(
                first(backups),
                (control, answer) -> control.schedule(null, schedule, true, answer)))
        .isEmpty();
  }

  private static void restore(BackupCluster into, String backup, String time) {
    Wish wish = Wish.IF_CLUSTER_IS_NEW;
    SimulatedRestore.run(
        into.cluster,
        new RestoreRequest(
            backup, time, "", RestoreScope.ALL, PresentRows.REPLACE, false, false, wish, wish, ""));
  }

  @Test
  void anOldNamedBackupKeepsNoLogs() {
    BackupCluster backups =
        start(1, 1, cluster -> cluster.settings().archiveIntervalMillis = 5_000);
    backups.backUp(first(backups), "old");
    backups.writeFile(20, 20);
    backups.world.runFor(TimeUnit.SECONDS.toNanos(20));
    String time =
        Instant.ofEpochMilli(backups.state().named("old").createdMillis() + 10_000).toString();
    List<String> logs =
        backups.bucket.keys().stream().filter(key -> key.matches(".*(writes|changes)")).toList();
    schedule(backups, new BackupSchedule(60, 0, 2, 0));
    backups.world.runFor(TimeUnit.MINUTES.toNanos(3));
    assertThatThrownBy(() -> restore(backups, "", time)).hasMessageContaining("have expired");

    backups.world.runFor(TimeUnit.MINUTES.toNanos(10));
    assertThat(logs).isNotEmpty().doesNotContainAnyElementsOf(backups.bucket.keys());
    restore(
        backups,
        "",
        Instant.ofEpochMilli(backups.state().kept().get(1).createdMillis() + 30_000).toString());
    assertThat(backups.table.stored(39)).containsValue(1L);
    assertThat(backups.missingAfterRestore("old", keys(20))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestoredScheduleChangesNothingInTheFolderOfTheOriginal(boolean takesOverFirst)
      throws IOException {
    BackupCluster old = start(1, 1, any -> {});
    old.backUp(first(old), "one");
    BackupSchedule schedule = new BackupSchedule(60, 0, 1, 0, 2, 3);
    schedule(old, schedule);
    old.await(() -> old.state().kept().size() == 3);
    BackupCluster next =
        new BackupCluster(4, 1, 1, cluster -> cluster.settings().archiveIntervalMillis = 5_000);
    for (String key : old.bucket.keys()) {
      next.store().put(key, old.store().get(key));
    }
    if (takesOverFirst) {
      next.command(first(next), (control, answer) -> control.takeOver(false, answer));
      restore(next, "one", "");
      assertThat(next.state().schedule()).isEqualTo(BackupSchedule.NONE);
      assertThat(SimulatedRestore.last(next.cluster).notes())
          .anyMatch(note -> note.startsWith("no backup schedule"));
      return;
    }

    restore(next, "one", "");
    next.world.runFor(TimeUnit.MINUTES.toNanos(4));
    next.awaitIdle();
    assertThat(next.state().schedule()).isEqualTo(schedule);
    assertThat(next.bucket.keys()).isEqualTo(old.bucket.keys());
    assertThat(alerts(next)).contains("QuorateBackupFailed");

    assertThat(next.command(first(next), (control, answer) -> control.takeOver(false, answer)))
        .isEmpty();
    next.await(() -> !old.sealed().containsAll(next.sealed()));
  }

  @Test
  void aSweepAbortsTheUploadsOfADeadNode() throws IOException {
    BackupCluster backups = start(3, 3, any -> {});
    SimulatedHost dead = backups.cluster.hosts().getLast();
    UUID id = backups.cluster.node(dead).core().hostId();
    backups.store().upload(id + "/log/2020-01-01/1-2.writes", 0);
    dead.crash();
    backups.world.runFor(TimeUnit.SECONDS.toNanos(30));
    assertThat(backups.bucket.unfinishedUploads()).hasSize(1);

    assertThat(backups.backUp(first(backups), "one")).isEmpty();
    backups.awaitIdle();
    assertThat(backups.bucket.unfinishedUploads()).isEmpty();
  }

  /** A node that gives up its join is neither a member nor among the removed nodes. */
  @Test
  void aSweepAbortsTheHeartbeatOfAnUnknownNode() throws IOException {
    BackupCluster backups = start(1, 1, any -> {});
    assertThat(backups.backUp(first(backups), "one")).isEmpty();
    backups.awaitIdle();
    backups
        .store()
        .upload("heartbeats/%s@%s/1".formatted(new UUID(1, 2), backups.state().folderId()), 0);

    assertThat(backups.backUp(first(backups), "two")).isEmpty();
    backups.awaitIdle();
    assertThat(backups.bucket.unfinishedUploads()).isEmpty();
  }
}
