package io.quorate.lab.bench;

import io.quorate.tools.cli.Amounts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.HdrHistogram.Histogram;

/**
 * The results of a benchmark run.
 *
 * @param whole the run as one interval
 * @param errors number of failures by kind
 * @param clientCpuMicros CPU time of this process
 * @param stolenShare share of this machine's CPU time that its hypervisor withheld, 0 to 1; empty
 *     when it is unknown
 * @param intervals the parts of the run; empty when none were requested
 */
record Measurements(
    String title,
    Interval whole,
    Map<String, Long> errors,
    long clientCpuMicros,
    OptionalDouble stolenShare,
    List<Interval> intervals) {

  /** From this share on, stolen CPU time distorts tail latencies. */
  private static final double DISTURBING_SHARE = 0.02;

  String text() {
    Summary summary = new Summary(title);
    summary.add(
        "throughput",
        "%,.0f ops/s (%,d in %.1f s)",
        whole.operationsPerSecond(),
        whole.operations(),
        whole.seconds());
    Histogram micros = whole.latencyMicros();
    summary.add(
        "latency, us",
        "p50 %,d · p90 %,d · p99 %,d · p99.9 %,d · max %,d",
        micros.getValueAtPercentile(50),
        micros.getValueAtPercentile(90),
        micros.getValueAtPercentile(99),
        micros.getValueAtPercentile(99.9),
        micros.getMaxValue());
    summary.addErrors(errors);
    summary.add("client CPU", "%.1f us an operation", whole.perOperation(clientCpuMicros));
    ProcessUsage servers = whole.servers();
    if (servers != null) {
      summary.add("server CPU", "%.1f us an operation", whole.perOperation(servers.cpuMicros()));
      summary.add("server memory", "%s", Amounts.bytes(servers.residentBytes()));
    }
    double stolen = stolenShare.orElse(0);
    if (stolen >= DISTURBING_SHARE) {
      summary.add(
          "disturbed", "the host withheld %.0f %% of this machine's CPU time", 100 * stolen);
    }
    if (!intervals.isEmpty()) {
      summary.add(
          "p99, us",
          "first tenth of the run %,d · last tenth %,d",
          Interval.firstTenth(intervals).getValueAtPercentile(99),
          Interval.lastTenth(intervals).getValueAtPercentile(99));
    }
    return summary.toString();
  }

  /** Returns the results for a JSON file. Field names include their units. */
  Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("title", title);
    json.putAll(whole.json());
    json.remove("end_seconds");
    json.put("errors", errors);
    json.put("client_cpu_us_per_operation", whole.perOperation(clientCpuMicros));
    stolenShare.ifPresent(share -> json.put("stolen_cpu_share", share));
    if (!intervals.isEmpty()) {
      json.put("first_tenth_p99_us", Interval.firstTenth(intervals).getValueAtPercentile(99));
      json.put("last_tenth_p99_us", Interval.lastTenth(intervals).getValueAtPercentile(99));
      json.put("intervals", intervals.stream().map(Interval::json).toList());
    }
    return json;
  }
}
