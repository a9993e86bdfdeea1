package io.quorate.coordinator.clock;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.clock.ClockLead.Clocks;
import io.quorate.coordinator.health.LinkProbe;
import io.quorate.coordinator.health.LinkProbe.Delay;
import io.quorate.coordinator.health.LinkWatch;
import io.quorate.coordinator.health.LinkWatch.Condition;
import io.quorate.coordinator.health.LinkWatch.Disk;
import io.quorate.coordinator.health.Peers;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.environment.Clock;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock for write timestamps, synchronised between all nodes. Without it, an acknowledged write
 * could lose against an older one that was coordinated by a node with a faster clock. Five times a
 * second each node sends its clock readings to a few others ({@link ClockPeers}); {@link ClockLead}
 * selects the clock to follow. The same messages measure the links for {@link Peers}.
 *
 * <pre>
 *   CLOCK := cluster clock i64 | wall clock i64 | sample u8 | is checked u8
 *          | is only an echo u8 | sent i64 | echo i64 | held i64 | is new u8     see LinkProbe
 *          | sync u32 | nearest u32                                              see LinkWatch
 *          | surplus u32 | unused u32, or neither                                see ClockLead
 *   sample := 0 (no) | 1 (yes) | 2 (yes, of a steady clock)
 * </pre>
 *
 * <p>The exchange runs on one shard; timestamps can be taken on every shard.
 */
public final class ClusterClock {
  private static final Logger log = LoggerFactory.getLogger(ClusterClock.class);
  private static final long EXCHANGE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Maximum time that a starting node waits for the readings of a majority. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A step of the cluster clock that is passed on at once, before the next exchange. */
  private static final long STEP_MICROS = 1_000;

  private static final long WARN_MICROS = 500_000;

  private final Clock clock;
  private final CheckedClock checked;
  private final Shard shard;
  private final Internode internode;
  private final MetadataRing ring;
  private final UUID hostId;
  private final Predicate<UUID> alive;
  private final Supplier<Disk> disk;
  private final HybridClock timestamps;

  // Owned by the shard.
  private final ClockLead lead;
  private final LinkWatch links;
  private ClockPeers peers = ClockPeers.NONE;
  private Consumer<Peers.@Nullable Trouble> troubleListener = trouble -> {};
  private Peers.@Nullable Trouble ownTrouble;

  /** The metadata for which the peers were selected; null after a node has come up or gone down. */
  private @Nullable ClusterMetadata peersOf;

  private boolean hasPassedOnAStep;
  private long begunNanos;
  private boolean isWarned;
  private boolean hasJoined;
  private @Nullable Runnable waiting;

  private volatile long offsetMicros;

