package io.quorate.admin.http;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.Description;
import io.quorate.admin.api.ClusterAnswers.GossipState;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.ClusterAnswers.RingToken;
import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.DeletedHints;
import io.quorate.admin.api.NodeAnswers.HintCounts;
import io.quorate.admin.api.NodeAnswers.InfoAnswer;
import io.quorate.admin.api.NodeAnswers.PendingHints;
import io.quorate.admin.api.NodeAnswers.Versions;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.admin.monitor.Metrics;
import io.quorate.admin.monitor.Overview;
import io.quorate.admin.monitor.ProblemWatch;
import io.quorate.admin.monitor.RepairStatus;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Shard;
import io.quorate.gossip.Member;
import io.quorate.gossip.Membership;
import io.quorate.hintedhandoff.HintStats;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeLookup;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.TokenRing;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.node.NodeParts;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.HintedHandoff;
import io.quorate.node.disk.StorageWatch;
import io.quorate.node.state.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The state of this node and of its cluster. */
final class StatusApi {
  /** Time limit for updating the metrics of the storage before an answer. */
  private static final long UPDATE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NodeParts parts;
  private final NodeCore node;
  private final HintedHandoff hints;
  private final ProblemWatch problems;

  private final LongSupplier lostLogLines;
  private final long startedNanos;

  StatusApi(NodeParts parts, ProblemWatch problems, LongSupplier lostLogLines) {
    this.lostLogLines = lostLogLines;
    this.node = parts.core();
    this.parts = parts;
    this.hints = parts.data().hints();
    this.problems = problems;

    this.startedNanos = node.clock().nanos();
  }

  void addTo(AdminServer server) {

    server.add(NodeAnswers.METRICS, (request, reply) -> reply.accept(metrics()));
    server.add(
        ClusterAnswers.STATUS,
        (request, reply) -> {
          Map<UUID, Double> owned = shares(request.parameter("keyspace"));
          afterUpdate(() -> reply.json(status(owned)));
        });
    server.add(NodeAnswers.INFO, (request, reply) -> afterUpdate(() -> reply.json(info())));
    server.add(ClusterAnswers.RING, this::ring);
    server.answer(ClusterAnswers.DESCRIPTION, request -> describeCluster());
    server.add(
        ClusterAnswers.GOSSIP,
        (request, reply) -> node.membership().report(reports -> reply.json(gossip(reports))));
    server.answer(
        NodeAnswers.VERSION,
        request -> new Versions(NodeInfo.CASSANDRA_VERSION, ReleaseVersion.OWN));
    server.add(ClusterAnswers.SEEDS, AdminServer.json(request -> node.config().seeds()));
    server.add(NodeAnswers.HINTS, AdminServer.json(request -> pendingHints()));
    server.add(
        NodeAnswers.HINT_DELIVERY,
        (request, reply) -> hints.setPaused(request.isTrue("paused"), reply::done));
    server.add(NodeAnswers.TRUNCATE_HINTS, this::truncateHints);
  }

  private Reply metrics() {
    String text = Metrics.scrape(parts, problems, lostLogLines.getAsLong());
    return new Reply(200, "text/plain; version=0.0.4; charset=utf-8", text);
  }

  /**
   * Updates the metrics of the storage before the answer, so that it has the latest problems. If
   * the storage hangs, the answer has the last metrics.
   */
  private void afterUpdate(Runnable answer) {
    Shard shard = node.environment().shards().currentOrFirst();
    Consumer<Runnable> once =
        LaterSteps.within(node, UPDATE_LIMIT_NANOS, Runnable::run, () -> answer);
    parts.watch().updateMetrics(node.engine(), () -> shard.execute(() -> once.accept(answer)));
  }

  /** Returns each node's share of the tokens; for a keyspace, of its rows with their replicas. */
  private Map<UUID, Double> shares(@Nullable String keyspace) {
    ClusterMetadata metadata = node.metadata();
    TokenRing ring = metadata.ring();
    if (keyspace == null) {
      return ring.shares();
    }
    TablesApi.keyspace(metadata, keyspace);
    Map<UUID, Double> shares = new HashMap<>();
    for (int range = 0; range < ring.rangeCount(); range++) {
      for (NodeInfo replica : metadata.replicas(keyspace, ring.token(range))) {
        shares.merge(replica.hostId(), ring.share(range), Double::sum);
      }
    }
    return shares;
  }

  private Status status(Map<UUID, Double> owned) {
    ClusterMetadata metadata = node.metadata();
    Map<UUID, Member> members = new TreeMap<>();
    node.membership().members().forEach(member -> members.put(member.hostId(), member));

    List<NodeStatus> nodes = new ArrayList<>();
    for (NodeInfo info : metadata.members()) {
      Member member = members.get(info.hostId());
      // The other nodes see this node as down when it drains.
      boolean isGone = info.hostId().equals(node.hostId()) && node.life().isDraining();

      String gossiped =
          member == null
              ? "UNKNOWN"
              : member.status() == Member.Status.SHUTDOWN ? "SHUTDOWN" : "RUNNING";
      nodes.add(
          new NodeStatus(
              info.hostId(),
              info.internode(),
              info.nativeTransport(),
              info.datacenter(),
              info.rack(),
              isGone ? "DOWN" : node.statusOf(info),
              Overview.ownershipState(metadata, info.hostId(), gossiped),
              info.isWitness() ? "witness" : "data",
              member == null ? 0 : member.loadBytes(),
              member == null ? 0 : member.metadataEpoch(),
              info.tokens().size(),
              owned.getOrDefault(info.hostId(), 0.0),
              info.releaseVersion(),
              node.troubleOf(info)));
    }
    return new Status(
        node.config().clusterName(),
        node.hostId(),
        node.life().state().name(),
        metadata.epoch(),
        node.raftNames().labelledStatus().leader(),
        nodes,
        RepairStatus.of(node, parts.repair().rounds()),
        problems.ofThisNode().stream().map(Problem::what).toList());
  }

