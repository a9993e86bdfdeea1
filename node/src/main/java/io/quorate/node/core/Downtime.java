package io.quorate.node.core;

import io.quorate.gossip.Member;
import io.quorate.gossip.Membership;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.state.NodeService;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The time for which nodes have been down, or unable to store ({@link DiskReport}). Changes of
 * ownership, repair rounds, backups and restores go on without a node after some downtime. Each
 * node counts, so that a new leader need not wait again.
 *
 * <p>A node that is cut off or paused knows nothing about its peers. After an outage of the network
 * it finds them one by one, and the last ones would seem to have been down for all that time. The
 * same holds after an outage of all disks. So only the time counts in which this node runs, stores
 * the metadata, and knows a leader of the metadata ring.
 *
 * <p>Owned by the first shard.
 */
public final class Downtime implements NodeService, Membership.Listener {
  private static final long TICK_MILLIS = 500;

  private final NodeCore node;
  private final Outages dead;
  private final Outages withoutMetadata;
  private final Outages withoutRows;
  private final List<Outages> all;

  private long watchedMillis;

  /** The nodes that lack one ability. */
  private final class Outages {
    final Predicate<UUID> isAble;

    /** The times at which the nodes were first found so, by {@link #watchedMillis()}. */
    final Map<UUID, Long> sinceMillis = new TreeMap<>();

    Outages(Predicate<UUID> isAble) {
      this.isAble = isAble;
    }

    long millis(UUID hostId) {
      if (isAble.test(hostId)) {
        sinceMillis.remove(hostId);
        return -1;
      }
      return watchedMillis - sinceMillis.computeIfAbsent(hostId, _ -> watchedMillis);
    }
  }

  public Downtime(NodeCore node) {
    this.node = node;
    dead = new Outages(node::isAlive);
    withoutMetadata = new Outages(node::storesMetadata);
    withoutRows = new Outages(node::storesRows);
    all = List.of(dead, withoutMetadata, withoutRows);
    node.membership().addListener(this);
  }

  @Override
  public void start() {
    node.ring().onNodes(_ -> node.shard().execute(this::forgetRemoved));
    node.ring().whenPublished(this::followMembers);
    node.worker().every(TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS), this::tick);
  }

  /** A backup may still await a removed node. Its question then begins the count again. */
  private void forgetRemoved() {
    ClusterMetadata metadata = node.metadata();
    all.forEach(each -> each.sinceMillis.keySet().removeIf(id -> metadata.member(id) == null));
  }

  private void followMembers() {
    node.metadata().members().forEach(member -> follow(member.hostId()));
  }

  private void follow(UUID hostId) {
    for (Outages each : all) {
      each.millis(hostId);
    }
  }

  private void tick() {
    followMembers();
    if (node.ring().hasLeader() && node.storesMetadata(node.hostId())) {
      watchedMillis += TICK_MILLIS;
    }
  }

  /** Returns the time for which this node has watched its peers. */
  public long watchedMillis() {
    return watchedMillis;
  }

  /** Returns the time for which a node has been down or unable to store rows; -1 if it works. */
  public long millis(UUID hostId) {
    return withoutRows.millis(hostId);
  }

  /** As {@link #millis}, for work in which a node has to store only the metadata. */
  public long stalledMillis(UUID hostId) {
    return withoutMetadata.millis(hostId);
  }

  /** Returns the time for which gossip has missed a node; -1 if it is alive. */
  public long deadMillis(UUID hostId) {
    return dead.millis(hostId);
  }

  /** Returns whether a node has been down or unable to store rows for some time. */
  public boolean isAtLeast(UUID hostId, long nanos) {
    return TimeUnit.MILLISECONDS.toNanos(millis(hostId)) >= nanos;
  }

  /** Returns the nodes that are down, or cannot store the metadata. */
  public Set<UUID> nodes() {
    return Collections.unmodifiableSet(withoutMetadata.sinceMillis.keySet());
  }

  @Override
  public void onAlive(Member member) {
    follow(member.hostId());
  }

  @Override
  public void onDown(Member member) {
    follow(member.hostId());
  }

  @Override
  public void onChange(Member member) {
    // The next tick finds the state of its disk.
  }
}
