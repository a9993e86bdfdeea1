package io.quorate.simulation.lab;

import io.quorate.simulation.lab.Strip.Second;
import io.quorate.simulation.model.History.Operation;
import io.quorate.simulation.model.History.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The times of a scenario of the lab: the network is whole, then cut, then healed. Requests are
 * counted by the second in which they began.
 */
final class Timeline {
  static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(Strip.CUT_SECOND);
  static final long CUT_NANOS = TimeUnit.SECONDS.toNanos(Strip.HEALED_SECOND - Strip.CUT_SECOND);
  static final long HEALED_NANOS = TimeUnit.SECONDS.toNanos(Strip.SECONDS - Strip.HEALED_SECOND);

  private final long beginNanos;

  Timeline(long beginNanos) {
    this.beginNanos = beginNanos;
  }

  /** The times and the result of a request. */
  record Attempt(long beginNanos, long endNanos, Outcome outcome, boolean isStale) {
    static Attempt of(Operation operation, Set<Operation> staleReads) {
      return new Attempt(
          operation.beginNanos(),
          operation.endNanos(),
          operation.outcome(),
          staleReads.contains(operation));
    }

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
    long cut = beginNanos + CALM_NANOS;
    return nanos >= cut && nanos < cut + CUT_NANOS;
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
