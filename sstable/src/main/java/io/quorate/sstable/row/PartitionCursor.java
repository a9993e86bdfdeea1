package io.quorate.sstable.row;

import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A cursor over the rows of one partition in a memtable or an SSTable. Reused, not thread-safe. */
public final class PartitionCursor extends RowCursor {
  private static final byte[] FIRST_ROW = {1};

  private final EntryCursor entries;
  private final ByteWriter bound = new ByteWriter(64);
  private int prefixLength;

  /** The store key of the current row if it is split. The entries move on through its pieces. */
  private @Nullable ByteWriter splitRow;

  /** True if the entries have moved beyond the last piece of the split row. */
  private boolean isPastRow;

  private boolean atFirstRow;
  private boolean onEntry;
  private boolean everFound;

  /** Bound of the last probe; null when its result cannot be reused. */
  private byte @Nullable [] probed;

  private boolean probedFound;

  public PartitionCursor(EntryCursor entries) {
    this.entries = entries;
  }

  public PartitionCursor reset(byte[] partition, int offset, int length) {
    bound.clear();
    bound.put(partition, offset, length);
    prefixLength = length;
    atFirstRow = false;
    everFound = false;
    probed = null;
    isSplit = false;
    return this;
  }

  /** Adds the deletions of the partition and of ranges to a merger. */
  public void addDeletionsTo(PartitionMerger merger) throws IOException {
    if (entries.seekAtOrAfter(bound.bytes, prefixLength)
        && entries.keyLength == prefixLength
        && inPartition()) {
      everFound = true;
      PartitionHead head =
          PartitionHead.read(entries.valueBytes, entries.valueOffset, entries.valueLength);
      merger.addDeletion(head.deletion());
      if (head.hasRanges()) {
        merger.addRanges(entries.rangeTombstones(bound.bytes));
      }
    }
  }

  /** Notes that the source is at the first row of the partition, so that no seek is needed. */
  void standsOnFirstRow() {
    atFirstRow = true;
    onEntry = true;
  }

  /**
   * Returns whether the source is at an entry after the last move, even one of a later partition.
   */
  boolean onEntry() {
    return onEntry;
  }

  /** Returns whether the source has data of the partition, as far as it was read. */
  public boolean everFound() {
    return everFound;
  }

  @Override
  public long newestMicros() {
    return entries.newestMicros();
  }

  @Override
  long newestPieceMicros() {
    return entries.newestPieceMicros();
  }

  @Override
  public boolean seekAtOrAfter(byte[] rowBound) throws IOException {
    if (atFirstRow) {
      atFirstRow = false;
      if (stand(true) && RowKeys.compare(rowBound, keyBytes, keyOffset, keyLength) <= 0) {
        return true;
      }
    }
    if (probed != null && Arrays.equals(probed, rowBound)) {
      probed = null;
      return probedFound;
    }
    probed = null;
    byte[] from = rowBound.length == 0 ? FIRST_ROW : rowBound;
    bound.length = prefixLength;
    bound.put(from);
    boolean found = stand(entries.seekAtOrAfter(bound.bytes, bound.length));
    // The bound just after the key of a split row is below its pieces.
    boolean isBefore =
        found && isSplit && RowKeys.compare(from, keyBytes, keyOffset, keyLength) > 0;
    return isBefore ? next() : found;
  }

  /** Like {@link #seekAtOrAfter}, but the next seek to the same row costs nothing. */
  public boolean probe(byte[] rowBound) throws IOException {
    probedFound = seekAtOrAfter(rowBound);
    probed = rowBound;
    return probedFound;
  }

  @Override
  public boolean seekBefore(byte[] rowBound) throws IOException {
    atFirstRow = false;
    bound.length = prefixLength;
    bound.put(rowBound);
    return standBackwards(entries.seekBefore(bound.bytes, bound.length));
  }

  @Override
  public boolean next() throws IOException {
    if (!isSplit) {
      return stand(entries.next());
    }
    return stand(isPastRow ? onEntry : seekInRow(RowPieces.SEPARATOR + 1, RowKeys.LOWEST));
  }

  @Override
  public boolean previous() throws IOException {
    return standBackwards(
        isSplit ? entries.seekBefore(keyBytes, keyOffset + keyLength) : entries.previous());
  }

  @Override
  boolean nextPiece() throws IOException {
    return standOnPiece(entries.next());
  }

  @Override
  boolean seekPiece(byte[] cellBound) throws IOException {
    return standOnPiece(seekInRow(RowPieces.SEPARATOR, cellBound));
  }

  /** Seeks the key of the split row, followed by a byte and a bound. */
  private boolean seekInRow(int separator, byte[] cellBound) throws IOException {
    bound.length = prefixLength;
    bound.put(keyBytes, keyOffset, keyLength);
    bound.putByte(separator);
    bound.put(cellBound);
    return entries.seekAtOrAfter(bound.bytes, bound.length);
  }

  private boolean standOnPiece(boolean found) {
    onEntry = found;
    isPastRow =
        !found
            || !StoreKey.hasPrefix(
                entries.keyBytes,
                entries.keyOffset,
                entries.keyLength,
                keyBytes,
                keyOffset + keyLength);
    if (!isPastRow) {
      takeBody();
    }
    return !isPastRow;
  }

  /** Like {@link #stand}, but goes from a piece to the first entry of its row. */
  private boolean standBackwards(boolean found) throws IOException {
    return stand(found)
        && (!isSplit || stand(entries.seekAtOrAfter(keyBytes, keyOffset + keyLength)));
  }

  private boolean stand(boolean found) {
    onEntry = found;
    if (!found
        || !inPartition()
        || entries.keyLength == prefixLength
        || entries.keyBytes[entries.keyOffset + prefixLength] == StoredRanges.PREFIX) {
      return false;
    }
    everFound = true;
    isSplit = RowReader.isOfSplitRow(entries.valueBytes, entries.valueOffset);
    if (isSplit) {
      copyKey();
    } else {
      keyBytes = entries.keyBytes;
      keyOffset = entries.keyOffset + prefixLength;
      keyLength = entries.keyLength - prefixLength;
    }
    takeBody();
    return true;
  }

  private void copyKey() {
    if (splitRow == null) {
      splitRow = new ByteWriter(64);
    }
    splitRow.clear();
    splitRow.put(entries.keyBytes, entries.keyOffset, entries.rowLength());
    keyBytes = splitRow.bytes;
    keyOffset = prefixLength;
    keyLength = splitRow.length - prefixLength;
    isPastRow = false;
  }

  private void takeBody() {
    bodyBytes = entries.valueBytes;
    bodyOffset = entries.valueOffset;
    bodyLength = entries.valueLength;
  }

  private boolean inPartition() {
    return StoreKey.hasPrefix(
        entries.keyBytes, entries.keyOffset, entries.keyLength, bound.bytes, prefixLength);
  }
}
