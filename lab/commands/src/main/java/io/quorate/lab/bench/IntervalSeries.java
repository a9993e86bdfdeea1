package io.quorate.lab.bench;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.PackedHistogram;

/** Divides a run into intervals without gaps, and prints a line for each. Used by one thread. */
final class IntervalSeries {
  private final LoadGenerator generator;
  private final List<Long> serverPids;
  private final PrintWriter out;
  private final List<Interval> intervals = new ArrayList<>();
  private final long beginNanos;
  private long lastNanos;
  private long lastErrors;
  private ProcessUsage lastUsage;

  /** Begins the first interval and prints the heading. */
  IntervalSeries(LoadGenerator generator, List<Long> serverPids, PrintWriter out) {
    this.generator = generator;
    this.serverPids = serverPids;
    this.out = out;
    lastUsage = ProcessUsage.of(serverPids);
    out.println(Interval.heading(!serverPids.isEmpty()));
    beginNanos = System.nanoTime();
    lastNanos = beginNanos;
  }

  /** Ends an interval and begins the next one. */
  void next() {
    ProcessUsage usage = ProcessUsage.of(serverPids);
    long nanos = System.nanoTime();
    long errors = generator.failed();
    // Takes a few KiB, where a plain histogram takes 160: a long run has thousands of them.
    Histogram latencyMicros = new PackedHistogram(1, LoadGenerator.HIGHEST_MICROS, 3);
    latencyMicros.add(generator.takeLatencies());
    Interval ended =
        new Interval(
            (nanos - beginNanos) / 1e9,
            (nanos - lastNanos) / 1e9,
            latencyMicros,
            errors - lastErrors,
            serverPids.isEmpty() ? null : usage.since(lastUsage));
    lastNanos = nanos;
    lastErrors = errors;
    lastUsage = usage;
    intervals.add(ended);
    out.println(ended.text());
  }

  List<Interval> intervals() {
    return List.copyOf(intervals);
  }
}
