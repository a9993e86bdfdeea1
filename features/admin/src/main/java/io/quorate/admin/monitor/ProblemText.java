package io.quorate.admin.monitor;

import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The wording of problems for an operator who looks at the whole cluster. Pure. */
final class ProblemText {
  private static final Pattern THIS_NODE = Pattern.compile("\\bthis node\\b");

  private ProblemText() {}

  /**
   * Replaces "this node" by the nodes that report a problem. The replacement is singular, so that
   * it fits the verb: "each affected node is short of CPU time".
   */
  static Problem naming(List<String> hosts, Problem problem) {
    String name =
        hosts.size() == 1 ? Matcher.quoteReplacement(hosts.getFirst()) : "each affected node";
    return new Problem(
        problem.name(),
        problem.isCritical(),
        THIS_NODE.matcher(problem.what()).replaceAll(name),
        THIS_NODE.matcher(problem.next()).replaceAll(name));
  }

  /** Returns the kind of a problem in plain words, given the name of its alert. */
  static String summary(String name) {
    return Stream.of(Alert.values())
        .filter(alert -> alert.alert().equals(name))
        .map(Alert::summary)
        .findFirst()
        .orElse(name);
  }
}
