package io.quorate.sstable.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges the deletions, ranges and rows of one partition from several sources. Rows are read one at
 * a time, so that a large partition needs little memory. Used by reads, compaction and {@link
 * FragmentMerger}. Reused, not thread-safe.
 *
 * <p>When a range tombstone is newer than all data of a source, the source skips the range.
 */
public final class PartitionMerger {
  private long nowSeconds;
  private final RowMerger row = new RowMerger();
  private final List<RangeTombstone> rawRanges = new ArrayList<>();
  private List<RangeTombstone> ranges = List.of();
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

  /**
   * Begins a partition.
   *
   * @param nowSeconds values that expire up to this time have expired
   * @param purge data that is left out
   */
  public void begin(long nowSeconds, Purge purge) {
    this.nowSeconds = nowSeconds;
    this.purge = purge;
    rawRanges.clear();
    ranges = List.of();
    partitionDeletion = Deletion.NONE;
    cursorCount = 0;
    visitedRows = 0;
    deletedRows = 0;
    visitLimit = Integer.MAX_VALUE;
  }

  /** Limits the number of further rows that {@link #next} and {@link #previous} read. */
  void limitVisits(int rows) {
    visitLimit = (int) Math.min((long) visitedRows + rows, Integer.MAX_VALUE);
  }

  public int visitedRows() {
    return visitedRows;
  }

  /** Returns the number of visited rows that are deleted or have expired. */
  public int deletedRows() {
    return deletedRows;
  }

  /** Returns whether the limit was reached. Then the key is that of the last read row. */
  boolean isAtVisitLimit() {
    return visitedRows >= visitLimit;
  }

  public void addDeletion(Deletion deletion) {
    partitionDeletion = partitionDeletion.or(deletion);
  }

  public void addRanges(List<RangeTombstone> more) {
    rawRanges.addAll(more);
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
    if (!rawRanges.isEmpty()) {
      ranges = RangeTombstone.canonical(List.copyOf(rawRanges), partitionDeletion);
    }
  }

  public Deletion partitionDeletion() {
    return partitionDeletion;
  }

  List<RangeTombstone> ranges() {
    return ranges;
  }

  /** The deletions without those that are purged. */
  public PartitionHead keptHead() {
    return new PartitionHead(
        purge.drops(partitionDeletion) ? Deletion.NONE : partitionDeletion,
        purge.isNone()
            ? ranges
            : ranges.stream().filter(range -> !purge.drops(range.deletion())).toList());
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

  private boolean mergeRow(RowCursor chosen) {
    keyBytes = chosen.keyBytes;
    keyOffset = chosen.keyOffset;
    keyLength = chosen.keyLength;
    visitedRows++;
    row.begin();
    for (int i = 0; i < cursorCount; i++) {
      RowCursor cursor = cursors[i];
      taken[i] = standing[i] && cursor.compareKey(chosen) == 0;
      if (taken[i]) {
        row.add(cursor.bodyBytes, cursor.bodyOffset, cursor.bodyLength);
      }
    }
    boolean remains = row.merge(covering(), nowSeconds, purge);
    deletedRows += row.live ? 0 : 1;
    return remains;
  }

  private Deletion covering() {
    if (ranges.isEmpty() || RowKeys.isStatic(keyBytes, keyOffset, keyLength)) {
      coveringRange = null;
      return partitionDeletion;
    }
    coveringRange = RangeTombstone.covering(ranges, keyBytes, keyOffset, keyLength);
    return coveringRange == null
        ? partitionDeletion
        : coveringRange.deletion().or(partitionDeletion);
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
