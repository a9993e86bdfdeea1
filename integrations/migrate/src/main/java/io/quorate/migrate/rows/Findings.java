package io.quorate.migrate.rows;

import io.quorate.migrate.schema.Hidden;
import io.quorate.migrate.schema.Remark;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The counts of a pass, and its report: a line for each row that stays different. Safe for
 * concurrent use.
 */
public final class Findings {
  /** The counts go on when the report is full. */
  private static final long MAX_LINES = 100_000;

  /** The numbers that a pass counts. */
  public enum Count {
    /** The rows of the source. */
    ROWS,
    /** Their keys and values. */
    BYTES,
    /** Rows that were written or deleted in the target. */
    COPIED,
    /** Rows that differed, and that clients changed before they could be examined. */
    CHANGING,
    /** Rows that differ, and that the pass was not allowed to change. */
    DIFFERENT,
    /** Rows with equal values and TTLs, but a later write time in the target. */
    LATER,
    /** Rows that could not be written, and ranges that could not be read. */
    FAILED
  }

  private final Map<Count, LongAdder> counts = new EnumMap<>(Count.class);
  private final AtomicLong lines = new AtomicLong();
  private final Consumer<String> report;
  private final Predicate<Hidden> accepts;
  private final Set<Remark> hidden = ConcurrentHashMap.newKeySet();

  /**
   * @param report takes each line, from any thread
   * @param accepts says whether rows may be written although something of them is hidden
   */
  public Findings(Consumer<String> report, Predicate<Hidden> accepts) {
    this.report = report;
    this.accepts = accepts;
    for (Count count : Count.values()) {
      counts.put(count, new LongAdder());
    }
  }

  public long get(Count count) {
    return Objects.requireNonNull(counts.get(count)).sum();
  }

  /** Returns what could not be compared, for each table. */
  public List<Remark> hidden() {
    return hidden.stream().sorted(Comparator.comparing(Remark::subject)).toList();
  }

  /**
   * @param writes whether the row is about to be written
   * @throws Hidden.NotAccepted if it may not be
   */
  void meet(Hidden what, TableLayout table, boolean writes) {
    Remark remark = what.in(table.name());
    if (writes && !accepts.test(what)) {
      throw new Hidden.NotAccepted(remark);
    }
    hidden.add(remark);
  }

  void add(Count count, long more) {
    Objects.requireNonNull(counts.get(count)).add(more);
  }

  void report(Count count, TableLayout table, Object where, String why) {
    add(count, 1);
    long line = lines.incrementAndGet();
    if (line < MAX_LINES) {
      report.accept(table.name() + " WHERE " + where + ": " + why);
    } else if (line == MAX_LINES) {
      report.accept("further rows are only counted");
    }
  }
}
