package io.quorate.simulation;

import io.quorate.simulation.cluster.Story;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a {@link Workload} and their checker. A {@link Simulation} calls the methods in
 * the order below. Counts and violations go to the {@link Story}.
 */
interface Actor {
  /** Creates the tables. All nodes serve. */
  default void create(Simulation run) {}

  /** Starts the clients. */
  void begin(Simulation run);

  /** Runs the world through events of its own. The other clients and the faults go on. */
  default void lead(Simulation run) {}

  /** Waits for the jobs that must end while the clients work. The faults are over. */
  default void awaitJobs(Simulation run) {}

  /** Begins no further requests. Tasks of {@link Simulation#repeat} end by themselves. */
  default void end() {}

  /** Returns whether the requests have ended that must succeed before the check. */
  default boolean isIdle() {
    return true;
  }

  /** Checks the history and the final rows. The cluster has healed. */
  default void check(Simulation run) throws IOException {}

  /** Returns the history as JSON for {@code elle-cli}; null if the workload has no such history. */
  default @Nullable String elleHistory() {
    return null;
  }
}
