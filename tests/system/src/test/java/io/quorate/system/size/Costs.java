package io.quorate.system.size;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The costs of some operations at one size. Other work on the machine changes none of the measures
 * much, so the time on the wall clock is not among them.
 */
final class Costs {
  static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** The ratio of the two sizes that are compared. Quadratic work costs 16 times as much. */
  static final int STEP = 4;

  enum Measure {
    /** Also bounds the growth of the memory in use. */
    ALLOCATED("MB allocated", 1e6, 5, 4),
    /** Depends on the machine and its other work. Only the benchmark at full size limits it. */
    CPU("ms of CPU", 1e6, 8, 500),
    WRITTEN("MB written", 1e6, 5, 0.5),
    SENT("MB sent", 1e6, 5, 0.5),
    SIMULATED_TIME("simulated s", 1e9, 5, 10);

    private final String unit;
    private final double perUnit;
    private final double factor;
    private final double slack;

    /** The larger size may cost {@code factor} times as much, and {@code slack} units more. */
    Measure(String unit, double perUnit, double factor, double slack) {
      this.unit = unit;
      this.perUnit = perUnit;
      this.factor = factor;
      this.slack = slack;
    }
  }

  private final Map<Measure, LongSupplier> counters;
  private final Map<String, Map<Measure, Double>> operations = new LinkedHashMap<>();

  Costs(Map<Measure, LongSupplier> counters) {
    this.counters = new EnumMap<>(counters);
  }

  /** Runs an operation, and records its costs. */
  void measure(String name, Runnable operation) {
    Map<Measure, Double> costs = new EnumMap<>(Measure.class);
    counters.forEach((measure, counter) -> costs.put(measure, (double) counter.getAsLong()));
    operation.run();
    counters.forEach((measure, counter) ->
        costs.merge(
            measure, (double) counter.getAsLong(), (from, to) -> (to - from) / measure.perUnit));
    operations.put(name, costs);
  }

  /**
   * Prints these costs beside those of a size that is {@link #STEP} times smaller.
   *
   * @return a line for each cost that has grown more than linearly
   */
  List<String> excessOver(Costs smaller, String title) {
    assertThat(operations.keySet()).isNotEmpty().isEqualTo(smaller.operations.keySet());
    List<String> excess = new ArrayList<>();
    operations.forEach((name, costs) -> {
      List<String> line = new ArrayList<>();
      costs.forEach((measure, cost) -> {
        double before = smaller.operations.getOrDefault(name, Map.of()).getOrDefault(measure, 0.0);
        line.add(String.format(Locale.ROOT, "%.1f -> %.1f %s", before, cost, measure.unit));
        boolean isLimited = measure != Measure.CPU || Dimension.IS_FULL;
        if (isLimited && cost > measure.factor * before + measure.slack) {
          excess.add(name + ": " + line.getLast());
        }
      });
      System.out.println(title + ", " + name + ": " + String.join(", ", line));
    });
    return excess;
  }
}
