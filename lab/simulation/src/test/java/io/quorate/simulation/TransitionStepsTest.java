package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.ring.Transition.Step;
import io.quorate.simulation.FlawedMessaging.Flaw;
import io.quorate.simulation.OwnershipRun.Moment;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.model.History.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A change of ownership takes seconds to days. If this breaks, a failure at one of its steps blocks
 * the change or loses acknowledged writes.
 */
@Tag("soak")
class TransitionStepsTest {
  private enum Victim {
    /** The node that joins or leaves. */
    SUBJECT,
    METADATA_LEADER,
    /** Another node, which may send or fetch rows. */
    BYSTANDER
  }

  @Test
  void aJoinCompletesAfterACrashAtAnyStep() {
    long seed = 1;
    for (Moment moment : Moment.values()) {
      for (Victim victim : Victim.values()) {
        OwnershipRun run = new OwnershipRun(seed++, 3);
        run.work(1);
        SimulatedHost newNode = run.cluster.addHost();
        run.cluster.start(newNode);
        crashAt(run, moment, victim, newNode);
        run.await("it has joined", () -> run.cluster.serves(newNode) && run.transition() == null);
        run.rest();
        assertThat(run.metadata().nodes()).hasSize(4);
        assertThat(run.missing()).as("%s dies, %s", victim, moment).isEmpty();
      }
    }
  }

  @Test
  void aDecommissionCompletesAfterACrashAtAnyStep() {
    long seed = 101;
    for (Moment moment : Moment.values()) {
      for (Victim victim : Victim.values()) {
        OwnershipRun run = new OwnershipRun(seed++, 3, 4, Flaw.NONE);
        run.work(1);
        SimulatedHost leaving = run.cluster.hosts().getLast();
        run.cluster.mayFail(leaving);
        UUID id = run.cluster.node(leaving).coordinator().localHostId();
        begin(run, Transition.Kind.LEAVE, id);
        crashAt(run, moment, victim, leaving);
        run.await("it has left", () -> run.metadata().isRemoved(id) && run.transition() == null);
        run.rest();
        run.cluster.retire(leaving);
        assertThat(run.missing()).as("%s dies, %s", victim, moment).isEmpty();
      }
    }
  }

  private static void begin(OwnershipRun run, Transition.Kind kind, UUID id) {
    NodeInfo node = Objects.requireNonNull(run.metadata().node(id));
    run.registers.attempt(
        run.cluster.hosts().getFirst(),
        kind == Transition.Kind.REMOVE
            ? MetadataChange.BeginTransition.removal(List.of(node), false, false)
            : MetadataChange.BeginTransition.of(kind, node, false),
        outcome -> assertThat(outcome).isNotEqualTo(Outcome.REFUSED));
  }

  private static void crashAt(
      OwnershipRun run, Moment moment, Victim victim, SimulatedHost subject) {
    run.await(moment);
    SimulatedHost host =
        switch (victim) {
          case SUBJECT -> subject;
          case METADATA_LEADER -> run.leader();
          case BYSTANDER ->
              run.cluster.hosts().stream()
                  .filter(one -> one != subject && one != run.leader())
                  .findFirst()
                  .orElseThrow();
        };
    host.crash();
    run.world.runFor(TimeUnit.SECONDS.toNanos(1));
    run.cluster.start(host);
  }

  /** Once, a new owner asked forever for rows of a dropped table. */
  @Test
  void tablesCanBeCreatedAndDroppedDuringAJoin() {
    for (long seed = 1; seed <= 5; seed++) {
      OwnershipRun run = new OwnershipRun(seed, 3);
      run.registers.change(new MetadataChange.CreateTable(MetadataRegister.TABLE, false));
      SimulatedHost newNode = run.cluster.addHost();
      run.cluster.start(newNode);
      run.await("it fetches", () -> run.transition() != null && run.transition().mayStream());
      run.registers.change(
          new MetadataChange.DropTable(Registers.KEYSPACE, "metadata_register", false));
      run.registers.change(new MetadataChange.CreateTable(MetadataRegister.TABLE, false));
      run.work(1);
      run.await("it has joined", () -> run.cluster.serves(newNode) && run.transition() == null);
      run.rest();
      assertThat(run.missing()).as("seed %d", seed).isEmpty();
    }
  }

