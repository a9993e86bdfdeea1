package io.quorate.tools.nodetool;

import io.quorate.admin.api.ClusterAnswers.Combined;
import io.quorate.admin.api.Json;
import io.quorate.environment.Endpoint;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The answer of a path below {@code /v1/cluster} whose result has rows from several nodes. */
record NodeRows<R>(Combined answer, List<Sent<R>> rows) {
  /** Nodes have a few seconds to answer the contacted one. */
  static final int ANSWER_MILLIS = 10_000;

  record Sent<R>(Endpoint node, R row) {}

  private record Sender(Endpoint node) {}

  static <R> NodeRows<R> of(Combined answer, Class<R> type) {
    List<Sent<R>> rows = new ArrayList<>();
    for (Object row : convert(answer.result(), Object[].class)) {
      rows.add(new Sent<>(convert(row, Sender.class).node(), convert(row, type)));
    }
    return new NodeRows<>(answer, rows);
  }

  /** Converts the result of all nodes, or a part of it. */
  static <T> T convert(@Nullable Object parsed, Class<T> type) {
    try {
      return Json.convert(parsed, type);
    } catch (IOException e) {
      throw new CommandFailed(
          "the node's answer is invalid: "
              + e.getMessage()
              + "; use the nodetool of the node's version",
          e);
    }
  }

  boolean isComplete() {
    return answer.answered() == answer.nodes();
  }

  /** Returns a line for each node that has not answered. */
  String missing() {
    return answer.missing().stream()
        .map(each ->
            "! "
                + Reports.wrapped(2, "no result from " + each.node().brief() + ": " + each.why())
                + "\n")
        .collect(Collectors.joining());
  }
}
