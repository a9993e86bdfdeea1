package io.quorate.simulation.lab;

import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.simulation.lab.Strip.Second;
import io.quorate.simulation.model.History.Operation;
import io.quorate.simulation.model.History.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The times of a scenario of the lab: the network is whole, then cut, then healed. Requests are
 * counted by the second in which they began.
 */
record Timeline(long beginNanos) {
  private static final int CUT_SECONDS = Strip.HEALED_SECOND - Strip.CUT_SECOND;
  private static final int HEALED_SECONDS = Strip.SECONDS - Strip.HEALED_SECOND;
  private static final long CONVERGE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(120);

  /**
   * Runs the phases, ends the clients, and waits until the replicas of each group have converged.
   *
   * @param cut partitions the network
   * @param endOthers ends the clients that are in no group
   */
  static void run(
      SimulatedWorld world,
      Consumer<String> progress,
      List<ClientGroup> groups,
      Runnable cut,
      Runnable endOthers) {
    progress.accept("the clients work");
    world.runFor(TimeUnit.SECONDS.toNanos(Strip.CUT_SECOND));
    progress.accept("the network is cut");
    cut.run();
    world.runFor(TimeUnit.SECONDS.toNanos(CUT_SECONDS));
    progress.accept("the network is healed");
    world.links().heal();
    groups.forEach(ClientGroup::measureConvergence);
    world.runFor(TimeUnit.SECONDS.toNanos(HEALED_SECONDS));
    groups.forEach(ClientGroup::end);
    endOthers.run();
    world.runFor(TimeUnit.SECONDS.toNanos(4));
    world.runUntil(
        () -> groups.stream().allMatch(group -> group.convergedAfterMillis() >= 0),
        CONVERGE_LIMIT_NANOS);
  }

  /** Describes the phases, with a name for the second one. */
  static String phases(String cut) {
    return "%d s whole, %d s %s, %d s healed"
        .formatted(Strip.CUT_SECOND, CUT_SECONDS, cut, HEALED_SECONDS);
  }

  /** The times and the result of a request. */
  record Attempt(long beginNanos, long endNanos, Outcome outcome, boolean isStale) {

    private Second counted() {
      long nanos = endNanos - beginNanos;
      return switch (outcome) {
        case OK -> isStale ? new Second(0, 1, 0, 0, nanos) : new Second(1, 0, 0, 0, nanos);
        case REFUSED -> new Second(0, 0, 1, 0, nanos);
        case UNKNOWN -> new Second(0, 0, 0, 1, nanos);
      };
    }
  }

  /** Returns whether the network was cut at a time. */
  boolean isCut(long nanos) {
    long second = TimeUnit.NANOSECONDS.toSeconds(nanos - beginNanos);
    return second >= Strip.CUT_SECOND && second < Strip.HEALED_SECOND;
  }

  /** Counts some of the operations of clients. */
  LabReport.Side side(
      List<Operation> operations, Set<Operation> stale, Predicate<Operation> isCounted) {
    return side(
        operations.stream()
            .filter(operation -> operation.client() >= 0 && isCounted.test(operation))
            .map(each ->
                new Attempt(
                    each.beginNanos(), each.endNanos(), each.outcome(), stale.contains(each)))
            .toList());
  }

  /** Counts the requests that began during the cut, and those of each second. */
  LabReport.Side side(List<Attempt> attempts) {
    List<Second> seconds = new ArrayList<>(Collections.nCopies(Strip.SECONDS, Second.EMPTY));
    for (Attempt attempt : attempts) {
      int second = (int) TimeUnit.NANOSECONDS.toSeconds(attempt.beginNanos - beginNanos);
      if (attempt.beginNanos >= beginNanos && second < seconds.size()) {
        seconds.set(second, seconds.get(second).plus(attempt.counted()));
      }
    }
    Second cut =
        seconds.subList(Strip.CUT_SECOND, Strip.HEALED_SECOND).stream()
            .reduce(Second.EMPTY, Second::plus);
    return new LabReport.Side(
        cut.fresh() + cut.stale(), cut.refused(), cut.unknown(), List.copyOf(seconds));
  }
}
