package io.quorate.node.clients;

import io.quorate.cql.parser.Fingerprint;
import io.quorate.protocol.Response;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The counters of one statement in one period. Owned by a shard. */
final class StatementCounts {
  private final long[] buckets = new long[RequestStats.LAST_BUCKET + 1];
  private long calls;
  private long unpreparedCalls;
  private long errors;
  private long totalNanos;
  private long rowsReturned;
  private long rowsRead;
  private long rowsFiltered;
  private long tombstones;

  /**
   * Counts an answer.
   *
   * @param nanos time since the request was received
   */
  void answered(long nanos, boolean isPrepared, Response response) {
    calls++;
    unpreparedCalls += isPrepared ? 0 : 1;
    errors += response instanceof Response.Failure ? 1 : 0;
    totalNanos += nanos;
    buckets[RequestStats.bucketOf(nanos)]++;
    rowsReturned += response instanceof Response.Rows rows ? rows.rowCount() : 0;
  }

  /** Counts the rows that a read has met. */
  void examined(long rows, long filteredRows, int deletedRows) {
    rowsRead += rows;
    rowsFiltered += filteredRows;
    tombstones += deletedRows;
  }

  long totalNanos() {
    return totalNanos;
  }

  boolean isEmpty() {
    return calls == 0;
  }

  void add(StatementCounts other) {
    Arrays.setAll(buckets, bucket -> buckets[bucket] + other.buckets[bucket]);
    calls += other.calls;
    unpreparedCalls += other.unpreparedCalls;
    errors += other.errors;
    totalNanos += other.totalNanos;
    rowsReturned += other.rowsReturned;
    rowsRead += other.rowsRead;
    rowsFiltered += other.rowsFiltered;
    tombstones += other.tombstones;
  }

  StatementTotals totals(Fingerprint fingerprint, @Nullable String keyspace, double perSecond) {
    return new StatementTotals(
        fingerprint,
        keyspace,
        perSecond,
        calls,
        unpreparedCalls,
        errors,
        totalNanos,
        rowsReturned,
        rowsRead,
        rowsFiltered,
        tombstones,
        Arrays.stream(buckets).boxed().toList());
  }
}
