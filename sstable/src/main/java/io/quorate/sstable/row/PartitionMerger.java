package io.quorate.sstable.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges the deletions, ranges and rows of one partition from several sources. Rows are read one at
 * a time, so that a large partition needs little memory. Used by reads, compaction and {@link
 * FragmentMerger}. Reused, not thread-safe.
 *
 * <p>Range tombstones are merged in <em>windows</em>: a few of them, then the rows up to the last
 * one, then the next few. When a range tombstone is newer than all data of a source, the source
 * skips the range.
 */
public final class PartitionMerger {
  /** The most range tombstones in a window. */
  private static final int WINDOW_RANGES = 16;

  private long nowSeconds;
  private final RowMerger row = new RowMerger();
  private final RangeMerger allRanges = new RangeMerger();

  /** The range tombstones of the window, in ascending order. */
  private final List<RangeTombstone> ranges = new ArrayList<>();

  /** The bound up to which {@link #ranges} are complete. */
  private byte[] windowEnd = RowKeys.LOWEST;

  private int visitedRanges;

  private Deletion partitionDeletion = Deletion.NONE;

  private RowCursor[] cursors = new RowCursor[4];
  private boolean[] standing = new boolean[4];
  private boolean[] taken = new boolean[4];
  private int cursorCount;
  private int visitedRows;
  private int deletedRows;
  private int visitLimit;

  /** The range tombstone that covers the last read row. */
  private @Nullable RangeTombstone coveringRange;

  /** Key of the merged row. The array may belong to a cursor, so it is valid until the next row. */
  byte[] keyBytes = RowKeys.LOWEST;

  int keyOffset;
  int keyLength;

  private Purge purge = Purge.NONE;
  private Purge rowPurge = Purge.NONE;
  private @Nullable OutsideRows outside;

  /**
   * Begins a partition.
   *
   * @param nowSeconds values that expire up to this time have expired
   * @param purge data that is left out
   */
  public void begin(long nowSeconds, Purge purge) {
    this.nowSeconds = nowSeconds;
    this.purge = purge;
    rowPurge = purge;
    row.erased = ErasedCells.NONE;
    outside = null;
    allRanges.clear();
    ranges.clear();
    windowEnd = RowKeys.LOWEST;
    visitedRanges = 0;

    partitionDeletion = Deletion.NONE;
    cursorCount = 0;
    visitedRows = 0;
    deletedRows = 0;
    visitLimit = Integer.MAX_VALUE;
  }

  /** Leaves out the cells of dropped columns in this partition. */
  public void erase(ErasedCells cells) {
    row.erased = cells;
  }

  /** Leaves out the data that other rows cover; null for none. Only for ascending merges. */
  public void consult(@Nullable OutsideRows rows) {
    outside = rows;
  }

  /** Limits the number of further rows that {@link #next} and {@link #previous} read. */
  public void limitVisits(int rows) {
    visitLimit = (int) Math.min((long) visitedRows + rows, Integer.MAX_VALUE);
  }

  /** Sets how much of a large row is merged. Called before rows are read. */
  void limitRows(CellSelection wanted, RowSizes sizes) {
    switch (wanted.kind()) {
      case WHOLE -> row.limit(wanted, Integer.MAX_VALUE, Long.MAX_VALUE);
      case SELECTED -> row.limit(wanted, sizes.firstBytes(), sizes.mostBytes());
      case IN_PARTS -> row.limit(wanted, sizes.partBytes(), 4L * sizes.partBytes());
    }
  }

  /** Lets rows be merged in parts of about a size; see {@link #nextPart}. */
  public void divideRows(int partBytes) {
    row.limit(CellSelection.IN_PARTS, partBytes, Long.MAX_VALUE);
  }

  /** Returns whether the merged row has more cells than {@link #row} holds. */
  public boolean hasNextPart() {
    return row.knownBelow != null;
  }

  /** Replaces the body of the merged row by its next cells. */
  public void nextPart() throws IOException {
    row.mergeNextPart(nowSeconds, rowPurge);
  }

  /** Replaces the body of the merged row by its cells from the start of a column on. */
  public void firstPartOf(int columnId) throws IOException {
    row.rewindTo(columnId);
    nextPart();
  }

  /** Returns whether the next part of the merged row begins in a column. */
  public boolean hasNextPartOf(int columnId) {
    return row.knownBelow != null && ByteReader.intAt(row.knownBelow, 0) == columnId;
  }

  /** Returns the number of rows and range tombstones that were read. */
  public int visits() {
    return visitedRows + visitedRanges;
  }

  /** Returns the number of visited rows that are deleted or have expired. */
  public int deletedRows() {
    return deletedRows;
  }

