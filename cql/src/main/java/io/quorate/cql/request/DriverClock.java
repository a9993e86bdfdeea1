package io.quorate.cql.request;

import io.quorate.coordinator.request.ClusterView;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.strategy.CompactionSettings;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;

/**
 * The limit on the timestamp that a driver sends with a request. A write from a clock that is a
 * year ahead would hide the updates and deletions of all other clients for a year. Stateless.
 */
final class DriverClock {
  private static final long MAX_LEAD_MICROS = TimeUnit.MINUTES.toMicros(1);

  private DriverClock() {}

  /**
   * Refuses a timestamp that is too far ahead.
   *
   * @param wallSeconds the time of this node
   */
  static void check(long timestamp, long wallSeconds, TableMetadata table, ClusterView cluster) {
    long wallMicros = TimeUnit.SECONDS.toMicros(wallSeconds);
    if (timestamp <= wallMicros + MAX_LEAD_MICROS) {
      return; // spares most writes a reading of the cluster clock
    }
    // Quorate's driver takes its timestamps from the cluster clock, which may lead the wall clock.
    long nowMicros = Math.max(wallMicros, cluster.nowMicros());
    // A table may declare nanoseconds, and still gets microseconds from most drivers.
    TimeUnit unit = CompactionSettings.timestampUnit(table.options().compaction());
    boolean isInNanos = unit == TimeUnit.NANOSECONDS && timestamp / 100 > nowMicros;
    long micros = isInNanos ? unit.toMicros(timestamp) : timestamp;
    if (micros > nowMicros + MAX_LEAD_MICROS) {
      throw RequestException.invalid(
          ("The timestamp of the driver is %d s ahead of the cluster's clock: the driver says %s,"
                  + " and the cluster %s. Other writes would have no effect until then. Correct"
                  + " the wrong clock, or write USING TIMESTAMP if you mean that time")
              .formatted(
                  TimeUnit.MICROSECONDS.toSeconds(micros - nowMicros),
                  Instant.EPOCH.plus(micros, ChronoUnit.MICROS),
                  Instant.EPOCH.plus(nowMicros, ChronoUnit.MICROS)));
    }
  }
}
