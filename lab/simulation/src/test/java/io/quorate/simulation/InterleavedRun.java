package io.quorate.simulation;

import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.Story;
import io.quorate.simulation.threads.InterleavedProcess;
import io.quorate.simulation.threads.PausePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The result of a seed with pauses inside tasks, and with the race detector.
 *
 * @param story has a line for each pause, and ends with the hash of the trace
 */
public record InterleavedRun(List<String> violations, List<String> story) {

  /**
   * Runs a seed of a {@link DenseRecipe} or a {@link Scenario} on a {@link Mutant#woven} server.
   */
  static InterleavedRun of(Mutant server, String name, long seed) {
    List<List<String>> result = server.call(InterleavedRun.class, name, seed);
    return new InterleavedRun(result.getFirst(), result.getLast());
  }

  /** Called in the class loader of the server, which shares only the JDK's types with the test. */
  public static List<List<String>> run(String name, long seed) {
    PausePlan plan = new PausePlan(SimulatedWorld.stream(seed, "pauses")::nextLong);
    Consumer<SimulatedCluster> interleave =
        cluster -> {
          Story story = cluster.story();
          cluster.beforeStart(host ->
              host.setPreemption(new InterleavedProcess(host, plan, story::violate, story::tell)));
        };
    Verdict verdict =
        Stream.of(DenseRecipe.values()).anyMatch(each -> each.name().equals(name))
            ? DenseRecipe.valueOf(name).run(seed, interleave)
            : Simulation.run(Scenario.valueOf(name).recipe(seed), interleave);
    List<String> story = new ArrayList<>(verdict.story());
    story.add(verdict.counts() + ", trace " + Long.toHexString(verdict.traceHash()));
    return List.of(verdict.violations(), story);
  }

  /** Returns the number of lines in the story that have a text. */
  long count(String text) {
    return story.stream().filter(line -> line.contains(text)).count();
  }
}