  /** Returns whether the limit was reached. Then the key is that of the last read row. */
  boolean isAtVisitLimit() {
    return visitedRows >= visitLimit && visitLimit < Integer.MAX_VALUE;
  }

  public void addDeletion(Deletion deletion) {
    partitionDeletion = partitionDeletion.or(deletion);
  }

  public void addRanges(RangeTombstones more) {
    allRanges.add(more);
  }

  public void addRows(RowCursor cursor) {
    if (cursorCount == cursors.length) {
      cursors = Arrays.copyOf(cursors, 2 * cursorCount);
      standing = new boolean[cursors.length];
      taken = new boolean[cursors.length];
    }
    cursors[cursorCount++] = cursor;
  }

  /** Merges the deletions. Called after all were added and before rows are read. */
  public void mergeDeletions() {
    allRanges.removeCovered(partitionDeletion);
  }

  public Deletion partitionDeletion() {
    return partitionDeletion;
  }

  /** Returns the deletion of the partition, unless it is purged. */
  public Deletion keptDeletion() {
    return purge.drops(partitionDeletion) ? Deletion.NONE : partitionDeletion;
  }

  boolean hasRanges() {
    return !allRanges.isEmpty();
  }

  /** Returns the first merged range tombstone from a bound on; null if there is none. */
  public @Nullable RangeTombstone nextRange(byte[] from) throws IOException {
    return allRanges.next(from, RowKeys.HIGHEST, RangeMerger.FORWARD);
  }

  /**
   * Returns whether a range tombstone is neither purged nor covered by the partition's deletion.
   */
  public boolean keeps(RangeTombstone range) {
    return range.deletion().supersedes(partitionDeletion) && !purge.drops(range.deletion());
  }

  /** Returns the range tombstones of the window, in ascending order. */
  List<RangeTombstone> ranges() {
    return ranges;
  }

  /**
   * Opens the window that begins at a bound.
   *
   * @return its end: the array {@code to} itself, or the bound just after some key
   */
  byte[] openWindow(byte[] from, byte[] to) throws IOException {
    windowEnd = to;
    if (allRanges.isEmpty()) {
      return to;
    }
    ranges.clear();
    RangeTombstone range = allRanges.next(from, to, RangeMerger.FORWARD);
    for (int count = 1; range != null; count++) {
      if (endsWindow(range, count)) {
        byte[] end = RowKeys.after(range.start());
        addToWindow(new RangeTombstone(range.start(), end, range.deletion()));
        windowEnd = Arrays.equals(end, to) ? to : end;
        break;
      }
      addToWindow(range);
      range = allRanges.next(range.end(), to, RangeMerger.FORWARD);
    }
    return windowEnd;
  }

  /**
   * Opens the window that ends at a bound, for a reversed read.
   *
   * @return its start: the array {@code from} itself, or a greater key
   */
  byte[] openWindowBackwards(byte[] from, byte[] to) throws IOException {
    windowEnd = RowKeys.HIGHEST;
    if (allRanges.isEmpty()) {
      return from;
    }
    ranges.clear();
    byte[] start = from;
    RangeTombstone range = allRanges.next(to, from, RangeMerger.BACKWARD);
    for (int count = 1; range != null; count++) {
      addToWindow(range);
      if (endsWindow(range, count) && !Arrays.equals(range.start(), from)) {
        start = range.start();
        break;
      }
      range = allRanges.next(range.start(), from, RangeMerger.BACKWARD);
    }
    Collections.reverse(ranges);
    return start;
  }

  /** Counts a range. A read passes its first range in any case, so that it makes progress. */
  private boolean endsWindow(RangeTombstone range, int count) {
    visitedRanges++;
    return (count >= WINDOW_RANGES || isOutOfEffort())
        && visitedRanges > 1
        && Arrays.compareUnsigned(range.start(), RowKeys.REGULAR) >= 0;
  }

  /** Returns whether the rows and the range tombstones together have reached the limit. */
  boolean isOutOfEffort() {
    return visitLimit < Integer.MAX_VALUE && visits() >= visitLimit;
  }

  private void addToWindow(RangeTombstone range) {
    if (range.deletion().supersedes(partitionDeletion)) {
      ranges.add(range);
    }
  }

  /** Moves before the first row that is not below {@code bound}. */
  public void seekAtOrAfter(byte[] bound) throws IOException {
    coveringRange = null;
    for (int i = 0; i < cursorCount; i++) {
      standing[i] = cursors[i].seekAtOrAfter(bound);
      taken[i] = false;
    }
  }

  /** Moves after the last row below {@code bound}. */
  void seekBefore(byte[] bound) throws IOException {
    coveringRange = null;
    for (int i = 0; i < cursorCount; i++) {
      standing[i] = cursors[i].seekBefore(bound);
      taken[i] = false;
    }
  }

