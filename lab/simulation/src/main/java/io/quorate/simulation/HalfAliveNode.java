package io.quorate.simulation;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.environment.Callback;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.rules.BackupRules;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.RandomQuery;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The fault {@link Fault#HALF_ALIVE}: a node gossips and answers, but its disk hangs or has no free
 * byte. It stays so when all other faults have ended. While the clients go on, each operation that
 * ends beside a dead node must end beside this one. Its disk works again only for the last checks,
 * which need all replicas, and which show that it was safe to leave the node out.
 */
final class HalfAliveNode {
  /** With these, a cluster may need all its nodes to settle. The fault then begins afterwards. */
  private static final Ingredient[] NEED_ALL_NODES = {
    Fault.OPERATOR,
    Fault.MEMBERS,
    Fault.ONE_JOIN,
    Fault.MOVES,
    Fault.CHURN,
    Fault.DAMAGED_ROWS,
    Fault.LOST_ROWS,
    Fault.DAMAGED_LOGS,
    Fault.DAMAGED_REGISTERS,
    Workload.BULK
  };

  /** The time for which a backup waits for a node without which it would fail, by the guide. */
  private static final int NEEDED_NODE_SECONDS = 600;

  private final Simulation run;
  private final SimulatedCluster cluster;

  /** Null unless the fault is planned. */
  private @Nullable Randomness random;

  private @Nullable SimulatedHost victim;
  private @Nullable UUID victimId;
  private boolean hangs;
  private boolean isHarmed;

  HalfAliveNode(Simulation run) {
    this.run = run;
    this.cluster = run.cluster;
    cluster.beforeStart(host -> {
      if (is(host)) {
        mend(host); // a node that cannot start would be simply dead
      }
    });
  }

  boolean is(SimulatedHost host) {
    return isHarmed && host == victim;
  }

  void plan(Randomness choices) {
    random = choices;
    hangs = choices.nextInt(2) == 0;
    if (!run.has(NEED_ALL_NODES)) {
      run.after(choices.nextInt(run.recipe.seconds() * 500), () -> begin(choices));
    }
  }

  private void begin(Randomness choices) {
    victim =
        RandomQuery.any(
            cluster.dataHosts().stream()
                .filter(host -> cluster.datacenter(host).equals("datacenter1"))
                .toList(),
            choices);
    keepHarmed();
  }

  /** Other faults restart the node, or replace the hang of its disk by a short one. */
  private void keepHarmed() {
    SimulatedHost host = victim;
    if (host == null) {
      return;
    }
    if (cluster.serves(host)) {
      if (!isHarmed) {
        run.story.tell(
            "the disk of " + host.name() + (hangs ? " hangs" : " is full") + " for good");
      }
      isHarmed = true;
      victimId = cluster.node(host).core().hostId();
      if (hangs) {
        host.hangDisk(TimeUnit.DAYS.toNanos(1));
      } else {
        host.disk().capacity(0);
      }
    }
    run.after(200, this::keepHarmed);
  }

  private void mend(SimulatedHost host) {
    isHarmed = false;
    host.disk().capacity(Long.MAX_VALUE);
    if (hangs) {
      host.resetDisk();
    }
  }

  /** Does nothing unless the fault is planned. The other faults must be over. */
  void demandOperations() {
    Randomness choices = random;
    if (choices == null) {
      return;
    }
    run.liveness.awaitSettled();
    if (victim == null) {
      run.liveness.awaitNoDamage();
      begin(choices);
    }
    SimulatedHost host = Objects.requireNonNull(victim);
    run.await(1, () -> isHarmed, () -> host.name() + " does not serve");
    working().forEach(run.liveness::resumePausedWork);
    awaitBackupThatNeeds(Objects.requireNonNull(victimId));
    long rounds = cluster.metadata().repairRounds().compared();
    long backup = backups().lastNumber();
    int nodes = cluster.metadata().nodes().size();
    run.faults.operator.beginOnRequest();
    demand("a backup", () -> hasBackupAfter(backup));
    demand("a join", () -> hasJoined(nodes));
    demand("a change of roles", this::isAdopted);
    demand("a repair round", () -> cluster.metadata().repairRounds().compared() >= rounds + 2);
    run.story.count("runs_with_a_half_alive_node");
    run.story.tell("the disk of " + host.name() + " works again");
    victim = null;
    mend(host);
    if (!host.isUp()) {
      cluster.start(host);
    }
  }

  /**
   * A backup that has left out other nodes may be incomplete without this one. It then waits for
   * this node as for a dead one, and must end within that time.
   */
  private void awaitBackupThatNeeds(UUID node) {
    RunningBackup earlier = backups().running();
    if (earlier == null || earlier.leftOut().isEmpty()) {
      return;
    }
    Set<UUID> absent = new HashSet<>(earlier.leftOut().keySet());
    absent.add(node);
    if (!BackupRules.gaps(cluster.metadata(), earlier.request(), absent).isEmpty()) {
      run.await(
          NEEDED_NODE_SECONDS + Simulation.PROGRESS_SECONDS,
          () -> {
            RunningBackup now = backups().running();
            return now == null || now.createdMillis() != earlier.createdMillis();
          },
          () -> "a backup waits for a half-alive node without end: " + earlier);
    }
  }

  private void demand(String operation, BooleanSupplier attempt) {
    run.await(
        Simulation.SETTLE_SECONDS,
        attempt,
        () ->
            "%s does not end beside a half-alive node: %s%s, %s%s"
                .formatted(
                    operation,
                    run.liveness.states(),
                    backups().running(),
                    backups().failure(),
                    run.liveness.waiting()));
    run.story.tell(operation + " has ended beside the half-alive node");
  }

  private BackupState backups() {
    return cluster.metadata().backups();
  }

  private List<SimulatedHost> working() {
    return cluster.serving().stream().filter(host -> host != victim).toList();
  }

  private boolean hasBackupAfter(long number) {
    BackupState state = backups();
    if (state.kept().stream().anyMatch(each -> each.number() > number && each.isWhole())) {
      return true;
    }
    if (state.running() == null) {
      SimulatedBackups.request(cluster, working().getFirst(), "half-alive");
      run.runSeconds(1);
    }
    return false;
  }

  private boolean hasJoined(int nodesBefore) {
    boolean hasJoined = cluster.metadata().nodes().size() > nodesBefore;
    if (!hasJoined && !run.faults.operator.hasPlans()) {
      run.faults.operator.plan(Transition.Kind.JOIN);
    }
    return hasJoined;
  }

  /** A change of roles or settings ends with this wait for all nodes. */
  private boolean isAdopted() {
    SimulatedHost via = working().getFirst();
    RingCoordinator node = cluster.node(via).coordinator();
    long deadlineNanos = cluster.deadline(TimeUnit.SECONDS.toNanos(5));
    return run.<Boolean>resultAt(
        via,
        "the adoption of the metadata",
        then ->
            node.awaitAdoption(
                deadlineNanos, Callback.of(_ -> then.accept(true), _ -> then.accept(false))));
  }
}
