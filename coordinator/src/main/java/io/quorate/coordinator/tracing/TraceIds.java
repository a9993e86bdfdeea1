package io.quorate.coordinator.tracing;

import io.quorate.environment.Clock;
import io.quorate.environment.TimeUuid;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Ids for the traces of a node: version 1 UUIDs, whose node part is a part of the host id. So every
 * node can tell which node has a trace. Safe for concurrent use.
 */
public final class TraceIds {
  private static final long NODE_BITS = 0xFFFF_FFFF_FFFFL;

  /** Says that the node part is not a hardware address. */
  private static final long MULTICAST = 0x0100_0000_0000L;

  private static final long VARIANT = 0x8000_0000_0000_0000L;
  private static final long CLOCK_SEQUENCE_BITS = 0x3FFF;

  private final Clock clock;
  private final long clockSequenceAndNode;
  private final AtomicLong lastSteps = new AtomicLong();

  /**
   * @param generation grows with each start of the node, so that no id repeats if the clock was set
   *     back meanwhile
   */
  TraceIds(UUID hostId, long generation, Clock clock) {
    this.clock = clock;
    this.clockSequenceAndNode =
        VARIANT | (generation & CLOCK_SEQUENCE_BITS) << 48 | nodePart(hostId);
  }

  private static long nodePart(UUID hostId) {
    return (hostId.getLeastSignificantBits() & NODE_BITS) | MULTICAST;
  }

  UUID next() {
    long now = clock.wallMicros() * TimeUuid.STEPS_PER_MICRO + TimeUuid.EPOCH_STEPS;
    long steps = lastSteps.accumulateAndGet(now, TimeUuid::nextSteps);
    return TimeUuid.of(steps, clockSequenceAndNode);
  }

  /** Returns whether a trace belongs to a node. */
  public static boolean isOf(UUID trace, UUID hostId) {
    return trace.version() == 1
        && (trace.getLeastSignificantBits() & NODE_BITS) == nodePart(hostId);
  }
}
