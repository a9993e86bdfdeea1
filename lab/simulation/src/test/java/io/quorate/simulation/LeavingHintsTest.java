package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.node.state.NodeState;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.FlawedMessaging.Flaw;
import io.quorate.simulation.model.History.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A leaving node has hints for other nodes. If it leaves without delivering them, these nodes miss
 * acknowledged writes until a read repairs them.
 */
class LeavingHintsTest {
  private final OwnershipRun run = new OwnershipRun(1, 3, 4, Flaw.NONE);
  private final SimulatedHost leaving = run.cluster.hosts().get(3);

  /** Not the leader of the metadata ring, because the leaving node needs it for its last step. */
  private final SimulatedHost target =
      run.cluster.hosts().stream().filter(host -> host != run.leader()).findFirst().orElseThrow();

  private void writeWithoutTheTarget() {
    run.world.links().cut(leaving.name(), target.name());
    for (int i = 0; i < 100; i++) {
      run.writeAt(leaving);
    }
  }

  private void leave() {
    UUID id = run.cluster.node(leaving).coordinator().localHostId();
    run.cluster.mayFail(leaving);
    NodeInfo node = Objects.requireNonNull(run.metadata().node(id));
    run.registers.attempt(
        run.cluster.hosts().getFirst(),
        MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, node, false),
        outcome -> assertThat(outcome).isEqualTo(Outcome.OK));
  }

  private void isGone() {
    run.await(
        "it has left",
        () ->
            !run.cluster.serves(leaving) && run.cluster.state(leaving) == NodeState.DECOMMISSIONED);
    run.cluster.retire(leaving);
  }

  /** Returns the acknowledged rows that a read at ONE through the target does not find. */
  private List<Integer> missingAtTheTarget() {
    List<Integer> missing = new ArrayList<>();
    for (int register : run.acknowledged) {
      long[] found = {-1};
      run.registers.read(
          0,
          target,
          register,
          ConsistencyLevel.ONE,
          operation -> found[0] = operation.outcome() == Outcome.OK ? operation.value() : -2);
      run.world.runUntil(() -> found[0] != -1, TimeUnit.SECONDS.toNanos(10));
      if (found[0] != 1) {
        missing.add(register);
      }
    }
    return missing;
  }

  @Test
  void hintsOfALeavingNodeAreDelivered() {
    writeWithoutTheTarget();
    run.world.runFor(TimeUnit.SECONDS.toNanos(4));
    assertThat(run.acknowledged).hasSize(100);
    assertThat(missingAtTheTarget()).as("it has missed something").isNotEmpty();
    run.world.links().heal();
    leave();
    isGone();
    run.world.runFor(TimeUnit.SECONDS.toNanos(30));
    assertThat(missingAtTheTarget()).isEmpty();
  }

  @Test
  void aNodeThatIsBeingRemovedGetsNoHints() {
    NodeInfo dead = run.metadata().node(run.cluster.node(leaving).coordinator().localHostId());
    run.cluster.hosts().forEach(host -> run.world.links().delay(host.name(), 50_000_000));
    leaving.crash();
    run.world.runFor(TimeUnit.SECONDS.toNanos(15));
    run.registers.attempt(
        target, MetadataChange.BeginTransition.removal(List.of(dead), false, false), _ -> {});
    run.await("the removal begins", () -> run.cluster.metadata(target).isChanging());
    for (int i = 0; i < 20; i++) {
      run.writeAt(target);
    }
    run.await("the removal ends", () -> run.cluster.metadata(target).isRemoved(dead.hostId()));
    assertThat(run.cluster.node(target).parts().data().hints().stats().stored()).isZero();
    assertThat(run.acknowledged).hasSize(20);
    assertThat(missingAtTheTarget()).isEmpty();
  }

  @Test
  void aStopWaitsForTheLastHandOver() {
    leave();
    run.await("it drains", () -> run.cluster.state(leaving) == NodeState.DRAINING);
    run.cluster.stop(leaving, () -> {});
    run.await("the drain ends", () -> run.cluster.state(leaving) != NodeState.DRAINING);
    assertThat(run.cluster.state(leaving)).isEqualTo(NodeState.DECOMMISSIONED);
  }

  /** Only the leaving node knows that another one lacks writes. So all replicas are compared. */
  @Test
  @Tag("soak")
  void writesWithoutHintsAreRepairedAlsoWhenTheirCoordinatorHasLeft() {
    leaving.disk().fail(Operation.WRITE, "hints");
    writeWithoutTheTarget();
    run.world.runFor(TimeUnit.SECONDS.toNanos(4));
    leaving.disk().heal();
    assertThat(missingAtTheTarget()).as("it has missed something").isNotEmpty();
    run.world.links().heal();
    leave();
    isGone();
    run.await("the target is repaired", () -> missingAtTheTarget().isEmpty());
  }
}
