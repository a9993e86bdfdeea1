package io.quorate.node.admin;

import io.quorate.metadata.NodeInfo;
import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.metadata.MetadataRecovery;
import io.quorate.node.metadata.RaftMetadataRing;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftStatus;
import io.quorate.raft.RecoveryPlan;
import io.quorate.raft.RingEvidence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The metadata ring.
 *
 * <pre>
 *   GET  /v1/raft                 state of this member, other members, and warnings
 *   POST /v1/raft/transfer?to=    transfers leadership to another voter
 *   GET  /v1/metadata             state of the ring on all nodes, and whether its majority is lost
 *   POST /v1/metadata/recover     if it is, starts a new ring from the remaining entries
 * </pre>
 */
final class MetadataRingApi {
  private final AdministeredNode node;

  MetadataRingApi(AdministeredNode node) {
    this.node = node;
  }

  void addTo(AdminServer server) {
    server.get("/v1/raft", AdminServer.json(request -> raft()));
    server.post("/v1/raft/transfer", this::transfer);
    server.get(
        "/v1/metadata",
        (request, reply) ->
            node.recovery().collect(findings -> reply.accept(Reply.json(describe(findings)))));
    server.post("/v1/metadata/recover", this::recover);
  }

  private Object raft() {
    RaftStatus status = node.raft().status();
    Map<PeerId, NodeInfo> nodes = nodes();
    Map<String, @Nullable Object> raft = new LinkedHashMap<>();
    raft.put("self", status.self().toString());
    raft.put("ring", status.ring().toString());
    raft.put("role", status.role().name());
    raft.put("term", status.term());
    raft.put("leader", status.leader() == null ? null : status.leader().toString());
    raft.put("commit_index", status.commitIndex());
    raft.put("applied_index", status.appliedIndex());
    raft.put("last_index", status.lastIndex());
    raft.put("snapshot_index", status.snapshotIndex());
    raft.put("leader_changes", status.leaderChanges());
    raft.put("voters", status.voters().stream().map(PeerId::toString).toList());
    raft.put("outgoing_voters", status.outgoingVoters().stream().map(PeerId::toString).toList());
    raft.put("state_differs_at", status.stateDiffersAt());
    raft.put("members", members(status, nodes));
    raft.put("warnings", warnings(status, nodes));
    raft.put("failure", status.failure());
    return raft;
  }

  private Map<PeerId, NodeInfo> nodes() {
    Map<PeerId, NodeInfo> nodes = new TreeMap<>();
    node.ring().metadata().members().forEach(info -> nodes.put(RaftMetadataRing.peer(info), info));
    return nodes;
  }

  /** Describes the voters, the other nodes of the cluster, and the followers of this leader. */
  private List<Object> members(RaftStatus status, Map<PeerId, NodeInfo> nodes) {
    Map<PeerId, RaftStatus.PeerStatus> followers = new TreeMap<>();
    status.peers().forEach(peer -> followers.put(peer.peer(), peer));
    Set<PeerId> all = new TreeSet<>(nodes.keySet());
    all.addAll(status.voters());
    all.addAll(status.outgoingVoters());
    all.addAll(followers.keySet());
    List<Object> members = new ArrayList<>();
    for (PeerId peer : all) {
      NodeInfo info = nodes.get(peer);
      RaftStatus.PeerStatus follower = followers.get(peer);
      Map<String, @Nullable Object> entry = new LinkedHashMap<>();
      entry.put("peer", peer.toString());
      entry.put("kind", kind(status, peer));
      entry.put("witness", info != null && info.isWitness());
      entry.put("datacenter", info == null ? null : info.datacenter());
      entry.put("rack", info == null ? null : info.rack());
      entry.put("status", info == null ? "UNKNOWN" : node.isAlive(info.hostId()) ? "UP" : "DOWN");
      // Only the leader knows the progress of the others.
      boolean isSelf = peer.equals(status.self());
      entry.put(
          "match_index",
          isSelf
              ? Long.valueOf(status.lastIndex())
              : follower == null ? null : follower.matchIndex());
      entry.put(
          "lag",
          isSelf && status.self().equals(status.leader())
              ? Long.valueOf(0)
              : follower == null ? null : follower.lag());
      entry.put("active", isSelf || (follower != null && follower.isActive()));
      members.add(entry);
    }
    return members;
  }

  private static String kind(RaftStatus status, PeerId peer) {
    boolean isVoter = status.voters().contains(peer);
    if (status.outgoingVoters().contains(peer)) {
      return isVoter ? "voter" : "outgoing voter";
    }
    return !isVoter ? "learner" : status.outgoingVoters().isEmpty() ? "voter" : "incoming voter";
  }

