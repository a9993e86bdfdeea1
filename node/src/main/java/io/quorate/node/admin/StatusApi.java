package io.quorate.node.admin;

import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.gossip.Member;
import io.quorate.gossip.Membership;
import io.quorate.hintedhandoff.HintStats;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.TokenRing;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.node.metadata.NodeLookup;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.node.monitor.BackupTimes;
import io.quorate.node.monitor.Metrics;
import io.quorate.node.monitor.ProblemWatch;
import io.quorate.node.monitor.RepairStatus;
import io.quorate.node.monitor.StorageWatch;
import io.quorate.node.state.Problem;
import io.quorate.raft.RaftStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of this node and of its cluster.
 *
 * <pre>
 *   GET  /health/live  /health/ready  /metrics
 *   GET  /v1/status  /v1/info  /v1/ring?keyspace=  /v1/describecluster  /v1/gossip
 *        /v1/version
 *   POST /v1/hints/truncate?node=      deletes the hints for a node, or for all nodes
 * </pre>
 */
final class StatusApi {
  /** Time limit for updating the figures of the storage before an answer. */
  private static final long UPDATE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Environment environment;
  private final AdministeredNode node;
  private final ProblemWatch problems;
  private final BackupTimes backupTimes;
  private final long startedNanos;
  private volatile @Nullable Metrics metrics;

  StatusApi(
      Environment environment,
      AdministeredNode node,
      ProblemWatch problems,
      BackupTimes backupTimes) {
    this.environment = environment;
    this.node = node;
    this.problems = problems;
    this.backupTimes = backupTimes;
    this.startedNanos = environment.clock().nanos();
  }

  void addTo(AdminServer server) {
    server.get("/health/live", (request, reply) -> reply.accept(live()));
    server.get("/health/ready", (request, reply) -> reply.accept(ready()));
    server.get("/metrics", (request, reply) -> reply.accept(metrics()));
    server.get("/v1/status", afterUpdate(this::status));
    server.get("/v1/info", afterUpdate(this::info));
    server.get("/v1/ring", AdminServer.json(this::ring));
    server.get("/v1/describecluster", AdminServer.json(request -> describeCluster()));
    server.get("/v1/gossip", AdminServer.json(request -> gossip()));
    server.get("/v1/version", AdminServer.json(request -> version()));
    server.post("/v1/hints/truncate", this::truncateHints);
  }

  private static Reply live() {
    return Reply.text(200, "live\n");
  }

  /**
   * Ready means joined, serving clients, and accepting writes. A rolling update should stop at a
   * node whose disk is full.
   */
  private Reply ready() {
    if (!node.life().isNormal()) {
      return Reply.text(503, "not ready: " + node.life().state() + "\n");
    }
    if (!node.isServing()) {
      return Reply.text(503, "not ready: the port for clients is closed\n");
    }
    String refusal = node.engine().writeRefusal();
    return refusal == null
        ? Reply.text(200, "ready\n")
        : Reply.text(503, "not ready: writes are refused: " + refusal + "\n");
  }

  private Reply metrics() {
    Metrics known = metrics;
    if (known == null) {
      // Created on the first request: many nodes are never scraped, and this keeps the start fast.
      known = new Metrics(node, problems, backupTimes, environment);
      metrics = known;
    }
    return new Reply(200, "text/plain; version=0.0.4; charset=utf-8", known.scrape());
  }

  /**
   * Updates the figures of the storage before the answer, so that it has the latest problems. If
   * the storage hangs, the answer has the last figures.
   */
  private AdminServer.Route afterUpdate(Supplier<Object> answer) {
    return (request, reply) -> {
      Shard shard = environment.shards().currentOrFirst();
      AtomicBoolean replied = new AtomicBoolean();
      Runnable once =
          () -> {
            if (replied.compareAndSet(false, true)) {
              reply.accept(Reply.json(answer.get()));
            }
          };
      node.watch().updateFigures(node.engine(), () -> shard.execute(once));
      shard.schedule(UPDATE_LIMIT_NANOS, once);
    };
  }

