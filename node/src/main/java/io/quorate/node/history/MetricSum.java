package io.quorate.node.history;

import io.quorate.node.api.HistoryAnswers.MetricSeries;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The metrics of several nodes in one period. Its size does not depend on the number of nodes. Not
 * thread-safe.
 */
public final class MetricSum {
  private final Period period;
  private final long firstMillis;
  private final int[] nodes;
  private final Map<Metric, double[]> values = new EnumMap<>(Metric.class);

  public MetricSum(Period period, long untilMillis) {
    this.period = period;
    this.firstMillis = period.firstStep(untilMillis) * period.stepMillis;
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
        || ofNode.nodes().size() != nodes.length
        || ofNode.metrics().values().stream().anyMatch(each -> each.size() != nodes.length)) {
      throw new IllegalArgumentException("its history has other steps");
    }
    Arrays.setAll(nodes, step -> nodes[step] + ofNode.nodes().get(step));
    values.forEach((metric, sum) -> {
      List<Double> added = ofNode.metrics().getOrDefault(metric.jsonName(), List.of());
      for (int step = 0; step < added.size(); step++) {
        sum[step] = metric.withNode(sum[step], added.get(step));
      }
    });
  }

  public MetricSeries result() {
    Map<String, List<Double>> metrics = new LinkedHashMap<>();
    values.forEach((metric, sum) ->
        metrics.put(metric.jsonName(), Arrays.stream(sum).mapToObj(MetricLog::rounded).toList()));
    return new MetricSeries(
        firstMillis, period.stepMillis, Arrays.stream(nodes).boxed().toList(), metrics);
  }
}
