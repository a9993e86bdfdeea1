package io.quorate.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Reduces a failing run to the faults that it needs, by delta debugging (Zeller and Hildebrandt,
 * 2002). It first leaves out whole kinds of faults, and then single strikes. A smaller run counts
 * only if it fails in the same way.
 *
 * <p>The remaining faults keep their times and their random choices. The delays of messages do
 * change, so a narrow race may keep faults that only shift its timing.
 */
public final class FaultReduction {
  private final String symptom;
  private final BooleanSupplier mayRun;
  private Verdict smallest;

  private FaultReduction(Verdict failed, BooleanSupplier mayRun) {
    this.symptom = symptom(failed.violations().getFirst());
    this.mayRun = mayRun;
    this.smallest = failed;
  }

  /**
   * Returns the smallest failing run that was found.
   *
   * @param mayRun is asked before each further run, and so bounds the effort
   */
  public static Verdict reduce(Verdict failed, BooleanSupplier mayRun) {
    FaultReduction reduction = new FaultReduction(failed, mayRun);
    reduction.leaveOut(failed.strikes().stream().map(FaultSelection::kind).distinct().toList());
    reduction.leaveOut(reduction.smallest.strikes());
    return reduction.smallest;
  }

  /** Tries to leave out all of some faults, then halves, then quarters, and so on. */
  private void leaveOut(List<String> faults) {
    List<String> needed = faults;
    for (int size = needed.size(); size > 0; size = size == 1 ? 0 : (size + 1) / 2) {
      for (int end = needed.size(); end > 0 && mayRun.getAsBoolean(); end -= size) {
        List<String> fewer = new ArrayList<>(needed);
        fewer.subList(Math.max(0, end - size), end).clear();
        Verdict verdict = Simulation.run(smallest.recipe().only(new FaultSelection(fewer)));
        if (verdict.violations().stream().map(FaultReduction::symptom).anyMatch(symptom::equals)) {
          smallest = verdict;
          needed = fewer;
        }
      }
    }
  }

  /** Returns the words before the first colon, such as "stale read". */
  private static String symptom(String violation) {
    return violation.replaceAll("(?s):.*|[0-9]", "");
  }
}
