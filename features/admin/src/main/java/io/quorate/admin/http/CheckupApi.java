package io.quorate.admin.http;

import io.quorate.admin.api.CheckupAnswers;
import io.quorate.admin.api.CheckupAnswers.NodeCheckup;
import io.quorate.admin.monitor.Checklist;
import io.quorate.admin.monitor.MachineCheck.Inspection;
import io.quorate.admin.monitor.ProblemWatch;
import io.quorate.node.core.NodeCore;
import io.quorate.node.disk.StorageWatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The production checklist, for {@code nodetool doctor}. */
record CheckupApi(
    NodeCore node, StorageWatch watch, ProblemWatch problems, @Nullable Inspection machine) {
  private static final int MAX_WAITING = 16;

  void addTo(ClusterRoutes cluster) {
    // The checks of the machine block, perhaps at a network file system that does not answer.
    Executor thread =
        machine == null ? problems.thread() : node.environment().background().serial("checkup");
    AtomicInteger waiting = new AtomicInteger();
    cluster.collect(
        CheckupAnswers.CHECKUP,
        "own-checkup",
        (request, reply) -> {
          if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            reply.error(
                503, "earlier checks of its disks have not ended: a disk of the node may hang");
            return;
          }
          thread.execute(() -> {
            try {
              reply.json(checkNode());
            } finally {
              waiting.decrementAndGet();
            }
          });
        },
        NodeCheckup.class,
        (heard, _) ->
            Checklist.ofCluster(node.metadata(), heard, node.clock().wallMillis(), machine));
  }

  private NodeCheckup checkNode() {
    return Checklist.ofNode(node, watch, problems.all(), machine);
  }
}
