package io.quorate.node.core;

import io.quorate.environment.Endpoint;
import io.quorate.environment.NodeAddress;
import io.quorate.gossip.Member;
import io.quorate.gossip.Membership;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftCore;
import io.quorate.raft.RaftStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The names of the nodes in the metadata ring. A name belongs to one host ID, so a voter keeps its
 * vote when it moves, and the next node at its address does not inherit it.
 *
 * <p>A node is named by its host ID. But the voters that form the ring are configured by address.
 * They keep that first address as their name.
 *
 * <p>Owned by the first shard, except for the labels.
 */
public final class RaftNames {
  /** More than a cluster has nodes. */
  private static final int MAX_SENDERS = 4_096;

  private final RaftMetadataRing ring;
  private final Membership gossip;
  private final NodeAddress self;

  /** The last sender under each name, and the last name of each sender. Never iterated. */
  private final Map<PeerId, NodeAddress> senders = new HashMap<>();

  private final Map<NodeAddress, PeerId> lastNames = new HashMap<>();

  private ClusterMetadata indexed = ClusterMetadata.EMPTY;
  private final Map<PeerId, NodeInfo> members = new HashMap<>(); // never iterated
  private volatile Map<PeerId, PeerId> labels = Map.of();

  RaftNames(RaftMetadataRing ring, Membership gossip, NodeAddress self) {
    this.ring = ring;
    this.gossip = gossip;
    this.self = self;
  }

  /** Returns the name of a configured voter. */
  public static PeerId ofAddress(Endpoint address) {
    return new PeerId(address.toString());
  }

  public PeerId own() {
    PeerId name = of(self);
    lastNames.put(self, name);
    return name;
  }

  public PeerId of(NodeAddress node) {
    ClusterMetadata metadata = metadata();
    UUID hostId = node.hostId();
    if (hostId == null) {
      return ofAddress(node.endpoint());
    }
    NodeInfo member = metadata.member(hostId);
    if (member != null) {
      return RaftMetadataRing.peer(member);
    }
    PeerId last = lastNames.get(node);
    if (last != null && metadata.isRemoved(hostId) && !members.containsKey(last)) {
      return last; // it may still have to hand over its vote
    }
    PeerId address = ofAddress(node.endpoint());
    boolean isFounder =
        metadata.members().isEmpty() || (metadata.removed().isEmpty() && isVoter(address));
    return !members.containsKey(address) && isFounder ? address : new PeerId(hostId.toString());
  }

  /** Returns whether the log of this node names another one, as a member or as a first voter. */
  public boolean isKnown(NodeAddress node) {
    UUID hostId = node.hostId();
    ClusterMetadata metadata = metadata();
    return isVoter(of(node))
        || (hostId != null && (metadata.member(hostId) != null || metadata.isRemoved(hostId)));
  }

  private boolean isVoter(PeerId name) {
    RaftCore core = ring.raft().core();
    return core != null && core.configuration().isVoter(name);
  }

  /** Returns the name of a node that has sent a message, and notes it for the answer. */
  public PeerId ofSender(NodeAddress sender) {
    if (lastNames.size() >= MAX_SENDERS) {
      senders.clear();
      lastNames.clear();
    }
    PeerId name = of(sender);
    senders.put(name, sender);
    PeerId last = lastNames.put(sender, name);
    if (last != null && !last.equals(name) && isVoter(last) && isVoter(name)) {
      ring.raft().recount();
    }
    return name;
  }

  /** Returns the node with a name; null if the name is an unknown host ID, or is invalid. */
  public @Nullable NodeAddress addressOf(PeerId name) {
    NodeAddress sender = senders.get(name);
    if (sender != null && of(sender).equals(name)) {
      return sender;
    }
    metadata();
    NodeInfo member = members.get(name);
    if (member != null) {
      return member.address();
    }
    for (Member gossiped : gossip.members()) {
      if (gossip.isAlive(gossiped.hostId()) && of(gossiped.address()).equals(name)) {
        return gossiped.address();
      }
    }
    return sender != null ? sender : parse(name);
  }

  private static @Nullable NodeAddress parse(PeerId name) {
    try {
      Endpoint address = Endpoint.parse(name.name(), 0);
      return address.port() == 0 ? null : NodeAddress.anyAt(address);
    } catch (IllegalArgumentException invalid) {
      return null;
    }
  }

  private ClusterMetadata metadata() {
    ClusterMetadata now = ring.ordered();
    if (!now.hasSameNodes(indexed)) {
      members.clear();
      now.members().forEach(member -> members.put(RaftMetadataRing.peer(member), member));
      labels = labels(now);
    }
    indexed = now;
    return now;
  }

  private static Map<PeerId, PeerId> labels(ClusterMetadata metadata) {
    Map<Endpoint, Long> counts =
        metadata.members().stream()
            .collect(Collectors.groupingBy(NodeInfo::internode, Collectors.counting()));
    Map<PeerId, PeerId> labels = new HashMap<>();
    for (NodeInfo member : metadata.members()) {
      boolean isClear = counts.getOrDefault(member.internode(), 0L) == 1;
      labels.put(
          RaftMetadataRing.peer(member),
          isClear ? ofAddress(member.internode()) : new PeerId(member.hostId().toString()));
    }
    return labels;
  }

  /** Returns the name for operators: the present address, or the host ID if two nodes have that. */
  public PeerId label(PeerId name) {
    return labels.getOrDefault(name, name);
  }

  public PeerId label(NodeInfo member) {
    return label(RaftMetadataRing.peer(member));
  }

  /** Returns the state of the ring with {@linkplain #label labels}. */
  public RaftStatus labelledStatus() {
    return ring.raft().status().renamed(this::label);
  }
}
