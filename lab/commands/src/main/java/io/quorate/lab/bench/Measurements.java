package io.quorate.lab.bench;

import io.quorate.tools.cli.Amounts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.StringJoiner;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The results of a benchmark run.
 *
 * @param latencyMicros of successful requests
 * @param errors number of failures by kind
 * @param clientCpuMicros CPU time of this process
 * @param stolenShare share of this machine's CPU time that its hypervisor withheld, 0 to 1; empty
 *     when it is unknown
 * @param servers usage of the server processes that were named; null when none was
 * @param intervals the parts of the run; empty when none were requested
 */
record Measurements(
    String title,
    double seconds,
    Histogram latencyMicros,
    Map<String, Long> errors,
    long clientCpuMicros,
    OptionalDouble stolenShare,
    @Nullable ProcessUsage servers,
    List<Interval> intervals) {

  /** From this share on, stolen CPU time distorts tail latencies. */
  private static final double DISTURBING_SHARE = 0.02;

  long operations() {
    return latencyMicros.getTotalCount();
  }

  double operationsPerSecond() {
    return seconds <= 0 ? 0 : operations() / seconds;
  }

  private double perOperation(long micros) {
    return operations() == 0 ? 0 : (double) micros / operations();
  }

  String text() {
    StringBuilder out = new StringBuilder(title).append('\n');
    line(
        out,
        "throughput",
        String.format(
            Locale.ROOT,
            "%,.0f ops/s (%,d in %.1f s)",
            operationsPerSecond(),
            operations(),
            seconds));
    line(
        out,
        "latency, us",
        String.format(
            Locale.ROOT,
            "p50 %,d · p90 %,d · p99 %,d · p99.9 %,d · max %,d",
            latencyMicros.getValueAtPercentile(50),
            latencyMicros.getValueAtPercentile(90),
            latencyMicros.getValueAtPercentile(99),
            latencyMicros.getValueAtPercentile(99.9),
            latencyMicros.getMaxValue()));
    line(out, "errors", errorsText(errors));
    line(
        out,
        "client CPU",
        String.format(Locale.ROOT, "%.1f us an operation", perOperation(clientCpuMicros)));
    if (servers != null) {
      line(
          out,
          "server CPU",
          String.format(Locale.ROOT, "%.1f us an operation", perOperation(servers.cpuMicros())));
      line(out, "server memory", Amounts.bytes(servers.residentBytes()));
    }
    if (stolenShare.orElse(0) >= DISTURBING_SHARE) {
      line(
          out,
          "disturbed",
          String.format(
              Locale.ROOT,
              "the host withheld %.0f %% of this machine's CPU time",
              100 * stolenShare.getAsDouble()));
    }
    if (!intervals.isEmpty()) {
      line(
          out,
          "p99, us",
          String.format(
              Locale.ROOT,
              "first tenth of the run %,d · last tenth %,d",
              Interval.firstTenth(intervals).getValueAtPercentile(99),
              Interval.lastTenth(intervals).getValueAtPercentile(99)));
    }
    return out.toString();
  }

  static String errorsText(Map<String, Long> errors) {
    StringJoiner kinds = new StringJoiner(" · ").setEmptyValue("none");
    errors.forEach((kind, count) -> kinds.add(kind + " " + Amounts.count(count)));
    return kinds.toString();
  }

  static void line(StringBuilder out, String name, String value) {
    out.append(String.format(Locale.ROOT, "  %-15s%s%n", name, value));
  }

  /** Returns the results for a JSON file. Field names include their units. */
  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("title", title);
    json.put("seconds", seconds);
    json.put("operations", operations());
    json.put("operations_per_second", operationsPerSecond());
    json.put("latency_us", latencyJson(latencyMicros));
    json.put("errors", errors);
    json.put("client_cpu_us_per_operation", perOperation(clientCpuMicros));
    stolenShare.ifPresent(share -> json.put("stolen_cpu_share", share));
    if (servers != null) {
      json.put("server_cpu_us_per_operation", perOperation(servers.cpuMicros()));
      json.put("server_resident_bytes", servers.residentBytes());
    }
    if (!intervals.isEmpty()) {
      json.put("first_tenth_p99_us", Interval.firstTenth(intervals).getValueAtPercentile(99));
      json.put("last_tenth_p99_us", Interval.lastTenth(intervals).getValueAtPercentile(99));
      json.put("intervals", intervals.stream().map(Interval::json).toList());
    }
    return json;
  }

  static Map<String, Object> latencyJson(Histogram micros) {
    Map<String, Object> latency = new LinkedHashMap<>();
    latency.put("mean", micros.getMean());
    for (double percentile : new double[] {50, 90, 95, 99, 99.9, 99.99}) {
      String name = "p" + (percentile % 1 == 0 ? "" + (int) percentile : "" + percentile);
      latency.put(name, micros.getValueAtPercentile(percentile));
    }
    latency.put("max", micros.getMaxValue());
    return latency;
  }
}
