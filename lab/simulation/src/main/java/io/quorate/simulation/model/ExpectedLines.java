package io.quorate.simulation.model;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The expected answer of a query that races with writes. Lines of changing rows may come between
 * the settled lines, and count towards both limits.
 *
 * @param settled the lines that no write has touched during the query, in order and without limits
 * @param isChanging says whether a line may come from a row that a write has touched
 * @param partition gives the partition of a line
 */
record ExpectedLines(
    List<String> settled,
    Predicate<String> isChanging,
    Function<String, Object> partition,
    int partitionLimit,
    int limit) {

  static boolean anyStartsWith(Set<List<Integer>> keys, List<Integer> prefix) {
    return keys.stream().anyMatch(key -> prefix(key, prefix.size()).equals(prefix));
  }

  static List<Integer> prefix(List<Integer> key, int mostColumns) {
    return key.subList(0, Math.min(key.size(), mostColumns));
  }

  /** Returns null if all lines of a page match, and no two have the same key. */
  static @Nullable String mistakeInPage(
      List<String> page, Predicate<String> matches, Function<String, Object> key) {
    if (!page.stream().allMatch(matches)) {
      return "returned a row that does not match: " + page;
    }
    return page.stream().map(key).distinct().count() < page.size()
        ? "returned a key twice in one page: " + page
        : null;
  }

  /** Returns null if an answer is right, and otherwise the difference. */
  @Nullable String mistake(List<String> answer) {
    return allows(answer) ? null : "returned " + answer + " instead of " + settled;
  }

  private boolean allows(List<String> answer) {
    Queue<String> missing = new ArrayDeque<>(settled);
    Map<Object, Integer> counts = new HashMap<>();
    for (String line : answer) {
      if (line.equals(missing.peek())) {
        missing.remove();
      } else if (!isChanging.test(line)) {
        return false;
      }
      Object key = partition.apply(line);
      int count = counts.merge(key, 1, Integer::sum);
      if (count > partitionLimit) {
        return false;
      } else if (count == partitionLimit) {
        missing.removeIf(other -> partition.apply(other).equals(key));
      }
    }
    return answer.size() == limit || (answer.size() < limit && missing.isEmpty());
  }
}
