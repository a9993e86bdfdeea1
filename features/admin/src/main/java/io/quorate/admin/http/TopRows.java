package io.quorate.admin.http;

import io.quorate.admin.api.ClusterAnswers.OnNode;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.ClusterRoutes.Merge;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * The rows of several nodes with the highest rank, such as their busiest clients. Each row names
 * its node.
 */
public final class TopRows {
  private static final int USUAL_COUNT = 20;
  private static final int MAX_COUNT = 1_000;

  /** The limit of the rows that all nodes send together. */
  private static final int MAX_SENT = 10_000;

  private record Ranked(double rank, OnNode row) {}

  private TopRows() {}

  /**
   * Begins the result for a request and a number of nodes. The request may have the parameters
   * {@code count}, {@code keyspace} and {@code table}.
   *
   * @param rowsOf returns the rows in the answer of a node
   */
  public static <T, R extends Record> BiFunction<Request, Integer, Merge<T>> by(
      Function<T, List<R>> rowsOf, ToDoubleFunction<R> rank) {
    return (request, nodes) -> merge(request, nodes, rowsOf, rank);
  }

  private static <T, R extends Record> Merge<T> merge(
      Request request, int nodes, Function<T, List<R>> rowsOf, ToDoubleFunction<R> rank) {
    int count = Math.min(request.count(USUAL_COUNT), MAX_COUNT);
    Map<String, String> parameters = new TreeMap<>();
    parameters.put("count", Integer.toString(Math.min(count, Math.ceilDiv(MAX_SENT, nodes))));
    for (String name : List.of("keyspace", "table")) {
      if (request.parameter(name) != null) {
        parameters.put(name, request.required(name));
      }
    }
    List<Ranked> top = new ArrayList<>();
    return new Merge<>(
        () -> parameters,
        (from, answer) -> {
          for (R row : rowsOf.apply(answer)) {
            top.add(new Ranked(rank.applyAsDouble(row), new OnNode(from.internode(), row)));
          }
          top.sort(Comparator.comparingDouble(each -> -each.rank()));
          top.subList(Math.min(count, top.size()), top.size()).clear();
        },
        () -> top.stream().map(Ranked::row).toList());
  }
}
