package io.quorate.admin.monitor;

import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import java.util.List;

/**
 * The number of problems of each kind. A kind without a problem has the value 0, so that its alert
 * can end. A second metric has the severity and the advice of each kind, so that a single alert can
 * show them for all kinds.
 */
record ProblemMetrics(ProblemWatch watch) {
  void addTo(Scrape scrape) {
    List<Problem> problems = watch.all();
    for (Alert alert : Alert.values()) {
      long count = problems.stream().filter(each -> each.name().equals(alert.alert())).count();
      String help = "Problems that this node sees, by the name of their alert";
      scrape.gauge("quorate_problems", help, (double) count, "problem", alert.alert());
      String severity = Problem.severity(alert.isCritical());
      String[] labels = {"next", alert.next(), "problem", alert.alert(), "severity", severity};
      scrape.info(
          "quorate_problem", "Severity of each kind of problem, and what to do next", labels);
    }
  }
}
