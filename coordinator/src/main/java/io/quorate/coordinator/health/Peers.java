package io.quorate.coordinator.health;

import io.quorate.environment.NodeAddress;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.sstable.EngineStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The distance and the health of each node, as this node sees them. All requests choose their
 * replicas, proposers and sources by this measure, and their timers follow it.
 *
 * <p>The figures come from the clock messages ({@link LinkWatch}). In a large cluster only some
 * nodes exchange these. The others count as typical for their data centre, unless they report in
 * gossip that they are sick.
 *
 * <p>Safe for concurrent use.
 */
public final class Peers {
  /** The {@link #distance} of another node in this rack. In a cloud, a rack is a zone. */
  public static final int IN_RACK = 1;

  /** The {@link #distance} of a node in another rack of this data centre. */
  public static final int IN_DATACENTER = 2;

  /** About the time that the JIT compiler and the caches of a node need under load. */
  private static final long SLOW_START_NANOS = 30_000_000_000L;

  /** A longer sync is a hang, which says nothing about the next sync. */
  private static final long HANG_NANOS = TimeUnit.SECONDS.toNanos(EngineStatus.HANG_SECONDS);

  /** The reasons for which requests avoid a node that is up. */
  public enum Trouble {
    /** Its syncs take much longer than those of its neighbours, or its merges are far behind. */
    SLOW_DISK,
    /** Its commit log or its flushes fail, mostly because its disk is nearly full. */
    REFUSING_DISK,
    /** Its disk hangs, or does not even take the metadata. */
    STALLED_DISK,
    /** Its member of the metadata ring has stopped, so it takes no metadata until a restart. */
    STOPPED_RAFT,
    /** All its messages are late, because of its network or its processor. */
    SLOW_NODE,
    /** Its clock is so far ahead that it gives no timestamps, and so can propose no update. */
    WRONG_CLOCK,
    /** The link to it is much slower than the other links to its data centre. */
    SLOW_LINK,
    /** Its messages arrive, but it gets none from this node. */
    DEAF,
    /** Its messages do not arrive. */
    SILENT
  }

  /**
   * The measured link to a node.
   *
   * @param syncNanos the time of a sync at that node
   * @param trouble as this node has found it; null if there is none
   * @param troubledNanos the time for which its symptoms have lasted
   */
  public record Link(
      NodeInfo node,
      long roundTripNanos,
      long syncNanos,
      @Nullable Trouble trouble,
      long troubledNanos) {}

  /**
   * @param typical the quickest sound link to each data centre
   * @param leastNanos the shortest round trip to each data centre, also of a link with a trouble
   */
  private record Measures(
      Map<UUID, Link> links, Map<String, Link> typical, Map<String, Long> leastNanos) {}

  private final UUID hostId;
  private final Supplier<ClusterMetadata> metadata;
  private final Map<UUID, Trouble> reported = new ConcurrentHashMap<>(); // never iterated
  private final Map<UUID, Long> upSinceNanos = new ConcurrentHashMap<>(); // never iterated
  private volatile Predicate<UUID> alive = node -> true;
  private volatile Measures measures = new Measures(Map.of(), Map.of(), Map.of());

  public Peers(UUID hostId, Supplier<ClusterMetadata> metadata) {
    this.hostId = hostId;
    this.metadata = metadata;
  }

  public void useLiveness(Predicate<UUID> isAlive) {
    alive = isAlive;
  }

  /** Returns false if the messages to a node are lost, because it is down or its link is. */
  public boolean isReachable(NodeAddress address) {
    NodeInfo node = metadata.get().memberAt(address);
    return node == null || (alive.test(node.hostId()) && !isCutOff(node));
  }

  /** Returns whether the link to a node is broken, which is worse than any other sickness. */
  public boolean isCutOff(NodeInfo node) {
    Link link = measures.links().get(node.hostId());
    return link != null && (link.trouble() == Trouble.DEAF || link.trouble() == Trouble.SILENT);
  }

  /**
   * @param links this node is among them
   */
  public void publish(Map<UUID, Link> links) {
    Map<String, Link> typical = new HashMap<>();
    Map<String, Long> leastNanos = new HashMap<>();
    for (Link link : links.values()) {
      if (link.roundTripNanos() > 0) {
        leastNanos.merge(link.node().datacenter(), link.roundTripNanos(), Math::min);
      }
      if (link.trouble() == null && !link.node().hostId().equals(hostId)) {
        typical.merge(
            link.node().datacenter(),
            link,
            (one, other) -> one.roundTripNanos() <= other.roundTripNanos() ? one : other);
      }
    }
    measures = new Measures(links, typical, leastNanos);
  }

  /** Records the trouble that a node reports about itself; null if it reports none. */
  public void report(UUID node, @Nullable Trouble trouble) {
    if (trouble == null) {
      reported.remove(node);
    } else {
      reported.put(node, trouble);
    }
  }

  /** Begins the slow start of a node that has come up while the cluster is busy. */
  public void startSlowly(UUID node, long nowNanos) {
    upSinceNanos.put(node, nowNanos);
  }

