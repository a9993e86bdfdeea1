package io.quorate.sstable.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the wanted rows of a merged partition as a canonical fragment. When a limit ends the read
 * early, range tombstones are cut after the last row, because the data after it was not read. There
 * is a limit of visible rows and two limits of effort. The latter end an answer that meets many
 * tombstones. Reused, not thread-safe.
 */
public final class FragmentAssembler {
  private final FragmentWriter out = new FragmentWriter();

  /**
   * Rows that cannot be written yet, because the read is reversed or range tombstones go between
   * them.
   */
  private final ByteWriter waiting = new ByteWriter(512);

  /** For each waiting row: key offset, key length, body length. */
  private int[] waitingIndex = new int[48];

  private int waitingCount;

  /** The key below which the cells are known, for each partial waiting row by its number. */
  private final Map<Integer, byte[]> partialRows = new HashMap<>();

  /** The range tombstones that were read, in the direction of the read. */
  private final ArrayList<RangeTombstone> ranges = new ArrayList<>();

  private long rangeBytes;
  private byte[] nextCell = RowKeys.LOWEST;

  private int liveRows;
  private int enoughBytes;
  private byte @Nullable [] reached;
  private byte[] readFrom = RowKeys.LOWEST;
  private byte[] readTo = RowKeys.HIGHEST;

  /** Reads the rows of a partition whose deletions were merged. */
  public ReadResult assemble(PartitionMerger partition, ReadLimits limits) throws IOException {
    return assemble(partition, limits, Integer.MAX_VALUE, Integer.MAX_VALUE, RowSizes.UNLIMITED);
  }

  /**
   * Reads the rows of a partition, with limits of effort.
   *
   * @param enoughBytes the read ends after the row that reaches this size
   * @param enoughRows the read ends after this number of rows, visible or not, and range tombstones
   */
  public ReadResult assemble(
      PartitionMerger partition, ReadLimits limits, int enoughBytes, int enoughRows, RowSizes sizes)
      throws IOException {
    this.enoughBytes = enoughBytes;
    reached = null;
    waiting.clearAndShrink();
    waitingCount = 0;
    rangeBytes = 0;
    nextCell = RowKeys.LOWEST;
    ranges.clear();
    partialRows.clear();
    partition.limitRows(limits.cells(), sizes);
    liveRows = 0;
    readFrom = RowKeys.LOWEST;
    readTo = RowKeys.HIGHEST;
    out.begin();
    out.partitionDeletion(partition.partitionDeletion());
    boolean direct = !partition.hasRanges() && !limits.reversed();
    boolean staticLeads = limits.includeStatic() && !limits.reversed() && beginsLow(limits);
    if (limits.includeStatic() && !staticLeads) {
      assembleStatic(partition, limits, direct);
    }
    partition.limitVisits(enoughRows);
    if (reached == null && limits.reversed()) {
      assembleBackwards(partition, limits);
    } else if (reached == null) {
      assembleForwards(partition, limits, staticLeads, direct);
    }
    if (!direct) {
      writeWaiting(rangesRead(limits.reversed()), limits.reversed());
    }
    return new ReadResult(out.finish(), liveRows, reached);
  }

  /**
   * Returns the key of the cell with which the next part of the reached row begins; empty if the
   * last answer did not end inside a row.
   */
  public byte[] nextCell() {
    return nextCell;
  }

  private void assembleStatic(PartitionMerger partition, ReadLimits limits, boolean direct)
      throws IOException {
    partition.seekAtOrAfter(RowKeys.STATIC);
    if (partition.next(RowKeys.REGULAR)) {
      add(partition, direct);
      if (endsInsideRow(partition.row(), limits)) {
        stopForwards(partition.keyCopy());
      }
    }
  }

  /**
   * Returns whether the static row comes directly before the first slice, so that one seek is
   * enough for both.
   */
  private static boolean beginsLow(ReadLimits limits) {
    return !limits.slices().isEmpty()
        && Arrays.compareUnsigned(limits.slices().getFirst().start(), RowKeys.REGULAR) <= 0
        && Arrays.compareUnsigned(limits.slices().getFirst().end(), RowKeys.STATIC) > 0;
  }

