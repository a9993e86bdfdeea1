package io.quorate.simulation;

import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.simulation.cluster.ReachedSteps;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Supplier;

/**
 * The result of a run.
 *
 * @param violations descriptions of the failed checks; empty if all have passed
 * @param counts the checked work, the failed requests and the faults, by kind
 * @param steps the steps that destroy data, as far as the run has reached them
 * @param strikes the faults in their order, named as in a {@link FaultSelection}
 * @param traceHash equal for two runs of one recipe
 * @param story a log of the run, one line per event
 * @param elleHistory returns the list appends, or else the conditional updates, as JSON for {@code
 *     elle-cli}
 */
public record Verdict(
    Recipe recipe,
    List<String> violations,
    SortedMap<String, Long> counts,
    Map<IrreversibleStep, ReachedSteps.Count> steps,
    List<String> strikes,
    long traceHash,
    List<String> story,
    Supplier<String> elleHistory) {

  public boolean isOk() {
    return violations.isEmpty();
  }
}
