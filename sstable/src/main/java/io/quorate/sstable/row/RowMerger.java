package io.quorate.sstable.row;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Merges the bodies of one row. This is the one place where it is decided what wins:
 *
 * <ol>
 *   <li>A deletion (of the partition, a range, the row, a collection) removes what it covers with a
 *       timestamp up to its own. Of two deletions of the same thing the greater remains, by
 *       timestamp, then by local time.
 *   <li>Of two cells the one with the greater timestamp wins.
 *   <li>At equal timestamps a tombstone wins over a value; of two tombstones the one with the
 *       greater local time; of two values the one that expires later (one that does not expire
 *       counts as 0), then the one with the shorter time to live, which was written later, then the
 *       greater in unsigned byte order. The expiry comes first, as in Cassandra: the tombstone of
 *       an expired value wins over other values, so the value must win before, too.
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
 * <p>The result stands in {@link #bytes} until the next merge. Reused, not thread-safe.
 */
public final class RowMerger {
  /** A time before every expiry. */
  public static final long NEVER_SECONDS = 0;

  private RowReader[] sources = {new RowReader(), new RowReader()};
  private boolean[] atCell = new boolean[2];
  private int sourceCount;
  private final ByteWriter merged = new ByteWriter(512);
  private final RowWriter writer = new RowWriter(merged);

  byte[] bytes = RowKeys.LOWEST;
  int offset;
  int length;

  /** True if the merged row is visible at {@code nowSeconds}. */
  boolean live;

  public void begin() {
    sourceCount = 0;
  }

  public void add(byte[] body, int bodyOffset, int bodyLength) {
    if (sourceCount == sources.length) {
      sources = Arrays.copyOf(sources, 2 * sourceCount);
      for (int i = sourceCount; i < sources.length; i++) {
        sources[i] = new RowReader();
      }
      atCell = new boolean[sources.length];
    }
    sources[sourceCount++].reset(body, bodyOffset, bodyLength);
    bytes = body;
    offset = bodyOffset;
    length = bodyLength;
  }

  /**
   * Merges the versions that were added.
   *
   * @param cover the deletion of the partition or of a range that covers the row
   * @param nowSeconds values that expire up to this time have expired
   * @param purge data that is left out after it has been applied
   * @return whether anything is left of the row
   */
  public boolean merge(Deletion cover, long nowSeconds, Purge purge) {
    if (sourceCount == 1 && cover.isNone() && purge.isNone()) {
      int flags = sources[0].flags();
      if ((flags & RowReader.HAS_EXPIRING) == 0 || nowSeconds == NEVER_SECONDS) {
        live = sources[0].isLive(nowSeconds);
        return true;
      }
    }
    merged.clear();
    writer.begin();
    live = false;
    Deletion covering = mergeDeletion(cover, purge);
    mergeLiveness(covering, nowSeconds, purge);
    long keyMicros = mergeOriginalKey(covering, purge);
    mergeCells(covering, nowSeconds, purge);
    boolean remains = writer.end() && !(writer.hasOnlyOriginalKey() && purge.drops(keyMicros, 0));
    bytes = merged.bytes;
    offset = 0;
    length = merged.length;
    return remains;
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
    for (int i = 0; i < sourceCount; i++) {
      RowReader source = sources[i];
      if (source.hasDeletion()) {
        greatest =
            greatest.or(
                new Deletion(source.deletionTimestampMicros(), source.deletionLocalSeconds()));
      }
    }
    if (!greatest.supersedes(cover)) {
      return cover;
    }
    if (!purge.drops(greatest)) {
      writer.deletion(greatest.timestampMicros(), greatest.localSeconds());
    }
    return greatest;
  }

  private void mergeLiveness(Deletion covering, long nowSeconds, Purge purge) {
    RowReader best = sources[0];
    for (int i = 1; i < sourceCount; i++) {
      if (compareLiveness(sources[i], best) > 0) {
        best = sources[i];
      }
    }
    if (!best.hasLiveness()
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
    writer.liveness(
        best.livenessTimestampMicros(), best.livenessTtlSeconds(), best.livenessExpiresAtSeconds());
  }

  private static int compareLiveness(RowReader left, RowReader right) {
    int order = Long.compare(left.livenessTimestampMicros(), right.livenessTimestampMicros());
    if (order == 0) {
      order = Long.compare(left.livenessExpiresAtSeconds(), right.livenessExpiresAtSeconds());
    }
    return order != 0
        ? order
        : Integer.compare(right.livenessTtlSeconds(), left.livenessTtlSeconds());
  }

  /** Returns the timestamp of the original key that wins. */
  private long mergeOriginalKey(Deletion covering, Purge purge) {
    RowReader best = sources[0];
    long livenessMicros = best.livenessTimestampMicros();
    for (int i = 1; i < sourceCount; i++) {
      livenessMicros = Math.max(livenessMicros, sources[i].livenessTimestampMicros());
      if (RowReader.compareOriginalKeys(sources[i], best) > 0) {
        best = sources[i];
      }
    }
    long micros = best.originalKeyMicros();
    if (micros >= livenessMicros && !covering.covers(micros) && !purge.isOld(micros)) {
      writer.copyOriginalKey(best);
    }
    return micros;
  }

  private void mergeCells(Deletion covering, long nowSeconds, Purge purge) {
    for (int i = 0; i < sourceCount; i++) {
      atCell[i] = sources[i].nextCell();
    }
    int complexColumnId = -1;
    long complexTimestampMicros = RowReader.NO_TIMESTAMP;
    for (RowReader cell = nextWinner(); cell != null; cell = nextWinner()) {
      boolean covered =
          covering.covers(cell.timestampMicros())
              || (cell.columnId() == complexColumnId
                  && cell.timestampMicros() <= complexTimestampMicros);
      if (cell.isComplexDeletion()) {
        complexColumnId = cell.columnId();
        complexTimestampMicros = cell.timestampMicros();
      }
      if (!covered) {
        write(cell, nowSeconds, purge);
      }
      passWinner(cell);
    }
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

  /**
   * Of the next cells of all sources, the winner among those with the least column and path; null
   * when no cell is left.
   */
  private @Nullable RowReader nextWinner() {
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

  /** Advances all sources that are at the winner's cell. The winner is advanced last. */
  private void passWinner(RowReader winner) {
    int winnerIndex = -1;
    for (int i = 0; i < sourceCount; i++) {
      if (sources[i] == winner) {
        winnerIndex = i;
      } else if (atCell[i] && RowReader.compareCells(sources[i], winner) == 0) {
        atCell[i] = sources[i].nextCell();
      }
    }
    atCell[winnerIndex] = winner.nextCell();
  }

  /**
   * Compares two values, tombstones or complex deletions of the same cell. The greater one wins.
   */
  private static int compareWeight(RowReader left, RowReader right) {
    if (left.timestampMicros() != right.timestampMicros()) {
      return Long.compare(left.timestampMicros(), right.timestampMicros());
    }
    if (left.isTombstone() != right.isTombstone()) {
      return left.isTombstone() ? 1 : -1;
    }
    if (left.isTombstone() || left.isComplexDeletion()) {
      return Long.compare(left.localSeconds(), right.localSeconds());
    }
    if (left.expiresAtSeconds() != right.expiresAtSeconds()) {
      return Long.compare(left.expiresAtSeconds(), right.expiresAtSeconds());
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
