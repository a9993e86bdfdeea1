package io.quorate.lab.bench;

import io.quorate.tools.cli.Amounts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The results of one interval of a run.
 *
 * @param endSeconds end of the interval, from the start of the run
 * @param seconds length of the interval
 * @param latencyMicros of successful requests
 * @param errors number of failures
 * @param servers memory of the server processes, and their CPU time in this interval; null when no
 *     process was named
 */
record Interval(
    double endSeconds,
    double seconds,
    Histogram latencyMicros,
    long errors,
    @Nullable ProcessUsage servers) {

  /** The columns take 79 characters. */
  private static final String COLUMNS = "%6s %7s %9s %9s %9s %9s %7s";

  private static final String SERVER_COLUMNS = " %7s %8s";

  /** Intervals differ by milliseconds. Without a tolerance, a tenth could take one too many. */
  private static final double NEARLY_A_TENTH = 0.099;

  static String heading(boolean withServers) {
    return COLUMNS.formatted("time s", "ops/s", "p50 us", "p99 us", "p99.9 us", "max us", "errors")
        + (withServers ? SERVER_COLUMNS.formatted("CPU us", "memory") : "");
  }

  /** Returns the line below {@link #heading}. */
  String text() {
    String line =
        COLUMNS.formatted(
            number(Math.round(endSeconds), 6),
            number(Math.round(operationsPerSecond()), 7),
            latency(latencyMicros.getValueAtPercentile(50)),
            latency(latencyMicros.getValueAtPercentile(99)),
            latency(latencyMicros.getValueAtPercentile(99.9)),
            latency(latencyMicros.getMaxValue()),
            number(errors, 7));
    return servers == null
        ? line
        : line + SERVER_COLUMNS.formatted(cpu(servers), Amounts.bytes(servers.residentBytes()));
  }

  long operations() {
    return latencyMicros.getTotalCount();
  }

  double operationsPerSecond() {
    return seconds <= 0 ? 0 : operations() / seconds;
  }

  private String latency(long micros) {
    return operations() == 0 ? "-" : number(micros, 9);
  }

  double perOperation(long micros) {
    return operations() == 0 ? 0 : (double) micros / operations();
  }

  private String cpu(ProcessUsage usage) {
    if (operations() == 0) {
      return "-";
    }
    double micros = perOperation(usage.cpuMicros());
    return micros < 1_000
        ? String.format(Locale.ROOT, "%.1f", micros)
        : number(Math.round(micros), 7);
  }

  /** Formats a number, without separators if it would not fit with them. */
  private static String number(long value, int width) {
    String separated = Amounts.count(value);
    return separated.length() <= width ? separated : Long.toString(value);
  }

  /**
   * Returns the latencies of the first tenth of a run: of as many intervals as are needed for it.
   */
  static Histogram firstTenth(List<Interval> intervals) {
    double tenth = NEARLY_A_TENTH * intervals.stream().mapToDouble(Interval::seconds).sum();
    Histogram merged = new Histogram(3);
    double covered = 0;
    for (Interval interval : intervals) {
      merged.add(interval.latencyMicros);
      covered += interval.seconds;
      if (covered >= tenth) {
        break;
      }
    }
    return merged;
  }

  /** Returns the latencies of the last tenth of a run. */
  static Histogram lastTenth(List<Interval> intervals) {
    return firstTenth(intervals.reversed());
  }

  /** Returns the results for a JSON file. Field names include their units. */
  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("end_seconds", endSeconds);
    json.put("seconds", seconds);
    json.put("operations", operations());
    json.put("operations_per_second", operationsPerSecond());
    json.put("latency_us", latencyJson());
    json.put("errors", errors);
    if (servers != null) {
      json.put("server_cpu_us_per_operation", perOperation(servers.cpuMicros()));
      json.put("server_resident_bytes", servers.residentBytes());
    }
    return json;
  }

  private Map<String, Object> latencyJson() {
    Map<String, Object> latency = new LinkedHashMap<>();
    latency.put("mean", latencyMicros.getMean());
    for (String percentile : List.of("50", "90", "95", "99", "99.9", "99.99")) {
      latency.put(
          "p" + percentile, latencyMicros.getValueAtPercentile(Double.parseDouble(percentile)));
    }
    latency.put("max", latencyMicros.getMaxValue());
    return latency;
  }
}