  /** Otherwise rows that the new owner fetched before the TRUNCATE would return. */
  @Test
  void truncatedRowsStayAwayWhenANodeJoins() {
    int truncated = 0;
    for (long seed = 1; seed <= 20; seed++) {
      OwnershipRun run = new OwnershipRun(seed, 3);
      for (int i = 0; i < 60; i++) {
        run.writeAt(run.cluster.hosts().get(i % 3));
      }
      run.world.runFor(TimeUnit.SECONDS.toNanos(1));
      SimulatedHost newNode = run.cluster.addHost();
      run.cluster.start(newNode);
      List<Outcome> outcomes = new ArrayList<>();
      run.await("it joins", () -> run.transition() != null);
      run.world.runFor(TimeUnit.MILLISECONDS.toNanos(run.world.random().nextInt(1_000)));
      run.registers.truncate(run.cluster.hosts().getFirst(), outcomes::add);
      run.await("it has joined", () -> run.cluster.serves(newNode) && run.transition() == null);
      run.rest();
      if (outcomes.contains(Outcome.OK)) {
        truncated++;
        assertThat(run.missing()).as("seed %d", seed).hasSize(run.acknowledged.size());
      }
    }
    assertThat(truncated).isEqualTo(20);
  }

  /** Only the operator decides that a node with rows is dead. */
  @Test
  void aJoinWhoseSourceIsDeadCanBeCancelledAndRepeated() {
    OwnershipRun run = new OwnershipRun(1, 3, 4, Flaw.NONE);
    run.work(1);
    SimulatedHost dead = run.cluster.hosts().getLast();
    UUID deadId = run.cluster.node(dead).coordinator().localHostId();
    SimulatedHost newNode = run.cluster.addHost();
    run.cluster.mayFail(newNode);
    run.cluster.start(newNode);
    run.await("it is announced", () -> run.transition() != null);
    dead.crash();
    run.world.runFor(TimeUnit.SECONDS.toNanos(15));
    Transition stuck = run.transition();
    assertThat(stuck).as("it waits for the dead one").isNotNull();
    assertThat(stuck.step()).isEqualTo(Step.WRITE_BOTH);

    run.registers.change(new MetadataChange.CancelTransition(stuck.number(), false));
    begin(run, Transition.Kind.REMOVE, deadId);
    run.await("it is out", () -> run.metadata().isRemoved(deadId) && run.transition() == null);
    run.cluster.retire(dead);
    run.await(
        "the new node is told", () -> run.cluster.failure(newNode) != null && !newNode.isUp());
    assertThat(run.cluster.failure(newNode)).contains("cancelled");
    run.cluster.start(newNode);
    run.await("it has joined", () -> run.cluster.serves(newNode) && run.transition() == null);
    run.rest();
    assertThat(run.metadata().nodes()).hasSize(4);
    assertThat(run.missing()).isEmpty();
  }

  /** Messages are lost, so a write that counts only the old owners may miss the new one. */
  @Test
  void acknowledgedWritesAreThereAtTheEndOfAJoin() {
    for (long seed = 1; seed <= 4; seed++) {
      assertThat(missingAtTheEnd(seed, Flaw.NONE)).as("seed %d", seed).isZero();
    }
  }

  @Test
  void theCheckerDetectsWritesThatCountOnlyTheOldOwners() {
    int missing = 0;
    for (long seed = 1; seed <= 4 && missing == 0; seed++) {
      missing = missingAtTheEnd(seed, Flaw.COUNTS_OWNERS_BEFORE);
    }
    assertThat(missing).isPositive();
  }

  /** With one replica per row, no other replica has the row, and hints were not delivered yet. */
  private static int missingAtTheEnd(long seed, Flaw flaw) {
    OwnershipRun run = new OwnershipRun(seed, 1, 3, flaw);
    run.world.links().unreliable(0.1, 0, 0);
    run.work(8);
    SimulatedHost newNode = run.cluster.addHost();
    run.cluster.start(newNode);
    // A fifth of the pages are lost, and each costs 10 s. No receiver can tell a lost page from a
    // slow source, whose work an earlier retry would multiply.
    run.await("it has joined", 600, () -> run.cluster.serves(newNode) && run.transition() == null);
    run.world.links().unreliable(0, 0, 0);
    run.stopWork();
    return run.missing().size();
  }

