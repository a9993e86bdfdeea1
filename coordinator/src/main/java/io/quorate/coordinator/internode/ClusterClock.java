package io.quorate.coordinator.internode;

import io.quorate.coordinator.request.MetadataRing;
import io.quorate.environment.Clock;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Shard;
import io.quorate.metadata.NodeInfo;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock for write timestamps, synchronised between all nodes. Without it, an acknowledged write
 * could lose against an older one that was coordinated by a node with a faster clock. Five times a
 * second each node sends its clock readings to the others; {@link ClockLead} selects the clock to
 * follow.
 *
 * <pre>
 *   CLOCK := cluster clock i64 | wall clock i64        microseconds since the Unix epoch
 * </pre>
 *
 * <p>The exchange runs on one shard; timestamps can be taken on every shard.
 */
public final class ClusterClock {
  private static final Logger log = LoggerFactory.getLogger(ClusterClock.class);
  private static final long EXCHANGE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Maximum time that a starting node waits for the readings of a majority. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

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
        Verb.CLOCK, payload -> new Clocks(payload.readLong(), payload.readLong()), this::received);
  }

  /** The clock readings in a message. */
  private record Clocks(long clusterMicros, long wallMicros) {
    /** The year 2200. Later readings are invalid. */
    private static final long LATEST_MICROS = 7_258_118_400_000_000L;

    Clocks {
      if (Math.min(clusterMicros, wallMicros) < 0
          || Math.max(clusterMicros, wallMicros) > LATEST_MICROS) {
        throw new IllegalArgumentException(
            "invalid clock readings: " + clusterMicros + " and " + wallMicros);
      }
    }
  }

  /** Starts the exchange. Called on the shard. */
  public void start() {
    begunNanos = clock.nanos();
    exchange();
  }

  private void exchange() {
    lead.tick(timestamps.monotonicMicros(), clock.wallMicros());
    follow();
    byte[] message = message();
    for (NodeInfo node : ring.metadata().members()) {
      if (!node.hostId().equals(hostId) && alive.test(node.hostId())) {
        internode.sendOneWay(node.internode(), Verb.CLOCK, message);
      }
    }
    // Starting nodes wait for each other's readings.
    boolean isYoung = clock.nanos() - begunNanos < PATIENCE_NANOS;
    shard.schedule(isYoung ? EXCHANGE_NANOS / 10 : EXCHANGE_NANOS, this::exchange);
  }

  private byte[] message() {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(timestamps.monotonicMicros() + lead.lead())
        .putLong(clock.wallMicros())
        .array();
  }

  /**
   * Sends the readings to a node that has just come up and may wait for them. Called on the shard.
   */
  public void sendTo(Endpoint node) {
    internode.sendOneWay(node, Verb.CLOCK, message());
  }

  private void received(Endpoint from, Clocks clocks) {
    long arrivedMicros = timestamps.monotonicMicros();
    shard.execute(() -> {
      if (!isMember(from)) {
        return;
      }
      lead.record(from, clocks.clusterMicros(), clocks.wallMicros(), arrivedMicros);
      follow();
      if (waiting != null && hasMajority()) {
        runWaiting();
      }
    });
  }

  private boolean isMember(Endpoint address) {
    return ring.metadata().members().stream().anyMatch(node -> node.internode().equals(address));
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
   * a majority of the members, or two seconds after the start. Its own clock may have been set back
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
    return lead.recentNodes() + 1 > ring.metadata().members().size() / 2;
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
   * Returns how far this node's wall clock is ahead of the median of all nodes, in seconds;
   * negative when it is behind.
   */
  public double offsetSeconds() {
    return offsetMicros / 1e6;
  }

  /** Describes the problem for operators when this node's clock is wrong; otherwise null. */
  public @Nullable String problem() {
    long offset = offsetMicros;
    return Math.abs(offset) < WARN_MICROS ? null : describe(offset);
  }
}
