package io.quorate.tools.copy;

import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.environment.TimeUuid;
import io.quorate.protocol.ConsistencyLevel;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The timestamps of the rows that {@code COPY FROM} writes, in microseconds since 1970. Each is
 * greater than the one before, so the last row of a file with the same key stays. A row that is
 * sent again has the same timestamp, so it does not replace what applications have written since.
 *
 * <p>The first one is the time of the node, because the clock of this machine can be wrong. Used by
 * one thread.
 */
final class ImportTimestamps {

  private final long beginMicros;
  private final long beginNanos = System.nanoTime();
  private long lastMicros;

  private ImportTimestamps(long beginMicros) {
    this.beginMicros = beginMicros;
  }

  static ImportTimestamps begin(Session session) {
    Statement now =
        Statement.of("SELECT now() AS now FROM system.local").withConsistency(ConsistencyLevel.ONE);
    Row local = Objects.requireNonNull(session.execute(now).first());
    UUID time = (UUID) Objects.requireNonNull(local.value("now"));
    return new ImportTimestamps(
        (time.timestamp() - TimeUuid.EPOCH_STEPS) / TimeUuid.STEPS_PER_MICRO);
  }

  long nextMicros() {
    long elapsedMicros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - beginNanos);
    lastMicros = Math.max(lastMicros + 1, beginMicros + elapsedMicros);
    return lastMicros;
  }
}