  /** A write that counts only the new owners is lost when the change is cancelled. */
  @Test
  void acknowledgedWritesAreThereWhenAJoinIsCancelled() {
    for (long seed = 1; seed <= 4; seed++) {
      assertThat(missingAfterCancelling(seed, Flaw.NONE)).as("seed %d", seed).isZero();
    }
  }

  @Test
  void theCheckerDetectsWritesThatCountOnlyTheNewOwners() {
    int missing = 0;
    for (long seed = 1; seed <= 4 && missing == 0; seed++) {
      missing = missingAfterCancelling(seed, Flaw.COUNTS_OWNERS_AFTER);
    }
    assertThat(missing).isPositive();
  }

  /**
   * One replica per row. A node that is down keeps the change at a step where it can be cancelled.
   */
  private static int missingAfterCancelling(long seed, Flaw flaw) {
    OwnershipRun run = new OwnershipRun(seed, 1, 4, flaw);
    SimulatedHost down = run.cluster.hosts().getLast();
    run.work(8);
    SimulatedHost newNode = run.cluster.addHost();
    run.cluster.mayFail(newNode);
    run.cluster.start(newNode);
    run.await("it is announced", () -> run.transition() != null);
    down.crash();
    run.world.links().unreliable(0.1, 0, 0);
    run.world.runFor(TimeUnit.SECONDS.toNanos(3));
    run.world.links().unreliable(0, 0, 0);
    run.stopWork();
    Transition begun = Objects.requireNonNull(run.transition());
    run.registers.change(new MetadataChange.CancelTransition(begun.number(), false));
    run.cluster.start(down);
    run.await("all serve again", () -> run.transition() == null && run.cluster.serves(down));
    return run.missing().size();
  }

  /** The removed node is still running, and continues with its old metadata. */
  @Test
  void requestsOfARemovedNodeAreRefused() {
    for (long seed = 1; seed <= 4; seed++) {
      assertThat(missingAfterTheZombie(seed, Flaw.NONE)).as("seed %d", seed).isZero();
    }
  }

  @Test
  void theCheckerDetectsAReplicaThatIgnoresEpochs() {
    int missing = 0;
    for (long seed = 1; seed <= 4 && missing == 0; seed++) {
      missing = missingAfterTheZombie(seed, Flaw.NO_FENCE);
    }
    assertThat(missing).isPositive();
  }

  /**
   * Suspends a node, as a long garbage collection does, removes it, and lets it continue with its
   * old metadata. One other node receives its requests.
   */
  private static int missingAfterTheZombie(long seed, Flaw flaw) {
    OwnershipRun run = new OwnershipRun(seed, 3, 4, flaw);
    SimulatedHost zombie = run.cluster.hosts().getLast();
    SimulatedHost friend = run.cluster.hosts().get(1);
    run.cluster.mayFail(zombie);
    UUID id = run.cluster.node(zombie).coordinator().localHostId();
    long wakesNanos = run.world.nowNanos() + TimeUnit.SECONDS.toNanos(20);
    zombie.pause(TimeUnit.SECONDS.toNanos(20));
    for (SimulatedHost other : run.cluster.hosts()) {
      run.world.links().cut(zombie.name(), other.name());
    }
    begin(run, Transition.Kind.REMOVE, id);
    run.await("it is out", () -> run.metadata().isRemoved(id));
    run.world.runFor(wakesNanos - run.world.nowNanos());
    run.world.links().heal();
    for (SimulatedHost other : run.cluster.hosts()) {
      if (other != friend && other != zombie) {
        run.world.links().cut(zombie.name(), other.name());
      }
    }
    for (int i = 0; i < 100; i++) {
      run.writeAt(zombie);
      run.world.runFor(TimeUnit.MILLISECONDS.toNanos(5));
    }
    run.world.runFor(TimeUnit.SECONDS.toNanos(3));
    run.cluster.retire(zombie);
    return run.missing().size();
  }
}
