package io.quorate.node.metadata;

import io.netty.buffer.ByteBufUtil;
import io.quorate.coordinator.health.Peers;
import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Environment;
import io.quorate.environment.NodeAddress;
import io.quorate.gossip.Member;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.core.DiskReport;
import io.quorate.node.core.Downtime;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.RaftMetadataRing;
import io.quorate.node.core.RaftNames;
import io.quorate.node.identity.OtherClusters;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.ServiceGroup;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftConfig;
import io.quorate.raft.RaftNode;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts with which a node is a member of the metadata ring. */
public record MetadataParts(
    VotingRight votingRight,
    MetadataRecovery recovery,
    Downtime downtime,
    RingEvents events,
    List<NodeService> metadataServices)
    implements ServiceGroup {
  private static final Logger log = LoggerFactory.getLogger(MetadataParts.class);

  /**
   * Also creates the Raft node, and gives it to {@link NodeCore#ring}.
   *
   * @param files encrypts the log if the node encrypts its files
   */
  public static MetadataParts of(
      NodeCore node,
      Environment files,
      MembershipRecord record,
      OtherClusters clusters,
      RingEvents events) {
    createRaft(node, files, clusters, events);
    MetadataRecovery recovery = new MetadataRecovery(node, clusters);
    Downtime downtime = new Downtime(node);
    return new MetadataParts(
        new VotingRight(
            node, firstVoters(node), record, clusters, recovery, () -> liveMembers(node)),
        recovery,
        downtime,
        events,
        List.of(new DiskReport(node), downtime, new MetadataVoters(node)));
  }

  private static void createRaft(
      NodeCore node, Environment files, OtherClusters clusters, RingEvents events) {
    int snapshotEntries = node.config().metadataRing().snapshotEntries();
    // The address may be the name of another voter. The log has the name of this node.
    RaftConfig raftConfig =
        RaftConfig.of(new PeerId(node.hostId().toString()), firstVoters(node))
            .withSnapshots(snapshotEntries, snapshotEntries / 10);
    RaftNode raft =
        new RaftNode(
            files,
            node.shard(),
            node.config().dataDirectory().resolve("metadata"),
            raftConfig,
            node.ring(),
            (to, message) -> send(node, to, message),
            events);
    Peers peers = node.internode().peers();
    node.ring().setRaft(raft, node::isAlive, peers::longestWriteNanos);
    RaftNames names = node.raftNames();
    raft.ownName(names::own);
    raft.contacts(() -> contacts(node));
    raft.membersAhead(() -> membersAhead(node));
    raft.liveMembers(() -> {
      Set<PeerId> live = liveMembers(node);
      live.add(names.own());
      return node.life().isNormal() ? live : Set.of(); // a start must not wait for the ring
    });
    raft.sickMembers(() ->
        node.metadata().members().stream()
            .filter(member -> peers.isUnfitToLead(member, node::isAlive))
            .map(RaftMetadataRing::peer)
            .toList());
    node.internode()
        .onOneWay(
            Verb.RAFT,
            ByteBufUtil::getBytes,
            (from, message) -> node.shard().dispatch(() -> receive(node, clusters, from, message)));
  }

  /**
   * A node that joins has no cluster ID yet, so it must be heard without one. But the first leader
   * of another cluster has none either. So a sender that nothing vouches for may only learn.
   */
  private static void receive(
      NodeCore node, OtherClusters clusters, NodeAddress from, byte[] message) {
    RaftNames names = node.raftNames();
    boolean isStranger = clusters.isUnproven(from.hostId()) && !names.isKnown(from);
    node.ring()
        .raft()
        .receive(names.ofSender(from), RaftNames.ofAddress(from.endpoint()), isStranger, message);
  }

  /**
   * Returns the configured voters that form the ring. A node that replaces another one does not
   * count itself, since its address may be that of the dead voter.
   */
  private static List<PeerId> firstVoters(NodeCore node) {
    List<PeerId> voters =
        node.config().metadataRing().voters().stream().map(RaftNames::ofAddress).toList();
    List<PeerId> others =
        voters.stream().filter(voter -> !voter.equals(RaftMetadataRing.peer(node.self()))).toList();
    return node.config().joining().replaceNode() == null || others.isEmpty() ? voters : others;
  }

  private static void send(NodeCore node, PeerId to, byte[] message) {
    NodeAddress address = node.raftNames().addressOf(to);
    if (address == null) {
      log.debug("dropping a message to {}, which is no known member of the metadata ring", to);
    } else {
      node.internode().sendOneWay(address, Verb.RAFT, message);
    }
  }

  /** Returns the seeds and the live nodes known by gossip, for a Raft node that has no leader. */
  private static Set<PeerId> contacts(NodeCore node) {
    Set<PeerId> contacts = liveMembers(node);
    node.config().seeds().forEach(seed -> contacts.add(RaftNames.ofAddress(seed)));
    return contacts;
  }

  /** Returns the live nodes that gossip a later epoch, first those of this data centre. */
  private static List<PeerId> membersAhead(NodeCore node) {
    ClusterMetadata own = node.ring().ordered();
    if (own.members().isEmpty()) {
      return List.of();
    }
    return node.membership().members().stream()
        .filter(member -> member.metadataEpoch() > own.epoch() && node.isAlive(member.hostId()))
        .sorted(
            Comparator.comparing(member -> !member.datacenter().equals(node.self().datacenter())))
        .map(member -> node.raftNames().of(member.address()))
        .toList();
  }

  /** Returns the other nodes that are alive according to gossip. */
  private static Set<PeerId> liveMembers(NodeCore node) {
    Set<PeerId> live = new TreeSet<>();
    for (Member member : node.membership().members()) {
      if (node.membership().isAlive(member.hostId()) && !member.hostId().equals(node.hostId())) {
        live.add(node.raftNames().of(member.address()));
      }
    }
    return live;
  }
}
