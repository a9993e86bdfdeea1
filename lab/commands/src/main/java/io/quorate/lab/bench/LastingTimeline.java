package io.quorate.lab.bench;

import io.quorate.lab.bench.LastingResult.Span;
import io.quorate.tools.cli.Pause;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Samples a running load each second, and adds the samples up to intervals and to phases. A phase
 * is an operation or a calm time. Owned by the thread of the command.
 */
final class LastingTimeline {
  private static final long SECOND_NANOS = 1_000_000_000;

  private final LastingLoad load;
  private final List<Long> pids;
  private final int everySeconds;
  private final PrintWriter out;
  private final long beginNanos = System.nanoTime();
  private final List<Span> seconds = new ArrayList<>();
  private final List<Span> intervals = new ArrayList<>();
  private final Sum second = new Sum();
  private final Sum interval = new Sum();
  private final Sum phase = new Sum();
  private final Sum whole = new Sum();
  private final ProcessUsage atBegin;
  private Totals now = Totals.ZERO;

  private record Totals(double seconds, long errors, long cpuMicros) {
    static final Totals ZERO = new Totals(0, 0, 0);
  }

  private static final class Sum {
    final Histogram writes = new Histogram(3);
    final Histogram reads = new Histogram(3);
    Totals begin = Totals.ZERO;

    Span take(Totals end) {
      Span span =
          new Span(
              begin.seconds(),
              end.seconds(),
              writes.getTotalCount(),
              reads.getTotalCount(),
              writes.getValueAtPercentile(50),
              reads.getValueAtPercentile(50),
              writes.getValueAtPercentile(99),
              reads.getValueAtPercentile(99),
              end.errors() - begin.errors(),
              end.cpuMicros() - begin.cpuMicros());
      writes.reset();
      reads.reset();
      begin = end;
      return span;
    }
  }

  /** Starts the load, and prints the heading. */
  LastingTimeline(
      LastingLoad load,
      @Nullable Integer rate,
      List<Long> pids,
      int everySeconds,
      PrintWriter out) {
    this.load = load;
    this.pids = pids;
    this.everySeconds = everySeconds;
    this.out = out;
    atBegin = ProcessUsage.of(pids);
    out.println(Span.HEADING);
    load.start(rate);
  }

  /** Measures for some seconds. In the last phase, the load stops before the last sample. */
  Span phase(int lengthSeconds, boolean isLast) {
    for (int i = 1; i <= lengthSeconds; i++) {
      sample(isLast && i == lengthSeconds);
    }
    return phase.take(now);
  }

  /** Measures until a process has ended, or a time has passed. */
  Span phase(Process process, int limitSeconds) {
    int passed = 0;
    do {
      sample(false);
    } while (process.isAlive() && ++passed < limitSeconds);
    return phase.take(now);
  }

  private void sample(boolean isLast) {
    // Skips the seconds in which this process was suspended.
    Pause.untilNanos(beginNanos + (Math.round(now.seconds()) + 1) * SECOND_NANOS);
    if (isLast) {
      load.stop();
    }
    Histogram writes = load.writes().takeLatencies();
    Histogram reads = load.reads().takeLatencies();
    now = new Totals((System.nanoTime() - beginNanos) / 1e9, load.failed(), cpuMicros());
    for (Sum sum : List.of(second, interval, phase, whole)) {
      sum.writes.add(writes);
      sum.reads.add(reads);
    }
    seconds.add(second.take(now));
    if (isLast || seconds.size() % everySeconds == 0) {
      intervals.add(interval.take(now));
      out.println(intervals.getLast().text());
    }
  }

  /** Returns the CPU time of the servers since the load began. */
  long cpuMicros() {
    return ProcessUsage.of(pids).since(atBegin).cpuMicros();
  }

  Span takeWhole() {
    return whole.take(now);
  }

  double worstShare() {
    return LastingResult.worstShare(seconds);
  }

  List<Span> intervals() {
    return intervals;
  }
}
