package io.quorate.cql.request;

/** The time limits of requests. The defaults are those of Cassandra. */
public record Timeouts(
    long readMillis, long rangeMillis, long writeMillis, long truncateMillis, long schemaMillis) {
  public static final Timeouts DEFAULT = new Timeouts(5_000, 10_000, 2_000, 60_000, 10_000);
}