  /** Returns whether a source has a row below a bound, at or after its position. */
  boolean hasRowBelow(byte[] bound) {
    RowCursor least = first(1);
    return least != null
        && RowKeys.compare(bound, least.keyBytes, least.keyOffset, least.keyLength) > 0;
  }

  /** Returns whether a source has a row from a bound on, at or before its position. */
  boolean hasRowFrom(byte[] bound) {
    RowCursor greatest = first(-1);
    return greatest != null
        && RowKeys.compare(bound, greatest.keyBytes, greatest.keyOffset, greatest.keyLength) <= 0;
  }

  /** Merges the next row; false at the end of the partition or at the limit. */
  public boolean next() throws IOException {
    return next(RowKeys.HIGHEST);
  }

  /** Merges the next row below {@code end}; false when there is none, or at the limit. */
  boolean next(byte[] end) throws IOException {
    while (!isAtVisitLimit()) {
      RangeTombstone passed = coveringRange;
      for (int i = 0; i < cursorCount; i++) {
        if (taken[i]) {
          standing[i] =
              (passed != null && passed.deletion().deletesAllUpTo(cursors[i].newestMicros()))
                  ? cursors[i].seekAtOrAfter(passed.end())
                  : cursors[i].next();
        }
      }
      RowCursor least = first(1);
      if (least == null
          || RowKeys.compare(end, least.keyBytes, least.keyOffset, least.keyLength) <= 0) {
        Arrays.fill(taken, false);
        return false;
      }
      if (mergeRow(least)) {
        return true;
      }
    }
    return false;
  }

  /** Merges the previous row not below {@code start}; false when there is none, or at the limit. */
  boolean previous(byte[] start) throws IOException {
    while (!isAtVisitLimit()) {
      RangeTombstone passed = coveringRange;
      for (int i = 0; i < cursorCount; i++) {
        if (taken[i]) {
          standing[i] =
              (passed != null && passed.deletion().deletesAllUpTo(cursors[i].newestMicros()))
                  ? cursors[i].seekBefore(passed.start())
                  : cursors[i].previous();
        }
      }
      RowCursor greatest = first(-1);
      if (greatest == null
          || RowKeys.compare(start, greatest.keyBytes, greatest.keyOffset, greatest.keyLength)
              > 0) {
        Arrays.fill(taken, false);
        return false;
      }
      if (mergeRow(greatest)) {
        return true;
      }
    }
    return false;
  }

  private @Nullable RowCursor first(int direction) {
    RowCursor first = null;
    for (int i = 0; i < cursorCount; i++) {
      if (standing[i] && (first == null || cursors[i].compareKey(first) * direction < 0)) {
        first = cursors[i];
      }
    }
    return first;
  }

  private boolean mergeRow(RowCursor chosen) throws IOException {
    keyBytes = chosen.keyBytes;
    keyOffset = chosen.keyOffset;
    keyLength = chosen.keyLength;
    visitedRows++;
    row.begin(keyLength);
    for (int i = 0; i < cursorCount; i++) {
      RowCursor cursor = cursors[i];
      taken[i] = standing[i] && cursor.compareKey(chosen) == 0;
      if (taken[i]) {
        row.add(cursor);
      }
    }
    Deletion cover = covering();
    if (outside != null) {
      byte[] key = keyCopy();
      cover = cover.or(outside.covering(key));
      rowPurge = outside.addVersions(key, row, purge);
    }
    boolean remains = row.merge(cover, nowSeconds, rowPurge);
    deletedRows += row.live || row.hasErased ? 0 : 1;
    return remains;
  }

  private Deletion covering() throws IOException {
    if (allRanges.isEmpty() || RowKeys.isStatic(keyBytes, keyOffset, keyLength)) {
      coveringRange = null;
      return partitionDeletion;
    }
    if (RowKeys.compare(windowEnd, keyBytes, keyOffset, keyLength) <= 0) {
      openWindow(keyCopy(), RowKeys.HIGHEST);
    }
    coveringRange = RangeTombstone.covering(ranges, keyBytes, keyOffset, keyLength);
    return coveringRange == null ? partitionDeletion : coveringRange.deletion();
  }

  /** The array that holds the key of the merged row, valid until the next row. */
  public byte[] keyBytes() {
    return keyBytes;
  }

  public int keyOffset() {
    return keyOffset;
  }

  public int keyLength() {
    return keyLength;
  }

  byte[] keyCopy() {
    return Arrays.copyOfRange(keyBytes, keyOffset, keyOffset + keyLength);
  }

  /** The merged row, valid until the next one. */
  public RowMerger row() {
    return row;
  }
}