  private void assembleForwards(
      PartitionMerger partition, ReadLimits limits, boolean staticLeads, boolean direct)
      throws IOException {
    boolean first = true;
    for (Slice slice : limits.slices()) {
      // A read may have thousands of slices, and a seek costs far more than this test.
      boolean hasRows = first || partition.hasRowBelow(slice.end());
      if (hasRows) {
        partition.seekAtOrAfter(first && staticLeads ? RowKeys.LOWEST : aboveStatic(slice.start()));
      }
      first = false;
      byte[] to = slice.start();
      while (reached == null && !isSame(to, slice.end())) {
        to = partition.openWindow(to, slice.end());
        addRanges(partition.ranges());
        if (hasRows) {
          addRowsBelow(to, partition, limits, slice.isRow(), direct);
        }
        if (reached == null && !isSame(to, slice.end()) && isOutOfEffort(partition)) {
          stopForwards(Arrays.copyOf(to, to.length - 1));
        }
      }
      if (reached != null) {
        return;
      }
    }
  }

  /** Returns whether a window has returned the very bound of its slice. */
  @SuppressWarnings("ReferenceEquality") // the arrays themselves are compared
  private static boolean isSame(byte[] windowBound, byte[] sliceBound) {
    return windowBound == sliceBound;
  }

  private void addRowsBelow(
      byte[] end, PartitionMerger partition, ReadLimits limits, boolean isOneRow, boolean direct)
      throws IOException {
    while (partition.next(end)) {
      add(partition, direct);
      boolean regular =
          !RowKeys.isStatic(partition.keyBytes, partition.keyOffset, partition.keyLength);
      boolean isEnough = regular && isEnough(partition.row(), limits);
      if (endsInsideRow(partition.row(), limits) || isEnough) {
        stopForwards(partition.keyCopy());
        return;
      }
      if (regular && isOneRow) {
        break;
      }
    }
    if (partition.isAtVisitLimit()) {
      stopForwards(partition.keyCopy());
    }
  }

  private void stopForwards(byte[] key) {
    reached = key;
    readTo = RowKeys.after(key);
  }

  private boolean endsInsideRow(RowMerger row, ReadLimits limits) {
    if (row.knownBelow == null || !limits.cells().isInParts()) {
      return false;
    }
    nextCell = row.knownBelow;
    return true;
  }

  /** Counts a regular row. A row that is too large ends the answer, since it took long to read. */
  private boolean isEnough(RowMerger row, ReadLimits limits) {
    liveRows += row.live ? 1 : 0;
    boolean isTooLarge = row.knownBelow != null && row.knownBelow.length == 0;
    return (row.live && liveRows == limits.liveRows())
        || isFull()
        || (isTooLarge && enoughBytes < Integer.MAX_VALUE);
  }

  private boolean isFull() {
    return out.sizeBytes() + waiting.length + rangeBytes >= enoughBytes;
  }

  private boolean isOutOfEffort(PartitionMerger partition) {
    return partition.isOutOfEffort() || isFull();
  }

  private void assembleBackwards(PartitionMerger partition, ReadLimits limits) throws IOException {
    List<Slice> slices = limits.slices();
    for (int i = slices.size() - 1; i >= 0 && reached == null; i--) {
      Slice slice = slices.get(i);
      boolean hasRows = i == slices.size() - 1 || partition.hasRowFrom(aboveStatic(slice.start()));
      if (hasRows) {
        partition.seekBefore(slice.end());
      }
      byte[] from = slice.end();
      while (reached == null && !isSame(from, slice.start())) {
        from = partition.openWindowBackwards(slice.start(), from);
        addRanges(partition.ranges().reversed());
        if (hasRows) {
          addRowsFrom(aboveStatic(from), partition, limits);
        }
        if (reached == null && !isSame(from, slice.start()) && isOutOfEffort(partition)) {
          stopBackwards(from);
        }
      }
    }
  }

