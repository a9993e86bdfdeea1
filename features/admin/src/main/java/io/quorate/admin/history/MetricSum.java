package io.quorate.admin.history;

import io.quorate.admin.api.HistoryAnswers.MetricSeries;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The metrics of several nodes in one period. Its size does not depend on the number of nodes.
 *
 * <p>A node may have run for only a part of a step. Example: A and B each get 30 requests a second.
 * B dies in the middle of a step, and A then gets 60. Their means are 45 and 30, but the cluster's
 * mean is 60. So the rate of a node is weighted by its number of samples.
 *
 * <p>Not thread-safe.
 */
public final class MetricSum {
  private final Period period;
  private final long firstMillis;
  private final int[] samples;
  private final int[] nodes;

  /** The values of each step. A rate is multiplied by the samples of the step. */
  private final Map<Metric, double[]> values = new EnumMap<>(Metric.class);

  public MetricSum(Period period, long untilMillis) {
    this.period = period;
    this.firstMillis = period.firstStep(untilMillis) * period.stepMillis;
    this.samples = new int[period.steps];
    this.nodes = new int[period.steps];
    Metric.ALL.forEach(metric -> values.put(metric, new double[period.steps]));
  }

  /**
   * Adds the answer of a node.
   *
   * @throws IllegalArgumentException if the answer has other steps. Nothing is added then
   */
  public void add(MetricSeries ofNode) {
    if (ofNode.firstMillis() != firstMillis
        || ofNode.samples().size() != nodes.length
        || ofNode.metrics().values().stream().anyMatch(each -> each.size() != nodes.length)) {
      throw new IllegalArgumentException("its history has other steps");
    }
    List<Integer> taken = ofNode.samples();
    for (int step = 0; step < nodes.length; step++) {
      if (taken.get(step) > samples[step]) {
        samples[step] = taken.get(step);
        nodes[step] = 1;
      } else if (taken.get(step) == samples[step] && samples[step] > 0) {
        nodes[step]++;
      }
    }
    values.forEach((metric, sum) -> {
      List<Double> added = ofNode.metrics().getOrDefault(metric.jsonName(), List.of());
      for (int step = 0; step < added.size(); step++) {
        int weight = metric.isRate() ? taken.get(step) : 1;
        sum[step] = metric.withNode(sum[step], weight * added.get(step));
      }
    });
  }

  public MetricSeries result() {
    Map<String, List<Double>> metrics = new LinkedHashMap<>();
    values.forEach((metric, sum) -> {
      List<Double> steps = new ArrayList<>();
      for (int step = 0; step < sum.length; step++) {
        int weight = metric.isRate() ? Math.max(1, samples[step]) : 1;
        steps.add(MetricLog.rounded(sum[step] / weight));
      }
      metrics.put(metric.jsonName(), steps);
    });
    return new MetricSeries(
        firstMillis,
        period.stepMillis,
        Arrays.stream(samples).boxed().toList(),
        Arrays.stream(nodes).boxed().toList(),
        metrics);
  }
}
