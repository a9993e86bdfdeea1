package io.quorate.simulation;

import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.Story;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The faults of processes, power and clocks. {@link Fault} describes each of them. */
final class NodeFaults {
  /** The interval at which the operator looks at the clocks. It is longer than an excursion. */
  static final int CORRECTION_MILLIS = 4_000;

  /** A clock that is further ahead of the median gives no timestamps (docs/clocks.md). */
  private static final long MAX_AHEAD_MICROS = 5_000_000;

  private final Simulation run;
  private final SimulatedCluster cluster;
  private final Story story;
  private int withoutPower;
  private @Nullable SimulatedHost away;
  private @Nullable SimulatedHost dead;
  private long pausedUntilNanos;

  /** The number of compared repair rounds when the last node came back. */
  private long comparedAtReturn = -2;

  NodeFaults(Simulation run) {
    this.run = run;
    this.cluster = run.cluster;
    this.story = run.story;
  }

  /** Returns whether the node of a host should run. */
  boolean isWanted(SimulatedHost host) {
    return host != dead
        && host != away
        && !run.faults.wrongDisks.has(host)
        && run.faults.operator.isWanted(host);
  }

  boolean isOneAway() {
    return away != null;
  }

  void losePower(SimulatedHost victim, Randomness random) {
    if (!victim.isUp() || withoutPower >= (cluster.hosts().size() - 1) / 2) {
      return;
    }
    story.count("crashes");
    withoutPower++;
    if (random.nextInt(2) == 0) {
      story.tell(victim.name() + " loses power");
      victim.crash();
    } else {
      int operations = 1 + random.nextInt(20);
      story.tell(victim.name() + " loses power in " + operations + " disk operations");
      victim.disk().losePowerAt(operations);
    }
    run.faults.endAfter(
        500 + random.nextInt(3_000),
        () -> {
          withoutPower--;
          restart(victim);
        });
  }

  void blackout(Randomness random) {
    story.count("crashes");
    story.tell("all nodes lose power");
    for (SimulatedHost host : cluster.hosts()) {
      host.crash();
      run.faults.endAfter(500 + random.nextInt(3_000), () -> restart(host));
    }
  }

  void interruptPower(SimulatedHost victim, int millis) {
    if (cluster.serves(victim)) {
      reboot(victim, millis);
    }
  }

  void reboot(SimulatedHost victim, int millis) {
    story.count("crashes");
    story.tell(victim.name() + " loses power");
    victim.crash();
    run.faults.endAfter(millis, () -> restart(victim));
  }

  /**
   * Stops a node. Without a commit log, the node loses its last writes. Then no other node may fail
   * before the replicas have been compared.
   */
  void goAway(SimulatedHost victim, boolean isLong, Randomness random) {
    boolean isDurable = !run.has(Setting.NO_COMMIT_LOG);
    boolean isRestored =
        isDurable || cluster.metadata().repairRounds().compared() >= comparedAtReturn + 2;
    if (isOneAway() || !cluster.serves(victim) || !isRestored) {
      return;
    }
    away = victim;
    int millis = isLong ? 8_000 + random.nextInt(60_000) : random.nextInt(4_000);
    story.count(isLong ? "absences" : "restarts");
    story.tell(victim.name() + " is away for " + millis + " ms");
    if (random.nextInt(2) == 0 && isDurable) {
      victim.crash();
    } else {
      victim.kill();
    }
    run.faults.endAfter(
        millis,
        () -> {
          comparedAtReturn = cluster.metadata().repairRounds().compared();
          away = null;
          restart(victim);
        });
  }

  void restart(SimulatedHost host) {
    host.disk().cancelPowerLoss();
    if (!host.isUp() && isWanted(host)) {
      story.tell(host.name() + " starts again");
      cluster.start(host);
    }
  }

  void die(SimulatedHost victim) {
    story.count("runs_with_a_dead_node");
    story.tell(victim.name() + " dies for good");
    dead = victim;
    victim.crash();
  }

