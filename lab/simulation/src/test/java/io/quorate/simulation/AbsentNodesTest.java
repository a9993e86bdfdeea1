package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.NodeLookup;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.Replication;
import io.quorate.node.config.OwnershipPolicy;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.FlawedMessaging.Flaw;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.model.History.Outcome;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Ownership changes while a replica is down or cut off. If this breaks, the change waits for ever,
 * or a read misses a write although R + W &gt; N. Each scenario has a negative control: a server
 * that lacks the part of the rule which the scenario is about.
 */
@Tag("soak")
class AbsentNodesTest {
  private static final int ROWS = 160;

  @SuppressWarnings("ImmutableEnumChecker") // an edit is immutable
  enum Scenario {
    /** Two replicas are cut off, and acknowledge writes at QUORUM for the old owners. */
    A_QUORUM_IS_CUT_OFF(
        new Edit(
            "metadata.rules.TransitionRules",
            "!range.withoutGivenUp(now).hasQuorums(next)",
            "false")) {
      @Override
      void play(Play play) {
        play.cutOff(3, 4);
        play.join();
        play.runSeconds(20);
        play.write(3, ConsistencyLevel.QUORUM);
        play.read(ConsistencyLevel.QUORUM);
        play.heal();
        play.awaitEnd();
        play.read(ConsistencyLevel.QUORUM);
      }
    },
    /** A replica has missed writes, and another one, which has them, is absent from the join. */
    THE_GIVER_IS_DOWN(
        new Edit(
            "metadata.rules.Receivers",
            "List.of(giver) : presentOld",
            "List.of(giver) : ON ? presentOld.subList(0, 1) : presentOld")) {
      @Override
      void play(Play play) {
        play.writeOnlyToSome();
        play.stop(4);
        play.join();
        play.awaitEnd();
        play.read(ConsistencyLevel.QUORUM);
      }
    },
    /** A node leaves, and its successor is absent. */
    THE_TAKER_IS_DOWN(
        new Edit("metadata.rules.Receivers", "add(range, replica, others, true);", "")) {
      @Override
      void play(Play play) {
        play.stop(4);
        play.cutOff(3);
        play.write(3, ConsistencyLevel.ONE);
        play.heal();
        play.leave(3);
        play.start(4);
        play.awaitCatchUp();
        play.read(ConsistencyLevel.ALL);
      }
    },
    /** A node comes back, and owns ranges whose rows it has never seen. */
    A_NODE_HAS_GAINED_RANGES(
        new Edit("coordinator.quorum.RequestQuorum", "!lacking.isEmpty() && ", "!ON && $")) {
      @Override
      void play(Play play) {
        play.write(0, ConsistencyLevel.ALL);
        play.stop(4);
        play.leave(3);
        play.start(4);
        play.readUntilCaughtUp(4);
        play.read(ConsistencyLevel.ONE);
      }
    },
    /** A node that is cut off accepts writes at ONE, and loses their ranges. */
    ALL_NEEDS_A_FORMER_REPLICA(new Edit("coordinator.quorum.RequestQuorum", "behind = node;", "")) {
      @Override
      void play(Play play) {
        play.cutOff(4);
        play.write(4, ConsistencyLevel.ONE);
        play.join();
        play.awaitEnd();
        play.read(ConsistencyLevel.ALL);
      }
    },
    /** The same node comes back. */
    A_NODE_HAS_LOST_RANGES(
        new Edit("metadata.rules.Receivers", "isLost && !partners.isEmpty()", "false")) {
      @Override
      void play(Play play) {
        play.cutOff(4);
        play.write(4, ConsistencyLevel.ONE);
        play.join();
        play.awaitEnd();
        play.heal();
        play.awaitCatchUp();
        play.read(ConsistencyLevel.ALL);
      }
    },
    /**
     * Two of four replicas have a write at TWO. One is removed. The other one is to be replaced,
     * but comes back, because its replacement dies.
     */
    HALF_OF_THE_REPLICAS_ARE_DOWN(
        new Edit(
            "metadata.rules.MovingRange",
            "replicas.size() == 2 ? 1",
            "ON ? replicas.size() / 2 : $")) {
      @Override
      void play(Play play) {
        play.alter(4);
        play.cutOff(3, 4);
        play.write(3, ConsistencyLevel.TWO);
        play.stop(3);
        play.stop(4);
        play.heal();
        play.beginRemoval(4);
        play.killAfterRemoval(play.replace(3));
        play.start(3);
        play.awaitEnd();
        play.stop(3);
        play.read(ConsistencyLevel.QUORUM);
      }
    },
    /** A keyspace loses four replicas, of which one has the only copy of a write at ONE. */
    THE_REPLICATION_FALLS(
        new Edit("metadata.rules.Receivers", "replica.equals(heir)", "!ON && $")) {
      @Override
      void play(Play play) {
        play.alter(5);
        play.writeOnlyToTheLast();
        play.alter(1);
        play.read(ConsistencyLevel.ALL);
      }
    },
    /** A keyspace gets more replicas while one of those that have a write is absent. */
    THE_REPLICATION_CHANGES(
        new Edit(
            "metadata.rules.Receivers",
            "sources = MovingRange.without(presentOld, List.of(replica));",
            "sources = List.of();")) {
      @Override
      void play(Play play) {
        play.writeOnlyToSome();
        play.stop(4);
        play.alter(5);
        play.stop(2);
        play.read(ConsistencyLevel.QUORUM);
      }
    };

