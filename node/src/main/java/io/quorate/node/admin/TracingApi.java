package io.quorate.node.admin;

import io.quorate.coordinator.tracing.Tracing;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.api.NodeAnswers.TraceProbability;
import io.quorate.node.monitor.AdministeredNode;

/**
 * The share of requests that are traced although their clients have not asked for it.
 *
 * <pre>
 *   GET  /v1/traceprobability
 *   POST /v1/traceprobability?value=   from 0 to 1, until the node restarts
 * </pre>
 */
final class TracingApi {
  private final Tracing tracing;

  TracingApi(AdministeredNode node) {
    this.tracing = node.tracing();
  }

  void addTo(AdminServer server) {
    server.get("/v1/traceprobability", AdminServer.json(request -> probability()));
    server.post("/v1/traceprobability", AdminServer.json(this::change));
  }

  private TraceProbability probability() {
    return new TraceProbability(tracing.probability());
  }

  private TraceProbability change(Request request) {
    String text = request.parameter("value");
    if (text == null || !text.matches("0|1|[01]?\\.[0-9]{1,12}")) {
      throw new IllegalArgumentException(
          "the probability must be a number from 0 to 1, such as 0.001, and not '" + text + "'");
    }
    tracing.setProbability(Double.parseDouble(text));
    return probability();
  }
}
