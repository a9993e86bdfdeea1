package io.quorate.migrate.rows;

import io.quorate.client.ServerException;
import io.quorate.client.WholeRows;
import io.quorate.migrate.rows.Findings.Count;
import io.quorate.migrate.schema.Hidden;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.types.InvalidValueException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares the rows of one table in both clusters, and makes the target equal to the source. Copy,
 * catch-up, verification and the way back are all this one mechanism.
 *
 * <p>Clients may write to both clusters meanwhile, so a write may have reached only one of them.
 * Example: the scans find a row only in the target.
 *
 * <ol>
 *   <li>The copy waits for {@link #SETTLE_TIME}, and reads the row in both clusters again.
 *   <li>If the source has it now, the write was on its way. If the target's row has changed,
 *       clients are working on it, and the next pass decides.
 *   <li>Otherwise the row was deleted in the source, and is now deleted in the target.
 * </ol>
 *
 * <p>Safe for concurrent use.
 */
public final class TableCopy extends TableWork {
  /** The time within which a client's write reaches both clusters. A later pass fixes the rest. */
  static final Duration SETTLE_TIME = Duration.ofSeconds(1);

  /** A row is examined again after a write of unknown outcome, up to this number of writes. */
  private static final int WRITE_ATTEMPTS = 3;

  /** A range that cannot be read is split into this number of parts, again and again. */
  private static final int PARTS = 16;

  /** The part of a range that is given up. One in four billion partitions is in it by chance. */
  private static final long SMALLEST_PART_TOKENS = 1L << 32;

  private static final int MAX_SPLITS = 200;

  /** The work of a pass. */
  public enum Mode {
    /** Writes missing rows without reading them back, and fixes the others. */
    COPY,
    /** Fixes each difference, and reads the row back. */
    FIX,
    /** Changes nothing. */
    COMPARE
  }

  private final TableLayout table;
  private final TableRows source;
  private final CqlRows target;
  private final TargetWriter writer;
  private final Mode mode;
  private final Findings findings;

  public TableCopy(
      TableLayout table, TableRows source, CqlCluster target, Mode mode, Findings findings) {
    this.table = table;
    this.source = source;
    this.target = new CqlRows(target, table, ReadRate.NONE);
    this.writer = new TargetWriter(target, table);
    this.mode = mode;
    this.findings = findings;
  }

  @Override
  void run(long after, long last, RowTasks.Group rows, LongConsumer begins) {
    new Walk(rows, begins).readAroundFailures(after, last);
  }

  /** The merge join of one range. Used by one thread. */
  private final class Walk {
    private final RowTasks.Group rows;
    private final LongConsumer begins;
    private NewRows newRows = new NewRows();
    private int splits;

    /** All rows up to this token have been examined. */
    private long examined;

    Walk(RowTasks.Group rows, LongConsumer begins) {
      this.rows = rows;
      this.begins = begins;
    }

    /** One partition with too many tombstones must not keep its neighbours from being moved. */
    void readAroundFailures(long after, long last) {
      examined = after;
      try {
        join(after, last);
      } catch (ServerException | InvalidValueException unreadable) {
        long from = examined;
        long partTokens = (last - from) / PARTS;
        if (!isCausedByRows(unreadable)
            || last - from <= SMALLEST_PART_TOKENS
            || ++splits > MAX_SPLITS) {
          String where =
              "token(%1$s) > %2$d AND token(%1$s) <= %3$d"
                  .formatted(TableLayout.names(table.partitionKey()), from, last);
          findings.report(Count.FAILED, table, where, "cannot be read: " + unreadable.getMessage());
          return;
        }
        rows.await(); // two tasks for one row would both append to its lists
        for (int part = 1; part <= PARTS; part++, from += partTokens) {
          readAroundFailures(from, part == PARTS ? last : from + partTokens);
        }
      }
    }

    private static boolean isCausedByRows(RuntimeException failure) {
      return !(failure instanceof ServerException error)
          || error.code() == ErrorCode.READ_FAILURE
          || error.code() == ErrorCode.READ_TIMEOUT
          || WholeRows.isTooLarge(error);
    }

    private void join(long after, long last) {
      try (TableRows.Scan wanted = source.scan(after, last);
          TableRows.Scan found = target.scan(after, last)) {
        MovedRow left = wanted.next();
        MovedRow right = found.next();
        while (left != null || right != null) {
          int order =
              left == null ? 1 : right == null ? -1 : left.address().compareTo(right.address());
          RowAddress address = Objects.requireNonNull(order <= 0 ? left : right).address();
          if (address.token() - 1 != examined) {
            examined = address.token() - 1;
            begins.accept(newRows.firstTokenOr(address.token()));
          }
          examine(
              new RowDifference(
                  table, address, order <= 0 ? left : null, order >= 0 ? right : null));
          left = order <= 0 ? wanted.next() : left;
          right = order >= 0 ? found.next() : right;
        }
      } finally {
        startNewRows();
      }
    }

    private void examine(RowDifference seen) {
      long bytes = seen.source() == null ? 0 : seen.source().sizeBytes();
      if (seen.source() != null) {
        findings.add(Count.ROWS, 1);
        findings.add(Count.BYTES, bytes);
      }
      meetHidden(seen);
      boolean isNew =
          mode == Mode.COPY && seen.target() == null && seen.needsWrite() && seen.isIdempotent();
      if (isNew && newRows.add(seen, bytes)) {
        return;
      }
      startNewRows();
      if (!seen.isEqual() && !(isNew && newRows.add(seen, bytes))) {
        rows.start(
            bytes + (seen.target() == null ? 0 : seen.target().sizeBytes()), () -> resolve(seen));
      }
    }

    private void startNewRows() {
      if (!newRows.rows().isEmpty()) {
        NewRows full = newRows;
        newRows = new NewRows();
        rows.start(full.memoryBytes(), () -> writeTogether(full.rows()));
      }
    }
  }

  private void meetHidden(RowDifference row) {
    boolean writes = mode != Mode.COMPARE && row.needsWrite();
    if (row.hidesElementTimes()) {
      findings.meet(Hidden.ELEMENT_TIMES, table, writes);
    }
    if (source instanceof CqlRows && row.hidesLifetime()) {
      findings.meet(Hidden.ROW_LIFETIMES, table, writes);
    }
  }

  private void writeTogether(List<RowDifference> newRows) {
    try {
      writer.writeTogether(newRows, nowMicros());
      findings.add(Count.COPIED, newRows.size());
    } catch (ServerException | InvalidValueException _) {
      // The target refuses one of the rows, or batches of this size.
      newRows.forEach(this::resolve);
    }
  }

  private void resolve(RowDifference seen) {
    RowAddress address = seen.address();
    for (int attempt = 1; ; attempt++) {
      try {
        if (attempt == 1) {
          act(seen);
        } else {
          confirm(read(seen));
          findings.report(Count.CHANGING, table, address, "a write that failed may still arrive");
        }
        return;
      } catch (CqlCluster.UnknownOutcome | ServerException | InvalidValueException failure) {
        if (!(failure instanceof CqlCluster.UnknownOutcome) || attempt == WRITE_ATTEMPTS) {
          findings.report(Count.FAILED, table, address, String.valueOf(failure.getMessage()));
          return;
        }
      }
    }
  }

  private void act(RowDifference seen) {
    if (mode == Mode.COPY && seen.target() == null) {
      writer.write(seen, nowMicros(), false);
      findings.add(Count.COPIED, 1);
    } else if (mode != Mode.COMPARE
        && seen.needsWrite()
        && seen.onlyAdds()
        && seen.isIdempotent()) {
      fix(seen, nowMicros());
    } else {
      confirm(seen);
    }
  }

  /** Reads a row again, and acts only on a difference that lasts. */
  private void confirm(RowDifference seen) {
    long seenMicros = nowMicros();
    RowDifference now = settle(seen);
    if (now.isEqual()) {
      return;
    }
    if (!isSame(seen.target(), now.target(), seen.address())
        || (mode == Mode.COMPARE && !isSame(seen.source(), now.source(), seen.address()))) {
      findings.report(
          Count.CHANGING, table, now.address(), "clients change the row, and " + now.describe());
    } else if (!now.needsWrite()) {
      findings.report(Count.LATER, table, now.address(), now.describe());
    } else if (mode == Mode.COMPARE) {
      findings.report(Count.DIFFERENT, table, now.address(), now.describe());
    } else {
      fix(now, seenMicros);
    }
  }

  /** A tombstone in the target can hide the write. Then only a later write time helps. */
  private void fix(RowDifference difference, long seenMicros) {
    RowAddress address = difference.address();
    RowDifference written = writeAndRead(difference, seenMicros, false);
    if (written.needsWrite()) {
      long writtenMicros = nowMicros();
      RowDifference now = settle(written);
      if (now.needsWrite()
          && !(isSame(written.source(), now.source(), address)
              && isSame(written.target(), now.target(), address))) {
        findings.report(
            Count.CHANGING, table, address, "clients change the row, and " + now.describe());
        return;
      }
      written = now.needsWrite() ? writeAndRead(now, writtenMicros, true) : now;
    }
    if (written.needsWrite()) {
      findings.report(Count.FAILED, table, address, "it was written, but " + written.describe());
      return;
    }
    findings.add(Count.COPIED, 1);
    if (!written.isEqual()) {
      findings.report(Count.LATER, table, address, written.describe());
    }
  }

  private RowDifference writeAndRead(RowDifference difference, long nowMicros, boolean overrides) {
    meetHidden(difference);
    writer.write(difference, nowMicros, overrides);
    RowAddress address = difference.address();
    return new RowDifference(table, address, difference.source(), target.read(address));
  }

  private RowDifference settle(RowDifference seen) {
    ReadRate.sleep(SETTLE_TIME);
    return read(seen);
  }

  /** Reads the target first. The other order would find rows that seem deleted in the source. */
  private RowDifference read(RowDifference seen) {
    RowAddress address = seen.address();
    MovedRow found = target.read(address);
    return new RowDifference(table, address, source.readAgain(address, seen.source()), found);
  }

  private static long nowMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  private boolean isSame(@Nullable MovedRow before, @Nullable MovedRow after, RowAddress address) {
    return new RowDifference(table, address, before, after).isEqual();
  }
}