    private final Edit mistake;

    Scenario(Edit mistake) {
      this.mistake = mistake;
    }

    abstract void play(Play play);
  }

  /** Five nodes with three replicas. They keep no hints, which would hide mistakes. */
  private static final class Play {
    private final LostMessages messages = new LostMessages();
    private final OwnershipRun run =
        new OwnershipRun(
            2,
            new Replication.Simple(3),
            5,
            1,
            Flaw.NONE,
            cluster -> {
              cluster.settings().tokensPerNode =
                  32; // so that each order of the replicas has some rows
              cluster.settings().hintWindowMillis = 0;
              cluster.filterMessaging(messages::filter);
              cluster.settings().ownershipPolicy = new OwnershipPolicy(2_000, 0);
            });
    private final List<SimulatedHost> hosts = List.copyOf(run.cluster.hosts());
    private final List<SimulatedHost> isolated = new ArrayList<>();
    private final List<Integer> acknowledged = new ArrayList<>();
    private final List<String> stale = new ArrayList<>();
    private int rows;
    private int answered;

    Play() {
      runSeconds(2);
    }

    void runSeconds(int seconds) {
      run.world.runFor(TimeUnit.SECONDS.toNanos(seconds));
    }

    void stop(int node) {
      hosts.get(node).crash();
      runSeconds(10);
    }

    void start(int node) {
      run.cluster.start(hosts.get(node));
      run.await("it serves", () -> run.cluster.serves(hosts.get(node)));
    }

    void cutOff(int... nodes) {
      Arrays.stream(nodes).mapToObj(hosts::get).forEach(isolated::add);
      run.cluster.hosts().forEach(this::separate);
      runSeconds(10);
    }

    private void separate(SimulatedHost host) {
      if (!isolated.contains(host)) {
        isolated.forEach(other -> run.world.links().cut(host.name(), other.name()));
      }
    }

    void heal() {
      isolated.clear();
      run.world.links().heal();
      runSeconds(5);
    }

    void join() {
      SimulatedHost host = run.cluster.addHost();
      separate(host);
      run.cluster.start(host);
      run.await("it has asked for a place", () -> run.metadata().members().size() == 6);
    }

    void leave(int node) {
      NodeInfo info = NodeLookup.find(run.metadata(), hosts.get(node).name());
      run.registers.change(MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, info, false));
      run.await("it has left", () -> run.metadata().isRemoved(info.hostId()));
      run.cluster.retire(hosts.get(node));
    }

    void beginRemoval(int node) {
      NodeInfo info = NodeLookup.find(run.metadata(), hosts.get(node).name());
      run.registers.change(MetadataChange.BeginTransition.removal(List.of(info), false, false));
    }

    SimulatedHost replace(int node) {
      SimulatedHost joiningNode = run.cluster.addReplacement(hosts.get(node));
      run.cluster.start(joiningNode);
      return joiningNode;
    }

    /** Kills a joining node as soon as a node has been removed, or after half a minute. */
    void killAfterRemoval(SimulatedHost joiningNode) {
      run.world.runUntil(() -> !run.metadata().removed().isEmpty(), TimeUnit.SECONDS.toNanos(30));
      joiningNode.crash();
      run.cluster.retire(joiningNode);
      run.await("the joining node is dropped", () -> run.metadata().joiningNodes().isEmpty());
    }

