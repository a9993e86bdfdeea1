package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, requests at QUORUM fail because of one bad disk of three. */
class BadDiskTest {
  private static final int ROWS = 60;
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final SimulatedWorld world = new SimulatedWorld(7);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final Registers registers = new Registers(cluster, new History());
  private final SimulatedHost victim = cluster.hosts().get(2);

  enum Fault {
    FULL,
    READ_ONLY,
    LOG_NOT_WRITTEN,
    LOG_NOT_SYNCED,
    NOTHING_READ
  }

  private static void harm(SimulatedFileSystem disk, Fault fault) {
    switch (fault) {
      case FULL -> disk.capacity(1);
      case READ_ONLY -> disk.readOnly(true);
      case LOG_NOT_WRITTEN -> disk.fail(Operation.WRITE, "commitlog");
      case LOG_NOT_SYNCED -> disk.fail(Operation.SYNC, "commitlog");
      case NOTHING_READ -> disk.fail(Operation.READ, "/data");
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("soak")
  void requestsAtQuorumSucceedWithOneBadDiskOfThree(Fault fault) {
    cluster.startAll();
    registers.create(3);
    assertThat(write(0)).containsOnly(Outcome.OK);
    harm(victim.disk(), fault);
    for (int round = 1; round <= 2; round++) {
      assertThat(write(round * ROWS)).containsOnly(Outcome.OK);
      world.runFor(TimeUnit.SECONDS.toNanos(1));
      for (SimulatedHost coordinator : cluster.hosts()) {
        assertThat(read(coordinator, (round + 1) * ROWS, ConsistencyLevel.QUORUM, true)).isEmpty();
      }
    }
    victim.disk().heal();
    victim.disk().capacity(Long.MAX_VALUE);
    victim.disk().readOnly(false);
    if (fault != Fault.FULL && fault != Fault.LOG_NOT_WRITTEN) {
      victim.kill();
      cluster.start(victim);
    }
    world.runFor(SETTLE_NANOS);
    // No other node has hints for writes that the victim coordinated.
    assertThat(read(victim, 3 * ROWS, ConsistencyLevel.ONE, false)).isEmpty();
    assertThat(read(victim, 3 * ROWS, ConsistencyLevel.QUORUM, true)).isEmpty();
  }

  /** Otherwise the rows of the node cannot be read, and no snapshot or table can be deleted. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("soak")
  void aNodeStartsOnAFullDisk(boolean isEncrypted) throws IOException {
    if (isEncrypted) {
      for (SimulatedHost host : cluster.hosts()) {
        EncryptedClusterTest.store(host, List.of(EncryptedClusterTest.newKey(world)));
      }
      cluster.settings().encryptionKeys = new KeySource.InFile(EncryptedClusterTest.KEYS);
    }
    cluster.startAll();
    registers.create(3);
    assertThat(write(0)).containsOnly(Outcome.OK);
    world.runFor(TimeUnit.SECONDS.toNanos(1));
    for (int start = 0; start < 3; start++) {
      victim.kill();
      fill(victim.disk());
      cluster.start(victim);
      assertThat(world.runUntil(() -> cluster.serves(victim), SETTLE_NANOS)).isTrue();
      assertThat(read(victim, ROWS, ConsistencyLevel.ONE, true)).isEmpty();
      world.runFor(SETTLE_NANOS);
    }
    assertThat(write(ROWS)).containsOnly(Outcome.OK);
    victim.disk().capacity(Long.MAX_VALUE);
    world.runFor(SETTLE_NANOS);
    cluster.hosts().get(1).kill();
    registers.change(ConditionalRegisters.creation()); // needs the vote of the victim
    assertThat(read(victim, 2 * ROWS, ConsistencyLevel.QUORUM, true)).isEmpty();
  }

  private static void fill(SimulatedFileSystem disk) {
    disk.capacity(Long.MAX_VALUE - 1);
    disk.capacity(Long.MAX_VALUE - 1 - disk.usableBytes(Path.of("/data")));
  }

  /** Otherwise one disk error costs the table a replica until the node is restarted. */
  @Test
  @Tag("ci")
  void aTableIsCreatedWhenTheDiskWorksAgain() {
    cluster.startAll();
    victim.disk().fail(Operation.WRITE, "/tables/");
    registers.create(3);
    assertThat(write(0)).containsOnly(Outcome.OK);
    List<Outcome> truncated = new ArrayList<>();
    registers.truncate(cluster.hosts().getFirst(), truncated::add);
    world.runUntil(() -> !truncated.isEmpty(), TimeUnit.SECONDS.toNanos(10));
    assertThat(truncated).containsExactly(Outcome.OK);
    assertThat(write(ROWS)).containsOnly(Outcome.OK);

    victim.disk().heal();
    world.runFor(SETTLE_NANOS);
    assertThat(read(victim, 2 * ROWS, ConsistencyLevel.ALL, true))
        .as("only the truncated rows are missing")
        .isEqualTo(IntStream.range(0, ROWS).boxed().toList());
  }

  /** The victim coordinates every third request, beginning with the first. */
  private SimulatedHost coordinator(int register) {
    return cluster.hosts().get((register + 2) % 3);
  }

  private List<Outcome> write(int first) {
    List<Outcome> outcomes = new ArrayList<>();
    for (int register = first; register < first + ROWS; register++) {
      registers.write(
          0,
          coordinator(register),
          register,
          1,
          ConsistencyLevel.QUORUM,
          operation -> outcomes.add(operation.outcome()));
    }
    world.runUntil(() -> outcomes.size() == ROWS, TimeUnit.SECONDS.toNanos(30));
    assertThat(outcomes).hasSize(ROWS);
    return outcomes;
  }

  /**
   * Returns the rows that are missing or wrong.
   *
   * @param all whether also those that the victim coordinated
   */
  private List<Integer> read(SimulatedHost host, int count, ConsistencyLevel level, boolean all) {
    List<Integer> missing = new ArrayList<>();
    for (int register = 0; register < count; register++) {
      if (!all && coordinator(register).equals(victim)) {
        continue;
      }
      long[] found = {-1};
      registers.read(
          0,
          host,
          register,
          level,
          operation -> found[0] = operation.outcome() == Outcome.OK ? operation.value() : -2);
      world.runUntil(() -> found[0] != -1, TimeUnit.SECONDS.toNanos(10));
      if (found[0] != 1) {
        missing.add(register);
      }
    }
    return missing;
  }
}
