package io.quorate.coordinator.health;

import io.quorate.coordinator.health.Peers.Link;
import io.quorate.coordinator.health.Peers.Trouble;
import io.quorate.metadata.ring.NodeInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Judges the links of this node, and this node itself, by the clock messages. Something is slow
 * only in comparison: a node beside the other nodes of its data centre, and a link beside the other
 * links to the same data centre. So distance is no trouble, and neither are disks that are all
 * slow.
 *
 * <p>Example: A, B and C are in one data centre, and the network of C adds 100 ms. A and B each
 * have a neighbour at 1 ms, and say so in their messages. The nearest neighbour of C is at 200 ms.
 * So C finds that it is the sick one.
 *
 * <p>All times are microseconds. Does no I/O and reads no clock. Not thread-safe.
 */
public final class LinkWatch {
  /** A slow link or node takes this many times as long as the others, and a margin more. */
  private static final int SLOW_FACTOR = 3;

  private static final long NETWORK_MARGIN_MICROS = 30_000;
  private static final long DISK_MARGIN_MICROS = 100_000;

  /** A node answers a message at once if the sender has had none for this long. */
  public static final long ECHO_MICROS = 2_000_000;

  /** A link is broken if no message is confirmed for this long, beyond its round trip. */
  private static final long BROKEN_MICROS = ECHO_MICROS + 1_000_000;

  /** A trouble counts for this long after its last symptom, so that the load does not swing. */
  private static final long RECOVERY_MICROS = 5_000_000;

  private static final long FORGET_MICROS = 60_000_000;

  /** The most nodes to which a node sends clock messages in one graph of peers. */
  public static final int FAN_OUT = 16;

  /** Room for all nodes that this node sends clock messages to, or gets them from. */
  private static final int MAX_LINKS = 8 * FAN_OUT;

  /**
   * The figures that a node reports about itself; 0 while they are unknown.
   *
   * @param syncMicros the time of a sync of its commit log
   * @param nearestMicros the round trip to the nearest node of its data centre
   */
  public record Condition(int syncMicros, int nearestMicros) {
    static final Condition UNKNOWN = new Condition(0, 0);

    public Condition {
      if (syncMicros < 0 || nearestMicros < 0) {
        throw new IllegalArgumentException("a node reports negative times");
      }
    }
  }

  /** A trouble, and the time for which it has lasted. */
  private static final class Finding {
    @Nullable Trouble trouble;
    long sinceMicros;
    long seenMicros;

    void update(@Nullable Trouble symptom, long nowMicros) {
      if (symptom != null) {
        sinceMicros = trouble == null ? nowMicros : sinceMicros;
        seenMicros = nowMicros;
        trouble = symptom;
      } else if (nowMicros - seenMicros > RECOVERY_MICROS) {
        trouble = null;
      }
    }

    long lastedMicros() {
      return trouble == null ? 0 : seenMicros - sinceMicros;
    }
  }

  private static final class Watched {
    final LinkProbe probe;
    final Finding finding = new Finding();
    NodeInfo node;

    /** True from the time that the node is down until its next message. */
    boolean wasDown;

    Condition condition = Condition.UNKNOWN;

    Watched(NodeInfo node, LinkProbe probe) {
      this.node = node;
      this.probe = probe;
    }

    /** The ids are compared first, because {@code equals} begins with the sets of features. */
    boolean isAmong(Collection<NodeInfo> nodes) {
      for (NodeInfo other : nodes) {
        if (other.hostId().equals(node.hostId())) {
          return other.equals(node);
        }
      }
      return false;
    }
  }

  private final long begunMicros;
  private final SequencedMap<UUID, Watched> watched = new LinkedHashMap<>();
  private final Finding own = new Finding();
  private Condition condition = Condition.UNKNOWN;
  private long tickMicros;

  /**
   * The state of this node's disk.
   *
   * @param syncNanos 0 while unknown
   * @param isFarBehind whether compaction is far behind the writes of a table
   */
  public record Disk(long syncNanos, boolean isFarBehind) {}

  public LinkWatch(long nowMicros) {
    this.begunMicros = nowMicros;
    this.tickMicros = nowMicros;
  }

  private Watched watch(NodeInfo node, long nowMicros) {
    Watched known = watched.get(node.hostId());
    if (known == null) {
      known = new Watched(node, new LinkProbe(begunMicros, nowMicros));
      watched.put(node.hostId(), known);
      if (watched.size() > MAX_LINKS) {
        watched.pollFirstEntry();
      }
    }
    known.node = node;
    return known;
  }

  /** Returns the stamp for a message to a node. */
  public LinkProbe.Stamp stamp(NodeInfo to, long nowMicros) {
    return watch(to, nowMicros).probe.stamp(nowMicros);
  }

  /** Returns the figures that this node reports. */
  public Condition condition() {
    return condition;
  }

  /** Records a message. Returns the time that it has taken; null before the first round trip. */
  public LinkProbe.@Nullable Delay received(
      NodeInfo from, LinkProbe.Stamp stamp, Condition its, long nowMicros) {
    Watched link = watch(from, nowMicros);
    link.condition = its;
    link.wasDown = false;
    return link.probe.received(stamp, nowMicros);
  }

