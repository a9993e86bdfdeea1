package io.quorate.admin.monitor;

import io.quorate.admin.api.OverviewAnswers.ClusterOverview;
import io.quorate.admin.api.OverviewAnswers.NodeOverview;
import io.quorate.admin.api.OverviewAnswers.NodeWork;
import io.quorate.admin.api.OverviewAnswers.Reported;
import io.quorate.admin.api.OverviewAnswers.RingOverview;
import io.quorate.admin.api.OverviewAnswers.SeenProblem;
import io.quorate.admin.api.OverviewAnswers.TableLoad;
import io.quorate.admin.api.OverviewAnswers.VoterLog;
import io.quorate.admin.api.OverviewAnswers.WaitingHints;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of all nodes as one answer. Computed on the thread of {@link ProblemWatch}, because a
 * cluster may have a thousand nodes.
 */
public record Overview(NodeCore node, CollectedAnswers<ReportedMetrics> heard) {
  private static final int MAX_TABLES = 50;

  private static final Map<Alert, List<Alert>> HIDDEN_BY =
      Map.of(
          Alert.NODE_DOWN,
          List.of(
              Alert.QUORUM_AT_RISK,
              Alert.NODE_SICK,
              Alert.LINK_SLOW,
              Alert.LINK_BROKEN,
              Alert.REPLICA_LAGS,
              Alert.METADATA_LAG),
          Alert.DISK_HANGING,
          List.of(Alert.DISK_SLOW));

  public ClusterOverview describe(AvailabilityWatch availability) {
    ClusterMetadata metadata = node.metadata();
    Map<UUID, Double> owned = metadata.ring().shares();
    long newestIndex = newestIndex();
    return new ClusterOverview(
        node.config().clusterName(),
        node.self().internode(),
        availability.now(metadata, refusingWrites()),
        problems(metadata),
        members(metadata).stream().map(info -> node(metadata, info, owned, newestIndex)).toList(),
        tables(metadata),
        Math.max(0, tableCount() - MAX_TABLES),
        tasks(metadata),
        hints(),
        ring(metadata),
        FeedLags.furthestBehind(
            allMetrics().stream()
                .flatMap(metrics -> Stream.ofNullable(metrics.feeds()))
                .flatMap(List::stream)));
  }

