package io.quorate.admin.http;

import io.quorate.admin.api.ConsistencyAnswers;
import io.quorate.admin.consistency.ClusterConsistency;
import io.quorate.admin.consistency.NodeConsistency;
import io.quorate.admin.consistency.ReportedLevels;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.ClusterRoutes.Merge;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The consistency levels that clients use. */
record ConsistencyApi(NodeCore node, NodeConsistency own, Executor thread) {
  void addTo(ClusterRoutes cluster) {
    cluster.get(
        ConsistencyAnswers.CONSISTENCY.as(ReportedLevels.class),
        (request, reply) -> {
          UUID only = table(request);
          thread.execute(() -> reply.json(own.report(only)));
        },
        (request, _) -> merge(request));
  }

  private @Nullable UUID table(Request request) {
    String name = request.parameter("table");
    if (name == null) {
      return null;
    }
    String[] parts = name.split("\\.", 2);
    TableMetadata table = parts.length < 2 ? null : node.metadata().table(parts[0], parts[1]);
    if (table == null) {
      throw new IllegalArgumentException(
          "there is no table " + name + "; name one as KEYSPACE.TABLE");
    }
    return table.stored().id();
  }

  private Merge<ReportedLevels> merge(Request request) {
    Map<String, String> parameters =
        table(request) == null ? Map.of() : Map.of("table", request.required("table"));
    ClusterConsistency all = new ClusterConsistency();
    return new Merge<>(
        () -> parameters,
        (_, answer) -> all.add(answer),
        () -> all.report(node.metadata(), own.sampleProbability()));
  }
}
