package io.quorate.simulation.availability;

import static io.quorate.simulation.availability.TrueHealth.NEVER;

import io.quorate.coordinator.quorum.CausalRequest;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.MissingReplicas;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.availability.WatchedRequest.Kind;
import io.quorate.simulation.availability.WatchedRequest.Rows;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The time that a request may take, by the health of its replicas since it began. It counts quorums
 * by itself, and shares no code for that with the server.
 *
 * <p>Example: a write at QUORUM has the replicas A, B and C. A step takes 1 ms at A, 3 ms at B, and
 * 400 ms at C. The second fastest replica sets the pace, and a write has two steps. So it may take
 * 6 ms, and {@link #SLACK_NANOS}.
 */
final class Allowance {
  /** For queues, and for the ticks of timers. */
  static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  /** See {@link Exemption#SILENCE}. */
  private static final long READ_SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(120);

  private static final long WRITE_SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** The end of a commit log segment and the start of the next one. It matters on slow disks. */
  private static final int SEGMENT_STEPS = 3;

  private final WatchedRequest request;
  private final TrueHealth health;
  private final Map<SimulatedHost, ClusterMetadata> present;
  private final ClusterMetadata metadata;
  private final SimulatedHost coordinator;
  private final String datacenter;
  private final long sinceNanos;

  /** The nodes that the request may ask, with the time of a step at each. */
  private final Map<SimulatedHost, Long> candidates = new LinkedHashMap<>();

  /** The time of a step at the slowest node that is needed. */
  private long stepNanos;

  private final Map<List<Object>, Boolean> agreements = new HashMap<>();
  private int subranges;
  private boolean isRelayed;
  private boolean hasBadRelay;
  private @Nullable Exemption exemption;

  /**
   * @param present the metadata that each node has now
   */
  Allowance(
      WatchedRequest request,
      String datacenter,
      TrueHealth health,
      Map<SimulatedHost, ClusterMetadata> present) {
    this.request = request;
    this.sinceNanos = request.beginNanos;
    this.datacenter = datacenter;
    this.health = health;
    this.present = present;
    this.coordinator = request.coordinator;
    this.metadata = request.metadata.getOrDefault(coordinator, ClusterMetadata.EMPTY);
    need(stepNanos(coordinator, coordinator), null);
    request.rows.forEach(this::needRows);
    if (request.kind == Kind.FEED) {
      metadata.members().stream()
          .filter(this::isNear)
          .forEach(node -> ask(coordinator, node, request.rows.getFirst().table()));
    }
    if (request.kind == Kind.LOGGED_BATCH) {
      needBatchLog();
    } else if (dependsOnItsClock(request) && health.isClockApart(coordinator, sinceNanos)) {
      need(NEVER, Exemption.CLOCK);
    }
  }

  /** A statement is watched only when it has failed, and then its error must name the clock. */
  private static boolean dependsOnItsClock(WatchedRequest request) {
    return request.kind == Kind.STATEMENT
        ? request.failure != null && request.failure.message().contains("clock")
        : request.kind == Kind.TRANSACTION;
  }

  /** Returns whether the request has all that it needs, and so must succeed. */
  boolean isPromised() {
    return stepNanos < NEVER;
  }

  /** Returns the exception by which a request is not promised; null if it lacks healthy nodes. */
  @Nullable Exemption exemption() {
    return exemption;
  }

  boolean areAllHealthy() {
    return isPromised() && !candidates.containsValue(NEVER);
  }

  long nanos() {
    boolean isInTurns = request.kind.isPlainRead() || request.kind == Kind.TRANSACTION;
    long nanos = SLACK_NANOS + stepNanos * request.kind.steps * (isInTurns ? subranges : 1);
    nanos += SEGMENT_STEPS * slowDiskNanos();
    long slower = candidates.values().stream().filter(each -> each > stepNanos).count();
    slower += hasBadRelay ? 1 : 0;
    if (request.kind == Kind.FEED && slower > 0) {
      return nanos + (request.deadlineNanos - sinceNanos) * 3 / 4;
    } else if (request.kind.isPlainRead()) {
      return nanos
          + slower * (READ_SILENCE_NANOS + 2 * stepNanos) * (request.kind == Kind.READ ? 1 : 4);
    }
    boolean asksAll = !isRelayed && !request.kind.isSerial() && request.kind != Kind.LOGGED_BATCH;
    return asksAll
        ? nanos
        : nanos
            + slower * (WRITE_SILENCE_NANOS + 2 * stepNanos) * Math.max(1, request.kind.steps / 4);
  }

  /** Returns the longest step on a slow disk that the request needs, without its round trip. */
  private long slowDiskNanos() {
    return Stream.concat(Stream.of(coordinator), candidates.keySet().stream())
        .filter(host -> health.hadSlowDisk(host, sinceNanos))
        .mapToLong(host -> health.stepNanos(host, sinceNanos))
        .filter(nanos -> nanos <= stepNanos)
        .max()
        .orElse(0);
  }

  private void need(long nanos, @Nullable Exemption otherwise) {
    if (isPromised() && nanos >= NEVER) {
      exemption = otherwise;
    }
    stepNanos = Math.clamp(nanos, stepNanos, NEVER);
  }

  private void needRows(Rows rows) {
    TableMetadata table = rows.table();
    String keyspace = table.keyspace();
    TableMetadata known = metadata.table(table.id());
    // The index or the view of a statement may be dropped between two of its requests.
    if (known == null
        || (request.kind == Kind.LOOKUP && !rows.canBeLookedUpIn(known))
        || !agrees(coordinator, table)) {
      need(NEVER, Exemption.METADATA);
      return;
    }
    Set<List<Object>> checked = new HashSet<>();
    List<Object> previous = List.of();
    for (TokenRange range : metadata.placement().ranges(rows.tokens())) {
      long token = range.last();
      List<NodeInfo> owners = metadata.replicas(keyspace, token);
      List<NodeInfo> others = metadata.placement().otherReplicas(keyspace, token);
      List<UUID> lacking = metadata.missed().gainedBy(keyspace, token);
      List<UUID> former =
          metadata.missed().lostBy(keyspace, token).stream()
              .filter(id -> request.levels.contains(ConsistencyLevel.ALL) || isUsed(keyspace, id))
              .toList();
      List<Object> subrange = List.of(ids(owners), ids(others), lacking, former);
      subranges += subrange.equals(previous) ? 0 : 1;
      previous = subrange;
      if (isPromised() && checked.add(subrange)) {
        List<Owners> sets = new ArrayList<>();
        sets.add(
            new Owners(owners, metadata.placement().missingReplicas(keyspace), lacking, former));
        if (!others.isEmpty() && !readsOneReplica(request)) {
          sets.add(
              new Owners(
                  others, metadata.placement().otherMissingReplicas(keyspace), lacking, former));
        }
        needReplicas(table, token, sets);
        needSeenReplicas(table, token, sets);
      }
    }
    if (request.kind == Kind.TRANSACTION
        && !(admits(metadata, table)
            && present.values().stream()
                .allMatch(each -> each.epoch() < metadata.epoch() || admits(each, table)))) {
      need(NEVER, Exemption.ADMISSION);
    }
  }

  /** Returns whether a keyspace has replicas in the data centre of a node. */
  private boolean isUsed(String keyspace, UUID hostId) {
    NodeInfo node = metadata.node(hostId);
    KeyspaceMetadata known = metadata.keyspace(keyspace);
    return node == null || known == null || known.replication().includes(node.datacenter());
  }

  static boolean readsOneReplica(WatchedRequest request) {
    return request.kind.isPlainRead()
        && !request.isCausal
        && (request.levels.contains(ConsistencyLevel.ONE)
            || request.levels.contains(ConsistencyLevel.LOCAL_ONE));
  }

  private static boolean admits(ClusterMetadata metadata, TableMetadata table) {
    return metadata.transactions().tables().contains(table.id())
        && !metadata.pausesTransactions(table.id());
  }

  private static Set<UUID> ids(List<NodeInfo> nodes) {
    return nodes.stream().map(NodeInfo::hostId).collect(Collectors.toSet());
  }

  /**
   * The replicas of a range. While it moves, a request needs its level in two such sets.
   *
   * @param lacking replicas that were down when they gained the rows
   * @param former nodes that were down when they lost the rows. They count among "all replicas"
   */
  private record Owners(
      List<NodeInfo> nodes, MissingReplicas missing, List<UUID> lacking, List<UUID> former) {
    /** Returns the time of the slowest among the fastest replicas that reach a level. */
    long nanos(ConsistencyLevel level, String local, ToLongFunction<NodeInfo> times) {
      if (level == ConsistencyLevel.EACH_QUORUM) {
        return Stream.concat(
                nodes.stream().map(NodeInfo::datacenter), missing.byDatacenter().keySet().stream())
            .distinct()
            .mapToLong(each -> nanos(ConsistencyLevel.LOCAL_QUORUM, each, times))
            .max()
            .orElse(NEVER);
      }
      long[] sorted =
          nodes.stream()
              .filter(node -> counts(level, local, node))
              .mapToLong(node -> lacking.contains(node.hostId()) ? NEVER : times.applyAsLong(node))
              .sorted()
              .toArray();
      int factor =
          sorted.length + (level.isDatacenterLocal() ? missing.in(local) : missing.total());
      int needed =
          switch (level) {
            case ANY, ONE, LOCAL_ONE -> 1;
            case TWO -> 2;
            case THREE -> 3;
            case QUORUM, LOCAL_QUORUM, EACH_QUORUM, SERIAL, LOCAL_SERIAL -> factor / 2 + 1;
            case ALL -> Math.max(1, factor);
          };
      return needed > sorted.length || (needed == sorted.length && !former.isEmpty())
          ? NEVER
          : sorted[needed - 1];
    }
  }

  static boolean counts(ConsistencyLevel level, String local, NodeInfo node) {
    return !level.isDatacenterLocal() || node.datacenter().equals(local);
  }

  private long quorumNanos(List<Owners> sets, ToLongFunction<NodeInfo> times) {
    long nanos = 0;
    for (Owners owners : sets) {
      for (ConsistencyLevel level : request.levels) {
        nanos = Math.max(nanos, owners.nanos(level, datacenter, times));
      }
      if (request.seen.isFull()) {
        nanos = Math.max(nanos, owners.nanos(ConsistencyLevel.QUORUM, datacenter, times));
      }
    }
    return nanos;
  }

  private void needReplicas(TableMetadata table, long token, List<Owners> sets) {
    long nanos = quorumNanos(sets, node -> ask(coordinator, node, table));
    if (nanos == NEVER) {
      need(quorumNanos(sets, node -> stepNanos(coordinator, health.host(node))), null);
    }
    need(nanos, Exemption.METADATA);
    if (!request.newVoters.isEmpty()) {
      need(
          quorumNanos(
              sets,
              node ->
                  request.newVoters.contains(node.hostId())
                      ? NEVER
                      : ask(coordinator, node, table)),
          Exemption.NEW_VOTER);
    }
    if (!request.kind.isPlainRead()) {
      boolean isGlobal =
          request.levels.contains(ConsistencyLevel.QUORUM)
              || request.levels.contains(ConsistencyLevel.EACH_QUORUM);
      if (request.isBatchWork
          && sets.stream()
              .flatMap(each -> each.nodes.stream())
              .anyMatch(node ->
                  (isGlobal || isNear(node)) && health.isBehind(health.host(node), sinceNanos))) {
        need(NEVER, null);
      }
      boolean isLocal = request.levels.stream().allMatch(ConsistencyLevel::isDatacenterLocal);
      isRelayed |=
          !isLocal
              && quorumNanos(sets, node -> isNear(node) ? ask(coordinator, node, table) : NEVER)
                  > nanos;
      hasBadRelay |= isRelayed && hasBadRelay(sets);
    }
    if (request.kind.isSerial() || request.kind == Kind.INCREMENT) {
      for (NodeInfo leader : leaders(table, token, sets)) {
        SimulatedHost host = health.host(leader);
        need(
            ask(coordinator, leader, table) + quorumNanos(sets, node -> ask(host, node, table)),
            Exemption.LEADER);
        need(health.isClockApart(host, sinceNanos) ? NEVER : 0, Exemption.CLOCK);
      }
    }
  }

  /** A write reaches another data centre through one replica there, until that proves slow. */
  private boolean hasBadRelay(List<Owners> sets) {
    List<NodeInfo> far =
        sets.stream().flatMap(each -> each.nodes.stream()).filter(node -> !isNear(node)).toList();
    for (NodeInfo relay : far) {
      for (NodeInfo node : far) {
        if (relay.datacenter().equals(node.datacenter())
            && stepNanos(health.host(relay), health.host(node)) > SLACK_NANOS / 2) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isNear(NodeInfo node) {
    return node.datacenter().equals(datacenter);
  }

  /** Returns the replicas that may lead the request. A sound replica leads its own increments. */
  private List<NodeInfo> leaders(TableMetadata table, long token, List<Owners> sets) {
    List<NodeInfo> leaders =
        sets.stream()
            .flatMap(owners -> owners.nodes.stream())
            .filter(node -> counts(request.levels.getFirst(), datacenter, node))
            .filter(node -> !sets.getFirst().lacking.contains(node.hostId()))
            .filter(node ->
                health.host(node) == coordinator // it asks itself without a message
                    || request.hasAskedToLead(table, token, node.hostId()))
            .filter(node -> !health.isKnownGone(coordinator, health.host(node), sinceNanos))
            .toList();
    boolean leadsItself =
        request.kind == Kind.INCREMENT
            && sets.size() == 1
            && !health.isClockApart(coordinator, sinceNanos)
            && !health.hadSlowDisk(coordinator, sinceNanos)
            && leaders.stream().anyMatch(node -> health.host(node) == coordinator);
    return leadsItself ? List.of() : leaders;
  }

  /** A causal context names groups of replicas, and the request needs one replica of each. */
  private void needSeenReplicas(TableMetadata table, long token, List<Owners> sets) {
    for (Set<UUID> group : request.seen.groups(CausalRequest.partition(table, token))) {
      List<NodeInfo> members =
          sets.getFirst().nodes.stream().filter(node -> group.contains(node.hostId())).toList();
      ToLongFunction<NodeInfo> times = node -> ask(coordinator, node, table);
      long nanos = members.stream().mapToLong(times).min().orElse(NEVER);
      need(nanos, null);
      if (!request.kind.isPlainRead()
          && members.stream().filter(this::isNear).mapToLong(times).allMatch(it -> it > nanos)) {
        isRelayed = true;
        hasBadRelay |= hasBadRelay(sets);
      }
    }
  }

  private void needBatchLog() {
    need(
        metadata.nodes().stream()
            .filter(node -> isNear(node) && health.host(node) != coordinator)
            .filter(node ->
                metadata.transitions().stream()
                    .noneMatch(each -> each.leaving().contains(node.hostId())))
            .mapToLong(node -> ask(coordinator, node, request.rows.getFirst().table()))
            .min()
            .orElse(0),
        null);
  }

  /** Returns the time of a step at a node, and notes the node as a candidate. */
  private long ask(SimulatedHost from, NodeInfo node, TableMetadata table) {
    SimulatedHost host = health.host(node);
    long nanos = agrees(host, table) ? stepNanos(from, host) : NEVER;
    candidates.merge(host, nanos, Math::max);
    return nanos;
  }

  private long stepNanos(SimulatedHost from, SimulatedHost to) {
    if (request.kind == Kind.FEED && health.hasDamagedFeed(to)) {
      return NEVER;
    }
    // Like a write, a causal read and the repair of a read wait for the commit log.
    return !readsOneReplica(request) && health.isBehind(to, sinceNanos)
        ? NEVER
        : health.stepNanos(from, to, sinceNanos);
  }

  /** See {@link Exemption#METADATA}. */
  private boolean agrees(SimulatedHost host, TableMetadata table) {
    return agreements.computeIfAbsent(
        List.of(host, table.id()),
        _ ->
            (agrees(request.metadata.get(host), table)
                    && agrees(present.get(host), table)
                    && agrees(health.comingMetadata(host), table)
                    && hasFirstEpochs(host))
                || health.ignoresMetadata(host, coordinator, sinceNanos)
                || health.ignoresMetadata(coordinator, host, sinceNanos));
  }

  private boolean hasFirstEpochs(SimulatedHost host) {
    long epoch = request.metadata.getOrDefault(host, ClusterMetadata.EMPTY).epoch();
    // An increment or a serial request is planned again by its leader. For a feed, each near node
    // checks the coordinator.
    return epoch >= health.firstEpoch(coordinator)
        && metadata.members().stream()
            .filter(node ->
                request.kind == Kind.FEED ? isNear(node) : request.hasAskedToLead(node.hostId()))
            .allMatch(node -> epoch >= health.firstEpoch(health.host(node)));
  }

  private boolean agrees(@Nullable ClusterMetadata other, TableMetadata table) {
    return other != null
        && (other.epoch() == metadata.epoch()
            || (other.fence() <= metadata.epoch()
                && owners(other.topology()).equals(owners(metadata.topology()))
                && other.transactions().equals(metadata.transactions())
                && other.feeds().equals(metadata.feeds())
                && Objects.equals(other.table(table.id()), metadata.table(table.id()))
                && other.truncatedAt(table) == metadata.truncatedAt(table)));
  }

  /** Nodes are known by their ids, so their addresses need no agreement. */
  private static List<Object> owners(Topology all) {
    return List.of(
        all.nodes().keySet(),
        all.ownershipEpoch(),
        all.transitions(),
        all.joiningNodes(),
        all.missed(),
        all.removed());
  }

  @Override
  public String toString() {
    return candidates.entrySet().stream()
        .map(each ->
            "%s %s at epoch %d"
                .formatted(
                    each.getKey().name(),
                    each.getValue() == NEVER ? "faulty" : each.getValue() / 1_000_000 + " ms",
                    present.getOrDefault(each.getKey(), ClusterMetadata.EMPTY).epoch()))
        .sorted()
        .collect(
            Collectors.joining(
                ", ",
                nanos() / 1_000_000 + " ms are allowed at epoch " + metadata.epoch() + " (",
                ")"));
  }
}
