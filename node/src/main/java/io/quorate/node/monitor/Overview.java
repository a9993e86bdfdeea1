package io.quorate.node.monitor;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.TableMetadata;
import io.quorate.node.api.OverviewAnswers.ClusterOverview;
import io.quorate.node.api.OverviewAnswers.NodeOverview;
import io.quorate.node.api.OverviewAnswers.NodeWork;
import io.quorate.node.api.OverviewAnswers.Reported;
import io.quorate.node.api.OverviewAnswers.RingOverview;
import io.quorate.node.api.OverviewAnswers.SeenProblem;
import io.quorate.node.api.OverviewAnswers.TableLoad;
import io.quorate.node.monitor.ClusterPoll.Heard;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of all nodes as one answer.
 *
 * @param answers of the nodes, by host ID
 * @param silent the nodes that have not answered several times in a row
 */
public record Overview(AdministeredNode node, Map<UUID, Heard> answers, Set<UUID> silent) {
  private static final int MAX_TABLES = 50;

  public ClusterOverview describe() {
    ClusterMetadata metadata = node.metadata();
    Map<UUID, Double> owned = metadata.ring().shares();
    long newestIndex = newestIndex();
    return new ClusterOverview(
        node.config().clusterName(),
        node.self().internode(),
        problems(metadata),
        members(metadata).stream().map(info -> node(metadata, info, owned, newestIndex)).toList(),
        tables(metadata),
        Math.max(0, tableCount() - MAX_TABLES),
        tasks(metadata),
        ring(metadata));
  }

  private static List<NodeInfo> members(ClusterMetadata metadata) {
    return metadata.members().stream().sorted(Comparator.comparing(NodeInfo::internode)).toList();
  }

  private @Nullable ReportedMetrics metricsOf(NodeInfo info) {
    Heard heard = answers.get(info.hostId());
    return heard == null ? null : heard.metrics();
  }

  private NodeOverview node(
      ClusterMetadata metadata, NodeInfo info, Map<UUID, Double> owned, long newestIndex) {
    Heard heard = answers.get(info.hostId());
    ReportedMetrics metrics = metricsOf(info);
    return new NodeOverview(
        info.hostId(),
        info.internode(),
        info.datacenter(),
        info.rack(),
        info.isWitness() ? "witness" : "data",
        state(metadata, info),
        heard == null || metrics != null ? null : "it sends no metrics: " + heard.refusal(),
        metrics == null
            ? null
            : new Reported(
                metrics.load(),
                metrics.problems().size(),
                metrics.tasks().size(),
                newestIndex - metrics.appliedIndex()),
        owned.getOrDefault(info.hostId(), 0.0));
  }

  /** Returns {@code UP}, {@code DOWN}, {@code SILENT}, or a state such as {@code JOINING}. */
  private String state(ClusterMetadata metadata, NodeInfo info) {
    ReportedMetrics metrics = metricsOf(info);
    if (metrics == null && !node.isAlive(info.hostId())) {
      return "DOWN";
    }
    if (!answers.containsKey(info.hostId())) {
      return "SILENT";
    }
    if (metrics != null && !metrics.state().equals("NORMAL")) {
      return metrics.state();
    }
    return AdministeredNode.ownershipState(metadata, info.hostId(), "UP");
  }

  private long newestIndex() {
    return allMetrics().stream().mapToLong(ReportedMetrics::appliedIndex).max().orElse(0);
  }

  /**
   * Returns the problems of all nodes. Equal ones are listed once, with the nodes that see them.
   */
  private List<SeenProblem> problems(ClusterMetadata metadata) {
    Map<Problem, List<String>> seenBy = new LinkedHashMap<>();
    List<String> silentHosts = new ArrayList<>();
    for (NodeInfo info : members(metadata)) {
      ReportedMetrics metrics = metricsOf(info);
      if (metrics != null) {
        metrics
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
        .map(each -> SeenProblem.of(each.getKey(), each.getValue()))
        .toList();
  }

  private List<ReportedMetrics> allMetrics() {
    return answers.values().stream().map(Heard::metrics).filter(Objects::nonNull).toList();
  }

  /** Returns the number of tables. Each node has all of them, but sends only the busiest ones. */
  private int tableCount() {
    return allMetrics().stream().mapToInt(ReportedMetrics::tableCount).max().orElse(0);
  }

  /**
   * Returns the sums over all nodes, busiest tables first. A sum is incomplete if a node has sent a
   * part of its tables, without this one.
   */
  private List<TableLoad> tables(ClusterMetadata metadata) {
    Map<UUID, ReportedMetrics.OfTable> sums = new TreeMap<>();
    List<Set<UUID>> parts = new ArrayList<>();
    for (ReportedMetrics metrics : allMetrics()) {
      Set<UUID> sent = new HashSet<>();
      for (ReportedMetrics.OfTable table : metrics.tables()) {
        sums.merge(table.id(), table, ReportedMetrics.OfTable::plus);
        sent.add(table.id());
      }
      if (sent.size() < metrics.tableCount()) {
        parts.add(sent);
      }
    }
    return sums.values().stream()
        .sorted(
            Comparator.comparingDouble(
                    (ReportedMetrics.OfTable table) -> table.reads() + table.writes())
                .thenComparingLong(ReportedMetrics.OfTable::bytes)
                .reversed())
        .filter(sum -> metadata.table(sum.id()) != null)
        .limit(MAX_TABLES)
        .map(sum -> {
          TableMetadata table = Objects.requireNonNull(metadata.table(sum.id()));
          Boolean incomplete =
              parts.stream().allMatch(sent -> sent.contains(sum.id())) ? null : true;
          return new TableLoad(
              table.keyspace(), table.name(), sum.bytes(), sum.reads(), sum.writes(), incomplete);
        })
        .toList();
  }

  private List<NodeWork> tasks(ClusterMetadata metadata) {
    List<NodeWork> tasks = new ArrayList<>();
    for (NodeInfo info : members(metadata)) {
      ReportedMetrics metrics = metricsOf(info);
      if (metrics != null) {
        metrics.tasks().forEach(work -> tasks.add(new NodeWork(info.internode(), work)));
      }
    }
    return tasks;
  }

  /** Describes the metadata ring, as the node with the latest term sees it. */
  private RingOverview ring(ClusterMetadata metadata) {
    RaftStatus raft = node.raft().status();
    long term = raft.term();
    PeerId leader = raft.leader();
    for (ReportedMetrics metrics : allMetrics()) {
      if (metrics.term() >= term && metrics.leader() != null) {
        term = metrics.term();
        leader = metrics.leader();
      }
    }
    return new RingOverview(
        leader, term, metadata.epoch(), newestIndex(), raft.voters().stream().sorted().toList());
  }
}
