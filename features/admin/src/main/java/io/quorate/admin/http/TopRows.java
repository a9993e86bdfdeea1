package io.quorate.admin.http;

import io.quorate.admin.api.ClusterAnswers.OnNode;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.metadata.ring.NodeInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * The rows of several nodes with the highest rank, such as their busiest clients. Each row names
 * its node. Not thread-safe.
 *
 * @param <T> the answer of a node
 * @param <R> a row in it
 */
public final class TopRows<T, R extends Record> implements ClusterRoutes.Merge<T> {
  private static final int USUAL_COUNT = 20;
  private static final int MAX_COUNT = 1_000;

  /** The limit of the rows that all nodes send together. */
  private static final int MAX_SENT = 10_000;

  private final Map<String, String> parameters = new TreeMap<>();
  private final int count;
  private final Function<T, List<R>> rowsOf;
  private final Comparator<Ranked> order = Comparator.comparingDouble(each -> -each.rank());
  private final ToDoubleFunction<R> rank;
  private final List<Ranked> top = new ArrayList<>();

  private record Ranked(double rank, OnNode row) {}

  /**
   * @param request may have the parameters {@code count}, {@code keyspace} and {@code table}
   * @param nodes the number of nodes that are asked
   */
  public TopRows(
      Request request, int nodes, Function<T, List<R>> rowsOf, ToDoubleFunction<R> rank) {
    this.count = Math.min(request.count(USUAL_COUNT), MAX_COUNT);
    this.rowsOf = rowsOf;
    this.rank = rank;
    parameters.put("count", Integer.toString(Math.min(count, Math.ceilDiv(MAX_SENT, nodes))));
    for (String name : List.of("keyspace", "table")) {
      if (request.parameter(name) != null) {
        parameters.put(name, request.required(name));
      }
    }
  }

  @Override
  public Map<String, String> nextParameters() {
    return parameters;
  }

  @Override
  public void add(NodeInfo from, T answer) {
    for (R row : rowsOf.apply(answer)) {
      top.add(new Ranked(rank.applyAsDouble(row), new OnNode(from.internode(), row)));
    }
    top.sort(order);
    top.subList(Math.min(count, top.size()), top.size()).clear();
  }

  @Override
  public List<OnNode> result() {
    return top.stream().map(Ranked::row).toList();
  }
}