    void alter(int factor) {
      run.registers.change(
          new MetadataChange.AlterKeyspace(
              Registers.KEYSPACE, new Replication.Simple(factor), true, SyncMode.DEFAULT));
      runSeconds(1);
      awaitEnd();
    }

    void awaitEnd() {
      run.await(
          "the change ends",
          () -> !run.metadata().isChanging() && run.metadata().joiningNodes().isEmpty());
      runSeconds(3);
    }

    void awaitCatchUp() {
      run.await("it has caught up", () -> run.metadata().missed().isEmpty());
      runSeconds(3);
    }

    void write(int via, ConsistencyLevel level) {
      write(via, level, 3_000);
    }

    private void write(int via, ConsistencyLevel level, int millis) {
      int before = acknowledged.size();
      for (int end = rows + ROWS; rows < end; rows++) {
        int row = rows;
        run.registers.write(
            0,
            hosts.get(via),
            row,
            1,
            level,
            write -> {
              if (write.outcome() == Outcome.OK) {
                acknowledged.add(row);
              }
            });
      }
      run.world.runFor(TimeUnit.MILLISECONDS.toNanos(millis));
      assertThat(acknowledged).hasSizeGreaterThan(before);
    }

    /** Returns before the last node has noticed the loss, and begun a repair round. */
    void writeOnlyToTheLast() {
      messages.lose((_, _, message) -> LostMessages.asks(message, Verb.MUTATION));
      write(4, ConsistencyLevel.ONE, 100);
    }

    /** Writes rows at QUORUM through the last node, which cannot reach two of the others. */
    void writeOnlyToSome() {
      for (int node : new int[] {0, 1}) {
        run.world.links().cut(hosts.get(4).name(), hosts.get(node).name());
      }
      runSeconds(3);
      write(4, ConsistencyLevel.QUORUM);
    }

    /** Reads all rows through each node that is not cut off, the newest node first. */
    void read(ConsistencyLevel level) {
      for (SimulatedHost host : run.cluster.hosts().reversed()) {
        if (run.cluster.serves(host) && !isolated.contains(host)) {
          read(host, level);
          runSeconds(1);
        }
      }
    }

    void readUntilCaughtUp(int via) {
      for (int i = 0; i < 3_000 && !run.metadata().missed().isEmpty(); i++) {
        read(hosts.get(via), ConsistencyLevel.ONE);
        run.world.runFor(TimeUnit.MILLISECONDS.toNanos(20));
      }
      awaitCatchUp();
    }

    private void read(SimulatedHost host, ConsistencyLevel level) {
      for (int row : acknowledged) {
        run.registers.read(
            0,
            host,
            row,
            level,
            read -> {
              if (read.outcome() == Outcome.OK) {
                answered++;
                if (read.value() != 1) {
                  stale.add("row " + row + " at " + level + " through " + host.name());
                }
              }
            });
      }
    }
  }

  /** Plays a scenario and returns the stale reads. */
  private static List<String> staleReads(Scenario scenario) {
    Play play = new Play();
    scenario.play(play);
    boolean mayBeUnavailable = scenario == Scenario.ALL_NEEDS_A_FORMER_REPLICA;
    assertThat(play.answered > 0 || mayBeUnavailable).as("reads were answered").isTrue();
    return play.stale;
  }

  @ParameterizedTest
  @EnumSource
  void noReadIsStale(Scenario scenario) {
    assertThat(staleReads(scenario)).isEmpty();
  }

  /** The rows are written to the last three nodes. Only the replacement copies them to others. */
  @Test
  void twoOfFourReplicasAreReplacedAfterTheRemovalOfOneHasBegun() {
    Play play = new Play();
    play.alter(4);
    play.writeOnlyToSome();
    play.stop(3);
    play.stop(4);
    play.beginRemoval(4);
    play.replace(3);
    play.runSeconds(30);
    assertThat(play.run.metadata().removed()).isEmpty();

    play.replace(4);
    play.awaitEnd();
    play.stop(2);
    play.read(ConsistencyLevel.QUORUM);

    assertThat(play.run.metadata().removed()).hasSize(2);
    assertThat(play.answered).isPositive();
    assertThat(play.stale).isEmpty();
  }

  static List<PlantedMistake> mistakes() {
    return Stream.of(Scenario.values())
        .map(each ->
            new PlantedMistake(
                "absent." + each, PlantedMistake.Trial.of(() -> staleReads(each)), each.mistake))
        .toList();
  }
}
