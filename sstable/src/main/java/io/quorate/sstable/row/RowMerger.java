package io.quorate.sstable.row;

import io.quorate.environment.Invariant;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Merges the bodies of one row. This is the one place where it is decided what wins:
 *
 * <ol>
 *   <li>A deletion (of the partition, a range, the row, a collection) removes what it covers with a
 *       timestamp up to its own. Of two deletions of the same thing the greater remains, by
 *       timestamp, then by {@linkplain Dates date}.
 *   <li>Of two cells the one with the greater timestamp wins.
 *   <li>At equal timestamps a tombstone wins over a value; of two tombstones the one with the
 *       greater date; of two values the one that expires later (one that does not expire counts as
 *       0), then the one with the shorter time to live, which was written later, then the greater
 *       in unsigned byte order. The expiry comes first, as in Cassandra: the tombstone of an
 *       expired value wins over other values, so the value must win before, too.
 *   <li>Of two livenesses: the greater timestamp, then the later expiry, then the shorter time to
 *       live.
 *   <li>Of two original keys: the greater timestamp, then the greater bytes. A newer liveness
 *       removes the original key. So does a purge that leaves nothing else of the row.
 *   <li>What has expired at {@code nowSeconds} is then turned from a value into a tombstone made
 *       when it expired. Liveness stays as it is, since it would uncover an older one.
 * </ol>
 *
 * <p>Each step takes a maximum of a total order and drops only what something that stays covers, so
 * merging is commutative, associative and idempotent: replicas that have seen the same updates, in
 * any order and any number of times, hold the same bytes.
 *
 * <p>Of a large row only a part is merged at a time, or only the wanted cells ({@link
 * CellSelection}). The result stands in {@link #bytes} until the next merge. Reused, not
 * thread-safe.
 */
public final class RowMerger {
  /** A time before every expiry. */
  public static final long NEVER_SECONDS = 0;

  /** A row that shows no live cell yet is read on, up to this multiple of its first bytes. */
  private static final int DEAD_CELLS_FACTOR = 16;

  private final CellMerger cells = new CellMerger();
  private final ByteWriter merged = new ByteWriter(512);
  private final RowWriter writer = new RowWriter(merged);

  byte[] bytes = RowKeys.LOWEST;
  int offset;
  int length;

  /** True if the merged row is visible at {@code nowSeconds}. */
  boolean live;

  /** As {@link FragmentReader#knownBelow}: null unless the merged row is partial. */
  byte @Nullable [] knownBelow;

  private CellSelection selection = CellSelection.WHOLE;

  /** The size up to which cells are kept although they are not wanted. */
  private int firstBytes = Integer.MAX_VALUE;

  /** The size up to which a row is merged whole, without a look at the selection. */
  private int smallBytes = Integer.MAX_VALUE;

  /** The size of the wanted cells that is too much; of a part, the size of the visited cells. */
  private long mostBytes = Long.MAX_VALUE;

  /** The size of all versions; very large if one of them is stored in pieces, or is partial. */
  private long sourceBytes;

  private int keyLength;

  /** The cells that are left out. */
  ErasedCells erased = ErasedCells.NONE;

  /** True if the merged row has lost an erased cell. */
  boolean hasErased;

  /** Sets the limits for the rows that are merged from now on. */
  void limit(CellSelection selection, int firstBytes, long mostBytes) {
    this.selection = selection;
    this.firstBytes = firstBytes;
    this.smallBytes = selection.from().length == 0 ? firstBytes : -1;
    this.mostBytes = mostBytes;
  }

  public void begin() {
    begin(0);
  }

  void begin(int rowKeyLength) {
    keyLength = rowKeyLength;
    hasErased = false;
    cells.begin();
    sourceBytes = 0;
    knownBelow = null;
  }

  public void add(byte[] body, int bodyOffset, int bodyLength) {
    add(body, bodyOffset, bodyLength, null);
  }

  /** Adds the row at which a cursor is. The merge moves the cursor through the row's pieces. */
  void add(RowCursor row) {
    add(row.bodyBytes, row.bodyOffset, row.bodyLength, row.isSplit ? row : null);
    byte[] known = row.knownBelow;
    if (known != null) {
      knownBelow = knownBelow == null ? known : RowKeys.lesser(knownBelow, known);
    }
    if (known != null || row.isSplit) {
      sourceBytes += 1L << Integer.SIZE;
    }
  }

  private void add(byte[] body, int bodyOffset, int bodyLength, @Nullable RowCursor split) {
    cells.add(body, bodyOffset, bodyLength, split);
    sourceBytes += bodyLength;
    bytes = body;
    offset = bodyOffset;
    length = bodyLength;
  }

  /** Lets all further versions only remove the data that they cover; see {@link OutsideRows}. */
  void beginOutside() {
    cells.beginOutside();
  }

  /** Merges two bodies. Nothing expires. */
  public void merge(
      byte[] one, int oneOffset, int oneLength, byte[] other, int otherOffset, int otherLength) {
    begin();
    add(one, oneOffset, oneLength);
    add(other, otherOffset, otherLength);
    try {
      Invariant.check(
          merge(Deletion.NONE, NEVER_SECONDS, Purge.NONE), "a merged row says what its parts said");
    } catch (IOException e) {
      throw new Invariant.Broken("rows in memory failed to read: " + e);
    }
  }

  /**
   * Merges the versions that were added.
   *
   * @param cover the deletion of the partition or of a range that covers the row
   * @param nowSeconds values that expire up to this time have expired
   * @param purge data that is left out after it has been applied
   * @return whether anything is left of the row. That is so for every partial row
   */
  public boolean merge(Deletion cover, long nowSeconds, Purge purge) throws IOException {
    boolean isSmall = sourceBytes <= smallBytes;
    if (cells.sourceCount() == 1 && cover.isNone() && purge.isNone()) {
      RowReader only = cells.source(0);
      if ((isSmall || isWantedWhole(only))
          && !hasExpiredCell(only, nowSeconds)
          && !erased.isAnyIn(only)) {
        live = only.isLive(nowSeconds);
        return true; // the only version is the result, and is not copied
      }
    }
    return mergeSources(cover, nowSeconds, purge, isSmall);
  }

  /** Returns whether the only version of a large row is one body, and all its cells are wanted. */
  private boolean isWantedWhole(RowReader only) {
    boolean isWanted = sourceBytes == length && length < mostBytes && !selection.isInParts();
    while (isWanted && only.nextCell()) {
      isWanted = selection.wants(only);
    }
    only.rewind();
    return isWanted;
  }

  private static boolean hasExpiredCell(RowReader row, long nowSeconds) {
    if ((row.flags() & RowReader.HAS_EXPIRING) == 0 || nowSeconds == NEVER_SECONDS) {
      return false;
    }
    boolean hasExpired = false;
    while (!hasExpired && row.nextCell()) {
      hasExpired = row.isExpiring() && row.expiresAtSeconds() <= nowSeconds;
    }
    row.rewind();
    return hasExpired;
  }

  private boolean mergeSources(Deletion cover, long nowSeconds, Purge purge, boolean isSmall)
      throws IOException {
    beginBody();
    Deletion covering = mergeDeletion(cover, purge);
    mergeLiveness(covering, nowSeconds, purge);
    long keyMicros = mergeOriginalKey(covering, purge);
    cells.start(covering);
    if (isSmall) {
      mergeAllCells(nowSeconds, purge);
    } else {
      skipToPart(nowSeconds, purge);
      mergeSomeCells(nowSeconds, purge);
    }
    return (endBody() && !(writer.hasOnlyOriginalKey() && purge.drops(keyMicros, 0)))
        || knownBelow != null;
  }

  /** Merges the next part of a row that is merged in parts. The body has only cells. */
  void mergeNextPart(long nowSeconds, Purge purge) throws IOException {
    knownBelow = null;
    beginBody();
    mergeSomeCells(nowSeconds, purge);
    endBody();
  }

  /** Lets the next part begin with a column, which may have been merged before. */
  void rewindTo(int columnId) throws IOException {
    cells.rewindTo(columnId);
  }

  private void beginBody() {
    merged.clearAndShrink();
    writer.begin();
    live = false;
  }

  /** Returns false if the body is empty. Then it has its flags only. */
  private boolean endBody() {
    boolean hasContent = writer.end();
    if (!hasContent) {
      merged.putByte(0);
    }
    bytes = merged.bytes;
    offset = 0;
    length = merged.length;
    return hasContent;
  }

  /**
   * Returns true if the merge of two bodies is known to equal the newer one. This is the common
   * case of a row that is overwritten: the same cells with greater timestamps. Moves both readers.
   */
  public static boolean replaces(RowReader newer, RowReader older) {
    if (((newer.flags() | older.flags()) & ~RowReader.LIVENESS) != 0
        || newer.livenessTimestampMicros() < older.livenessTimestampMicros()) {
      return false;
    }
    while (older.nextCell()) {
      if (!newer.nextCell()
          || RowReader.compareCells(newer, older) != 0
          || newer.timestampMicros() <= older.timestampMicros()) {
        return false;
      }
    }
    return true;
  }

  private Deletion mergeDeletion(Deletion cover, Purge purge) {
    Deletion greatest = Deletion.NONE;
    boolean isOutside = false;
    for (int i = 0; i < cells.sourceCount(); i++) {
      RowReader source = cells.source(i);
      if (source.hasDeletion()) {
        Deletion its = new Deletion(source.deletionTimestampMicros(), source.deletionDate());
        if (its.supersedes(greatest)) {
          greatest = its;
          isOutside = i >= cells.insideCount();
        }
      }
    }
    if (!greatest.supersedes(cover)) {
      return cover;
    }
    if (!isOutside && !purge.drops(greatest)) {
      writer.deletion(greatest.timestampMicros(), greatest.date());
    }
    return greatest;
  }

  private void mergeLiveness(Deletion covering, long nowSeconds, Purge purge) {
    RowReader best = cells.source(0);
    for (int i = 1; i < cells.sourceCount(); i++) {
      if (compareLiveness(cells.source(i), best) > 0) {
        best = cells.source(i);
      }
    }
    if (!best.hasLiveness()
        || cells.isOutside(best)
        || covering.covers(best.livenessTimestampMicros())
        || (best.livenessExpired(nowSeconds)
            && purge.dropsExpired(
                best.livenessTimestampMicros(),
                best.livenessTtlSeconds(),
                best.livenessExpiresAtSeconds()))
        || purge.isOld(best.livenessTimestampMicros())) {
      return;
    }
    live = !best.livenessExpired(nowSeconds);
    writer.liveness(best.livenessTimestampMicros(), best.livenessTtlSeconds(), best.livenessDate());
  }

  private static int compareLiveness(RowReader left, RowReader right) {
    int order = Long.compare(left.livenessTimestampMicros(), right.livenessTimestampMicros());
    if (order == 0) {
      order = Dates.compare(left.livenessDate(), right.livenessDate());
    }
    return order != 0
        ? order
        : Integer.compare(right.livenessTtlSeconds(), left.livenessTtlSeconds());
  }

  /** Returns the timestamp of the original key that wins. */
  private long mergeOriginalKey(Deletion covering, Purge purge) {
    RowReader best = cells.source(0);
    long livenessMicros = best.livenessTimestampMicros();
    for (int i = 1; i < cells.insideCount(); i++) {
      livenessMicros = Math.max(livenessMicros, cells.source(i).livenessTimestampMicros());
      if (RowReader.compareOriginalKeys(cells.source(i), best) > 0) {
        best = cells.source(i);
      }
    }
    long micros = best.originalKeyMicros();
    if (micros >= livenessMicros && !covering.covers(micros) && !purge.isOld(micros)) {
      writer.copyOriginalKey(best);
    }
    return micros;
  }

  private void mergeAllCells(long nowSeconds, Purge purge) throws IOException {
    for (RowReader cell = cells.winner(); cell != null; cell = cells.winner()) {
      take(cell, nowSeconds, purge);
    }
  }

  private void take(RowReader cell, long nowSeconds, Purge purge) throws IOException {
    if (erased.contains(cell)) {
      hasErased = true;
    } else if (!cells.isCovered(cell)) {
      write(cell, nowSeconds, purge);
    }
    cells.pass(cell);
  }

  private boolean takesSpace(RowReader cell) {
    return !cells.isCovered(cell) && !erased.contains(cell);
  }

  /** Skips the cells of earlier parts, except a complex deletion that covers this part too. */
  private void skipToPart(long nowSeconds, Purge purge) throws IOException {
    byte[] from = selection.from();
    if (from.length > 0) {
      cells.skipTo(CellKeys.columnOf(from));
      RowReader first = cells.winner();
      if (first != null && first.isComplexDeletion() && CellKeys.compare(first, from) < 0) {
        take(first, nowSeconds, purge);
      }
      cells.skipTo(from);
    }
  }

  /** Merges the first cells, and after them the wanted ones. */
  private void mergeSomeCells(long nowSeconds, Purge purge) throws IOException {
    long visitedBytes = 0;
    for (RowReader cell = cells.winner(); cell != null; cell = cells.winner()) {
      if (!selection.wants(cell) && isLeftOut(cell, visitedBytes)) {
        byte[] next = selection.nextAfter(cell);
        if (next == null) {
          return;
        }
        cells.skipTo(next);
      } else if (merged.length >= mostBytes && !selection.isInParts() && takesSpace(cell)) {
        beginBody();
        knownBelow = RowKeys.LOWEST;
        return;
      } else {
        visitedBytes += Long.BYTES + cell.pathLength() + cell.valueLength();
        take(cell, nowSeconds, purge);
      }
    }
  }

  /** Returns whether a cell that is not wanted comes after the first cells, and notes their end. */
  private boolean isLeftOut(RowReader cell, long visitedBytes) {
    if (knownBelow != null && CellKeys.compare(cell, knownBelow) >= 0) {
      return true;
    }
    long bytesWithCell = (long) merged.length + cell.pathLength() + cell.valueLength();
    // Each piece repeats the key of its row, so it should be much larger than that key.
    boolean isFull = bytesWithCell > Math.max(firstBytes, 4L * keyLength) && takesSpace(cell);
    boolean ends =
        selection.isInParts()
            ? visitedBytes > 0 && (isFull || visitedBytes >= mostBytes)
            : isFull
                && (live
                    || merged.length >= Math.min((long) DEAD_CELLS_FACTOR * firstBytes, mostBytes));
    if (ends) {
      knownBelow = CellKeys.of(cell);
    }
    return ends;
  }

  private void write(RowReader cell, long nowSeconds, Purge purge) {
    if (purge.isOld(cell.timestampMicros())) {
      return;
    }
    if (cell.isExpiring() && cell.expiresAtSeconds() <= nowSeconds) {
      if (!purge.dropsExpired(cell.timestampMicros(), cell.ttlSeconds(), cell.expiresAtSeconds())) {
        writer.copyExpired(cell);
      }
      return;
    }
    boolean deletes = cell.isTombstone() || cell.isComplexDeletion();
    if (deletes && purge.drops(cell.timestampMicros(), cell.localSeconds())) {
      return;
    }
    live |= !deletes;
    writer.copy(cell);
  }

  /** The array that holds the merged body, valid until the next merge. */
  public byte[] bytes() {
    return bytes;
  }

  public int offset() {
    return offset;
  }

  public int length() {
    return length;
  }
}
