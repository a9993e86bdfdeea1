package io.quorate.lab.bench;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The figures of one server for a shape, or for an interval of time.
 *
 * @param turns the figures of each turn
 * @param error null unless a request failed or got a wrong answer; the result then has no figures
 */
record SuiteResult(List<Turn> turns, @Nullable String error) {

  /** A column of the report. */
  enum Figure {
    THROUGHPUT("ops/s", "operations_per_second"),
    P50("p50 ms", "p50_ms"),
    P99("p99 ms", "p99_ms"),
    CPU("CPU us/op", "server_cpu_us_per_operation");

    final String heading;
    final String jsonName;

    Figure(String heading, String jsonName) {
      this.heading = heading;
      this.jsonName = jsonName;
    }
  }

  /** The figures of one turn. A figure that is not known is NaN. */
  record Turn(double perSecond, double p50Millis, double p99Millis, double cpuMicros) {
    static Turn of(
        Histogram latencyMicros,
        long operationsPerRequest,
        double seconds,
        @Nullable ProcessUsage used) {
      double operations = (double) latencyMicros.getTotalCount() * operationsPerRequest;
      if (operations == 0) {
        return new Turn(0, Double.NaN, Double.NaN, Double.NaN);
      }
      return new Turn(
          operations / seconds,
          latencyMicros.getValueAtPercentile(50) / 1e3,
          latencyMicros.getValueAtPercentile(99) / 1e3,
          used == null ? Double.NaN : used.cpuMicros() / operations);
    }

    double get(Figure figure) {
      return switch (figure) {
        case THROUGHPUT -> perSecond;
        case P50 -> p50Millis;
        case P99 -> p99Millis;
        case CPU -> cpuMicros;
      };
    }
  }

  static SuiteResult of(Turn... turns) {
    return new SuiteResult(List.of(turns), null);
  }

  SuiteResult plus(Turn next) {
    return new SuiteResult(Stream.concat(turns.stream(), Stream.of(next)).toList(), null);
  }

  static SuiteResult failed(String error) {
    return new SuiteResult(List.of(), error);
  }

  /** Returns the median over the turns, or NaN. */
  double median(Figure figure) {
    double[] sorted = turns.stream().mapToDouble(turn -> turn.get(figure)).sorted().toArray();
    int count = sorted.length;
    return count == 0 ? Double.NaN : (sorted[(count - 1) / 2] + sorted[count / 2]) / 2;
  }

  Map<String, Object> json() {
    if (error != null) {
      return Map.of("error", error);
    }
    Map<String, Object> json = new LinkedHashMap<>();
    for (Figure figure : Figure.values()) {
      if (Double.isFinite(median(figure))) {
        json.put(figure.jsonName, median(figure));
        json.put(
            figure.jsonName + "_by_turn", turns.stream().map(turn -> turn.get(figure)).toList());
      }
    }
    return json;
  }
}
