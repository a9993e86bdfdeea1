package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.request.Coordinator;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.simulation.DeletesSimulation.Control;
import io.quorate.simulation.DeletesSimulation.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** If this breaks, deleted rows come back after a node was away. */
class DeletesSimulationTest {
  private static final int SEEDS = Integer.getInteger("quorate.simulation.deletes", 8);
  private static final long FIRST = Long.getLong("quorate.simulation.deletes.first", 1);

  @Test
  void noAcknowledgedDeleteIsUndone() {
    List<Verdict> verdicts =
        LongStream.range(FIRST, FIRST + SEEDS)
            .parallel()
            .mapToObj(seed -> DeletesSimulation.run(seed, Control.NONE))
            .toList();
    List<String> broken = new ArrayList<>();
    for (Verdict verdict : verdicts) {
      if (!verdict.violations().isEmpty()) {
        broken.add("seed " + verdict.seed() + ": " + verdict.violations());
      }
    }
    assertThat(broken).isEmpty();
    assertThat(verdicts.stream().mapToLong(Verdict::rounds).sum()).isGreaterThan(5L * SEEDS);
    assertThat(verdicts.stream().mapToInt(Verdict::absences).sum()).isPositive();
    System.out.printf(
        "%d runs: %d deletes, %d reads, %d rounds, %d absences, %d damaged files, %d moves, %d"
            + " imports; equal after %d ms at most%n",
        SEEDS,
        verdicts.stream().mapToLong(Verdict::deletes).sum(),
        verdicts.stream().mapToLong(Verdict::reads).sum(),
        verdicts.stream().mapToLong(Verdict::rounds).sum(),
        verdicts.stream().mapToInt(Verdict::absences).sum(),
        verdicts.stream().mapToInt(Verdict::damages).sum(),
        verdicts.stream().mapToInt(Verdict::moves).sum(),
        verdicts.stream().mapToInt(Verdict::imports).sum(),
        verdicts.stream().mapToLong(Verdict::equalAfterMillis).max().orElse(-1));
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void eachControlIsDetected(Control control) {
    boolean isDetected =
        IntStream.range(1, 200)
            .parallel()
            .anyMatch(seed ->
                DeletesSimulation.run(seed, control)
                    .violations()
                    .toString()
                    .contains(" is back: "));
    assertThat(isDetected).isTrue();
  }

  /** Otherwise the first rounds would each compare all rows of a bulk load. */
  @Test
  void newNodesAreNotTakenForCrashedOnes() {
    SimulatedWorld world = new SimulatedWorld(1);
    SimulatedCluster cluster = new SimulatedCluster(world, 3);
    cluster.startAll();
    new Registers(cluster, new History()).create(3);
    Coordinator node = cluster.node(cluster.hosts().getFirst()).coordinator();
    assertThat(
            world.runUntil(
                () -> node.metadata().repairRounds().compared() == 1, TimeUnit.MINUTES.toNanos(1)))
        .isTrue();
    assertThat(node.metadata().repairRounds().absences()).isEmpty();
  }

  /** An SSTable was quarantined during the refill of another one, and kept its deleted rows. */
  @Test
  void twoSSTablesAreDamagedAtOnce() {
    assertThat(DeletesSimulation.run(8_103_268, Control.NONE).violations()).isEmpty();
  }

  /** A refill had failed six times, and paused for minutes although all replicas were back. */
  @Test
  void aRefillContinuesSoonAfterALongAbsence() {
    assertThat(DeletesSimulation.run(8_107_922, Control.NONE).violations()).isEmpty();
  }
}