  private record Message(
      Clocks clocks, boolean isOnlyEcho, LinkProbe.Stamp stamp, Condition condition) {
    static final int BYTES = 2 * Long.BYTES + 3 + LinkProbe.Stamp.BYTES + 2 * Integer.BYTES;

    static Message read(ByteBuf in) {
      long clusterMicros = in.readLong();
      long wallMicros = in.readLong();
      int sample = in.readByte();
      Clocks clocks =
          new Clocks(clusterMicros, wallMicros, sample != 0, sample == 2, in.readBoolean(), 0);
      boolean isOnlyEcho = in.readBoolean();
      LinkProbe.Stamp stamp =
          new LinkProbe.Stamp(in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
      int syncMicros = in.readInt();
      int nearestMicros = in.readInt();
      boolean hasMore = in.isReadable();
      Clocks offering = hasMore ? clocks.offering(in.readInt()) : clocks;
      in.skipBytes(hasMore ? Integer.BYTES : 0); // unused
      Condition condition = new Condition(syncMicros, nearestMicros);
      return new Message(offering, isOnlyEcho, stamp, condition);
    }
  }

  /**
   * Registers a message handler, so it must be created before the messaging starts.
   *
   * @param checked gets the comparisons of the wall clocks
   * @param shard on which the exchange runs
   * @param alive returns whether a node is considered alive
   * @param disk returns the present figures of this node's disk
   */
  public ClusterClock(
      CheckedClock checked,
      Shard shard,
      Internode internode,
      MetadataRing ring,
      UUID hostId,
      Predicate<UUID> alive,
      Supplier<Disk> disk) {
    this.disk = disk;
    this.checked = checked;
    this.clock = checked.unchecked();
    this.shard = shard;
    this.internode = internode;
    this.ring = ring;
    this.hostId = hostId;
    this.alive = alive;
    this.timestamps = new HybridClock(clock);
    long nowMicros = timestamps.monotonicMicros();
    this.lead = new ClockLead(nowMicros, wallMicrosAt(nowMicros));
    checked.hasSeen(nowMicros + lead.lead());
    this.links = new LinkWatch(nowMicros);
    internode.peers().useLiveness(alive);
    internode.onOneWay(Verb.CLOCK, Message::read, this::received);
  }

  /** Sets the listener that is told when this node falls sick or recovers. Called on the shard. */
  public void onOwnTrouble(Consumer<Peers.@Nullable Trouble> listener) {
    troubleListener = listener;
  }

  /** Starts the exchange. Called on the shard. */
  public void start() {
    begunNanos = clock.nanos();
    exchange();
  }

  private void exchange() {
    long nowMicros = timestamps.monotonicMicros();
    lead.tick(nowMicros, wallMicrosAt(nowMicros));
    follow();
    check();
    watchLinks();
    sendToPeers();
    hasPassedOnAStep = false;
    if (ring.metadata().member(hostId) == null) {
      begunNanos = clock.nanos(); // only members exchange readings
    }
    // Starting nodes wait for each other's readings.
    boolean isYoung = clock.nanos() - begunNanos < GRACE_NANOS;
    shard.schedule(isYoung ? EXCHANGE_NANOS / 10 : EXCHANGE_NANOS, this::exchange);
  }

  /** Returns the wall time of an earlier reading of the monotonic clock. */
  private long wallMicrosAt(long monotonicMicros) {
    return monotonicMicros + clock.wallLeadMicros();
  }

  private void watchLinks() {
    NodeInfo self = ring.metadata().member(hostId);
    if (self == null) {
      return;
    }
    Map<UUID, Peers.Link> found =
        links.tick(self, peers.all(), disk.get(), lead.isWrong(), timestamps.monotonicMicros());
    internode.peers().publish(found);
    Peers.Trouble trouble = Objects.requireNonNull(found.get(hostId)).trouble();
    if (trouble != ownTrouble) {
      ownTrouble = trouble;
      troubleListener.accept(trouble);
    }
  }

  private void sendToPeers() {
    ClusterMetadata metadata = ring.metadata();
    if (metadata != peersOf) {
      peersOf = metadata;
      peers = selectPeers(metadata);
      lead.setAllUp(
          !metadata.members().isEmpty() && metadata.members().stream().allMatch(this::isUp));
    }
    peers.ofCluster().forEach(node -> send(node, true, false));
    peers.ofDatacenter().forEach(node -> send(node, false, false));
  }

  private ClockPeers selectPeers(ClusterMetadata metadata) {
    NodeInfo self = metadata.member(hostId);
    if (self == null) {
      return ClockPeers.NONE; // the others would ignore this node
    }
    return ClockPeers.of(self, metadata.members().stream().filter(this::isUp).toList());
  }

  private boolean isUp(NodeInfo node) {
    return node.hostId().equals(hostId) || alive.test(node.hostId());
  }

  private void send(NodeInfo node, boolean isSample, boolean isOnlyEcho) {
    long nowMicros = timestamps.monotonicMicros();
    long clusterMicros = lead.clusterMicros(nowMicros);
    long wallMicros = wallMicrosAt(nowMicros); // it may have jumped since the last tick
    boolean hasMore = lead.surplusMicros() > 0;
    ByteBuffer message =
        ByteBuffer.allocate(Message.BYTES + (hasMore ? 2 * Integer.BYTES : 0))
            .putLong(clusterMicros)
            .putLong(wallMicros)
            .put((byte) (!isSample ? 0 : lead.isSteady(wallMicros - nowMicros) ? 2 : 1))
            .put((byte) (lead.hasHeardMost() ? 1 : 0))
            .put((byte) (isOnlyEcho ? 1 : 0));
    links.stamp(node, nowMicros).write(message);
    message.putInt(links.condition().syncMicros()).putInt(links.condition().nearestMicros());
    if (hasMore) {
      message.putInt(lead.surplusMicros()).putInt(0);
    }
    internode.sendOneWay(node.address(), Verb.CLOCK, message.array());
  }

  /**
   * Sends the readings to a node that has just come up and may wait for them. Called on the shard.
   */
  public void nodeUp(UUID node) {
    peersOf = null;
    NodeInfo member = ring.metadata().member(node);
    if (member != null) {
      send(member, true, false);
    }
  }

  /** Selects the peers again, because a node has gone down. Called on the shard. */
  public void nodeDown(UUID node) {
    peersOf = null;
    links.forget(node);
  }

  private void received(NodeAddress from, Message message) {
    if (ring.metadata().memberAt(from) != null) {
      long arrivedMicros = timestamps.monotonicMicros();
      shard.execute(() -> received(from, message, arrivedMicros));
    }
  }

  private void received(NodeAddress from, Message message, long arrivedMicros) {
    LinkProbe.Stamp stamp = message.stamp();
    NodeInfo sender = ring.metadata().memberAt(from);
    if (sender != null) {
      Delay delay = links.received(sender, stamp, message.condition(), arrivedMicros);
      if (!message.isOnlyEcho()) {
        record(sender.hostId(), message.clocks(), delay, arrivedMicros);
      }
      if (stamp.isNew() || stamp.heldMicros() > LinkWatch.ECHO_MICROS) {
        // The sender needs a round trip. If it has only just started, it also waits for a sample.
        boolean isSample = stamp.isNew() || peers.ofCluster().contains(sender);
        send(sender, isSample, !isSample);
      }
    }
  }

  private void record(UUID from, Clocks clocks, @Nullable Delay delay, long arrivedMicros) {
    long before = lead.lead();
    int samples = lead.samples();
    boolean hadSurplus = lead.surplusMicros() > 0;
    lead.setMemberCount(ring.metadata().members().size());
    lead.record(from, clocks, delay, arrivedMicros);
    follow();
    if (lead.samples() != samples) {
      check();
    }
    // Otherwise a clock that was set forward, or an offer of 0, would need an exchange a hop.
    if ((lead.lead() - before >= STEP_MICROS && !hasPassedOnAStep)
        || (hadSurplus && lead.surplusMicros() == 0)) {
      hasPassedOnAStep = true;
      sendToPeers();
    }
    if (waiting != null && hasMajority()) {
      runWaiting();
    }
  }

  /** Tells the checked clock the median. */
  private void check() {
    checked.hasPassed(TimeUnit.SECONDS.toMicros(ring.metadata().repairRounds().equalSeconds()));
    // While a node replays its metadata, it may see the time at which it was the only member.
    checked.follow(lead, hasJoined && ring.metadata().members().size() == 1);
  }

  private void follow() {
    timestamps.follow(lead.isWrong() ? null : lead.pace());
    long offset = lead.offsetMicros();
    offsetMicros = offset;
    boolean isLarge = Math.abs(offset) >= WARN_MICROS;
    if (isLarge && !isWarned) {
      log.warn("{}; synchronise the clocks of all nodes, for example with NTP", describe(offset));
    } else if (!isLarge && isWarned) {
      log.info("this node's clock agrees with the other nodes' clocks again");
    }
    isWarned = isLarge;
  }

  private static String describe(long offsetMicros) {
    double seconds = Math.abs(offsetMicros) / 1e6;
    String amount =
        seconds < 10
            ? String.valueOf(Math.round(seconds * 10) / 10.0)
            : String.valueOf(Math.round(seconds));
    return "this node's clock is "
        + amount
        + " s "
        + (offsetMicros > 0 ? "ahead of" : "behind")
        + " the other nodes' clocks";
  }

  /**
   * Runs {@code then} on the shard once this node may give timestamps: when it has the readings of
   * a majority of its peers, or two seconds after its start as a member. Its own clock may have
   * been set back while the node was down. Called on the shard, once.
   */
  public void whenSynchronised(Runnable then) {
    hasJoined = true;
    check();
    waiting = then;
    long left = begunNanos + GRACE_NANOS - clock.nanos();
    if (hasMajority() || left <= 0) {
      runWaiting();
    } else {
      shard.schedule(left, this::runWaiting);
    }
  }

  private boolean hasMajority() {
    int clocks = Math.min(ring.metadata().members().size(), ClockPeers.FAN_OUT);
    // If a clock is far ahead, only the further ones can tell whether this node's is the wrong one.
    return lead.samples() + 1 > (lead.ignoresAClock() ? clocks - 1 : clocks / 2);
  }

  private void runWaiting() {
    Runnable then = waiting;
    waiting = null;
    if (then != null) {
      then.run();
    }
  }

  /**
   * Returns the next timestamp, or {@link Long#MIN_VALUE} while this node's clock is wrong; see
   * {@link #refusal}.
   */
  public long nextMicros() {
    return timestamps.nextMicros();
  }

  /** Returns the time of the timestamps, or the checked time while this node gives none. */
  public long nowMicros() {
    long micros = timestamps.readMicros();
    return micros == HybridClock.NONE ? checked.wallMicros() : micros;
  }

  /** Returns the reason why this node gives no timestamps, for the error message to the client. */
  public String refusal() {
    return describe(offsetMicros);
  }

  /**
   * Returns how far this node's wall clock is ahead of the median of its peers, in seconds;
   * negative when it is behind.
   */
  public double offsetSeconds() {
    return offsetMicros / 1e6;
  }

  /** The same in microseconds. */
  public long offsetMicros() {
    return offsetMicros;
  }

  /** Describes the problem for operators when this node's clock is wrong; otherwise null. */
  public @Nullable String problem() {
    long offset = offsetMicros;
    return Math.abs(offset) < WARN_MICROS ? null : describe(offset);
  }
}
