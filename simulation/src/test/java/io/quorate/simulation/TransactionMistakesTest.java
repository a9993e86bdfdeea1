package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.TransactionSimulation.Theme;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, the simulation of transactions does not notice that a rule of the protocol is
 * missing. {@code -Dquorate.simulation.mistakes=true} tries all mistakes.
 */
class TransactionMistakesTest {
  private static final int MOST_SEEDS = Integer.getInteger("most", 40);
  private static final String LOCKS = "coordinator.lock.LockTable";
  private static final String STEPS = "coordinator.lock.StepBatch";
  private static final String COMMIT = "coordinator.transaction.AtomicCommit";
  private static final String TRANSACTION = "coordinator.transaction.TransactionCoordination";

  /**
   * In the wrong text, {@code ON} is true while the mistake is switched on, and {@code $} is the
   * right text. The seed has detected the mistake. Any change of the server may change its run, so
   * the search goes on with the next seeds of the same theme.
   */
  enum Mistake {
    LOCK_IGNORES_LOCKS(0, LOCKS, "isFull || conflicts(held, claim)", "!ON && ($)"),
    LOCK_IGNORES_INTENTS(0, LOCKS, "isStaged(unresolved, claim)", "!ON && $"),
    STATEMENT_IGNORES_LOCKS(
        0, LOCKS, "if (conflicts(held, claim)", "if (!ON && conflicts(held, claim)"),
    STATEMENT_IGNORES_INTENTS(0, LOCKS, "isStaged(intents, claim)", "!ON && $"),
    NO_VALIDATION(1, TRANSACTION, "if (isValid)", "if (ON || isValid)"),
    TIMESTAMP_FROM_THE_CLOCK(1, TRANSACTION, "replaced < timestampMicros", "ON || $"),
    OUTCOME_IS_NOT_LOOKED_UP(0, STEPS, "known.put(each.statement(), each)", "{ if (!ON) $; }"),
    FALSE_CONDITION_IS_NOT_STAGED(0, TRANSACTION, "(isRepeatable && home != null)", "(!ON && $)"),
    COMMITS_AFTER_ABSENT(1, COMMIT, "!vote.is(State.ABSENT)", "$ || (ON && links.size() > 2)"),
    CLEARS_EARLY(
        1,
        COMMIT,
        "records.add(link);",
        "$ if (ON) { link.call(new Step.Clear(attempt.id()), any -> {}); records.remove(link); }"),
    READS_IGNORE_INTENTS(
        0, "coordinator.paxos.OpenProposals", "filter(Intent::writes)", "$.filter(any -> !ON)"),
    WAITS_IN_ANY_ORDER(0, LOCKS, "!lock.lock().mayWait()", "!ON && $"),
    LOCKS_NEVER_EXPIRE(1, LOCKS, "nowNanos - each.renewedNanos > leaseNanos", "!ON && $"),
    NO_RECOVERY(
        1,
        "coordinator.paxos.SerialService",
        "this.recovery = recovery;",
        "this.recovery = ON ? (a, b) -> {} : recovery;"),
    ROWS_ARE_NOT_COMPARED(1, STEPS, "!lock.isUnproven", "ON || $"),
    LOCKS_OUTLIVE_THE_BALLOT(1, LOCKS, "public void endBallot() {", "$ if (ON) { return; }");

    private final long seed;
    private final String type;
    private final String right;
    private final String wrong;

    Mistake(long seed, String type, String right, String wrong) {
      this.seed = seed;
      this.type = type;
      this.right = right;
      this.wrong = wrong;
    }

    Edit edit() {
      String isOn = RunWithMistake.class.getName() + ".isOn(\"" + name() + "\")";
      return new Edit(type, right, wrong.replace("ON", isOn).replace("$", right));
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachMistakeFitsTheSource(Mistake mistake) throws IOException {
    assertThat(mistake.edit().apply()).contains(mistake.name());
  }

  @Test
  @EnabledIfSystemProperty(named = "quorate.simulation.mistakes", matches = "true")
  @Tag("slow")
  @SuppressWarnings("unchecked")
  void eachMistakeIsDetected(@TempDir Path directory) throws Exception {
    List<Edit> edits = Stream.of(Mistake.values()).map(Mistake::edit).toList();
    try (Mutant mutant = new Mutant(directory, edits)) {
      var run = (BiFunction<String, Long, List<String>>) mutant.create(RunWithMistake.class);
      List<Mistake> missed = new ArrayList<>(List.of(Mistake.values()));
      missed.removeIf(mistake -> isDetected(mistake, run));
      assertThat(missed).isEmpty();
    }
  }

  private static boolean isDetected(Mistake mistake, BiFunction<String, Long, List<String>> run) {
    for (long i = 0; i < MOST_SEEDS; i++) {
      long seed = mistake.seed + i * Theme.values().length;
      List<String> violations = run.apply(mistake.name(), seed);
      if (!violations.isEmpty()) {
        System.out.printf(
            "%s is detected by seed %d: %.40s%n", mistake, seed, violations.getFirst());
        return true;
      }
    }
    return false;
  }
}
