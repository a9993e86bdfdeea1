package io.quorate.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.encrypted.KeySource;
import io.quorate.environment.simulated.PowerLoss;
import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.RunningNode;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.sstable.commitlog.SyncedEnd;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, encrypted nodes lose writes when they crash while encryption is switched on or a
 * key is rotated.
 */
@Tag("soak")
class EncryptedClusterTest {
  static final Path KEYS = Path.of("/keys");

  @Test
  @Tag("seeded")
  void noWriteIsLostWhileKeysAreRotatedUnderFaults() throws IOException {
    int completed = 0;
    int interrupted = 0;
    for (long seed : Seeds.of(4)) {
      List<Rotations> all = new ArrayList<>();
      Verdict verdict =
          Simulation.run(
              Scenario.STEADY.recipe(seed),
              cluster -> {
                cluster.hosts().forEach(host -> all.add(new Rotations(cluster, host)));
                cluster.settings().encryptionKeys = new KeySource.InFile(KEYS);
              });
      assertThat(verdict.violations()).as("seed %d", seed).isEmpty();
      for (Rotations one : all) {
        completed += one.completed;
        interrupted += one.interrupted;
        assertThat(one.host.disk().list(Path.of("/data/storage/quarantine"))).isEmpty();
        assertThat(unencrypted(one.host)).isEmpty();
      }
    }
    assertThat(completed).isGreaterThan(5);
    assertThat(interrupted).isGreaterThan(2);
  }

  /** The nodes start without encryption, and get it at their next start, which may fail too. */
  @Test
  @Tag("seeded")
  void noWriteIsLostWhileEncryptionIsSwitchedOn() throws IOException {
    int switchedOn = 0;
    for (long seed : Seeds.of(4)) {
      List<SimulatedHost> hosts = new ArrayList<>();
      Verdict verdict =
          Simulation.run(
              Scenario.STEADY.recipe(seed),
              cluster -> {
                hosts.addAll(cluster.hosts());
                hosts.forEach(host -> store(host, List.of(newKey(cluster.world()))));
                cluster
                    .world()
                    .after(
                        SECONDS.toNanos(5),
                        () -> cluster.settings().encryptionKeys = new KeySource.InFile(KEYS));
              });
      assertThat(verdict.violations()).as("seed %d", seed).isEmpty();
      for (SimulatedHost host : hosts) {
        if (host.disk().exists(Path.of("/data/ENCRYPTED"))) {
          switchedOn++;
          assertThat(unencrypted(host)).allMatch(file -> file.toString().endsWith(".sst"));
        } else {
          assertThat(unencrypted(host)).as("negative control").isNotEmpty();
        }
      }
    }
    assertThat(switchedOn).isGreaterThan(2);
  }

  @Test
  void damageInTheCommitLogIsReportedAndLosesOnlyItsWrite() throws IOException {
    SimulatedWorld world = new SimulatedWorld(1);
    SimulatedCluster cluster = new SimulatedCluster(world, 1);
    SimulatedHost host = cluster.hosts().getFirst();
    store(host, List.of(newKey(world)));
    cluster.settings().encryptionKeys = new KeySource.InFile(KEYS);
    cluster.startAll();
    Registers registers = new Registers(cluster, new History());
    registers.create(1);
    for (int register = 0; register < 10; register++) {
      registers.write(0, host, register, 7, ConsistencyLevel.ONE, written -> {});
      world.runFor(MILLISECONDS.toNanos(100));
    }
    host.crash();
    Path log = Path.of("/data/storage/commitlog");
    host.disk()
        .flipBit(
            log.resolve(host.disk().list(log).get(host.disk().list(log).size() - 2)),
            8 * (8192 + 500));
    cluster.startAll();

    assertThat(host.disk().list(Path.of("/data/storage/quarantine")))
        .singleElement()
        .asString()
        .endsWith(".damaged");
    assertThat(unencrypted(host)).isEmpty();
    RunningNode node = cluster.node(host);
    assertThat(node.engine().repairState().damagedTokens()).isNotEmpty();
    cluster
        .metadata()
        .keyspace(Registers.KEYSPACE)
        .tables()
        .values()
        .forEach(table -> node.parts().repair().damage().acceptLoss(table, () -> {}));
    world.runFor(SECONDS.toNanos(20));
    List<Long> values = new ArrayList<>();
    for (int register = 0; register < 10; register++) {
      registers.read(0, host, register, ConsistencyLevel.ONE, read -> values.add(read.value()));
    }
    world.runFor(SECONDS.toNanos(1));
    assertThat(values).filteredOn(value -> value == 7).hasSize(9);
  }

