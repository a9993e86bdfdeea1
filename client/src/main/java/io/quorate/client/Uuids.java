package io.quorate.client;

import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Time UUIDs for {@code timeuuid} columns (version 1; RFC 9562, section 5.1). Unlike {@code now()}
 * in CQL, an id from the client keeps an insert idempotent. Safe for concurrent use.
 */
public final class Uuids {
  /** A UUID counts ticks of 100 ns since this instant, in 60 bits. */
  private static final Instant FIRST = Instant.parse("1582-10-15T00:00:00Z");

  private static final long TICKS_PER_SECOND = 10_000_000;
  private static final Instant LAST = instant((1L << 60) - 1);
  private static final AtomicLong LAST_TICKS = new AtomicLong();

  private Uuids() {}

  /** Returns a unique id for the current time. CQL sorts it after earlier results of this JVM. */
  public static UUID timeBased() {
    long now = ticks(Instant.now());
    return withRandomBits(LAST_TICKS.updateAndGet(last -> Math.max(last + 1, now)));
  }

  /**
   * Returns a unique id for the given time, rounded down to 100 ns.
   *
   * @throws IllegalArgumentException if the time is outside the range of UUIDs, 1582 to 5236
   */
  public static UUID timeBased(Instant time) {
    return withRandomBits(ticks(time));
  }

  /**
   * Returns the time in a time UUID.
   *
   * @throws IllegalArgumentException for any other UUID version
   */
  public static Instant timeOf(UUID id) {
    if (id.version() != 1) {
      throw new IllegalArgumentException(id + " is not a time UUID");
    }
    return instant(id.timestamp());
  }

  private static Instant instant(long ticks) {
    return FIRST.plusSeconds(ticks / TICKS_PER_SECOND).plusNanos(ticks % TICKS_PER_SECOND * 100);
  }

  private static long ticks(Instant time) {
    if (time.isBefore(FIRST) || time.isAfter(LAST)) {
      throw new IllegalArgumentException("a time UUID cannot hold " + time);
    }
    long seconds = time.getEpochSecond() - FIRST.getEpochSecond();
    return seconds * TICKS_PER_SECOND + time.getNano() / 100;
  }

  /** 62 random bits replace the clock sequence and the node. */
  private static UUID withRandomBits(long ticks) {
    long high = ticks << 32 | (ticks >>> 16 & 0xFFFF_0000L) | 0x1000 | (ticks >>> 48 & 0x0FFF);
    return new UUID(high, UUID.randomUUID().getLeastSignificantBits());
  }
}
