package io.quorate.simulation.cluster;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.environment.steps.IrreversibleStep;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The steps that destroy data which a run has reached, and the faults that came after them. A wrong
 * deletion often shows only when the node restarts, or when another node returns with its old copy.
 */
public final class ReachedSteps {
  /** The steps that no scenario reaches, each with a test that does. */
  public static final Map<IrreversibleStep, String> LEFT_TO_TESTS =
      Map.of(
          // Only a bug in a flush puts writes into the quarantine.
          IrreversibleStep.QUARANTINED_WRITES, "SetAsideTest",
          // The scenarios undo each drop of a column, or end before its snapshot expires.
          IrreversibleStep.ERASED_CELLS, "DroppedValuesTest",
          // The tables of the scenarios are retired, and not emptied in place.
          IrreversibleStep.TRUNCATE, "UndoTest",
          // Simulated nodes have no audit log.
          IrreversibleStep.OLDEST_AUDIT_FILE, "AuditLogTest",
          // These two are simulated with fixed stories, whose checks know the times of the logs.
          IrreversibleStep.OLD_ARCHIVED_LOGS, "PointInTimeTest",
          IrreversibleStep.SUPERSEDED_ARCHIVED_LOGS, "PointInTimeTest");

  /** A node that is down for this long has missed several rounds in most scenarios. */
  private static final long ABSENCE_NANOS = TimeUnit.SECONDS.toNanos(8);

  private final SimulatedWorld world;

  /** The time at which each host has first taken each step. */
  private final Map<IrreversibleStep, Map<SimulatedHost, Long>> firstNanos =
      new EnumMap<>(IrreversibleStep.class);

  /** The latest return of a node from an absence. */
  private long returnNanos;

  /**
   * Numbers of runs.
   *
   * @param thenCrash a node has crashed after it took the step
   * @param thenAbsence any node has returned from an absence after the step
   */
  public record Count(long seeds, long thenCrash, long thenAbsence) {
    public Count plus(Count other) {
      return new Count(
          seeds + other.seeds, thenCrash + other.thenCrash, thenAbsence + other.thenAbsence);
    }
  }

  public ReachedSteps(SimulatedCluster cluster) {
    world = cluster.world();
    cluster.beforeStart(host -> {
      if (host.crashedAtNanos() > 0 && world.nowNanos() - host.crashedAtNanos() >= ABSENCE_NANOS) {
        returnNanos = world.nowNanos();
      }
    });
  }

  /** Notes a step of the running node. The steps of checkers do not count. */
  public void reached(IrreversibleStep step) {
    SimulatedHost host = world.actingHost();
    if (host != null) {
      firstNanos.computeIfAbsent(step, _ -> new HashMap<>()).putIfAbsent(host, world.nowNanos());
    }
  }

  /** Returns the counts of this run, which are 0 or 1. */
  public Map<IrreversibleStep, Count> counts() {
    Map<IrreversibleStep, Count> counts = new EnumMap<>(IrreversibleStep.class);
    firstNanos.forEach((step, hosts) -> {
      boolean hasCrash =
          hosts.entrySet().stream()
              .anyMatch(each -> each.getKey().crashedAtNanos() >= each.getValue());
      boolean hasAbsence = hosts.values().stream().anyMatch(nanos -> nanos < returnNanos);
      counts.put(step, new Count(1, hasCrash ? 1 : 0, hasAbsence ? 1 : 0));
    });
    return counts;
  }
}