  private Object status() {
    ClusterMetadata metadata = node.metadata();
    Map<UUID, Member> members = new TreeMap<>();
    node.membership().members().forEach(member -> members.put(member.hostId(), member));
    Map<UUID, Double> owned = metadata.ring().shares();
    List<Object> nodes = new ArrayList<>();
    for (NodeInfo info : metadata.members()) {
      Member member = members.get(info.hostId());
      // The other nodes see this node as down when it drains.
      boolean isGone = info.hostId().equals(node.hostId()) && node.life().isDraining();
      boolean alive = node.isAlive(info.hostId()) && !isGone;
      Map<String, @Nullable Object> entry = new LinkedHashMap<>();
      entry.put("host_id", info.hostId().toString());
      entry.put("address", info.internode().toString());
      entry.put("native_address", info.nativeTransport().toString());
      entry.put("datacenter", info.datacenter());
      entry.put("rack", info.rack());
      entry.put("status", alive ? "UP" : "DOWN");
      entry.put(
          "state",
          AdministeredNode.ownershipState(
              metadata, info.hostId(), member == null ? "UNKNOWN" : member.status().name()));
      entry.put("role", info.isWitness() ? "witness" : "data");
      entry.put("load_bytes", member == null ? 0 : member.loadBytes());
      entry.put("metadata_epoch", member == null ? 0 : member.metadataEpoch());
      entry.put("tokens", info.tokens().size());
      entry.put("owns", owned.getOrDefault(info.hostId(), 0.0));
      entry.put("release_version", info.releaseVersion());
      nodes.add(entry);
    }
    RaftStatus raft = node.raft().status();
    Map<String, @Nullable Object> status = new LinkedHashMap<>();
    status.put("cluster", node.config().clusterName());
    status.put("host_id", node.hostId().toString());
    status.put("node_state", node.life().state().name());
    status.put("epoch", metadata.epoch());
    status.put("metadata_leader", raft.leader() == null ? null : raft.leader().toString());
    status.put("nodes", nodes);
    status.put("repair", RepairStatus.of(node));
    status.put("problems", problems.ofThisNode().stream().map(Problem::what).toList());
    return status;
  }

  private Object version() {
    Map<String, Object> version = new LinkedHashMap<>();
    version.put("release_version", node.self().releaseVersion());
    version.put("version", ReleaseVersion.OWN);
    return version;
  }

  private void truncateHints(Request request, Consumer<Reply> reply) {
    String name = request.parameter("node");
    UUID target = name == null ? null : NodeLookup.find(node.metadata(), name).hostId();
    node.hints()
        .truncate(
            target,
            deleted ->
                reply.accept(
                    deleted < 0
                        ? Reply.error(500, "not all hints were deleted: see the log of this node")
                        : Reply.json(Map.of("deleted", deleted))));
  }

  private Object info() {
    Runtime runtime = Runtime.getRuntime();
    HintStats hints = node.hints().stats();
    Map<String, Object> info = new LinkedHashMap<>();
    info.put("host_id", node.hostId().toString());
    info.put("state", node.life().state().name());
    info.put("version", ReleaseVersion.OWN);
    info.put("release_version", node.self().releaseVersion());
    info.put("datacenter", node.self().datacenter());
    info.put("rack", node.self().rack());
    info.put("data_directory", node.config().dataDirectory().toAbsolutePath().toString());
    info.put("generation", node.generation());
    info.put("uptime_seconds", (environment.clock().nanos() - startedNanos) / 1_000_000_000);
    info.put("heap_used_bytes", runtime.totalMemory() - runtime.freeMemory());
    info.put("heap_max_bytes", runtime.maxMemory());
    info.put("shards", environment.shards().count());
    info.put("connections", node.clients().connectionCount());
    info.put("epoch", node.metadata().epoch());
    info.put("block_cache_bytes", node.engine().cachedBytes());
    info.put("index_bytes", node.watch().figures().indexBytes());
    info.put("replayed_mutations", node.engine().replayedRecords());
    info.put("digest_mismatches", node.coordinator().digestMismatches());
    info.put("read_repairs", node.coordinator().readRepairs());
    info.put("clock_offset_seconds", node.clock().offsetSeconds());
    info.put("tls", node.tlsKeys().status().describe());
    Map<String, Object> hinted = new LinkedHashMap<>();
    hinted.put("stored", hints.stored());
    hinted.put("delivered", hints.delivered());
    hinted.put("refused", hints.refused());
    hinted.put("expired", hints.expired());
    hinted.put("pending", hints.targets().stream().mapToLong(HintStats.Target::hints).sum());
    info.put("hints", hinted);
    StorageWatch.Space space = node.watch().space();
    info.put("disk_usable_bytes", space.usableBytes());
    info.put("disk_total_bytes", space.totalBytes());
    info.put("problems", problems.ofThisNode().stream().map(Problem::what).toList());
    return info;
  }

