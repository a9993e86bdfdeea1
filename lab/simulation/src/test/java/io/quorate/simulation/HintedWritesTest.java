package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.simulation.model.History.Outcome;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A restarted node answers reads at ONE from its own copy. If this breaks, writes that it missed do
 * not arrive as hints, and such reads miss them until a read at QUORUM repairs the row.
 */
class HintedWritesTest {
  private static final int SEEDS = 12;
  private static final int CLIENTS = 8;

  /** Longer than the interval of hint delivery plus the timeouts of a write and of a hint. */
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(20);

  @Test
  @Tag("soak")
  void hintsOfTheSurvivorsReachAKilledNode() {
    int acknowledged = 0;
    for (int seed = 1; seed <= SEEDS; seed++) {
      Run run = new Run(seed, 2);
      run.work();
      acknowledged += run.acknowledged.size();
      assertThat(run.missingAtVictim()).as("seed " + seed).isEmpty();
    }
    assertThat(acknowledged).as("the runs did something").isGreaterThan(SEEDS * 300);
  }

  /**
   * The two other replicas may answer before the coordinator's own copy is on disk. If the
   * coordinator is killed at this moment, no node has a hint. The next repair round brings the row.
   * This is also the negative control of the test above.
   */
  @Test
  @Tag("soak")
  void aRepairRoundBringsWritesThatAKilledNodeCoordinated() {
    int missing = 0;
    // About one seed in five leaves a write missing.
    for (int seed = 1; seed <= 4 * SEEDS && missing == 0; seed++) {
      Run run = new Run(seed, 3);
      run.settleNanos = TimeUnit.SECONDS.toNanos(3);
      run.work();
      missing = run.missingAtVictim().size();
      run.world.runFor(TimeUnit.SECONDS.toNanos(60));
      assertThat(run.missingAtVictim()).as("seed " + seed).isEmpty();
    }
    assertThat(missing).as("missing before the round").isPositive();
  }

  /** A node also keeps hints for its own replica, and delivers them to itself. */
  @Test
  void aWriteThatTheLocalDiskRefusedIsDeliveredAfterARestart() {
    SimulatedWorld world = new SimulatedWorld(1);
    SimulatedCluster cluster = new SimulatedCluster(world, 3);
    Registers registers = new Registers(cluster, new History());
    cluster.startAll();
    registers.create(3);
    SimulatedHost victim = cluster.hosts().get(2);
    victim.disk().fail(Operation.WRITE, "commitlog");
    Outcome[] written = new Outcome[1];
    registers.write(
        0, victim, 1, 1, ConsistencyLevel.QUORUM, write -> written[0] = write.outcome());
    world.runFor(TimeUnit.SECONDS.toNanos(5));
    assertThat(written[0]).isEqualTo(Outcome.OK);
    victim.crash();
    victim.disk().heal();
    cluster.start(victim);
    world.runFor(SETTLE_NANOS);
    long[] found = new long[1];
    registers.read(0, victim, 1, ConsistencyLevel.ONE, read -> found[0] = read.value());
    world.runFor(TimeUnit.SECONDS.toNanos(5));
    assertThat(found[0]).isEqualTo(1);
  }

  /** Writes new rows at QUORUM through the first nodes, while the third one is killed. */
  private static final class Run {
    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final Registers registers;
    private final int coordinators;
    private final SimulatedHost victim;
    private final Set<Integer> acknowledged = new TreeSet<>();
    private int nextRegister;
    private boolean working = true;
    private long settleNanos = SETTLE_NANOS;

    Run(long seed, int coordinators) {
      this.world = new SimulatedWorld(seed);
      this.cluster = new SimulatedCluster(world, 3);
      this.registers = new Registers(cluster, new History());
      this.coordinators = coordinators;
      this.victim = cluster.hosts().get(2);
      cluster.startAll();
      registers.create(3);
    }

    void work() {
      // A slow disk, so that the coordinator's own copy is the last one.
      victim.slowDisk(1 + world.random().nextInt(40));
      for (int i = 0; i < CLIENTS; i++) {
        write();
      }
      world.runFor(TimeUnit.MILLISECONDS.toNanos(500 + world.random().nextInt(1_000)));
      if (world.random().nextInt(2) == 0) {
        victim.kill();
      } else {
        victim.crash();
      }
      victim.slowDisk(1);
      world.runFor(TimeUnit.MILLISECONDS.toNanos(100 + world.random().nextInt(4_000)));
      cluster.start(victim);
      world.runFor(TimeUnit.MILLISECONDS.toNanos(world.random().nextInt(4_000)));
      working = false;
      world.runFor(settleNanos);
    }

    private void write() {
      if (!working) {
        return;
      }
      SimulatedHost host = cluster.hosts().get(world.random().nextInt(coordinators));
      int register = nextRegister++;
      registers.write(
          0,
          host,
          register,
          1,
          ConsistencyLevel.QUORUM,
          operation -> {
            if (operation.outcome() == Outcome.OK) {
              acknowledged.add(register);
            }
            world.after(world.random().nextInt(10_000_000), this::write);
          });
    }

    Set<Integer> missingAtVictim() {
      Set<Integer> missing = new TreeSet<>();
      for (int register : acknowledged) {
        long[] found = {-1};
        registers.read(
            0,
            victim,
            register,
            ConsistencyLevel.ONE,
            operation -> found[0] = operation.outcome() == Outcome.OK ? operation.value() : -2);
        world.runUntil(() -> found[0] != -1, TimeUnit.SECONDS.toNanos(10));
        if (found[0] != 1) {
          missing.add(register);
        }
      }
      return missing;
    }
  }
}