  /**
   * Returns whether a read should prefer other replicas, because a node is still cold. The share of
   * such reads falls from all to none, as with the slow start of a load balancer.
   */
  public boolean isSpared(NodeInfo node, long nowNanos) {
    Long sinceNanos = upSinceNanos.get(node.hostId());
    if (sinceNanos == null) {
      return false;
    } else if (nowNanos - sinceNanos >= SLOW_START_NANOS) {
      upSinceNanos.remove(node.hostId(), sinceNanos);
    }
    long scatteredNanos = Math.floorMod(nowNanos * 0x9E3779B97F4A7C15L, SLOW_START_NANOS);
    return scatteredNanos > nowNanos - sinceNanos;
  }

  /** Returns the trouble that a node reports about itself; null if it reports none. */
  public @Nullable Trouble reportOf(UUID node) {
    return reported.get(node);
  }

  /** Returns whether a node, which may be this one, reports that it cannot store the metadata. */
  public boolean isStalled(UUID node) {
    Trouble trouble = reported.get(node);
    return trouble == Trouble.STALLED_DISK || trouble == Trouble.STOPPED_RAFT;
  }

  /** Returns whether this node cannot store the metadata, and so cannot catch up. */
  public boolean isSelfStalled() {
    return isStalled(hostId);
  }

  /** Returns whether a node, which may be this one, reports that it cannot store rows. */
  public boolean refusesRows(UUID node) {
    return isStalled(node) || reported.get(node) == Trouble.REFUSING_DISK;
  }

  /** Returns the measured links. This node is among them, with its own trouble. */
  public Collection<Link> links() {
    return measures.links().values();
  }

  /** Returns the figures of this node itself; null before the first ones. */
  public @Nullable Link own() {
    return measures.links().get(hostId);
  }

  private @Nullable Link link(NodeInfo node) {
    Measures now = measures;
    Link link = now.links().get(node.hostId());
    return link != null ? link : now.typical().get(node.datacenter());
  }

  /** Returns whether requests should avoid a node, which may be this one. */
  public boolean isSick(NodeInfo node) {
    Link link = measures.links().get(node.hostId());
    return (link != null && link.trouble() != null) || reported.containsKey(node.hostId());
  }

  /**
   * Returns whether a node should not lead the metadata ring. That includes this node while a live
   * one does not hear it: that node would get no new metadata, and requests would wait there.
   */
  public boolean isUnfitToLead(NodeInfo node, Predicate<UUID> isAlive) {
    return isSick(node)
        || (node.hostId().equals(hostId)
            && links().stream()
                .filter(link -> isCutOff(link.node()))
                .anyMatch(link -> isAlive.test(link.node().hostId())));
  }

  /** Returns the time of a message to a node and back; 0 while it is unknown. */
  public long roundTripNanos(NodeInfo node) {
    Link link = link(node);
    return link == null ? 0 : link.roundTripNanos();
  }

  /** Returns the shortest round trip to any node of a data centre; 0 while it is unknown. */
  public long leastRoundTripNanos(String datacenter) {
    return measures.leastNanos().getOrDefault(datacenter, 0L);
  }

  /**
   * Returns the time in which a node should acknowledge a write; 0 while it is unknown. A write may
   * wait for the sync that is under way, and then for its own.
   */
  public long writeNanos(NodeInfo node) {
    Link link = link(node);
    return link == null ? 0 : link.roundTripNanos() + 2 * Math.min(link.syncNanos(), HANG_NANOS);
  }

  /** Returns the longest {@link #writeNanos} of the nodes that are not sick, this one included. */
  public long longestWriteNanos() {
    long longest = 0;
    for (Link link : links()) {
      longest = isSick(link.node()) ? longest : Math.max(longest, writeNanos(link.node()));
    }
    return longest;
  }

  /**
   * Returns a number that is lower for a nearer node: 0 for this node, and more than {@link
   * #IN_DATACENTER} for other data centres, by their round trip.
   */
  public int distance(NodeInfo node) {
    Measures now = measures;
    Link own = now.links().get(hostId);
    NodeInfo self = own == null ? metadata.get().member(hostId) : own.node();
    if (node.hostId().equals(hostId)) {
      return 0;
    } else if (self == null || self.datacenter().equals(node.datacenter())) {
      return self != null && self.rack().equals(node.rack()) ? IN_RACK : IN_DATACENTER;
    }
    // In steps of powers of two, so that jitter does not change the order.
    Link typical = now.typical().get(node.datacenter());
    long millis = typical == null ? Integer.MAX_VALUE : typical.roundTripNanos() / 1_000_000;
    return IN_DATACENTER + 1 + Long.SIZE - Long.numberOfLeadingZeros(millis / 8);
  }

  /** Returns whether a node is in another data centre. */
  public boolean isInOtherRegion(NodeAddress address) {
    ClusterMetadata now = metadata.get();
    NodeInfo other = now.memberAt(address);
    NodeInfo self = other == null ? null : now.member(hostId);
    return other != null && self != null && !self.datacenter().equals(other.datacenter());
  }
}
