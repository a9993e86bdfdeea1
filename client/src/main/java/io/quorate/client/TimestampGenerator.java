package io.quorate.client;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Generates strictly increasing timestamps, in microseconds since the Unix epoch. When the clock
 * steps back, they continue from the last one, as in the drivers of Apache Cassandra.
 *
 * <p>Safe for concurrent use.
 */
final class TimestampGenerator {
  /** The cluster clock goes back only when it returns from a jump that is longer than this. */
  private static final long LEAP_MICROS = TimeUnit.SECONDS.toMicros(30);

  private final LongSupplier wallMicros;
  private final AtomicLong lastMicros = new AtomicLong();

  TimestampGenerator() {
    this(TimestampGenerator::wallMicros);
  }

  TimestampGenerator(LongSupplier wallMicros) {
    this.wallMicros = wallMicros;
  }

  private static long wallMicros() {
    Instant now = Instant.now();
    return TimeUnit.SECONDS.toMicros(now.getEpochSecond()) + now.getNano() / 1_000;
  }

  /** Returns a timestamp by the clock of this machine. */
  long nextMicros() {
    long now = wallMicros.getAsLong();
    return lastMicros.updateAndGet(last -> Math.max(last + 1, now));
  }

  /** Returns a timestamp by a reading of the cluster clock. */
  long nextMicros(long clusterMicros) {
    return lastMicros.updateAndGet(last ->
        last - clusterMicros > LEAP_MICROS ? clusterMicros : Math.max(last + 1, clusterMicros));
  }
}
