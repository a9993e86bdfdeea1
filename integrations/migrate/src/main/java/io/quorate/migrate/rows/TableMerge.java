package io.quorate.migrate.rows;

import io.quorate.client.ServerException;
import io.quorate.migrate.rows.Findings.Count;
import io.quorate.migrate.rows.RowDifference.Pair;
import io.quorate.migrate.rows.StoredItem.PartitionDeletion;
import io.quorate.migrate.rows.StoredItem.RangeDeletion;
import io.quorate.migrate.rows.StoredItem.StoredRow;
import io.quorate.migrate.rows.TableLayout.Column;
import io.quorate.protocol.types.InvalidValueException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the files of one table into the target. Files are a picture of the past, so nothing is
 * made equal to them. Each cell and tombstone is written with its own time, and the later one wins.
 *
 * <p>Most rows need no read of the target. The exceptions are what CQL cannot write twice:
 *
 * <ul>
 *   <li>A list. Example: the files have {@code [a, c]}, and their last change to it was the removal
 *       of {@code b} at time 5. The target has {@code [a, b, x]}, and a client wrote {@code x} at
 *       time 7. The files know the list up to time 5. So {@code a} and {@code b} are removed, and
 *       {@code [a, c]} is put in front of {@code x}.
 *   <li>A counter. Its write time is that of the copy, so it is set to the total of the files.
 *   <li>A row marker that has expired. It can only be written with a second to live, and would show
 *       a row for that second. So it is written only if the target has the row.
 * </ul>
 *
 * <p>Safe for concurrent use.
 */
public final class TableMerge extends TableWork {
  /** A row is read and written again after a write of unknown outcome. */
  private static final int WRITE_ATTEMPTS = 3;

  private final TableLayout table;
  private final StoredRows files;
  private final CqlRows target;
  private final TargetWriter writer;
  private final DeletionWriter deletions;
  private final boolean hasCounters;
  private final Findings findings;

  public TableMerge(TableLayout table, StoredRows files, CqlCluster target, Findings findings) {
    this.table = table;
    this.files = files;
    this.target = new CqlRows(target, table, ReadRate.NONE);
    this.writer = new TargetWriter(target, table);
    this.deletions = new DeletionWriter(target, table);
    this.hasCounters = table.hasCounters();
    this.findings = findings;
  }

  /** Returns whether new files can be merged only together with the older files of the table. */
  public static boolean needsAllFiles(TableLayout table) {
    return table.hasCounters()
        || Stream.concat(table.statics().stream(), table.regular().stream())
            .anyMatch(Column::isList);
  }

  @Override
  void run(long after, long last, RowTasks.Group rows, LongConsumer begins) {
    try (StoredRows.Items items = files.items(after, last, true)) {
      Walk walk = new Walk(rows);
      long token = after;
      for (StoredItem item = items.next(); item != null; item = items.next()) {
        if (item.address().token() != token) {
          token = item.address().token();
          begins.accept(walk.batch.firstTokenOr(token));
        }
        walk.add(item);
      }
      walk.startBatch();
    }
  }

  /** Starts the writes of one range. Used by one thread. */
  private final class Walk {
    private final RowTasks.Group rows;
    private NewRows batch = new NewRows();
    private long cleanedToken = Long.MIN_VALUE;

    Walk(RowTasks.Group rows) {
      this.rows = rows;
    }

    void add(StoredItem item) {
      RowAddress address = item.address();
      switch (item) {
        case StoredRow row -> addRow(row);
        case PartitionDeletion _, RangeDeletion _ when hasCounters -> removeCounters(address);
        case PartitionDeletion partition -> start(address, 0, () -> deletions.write(partition));
        case RangeDeletion range -> start(address, 0, () -> deletions.write(range));
      }
    }

    private void addRow(StoredRow row) {
      long bytes = row.cells().sizeBytes();
      findings.add(Count.ROWS, 1);
      findings.add(Count.BYTES, bytes);
      long nowSeconds = nowSeconds();
      if (needsRead(row, nowSeconds)) {
        start(row.address(), 2 * bytes, () -> readAndWrite(row));
        return;
      }
      RowDifference write = merge(row, null, nowSeconds);
      if (!batch.add(write, bytes)) {
        startBatch();
        if (!batch.add(write, bytes)) {
          start(row.address(), bytes, () -> write(write));
        }
      }
    }

    /** The batch goes first, because it holds back the checkpoint. */
    private void start(RowAddress address, long bytes, Runnable write) {
      startBatch();
      rows.start(bytes, () -> attempt(address, write));
    }

    void startBatch() {
      if (!batch.rows().isEmpty()) {
        NewRows full = batch;
        batch = new NewRows();
        rows.start(full.memoryBytes(), () -> writeTogether(full.rows()));
      }
    }

    /**
     * A deletion of counters cannot have a time. So the rows of the partition that the files lack
     * are deleted one by one.
     */
    private void removeCounters(RowAddress partition) {
      long token = partition.token();
      if (token == cleanedToken) {
        return;
      }
      cleanedToken = token;
      try (TableRows.Scan found = target.scan(token - 1, token)) {
        MovedRow first = found.next();
        if (first != null) {
          removeCounters(partition, first, found);
        }
      } catch (ServerException | InvalidValueException unreadable) {
        findings.report(Count.FAILED, table, partition, String.valueOf(unreadable.getMessage()));
      }
    }

