package io.quorate.node.monitor;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.TableMetadata;
import io.quorate.node.monitor.ClusterPoll.Heard;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import io.quorate.raft.RaftStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The figures of all nodes as one answer.
 *
 * @param answers of the nodes, by host ID
 * @param silent the nodes that have not answered several times in a row
 */
public record Overview(AdministeredNode node, Map<UUID, Heard> answers, Set<UUID> silent) {
  private static final int MAX_TABLES = 50;

  public Map<String, @Nullable Object> describe() {
    ClusterMetadata metadata = node.metadata();
    List<Map<String, @Nullable Object>> nodes = new ArrayList<>();
    Map<UUID, Double> owned = metadata.ring().shares();
    for (NodeInfo info : members(metadata)) {
      Map<String, @Nullable Object> entry = node(metadata, info);
      entry.put("owns", owned.getOrDefault(info.hostId(), 0.0));
      nodes.add(entry);
    }
    List<Map<String, Object>> tables = tables(metadata);
    Map<String, @Nullable Object> overview = new LinkedHashMap<>();
    overview.put("cluster", node.config().clusterName());
    overview.put("answered_by", node.self().internode().toString());
    overview.put("problems", problems(metadata));
    overview.put("nodes", nodes);
    overview.put("tables", tables.stream().limit(MAX_TABLES).toList());
    overview.put("more_tables", Math.max(0, tableCount() - MAX_TABLES));
    overview.put("tasks", tasks(metadata));
    overview.put("metadata", ring(metadata));
    return overview;
  }

  private static List<NodeInfo> members(ClusterMetadata metadata) {
    return metadata.members().stream().sorted(Comparator.comparing(NodeInfo::internode)).toList();
  }

  private @Nullable NodeMetrics figuresOf(NodeInfo info) {
    Heard heard = answers.get(info.hostId());
    return heard == null ? null : heard.figures();
  }

  private Map<String, @Nullable Object> node(ClusterMetadata metadata, NodeInfo info) {
    Map<String, @Nullable Object> entry = new LinkedHashMap<>();
    entry.put("host_id", info.hostId().toString());
    entry.put("address", info.internode().toString());
    entry.put("datacenter", info.datacenter());
    entry.put("rack", info.rack());
    entry.put("role", info.isWitness() ? "witness" : "data");
    entry.put("state", state(metadata, info));
    Heard heard = answers.get(info.hostId());
    NodeMetrics figures = heard == null ? null : heard.figures();
    if (figures == null) {
      entry.put("note", heard == null ? null : "it gives no figures: " + heard.refusal());
      return entry;
    }
    entry.put("version", figures.version());
    entry.put("requests_per_second", figures.requests());
    entry.put("errors_per_second", figures.errors());
    entry.put("reads", latency(figures.reads()));
    entry.put("writes", latency(figures.writes()));
    entry.put("load_bytes", figures.loadBytes());
    entry.put("disk_usable_bytes", figures.usableBytes());
    entry.put("disk_total_bytes", figures.totalBytes());
    entry.put("problems", figures.problems().size());
    entry.put("tasks", figures.tasks().size());
    entry.put("metadata_lag", newestIndex() - figures.appliedIndex());
    return entry;
  }

  /** Returns {@code UP}, {@code DOWN}, {@code SILENT} or the state of a node that is in neither. */
  private String state(ClusterMetadata metadata, NodeInfo info) {
    NodeMetrics figures = figuresOf(info);
    if (figures == null && !node.isAlive(info.hostId())) {
      return "DOWN";
    }
    if (!answers.containsKey(info.hostId())) {
      return "SILENT";
    }
    if (figures != null && !figures.state().equals("NORMAL")) {
      return figures.state();
    }
    return AdministeredNode.ownershipState(metadata, info.hostId(), "UP");
  }

