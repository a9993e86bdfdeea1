package io.quorate.coordinator.internode;

import io.quorate.coordinator.internode.ClockLead.Clocks;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.environment.Clock;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock for write timestamps, synchronised between all nodes. Without it, an acknowledged write
 * could lose against an older one that was coordinated by a node with a faster clock. Five times a
 * second each node sends its clock readings to a few others ({@link ClockPeers}); {@link ClockLead}
 * selects the clock to follow.
 *
 * <pre>
 *   CLOCK := cluster clock i64 | wall clock i64 | is sample u8 | is checked u8
 * </pre>
 *
 * <p>The exchange runs on one shard; timestamps can be taken on every shard.
 */
public final class ClusterClock {
  private static final Logger log = LoggerFactory.getLogger(ClusterClock.class);
  private static final long EXCHANGE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Maximum time that a starting node waits for the readings of a majority. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A step of the cluster clock that is passed on at once, before the next exchange. */
  private static final long STEP_MICROS = 1_000;

  private static final long WARN_MICROS = 500_000;

  private final Clock clock;
  private final Shard shard;
  private final Internode internode;
  private final MetadataRing ring;
  private final UUID hostId;
  private final Predicate<UUID> alive;
  private final HybridClock timestamps;

  // Owned by the shard.
  private final ClockLead lead;
  private ClockPeers peers = ClockPeers.NONE;

  /** The metadata for which the peers were selected; null after a node has come up or gone down. */
  private @Nullable ClusterMetadata peersOf;

  private boolean hasPassedOnAStep;
  private long begunNanos;
  private boolean isWarned;
  private @Nullable Runnable waiting;

  private volatile long offsetMicros;

  /**
   * Registers a message handler, so it must be created before the messaging starts.
   *
   * @param shard on which the exchange runs
   * @param alive returns whether a node is considered alive
   */
  public ClusterClock(
      Clock clock,
      Shard shard,
      Internode internode,
      MetadataRing ring,
      UUID hostId,
      Predicate<UUID> alive) {
    this.clock = clock;
    this.shard = shard;
    this.internode = internode;
    this.ring = ring;
    this.hostId = hostId;
    this.alive = alive;
    this.timestamps = new HybridClock(clock);
    this.lead = new ClockLead(timestamps.monotonicMicros(), clock.wallMicros());
    internode.onOneWay(
        Verb.CLOCK,
        in -> new Clocks(in.readLong(), in.readLong(), in.readBoolean(), in.readBoolean()),
        this::received);
  }

  /** Starts the exchange. Called on the shard. */
  public void start() {
    begunNanos = clock.nanos();
    exchange();
  }

  private void exchange() {
    lead.tick(timestamps.monotonicMicros(), clock.wallMicros());
    follow();
    sendToPeers();
    hasPassedOnAStep = false;
    // Starting nodes wait for each other's readings.
    boolean isYoung = clock.nanos() - begunNanos < PATIENCE_NANOS;
    shard.schedule(isYoung ? EXCHANGE_NANOS / 10 : EXCHANGE_NANOS, this::exchange);
  }

  private void sendToPeers() {
    ClusterMetadata metadata = ring.metadata();
    if (metadata != peersOf) {
      peersOf = metadata;
      peers = selectPeers(metadata);
    }
    send(peers.ofCluster(), true);
    send(peers.ofDatacenter(), false);
  }

  private ClockPeers selectPeers(ClusterMetadata metadata) {
    NodeInfo self = metadata.member(hostId);
    if (self == null) {
      return ClockPeers.NONE; // the others would ignore this node
    }
    return ClockPeers.of(
        self,
        metadata.members().stream()
            .filter(node -> node.hostId().equals(hostId) || alive.test(node.hostId()))
            .toList());
  }

  private void send(List<Endpoint> nodes, boolean isSample) {
    byte[] message =
        ByteBuffer.allocate(2 * Long.BYTES + 2)
            .putLong(timestamps.monotonicMicros() + lead.lead())
            .putLong(clock.wallMicros())
            .put((byte) (isSample ? 1 : 0))
            .put((byte) (lead.hasFullSample() ? 1 : 0))
            .array();
    nodes.forEach(node -> internode.sendOneWay(node, Verb.CLOCK, message));
  }

  /**
   * Sends the readings to a node that has just come up and may wait for them. Called on the shard.
   */
  public void nodeUp(Endpoint node) {
    peersOf = null;
    send(List.of(node), true);
  }

  /** Selects the peers again, because a node has gone down. Called on the shard. */
  public void nodeDown() {
    peersOf = null;
  }

  private void received(Endpoint from, Clocks clocks) {
    if (internode.isNode(from)) {
      long arrivedMicros = timestamps.monotonicMicros();
      shard.execute(() -> record(from, clocks, arrivedMicros));
    }
  }

  private void record(Endpoint from, Clocks clocks, long arrivedMicros) {
    long before = lead.lead();
    lead.record(from, clocks, arrivedMicros);
    follow();
    // Otherwise a clock that was set forward would need one exchange for each hop.
    if (lead.lead() - before >= STEP_MICROS && !hasPassedOnAStep) {
      hasPassedOnAStep = true;
      sendToPeers();
    }
    if (waiting != null && hasMajority()) {
      runWaiting();
    }
  }

  private void follow() {
    timestamps.lead(lead.isWrong() ? HybridClock.NONE : lead.lead());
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
   * a majority of its peers, or two seconds after the start. Its own clock may have been set back
   * while the node was down. Called on the shard, once.
   */
  public void whenSynchronised(Runnable then) {
    waiting = then;
    long left = begunNanos + PATIENCE_NANOS - clock.nanos();
    if (hasMajority() || left <= 0) {
      runWaiting();
    } else {
      shard.schedule(left, this::runWaiting);
    }
  }

  private boolean hasMajority() {
    return lead.samples() + 1 > Math.min(ring.metadata().members().size(), ClockPeers.FAN_OUT) / 2;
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
