package io.quorate.admin.monitor;

import io.quorate.node.state.Problem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Passes on the problems that several checks in a row have found. Not thread-safe. */
final class LastingProblems {
  private final int neededChecks;
  private Map<Problem, Integer> checks = Map.of();

  LastingProblems(int neededChecks) {
    this.neededChecks = neededChecks;
  }

  /** Takes the problems of one check, and returns those that have lasted. */
  List<Problem> among(List<Problem> found) {
    Map<Problem, Integer> next = new HashMap<>();
    found.forEach(each -> next.put(each, checks.getOrDefault(each, 0) + 1));
    checks = next;
    return found.stream().filter(each -> next.getOrDefault(each, 0) >= neededChecks).toList();
  }
}
