package io.quorate.sstable.index;

import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.StoreKey;
import java.io.IOException;
import java.util.Arrays;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects the first candidates after a position, from one memtable or SSTable after the other.
 *
 * <p>The end of the search moves closer when there are too many candidates, or when a source takes
 * too much work. Example with a limit of two candidates:
 *
 * <pre>
 *   source      its candidates    collected    complete up to
 *   memtable    e                 e            the end
 *   SSTable 1   b, g, h           b, e         e               (h is not read)
 *   SSTable 2   a, f              a, b         b
 * </pre>
 *
 * <p>It does no harm to search a source twice. Used by one thread at a time.
 */
public final class CandidateSearch {
  /** The largest size of all collected keys. */
  private static final int MAX_BYTES = 1 << 20;

  /** In a scan, a row counts once more for each such number of bytes, since its terms take time. */
  private static final int ROW_BYTES = 1 << 10;

  private final SecondaryIndex index;
  private final TermRange terms;
  private final byte[] after;
  private final long lastToken;
  private final int limit;
  private final double mostBytes;
  private final TreeSet<byte[]> found = new TreeSet<>(Arrays::compareUnsigned);
  private int foundBytes;

  /** The key up to which the search is complete; null while that is its end. */
  private byte @Nullable [] reached;

  /**
   * @param lastToken the last token of the search, inclusive
   * @param limit the greatest number of candidates
   * @param share the part of the memory of a search that this one may take
   */
  public CandidateSearch(
      SecondaryIndex index,
      TermRange terms,
      RangePosition from,
      long lastToken,
      int limit,
      double share) {
    this.mostBytes = share * MAX_BYTES;
    this.index = index;
    this.terms = terms;
    this.after = PostingKeys.of(from);
    this.lastToken = lastToken;
    this.limit = limit;
  }

  public SecondaryIndex index() {
    return index;
  }

  public TermRange terms() {
    return terms;
  }

  /** Returns the key after which the search begins. The caller must not change it. */
  public byte[] after() {
    return after;
  }

  /** Returns whether candidates above one key and up to another one are still wanted. */
  public boolean wants(byte[] above, byte[] last) {
    return Arrays.compareUnsigned(last, after) > 0
        && (above.length == 0 || !isBeyond(above, 0, above.length));
  }

  private boolean isBeyond(byte[] key, int offset, int length) {
    return StoreKey.token(key, offset) > lastToken
        || (reached != null && RowKeys.compare(reached, key, offset, length) < 0);
  }

  /**
   * Collects the candidates of postings.
   *
   * @param mostPostings limits the work
   * @return the number of postings that were read. If it is {@code mostPostings}, the source must
   *     be searched again with {@link #scan}
   */
  public int search(EntryCursor postings, int mostPostings) throws IOException {
    ByteWriter start = new ByteWriter(terms.start().length + after.length);
    start.put(terms.start());
    if (terms.isOneTerm()) {
      start.put(after);
    }
    int read = 0;
    boolean more = postings.seekAtOrAfter(start.bytes(), start.length());
    while (more && ++read < mostPostings && take(postings)) {
      more = postings.next();
    }
    return read;
  }

  /** Takes the candidate of a posting if it is wanted. Returns false if no later one is wanted. */
  private boolean take(EntryCursor posting) {
    byte[] key = posting.keyBytes();
    int termLength = posting.valueBytes()[posting.valueOffset()] & 0xFF;
    int offset = posting.keyOffset() + termLength;
    int length = posting.keyLength() - termLength;
    if (terms.endsAtOrBefore(key, posting.keyOffset(), termLength)) {
      return false;
    }
    if (isBeyond(key, offset, length)) {
      return !terms.isOneTerm();
    }
    if (RowKeys.compare(after, key, offset, length) < 0
        && terms.mayHaveInfix(key, posting.keyOffset(), termLength)) {
      add(Arrays.copyOfRange(key, offset, offset + length));
    }
    return true;
  }