  /** The operator may have no other copy of the key, so the start must not hide its removal. */
  @Test
  void aStartRefusesTheRemovalOfAKeyThatABackupNeeds() throws IOException {
    List<String> keys = new ArrayList<>();
    StoryCluster nodes =
        new StoryCluster(
            1,
            cluster -> {
              keys.add(newKey(cluster.world()));
              store(cluster.hosts().getFirst(), keys);
              cluster.settings().encryptionKeys = new KeySource.InFile(KEYS);
            });
    SimulatedHost host = nodes.first;
    RunningNode node = nodes.cluster.node(host);
    Path backups = node.core().config().backups().directory();
    Path export = backups.resolve(new UUID(1, 1) + "/files/1.sst");
    host.disk().createDirectories(export.getParent());
    host.disk()
        .replace(export, host.disk().readAll(FeedCluster.files(host, ".*/MANIFEST").getFirst()));
    keys.add(newKey(nodes.world));
    store(host, keys);
    StorageTask task = new StorageTask(StorageTask.Kind.KEY_ROTATION, "keys");
    node.parts().encryption().rotate(backups, node.core().hostId(), Set.of(), task);

    host.kill();
    store(host, keys.subList(1, 2));
    for (int start = 0; start < 2; start++) {
      assertThat(nodes.refusalOf(host))
          .contains("a backup or an archived log needs the encryption key");
    }

    host.disk().delete(export);
    nodes.start(host);
  }

  private static List<Path> unencrypted(SimulatedHost host) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path file : host.disk().files()) {
      if (file.toString().matches("/data/(storage|hints|metadata|history)/.*")
          && !file.endsWith(SyncedEnd.FILE_NAME) // only a position
          && host.disk().readAll(file).length > 0 // such as the record of an attempt
          && !new String(host.disk().readAll(file), ISO_8859_1).startsWith("QRTCRYPT")) {
        found.add(file);
      }
    }
    return found;
  }

  static String newKey(SimulatedWorld world) {
    return Base64.getEncoder().encodeToString(world.random().secretBytes(32));
  }

  static void store(SimulatedHost host, List<String> keys) {
    try {
      host.disk().createDirectories(Path.of("/"));
      host.disk().replace(KEYS, String.join("\n", keys).getBytes(ISO_8859_1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** An operator who rotates the key of a node again and again, and then drops the old keys. */
  private static final class Rotations {
    final SimulatedHost host;
    int completed;
    int interrupted;

    private final SimulatedCluster cluster;
    private final SimulatedWorld world;
    private final List<String> keys = new ArrayList<>();

    Rotations(SimulatedCluster cluster, SimulatedHost host) {
      this.cluster = cluster;
      this.host = host;
      this.world = cluster.world();
      keys.add(newKey(world));
      store(host, keys);
      for (int i = 0; i < 8; i++) {
        world.after(MILLISECONDS.toNanos(4_000 + world.random().nextInt(8_000)), this::rotate);
      }
    }

    private void rotate() {
      RunningNode node = cluster.process(host);
      if (node == null) {
        return;
      }
      host.disk().cancelPowerLoss();
      keys.add(newKey(world));
      store(host, keys);
      if (world.random().nextInt(4) == 0) {
        host.disk().losePowerAt(1 + world.random().nextInt(60));
      }
      try {
        StorageTask task = new StorageTask(StorageTask.Kind.KEY_ROTATION, "keys");
        Objects.requireNonNull(node.parts().encryption())
            .rotate(Path.of("/backups"), new UUID(0, 0), Set.of(), task);
        host.disk().cancelPowerLoss();
        keys.subList(0, keys.size() - 1).clear();
        store(host, keys);
        completed++;
      } catch (PowerLoss e) {
        interrupted++;
        cluster.start(host);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** The second key was current only between two backups. */
  @Test
  void theKeysOfABackupAndOfTheLogAfterItStay() {
    List<String> keys = new ArrayList<>();
    BackupCluster backups =
        new BackupCluster(
            1,
            1,
            1,
            cluster -> {
              keys.add(newKey(cluster.world()));
              store(cluster.hosts().getFirst(), keys);
              cluster.settings().encryptionKeys = new KeySource.InFile(KEYS);
            });
    SimulatedHost host = backups.serving().getFirst();
    assertThat(backups.backUp(host, "first")).isEmpty();
    for (int i = 0; i < 2; i++) {
      keys.add(newKey(backups.world));
      assertThat(statusAfterRotation(backups, keys)).doesNotContain("unused");
    }
    assertThat(statusAfterRotation(backups, keys.subList(2, 3))).doesNotContain("missing");

    assertThat(backups.backUp(host, "second")).isEmpty();
    assertThat(backups.command(host, (control, answer) -> control.delete("first", false, answer)))
        .isEmpty();
    assertThat(statusAfterRotation(backups, keys)).contains("unused").doesNotContain("needed");
    assertThat(statusAfterRotation(backups, keys.subList(2, 3))).doesNotContain("unused");
  }

  private static String statusAfterRotation(BackupCluster backups, List<String> keys) {
    SimulatedHost host = backups.serving().getFirst();
    store(host, keys);
    AdminRequests.send(backups.world, host, "POST /v1/encryption/rotate", 5);
    backups.world.runFor(SECONDS.toNanos(2));
    return AdminRequests.send(backups.world, host, "GET /v1/encryption", 5);
  }

  static List<PlantedMistake> mistakes() {
    PlantedMistake.Trial trial =
        PlantedMistake.Trial.ofTest(
            new EncryptedClusterTest()::theKeysOfABackupAndOfTheLogAfterItStay);
    return List.of(
        new PlantedMistake(
            "keys.IGNORES_THE_ARCHIVE",
            trial,
            new Edit("node.keys.BackupKeys", "backup.request().hasAllKeyspaces()", "false")),
        new PlantedMistake(
            "keys.IGNORES_BACKUPS",
            trial,
            new Edit("node.keys.Encryption", "ofBackups.contains(id)", "false")));
  }
}
