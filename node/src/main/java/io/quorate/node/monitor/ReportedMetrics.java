package io.quorate.node.monitor;

import io.netty.buffer.ByteBuf;
import io.quorate.node.api.Json;
import io.quorate.node.api.OverviewAnswers.Latency;
import io.quorate.node.api.OverviewAnswers.NodeLoad;
import io.quorate.node.api.TaskAnswers.Work;
import io.quorate.node.state.Problem;
import io.quorate.raft.PeerId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of one node for the overview of the cluster. A message has them as {@link Json}.
 *
 * @param state state of the node, such as {@code JOINING}
 * @param term term of the metadata ring
 * @param appliedIndex last entry of the metadata ring that the node has applied
 * @param leader leader of the metadata ring that the node follows
 * @param tableCount number of all tables
 * @param tables the tables with most requests
 */
record ReportedMetrics(
    String state,
    NodeLoad load,
    long term,
    long appliedIndex,
    @Nullable PeerId leader,
    int tableCount,
    List<OfTable> tables,
    List<Work> tasks,
    List<Problem> problems) {
  static final int MAX_TABLES = 100;
  static final int MAX_TASKS = 20;
  static final int MAX_PROBLEMS = 50;
  private static final int MAX_BYTES = 1 << 20;

  /** The size of a table on the node, and its reads and writes a second. */
  record OfTable(UUID id, long bytes, double reads, double writes) {
    OfTable {
      requireAmounts(bytes, reads, writes);
    }

    /** Returns the use of the table on this node and on another one. */
    OfTable plus(OfTable other) {
      return new OfTable(id, bytes + other.bytes, reads + other.reads, writes + other.writes);
    }
  }

  ReportedMetrics {
    requireAmounts(
        term, appliedIndex, tableCount, load.requestsPerSecond(), load.errorsPerSecond());
    requireAmounts(load.loadBytes(), load.diskUsableBytes(), load.diskTotalBytes());
    for (Latency latency : List.of(load.reads(), load.writes())) {
      requireAmounts(latency.perSecond(), latency.p50Micros(), latency.p99Micros());
    }
    tasks.forEach(task -> requireAmounts(task.doneBytes(), task.totalBytes()));
    if (problems.stream().anyMatch(problem -> problem.what().isEmpty())) {
      throw new IllegalArgumentException("a problem has no text");
    }
    tables = tables.stream().limit(MAX_TABLES).toList();
    tasks = tasks.stream().limit(MAX_TASKS).toList();
    problems = problems.stream().limit(MAX_PROBLEMS).toList();
  }

  private static void requireAmounts(Number... amounts) {
    for (Number amount : amounts) {
      if (!Double.isFinite(amount.doubleValue()) || amount.doubleValue() < 0) {
        throw new IllegalArgumentException("a metric is " + amount);
      }
    }
  }

  void write(ByteBuf out) {
    out.writeCharSequence(Json.write(this), StandardCharsets.UTF_8);
  }

  /**
   * @throws IllegalArgumentException if the bytes are not the metrics of a node
   */
  static ReportedMetrics read(ByteBuf in) {
    if (in.readableBytes() > MAX_BYTES) {
      throw new IllegalArgumentException(
          "metrics of " + in.readableBytes() + " bytes are too long");
    }
    try {
      return Json.read(
          in.readString(in.readableBytes(), StandardCharsets.UTF_8), ReportedMetrics.class);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
