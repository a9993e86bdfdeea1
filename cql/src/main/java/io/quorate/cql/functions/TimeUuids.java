package io.quorate.cql.functions;

import io.quorate.environment.Randomness;
import io.quorate.environment.TimeUuid;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Generates version 1 UUIDs (RFC 9562, section 5.1), each greater than the one before on this node,
 * unless the clock has gone back by more than a minute. The node part is chosen at random once.
 * Safe for concurrent use.
 */
public final class TimeUuids {
  private static final long EPOCH_STEPS = TimeUuid.EPOCH_STEPS;
  private static final long STEPS_PER_MICRO = TimeUuid.STEPS_PER_MICRO;
  private static final long STEPS_PER_MILLI = 10_000;

  /** The smallest and greatest low half in the order of timeuuid: signed, byte by byte. */
  private static final long LOWEST = 0x8080808080808080L;

  private static final long HIGHEST = 0x7F7F7F7F7F7F7F7FL;

  private final LongSupplier clockMicros;
  private final AtomicReference<UUID> last;

  /**
   * @param clockMicros the cluster clock, so that the UUIDs of all nodes have the order of their
   *     statements
   */
  public TimeUuids(LongSupplier clockMicros, Randomness random) {
    this.clockMicros = clockMicros;
    this.last = new AtomicReference<>(TimeUuid.of(0, lowHalf(random.nextLong())));
  }

  private static long lowHalf(long bits) {
    // Variant 2. The multicast bit says that the node part is not a hardware address.
    return (bits & 0x3FFF_FFFF_FFFF_FFFFL) | 0x8000_0100_0000_0000L;
  }

  public UUID next() {
    return last.updateAndGet(before -> {
      long now = clockMicros.getAsLong() * STEPS_PER_MICRO + EPOCH_STEPS;
      long steps = TimeUuid.nextSteps(before.timestamp(), now);
      // Times may repeat after the clock has gone back, so the other half changes.
      long low = before.getLeastSignificantBits();
      return TimeUuid.of(steps, steps > before.timestamp() ? low : lowHalf(low + (1L << 48)));
    });
  }

  /** Returns a UUID whose time is mirrored at 1970, so that later UUIDs sort first. */
  public static UUID mirrored(UUID id) {
    return TimeUuid.of(EPOCH_STEPS - (id.timestamp() - EPOCH_STEPS), id.getLeastSignificantBits());
  }

  /**
   * Returns the UUID of a time with a given number in place of the node. UUIDs of one time have the
   * order of their numbers.
   *
   * @param micros time since 1970
   * @param number not negative
   */
  public static UUID at(long micros, int number) {
    // The bytes are compared as signed ones, so seven bits of each are in order.
    long low = LOWEST;
    for (int digit = 0; digit < 5; digit++) {
      low |= ((number >>> (7 * digit)) & 0x7FL) << (8 * digit);
    }
    return TimeUuid.of(micros * STEPS_PER_MICRO + EPOCH_STEPS, low);
  }

  /** Returns the UUID of this node for a time since 1970. */
  public UUID ownAt(long micros) {
    long low = Objects.requireNonNull(last.get()).getLeastSignificantBits();
    return TimeUuid.of(micros * STEPS_PER_MICRO + EPOCH_STEPS, low);
  }

  /**
   * As {@link #at}, with the time of a UUID and 21 bits of its other half. So the numbered UUIDs of
   * two nodes are hardly ever equal or mixed.
   */
  public static UUID numbered(UUID own, int number) {
    long low = own.getLeastSignificantBits();
    long node = ((low ^ (low >>> 48)) & 0x7F7F7F) << 40;
    return new UUID(own.getMostSignificantBits(), at(0, number).getLeastSignificantBits() | node);
  }

  static UUID lowestAt(long millis) {
    return TimeUuid.of(millis * STEPS_PER_MILLI + EPOCH_STEPS, LOWEST);
  }

  static UUID highestAt(long millis) {
    return TimeUuid.of((millis + 1) * STEPS_PER_MILLI - 1 + EPOCH_STEPS, HIGHEST);
  }

  /** Returns the time of a version 1 UUID in milliseconds since 1970. */
  public static long millis(UUID timeUuid) {
    return Math.floorDiv(timeUuid.timestamp() - EPOCH_STEPS, STEPS_PER_MILLI);
  }
}
