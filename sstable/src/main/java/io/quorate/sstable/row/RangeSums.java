package io.quorate.sstable.row;

import io.quorate.sstable.row.FragmentReader.Entry;
import java.util.Arrays;

/**
 * Checksums of the rows in a token range. Replicas compare them instead of the rows. The range is
 * divided into parts of equal width, and each part has its own checksum. So only the parts that
 * differ have to be read.
 *
 * <p>A checksum is the sum of the hashes of all cells, heads of rows and deletions. It consists of
 * two sums modulo 2^64. The order of the rows and the size of the pages make no difference.
 *
 * <p>A page can end inside a range tombstone, which then appears in two pages. To count it once,
 * the hash of its start is added, and the hash of its end is subtracted. The end in the first page
 * is the start in the second page, so their hashes cancel each other.
 *
 * <p>Reused by one reader, not thread-safe.
 */
public final class RangeSums {
  /** Number of parts. Where the range has fewer tokens, the last parts are empty. */
  public static final int PARTS = 256;

  private final TokenRange range;
  private final Purge leftOut;

  /** The number of tokens in a part, unsigned. */
  private final long width;

  private final long[] high = new long[PARTS];
  private final long[] low = new long[PARTS];
  private final FragmentReader reader = new FragmentReader();
  private final RowReader row = new RowReader();
  private final ByteWriter hashed = new ByteWriter(64);

  /**
   * @param leftOut the data that was left out of the rows. Deletions of partitions and ranges are
   *     still among them, but do not count
   */
  public RangeSums(TokenRange range, Purge leftOut) {
    this.range = range;
    this.leftOut = leftOut;
    this.width = Long.divideUnsigned(range.last() - range.first(), PARTS) + 1;
  }

  /**
   * Adds rows and deletions of a partition.
   *
   * @param pageStart the start of the page. An earlier page had the data before it, some of which
   *     the fragment repeats: the deletions that cover its first cells, and the static row
   */
  public void add(long token, byte[] key, byte[] fragment, RangePosition pageStart) {
    boolean isContinued =
        pageStart.isInsidePartition()
            && token == pageStart.token()
            && Arrays.equals(key, pageStart.key());
    byte[] fromCell = isContinued ? pageStart.fromCell() : RowKeys.LOWEST;
    int part = (int) Long.divideUnsigned(token - range.first(), width);
    Digest partition = Digest.of(key);
    reader.reset(fragment);
    Deletion whole = reader.partitionDeletion();
    if (!whole.isNone() && !isContinued && !leftOut.drops(whole)) {
      add(part, partition, end(key, 0, 0, whole.timestampMicros(), whole.date()), 1);
    }
    for (Entry entry = reader.next(); entry != Entry.END; entry = reader.next()) {
      if (entry == Entry.ROW) {
        if (!isContinued || fromCell.length > 0 || !reader.isStaticRow()) {
          addRow(part, partition, fromCell);
        }
      } else if (fromCell.length == 0
          && !leftOut.drops(reader.timestampMicros(), reader.localSeconds())) {
        add(part, partition, rangeEnd(reader.keyOffset(), reader.keyLength()), 1);
        add(part, partition, rangeEnd(reader.rangeEndOffset(), reader.rangeEndLength()), -1);
      }
    }
  }

  /** Adds the head and each cell alone, because replicas may end their pages at other cells. */
  private void addRow(int part, Digest partition, byte[] fromCell) {
    byte[] bytes = reader.bytes();
    Digest rowKey = Digest.of(bytes, reader.keyOffset(), reader.keyLength());
    Digest ofRow =
        new Digest(mix(partition.high()) ^ rowKey.high(), mix(partition.low()) ^ rowKey.low());
    reader.row(row);
    if (fromCell.length == 0 && (row.hasLiveness() || row.hasDeletion())) {
      hashed.clear();
      hashed.putByte(row.flags() | ~RowReader.OF_HEAD);
      hashed.put(bytes, reader.bodyOffset() + 1, row.position - reader.bodyOffset() - 1);
      add(part, ofRow, Digest.of(hashed.bytes, 0, hashed.length), 1);
    }
    for (int start = row.position; row.nextCell(); start = row.position) {
      if (CellKeys.compare(row, fromCell) >= 0) {
        add(part, ofRow, Digest.of(bytes, start, row.position - start), 1);
      }
    }
  }

  private Digest rangeEnd(int offset, int length) {
    return end(reader.bytes(), offset, length, reader.timestampMicros(), reader.date());
  }

  private Digest end(byte[] bytes, int offset, int length, long micros, long date) {
    hashed.clear();
    hashed.putLong(micros);
    hashed.putLong(date);
    hashed.put(bytes, offset, length);
    return Digest.of(hashed.bytes, 0, hashed.length);
  }

  /** Adds a hash that depends on the partition and on the entry. */
  private void add(int part, Digest partition, Digest entry, int sign) {
    high[part] += sign * mix(mix(partition.high()) ^ entry.high());
    low[part] += sign * mix(mix(partition.low()) ^ entry.low());
  }

  /** The last step of MurmurHash3 for 64 bits: each bit of the input changes half of the output. */
  private static long mix(long bits) {
    long mixed = (bits ^ bits >>> 33) * 0xFF51_AFD7_ED55_8CCDL;
    mixed = (mixed ^ mixed >>> 33) * 0xC4CE_B9FE_1A85_EC53L;
    return mixed ^ mixed >>> 33;
  }

  /** Returns the checksum of a part. */
  public Digest sum(int part) {
    return new Digest(high[part], low[part]);
  }

  /** Returns the tokens of a part. Not defined for parts after the end of the range. */
  public TokenRange tokens(int part) {
    long first = range.first() + part * width;
    boolean isLast = Long.compareUnsigned(range.last() - first, width) < 0;
    return new TokenRange(first, isLast ? range.last() : first + width - 1);
  }
}
