package io.quorate.node.monitor;

import io.quorate.node.state.Problem;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Passes on the problems that several looks in a row have found. Not thread-safe. */
final class LastingProblems {
  private final int neededLooks;
  private Map<Problem, Integer> looks = Map.of();

  LastingProblems(int neededLooks) {
    this.neededLooks = neededLooks;
  }

  /** Takes the problems of one look, and returns those that have lasted. */
  List<Problem> among(List<Problem> found) {
    Map<Problem, Integer> next = new HashMap<>();
    found.forEach(each -> next.put(each, looks.getOrDefault(each, 0) + 1));
    looks = next;
    return found.stream().filter(each -> next.getOrDefault(each, 0) >= neededLooks).toList();
  }
}
