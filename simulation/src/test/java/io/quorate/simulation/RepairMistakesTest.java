package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.DeletesSimulation.Fault;
import io.quorate.simulation.Mutant.Edit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, {@link DeletesSimulation} does not notice when a rule of the repair rounds is
 * removed from the code. {@code -Dquorate.simulation.mistakes=true} tries all mistakes.
 */
class RepairMistakesTest {
  /** The most runs for a mistake. About ten are enough on average. */
  private static final int RUNS = 500;

  /** The violations that clients could see. A mutant that only hangs or fails does not count. */
  private static final Pattern WRONG_DATA = Pattern.compile(" is back: |the replicas differ: row");

  @TempDir Path directory;

  @SuppressWarnings("ImmutableEnumChecker") // the list is immutable
  enum Mistake {
    PURGES_BY_AGE_WITHOUT_ROUNDS(
        Fault.ABSENCE,
        new Edit(
            "coordinator.replica.PurgeHorizon",
            "return Horizon.of(before(rounds.horizonSeconds()));",
            "return Horizon.of(before(nowSeconds - 15));"),
        new Edit("node.repair.RoundMember", "isDue(metadata, now)", "false")),
    PURGES_BEFORE_THE_NEXT_ROUND(
        Fault.CUT,
        new Edit(
            "coordinator.replica.PurgeHorizon",
            "Horizon.of(before(rounds.horizonSeconds()))",
            "Horizon.of(before(rounds.equalSeconds()))")),
    DELIVERS_OLD_HINTS(
        Fault.BAD_HINTS,
        new Edit("node.repair.RoundClosing", "!undelivered.isEmpty() && isPatient", "false"),
        new Edit(
            "coordinator.replica.PurgeHorizon",
            "plannedEpoch < metadata.repairRounds().fence()",
            "false")),
    PURGES_TIMESTAMPS_OF_THE_FUTURE(
        Fault.CUT,
        new Edit(
            "coordinator.replica.PurgeHorizon",
            "new Purge(seconds, TimeUnit.SECONDS.toMicros(seconds))",
            "new Purge(seconds, Long.MAX_VALUE)")),
    REFILL_KEEPS_OLD_ROWS(
        Fault.DAMAGED_ROWS,
        new Edit("node.repair.DamagedRows", "piece.beforeMicros != Long.MIN_VALUE", "false")),
    IMPORTS_OLD_SNAPSHOTS(
        Fault.IMPORT,
        new Edit(
            "sstable.maintenance.SnapshotImport", "oldestMicros(piece) < purgedMicros", "false")),
    CLOSES_WITHOUT_FLUSH(
        Fault.RESTART,
        new Edit("node.repair.RoundClosing", ".flushAll(", ".flush(new UUID(0, 0),")),
    IGNORES_LOST_HINTS(
        Fault.BAD_HINTS,
        new Edit("node.Assembly", "lacking.add(target, ring.metadata().epoch())", "{}")),
    IGNORES_CRASHES(Fault.RESTART, new Edit("node.repair.RoundMember", "!last.isClean()", "false")),
    IGNORES_IMPORTS(
        Fault.IMPORT,
        new Edit(
            "node.monitor.AdministeredNode",
            "lackingNodes.add(hostId(), metadata().epoch());",
            "")),
    KEEPS_ROWS_THAT_IT_GAVE_UP(
        Fault.MOVE,
        new Edit(
            "node.ownership.OutdatedRows",
            "!now.hasRows(hostId, piece.keyspace(), piece.firstToken())",
            "false"),
        new Edit("node.ownership.Cleanup", "hasChanged && ", "false && ")),
    DROPS_EXPIRED_VALUES_DURING_AN_ABSENCE(
        Fault.ABSENCE,
        new Edit("coordinator.replica.PurgeHorizon", "metadata.lifetimeLimitSeconds(table)", "0")),
    PURGES_WHILE_A_RANGE_MOVES(
        List.of(Fault.BAD_HINTS, Fault.CHURN),
        new Edit("metadata.RepairRounds", ": hold.horizonSeconds();", ": horizonSeconds;")),
    MOVES_FORGET_ABSENT_HOLDERS(
        List.of(Fault.ABSENCE, Fault.CHURN),
        new Edit(
            "metadata.RoundRules",
            "purgeableBeforeSeconds(keyspace, token, holders)",
            "purgeableBeforeSeconds(keyspace, token, List.of())"));

    /** The faults that provoke the mistake. The search skips all seeds with other faults. */
    private final List<Fault> faults;

    private final List<Edit> edits;

    Mistake(Fault fault, Edit... edits) {
      this(List.of(fault), edits);
    }

    Mistake(List<Fault> faults, Edit... edits) {
      this.faults = faults;
      this.edits = List.of(edits);
    }

    boolean needsExpiringValues() {
      return this == DROPS_EXPIRED_VALUES_DURING_AN_ABSENCE;
    }
  }

  /** Runs a seed and returns the violations. */
  public static final class Run implements LongFunction<List<String>> {
    @Override
    public List<String> apply(long seed) {
      return DeletesSimulation.run(seed, DeletesSimulation.Control.NONE).violations();
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachMistakeFitsTheSource(Mistake mistake) throws IOException {
    for (Edit edit : mistake.edits) {
      assertThat(edit.apply()).contains(edit.wrong());
    }
  }

  @ParameterizedTest
  @EnumSource
  @EnabledIfSystemProperty(named = "quorate.simulation.mistakes", matches = "true")
  @Tag("slow")
  @Execution(ExecutionMode.CONCURRENT)
  void eachMistakeIsDetected(Mistake mistake) throws Exception {
    try (Mutant mutant = new Mutant(directory, mistake.edits)) {
      LongFunction<?> mutated = (LongFunction<?>) mutant.create(Run.class);
      long seed = 0;
      for (int run = 1; run <= RUNS; run++) {
        seed = nextSeed(seed, mistake);
        if (WRONG_DATA.matcher(mutated.apply(seed).toString()).find()) {
          assertThat(new Run().apply(seed)).as("seed %d without the mistake", seed).isEmpty();
          System.out.printf("%s is detected by seed %d, in run %d%n", mistake, seed, run);
          return;
        }
      }
    }
    throw new AssertionError(mistake + " was not detected");
  }

  private static long nextSeed(long after, Mistake mistake) {
    return LongStream.iterate(after + 1, seed -> seed + 1)
        .filter(seed -> DeletesSimulation.valuesExpire(seed) == mistake.needsExpiringValues())
        .filter(seed -> DeletesSimulation.faultsOf(seed).equals(mistake.faults))
        .findFirst()
        .orElseThrow();
  }
}
