package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Done;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Outcome;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A data centre is added to a keyspace, and gets the rows from the existing one. If this breaks,
 * the new data centre lacks rows, and they are lost when the old one is removed.
 */
class NewDatacenterTest {
  private static final int ROWS = 60;

  private final SimulatedWorld world = new SimulatedWorld(21);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final Registers registers = new Registers(cluster, new History());
  private final List<SimulatedHost> newNodes = new ArrayList<>();

  private void await(String what, BooleanSupplier condition) {
    assertThat(world.runUntil(condition, TimeUnit.SECONDS.toNanos(120))).as(what).isTrue();
  }

  private void replicate(Map<String, Integer> factors) {
    List<Outcome> heard = new ArrayList<>();
    registers.attempt(
        cluster.hosts().getFirst(),
        new MetadataChange.AlterKeyspace(
            "registers",
            new Replication.NetworkTopology(new TreeMap<>(factors)),
            true,
            SyncMode.DEFAULT),
        heard::add);
    await("an answer", () -> !heard.isEmpty());
    assertThat(heard).containsExactly(Outcome.OK);
  }

  private Outcome write(int register, ConsistencyLevel level) {
    List<Outcome> heard = new ArrayList<>();
    registers.write(
        0,
        cluster.hosts().getFirst(),
        register,
        1,
        level,
        operation -> heard.add(operation.outcome()));
    await("an answer", () -> !heard.isEmpty());
    return heard.getFirst();
  }

  /** Adds the data centre. Its nodes then lose all rows, as with their disks. */
  private void addEmptyDatacenter() {
    addDatacenter();
    for (SimulatedHost host : newNodes) {
      RecordingCallback<Done, IOException> emptied = new RecordingCallback<>();
      ClusterMetadata metadata = cluster.node(host).coordinator().metadata();
      for (TableMetadata table :
          Objects.requireNonNull(metadata.keyspace(Registers.KEYSPACE)).tables().values()) {
        cluster
            .shard(host, 0)
            .execute(() -> cluster.node(host).engine().truncate(table.id(), 1, emptied));
      }
      await("its rows are gone", () -> !emptied.isOpen());
    }
  }

  private void addDatacenter() {
    cluster.startAll();
    registers.create(3);
    replicate(Map.of("datacenter1", 3));
    for (int register = 0; register < ROWS; register++) {
      assertThat(write(register, ConsistencyLevel.LOCAL_QUORUM)).isEqualTo(Outcome.OK);
    }
    for (int i = 0; i < 2; i++) {
      SimulatedHost host = cluster.addHost();
      cluster.setDatacenter(host, "datacenter2");

      cluster.start(host);
      await("it has joined", () -> cluster.serves(host));
      newNodes.add(host);
    }
    replicate(Map.of("datacenter1", 3, "datacenter2", 1));
    world.runFor(TimeUnit.SECONDS.toNanos(1));
    await(
        "the rows are there",
        () -> !cluster.node(newNodes.getFirst()).coordinator().metadata().isChanging());
  }

  private int rowsWithoutTheOldDatacenter() {
    world.runFor(TimeUnit.SECONDS.toNanos(5));
    cluster.hosts().subList(0, 3).forEach(SimulatedHost::crash);
    world.runFor(TimeUnit.SECONDS.toNanos(30));
    int found = 0;
    for (int register = 0; register < ROWS; register++) {
      long[] value = {-1};
      registers.read(
          0,
          newNodes.getFirst(),
          register,
          ConsistencyLevel.LOCAL_ONE,
          operation -> value[0] = operation.outcome() == Outcome.OK ? operation.value() : -2);
      await("an answer", () -> value[0] != -1);
      found += value[0] == 1 ? 1 : 0;
    }
    return found;
  }

  @Test
  void aNewDatacenterGetsAllAcknowledgedRows() {
    addDatacenter();

    assertThat(rowsWithoutTheOldDatacenter()).isEqualTo(ROWS);
  }

  @Test
  void aRebuiltDatacenterHasAllAcknowledgedRows() {
    addEmptyDatacenter();
    List<String> rebuilt = new ArrayList<>();
    newNodes.forEach(host -> rebuild(host, rebuilt));
    await("both are rebuilt", () -> rebuilt.size() == 2);
    assertThat(rebuilt).containsOnly("done");
    assertThat(rowsWithoutTheOldDatacenter()).isEqualTo(ROWS);
  }

