package io.quorate.simulation.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the answer of a vector search.
 *
 * @param matches the filter, which accepts only rows with a vector
 * @param table all rows at the end of the search
 * @param replaced the old row of each write during the search. A new row was empty before
 */
public record ModelSearch(
    List<Float> query,
    Predicate<Row> matches,
    int limit,
    int pageSize,
    boolean isExact,
    Collection<Row> table,
    Collection<Row> replaced) {

  public record Row(int k, int c, @Nullable List<Float> v, @Nullable Integer tag) {
    /** Parses a line with k, c, tag and v, such as {@code 1 | 2 | null | [3.0, 4.0]}. */
    public static Row parse(String line) {
      String[] values = line.split("[ |,\\[\\]]+", 0);
      return new Row(
          Integer.parseInt(values[0]),
          Integer.parseInt(values[1]),
          values[3].equals("null") ? null : Stream.of(values).skip(3).map(Float::valueOf).toList(),
          values[2].equals("null") ? null : Integer.valueOf(values[2]));
    }

    public List<Integer> key() {
      return List.of(k, c);
    }
  }

  /**
   * Returns what is wrong with an answer; null if it is right.
   *
   * @param earlierRows the number of rows before the last page
   */
  public @Nullable String mistake(List<Row> answer, int earlierRows) {
    if (!answer.stream().allMatch(matches) || answer.size() > limit) {
      return "a row that does not match, or too many rows";
    } else if (!answer.stream().distinct().sorted(order()).toList().equals(answer)) {
      return "a wrong order, or a row twice";
    } else if (answer.stream()
        .gather(Gatherers.windowFixed(pageSize))
        .anyMatch(ModelSearch::repeatsKey)) {
      return "a key twice in one page";
    } else if (!answer.stream().filter(this::isSettled).allMatch(table::contains)) {
      return "a row that does not exist";
    } else if (answer.size() < limit
        && !missed(answer).allMatch(row -> isLostByPaging(row, answer, earlierRows))) {
      return "too few rows";
    }
    return isExact && nearerRows(answer) > 0 ? "not the nearest rows" : null;
  }

  private static boolean repeatsKey(List<Row> page) {
    return page.stream().map(Row::key).distinct().count() < page.size();
  }

  /**
   * An approximate page may skip a row if it finds enough farther ones for the limit. If writes
   * then remove those, the last page cannot go back to the skipped row.
   */
  private boolean isLostByPaging(Row row, List<Row> answer, int earlierRows) {
    return !isExact
        && earlierRows > 0
        && order().compare(row, answer.get(earlierRows - 1)) < 0
        && answer.size() + changingMatches() >= limit;
  }

  /** Counts the written rows that have matched at some time during the search. */
  private long changingMatches() {
    return Stream.concat(replaced.stream(), table.stream().filter(row -> !isSettled(row)))
        .filter(matches)
        .map(Row::key)
        .distinct()
        .count();
  }

  /** Counts the missed rows that are nearer than the last row of an answer. */
  public long nearerRows(List<Row> answer) {
    double last = answer.isEmpty() ? -1 : distance(answer.getLast());
    return missed(answer).filter(row -> distance(row) < last).count();
  }

  private Stream<Row> missed(List<Row> answer) {
    return table.stream().filter(matches).filter(row -> isSettled(row) && !answer.contains(row));
  }

  private boolean isSettled(Row row) {
    return replaced.stream().noneMatch(old -> old.key().equals(row.key()));
  }

  private Comparator<Row> order() {
    return Comparator.comparingDouble(this::distance)
        .thenComparingLong(row -> TableModel.token(row.k))
        .thenComparingInt(Row::c);
  }

  private double distance(Row row) {
    List<Float> vector = Objects.requireNonNull(row.v);
    return IntStream.range(0, query.size())
        .mapToDouble(i -> Math.pow(vector.get(i) - query.get(i), 2))
        .sum();
  }
}
