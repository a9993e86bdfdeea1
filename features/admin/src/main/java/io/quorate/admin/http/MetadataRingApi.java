package io.quorate.admin.http;

import io.quorate.admin.api.RingAnswers;
import io.quorate.admin.api.RingAnswers.ElectionTimer;
import io.quorate.admin.api.RingAnswers.MemberState;
import io.quorate.admin.api.RingAnswers.RaftMember;
import io.quorate.admin.api.RingAnswers.RaftState;
import io.quorate.admin.api.RingAnswers.RecentLog;
import io.quorate.admin.api.RingAnswers.Recovered;
import io.quorate.admin.api.RingAnswers.Survey;
import io.quorate.admin.api.RingAnswers.Transfer;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.environment.FileSystem;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Requester;
import io.quorate.node.core.NodeCore;
import io.quorate.node.metadata.MetadataRecovery;
import io.quorate.raft.LogTail;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftStatus;
import io.quorate.raft.RecoveryPlan;
import io.quorate.raft.RingEvidence;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The metadata ring. */
final class MetadataRingApi {
  /** A repair round adds two entries for each node. The entries before it should be seen too. */
  private static final int LOG_ENTRIES = 60;

  private static final String CONSENT_FILE = "majority-is-lost";

  private final NodeCore node;
  private final MetadataRecovery recovery;
  private final Executor thread;

  MetadataRingApi(NodeCore node, MetadataRecovery recovery) {
    this.node = node;
    this.recovery = recovery;
    this.thread = node.environment().background().serial("recovery");
  }

  void addTo(AdminServer server) {
    server.answer(RingAnswers.RAFT, request -> raft());
    server.add(
        RingAnswers.RAFT_LOG,
        (request, reply) -> node.ring().raft().tail(LOG_ENTRIES, tail -> reply.accept(log(tail))));
    server.add(RingAnswers.TRANSFER, this::transfer);
    server.add(
        RingAnswers.SURVEY,
        (request, reply) -> recovery.collect(findings -> reply.json(describe(findings))));
    server.add(RingAnswers.RECOVER, this::recover);
  }

  private RaftState raft() {
    RaftStatus status = node.raftNames().labelledStatus();
    Map<PeerId, NodeInfo> nodes = nodes();
    return new RaftState(
        status.self(),
        status.ring().toString(),
        status.role().name(),
        status.term(),
        status.leader(),
        status.commitIndex(),
        status.appliedIndex(),
        status.lastIndex(),
        status.snapshotIndex(),
        status.leaderChanges(),
        List.copyOf(status.voters()),
        List.copyOf(status.outgoingVoters()),
        status.stateDiffersAt(),
        members(status, nodes),
        warnings(status, nodes),
        status.failure());
  }

  private Reply log(@Nullable LogTail tail) {
    return tail == null
        ? Reply.error(
            503,
            "this node does not take part in the metadata ring now; 'nodetool info'"
                + " shows its state")
        : Reply.json(
            new RecentLog(
                node.raftNames().labelledStatus().self(),
                tail.role().name(),
                tail.term(),
                label(tail.leader()),
                tail.commitIndex(),
                tail.entries().stream().map(EntryText::describe).toList(),
                label(tail.vote()),
                timer(tail.countdown())));
  }

  private static @Nullable ElectionTimer timer(LogTail.@Nullable Countdown countdown) {
    return countdown == null
        ? null
        : new ElectionTimer(
            countdown.remainingNanos() / 1_000_000, countdown.timeoutNanos() / 1_000_000);
  }

  private Map<PeerId, NodeInfo> nodes() {
    Map<PeerId, NodeInfo> nodes = new TreeMap<>();
    node.ring().metadata().members().forEach(info -> nodes.put(node.raftNames().label(info), info));
    return nodes;
  }