  private static Map<String, Object> latency(NodeMetrics.Latency latency) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("per_second", latency.perSecond());
    entry.put("p50_micros", latency.medianMicros());
    entry.put("p99_micros", latency.p99Micros());
    return entry;
  }

  private long newestIndex() {
    return answers.values().stream()
        .map(Heard::figures)
        .mapToLong(figures -> figures == null ? 0 : figures.appliedIndex())
        .max()
        .orElse(0);
  }

  /**
   * Returns the problems of all nodes. Equal ones are listed once, with the nodes that see them.
   */
  private List<Map<String, Object>> problems(ClusterMetadata metadata) {
    Map<Problem, List<String>> seenBy = new LinkedHashMap<>();
    List<String> silentHosts = new ArrayList<>();
    for (NodeInfo info : members(metadata)) {
      NodeMetrics figures = figuresOf(info);
      if (figures != null) {
        figures
            .problems()
            .forEach(problem ->
                seenBy
                    .computeIfAbsent(problem, p -> new ArrayList<>())
                    .add(info.internode().host()));
      } else if (silent.contains(info.hostId()) && node.isAlive(info.hostId())) {
        silentHosts.add(info.internode().host());
      }
    }
    if (!silentHosts.isEmpty()) {
      seenBy.put(
          Alert.NODE_NOT_READY.because(
              "no answer within a second from " + String.join(", ", silentHosts)),
          List.of(node.self().internode().host()));
    }
    return seenBy.entrySet().stream()
        .sorted(
            Comparator.comparing(
                    (Map.Entry<Problem, List<String>> each) -> each.getKey().isCritical())
                .reversed())
        .map(each -> {
          Map<String, Object> entry = each.getKey().describe();
          entry.put("seen_by", each.getValue());
          return entry;
        })
        .toList();
  }

  private List<NodeMetrics> allFigures() {
    List<NodeMetrics> all = new ArrayList<>();
    for (Heard heard : answers.values()) {
      NodeMetrics figures = heard.figures();
      if (figures != null) {
        all.add(figures);
      }
    }
    return all;
  }

  /** Returns the number of tables. Each node has all of them, but sends only the busiest ones. */
  private int tableCount() {
    return allFigures().stream().mapToInt(NodeMetrics::tableCount).max().orElse(0);
  }

  /**
   * Returns the sums over all nodes, busiest tables first. A sum is incomplete if a node has sent a
   * part of its tables, without this one.
   */
  private List<Map<String, Object>> tables(ClusterMetadata metadata) {
    Map<UUID, NodeMetrics.OfTable> sums = new TreeMap<>();
    List<Set<UUID>> parts = new ArrayList<>();
    for (NodeMetrics figures : allFigures()) {
      Set<UUID> sent = new HashSet<>();
      for (NodeMetrics.OfTable table : figures.tables()) {
        sums.merge(table.id(), table, NodeMetrics.OfTable::plus);
        sent.add(table.id());
      }
      if (sent.size() < figures.tableCount()) {
        parts.add(sent);
      }
    }
    return sums.values().stream()
        .sorted(
            Comparator.comparingDouble(
                    (NodeMetrics.OfTable table) -> table.reads() + table.writes())
                .thenComparingLong(NodeMetrics.OfTable::bytes)
                .reversed())
        .map(sum -> {
          Map<String, Object> entry = describe(metadata.table(sum.id()), sum);
          if (parts.stream().anyMatch(sent -> !sent.contains(sum.id()))) {
            entry.put("incomplete", true);
          }
          return entry;
        })
        .filter(entry -> entry.containsKey("table"))
        .toList();
  }

  private static Map<String, Object> describe(
      @Nullable TableMetadata table, NodeMetrics.OfTable sum) {
    Map<String, Object> entry = new LinkedHashMap<>();
    if (table != null) {
      entry.put("keyspace", table.keyspace());
      entry.put("table", table.name());
      entry.put("disk_bytes", sum.bytes());
      entry.put("reads_per_second", sum.reads());
      entry.put("writes_per_second", sum.writes());
    }
    return entry;
  }

  private List<Object> tasks(ClusterMetadata metadata) {
    List<Object> tasks = new ArrayList<>();
    for (NodeInfo info : members(metadata)) {
      NodeMetrics figures = figuresOf(info);
      for (NodeMetrics.Work task :
          figures == null ? List.<NodeMetrics.Work>of() : figures.tasks()) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("address", info.internode().toString());
        entry.put("kind", task.kind());
        entry.put("what", task.what());
        entry.put("state", task.runs() ? "RUNNING" : "WAITING");
        entry.put("done_bytes", task.doneBytes());
        entry.put("total_bytes", task.totalBytes());
        tasks.add(entry);
      }
    }
    return tasks;
  }

  /** Describes the metadata ring, as the node with the latest term sees it. */
  private Map<String, @Nullable Object> ring(ClusterMetadata metadata) {
    RaftStatus raft = node.raft().status();
    long term = raft.term();
    String leader = raft.leader() == null ? "" : raft.leader().toString();
    for (Heard heard : answers.values()) {
      NodeMetrics figures = heard.figures();
      if (figures != null && figures.term() >= term && !figures.leader().isEmpty()) {
        term = figures.term();
        leader = figures.leader();
      }
    }
    Map<String, @Nullable Object> ring = new LinkedHashMap<>();
    ring.put("leader", leader.isEmpty() ? null : leader);
    ring.put("term", term);
    ring.put("epoch", metadata.epoch());
    ring.put("applied_index", newestIndex());
    ring.put("voters", raft.voters().stream().map(Object::toString).sorted().toList());
    return ring;
  }
}
