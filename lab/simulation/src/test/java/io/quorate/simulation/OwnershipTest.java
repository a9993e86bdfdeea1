package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.raft.PeerId;
import io.quorate.simulation.FlawedMessaging.Flaw;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, acknowledged rows are lost when nodes join or leave. */
@Tag("soak")
class OwnershipTest {
  private static final int SEEDS = Seeds.of(2).size();

  @Test
  void noAcknowledgedWriteIsLostWhenANodeJoinsAndLeaves() {
    for (int factor : List.of(1, 3)) {
      int acknowledged = 0;
      for (int seed = 1; seed <= SEEDS; seed++) {
        OwnershipRun run = new OwnershipRun(seed, factor);
        SimulatedHost joined = run.join(false);
        assertThat(run.missing()).as("joined, factor %d, seed %d", factor, seed).isEmpty();
        run.leave(joined);
        assertThat(run.missing()).as("left, factor %d, seed %d", factor, seed).isEmpty();
        acknowledged += run.acknowledged.size();
      }
      assertThat(acknowledged).as("the runs did something").isGreaterThan(SEEDS * 300);
    }
  }

  @Test
  void noAcknowledgedWriteIsLostWhenANodeIsKilledDuringAJoin() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      OwnershipRun run = new OwnershipRun(seed, 3);
      run.join(true);
      assertThat(run.missing()).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  void noAcknowledgedWriteIsLostWhenADeadNodeIsRemoved() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      OwnershipRun run = new OwnershipRun(seed, 3);
      SimulatedHost dead = run.join(false);
      run.remove(dead);
      assertThat(run.missing()).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  void noAcknowledgedWriteIsLostWhenADeadNodeIsReplaced() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      OwnershipRun run = new OwnershipRun(seed, 3);
      SimulatedHost dead = run.join(false);
      run.replace(dead, 4);
      assertThat(run.missing()).as("seed %d", seed).isEmpty();
    }
  }

  /** If this breaks, a dead voter cannot be replaced, or its vote is not transferred. */
  @Test
  void aVoterCanBeReplacedAndTheNewNodeVotes() {
    for (int seed = 1; seed <= SEEDS / 2; seed++) {
      OwnershipRun run = new OwnershipRun(seed, 3);
      SimulatedHost dead = run.cluster.hosts().get(run.world.random().nextInt(3));
      SimulatedHost newNode = run.replace(dead, 3);
      assertThat(run.missing()).as("seed %d", seed).isEmpty();
      run.await(
          "it votes",
          () ->
              run.cluster
                  .node(newNode)
                  .core()
                  .raftNames()
                  .labelledStatus()
                  .voters()
                  .contains(new PeerId(newNode.name() + ":7000")));
      run.cluster.hosts().stream().filter(run.cluster::serves).findFirst().orElseThrow().crash();
      assertThat(run.canChangeMetadata()).as("seed %d", seed).isTrue();
    }
  }

  /** An operator replaces the failed disk of a machine, and keeps its address. */
  @Test
  void aVoterCanBeReplacedAtItsOwnAddress() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      OwnershipRun run = new OwnershipRun(seed, 3, seed % 2 == 0 ? 3 : 5, Flaw.NONE);
      int nodes = run.metadata().nodes().size();
      SimulatedHost host = run.cluster.hosts().get(run.world.random().nextInt(3));
      UUID dead = run.kill(host);
      run.cluster.replaceDisk(host);
      run.cluster.start(host);
      run.await(
          "the new node has its place",
          () ->
              run.cluster.serves(host)
                  && run.metadata().isRemoved(dead)
                  && run.transition() == null);
      assertThat(run.metadata().nodes()).hasSize(nodes);
      run.rest();
      assertThat(run.missing()).as("seed %d", seed).isEmpty();
      run.await(
          "it votes",
          () ->
              run.cluster
                  .node(host)
                  .core()
                  .raftNames()
                  .labelledStatus()
                  .voters()
                  .contains(new PeerId(host.name() + ":7000")));
      run.cluster.hosts().stream()
          .filter(other -> other != host)
          .limit(nodes / 2)
          .forEach(SimulatedHost::crash);
      assertThat(run.canChangeMetadata()).as("seed %d", seed).isTrue();
    }
  }

  @Test
  void noAcknowledgedWriteIsLostWhenANodeMoves() {
    for (int factor : List.of(1, 3)) {
      for (int seed = 1; seed <= SEEDS / 2; seed++) {
        OwnershipRun run = new OwnershipRun(seed, factor);
        SimulatedHost joined = run.join(false);
        run.move(joined, "rack1", 16);
        assertThat(run.missing()).as("heavier, factor %d, seed %d", factor, seed).isEmpty();
        run.move(joined, "rack2", 4);
        assertThat(run.missing()).as("lighter, factor %d, seed %d", factor, seed).isEmpty();
      }
    }
  }

  /**
   * If this breaks, a cluster whose first nodes have all been replaced does not start after a power
   * loss, because its configured seeds do not exist any more (found by seed 17973 of the random
   * run).
   */
  @Test
  void nodesFindEachOtherWithoutTheirSeeds() {
    OwnershipRun run = new OwnershipRun(1, 3);
    for (SimulatedHost seed : List.copyOf(run.cluster.hosts())) {
      run.join(false);
      run.leave(seed);
      run.cluster.retire(seed);
    }
    List<SimulatedHost> all = run.cluster.hosts();
    List<UUID> ids =
        all.stream().map(host -> run.cluster.node(host).coordinator().localHostId()).toList();
    all.forEach(SimulatedHost::crash);
    all.forEach(run.cluster::start);
    run.await("they serve", () -> all.stream().allMatch(run.cluster::serves));
    run.await(
        "they see each other",
        () ->
            all.stream()
                .map(host -> run.cluster.node(host).coordinator())
                .allMatch(coordinator -> ids.stream().allMatch(coordinator::isAlive)));
    assertThat(run.missing()).isEmpty();
  }

  @Test
  void noAcknowledgedWriteIsLostWhenAJoinIsCancelled() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      OwnershipRun run = new OwnershipRun(seed, 3);
      run.cancelJoin();
      assertThat(run.missing()).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  void twoNodesThatStartTogetherJoinOneAfterTheOther() {
    OwnershipRun run = new OwnershipRun(1, 3);
    run.joinTwo();
    assertThat(run.missing()).isEmpty();
  }

  @Test
  void theMetadataRingWorksAfterItsFirstVotersLeft() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      OwnershipRun run = new OwnershipRun(seed, 3);
      run.join(false);
      SimulatedHost voter = run.cluster.hosts().get(run.world.random().nextInt(3));
      run.leave(voter);
      assertThat(run.missing()).as("seed %d", seed).isEmpty();
      // One of the first three voters is left. Without new voters, the ring would have no majority.
      voter.crash();
      run.cluster.hosts().stream().filter(run.cluster::serves).findFirst().orElseThrow().crash();
      assertThat(run.canChangeMetadata()).as("seed %d", seed).isTrue();
    }
  }

  /** Negative control: the node reports that it has fetched all rows, and has none. */
  @Test
  void theCheckDetectsANodeThatFetchesNothing() {
    boolean caught = false;
    // In some runs the node has already fetched all rows.
    for (int seed = 1; seed <= 20 && !caught; seed++) {
      OwnershipRun run = new OwnershipRun(seed, 1);
      run.liesAboutFetching = true;
      run.join(false);
      caught = !run.missing().isEmpty();
    }
    assertThat(caught).isTrue();
  }
}
