package io.quorate.cql.request;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.environment.Callback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.protocol.Response;

/** Ends the statements that may tighten a protection: a role, a permission or a mask. Stateless. */
public final class Protections {
  private Protections() {}

  /**
   * Answers a statement when all live nodes use its change. A warning names each other node. If a
   * live node does not confirm the change in time, the answer is an error that names these nodes.
   */
  public static void confirm(
      ClusterView cluster, long deadlineNanos, Response response, ResponseReceiver answer) {
    cluster.awaitAdoption(
        deadlineNanos,
        Callback.of(
            down -> {
              if (!down.isEmpty()) {
                answer.warns(
                    "These nodes are down, stalled or cut off, and get the change when they are"
                        + " back: "
                        + down.stream().map(NodeInfo::internode).toList());
              }
              answer.accept(response);
            },
            failure -> answer.accept(failure.response())));
  }
}