  @Test
  @Tag("ci")
  void aRebuildOutlastsAChangeOfOwnership() {
    addEmptyDatacenter();
    List<String> rebuilt = new ArrayList<>();
    newNodes.forEach(host -> host.slowSyncs(TimeUnit.MILLISECONDS.toNanos(300)));
    newNodes.forEach(host -> rebuild(host, rebuilt));
    world.runFor(TimeUnit.SECONDS.toNanos(1));
    replicate(Map.of("datacenter1", 2, "datacenter2", 1));
    assertThat(rebuilt).isEmpty();

    await("both are rebuilt", () -> rebuilt.size() == 2);
    assertThat(rebuilt).containsOnly("done");
    assertThat(cluster.node(newNodes.getFirst()).tasks())
        .filteredOn(task -> "rebuild from datacenter1".equals(task.snapshot()))
        .extracting(StorageTask::state)
        .containsExactly(StorageTask.State.DONE);
    assertThat(rowsWithoutTheOldDatacenter()).isEqualTo(ROWS);
  }

  /** If this breaks, a rebuild with a wrong name succeeds without fetching any rows. */
  @Test
  void aNodeIsNotRebuiltFromItsOwnDatacenter() {
    addEmptyDatacenter();
    List<String> ended = new ArrayList<>();
    rebuild(newNodes.getFirst(), "datacenter2", ended);
    await("an answer", () -> !ended.isEmpty());
    assertThat(ended.getFirst()).contains("this node is in datacenter2 itself");
  }

  /** If this breaks, a rebuild after the loss of files reports success and fetches no rows. */
  @Test
  void aFinishedRebuildLeavesNoLogToTheNextOne() {
    addEmptyDatacenter();
    SimulatedHost host = newNodes.getFirst();
    List<String> ended = new ArrayList<>();
    rebuild(host, ended);
    Path log = Path.of("/data/rebuild");
    await("it records its progress", () -> host.disk().exists(log));
    await("it is rebuilt", () -> !ended.isEmpty());
    assertThat(ended).containsExactly("done");
    assertThat(host.disk().exists(log)).isFalse();
  }

  @Test
  void aPowerLossDoesNotBringBackTheLogOfAFinishedRebuild() {
    addEmptyDatacenter();
    SimulatedHost host = newNodes.getFirst();
    for (int i = 0; i < 5; i++) {
      List<String> ended = new ArrayList<>();
      rebuild(host, ended);
      await("it is rebuilt", () -> ended.contains("done"));
      host.crash();
      cluster.start(host);
      await("it is back", () -> cluster.serves(host));
      assertThat(host.disk().exists(Path.of("/data/rebuild"))).isFalse();
    }
  }

  private void rebuild(SimulatedHost host, List<String> ended) {
    rebuild(host, "datacenter1", ended);
  }

  private void rebuild(SimulatedHost host, String source, List<String> ended) {
    cluster
        .shard(host, 0)
        .execute(() ->
            cluster
                .node(host)
                .parts()
                .ownership()
                .rebuild()
                .start(source, null, begun -> {}, ended::add, () -> ended.add("done")));
  }

  /** An operator may cancel a rebuild, for example because of a wrong data centre. */
  @Test
  void aCancelledRebuildCanBeRepeated() {
    addEmptyDatacenter();
    List<String> ended = new ArrayList<>();
    for (SimulatedHost host : newNodes) {
      rebuild(host, ended);
      await("it is cancelled", () -> cancelRebuild(host));
    }
    world.runFor(TimeUnit.SECONDS.toNanos(5));
    assertThat(ended).isEmpty();
    assertThat(newNodes).noneMatch(host -> cancelRebuild(host));
    newNodes.forEach(host -> rebuild(host, ended));
    await("both are rebuilt", () -> ended.size() == 2);
    assertThat(ended).containsOnly("done");
    assertThat(rowsWithoutTheOldDatacenter()).isEqualTo(ROWS);
  }

  @Test
  void aDatacenterWithoutAMajorityOfReplicasCannotBeASource() {
    addEmptyDatacenter();
    world.runFor(TimeUnit.SECONDS.toNanos(2)); // the new nodes become voters
    cluster.hosts().get(1).crash();
    cluster.hosts().get(2).crash();
    world.runFor(TimeUnit.SECONDS.toNanos(30));
    List<String> heard = new ArrayList<>();
    rebuild(newNodes.getFirst(), heard);
    await("an answer", () -> !heard.isEmpty());
    assertThat(heard.getFirst()).contains("are alive, so the rebuild could miss rows");
  }

  /** Negative control of the check above. */
  @Test
  void aDatacenterWithoutARebuildHasNoRows() {
    addEmptyDatacenter();
    assertThat(rowsWithoutTheOldDatacenter()).isLessThan(ROWS / 2);
  }

  /** Returns whether a rebuild was in progress. */
  private boolean cancelRebuild(SimulatedHost host) {
    return cluster.node(host).tasks().stream()
        .anyMatch(cluster.node(host).parts().ownership().rebuild()::cancel);
  }
}
