package io.quorate.migrate.rows;

import io.quorate.client.RequestError;
import io.quorate.migrate.rows.Findings.Count;
import io.quorate.protocol.types.InvalidValueException;
import java.time.Duration;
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
public final class TableCopy {
  /** The time within which a client's write reaches both clusters. A later pass fixes the rest. */
  static final Duration SETTLE_TIME = Duration.ofSeconds(1);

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
  private final TableRows target;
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

  /**
   * Goes through the rows whose tokens are above {@code after}, up to {@code last}.
   *
   * @param rows runs the work for each row that differs
   * @param begins is told each token before its first row is examined
   */
  void run(long after, long last, RowTasks.Group rows, LongConsumer begins) {
    long token = after;
    try (TableRows.Scan wanted = source.scan(after, last);
        TableRows.Scan found = target.scan(after, last)) {
      MovedRow left = wanted.next();
      MovedRow right = found.next();
      while (left != null || right != null) {
        int order =
            left == null ? 1 : right == null ? -1 : left.address().compareTo(right.address());
        RowAddress address = Objects.requireNonNull(order <= 0 ? left : right).address();
        if (address.token() != token) {
          token = address.token();
          begins.accept(token);
        }
        examine(
            new RowDifference(table, address, order <= 0 ? left : null, order >= 0 ? right : null),
            rows);
        left = order <= 0 ? wanted.next() : left;
        right = order >= 0 ? found.next() : right;
      }
    } catch (RequestError | InvalidValueException unreadable) {
      String where =
          "token(%s) from %d to %d".formatted(TableLayout.names(table.partitionKey()), token, last);
      findings.report(Count.FAILED, table, where, "cannot be read: " + unreadable.getMessage());
    }
  }

  private void examine(RowDifference seen, RowTasks.Group rows) {
    long bytes = seen.source() == null ? 0 : seen.source().sizeBytes();
    if (seen.source() != null) {
      findings.add(Count.ROWS, 1);
      findings.add(Count.BYTES, bytes);
    }
    if (!seen.isEqual()) {
      rows.start(
          bytes + (seen.target() == null ? 0 : seen.target().sizeBytes()), () -> resolve(seen));
    }
  }

  private void resolve(RowDifference seen) {
    try {
      if (mode == Mode.COPY && seen.target() == null) {
        writer.write(seen, false);
        findings.add(Count.COPIED, 1);
      } else if (mode != Mode.COMPARE
          && seen.needsWrite()
          && seen.onlyAdds()
          && seen.isIdempotent()) {
        fix(seen);
      } else {
        confirm(seen);
      }
    } catch (CqlCluster.UnknownOutcome unknown) {
      findings.report(
          Count.CHANGING,
          table,
          seen.address(),
          "the write may have failed: " + unknown.getMessage());
    } catch (RequestError | InvalidValueException refused) {
      findings.report(Count.FAILED, table, seen.address(), String.valueOf(refused.getMessage()));
    }
  }

  /** Reads a row again, and acts only on a difference that lasts. */
  private void confirm(RowDifference seen) {
    RowDifference now = settle(seen.address());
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
      fix(now);
    }
  }

  /** A tombstone in the target can hide the write. Then only a later write time helps. */
  private void fix(RowDifference difference) {
    RowAddress address = difference.address();
    RowDifference written = writeAndRead(difference, false);
    if (written.needsWrite()) {
      RowDifference now = settle(address);
      if (now.needsWrite()
          && !(isSame(written.source(), now.source(), address)
              && isSame(written.target(), now.target(), address))) {
        findings.add(Count.CHANGING, 1);
        return;
      }
      written = now.needsWrite() ? writeAndRead(now, true) : now;
    }
    if (written.needsWrite()) {
      findings.report(Count.FAILED, table, address, "it was written, but " + written.describe());
    } else {
      findings.add(Count.COPIED, 1);
    }
  }

  private RowDifference writeAndRead(RowDifference difference, boolean overrides) {
    writer.write(difference, overrides);
    RowAddress address = difference.address();
    return new RowDifference(table, address, difference.source(), target.read(address));
  }

  /** Reads the target first. The other order would find rows that seem deleted in the source. */
  private RowDifference settle(RowAddress address) {
    ReadRate.sleep(SETTLE_TIME);
    MovedRow found = target.read(address);
    return new RowDifference(table, address, source.read(address), found);
  }

  private boolean isSame(@Nullable MovedRow before, @Nullable MovedRow after, RowAddress address) {
    return new RowDifference(table, address, before, after).isEqual();
  }
}
