package io.quorate.admin.statements;

import io.quorate.cql.parser.Fingerprint;
import io.quorate.cql.request.ExecutedStatement;
import io.quorate.environment.Histogram;
import io.quorate.node.clients.RequestStats;
import io.quorate.protocol.ConsistencyLevel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests with one fingerprint in the last minutes: of a shard, a node or the cluster. Each
 * page of a result is a call.
 *
 * @param keyspace of the names in the text that have none; null if all have one
 * @param perSecond the calls in the last seconds
 * @param rowsRead the live rows that the coordinator has examined
 * @param rowsFiltered the rows that a filter has rejected
 * @param buckets the {@link Histogram} of the durations, in microseconds
 */
public record StatementTotals(
    Fingerprint fingerprint,
    @Nullable String keyspace,
    double perSecond,
    long calls,
    long unpreparedCalls,
    long errors,
    long totalNanos,
    long rowsReturned,
    long rowsRead,
    long rowsFiltered,
    long tombstones,
    List<Long> buckets,
    StatementSources sources,
    List<ConsistencyLevel> levels) {

  /** Stands for all statements that have no totals of their own, because there are too many. */
  public static final Fingerprint OTHERS =
      new Fingerprint(ExecutedStatement.NOT_COUNTED, "(other statements)");

  public StatementTotals {
    LongStream counts =
        LongStream.concat(
            LongStream.of(
                calls,
                unpreparedCalls,
                errors,
                totalNanos,
                rowsReturned,
                rowsRead,
                rowsFiltered,
                tombstones),
            buckets.stream().mapToLong(Long::longValue));
    if (!Double.isFinite(perSecond) || perSecond < 0 || counts.anyMatch(count -> count < 0)) {
      throw new IllegalArgumentException("a metric of a statement is negative or infinite");
    }
    if (buckets.size() != RequestStats.LAST_BUCKET + 1) {
      throw new IllegalArgumentException("a histogram has " + buckets.size() + " buckets");
    }
  }

  /**
   * Adds the totals that have the same fingerprint.
   *
   * @return the {@code limit} statements that have taken most time, in this order, and then the sum
   *     of all {@link #OTHERS} if there are any
   */
  public static List<StatementTotals> merge(List<StatementTotals> parts, int limit) {
    Map<Long, StatementTotals> byId = new TreeMap<>();
    parts.forEach(part -> byId.merge(part.fingerprint.id(), part, StatementTotals::plus));
    StatementTotals others = byId.remove(OTHERS.id());
    List<StatementTotals> merged = new ArrayList<>(byId.values());
    merged.sort(Comparator.comparingLong(StatementTotals::totalNanos).reversed());
    while (merged.size() > limit) {
      others =
          (others == null ? new StatementCounts().totals(OTHERS, null, 0) : others)
              .plus(merged.removeLast());
    }
    if (others != null) {
      merged.add(others);
    }
    return merged;
  }

  private StatementTotals plus(StatementTotals other) {
    return new StatementTotals(
        fingerprint,
        keyspace,
        perSecond + other.perSecond,
        calls + other.calls,
        unpreparedCalls + other.unpreparedCalls,
        errors + other.errors,
        totalNanos + other.totalNanos,
        rowsReturned + other.rowsReturned,
        rowsRead + other.rowsRead,
        rowsFiltered + other.rowsFiltered,
        tombstones + other.tombstones,
        IntStream.range(0, buckets.size())
            .mapToObj(i -> buckets.get(i) + other.buckets.get(i))
            .toList(),
        sources.plus(other.sources()),
        Stream.of(levels, other.levels).flatMap(List::stream).distinct().sorted().toList());
  }

  /** Returns the durations of the calls, in microseconds. */
  public Histogram micros() {
    return new Histogram(buckets.stream().mapToLong(Long::longValue).toArray());
  }
}