  private Set<UUID> refusingWrites() {
    return heard.answers().entrySet().stream()
        .filter(each -> each.getValue().refusesWrites())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private static List<NodeInfo> members(ClusterMetadata metadata) {
    return metadata.members().stream().sorted(Comparator.comparing(NodeInfo::internode)).toList();
  }

  private @Nullable ReportedMetrics metricsOf(NodeInfo info) {
    return heard.answers().get(info.hostId());
  }

  private NodeOverview node(
      ClusterMetadata metadata, NodeInfo info, Map<UUID, Double> owned, long newestIndex) {
    String refusal = heard.refusals().get(info.hostId());
    ReportedMetrics metrics = metricsOf(info);
    return new NodeOverview(
        info.hostId(),
        info.internode(),
        info.datacenter(),
        info.rack(),
        info.isWitness() ? "witness" : "data",
        state(metadata, info),
        refusal == null ? null : "it sends no metrics: " + refusal,
        metrics == null
            ? null
            : new Reported(
                metrics.load(),
                metrics.problems().size(),
                metrics.tasks().size(),
                newestIndex - metrics.appliedIndex()),
        owned.getOrDefault(info.hostId(), 0.0),
        node.troubleOf(info));
  }

  /** Returns {@code UP}, {@code DOWN}, {@code SILENT}, or a state such as {@code JOINING}. */
  private String state(ClusterMetadata metadata, NodeInfo info) {
    ReportedMetrics metrics = metricsOf(info);
    if (metrics == null && !node.isAlive(info.hostId())) {
      return "DOWN";
    }
    if (metrics == null && !heard.refusals().containsKey(info.hostId())) {
      return "SILENT";
    }
    if (metrics != null && !metrics.state().equals("NORMAL")) {
      return metrics.state();
    }
    return ownershipState(metadata, info.hostId(), "UP");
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
                    .add(info.internode().brief()));
      } else if (heard.silent().contains(info.hostId()) && node.isAlive(info.hostId())) {
        silentHosts.add(info.internode().brief());
      }
    }
    if (!silentHosts.isEmpty()) {
      seenBy.put(
          Alert.NODE_NOT_READY.because(
              "no answer within a second from " + String.join(", ", silentHosts)),
          List.of(node.self().internode().brief()));
    }
    return causesFirst(seenBy);
  }

  /** Sorts problems: critical ones first, and the symptoms of a problem directly after it. */
  private static List<SeenProblem> causesFirst(Map<Problem, List<String>> seenBy) {
    Set<String> names = seenBy.keySet().stream().map(Problem::name).collect(Collectors.toSet());
    Map<String, String> causes = new TreeMap<>();
    for (Alert cause : Alert.values()) {
      if (names.contains(cause.alert())) {
        symptoms(cause).forEach(symptom -> causes.putIfAbsent(symptom.alert(), cause.alert()));
      }
    }
    Comparator<Problem> order =
        Comparator.comparing(
                (Problem each) -> !each.isCritical() && !causes.containsKey(each.name()))
            .thenComparing(each -> causes.getOrDefault(each.name(), each.name()))
            .thenComparing(each -> causes.containsKey(each.name()))
            .thenComparing(each -> !each.isCritical());
    return seenBy.keySet().stream()
        .sorted(order)
        .map(each -> {
          List<String> hosts = Objects.requireNonNull(seenBy.get(each));
          return SeenProblem.of(ProblemText.naming(hosts, each), hosts, causes.get(each.name()));
        })
        .toList();
  }

  private Collection<ReportedMetrics> allMetrics() {
    return heard.answers().values();
  }

  /** Returns the number of tables. Each node has all of them, but sends only the busiest ones. */
  private int tableCount() {
    return allMetrics().stream().mapToInt(ReportedMetrics::tableCount).max().orElse(0);
  }

  /**
   * Returns the sums over all nodes, busiest tables first. A sum is incomplete if a node has sent
   * no metrics, or a part of its tables without this one.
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
    boolean lacksNode = metadata.nodes().stream().anyMatch(info -> metricsOf(info) == null);
    return sums.values().stream()
        .sorted(
            Comparator.comparingDouble(
                    (ReportedMetrics.OfTable table) -> table.reads() + table.writes())
                .thenComparingLong(ReportedMetrics.OfTable::bytes)
                .reversed())
        .filter(sum -> metadata.isNamed(sum.id()))
        .limit(MAX_TABLES)
        .map(sum -> {
          TableMetadata table = Objects.requireNonNull(metadata.table(sum.id()));
          boolean isComplete =
              !lacksNode && parts.stream().allMatch(sent -> sent.contains(sum.id()));
          return new TableLoad(
              table.keyspace(),
              table.name(),
              sum.bytes(),
              sum.memtableBytes(),
              sum.reads(),
              sum.writes(),
              isComplete ? null : true,
              table.views().stream().map(TableMetadata::name).toList());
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

  private List<WaitingHints> hints() {
    Map<Endpoint, WaitingHints> byTarget = new TreeMap<>();
    for (ReportedMetrics metrics : allMetrics()) {
      metrics.hints().forEach(each -> byTarget.merge(each.target(), each, Overview::together));
    }
    return List.copyOf(byTarget.values());
  }

  private static WaitingHints together(WaitingHints some, WaitingHints others) {
    return new WaitingHints(
        some.target(),
        some.hints() + others.hints(),
        some.bytes() + others.bytes(),
        Math.max(some.oldestSeconds(), others.oldestSeconds()));
  }

  /** Describes the metadata ring, as the node with the latest term sees it. */
  private RingOverview ring(ClusterMetadata metadata) {
    RaftStatus raft = node.raftNames().labelledStatus();
    long term = raft.term();
    PeerId leader = raft.leader();
    for (ReportedMetrics metrics : allMetrics()) {
      if (metrics.term() >= term && metrics.leader() != null) {
        term = metrics.term();
        leader = metrics.leader();
      }
    }
    List<PeerId> voters = raft.voters().stream().sorted().toList();
    return new RingOverview(
        leader,
        term,
        metadata.epoch(),
        metadata.ownershipEpoch(),
        metadata.schemaVersion(),
        newestIndex(),
        allMetrics().stream().mapToLong(ReportedMetrics::commitIndex).max().orElse(0),
        voters,
        voters.stream().map(this::logOf).toList());
  }

  /** Returns the longest log that a voter or its leader reports for it. */
  private VoterLog logOf(PeerId voter) {
    return new VoterLog(
        voter,
        allMetrics().stream()
            .flatMap(metrics -> metrics.logs().stream())
            .filter(log -> log.voter().equals(voter))
            .map(VoterLog::lastIndex)
            .filter(Objects::nonNull)
            .max(Comparator.naturalOrder())
            .orElse(null));
  }

  /** Returns the state of a node that is joining, leaving or moving; else {@code otherwise}. */
  public static String ownershipState(ClusterMetadata metadata, UUID hostId, String otherwise) {
    Transition transition = metadata.transitionOf(hostId);
    return transition == null
        ? (metadata.joiningNodes().containsKey(hostId) ? "JOINING" : otherwise)
        : switch (transition.kind()) {
          case JOIN, REPLACE -> "JOINING";
          case LEAVE, REMOVE -> "LEAVING";
          case MOVE, REPLICATION, CATCH_UP -> "MOVING";
        };
  }

  /**
   * Returns whether a problem may have ended only because a worse one has taken its place. Example:
   * a quorum that is lost is no longer at risk, and a node that is down is no longer slow.
   */
  static boolean mayBeHidden(String name, Set<String> present) {
    return HIDDEN_BY.entrySet().stream()
        .filter(worse -> present.contains(worse.getKey().alert()))
        .flatMap(worse -> worse.getValue().stream())
        .anyMatch(hidden -> hidden.alert().equals(name));
  }

  /** Returns the problems that a problem causes, and that usually end with it. */
  private static List<Alert> symptoms(Alert cause) {
    return switch (cause) {
      case NODE_DOWN ->
          List.of(
              Alert.NO_METADATA_LEADER,
              Alert.QUORUM_AT_RISK,
              Alert.CHANGE_STALLED,
              Alert.REQUESTS_FAIL,
              Alert.TRANSACTION_BLOCKED,
              Alert.CANARY_LATE,
              Alert.HINTS_WAITING,
              Alert.HINTS_REFUSED,
              Alert.REPAIR_LATE,
              Alert.PURGE_WAITS);
      case DISK_HANGING ->
          List.of(Alert.NODE_SICK, Alert.REQUESTS_FAIL, Alert.CANARY_LATE, Alert.DISK_SLOW);
      case NODE_SICK -> List.of(Alert.CANARY_LATE, Alert.DISK_SLOW);
      case WRITES_REFUSED, COMMIT_LOG_FAILED -> List.of(Alert.REQUESTS_FAIL, Alert.CANARY_LATE);
      default -> List.of();
    };
  }
}
