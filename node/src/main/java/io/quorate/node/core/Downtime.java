package io.quorate.node.core;

import io.quorate.gossip.Member;
import io.quorate.gossip.Membership;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.state.NodeService;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The time for which other nodes have been down. Changes of ownership, repair rounds and backups go
 * on without a node after some downtime. Each node counts, so that a new leader need not wait
 * again.
 *
 * <p>A node that is cut off or paused knows nothing about its peers. After an outage of the network
 * it finds them one by one, and the last ones would seem to have been down for all that time. So
 * only the time counts in which this node runs and knows a leader of the metadata ring.
 *
 * <p>Owned by the first shard.
 */
public final class Downtime implements NodeService, Membership.Listener {
  private static final long TICK_MILLIS = 500;

  private final NodeCore node;

  /** The times at which nodes were first found down, by {@link #watchedMillis()}. */
  private final Map<UUID, Long> downSinceMillis = new TreeMap<>();

  private long watchedMillis;

  public Downtime(NodeCore node) {
    this.node = node;
    node.membership().addListener(this);
  }

  @Override
  public void start() {
    node.ring().onNodes(_ -> node.shard().execute(this::followMembers));
    node.ring().whenPublished(this::followMembers);
    node.worker().every(TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS), this::tick);
  }

  /** Gossip reports no node that has been down since the start of this one. */
  private void followMembers() {
    ClusterMetadata metadata = node.metadata();
    downSinceMillis.keySet().removeIf(hostId -> metadata.member(hostId) == null);
    metadata.members().forEach(member -> millis(member.hostId()));
  }

  private void tick() {
    if (node.ring().hasLeader()) {
      watchedMillis += TICK_MILLIS;
    }
  }

  /** Returns the time for which this node has watched its peers. */
  public long watchedMillis() {
    return watchedMillis;
  }

  /** Returns the time for which a node has been down; -1 if it is alive. */
  public long millis(UUID hostId) {
    return node.isAlive(hostId)
        ? -1
        : watchedMillis - downSinceMillis.computeIfAbsent(hostId, _ -> watchedMillis);
  }

  /** Returns whether a node has been down for some time. */
  public boolean isAtLeast(UUID hostId, long nanos) {
    return !node.isAlive(hostId) && TimeUnit.MILLISECONDS.toNanos(millis(hostId)) >= nanos;
  }

  /** Returns the nodes that are down. */
  public Set<UUID> nodes() {
    return Collections.unmodifiableSet(downSinceMillis.keySet());
  }

  @Override
  public void onAlive(Member member) {
    downSinceMillis.remove(member.hostId());
  }

  @Override
  public void onDown(Member member) {
    downSinceMillis.putIfAbsent(member.hostId(), watchedMillis);
  }

  @Override
  public void onChange(Member member) {
    // Only liveness matters.
  }
}
