package io.quorate.node.api;

import io.quorate.environment.Endpoint;
import io.quorate.node.api.Json.Inline;
import io.quorate.node.state.Problem;
import io.quorate.raft.PeerId;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The metrics and problems of all nodes, for the console and {@code nodetool top}. */
public interface OverviewAnswers {

  /** {@code /v1/overview}. */
  record ClusterOverview(
      String cluster,
      Endpoint answeredBy,
      List<SeenProblem> problems,
      List<NodeOverview> nodes,
      List<TableLoad> tables,
      int moreTables,
      List<NodeWork> tasks,
      RingOverview metadata) {}

  /** An element of {@code /v1/problems}. In the overview it has the hosts that report it. */
  record SeenProblem(
      String problem, String severity, String what, String next, @Nullable List<String> seenBy) {
    public static SeenProblem of(Problem problem, @Nullable List<String> seenBy) {
      return new SeenProblem(
          problem.name(),
          Problem.severity(problem.isCritical()),
          problem.what(),
          problem.next(),
          seenBy);
    }
  }

  /** If the node has refused to send metrics, the note has the reason. */
  record NodeOverview(
      UUID hostId,
      Endpoint address,
      String datacenter,
      String rack,
      String role,
      String state,
      @Nullable String note,
      @Inline @Nullable Reported reported,
      double owns) {}

  record Reported(@Inline NodeLoad load, int problems, int tasks, long metadataLag) {}

  record NodeLoad(
      String version,
      double requestsPerSecond,
      double errorsPerSecond,
      Latency reads,
      Latency writes,
      long loadBytes,
      long diskUsableBytes,
      long diskTotalBytes) {}

  /** The percentiles are 0 if there were no requests. */
  record Latency(double perSecond, long p50Micros, long p99Micros) {}

  /** The sums over all nodes. They are incomplete if a node has sent only busier tables. */
  record TableLoad(
      String keyspace,
      String table,
      long diskBytes,
      double readsPerSecond,
      double writesPerSecond,
      @Nullable Boolean incomplete) {}

  record NodeWork(Endpoint address, @Inline TaskAnswers.Work work) {}

  record RingOverview(
      @Nullable PeerId leader, long term, long epoch, long appliedIndex, List<PeerId> voters) {}
}