  private void addRowsFrom(byte[] start, PartitionMerger partition, ReadLimits limits)
      throws IOException {
    while (partition.previous(start)) {
      add(partition, false);
      if (isEnough(partition.row(), limits)) {
        stopBackwards(partition.keyCopy());
        return;
      }
    }
    if (partition.isAtVisitLimit()) {
      stopBackwards(partition.keyCopy());
    }
  }

  private void stopBackwards(byte[] key) {
    reached = key;
    readFrom = key;
  }

  private void addRanges(List<RangeTombstone> window) {
    for (int i = 0; i < window.size(); i++) {
      ranges.add(window.get(i));
      rangeBytes += window.get(i).sizeBytes();
    }
  }

  /** Returns the range tombstones as far as rows were read, in canonical form. */
  private List<RangeTombstone> rangesRead(boolean reversed) {
    List<RangeTombstone> canonical = new ArrayList<>(ranges.size());
    for (RangeTombstone whole : reversed ? ranges.reversed() : ranges) {
      RangeTombstone range = whole.within(readFrom, readTo);
      if (range != null) {
        RangeTombstone joined = canonical.isEmpty() ? null : canonical.getLast().joined(range);
        if (joined == null) {
          canonical.add(range);
        } else {
          canonical.set(canonical.size() - 1, joined);
        }
      }
    }
    return canonical;
  }

  private static byte[] aboveStatic(byte[] bound) {
    return Arrays.compareUnsigned(bound, RowKeys.REGULAR) < 0 ? RowKeys.REGULAR : bound;
  }

  private void add(PartitionMerger partition, boolean direct) {
    RowMerger row = partition.row();
    if (direct) {
      out.row(
          partition.keyBytes,
          partition.keyOffset,
          partition.keyLength,
          row.bytes,
          row.offset,
          row.length);
      markIfPartial(row.knownBelow);
      return;
    }
    int at = waitingCount * 3;
    if (at == waitingIndex.length) {
      waitingIndex = Arrays.copyOf(waitingIndex, 2 * at);
    }
    waitingIndex[at] = waiting.length;
    waitingIndex[at + 1] = partition.keyLength;
    waitingIndex[at + 2] = row.length;
    if (row.knownBelow != null) {
      partialRows.put(waitingCount, row.knownBelow);
    }
    waitingCount++;
    waiting.put(partition.keyBytes, partition.keyOffset, partition.keyLength);
    waiting.put(row.bytes, row.offset, row.length);
  }

  private void markIfPartial(byte @Nullable [] knownBelow) {
    if (knownBelow != null) {
      out.markPartial(knownBelow);
    }
  }

  private void writeWaiting(List<RangeTombstone> ranges, boolean reversed) {
    int nextRange = 0;
    for (int i = 0; i < waitingCount; i++) {
      // In a reversed read the static row was still read first.
      boolean staticRow = RowKeys.isStatic(waiting.bytes, waitingIndex[0], waitingIndex[1]);
      int row =
          !reversed ? i : staticRow ? (waitingCount - i) % waitingCount : waitingCount - 1 - i;
      int keyOffset = waitingIndex[row * 3];
      int keyLength = waitingIndex[row * 3 + 1];
      while (nextRange < ranges.size()
          && RowKeys.compare(ranges.get(nextRange).start(), waiting.bytes, keyOffset, keyLength)
              <= 0) {
        out.rangeTombstone(ranges.get(nextRange++));
      }
      out.row(
          waiting.bytes,
          keyOffset,
          keyLength,
          waiting.bytes,
          keyOffset + keyLength,
          waitingIndex[row * 3 + 2]);
      markIfPartial(partialRows.isEmpty() ? null : partialRows.get(row));
    }
    while (nextRange < ranges.size()) {
      out.rangeTombstone(ranges.get(nextRange++));
    }
  }
}
