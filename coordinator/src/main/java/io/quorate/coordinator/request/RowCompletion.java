package io.quorate.coordinator.request;

import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.CellSelection;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowParts;
import io.quorate.sstable.row.RowReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The read in parts of a partial row that does not tell enough. Only its wanted live cells are
 * kept. If these are too large too, the row stays marked. Does no I/O; used once, by one thread.
 */
public final class RowCompletion {
  private final TableMetadata table;
  private final PartitionRows partition;
  private final byte[] key;
  private final RowParts parts;
  private final CellSelection wanted;
  private final long nowSeconds;
  private final int mostBytes;

  /** The conditions of a filter for which a matching element is still searched. */
  private List<Predicate<RowReader>> scans = new ArrayList<>();

  private CellSelection scanned;
  private byte @Nullable [] nextCell = RowKeys.LOWEST;
  private boolean exists;
  private boolean hasDroppedCell;

  public RowCompletion(
      TableMetadata table,
      PartitionRows partition,
      byte[] key,
      CellSelection wanted,
      long nowSeconds,
      int mostBytes) {
    this.table = table;
    this.partition = partition;
    this.key = key;
    this.parts = new RowParts(key);
    this.wanted = wanted;
    this.scanned = wanted;
    this.nowSeconds = nowSeconds;
    this.mostBytes = mostBytes;
  }

  /** Also keeps the first cell that matches each condition, among some cells. */
  public RowCompletion searching(List<Predicate<RowReader>> conditions, CellSelection cells) {
    scans = new ArrayList<>(conditions);
    scanned = cells;
    return this;
  }

  /**
   * Returns the key of the next partial row without a visible cell; null if there is none.
   *
   * @param orTooLarge whether a row also counts whose wanted cells a replica found too large
   */
  public static byte @Nullable [] undecidedRow(
      TableMetadata table, byte[] fragment, byte[] afterRow, long nowSeconds, boolean orTooLarge) {
    if (!FragmentReader.hasPartialRows(fragment)) {
      return null;
    }
    FragmentReader rows = new FragmentReader().reset(fragment);
    while (rows.next() != FragmentReader.Entry.END) {
      if (rows.knownBelow() != null
          && RowKeys.compare(afterRow, fragment, rows.keyOffset(), rows.keyLength()) < 0
          && (rows.isTooLarge()
              ? orTooLarge
              : !isVisible(table, rows.row(new RowReader()), nowSeconds))) {
        return rows.rowKey();
      }
    }
    return null;
  }

  /** Returns whether a row is live by more than the cells of dropped columns. */
  public static boolean isVisible(TableMetadata table, RowReader row, long nowSeconds) {
    boolean isVisible = row.hasLiveness() && !row.livenessExpired(nowSeconds);
    while (!isVisible && row.nextCell()) {
      isVisible = row.isLiveCell(nowSeconds) && !isDropped(table, row);
    }
    return isVisible;
  }

  private static boolean isDropped(TableMetadata table, RowReader cell) {
    return cell.timestampMicros() <= table.hiddenUpToMicros(cell.columnId());
  }

  /** Returns whether no further part is needed. */
  public boolean isDone() {
    return nextCell == null || sizeBytes() > mostBytes;
  }

  public PartitionRead nextPart() {
    ReadLimits part = ReadLimits.part(key, Objects.requireNonNull(nextCell), nowSeconds);
    return new PartitionRead(table, partition.token(), partition.key(), part);
  }

  /** Adds the answer to {@link #nextPart}. */
  public void add(ReadResult part) {
    byte[] next = parts.add(part.fragment(), nowSeconds, this::keeps);
    nextCell = next != null && exists ? (scans.isEmpty() ? wanted : scanned).firstFrom(next) : next;
  }

  /** Keeps the wanted cells, and one that shows why replicas count the row as live. */
  private boolean keeps(RowReader cell) {
    if (isDropped(table, cell)) {
      boolean isFirst = !hasDroppedCell;
      hasDroppedCell = true;
      return isFirst;
    }
    boolean isFirst = !exists;
    exists = true;
    return scans.removeIf(scan -> scan.test(cell)) || isFirst || wanted.wants(cell);
  }

  public int sizeBytes() {
    return parts.sizeBytes();
  }

  /** Returns whether all wanted cells were read, and fit into an answer. */
  public boolean isComplete() {
    return nextCell == null && sizeBytes() <= mostBytes;
  }

  /** Returns the partition with the row, which is marked as too large unless it is complete. */
  public PartitionRows result() {
    return new PartitionRows(
        partition.token(), partition.key(), parts.replaceIn(partition.fragment(), isComplete()));
  }
}