    private void removeCounters(RowAddress partition, MovedRow first, TableRows.Scan found) {
      try (TableRows.Scan live = files.scan(partition.token() - 1, partition.token())) {
        MovedRow kept = live.next();
        for (MovedRow row = first; row != null; row = found.next()) {
          RowAddress address = row.address();
          while (kept != null && kept.address().compareTo(address) < 0) {
            kept = live.next();
          }
          if (address.isInPartitionOf(partition)
              && (kept == null || kept.address().compareTo(address) > 0)) {
            RowDifference removal = new RowDifference(table, address, null, row);
            start(address, row.sizeBytes(), () -> write(removal));
          }
        }
      }
    }
  }

  private boolean needsRead(StoredRow row, long nowSeconds) {
    List<Column> columns = table.cellColumns(row.address().isStatic());
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).isList() && !row.cells().columns().get(i).isEmpty()) {
        return true;
      }
    }
    return hasCounters || hasExpiredMarker(row, nowSeconds);
  }

  private static boolean hasExpiredMarker(StoredRow row, long nowSeconds) {
    return row.marker() != null && row.marker().expirySeconds() <= nowSeconds;
  }

  private void readAndWrite(StoredRow row) {
    MovedRow found = target.read(row.address());
    long nowSeconds = nowSeconds();
    if (hasCounters) {
      RowDifference totals = new RowDifference(table, row.address(), row.live(nowSeconds), found);
      if (totals.needsWrite()) {
        write(totals);
      }
    } else if (found == null && hasExpiredMarker(row, nowSeconds)) {
      StoredRow unmarked =
          new StoredRow(row.cells(), null, row.deletedMicros(), row.clearedMicros());
      write(merge(unmarked, null, nowSeconds));
    } else {
      write(merge(row, found, nowSeconds));
    }
  }

  /**
   * @param found the row in the target. Only its lists matter
   */
  private RowDifference merge(StoredRow row, @Nullable MovedRow found, long nowSeconds) {
    List<Column> columns = table.cellColumns(row.address().isStatic());
    List<Pair> pairs = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      List<MovedCell> cells = row.cells().columns().get(i);
      if (columns.get(i).isList()) {
        mergeList(i, cells, found == null ? List.of() : found.columns().get(i), nowSeconds, pairs);
        continue;
      }
      for (MovedCell cell : cells) {
        pairs.add(
            cell.expirySeconds() > nowSeconds ? new Pair(i, cell, null) : new Pair(i, null, cell));
      }
    }
    return new RowDifference(table, row, pairs);
  }

  /** Adds the elements from the last to the first, because each is put in front of the others. */
  private static void mergeList(
      int column,
      List<MovedCell> stored,
      List<MovedCell> found,
      long nowSeconds,
      List<Pair> pairs) {
    long knownMicros =
        stored.stream().mapToLong(MovedCell::writeMicros).max().orElse(Long.MIN_VALUE);
    List<MovedCell> wanted =
        stored.stream().filter(cell -> cell.expirySeconds() > nowSeconds).toList();
    List<MovedCell> older =
        found.stream().filter(cell -> cell.writeMicros() <= knownMicros).toList();
    if (wanted.size() != older.size()
        || !IntStream.range(0, wanted.size()).allMatch(i -> isSame(wanted.get(i), older.get(i)))) {
      older.forEach(cell -> pairs.add(new Pair(column, null, cell)));
      wanted.reversed().forEach(cell -> pairs.add(new Pair(column, cell, null)));
    }
  }

  private static boolean isSame(MovedCell left, MovedCell right) {
    return left.writeMicros() == right.writeMicros() && Arrays.equals(left.value(), right.value());
  }

  /** Files show each write time, so the present time is never used. */
  private void write(RowDifference row) {
    writer.write(row, MovedCell.UNKNOWN, false);
    findings.add(Count.COPIED, 1);
  }

  private void writeTogether(List<RowDifference> rows) {
    try {
      writer.writeTogether(rows, MovedCell.UNKNOWN);
      findings.add(Count.COPIED, rows.size());
    } catch (ServerException | InvalidValueException _) {
      // The target refuses one of the rows, or batches of this size.
      rows.forEach(row -> attempt(row.address(), () -> write(row)));
    }
  }

  private void attempt(RowAddress address, Runnable write) {
    for (int attempt = 1; ; attempt++) {
      try {
        write.run();
        return;
      } catch (CqlCluster.UnknownOutcome | ServerException | InvalidValueException failure) {
        if (!(failure instanceof CqlCluster.UnknownOutcome) || attempt == WRITE_ATTEMPTS) {
          findings.report(Count.FAILED, table, address, String.valueOf(failure.getMessage()));
          return;
        }
        findings.report(Count.CHANGING, table, address, "a write that failed may still arrive");
        ReadRate.sleep(TableCopy.SETTLE_TIME);
      }
    }
  }

  private static long nowSeconds() {
    return System.currentTimeMillis() / 1000;
  }
}