  /**
   * Collects candidates by computing the terms of rows.
   *
   * @param first a key that no wanted candidate is below; may be empty
   * @param last the last wanted candidate; null for the end of the source
   * @param mostRows limits the work. After this number of rows, the whole search ends
   * @return the number of rows that were read, in which a large row counts several times
   */
  public int scan(EntryCursor rows, byte[] first, byte @Nullable [] last, int mostRows)
      throws IOException {
    byte[] start = Arrays.compareUnsigned(first, after) > 0 ? first : after;
    // The terms of a partition are in its first row.
    boolean goesBack = index.isOfPartitions() && start.length > Long.BYTES;
    boolean more =
        rows.seekAtOrAfter(start, goesBack ? StoreKey.partitionLength(start, 0) : start.length);
    ByteWriter key = new ByteWriter(64);
    Match match = new Match();
    int read = 0;
    while (more) {
      if (!rows.isOfRow()) {
        key.clear();
        key.put(
            rows.keyBytes(),
            rows.keyOffset(),
            StoreKey.partitionLength(rows.keyBytes(), rows.keyOffset()));
        if (isOutside(key, last) || (isWanted(key) && endsAt(key, ++read, mostRows))) {
          break;
        }
        key.put(RowKeys.staticRow()); // beyond the range tombstones
        more = rows.seekAtOrAfter(key.bytes(), key.length());
        continue;
      }
      key.clear();
      PostingKeys.writeCandidate(index, rows.keyBytes(), rows.keyOffset(), rows.rowLength(), key);
      if (isOutside(key, last)) {
        break;
      }
      boolean isSplit = RowReader.isOfSplitRow(rows.valueBytes(), rows.valueOffset());
      if (isWanted(key)) {
        read += 1 + rows.valueLength() / ROW_BYTES;
        boolean isCandidate = match.test(rows);
        while (isSplit
            && !isCandidate
            && rows.next()
            && RowReader.isPiece(rows.valueBytes(), rows.valueOffset())) {
          read += 1 + rows.valueLength() / ROW_BYTES;
          isCandidate = match.test(rows) || read >= mostRows; // a row that is too large may match
        }
        if (isCandidate) {
          add(key.toBytes());
        }
        if (endsAt(key, read, mostRows)) {
          break;
        }
      }
      if (isSplit && !index.isOfPartitions()) {
        key.putByte(1); // beyond the pieces
      }
      more =
          (isSplit || index.isOfPartitions())
              ? rows.seekAtOrAfter(key.bytes(), key.length())
              : rows.next();
    }
    return read;
  }

  private boolean isOutside(ByteWriter key, byte @Nullable [] last) {
    return isBeyond(key.bytes(), 0, key.length())
        || (last != null && RowKeys.compare(last, key.bytes(), 0, key.length()) < 0);
  }

  private boolean isWanted(ByteWriter key) {
    return RowKeys.compare(after, key.bytes(), 0, key.length()) < 0;
  }

  /** Ends the search after a key if a scan has read enough rows. */
  private boolean endsAt(ByteWriter key, int read, int mostRows) {
    if (read >= mostRows) {
      endAt(key.toBytes());
    }
    return read >= mostRows;
  }

  /** Tests whether a row has a wanted term. */
  private final class Match implements SecondaryIndex.Terms {
    private final RowReader row = new RowReader();
    private boolean isFound;

    boolean test(EntryCursor at) {
      isFound = false;
      row.reset(at.valueBytes(), at.valueOffset(), at.valueLength());
      index.terms(at.keyBytes(), at.keyOffset(), at.rowLength(), row, this);
      return isFound;
    }

    @Override
    public void add(byte[] bytes, int offset, int length) {
      isFound |= terms.contains(bytes, offset, length);
    }

    @Override
    public void unknown() {
      isFound = true;
    }

    @Override
    public boolean wantsMore(int bytes) {
      return !isFound;
    }
  }

  private void add(byte[] candidate) {
    if (found.add(candidate)) {
      foundBytes += candidate.length;
    }
    while (found.size() > limit || (foundBytes > mostBytes && found.size() > 1)) {
      foundBytes -= found.removeLast().length;
      reached = found.last();
    }
  }

  /** Ends the search after a key, unless it ends earlier. The key is after the start. */
  public void endAt(byte[] key) {
    if (!isBeyond(key, 0, key.length)) {
      reached = key;
      while (!found.isEmpty() && Arrays.compareUnsigned(found.last(), key) > 0) {
        foundBytes -= found.removeLast().length;
      }
    }
  }

  /** Collects the candidates that the same search has found in other sources. */
  public void addAll(CandidateSearch other) {
    if (other.reached != null) {
      endAt(other.reached);
    }
    for (byte[] candidate : other.found) {
      if (isBeyond(candidate, 0, candidate.length)) {
        break;
      }
      add(candidate);
    }
  }

  /** Returns whether this search is complete up to an earlier key than another one. */
  public boolean endsBefore(CandidateSearch other) {
    return reached != null
        && (other.reached == null || Arrays.compareUnsigned(reached, other.reached) < 0);
  }

  /** Returns whether the search has ended at its limit of candidates. */
  public boolean isFull() {
    return reached != null && found.size() == limit;
  }

  /** Returns the number of candidates up to the end of another search. */
  public int countWithin(CandidateSearch other) {
    return other.reached == null ? found.size() : found.headSet(other.reached, true).size();
  }

  public Candidates result() {
    return new Candidates(
        found.stream().map(PostingKeys::position).toList(),
        reached == null ? null : PostingKeys.position(reached));
  }
}
