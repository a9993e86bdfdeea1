package io.quorate.tools.copy;

import io.quorate.client.ConnectionException;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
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
 * <p>They count up from a reading of the cluster clock, which is renewed each second. Any other
 * clock can be behind an earlier write, or run ahead of a later one. Used by one thread.
 */
final class ImportTimestamps {
  private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Session session;
  private long readNanos;
  private long lastMicros;

  ImportTimestamps(Session session) {
    this.session = session;
    this.lastMicros = readMicros(session);
    this.readNanos = System.nanoTime();
  }

  private static long readMicros(Session session) {
    return session.clockMicros().orElseGet(() -> wallMicros(session));
  }

  /** Cassandra tells only the wall clock of a node. */
  private static long wallMicros(Session session) {
    Statement now =
        Statement.of("SELECT now() AS now FROM system.local").withConsistency(ConsistencyLevel.ONE);
    Row local = Objects.requireNonNull(session.execute(now).first());
    UUID time = (UUID) Objects.requireNonNull(local.value("now"));
    return (time.timestamp() - TimeUuid.EPOCH_STEPS) / TimeUuid.STEPS_PER_MICRO;
  }

  long nextMicros() {
    if (System.nanoTime() - readNanos > RENEWAL_NANOS) {
      try {
        lastMicros = Math.max(lastMicros, readMicros(session));
      } catch (ConnectionException | ServerException e) {
        // The last reading is still above the writes from before the import. If the node stays
        // away, the rows report that after their own retries.
      }
      readNanos = System.nanoTime();
    }
    return ++lastMicros;
  }
}
