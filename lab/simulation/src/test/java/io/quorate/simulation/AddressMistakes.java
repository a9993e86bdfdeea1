package io.quorate.simulation;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.util.List;
import java.util.stream.LongStream;

/** The ways in which earlier releases took one node, disk or cluster for another. */
final class AddressMistakes {
  private static final String BOOK = "environment.connections.AddressBook";
  private static final Edit ANY_ADDRESSEE = new Edit(BOOK, "hello.addressee() != null", "false");
  private static final Edit ANY_SENDER =
      new Edit(BOOK, "hello.sender().equals(self.hostId())", "false");
  private static final Edit NO_NOTED_ADDRESS =
      new Edit(BOOK, ": route.address;", ": ON ? node.endpoint() : route.address;");

  private static final Edit NO_MARKS =
      new Edit(BOOK, "self.encounters().lacksMarkOf(hello)", "false");

  static final List<PlantedMistake> ALL =
      List.of(
          new PlantedMistake(
              "addresses.A_NODE_COUNTS_TWICE",
              Trial.of(4, 1, 80, AddressMistakes::movingRegisters, "stale read"),
              ANY_ADDRESSEE,
              ANY_SENDER,
              NO_MARKS,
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
              new Edit(
                  "metadata.rules.NodeRules", "known.raftName().equals(node.raftName())", "false")),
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
              NO_MARKS,
              NO_NOTED_ADDRESS),
          new PlantedMistake(
              "addresses.AN_OPEN_SOCKET_COUNTS_AS_WORKING",
              Trial.ofTest(() -> new MovedNodesTest().halfDeadConnectionsAreReplaced()),
              new Edit("environment.connections.Heartbeats", "ticks > limitTicks", "false")),
          new PlantedMistake(
              "addresses.A_COPY_IS_ACCEPTED",
              Trial.ofTest(() -> new MovedNodesTest().aCopyOfARunningNodeIsRefused()),
              new Edit(
                  "node.identity.IdentityParts",
                  "answer == Hello.Outcome.CONTESTED || answer == Hello.Outcome.DUPLICATE",
                  "false")),
          new PlantedMistake(
              "addresses.AN_ADDRESS_IS_FORGOTTEN_WHILE_DNS_IS_DOWN",
              swarmWith(Fault.DNS_OUTAGES, 162, "K8"),
              new Edit(BOOK, "lookUp(node, route);", "routes.remove(node.hostId());")),
          new PlantedMistake(
              "addresses.AN_OLD_DISK_IS_ACCEPTED",
              Trial.of(19, 1, 80, AddressMistakes::revertedRegisters, "stale read"),
              NO_MARKS),
          new PlantedMistake(
              "addresses.EMPTY_SEEDS_DO_NOT_LISTEN",
              swarmWith(Fault.WIPED_SEEDS, 140, "second cluster"),
              new Edit("node.metadata.RingBootstrap", "member != null", "false"),
              new Edit("node.metadata.MetadataRecovery", "clusters.member() == null", "true")),
          new PlantedMistake(
              "addresses.A_STRANGER_MAY_LEAD",
              Trial.ofTest(() ->
                  new SecondClusterTest().theFirstLeaderOfASecondClusterDoesNotLeadTheRealOne()),
              new Edit("node.metadata.MetadataParts", "!names.isKnown(from)", "false")),
          new PlantedMistake(
              "addresses.A_GUESS_IS_NEVER_REVISED",
              Trial.ofTest(
                  () -> new SecondClusterTest().aLoneFirstNodeStopsForGoodWhenItsOldClusterCalls()),
              new Edit("node.identity.OtherClusters", "own.removed().isEmpty()", "false")),
          new PlantedMistake(
              "addresses.A_REFUSAL_IS_FORGOTTEN",
              Trial.ofTest(() -> new RevertedDiskTest().aCloneThatWasRefusedDoesNotTakeOverLater()),
              new Edit("node.identity.StoredRefusal", "!hasConsent(files, directory)", "false")),
          new PlantedMistake(
              "addresses.A_VOTE_BELONGS_TO_AN_ADDRESS",
              Trial.ofTest(() -> new MovedNodesTest().allNodesGetNewAddresses(3)),
              new Edit("node.core.RaftNames", "hostId == null", "true")));

  private AddressMistakes() {}

  private static Recipe movingRegisters(long seed) {
    List<Ingredient> ingredients = List.of(Workload.REGISTERS, Fault.NEW_ADDRESSES);
    return new Recipe(seed, 60, 0, 4, ingredients, FaultSelection.ALL);
  }

  /** An old disk shows only in a write that another replica has missed. */
  private static Recipe revertedRegisters(long seed) {
    List<Ingredient> ingredients =
        List.of(Workload.REGISTERS, Fault.REVERTED_DISKS, Fault.BARE_QUORUMS);
    return new Recipe(seed, 40, 0, 1, ingredients, FaultSelection.ALL);
  }

  /** Tries seeds of the swarm that have the fault, registers, and few other ingredients. */
  private static Trial swarm(String symptom, long... seeds) {
    return swarm(symptom, LongStream.of(seeds).boxed().toList());
  }

  private static Trial swarm(String symptom, Iterable<Long> seeds) {
    return new Trial(
        seeds, seed -> RunWithMistake.violations(Scenario.SWARM.recipe(seed)), symptom, List.of());
  }

  /**
   * Tries the seeds of the swarm that have a fault and registers, from one seed on. The search for
   * them takes seconds, so it begins only with the trial.
   */
  private static Trial swarmWith(Fault fault, long firstSeed, String symptom) {
    return swarm(
        symptom,
        () ->
            LongStream.iterate(firstSeed, seed -> seed + 1)
                .filter(seed -> Scenario.SWARM.recipe(seed).has(fault))
                .filter(seed -> Scenario.SWARM.recipe(seed).has(Workload.REGISTERS))
                .limit(40)
                .iterator());
  }
}
