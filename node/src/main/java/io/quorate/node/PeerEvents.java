package io.quorate.node;

import io.quorate.coordinator.clock.ClusterClock;
import io.quorate.coordinator.health.Peers;
import io.quorate.gossip.Member;
import io.quorate.gossip.Membership;
import io.quorate.node.clients.Clients;
import io.quorate.node.core.DiskReport;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.data.HintedHandoff;
import java.util.Arrays;

/**
 * Tells hints, clock, {@link Peers} and clients when gossip finds that another node is up, down or
 * sick. Owned by the shard of gossip.
 */
final class PeerEvents implements Membership.Listener {
  private final NodeCore node;
  private final Membership membership;
  private final HintedHandoff hints;
  private final ClusterClock clock;
  private final Peers peers;
  private final Clients clients;

  PeerEvents(NodeCore node, DataParts data, Clients clients) {
    this.node = node;
    this.membership = node.membership();
    this.hints = data.hints();
    this.clock = data.clock();
    this.peers = node.internode().peers();
    this.clients = clients;
  }

  @Override
  public void onAlive(Member member) {
    node.internode().nodeUp(member.hostId());
    hints.targetAlive(member.hostId());
    clock.nodeUp(member.hostId());
    if (node.engine().pacer().isYielding()) {
      peers.startSlowly(member.hostId(), node.clock().nanos());
    }
    reportHealth(member);
    clients.nodeChanged(member);
  }

  @Override
  public void onDown(Member member) {
    hints.targetDown(member.hostId());
    clock.nodeDown(member.hostId());
    node.internode().nodeDown(member.hostId());
    peers.report(member.hostId(), null);
    clients.nodeChanged(member);
  }

  @Override
  public void onChange(Member member) {
    if (membership.isAlive(member.hostId())) {
      reportHealth(member);
      clients.nodeChanged(member);
    }
  }

  /** A trouble that only a later release knows counts as none. */
  private void reportHealth(Member member) {
    Peers.Trouble ofDisk = DiskReport.troubleOf(member.storage());
    peers.report(
        member.hostId(),
        ofDisk != null
            ? ofDisk
            : Arrays.stream(Peers.Trouble.values())
                .filter(trouble -> trouble.name().equals(member.health()))
                .findAny()
                .orElse(null));
  }
}