  /** Drops the findings about a node that is down. */
  public void forget(UUID hostId) {
    Watched gone = watched.remove(hostId);
    if (gone != null) {
      watch(gone.node, tickMicros).wasDown = true;
    }
  }

  /**
   * Judges the links and this node.
   *
   * @param regular the nodes to which this node sends at each tick
   * @param isClockWrong whether this node gives no timestamps
   * @return the links with a round trip, and this node as a link without one
   */
  public Map<UUID, Link> tick(
      NodeInfo self,
      Collection<NodeInfo> regular,
      Disk disk,
      boolean isClockWrong,
      long nowMicros) {
    boolean wasPaused = nowMicros - tickMicros > BROKEN_MICROS - ECHO_MICROS;
    tickMicros = nowMicros;
    watched
        .values()
        .removeIf(
            each -> each.probe.silenceMicros(nowMicros) > FORGET_MICROS && !each.isAmong(regular));
    Map<String, Long> nearest = new HashMap<>();
    for (Watched each : watched.values()) {
      each.probe.tick();
      if (wasPaused || !each.isAmong(regular)) {
        each.probe.expectFrom(nowMicros);
      }
      if (each.probe.isSettled()) {
        nearest.merge(each.node.datacenter(), each.probe.roundTripMicros(), Math::min);
      }
    }
    Long neighbour = nearest.get(self.datacenter());
    // A lone neighbour has no equal, but should not be slower than another data centre.
    nearest.computeIfPresent(self.datacenter(), (_, _) -> Collections.min(nearest.values()));
    long syncMicros = disk.syncNanos() / 1_000;
    condition = new Condition(bounded(syncMicros), neighbour == null ? 0 : bounded(neighbour + 1));
    own.update(ownSymptom(self, disk.isFarBehind(), isClockWrong), nowMicros);

    Map<UUID, Link> links = new LinkedHashMap<>();
    links.put(self.hostId(), link(self, 0, syncMicros, own));
    for (Watched each : watched.values()) {
      long nearestMicros = nearest.getOrDefault(each.node.datacenter(), 0L);
      each.finding.update(symptom(each.probe, nearestMicros, nowMicros), nowMicros);
      if (each.probe.hasRoundTrip() || each.finding.trouble != null) {
        links.put(
            each.node.hostId(),
            link(
                each.node,
                each.probe.roundTripMicros(),
                each.condition.syncMicros(),
                each.finding));
      } else if (each.wasDown && each.isAmong(regular)) { // only third nodes say that it is up
        links.put(each.node.hostId(), new Link(each.node, 0, 0, Trouble.SILENT, 0));
      }
    }
    return links;
  }

  private static int bounded(long micros) {
    return Math.clamp(micros, 0, Integer.MAX_VALUE);
  }

  private static Link link(NodeInfo node, long roundTripMicros, long syncMicros, Finding finding) {
    return new Link(
        node,
        1_000 * roundTripMicros,
        1_000 * syncMicros,
        finding.trouble,
        1_000 * finding.lastedMicros());
  }

  private static @Nullable Trouble symptom(LinkProbe probe, long nearestMicros, long nowMicros) {
    if (probe.unconfirmedMicros(nowMicros) > BROKEN_MICROS + probe.roundTripMicros()) {
      return probe.silenceMicros(nowMicros) > ECHO_MICROS ? Trouble.SILENT : Trouble.DEAF;
    }
    return probe.isSettled()
            && probe.roundTripMicros() > SLOW_FACTOR * nearestMicros + NETWORK_MARGIN_MICROS
        ? Trouble.SLOW_LINK
        : null;
  }

  private @Nullable Trouble ownSymptom(NodeInfo self, boolean isFarBehind, boolean isClockWrong) {
    if (exceedsNeighbours(self, Condition::nearestMicros, NETWORK_MARGIN_MICROS)) {
      return Trouble.SLOW_NODE;
    }
    if (isFarBehind || exceedsNeighbours(self, Condition::syncMicros, DISK_MARGIN_MICROS)) {
      return Trouble.SLOW_DISK;
    }
    return isClockWrong ? Trouble.WRONG_CLOCK : null;
  }

  /** Compares a figure of this node with its median among the other nodes of the data centre. */
  private boolean exceedsNeighbours(
      NodeInfo self, ToLongFunction<Condition> figure, long marginMicros) {
    long ownMicros = figure.applyAsLong(condition);
    if (ownMicros <= marginMicros) {
      return false;
    }
    List<Long> others = new ArrayList<>();
    for (Watched each : watched.values()) {
      if (each.node.datacenter().equals(self.datacenter())
          && figure.applyAsLong(each.condition) > 0) {
        others.add(figure.applyAsLong(each.condition));
      }
    }
    others.sort(null);
    return !others.isEmpty()
        && ownMicros > SLOW_FACTOR * others.get((others.size() - 1) / 2) + marginMicros;
  }
}
