package io.quorate.simulation;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.util.List;
import java.util.stream.LongStream;

/** The ways in which release 0.3.0 took an address for a node, or a socket for a working one. */
final class AddressMistakes {
  private static final String BOOK = "environment.connections.AddressBook";
  private static final Edit ANY_ADDRESSEE = new Edit(BOOK, "hello.addressee() != null", "false");
  private static final Edit ANY_SENDER =
      new Edit(BOOK, "hello.sender().equals(self.hostId())", "false");
  private static final Edit NO_NOTED_ADDRESS =
      new Edit(BOOK, ": entry.address;", ": ON ? node.endpoint() : entry.address;");

  static final List<PlantedMistake> ALL =
      List.of(
          new PlantedMistake(
              "addresses.A_NODE_COUNTS_TWICE",
              Trial.of(1, 1, 80, AddressMistakes::movingRegisters, "stale read"),
              ANY_ADDRESSEE,
              ANY_SENDER,
              NO_NOTED_ADDRESS,
              new Edit(
                  "metadata.ClusterMetadata",
                  "member(sender.hostId())",
                  "members().stream().filter(each -> each.internode().equals(sender.endpoint()))"
                      + ".findFirst().orElse(null)"),
              new Edit(
                  "coordinator.internode.Internode",
                  "!Objects.equals(from.hostId(), asked)",
                  "false"),
              new Edit("metadata.Topology", "known.raftName().equals(node.raftName())", "false")),
          new PlantedMistake(
              "addresses.A_CONNECTION_STAYS_WITH_THE_WRONG_NODE",
              swarm(
                  "hints are not delivered|does not settle",
                  8911,
                  36342,
                  141145,
                  205990,
                  415123,
                  573847,
                  662327),
              ANY_ADDRESSEE,
              ANY_SENDER,
              NO_NOTED_ADDRESS),
          new PlantedMistake(
              "addresses.AN_OPEN_SOCKET_COUNTS_AS_WORKING",
              Trial.ofTest(() -> new MovedNodesTest().halfDeadConnectionsAreReplaced()),
              new Edit("environment.connections.Heartbeats", "ticks > limitTicks", "false")),
          new PlantedMistake(
              "addresses.A_COPY_IS_ACCEPTED",
              Trial.ofTest(() -> new MovedNodesTest().aCopyOfARunningNodeIsRefused()),
              new Edit(
                  BOOK, "outcome == Outcome.CONTESTED || outcome == Outcome.DUPLICATE", "false")),
          new PlantedMistake(
              "addresses.A_VOTE_BELONGS_TO_AN_ADDRESS",
              Trial.ofTest(() -> new MovedNodesTest().allNodesGetNewAddresses(3)),
              new Edit("node.core.RaftNames", "hostId == null", "true")));

  private AddressMistakes() {}

  private static Recipe movingRegisters(long seed) {
    List<Ingredient> ingredients = List.of(Workload.REGISTERS, Fault.NEW_ADDRESSES);
    return new Recipe(seed, 60, 0, 4, ingredients, FaultSelection.ALL);
  }

  /** Tries seeds of the swarm that have the fault, registers, and few other ingredients. */
  private static Trial swarm(String symptom, long... seeds) {
    return new Trial(
        LongStream.of(seeds).boxed().toList(),
        seed -> RunWithMistake.violations(Scenario.SWARM.recipe(seed)),
        symptom,
        List.of());
  }
}
