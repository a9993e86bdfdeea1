package io.quorate.admin.monitor;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import java.util.List;

/**
 * The number of problems of each kind. A kind without a problem has the value 0, so that its alert
 * can end. A second metric has the severity and the advice of each kind, so that a single alert can
 * show them for all kinds.
 */
record ProblemMetrics(ProblemWatch watch) implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    List<Problem> problems = watch.all();
    GaugeSnapshot.Builder gauge =
        GaugeSnapshot.builder()
            .name("quorate_problems")
            .help("Problems that this node sees, by the name of their alert");
    InfoSnapshot.Builder info =
        InfoSnapshot.builder()
            .name("quorate_problem")
            .help("Severity of each kind of problem, and what to do next");
    for (Alert alert : Alert.values()) {
      long count = problems.stream().filter(each -> each.name().equals(alert.alert())).count();
      gauge.dataPoint(
          GaugeDataPointSnapshot.builder()
              .value((double) count)
              .labels(Labels.of("problem", alert.alert()))
              .build());
      info.dataPoint(
          InfoDataPointSnapshot.builder()
              .labels(
                  Labels.of(
                      "next",
                      alert.next(),
                      "problem",
                      alert.alert(),
                      "severity",
                      Problem.severity(alert.isCritical())))
              .build());
    }
    return MetricSnapshots.of(gauge.build(), info.build());
  }
}
