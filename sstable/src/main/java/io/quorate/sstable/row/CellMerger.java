package io.quorate.sstable.row;

import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Goes through the cells of several versions of one row, in order. Of the versions of a cell it
 * gives the one that wins by the rules of {@link RowMerger}. A version that is stored in pieces is
 * read one piece at a time. Reused, not thread-safe.
 */
final class CellMerger {
  private RowReader[] sources = {new RowReader(), new RowReader()};

  /** The cursor of each source that is stored in pieces. */
  private @Nullable RowCursor[] pieces = new RowCursor[2];

  private boolean[] atCell = new boolean[2];
  private int sourceCount;

  /** The sources from this index on only cover cells of the sources before them. */
  private int firstOutside = Integer.MAX_VALUE;

  private Deletion covering = Deletion.NONE;

  /** Column and timestamp of the last complex deletion. */
  private int complexColumnId;

  private long complexTimestampMicros;

  void begin() {
    sourceCount = 0;
    firstOutside = Integer.MAX_VALUE;
  }

  /** Lets the cells of all further sources count as covered. They lose against equal cells. */
  void beginOutside() {
    firstOutside = sourceCount;
  }

  /** Returns the number of sources whose data is part of the result. */
  int insideCount() {
    return Math.min(firstOutside, sourceCount);
  }

  boolean isOutside(RowReader source) {
    for (int i = firstOutside; i < sourceCount; i++) {
      if (sources[i] == source) {
        return true;
      }
    }
    return false;
  }

  /**
   * @param split the cursor that has the further pieces of the body; null if there are none
   */
  void add(byte[] body, int offset, int length, @Nullable RowCursor split) {
    if (sourceCount == sources.length) {
      sources = Arrays.copyOf(sources, 2 * sourceCount);
      for (int i = sourceCount; i < sources.length; i++) {
        sources[i] = new RowReader();
      }
      pieces = Arrays.copyOf(pieces, sources.length);
      atCell = new boolean[sources.length];
    }
    pieces[sourceCount] = split;
    sources[sourceCount++].reset(body, offset, length);
  }

  int sourceCount() {
    return sourceCount;
  }

  /** Returns the reader of a source. It has the head of the row until {@link #start}. */
  RowReader source(int index) {
    return sources[index];
  }

  /** Moves to the first cells. The pieces of a source are not read if a deletion covers them. */
  void start(Deletion deletion) throws IOException {
    covering = deletion;
    complexColumnId = -1;
    for (int i = 0; i < sourceCount; i++) {
      atCell[i] = !isCoveredBy(i, deletion.timestampMicros()) && advance(i);
    }
  }

  private boolean isCoveredBy(int source, long timestampMicros) {
    RowCursor split = pieces[source];
    return split != null && split.newestPieceMicros() <= timestampMicros;
  }

  private boolean advance(int source) throws IOException {
    while (!sources[source].nextCell()) {
      RowCursor split = pieces[source];
      if (split == null || !split.nextPiece()) {
        return false;
      }
      sources[source].reset(split.bodyBytes, split.bodyOffset, split.bodyLength);
    }
    return true;
  }

  /** Returns the winner among the versions of the next cell; null when no cell is left. */
  @Nullable RowReader winner() {
    RowReader winner = null;
    for (int i = 0; i < sourceCount; i++) {
      if (!atCell[i]) {
        continue;
      }
      RowReader candidate = sources[i];
      if (winner == null) {
        winner = candidate;
        continue;
      }
      int order = RowReader.compareCells(candidate, winner);
      if (order < 0 || (order == 0 && compareWeight(candidate, winner) > 0)) {
        winner = candidate;
      }
    }
    return winner;
  }

  /** Returns whether the winner is outside, or deleted with its row or its collection. */
  boolean isCovered(RowReader winner) {
    return covering.covers(winner.timestampMicros())
        || isOutside(winner)
        || (winner.columnId() == complexColumnId
            && winner.timestampMicros() <= complexTimestampMicros);
  }

  /** Advances all sources that are at the winner's cell. The winner is advanced last. */
  void pass(RowReader winner) throws IOException {
    boolean deletesColumn = winner.isComplexDeletion();
    if (deletesColumn) {
      complexColumnId = winner.columnId();
      complexTimestampMicros = winner.timestampMicros();
    }
    int winnerIndex = -1;
    for (int i = 0; i < sourceCount; i++) {
      if (sources[i] == winner) {
        winnerIndex = i;
      } else if (atCell[i] && RowReader.compareCells(sources[i], winner) == 0) {
        atCell[i] = advance(i);
      }
    }
    atCell[winnerIndex] = advance(winnerIndex);
    for (int i = 0; deletesColumn && i < sourceCount; i++) {
      if (isCoveredBy(i, complexTimestampMicros)) {
        skipTo(i, CellKeys.ofColumn(complexColumnId + 1));
      }
    }
  }

  /** Skips the cells below a bound. */
  void skipTo(byte[] bound) throws IOException {
    for (int i = 0; i < sourceCount; i++) {
      skipTo(i, bound);
    }
  }

  private void skipTo(int source, byte[] bound) throws IOException {
    if (atCell[source] && CellKeys.compare(sources[source], bound) < 0) {
      seek(source, bound);
    }
  }

  /** Moves to the first cell of a column, also backwards. */
  void rewindTo(int columnId) throws IOException {
    complexColumnId = -1;
    for (int i = 0; i < sourceCount; i++) {
      sources[i].rewind();
      seek(i, CellKeys.ofColumn(columnId));
    }
  }

  private void seek(int source, byte[] bound) throws IOException {
    RowCursor split = pieces[source];
    if (split != null) {
      if (!split.seekPiece(bound)) {
        atCell[source] = false;
        return;
      }
      sources[source].reset(split.bodyBytes, split.bodyOffset, split.bodyLength);
    }
    do {
      atCell[source] = advance(source);
    } while (atCell[source] && CellKeys.compare(sources[source], bound) < 0);
  }

  /**
   * Compares two values, tombstones or complex deletions of the same cell. The greater one wins.
   */
  static int compareWeight(RowReader left, RowReader right) {
    if (left.timestampMicros() != right.timestampMicros()) {
      return Long.compare(left.timestampMicros(), right.timestampMicros());
    }
    if (left.isTombstone() != right.isTombstone()) {
      return left.isTombstone() ? 1 : -1;
    }
    if (left.date() != right.date()) {
      return Dates.compare(left.date(), right.date());
    }
    if (left.ttlSeconds() != right.ttlSeconds()) {
      return Integer.compare(right.ttlSeconds(), left.ttlSeconds());
    }
    return Arrays.compareUnsigned(
        left.bytes,
        left.valueOffset(),
        left.valueOffset() + left.valueLength(),
        right.bytes,
        right.valueOffset(),
        right.valueOffset() + right.valueLength());
  }
}
