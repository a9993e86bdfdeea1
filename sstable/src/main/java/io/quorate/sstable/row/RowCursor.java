package io.quorate.sstable.row;

import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the rows of one partition. After a move has returned true, the fields have the
 * current row. They are valid until the next move. Not thread-safe.
 */
public abstract class RowCursor {
  protected byte[] keyBytes = RowKeys.LOWEST;
  protected int keyOffset;
  protected int keyLength;
  protected byte[] bodyBytes = RowKeys.LOWEST;
  protected int bodyOffset;
  protected int bodyLength;

  /** True if the cells of the row are in pieces ({@link RowPieces}). */
  boolean isSplit;

  /** As {@link FragmentReader#knownBelow}: null unless the row is partial. */
  byte @Nullable [] knownBelow;

  /** Moves to the first row whose key is not below {@code bound}. */
  public abstract boolean seekAtOrAfter(byte[] bound) throws IOException;

  /** Moves to the last row whose key is below {@code bound}. */
  public abstract boolean seekBefore(byte[] bound) throws IOException;

  public abstract boolean next() throws IOException;

  public abstract boolean previous() throws IOException;

  /** Makes the next piece of a split row the body. Returns false after the last one. */
  boolean nextPiece() throws IOException {
    return false;
  }

  /** Makes the first piece the body that may have cells from a bound on; false if there is none. */
  boolean seekPiece(byte[] cellBound) throws IOException {
    return false;
  }

  /** Upper bound of the timestamps in the pieces of split rows. */
  long newestPieceMicros() {
    return newestMicros();
  }

  /** Upper bound of the timestamps in the source of the rows. */
  public long newestMicros() {
    return Long.MAX_VALUE;
  }

  final int compareKey(RowCursor other) {
    return Arrays.compareUnsigned(
        keyBytes,
        keyOffset,
        keyOffset + keyLength,
        other.keyBytes,
        other.keyOffset,
        other.keyOffset + other.keyLength);
  }

  /** The array that holds the key. */
  public final byte[] keyBytes() {
    return keyBytes;
  }

  public final int keyOffset() {
    return keyOffset;
  }

  public final int keyLength() {
    return keyLength;
  }

  /** The array that holds the body. */
  public final byte[] bodyBytes() {
    return bodyBytes;
  }

  public final int bodyOffset() {
    return bodyOffset;
  }

  public final int bodyLength() {
    return bodyLength;
  }
}