  private List<PendingHints> pendingHints() {
    return hints.stats().targets().stream()
        .filter(each -> each.hints() > 0)
        .map(each -> {
          NodeInfo target = node.metadata().member(each.target());
          Endpoint address = target == null ? null : target.internode();
          return new PendingHints(
              each.target(), address, each.hints(), each.bytes(), each.oldestMillis());
        })
        .toList();
  }

  private void truncateHints(Request request, Responder reply) {
    String name = request.parameter("node");
    UUID target = name == null ? null : NodeLookup.find(node.metadata(), name).hostId();
    hints.truncate(
        target,
        deleted ->
            reply.accept(
                deleted < 0
                    ? Reply.error(500, "not all hints were deleted: see the log of this node")
                    : Reply.json(new DeletedHints(deleted))));
  }

  private InfoAnswer info() {
    HintStats stats = hints.stats();
    StorageWatch.Space space = parts.watch().space();
    return new InfoAnswer(
        node.hostId(),
        node.life().state().name(),
        ReleaseVersion.OWN,
        NodeInfo.CASSANDRA_VERSION,
        node.self().datacenter(),
        node.self().rack(),
        node.config().dataDirectory().toAbsolutePath().toString(),
        node.generation(),
        (node.clock().nanos() - startedNanos) / 1_000_000_000,
        Metrics.usedHeap(),
        Runtime.getRuntime().maxMemory(),
        node.environment().shards().count(),
        parts.clients().cql().connectionCount(),
        node.metadata().epoch(),
        node.engine().status().cachedBytes(),
        parts.watch().metrics().indexBytes(),
        node.engine().status().replayedRecords(),
        parts.data().coordinator().digestMismatches(),
        parts.data().coordinator().readRepairs(),
        parts.data().clock().offsetSeconds(),
        parts.tlsKeys().status(),
        new HintCounts(
            stats.stored(), stats.delivered(), stats.refused(), stats.expired(), stats.pending()),
        space.usableBytes(),
        space.totalBytes(),
        parts.watch().fullInSeconds(),
        problems.ofThisNode().stream().map(Problem::what).toList());
  }

  /** Answers on a background thread, because a large cluster has many thousands of tokens. */
  private void ring(Request request, Responder reply) {
    ClusterMetadata metadata = node.metadata();
    String keyspace = request.parameter("keyspace");
    if (keyspace != null) {
      TablesApi.keyspace(metadata, keyspace);
    }
    problems.thread().execute(() -> reply.json(tokens(metadata, keyspace)));
  }

  private List<RingToken> tokens(ClusterMetadata metadata, @Nullable String keyspace) {
    TokenRing now = metadata.ring();
    TokenRing after = metadata.settled().ring();
    SortedMap<Long, NodeInfo> owners = new TreeMap<>();
    for (int range = 0; range < after.rangeCount(); range++) {
      owners.put(after.token(range), after.owner(range));
    }
    for (int range = 0; range < now.rangeCount(); range++) {
      owners.put(now.token(range), now.owner(range));
    }
    List<RingToken> tokens = new ArrayList<>();
    owners.forEach((token, owner) ->
        tokens.add(
            new RingToken(
                Long.toString(token),
                owner.hostId(),
                owner.internode(),
                owner.datacenter(),
                owner.rack(),
                node.statusOf(owner),
                Overview.ownershipState(metadata, owner.hostId(), "UNKNOWN"),
                keyspace == null
                    ? null
                    : metadata.replicas(keyspace, token).stream()
                        .map(NodeInfo::internode)
                        .toList())));
    return tokens;
  }

  private Description describeCluster() {
    ClusterMetadata metadata = node.metadata();
    Map<String, Map<String, String>> keyspaces = new TreeMap<>();
    metadata.keyspaces().forEach(k -> keyspaces.put(k.name(), k.replication().asMap()));
    return new Description(
        node.config().clusterName(),
        "org.apache.cassandra.dht.Murmur3Partitioner",
        metadata.epoch(),
        metadata.transitions().stream().map(each -> each.describe() + ", " + each.step()).toList(),
        metadata.schemaVersion(),
        schemaVersions(metadata),
        ClusterVersion.namesBetween(0, metadata.version()),
        keyspaces);
  }

  /** Returns the addresses of the nodes by the schema version that each node has reported. */
  private Map<String, List<Endpoint>> schemaVersions(ClusterMetadata metadata) {
    Map<UUID, String> reported = new HashMap<>();
    for (Member member : node.membership().members()) {
      UUID version = member.schemaVersion();
      if (version != null) {
        reported.put(member.hostId(), version.toString());
      }
    }
    reported.put(node.hostId(), metadata.schemaVersion().toString());
    Map<String, List<Endpoint>> versions = new TreeMap<>();
    for (NodeInfo info : metadata.members()) {
      String version =
          node.isAlive(info.hostId())
              ? reported.getOrDefault(info.hostId(), "UNKNOWN")
              : "UNREACHABLE";
      versions.computeIfAbsent(version, v -> new ArrayList<>()).add(info.internode());
    }
    return versions;
  }

  private static List<GossipState> gossip(List<Membership.Report> reports) {
    return reports.stream()
        .map(report ->
            new GossipState(
                report.hostId(),
                report.member() == null ? "" : report.member().endpoint().toString(),
                report.isAlive(),
                report.isSuspect(),
                report.phi(),
                report.generation(),
                report.heartbeat(),
                report.lines()))
        .toList();
  }
}
