package io.quorate.simulation;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import java.util.List;
import java.util.stream.LongStream;

/** The ways in which release 0.3.0 broke promise K8. Plain seeds of a scenario find each one. */
final class AvailabilityMistakes {
  static final List<PlantedMistake> ALL =
      List.of(
          mistake(
              "A_WRITE_NEEDS_RAFT",
              3,
              Fault.SILENT_RAFT,
              "WRITE",
              new Edit(
                  "coordinator.RingCoordinator",
                  "write(table, mutation, WriteType.SIMPLE, context, answer);",
                  "if (ON) { ring.catchUp(context.deadlineNanos(), () -> { $ }, why ->"
                      + " answer.failed(RequestFailure.metadataRefused(why))); } else { $ }")),
          new PlantedMistake(
              "availability.A_REPAIR_NEEDS_ALL_METADATA",
              Trial.ofTest(() -> {
                LaggingMetadataTest test = new LaggingMetadataTest();
                test.cutOffFromTheMetadataRing();
                test.aReadRepairDoesNotWaitForChangesOfOtherTables();
              }),
              new Edit(
                  "coordinator.quorum.Replicas",
                  "Internode.pending(request, answer).about(request.table())",
                  "(ON && request instanceof WriteRequest write && write.writer() == WriteClass.URGENT"
                      + " ? Internode.pending(request, answer) : $)")),
          mistake(
              "A_REPAIR_NEEDS_ITS_REPLICA",
              4,
              Fault.MISSED_WRITES,
              "READ.*timed out",
              new Edit(
                  "coordinator.read.ReadProgress",
                  "AWAITED.contains(states[i])",
                  "states[i] == State.ASKED")),
          mistake(
              "THE_SLOWEST_REPLICA_SETS_THE_PACE",
              10,
              Fault.BACKLOG,
              "WRITE.*every.large",
              new Edit("coordinator.quorum.ReplicaWaits", "quorum.answered(each.replica)", "true")),
          // The read at ALL is gone, so the write of the totals waits for all replicas in its
          // place.
          mistake(
              "AN_INCREMENT_NEEDS_ALL_REPLICAS",
              6,
              Fault.DISTANCE,
              "INCREMENT at .LOCAL",
              new Edit(
                  "coordinator.counter.CounterQueue",
                  "quorumOfWrite(current, now, token, level",
                  "quorumOfWrite(current, now, token, ON ? ConsistencyLevel.ALL : level")));

  private AvailabilityMistakes() {}

  /** Tries those seeds that have a fault. */
  private static PlantedMistake mistake(
      String name, long firstSeed, Fault fault, String request, Edit... edits) {
    List<Long> seeds =
        LongStream.iterate(firstSeed, seed -> seed + 1)
            .filter(seed -> Scenario.AVAILABILITY.recipe(seed).has(fault))
            .limit(15)
            .boxed()
            .toList();
    Trial trial =
        new Trial(
            seeds,
            seed -> RunWithMistake.violations(Scenario.AVAILABILITY.recipe(seed)),
            "K8, a request is late: " + request,
            List.of());
    return new PlantedMistake("availability." + name, trial, edits);
  }
}
