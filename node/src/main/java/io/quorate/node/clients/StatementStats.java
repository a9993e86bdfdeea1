package io.quorate.node.clients;

import io.netty.util.collection.LongObjectHashMap;
import io.quorate.cql.parser.Fingerprint;
import io.quorate.cql.request.ExecutedStatement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The answers of one shard by {@link Fingerprint}, in the last five to ten minutes.
 *
 * <p>Time is divided into <i>periods</i> of five minutes. A statement has counters for the current
 * period and for the one before, so old requests drop out. In the same way, its rate is that of the
 * last two <i>ticks</i> of five seconds. There is no timer: the next request or question ends a
 * tick or a period.
 *
 * <p>At most {@value #MAX_STATEMENTS} statements have counters of their own. The others share one
 * entry. If the map is full at the end of a tick, the quarter that has taken least time joins the
 * others. So a flood of different statements neither displaces the expensive ones, nor keeps a new
 * frequent one out.
 *
 * <p>Owned by its shard. A known statement costs one lookup by a number.
 */
final class StatementStats {
  static final int MAX_STATEMENTS = 500;

  private final LongObjectHashMap<Entry> entries = new LongObjectHashMap<>();
  private final Entry others = new Entry(StatementTotals.OTHERS, null);
  private final Intervals ticks = new Intervals(TimeUnit.SECONDS.toNanos(5));
  private final Intervals periods = new Intervals(TimeUnit.MINUTES.toNanos(5));

  /** Returns the counters for a request that is answered now; null if it is not counted. */
  @Nullable StatementCounts countsOf(ExecutedStatement statement, long nowNanos) {
    long id = statement.fingerprintId();
    if (id == ExecutedStatement.NOT_COUNTED) {
      return null;
    }
    advance(nowNanos);
    Entry entry = entries.get(id);
    if (entry == null && entries.size() < MAX_STATEMENTS) {
      entry = new Entry(statement.fingerprint(), statement.keyspace());
      entries.put(id, entry);
    } else if (entry == null) {
      entry = others;
    }
    entry.callsInTick++;
    return entry.current;
  }

  /** Returns the totals of all statements. */
  List<StatementTotals> totals(long nowNanos) {
    advance(nowNanos);
    double seconds = Math.max(1, (nowNanos - ticks.previousNanos) / 1e9);
    return all().filter(entry -> !entry.isEmpty()).map(entry -> entry.totals(seconds)).toList();
  }

  private Stream<Entry> all() {
    return Stream.concat(entries.values().stream(), Stream.of(others));
  }

  private void advance(long nowNanos) {
    int endedTicks = ticks.advance(nowNanos);
    if (endedTicks > 0) {
      for (int i = 0; i < endedTicks; i++) {
        all().forEach(Entry::endTick);
      }
      for (int i = periods.advance(nowNanos); i > 0; i--) {
        all().forEach(Entry::endPeriod);
      }
      evict();
    }
  }

  /** Removes the statements that are no longer used, and makes room for new ones. */
  private void evict() {
    List<Entry> known = new ArrayList<>(entries.values());
    known.sort(Comparator.comparingLong(Entry::totalNanos));
    int evicted = known.size() == MAX_STATEMENTS ? MAX_STATEMENTS / 4 : 0;
    for (int i = 0; i < known.size(); i++) {
      Entry entry = known.get(i);
      if (i < evicted || entry.isEmpty()) {
        entries.remove(entry.fingerprint.id());
        others.add(entry);
      }
    }
  }

  /** Divides time into intervals of one length, from its first use. */
  private static final class Intervals {
    private final long lengthNanos;
    private boolean isUsed;

    /** The beginnings of the previous and of the current interval; equal during the first one. */
    private long previousNanos;

    private long currentNanos;

    Intervals(long lengthNanos) {
      this.lengthNanos = lengthNanos;
    }

    /**
     * Returns the number of intervals that have ended since the last call, but at most 2. The first
     * call returns 1.
     */
    int advance(long nowNanos) {
      if (!isUsed) {
        isUsed = true;
        previousNanos = nowNanos;
        currentNanos = nowNanos;
        return 1;
      }
      if (nowNanos - currentNanos < lengthNanos) {
        return 0;
      }
      long ended = (nowNanos - currentNanos) / lengthNanos;
      currentNanos += ended * lengthNanos;
      previousNanos = currentNanos - lengthNanos;
      return (int) Math.min(ended, 2);
    }
  }

  private static final class Entry {
    final Fingerprint fingerprint;
    final @Nullable String keyspace;
    StatementCounts previous = new StatementCounts();
    StatementCounts current = new StatementCounts();
    long callsInPreviousTick;
    long callsInTick;

    Entry(Fingerprint fingerprint, @Nullable String keyspace) {
      this.fingerprint = fingerprint;
      this.keyspace = keyspace;
    }

    void endTick() {
      callsInPreviousTick = callsInTick;
      callsInTick = 0;
    }

    void endPeriod() {
      previous = current;
      current = new StatementCounts();
    }

    boolean isEmpty() {
      return previous.isEmpty() && current.isEmpty();
    }

    long totalNanos() {
      return previous.totalNanos() + current.totalNanos();
    }

    void add(Entry other) {
      previous.add(other.previous);
      current.add(other.current);
      callsInPreviousTick += other.callsInPreviousTick;
      callsInTick += other.callsInTick;
    }

    /**
     * @param seconds the time since the previous tick began
     */
    StatementTotals totals(double seconds) {
      StatementCounts both = new StatementCounts();
      both.add(previous);
      both.add(current);
      return both.totals(fingerprint, keyspace, (callsInPreviousTick + callsInTick) / seconds);
    }
  }
}
