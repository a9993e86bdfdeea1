package io.quorate.metadata.old;

import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.Persistent;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The old rules for nodes and joining nodes. */
record OldNodes(Topology topology, long epoch) {
  @Nullable Topology register(NodeInfo node, boolean rowsMayExist) {
    NodeInfo known = topology.nodes().get(node.hostId());
    boolean isNewOwner = known == null && !node.isWitness();
    if (node.equals(known)
        || (known != null && known.isWitness() != node.isWitness())
        || (known != null && !node.isWitness() && !known.samePlacement(node))
        || (isNewOwner
            && (rowsMayExist
                || !topology.transitions().isEmpty()
                || !topology.joiningNodes().isEmpty()))
        || rejects(node, topology.replacementsOf(node.hostId()))) {
      return null;
    }
    return topology
        .withNodes(Persistent.map(topology.nodes()).plus(node.hostId(), node))
        .ownedSince(isNewOwner ? epoch : topology.ownershipEpoch());
  }

  boolean rejects(NodeInfo node, Set<UUID> samePlace) {
    SortedMap<UUID, NodeInfo> members = topology.members();
    NodeInfo known = members.get(node.hostId());
    boolean keepsName =
        Release.V0_4.hasRunOn(members.values())
            && known != null
            && known.raftName().equals(node.raftName());
    Predicate<NodeInfo> isOther =
        other -> !other.hostId().equals(node.hostId()) && !samePlace.contains(other.hostId());
    Predicate<NodeInfo> collides =
        other ->
            (!keepsName && other.internode().equals(node.internode()))
                || (!keepsName && other.raftName().equals(node.raftName()))
                || (!node.name().isEmpty() && node.name().equals(other.name()));
    return topology.removed().contains(node.hostId())
        || members.values().stream().anyMatch(isOther.and(collides))
        || Stream.concat(
                members.values().stream(),
                topology.transitions().stream().flatMap(transition -> transition.nodes().stream()))
            .filter(isOther)
            .flatMap(other -> other.tokens().stream())
            .anyMatch(new HashSet<>(node.tokens())::contains);
  }

  @Nullable Topology add(MetadataChange.AddJoiningNode change) {
    JoiningNode joiningNode = change.joiningNode();
    UUID replaced = joiningNode.replaced();
    SortedMap<UUID, NodeInfo> members = topology.members();
    boolean fits =
        replaced == null
            ? change.knownMembers() == members.size()
            : topology.nodes().containsKey(replaced) && topology.replacementsOf(replaced).isEmpty();
    return !fits
            || members.containsKey(joiningNode.hostId())
            || rejects(joiningNode.node(), replaced == null ? Set.of() : Set.of(replaced))
        ? null
        : topology.with(
            Persistent.map(topology.joiningNodes()).plus(joiningNode.hostId(), joiningNode));
  }

  @Nullable Topology drop(UUID hostId) {
    if (!topology.joiningNodes().containsKey(hostId)) {
      return null;
    }
    Topology dropped = topology.withoutJoiningNodes(hostId::equals);
    Transition joining = topology.transitionOf(hostId);
    return joining == null ? dropped : new OldNodes(dropped, epoch).cancel(joining.number(), true);
  }

  @Nullable Topology cancel(long number, boolean keepsJoiningNodes) {
    Transition now = topology.transition(number);
    if (now == null || now.step() != Transition.Step.WRITE_BOTH) {
      return null;
    }
    Topology cancelled = topology.without(now).ownedSince(epoch);
    return keepsJoiningNodes ? cancelled : cancelled.withoutJoiningNodes(now::isOf);
  }
}