  private Object ring(Request request) {
    ClusterMetadata metadata = node.metadata();
    TokenRing now = metadata.ring();
    TokenRing after = metadata.settled().ring();
    SortedMap<Long, NodeInfo> owners = new TreeMap<>();
    for (int range = 0; range < after.rangeCount(); range++) {
      owners.put(after.token(range), after.owner(range));
    }
    for (int range = 0; range < now.rangeCount(); range++) {
      owners.put(now.token(range), now.owner(range));
    }
    List<Object> tokens = new ArrayList<>();
    owners.forEach((token, owner) -> {
      Map<String, Object> entry = new LinkedHashMap<>();
      entry.put("token", Long.toString(token));
      entry.put("host_id", owner.hostId().toString());
      entry.put("address", owner.internode().toString());
      entry.put("datacenter", owner.datacenter());
      entry.put("rack", owner.rack());
      entry.put("status", node.isAlive(owner.hostId()) ? "UP" : "DOWN");
      entry.put("state", AdministeredNode.ownershipState(metadata, owner.hostId(), "UNKNOWN"));
      String keyspace = request.parameter("keyspace");
      if (keyspace != null) {
        TablesApi.keyspace(metadata, keyspace);
        entry.put(
            "replicas",
            metadata.replicas(keyspace, token).stream()
                .map(replica -> replica.internode().toString())
                .toList());
      }
      tokens.add(entry);
    });
    return tokens;
  }

  private Object describeCluster() {
    ClusterMetadata metadata = node.metadata();
    Map<String, @Nullable Object> cluster = new LinkedHashMap<>();
    cluster.put("name", node.config().clusterName());
    cluster.put("partitioner", "org.apache.cassandra.dht.Murmur3Partitioner");
    cluster.put("epoch", metadata.epoch());
    cluster.put(
        "transitions",
        metadata.transitions().stream().map(each -> each.describe() + ", " + each.step()).toList());
    cluster.put("schema_version", metadata.schemaVersion().toString());
    cluster.put("schema_versions", schemaVersions(metadata));
    cluster.put("features", List.copyOf(metadata.features()));
    cluster.put("features_to_come", featuresToCome(metadata));
    Map<String, Object> keyspaces = new TreeMap<>();
    metadata.keyspaces().forEach(k -> keyspaces.put(k.name(), k.replication().asMap()));
    cluster.put("keyspaces", keyspaces);
    return cluster;
  }

  /** Returns the addresses of the nodes by the schema version that each node has reported. */
  private Map<String, List<String>> schemaVersions(ClusterMetadata metadata) {
    Map<UUID, String> reported = new HashMap<>();
    for (Member member : node.membership().members()) {
      UUID version = member.schemaVersion();
      if (version != null) {
        reported.put(member.hostId(), version.toString());
      }
    }
    reported.put(node.hostId(), metadata.schemaVersion().toString());
    Map<String, List<String>> versions = new TreeMap<>();
    for (NodeInfo info : metadata.members()) {
      String version =
          node.isAlive(info.hostId())
              ? reported.getOrDefault(info.hostId(), "UNKNOWN")
              : "UNREACHABLE";
      versions.computeIfAbsent(version, v -> new ArrayList<>()).add(info.internode().toString());
    }
    return versions;
  }

  /** Returns the features that only some nodes support, with the nodes that do not. */
  private static Map<String, List<String>> featuresToCome(ClusterMetadata metadata) {
    Map<String, List<String>> lacking = new TreeMap<>();
    for (NodeInfo knowing : metadata.members()) {
      for (String feature : knowing.features()) {
        if (!metadata.features().contains(feature)) {
          lacking.putIfAbsent(
              feature,
              metadata.members().stream()
                  .filter(node -> !node.features().contains(feature))
                  .map(node -> node.internode().toString())
                  .sorted()
                  .toList());
        }
      }
    }
    return lacking;
  }

  private Object gossip() {
    List<Object> members = new ArrayList<>();
    for (Membership.Report report : node.membership().reports()) {
      Map<String, Object> entry = new LinkedHashMap<>();
      entry.put("host_id", report.hostId().toString());
      entry.put("address", report.member() == null ? "" : report.member().endpoint().toString());
      entry.put("alive", report.isAlive());
      entry.put("suspect", report.isSuspect());
      entry.put("phi", report.phi());
      entry.put("generation", report.generation());
      entry.put("heartbeat", report.heartbeat());
      entry.put("attributes", report.lines());
      members.add(entry);
    }
    return members;
  }
}