  /** Returns warnings about voters whose placement reduces the fault tolerance, one line each. */
  static List<String> warnings(RaftStatus status, Map<PeerId, NodeInfo> nodes) {
    List<String> warnings = new ArrayList<>();
    if (!status.outgoingVoters().isEmpty()) {
      warnings.add(
          "the voters are being changed: decisions need a majority of the old and of the new ones");
    }
    if (status.voters().size() % 2 == 0) {
      warnings.add("an even number of voters tolerates no more failures than one voter fewer");
    }
    Set<String> places = new TreeSet<>();
    Set<String> votingPlaces = new TreeSet<>();
    nodes.forEach((peer, info) -> {
      String place = info.datacenter() + ", " + info.rack();
      places.add(place);
      if (status.voters().contains(peer)) {
        votingPlaces.add(place);
      }
    });
    if (status.voters().size() > 1 && votingPlaces.size() == 1) {
      String rack = votingPlaces.iterator().next();
      warnings.add(
          places.size() == 1
              ? "all nodes are in one rack (" + rack + ")"
              : "all voters are in one rack (" + rack + "), although there are others");
    }
    if (status.stateDiffersAt() > 0) {
      warnings.add(
          "members had different metadata after log entry "
              + status.stateDiffersAt()
              + "; the differing ones have stopped");
    }
    return warnings;
  }

  private static Map<String, @Nullable Object> describe(MetadataRecovery.Findings findings) {
    RecoveryPlan plan = findings.plan();
    Map<String, @Nullable Object> answer = new LinkedHashMap<>();
    answer.put("ring", plan.ring().toString());
    answer.put("majority_lost", plan.refusal() == null);
    answer.put("because", plan.refusal());
    answer.put("founder", plan.founder() == null ? null : plan.founder().toString());
    answer.put("certain_index", plan.certainIndex());
    answer.put("uncertain_entries", plan.uncertain());
    Map<String, Object> dropped = new LinkedHashMap<>();
    plan.dropped().forEach((peer, entries) -> dropped.put(peer.toString(), entries));
    answer.put("dropped_entries", dropped);
    answer.put("answering_voters", texts(plan.answering()));
    answer.put("lost_voters", texts(plan.lost()));
    List<Object> members = new ArrayList<>();
    findings.answers().forEach((peer, evidence) -> members.add(describe(evidence)));
    answer.put("members", members);
    answer.put("silent", texts(findings.silent()));
    return answer;
  }

  private static Object describe(RingEvidence evidence) {
    Map<String, @Nullable Object> entry = new LinkedHashMap<>();
    entry.put("peer", evidence.self().toString());
    entry.put("ring", evidence.ring().toString());
    entry.put("term", evidence.term());
    entry.put("leader", evidence.leader() == null ? null : evidence.leader().toString());
    entry.put("leaderless_ms", evidence.leaderlessMillis());
    entry.put("commit_index", evidence.commitIndex());
    entry.put("last_index", evidence.lastIndex());
    entry.put("voters", texts(evidence.voters()));
    entry.put("outgoing_voters", texts(evidence.outgoing()));
    entry.put("failure", evidence.failure());
    entry.put("withholds_vote", evidence.withholdsVote());
    return entry;
  }

  private static List<String> texts(Collection<PeerId> peers) {
    return peers.stream().sorted().map(PeerId::toString).toList();
  }

  private void recover(Request request, Consumer<Reply> reply) {
    node.recovery()
        .recover(outcome ->
            reply.accept(
                switch (outcome) {
                  case MetadataRecovery.Refused refused ->
                      Reply.error(409, "nothing was done: " + refused.why());
                  case MetadataRecovery.Started started -> {
                    Map<String, @Nullable Object> answer = describe(started.findings());
                    answer.put("followers", texts(started.followers()));
                    yield Reply.json(answer);
                  }
                }));
  }

  private void transfer(Request request, Consumer<Reply> reply) {
    String to = request.parameter("to");
    RaftStatus status = node.raft().status();
    PeerId peer = to == null ? null : new PeerId(to);
    if (peer == null || !status.voters().contains(peer)) {
      throw new IllegalArgumentException("'to' must be one of " + status.voters());
    }
    if (!status.self().equals(status.leader())) {
      reply.accept(Reply.error(409, "this node does not lead; ask " + status.leader()));
      return;
    }
    node.raft().transferLeadership(peer);
    reply.accept(Reply.json(Map.of("transferring_to", peer.toString())));
  }
}
