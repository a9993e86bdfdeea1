package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.FileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a node acknowledges writes to deleted files, or takes lost data for none. */
class LostFilesTest {
  private final StoryCluster nodes =
      new StoryCluster(3, cluster -> cluster.settings().hintWindowMillis = 3_600_000)
          .withTable(3, "WITH allow_auto_snapshot = false");
  private final SimulatedHost host = nodes.last;
  private final String table = "storage/tables/" + nodes.cluster.metadata().table("k", "t").id();

  /** Leaves one row in an SSTable, and one in the commit log. */
  LostFilesTest() {
    nodes.cluster.mayFail(host);
    nodes.run("TRUNCATE k.t");
    write(1);
    nodes.compact(host);
    write(2);
  }

  static List<PlantedMistake> mistakes() {
    return List.of(
        new PlantedMistake(
            "files.NOT_WATCHED",
            PlantedMistake.Trial.ofTest(() -> new LostFilesTest().aRunningNodeStops("")),
            new Edit("node.LostFiles", "inventory.check()", "List.<Loss>of()")),
        new PlantedMistake(
            "files.SYNC_OF_A_DELETED_LOG",
            PlantedMistake.Trial.ofTest(
                () -> new LostFilesTest().noWriteToADeletedLogIsAcknowledged("")),
            new Edit("node.disk.WatchedFiles", "afterSync.run();", "")),
        new PlantedMistake(
            "files.MISSING_IS_EMPTY",
            PlantedMistake.Trial.ofTest(
                () -> new LostFilesTest().noStartTakesMissingForEmpty("TABLE")),
            new Edit("node.disk.Inventory", "identity(name) == null", "false")));
  }

  private void write(int key) {
    nodes.run(host, ConsistencyLevel.ALL, "INSERT INTO k.t (k, v) VALUES (" + key + ", 1)");
  }

  private List<Path> files(String prefix) {
    List<Path> found = FeedCluster.files(host, "/data/" + prefix.replace("TABLE", table) + ".*");
    assertThat(found).isNotEmpty();
    return found;
  }

  private void lose(String prefix) throws IOException {
    for (Path file : files(prefix)) {
      host.disk().lose(file);
    }
  }

  private void stop() {
    AtomicBoolean isStopped = new AtomicBoolean();
    nodes.cluster.stop(host, () -> isStopped.set(true));
    nodes.await(isStopped::get);
    host.kill();
  }

  private void assertFails(String why) {
    nodes.runFor(2);
    assertThat(nodes.cluster.failure(host)).contains(why);
  }

  private void assertHasBothRowsAlone() {
    nodes.cluster.hosts().forEach(SimulatedHost::kill);
    nodes.start(host);
    Response rows = nodes.run(host, ConsistencyLevel.ONE, "SELECT k FROM k.t WHERE k IN (1, 2)");
    assertThat(((Response.Rows) rows).rowCount()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "identity", "metadata/", "TABLE", "storage/TRUNCATIONS"})
  void aRunningNodeStops(String prefix) throws IOException {
    lose(prefix);
    assertFails("is missing");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"storage/commitlog/", "TABLE", "storage/TRUNCATIONS", "storage/ARRIVALS", "ROUND"})
  void noStartTakesMissingForEmpty(String prefix) throws IOException {
    host.kill();
    lose(prefix);
    for (int start = 0; start < 2; start++) {
      nodes.cluster.start(host);
      assertFails("is missing");
    }
  }

  @Test
  void aNodeWhoseCommitLogIsReplacedSavesItsMemtables() throws IOException {
    for (Path file : files("storage/commitlog/")) {
      host.disk().replace(file, new byte[0]);
    }
    assertFails("was replaced");
    nodes.cluster.start(host);
    assertFails("was replaced");
    lose("storage/commitlog/"); // the empty files would count as a damaged log, and need a refill
    host.disk().replace(Path.of("/data/ACCEPT_LOSS"), new byte[0]);
    assertHasBothRowsAlone();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "storage/commitlog/"})
  void noWriteToADeletedLogIsAcknowledged(String prefix) throws IOException {
    lose(prefix);

    assertThatThrownBy(() -> write(3)).hasMessageContaining("is missing");
  }

  @Test
  void writesAfterTheDeletionOfAnSSTableAreKept() throws IOException {
    lose("TABLE/.*sst");
    write(3);
    nodes.runFor(3);
    host.disk().replace(Path.of("/data/ACCEPT_LOSS"), new byte[0]);
    assertHasBothRowsAlone();
    Response rows = nodes.run(host, ConsistencyLevel.ONE, "SELECT k FROM k.t WHERE k = 3");
    assertThat(((Response.Rows) rows).rowCount()).isEqualTo(1);
  }

  @Test
  void aFailedStartForgetsNoFile() throws IOException {
    host.kill();
    lose("TABLE");
    host.disk().fail(FileSystem.Operation.READ, "inventory");
    nodes.cluster.start(host);
    assertFails("Input/output error");
    host.disk().heal();
    nodes.cluster.start(host);
    assertFails("is missing");
  }

  @Test
  void anOperatorAcceptsOneLoss() throws IOException {
    lose("storage/commitlog/");
    assertThatThrownBy(() -> write(3)).hasMessageContaining("is missing");
    assertFails("is missing");
    host.disk().replace(Path.of("/data/ACCEPT_LOSS"), new byte[0]);
    assertHasBothRowsAlone();

    host.kill();
    lose("TABLE");
    nodes.cluster.start(host);
    assertFails("ACCEPT_LOSS");
  }

  @Test
  void aDeletedSSTableIsWrittenAgain() throws IOException {
    lose("TABLE/.*sst");
    nodes.runFor(3);
    assertHasBothRowsAlone();
  }

  @Test
  void anOldManifestIsRefusedUntilTheRightOneIsBack() throws IOException {
    Path manifest = files("TABLE/MANIFEST").getFirst();
    byte[] old = host.disk().readAll(manifest);
    stop();
    byte[] right = host.disk().readAll(manifest);

    host.disk().replace(manifest, old);
    nodes.cluster.start(host);
    assertFails("was replaced");
    host.disk().replace(manifest, right);
    assertHasBothRowsAlone();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lostHintsAskForARepair(boolean isStopped) throws IOException {
    nodes.await(() -> nodes.cluster.metadata().repairRounds().compared() >= 2);
    nodes.first.kill();
    nodes.runFor(15);
    nodes.run(host, ConsistencyLevel.QUORUM, "DELETE FROM k.t WHERE k = 1");
    nodes.runFor(1);
    assertThat(nodes.cluster.node(host).parts().data().lacking().all()).isEmpty();
    if (isStopped) {
      stop();
    }
    lose("hints/");
    if (isStopped) {
      nodes.start(host);
    }
    nodes.runFor(2);

    assertThat(nodes.cluster.node(host).parts().data().lacking().all()).isNotEmpty();
  }
}