  /** Describes the voters, the other nodes of the cluster, and the followers of this leader. */
  private List<RaftMember> members(RaftStatus status, Map<PeerId, NodeInfo> nodes) {
    Map<PeerId, RaftStatus.PeerStatus> followers = new TreeMap<>();
    status.peers().forEach(peer -> followers.put(peer.peer(), peer));
    Set<PeerId> all = new TreeSet<>(nodes.keySet());
    all.addAll(status.voters());
    all.addAll(status.outgoingVoters());
    all.addAll(followers.keySet());
    List<RaftMember> members = new ArrayList<>();
    for (PeerId peer : all) {
      NodeInfo info = nodes.get(peer);
      RaftStatus.PeerStatus follower = followers.get(peer);
      boolean isSelf = peer.equals(status.self());
      Long matchIndex = follower == null ? null : follower.matchIndex();
      Long lag = follower == null ? null : follower.lag();
      members.add(
          new RaftMember(
              peer,
              kind(status, peer),
              info != null && info.isWitness(),
              info == null ? null : info.datacenter(),
              info == null ? null : info.rack(),
              info == null ? "UNKNOWN" : node.statusOf(info),
              isSelf ? Long.valueOf(status.lastIndex()) : matchIndex,
              isSelf && peer.equals(status.leader()) ? Long.valueOf(0) : lag,
              isSelf || (follower != null && follower.isActive())));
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

  private Survey describe(MetadataRecovery.Findings findings) {
    RecoveryPlan plan = findings.plan();
    Map<PeerId, Long> dropped = new TreeMap<>();
    plan.dropped().forEach((name, entries) -> dropped.put(node.raftNames().label(name), entries));
    return new Survey(
        plan.ring().toString(),
        plan.refusal() == null,
        plan.refusal(),
        label(plan.founder()),
        plan.certainIndex(),
        plan.uncertain(),
        dropped,
        sorted(plan.answering()),
        sorted(plan.lost()),
        findings.answers().values().stream().map(this::describe).toList(),
        sorted(findings.silent()));
  }

  private MemberState describe(RingEvidence evidence) {
    return new MemberState(
        node.raftNames().label(evidence.self()),
        evidence.ring().toString(),
        evidence.term(),
        label(evidence.leader()),
        evidence.leaderlessMillis(),
        evidence.commitIndex(),
        evidence.lastIndex(),
        sorted(evidence.voters()),
        sorted(evidence.outgoing()),
        evidence.failure(),
        evidence.withholdsVote());
  }

  private @Nullable PeerId label(@Nullable PeerId name) {
    return name == null ? null : node.raftNames().label(name);
  }

  private List<PeerId> sorted(Collection<PeerId> peers) {
    return peers.stream().map(node.raftNames()::label).sorted().toList();
  }

  /**
   * Without a majority, nobody can confirm a login: the role may have been dropped while this node
   * was cut off. The new ring would bring it back, and stop the other voters. So the operator also
   * has to prove access to this machine.
   */
  private void recover(Request request, Responder reply) {
    Procedure steps = Procedure.steps();
    if (!request.requester().equals(Requester.NODE)) {
      steps = steps.on(thread, this::useUpConsent);
    }
    steps
        .run(() -> recover(reply))
        .ifFailed(why -> reply.error(409, "nothing was done: " + why))
        .start(node.environment().shards().currentOrFirst());
  }

  private void useUpConsent() throws IOException {
    FileSystem files = node.environment().files();
    Path directory = node.config().dataDirectory();
    Path consent = directory.resolve(CONSENT_FILE);
    if (!files.exists(consent)) {
      throw new IOException(
          "a login is not enough for a recovery, because the roles of this node may be outdated."
              + " On its machine, create the file "
              + consent
              + ", and repeat the command");
    }
    files.delete(consent);
    files.syncDirectory(directory);
  }

  private void recover(Responder reply) {
    recovery.recover(outcome -> {
      switch (outcome) {
        case MetadataRecovery.Refused refused ->
            reply.error(409, "nothing was done: " + refused.why());
        case MetadataRecovery.Unknown unknown ->
            reply.error(
                503,
                "the outcome is unknown: "
                    + label(unknown.founder())
                    + " has not confirmed the new ring; run 'nodetool metadata status'");
        case MetadataRecovery.Started started ->
            reply.json(new Recovered(describe(started.findings()), sorted(started.followers())));
      }
    });
  }

  private void transfer(Request request, Responder reply) {
    String to = request.parameter("to");
    RaftStatus status = node.raftNames().labelledStatus();
    PeerId peer = to == null ? null : new PeerId(to);
    if (peer == null || !status.voters().contains(peer)) {
      throw new IllegalArgumentException("'to' must be one of " + status.voters());
    }
    if (!status.self().equals(status.leader())) {
      reply.error(409, "this node is not the leader of the metadata ring; ask " + status.leader());
      return;
    }
    RaftNode raft = node.ring().raft();
    raft.status().voters().stream()
        .filter(voter -> peer.equals(label(voter)))
        .findFirst()
        .ifPresent(raft::transferLeadership);
    reply.json(new Transfer(peer));
  }
}
