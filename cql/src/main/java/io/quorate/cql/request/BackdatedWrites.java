package io.quorate.cql.request;

import io.quorate.environment.Clock;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The writes through this node whose timestamps were older than their arrival, as loaders send
 * them. Without this record, a restore drill could not tell such a write from one that a backup has
 * lost. It begins with the start of the node. Safe for concurrent use.
 */
public final class BackdatedWrites {
  /** A write that arrives within this time after its timestamp is not recorded. */
  public static final long USUAL_DELAY_MICROS = 1_000_000;

  private static final int MAX_STEPS = 32;
  private static final long STEP_MICROS = 10_000;

  private final Clock clock;
  private final Map<UUID, Steps> tables = new ConcurrentHashMap<>();

  /** The time up to which any write may have been backdated. */
  private volatile long unknownUntilMicros;

  public BackdatedWrites(Clock clock) {
    this.clock = clock;
    this.unknownUntilMicros = clock.wallMicros();
  }

  /** The least timestamp since each time of arrival. Both rise from step to step. */
  private static final class Steps {
    private final NavigableMap<Long, Long> leastByArrival = new TreeMap<>();

    /** The last step. Most writes are within it, and need no lock. */
    private volatile Map.Entry<Long, Long> latest = Map.entry(Long.MIN_VALUE, Long.MAX_VALUE);

    void add(long arrivalMicros, long timestampMicros) {
      Map.Entry<Long, Long> step = latest;
      if (arrivalMicros > step.getKey() || timestampMicros < step.getValue()) {
        addStep(arrivalMicros + STEP_MICROS, timestampMicros);
      }
    }

    private synchronized void addStep(long arrivalMicros, long timestampMicros) {
      long arrival = arrivalMicros;
      while (!leastByArrival.isEmpty()
          && leastByArrival.lastEntry().getValue() >= timestampMicros) {
        arrival = Math.max(arrival, leastByArrival.pollLastEntry().getKey());
      }
      // The last step lasts longer instead, which only makes the answers more cautious.
      boolean joinsLast =
          !leastByArrival.isEmpty()
              && (leastByArrival.size() == MAX_STEPS || leastByArrival.lastKey() >= arrival);
      if (joinsLast) {
        Map.Entry<Long, Long> last = leastByArrival.pollLastEntry();
        leastByArrival.put(Math.max(arrival, last.getKey()), last.getValue());
      } else {
        leastByArrival.put(arrival, timestampMicros);
      }
      latest = leastByArrival.lastEntry();
    }

    synchronized long leastSince(long micros) {
      Map.Entry<Long, Long> step = leastByArrival.ceilingEntry(micros);
      return step == null ? Long.MAX_VALUE : step.getValue();
    }
  }

  /** Records a write, if it is backdated. */
  void add(UUID table, long timestampMicros) {
    long now = clock.wallMicros();
    if (timestampMicros < now - USUAL_DELAY_MICROS) {
      tables.computeIfAbsent(table, _ -> new Steps()).add(now, timestampMicros);
    }
  }

  /** Records that rows with any timestamps have come from files. */
  public void addImport() {
    unknownUntilMicros = clock.wallMicros();
  }

  /**
   * Returns a lower bound for the timestamps of a table's backdated writes since a time; {@link
   * Long#MAX_VALUE} if there was none.
   */
  public long leastSince(UUID table, long arrivalMicros) {
    if (arrivalMicros <= unknownUntilMicros) {
      return Long.MIN_VALUE;
    }
    Steps steps = tables.get(table);
    return steps == null ? Long.MAX_VALUE : steps.leastSince(arrivalMicros);
  }

  /** Forgets the tables that were dropped. */
  public void retain(Predicate<UUID> exists) {
    tables.keySet().removeIf(exists.negate());
  }
}
