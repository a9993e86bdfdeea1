package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.RingCoordinator;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.Roles;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, a node lets a role in after the statement that removed the role has returned. */
class RevocationTest {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final Role ANNA = Role.named(new UUID(0, 1), "anna").withStatus(true, false);

  @Test
  @Tag("soak")
  void allNodesHaveAConfirmedChangeAlsoAfterAPowerLoss() {
    assertThat(LongStream.range(0, 10)).allMatch(seed -> new Run(seed).isKnownEverywhere(true));
  }

  /** The negative control: a change that the metadata ring has committed is not enough. */
  @Test
  void withoutTheConfirmationSomeNodeIsLate() {
    assertThat(LongStream.range(0, 10)).anyMatch(seed -> !new Run(seed).isKnownEverywhere(false));
  }

  @Test
  @Tag("ci")
  void aNodeThatWasDownCatchesUpBeforeItServes() {
    for (long seed = 0; seed < 5; seed++) {
      Run run = new Run(seed);
      run.last.kill();
      assertThat(run.drop(true)).as("the node that is down").hasSize(1);
      run.cluster.start(run.last);
      run.await(() -> run.cluster.serves(run.last));
      assertThat(run.roles(run.last).named("anna")).isNull();
    }
  }

  @Test
  void aNodeServesItsRolesWhenTheMetadataRingHasNoMajority() {
    Run run = new Run(1);
    run.cluster.hosts().forEach(SimulatedHost::crash);
    run.cluster.start(run.last);
    run.await(() -> run.cluster.serves(run.last));
    assertThat(run.roles(run.last).named("anna")).isEqualTo(ANNA);
  }

  /** Three nodes that need a login, and have the role anna. */
  private static final class Run {
    final SimulatedWorld world;
    final SimulatedCluster cluster;
    final SimulatedHost first;
    final SimulatedHost last;

    Run(long seed) {
      world = new SimulatedWorld(seed);
      cluster = new SimulatedCluster(world, 3);
      first = cluster.hosts().getFirst();
      last = cluster.hosts().getLast();
      cluster.settings().requiresLogins = true;
      cluster.startAll();
      assertThat(cluster.generatedPasswords()).as("one of the nodes prints a password").isOne();
      assertThat(roles(first).all()).extracting(Role::name).containsExactly("admin");
      world.runFor(TimeUnit.SECONDS.toNanos(3));
      change(List.of(ANNA), List.of(), true);
    }

    boolean isKnownEverywhere(boolean waits) {
      drop(waits);
      if (cluster.hosts().stream().anyMatch(host -> roles(host).named("anna") != null)) {
        return false;
      }
      cluster.hosts().forEach(SimulatedHost::crash);
      cluster.start(last); // alone, so it has only its own disk
      await(() -> cluster.serves(last));
      return roles(last).named("anna") == null;
    }

    List<NodeInfo> drop(boolean waits) {
      return change(List.of(), List.of("anna"), waits);
    }

    /** Returns the nodes that were down. */
    private List<NodeInfo> change(List<Role> stored, List<String> dropped, boolean waits) {
      RingCoordinator coordinator = cluster.node(first).coordinator();
      long deadline = world.nowNanos() + TIMEOUT_NANOS;
      MetadataChange change =
          new MetadataChange.ChangeRoles(
              coordinator.metadata().epoch(), stored, new TreeSet<>(dropped));
      List<Object> answers = new ArrayList<>();
      cluster
          .shard(first, 1)
          .execute(
              () -> coordinator.change(change, deadline, Callback.of(answers::add, answers::add)));
      await(() -> !answers.isEmpty());
      assertThat(answers.getFirst()).isInstanceOf(ChangeOutcome.Applied.class);
      List<List<NodeInfo>> down = new ArrayList<>();
      if (!waits) {
        return List.of();
      }
      cluster
          .shard(first, 1)
          .execute(() -> coordinator.awaitAdoption(deadline, Callback.of(down::add, answers::add)));
      await(() -> !down.isEmpty());
      return down.getFirst();
    }

    Roles roles(SimulatedHost host) {
      return cluster.node(host).coordinator().metadata().roles();
    }

    void await(BooleanSupplier condition) {
      assertThat(world.runUntil(condition, TIMEOUT_NANOS)).isTrue();
    }
  }
}
