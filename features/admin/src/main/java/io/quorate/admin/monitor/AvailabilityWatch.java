package io.quorate.admin.monitor;

import io.quorate.admin.api.OverviewAnswers.KeyspaceAvailability;
import io.quorate.admin.api.OverviewAnswers.WhatWorks;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.NodeCore;
import io.quorate.raft.PeerId;
import io.quorate.raft.RaftStatus;
import io.quorate.raft.Refusal;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The requests that work now, if this node coordinates them. It keeps the last {@link Availability}
 * until a node or a replica changes. Owned by the thread of {@link ProblemWatch}.
 */
public final class AvailabilityWatch {
  private final NodeCore node;
  private @Nullable Availability last;
  private List<KeyspaceAvailability> keyspaces = List.of();

  public AvailabilityWatch(NodeCore node) {
    this.node = node;
  }

  /** Returns null if this node was drained, because it no longer follows the other nodes. */
  @Nullable WhatWorks now(ClusterMetadata metadata, Set<UUID> refusingWrites) {
    if (node.life().isDraining()) {
      return null;
    }
    Set<UUID> down = new TreeSet<>();
    Set<PeerId> up = new TreeSet<>();
    for (NodeInfo member : metadata.members()) {
      if (node.isAlive(member.hostId())) {
        up.add(node.raftNames().label(member));
      } else {
        down.add(member.hostId());
      }
    }
    String datacenter = node.self().datacenter();
    Availability current = new Availability(metadata, datacenter, down, refusingWrites);
    if (last == null || !current.isSameAs(last)) {
      keyspaces = current.keyspaces();
    }
    last = current;
    String obstacle = schemaObstacle(node.raftNames().labelledStatus(), up);
    return new WhatWorks(
        datacenter,
        keyspaces,
        metadata.keyspaces().size() - keyspaces.size(),
        obstacle == null,
        obstacle);
  }

  /** Returns the reason why the schema cannot change through this node; null if it can. */
  private static @Nullable String schemaObstacle(RaftStatus raft, Set<PeerId> up) {
    for (List<PeerId> voters : List.of(raft.voters(), raft.outgoingVoters())) {
      long alive = voters.stream().filter(up::contains).count();
      int majority = voters.size() / 2 + 1;
      if (!voters.isEmpty() && alive < majority) {
        return "the metadata ring needs %d of its %d voters, and has %d"
            .formatted(majority, voters.size(), alive);
      }
    }
    if (raft.failure() != null) {
      return Refusal.NOT_RUNNING.explanation() + ": " + raft.failure();
    }
    PeerId leader = raft.leader();
    return leader != null && up.contains(leader) ? null : Refusal.NO_LEADER.explanation();
  }
}
