package io.quorate.admin.monitor;

import io.quorate.admin.api.OverviewAnswers.FeedLag;
import io.quorate.admin.api.OverviewAnswers.Latency;
import io.quorate.admin.api.OverviewAnswers.NodeLoad;
import io.quorate.admin.api.OverviewAnswers.VoterLog;
import io.quorate.admin.api.OverviewAnswers.WaitingHints;
import io.quorate.admin.api.TaskAnswers.Work;
import io.quorate.node.state.Problem;
import io.quorate.raft.PeerId;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of one node for the overview of the cluster.
 *
 * @param state state of the node, such as {@code JOINING}
 * @param refusesWrites whether its storage takes no writes, for example because the disk is full
 * @param term term of the metadata ring
 * @param appliedIndex last entry of the metadata ring that the node has applied
 * @param commitIndex last entry that the node knows to be committed
 * @param logs the log of this node if it votes; for a leader, also those of the other voters
 * @param leader leader of the metadata ring that the node follows
 * @param tableCount number of all tables
 * @param tables the tables with most requests
 */
public record ReportedMetrics(
    String state,
    boolean refusesWrites,
    NodeLoad load,
    long term,
    long appliedIndex,
    long commitIndex,
    List<VoterLog> logs,
    @Nullable PeerId leader,
    int tableCount,
    List<OfTable> tables,
    List<Work> tasks,
    List<WaitingHints> hints,
    List<Problem> problems,
    @Nullable List<FeedLag> feeds) {
  static final int MAX_TABLES = 100;
  static final int MAX_TASKS = 20;
  static final int MAX_HINT_TARGETS = 50;
  static final int MAX_PROBLEMS = 50;

  /** The size of a table on the node, and its reads and writes a second. */
  record OfTable(UUID id, long bytes, long memtableBytes, double reads, double writes) {
    OfTable {
      requireAmounts(bytes, memtableBytes, reads, writes);
    }

    /** Returns the use of the table on this node and on another one. */
    OfTable plus(OfTable other) {
      return new OfTable(
          id,
          bytes + other.bytes,
          memtableBytes + other.memtableBytes,
          reads + other.reads,
          writes + other.writes);
    }
  }

  public ReportedMetrics {
    requireAmounts(
        term,
        appliedIndex,
        commitIndex,
        tableCount,
        load.requestsPerSecond(),
        load.errorsPerSecond());
    requireAmounts(load.loadBytes(), load.diskUsableBytes(), load.diskTotalBytes());
    for (Latency latency : List.of(load.reads(), load.writes())) {
      requireAmounts(latency.perSecond(), latency.p50Micros(), latency.p99Micros());
    }
    requireAmounts(
        load.memtableBytes(),
        load.connections(),
        Objects.requireNonNullElse(load.diskFullInSeconds(), 0L));
    hints.forEach(each -> requireAmounts(each.hints(), each.bytes(), each.oldestSeconds()));
    tasks.forEach(task -> requireAmounts(task.doneBytes(), task.totalBytes()));
    if (problems.stream().anyMatch(problem -> problem.what().isEmpty())) {
      throw new IllegalArgumentException("a problem has no text");
    }
    tables = tables.stream().limit(MAX_TABLES).toList();
    tasks = tasks.stream().limit(MAX_TASKS).toList();
    hints = hints.stream().limit(MAX_HINT_TARGETS).toList();
    if (feeds != null) {
      feeds.forEach(it -> requireAmounts(it.consumers(), it.lagSeconds(), it.retentionSeconds()));
      feeds = feeds.stream().limit(FeedLags.MAX_TABLES).toList();
    }
    problems = problems.stream().limit(MAX_PROBLEMS).toList();
  }

  private static void requireAmounts(Number... amounts) {
    for (Number amount : amounts) {
      if (!Double.isFinite(amount.doubleValue()) || amount.doubleValue() < 0) {
        throw new IllegalArgumentException("a metric is " + amount);
      }
    }
  }
}