  void pause(SimulatedHost victim, int millis) {
    story.tell(victim.name() + " is paused for " + millis + " ms");
    victim.pause(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  void pauseForLong(SimulatedHost victim, int millis) {
    pause(victim, millis);
    noteLongPause(millis);
  }

  void sicken(SimulatedHost victim, Randomness random) {
    int share = 1 + random.nextInt(1_000);
    switch (random.nextInt(3)) {
      case 0 -> {
        story.tell("each message of " + victim.name() + " takes " + share / 4 + " ms more");
        run.world.links().delay(victim.name(), share * 250_000L);
      }
      case 1 -> {
        story.tell("each sync of " + victim.name() + " takes " + share + " ms");
        victim.slowSyncs(share * 1_000_000L);
      }
      default -> {
        story.tell("each task of " + victim.name() + " takes " + 2 * share + " µs");
        victim.slowProcessor(share * 2_000L);
      }
    }
  }

  void slowProcessors(Randomness random) {
    int micros = random.nextInt(500);
    story.tell("each task takes " + micros + " µs");
    cluster.hosts().forEach(host -> host.slowProcessor(micros * 1_000L));
  }

  void slowSyncs(Randomness random) {
    int millis = 600 >> random.nextInt(4);
    story.tell("each sync takes " + millis + " ms");
    cluster.hosts().forEach(host -> host.slowSyncs(millis * 1_000_000L));
  }

  void hangDisk(SimulatedHost victim, int millis) {
    story.tell("the disk of " + victim.name() + " hangs for " + millis + " ms");
    victim.hangDisk(TimeUnit.MILLISECONDS.toNanos(millis));
    noteLongPause(millis);
  }

  void noteLongPause(int millis) {
    pausedUntilNanos =
        Math.max(pausedUntilNanos, run.world.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** A pause cannot be ended early. */
  long longPauseLeftNanos() {
    return Math.max(0, pausedUntilNanos - run.world.nowNanos());
  }

  /** Sets some clocks wrong by the same amount, and corrects them within three seconds. */
  void missetClocks(List<SimulatedHost> victims, Randomness random) {
    long millis = (random.nextInt(55_000) >> random.nextInt(4)) * (random.nextInt(2) * 2L - 1);
    story.tell(victims.size() + " clocks are wrong by " + millis + " ms");
    victims.forEach(host -> host.jumpClock(TimeUnit.MILLISECONDS.toMicros(millis)));
    run.after(
        random.nextInt(3_000),
        () -> victims.forEach(host -> host.jumpClock(TimeUnit.MILLISECONDS.toMicros(-millis))));
  }

  /** Nodes remember a reading for a minute, so a second victim would make two wrong clocks. */
  void setHoursAhead(Randomness random) {
    SimulatedHost victim = cluster.hosts().get(Math.floorMod(run.recipe.seed(), 3));
    long seconds = LivingValues.TTL_SECONDS + random.nextLong(TimeUnit.HOURS.toSeconds(10));
    story.count("clocks_hours_ahead");
    story.tell("the clock of " + victim.name() + " jumps by " + seconds + " s");
    if (random.nextInt(2) == 0) {
      interruptPower(victim, 100);
      run.faults.network.loseClockReadings(victim, random.nextInt(4_000));
    }
    victim.jumpClock(TimeUnit.SECONDS.toMicros(seconds));
    run.faults.endAfter(
        random.nextInt(10_000), () -> victim.jumpClock(-TimeUnit.SECONDS.toMicros(seconds)));
  }

  /**
   * A node whose clock is far ahead proposes no updates. So the operator corrects such clocks, but
   * only if they may be those of all replicas of a row.
   */
  void correctClocksOfLastProposers() {
    List<SimulatedHost> hosts = new ArrayList<>(cluster.hosts());
    hosts.removeIf(host -> !cluster.serves(host));
    long[] walls = hosts.stream().mapToLong(this::wallMicros).sorted().toArray();
    long median = walls.length == 0 ? 0 : walls[(walls.length - 1) / 2];
    hosts.removeIf(host -> wallMicros(host) - median <= MAX_AHEAD_MICROS);
    if (hosts.size() >= (run.has(Fault.REPLICATION_CHANGES) ? 1 : run.recipe.replicas())) {
      for (SimulatedHost host : hosts) {
        story.tell("the clock of " + host.name() + " is corrected");
        host.jumpClock(median - wallMicros(host));
      }
    }
    run.after(CORRECTION_MILLIS, this::correctClocksOfLastProposers);
  }

  private long wallMicros(SimulatedHost host) {
    return cluster.clock(host).wallMicros();
  }

  void jumpClock(SimulatedHost victim, int mostMillis, Randomness random) {
    int millis = random.nextInt(2 * mostMillis) - mostMillis;
    story.tell("the clock of " + victim.name() + " jumps by " + millis + " ms");
    victim.jumpClock(TimeUnit.MILLISECONDS.toMicros(millis));
  }
}
