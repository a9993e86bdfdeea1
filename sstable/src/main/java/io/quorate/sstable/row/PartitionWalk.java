package io.quorate.sstable.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Goes through several memtables and SSTables, partition by partition in order. Used by range
 * reads, flushes and compaction. At each partition, {@link #load} gives its data to a {@link
 * PartitionMerger}. Not thread-safe.
 */
public final class PartitionWalk {

  /** More range tombstones of a partition are read through a second cursor, as they are needed. */
  private static final int FEW_RANGES = 32;

  private final EntryCursor[] sources;
  private final PartitionCursor[] rows;

  /** True if a source is at an entry. The entry is not below the current partition. */
  private final boolean[] standing;

  /** True if a source has the current partition. */
  private final boolean[] taking;

  /**
   * Tokens of the sources' current entries, or the greatest token at the end of a source. Most
   * comparisons need nothing else. The length is the number of leaves in the tree of {@link
   * #lowestOf}.
   */
  private final long[] tokens;

  /**
   * A binary tree that gives the source with the lowest token. The root is at 1, and the children
   * of node n are at 2n and 2n + 1. The leaves are the sources.
   */
  private final int[] lowestOf;

  /** Number of sources that have the partition and were not read to its end. */
  private int takerCount;

  /** True if the rows were given to a merger, which may have moved the sources. */
  private boolean loaded;

  private int onlySource;

  private long token;

  /** See {@link #partition()}. */
  private final ByteWriter partition = new ByteWriter(64);

  private final ByteWriter beyond = new ByteWriter(64);

  public PartitionWalk(List<EntryCursor> cursors) {
    sources = cursors.toArray(EntryCursor[]::new);
    rows = new PartitionCursor[sources.length];
    for (int i = 0; i < sources.length; i++) {
      rows[i] = new PartitionCursor(sources[i]);
    }
    standing = new boolean[sources.length];
    taking = new boolean[sources.length];
    int leaves = 2 * Integer.highestOneBit(Math.max(1, sources.length - 1));
    tokens = new long[leaves];
    Arrays.fill(tokens, Long.MAX_VALUE);
    lowestOf = new int[2 * leaves];
    for (int i = 0; i < leaves; i++) {
      lowestOf[leaves + i] = i;
    }
    for (int node = leaves - 1; node > 0; node--) {
      lowestOf[node] = lowestOf[2 * node];
    }
  }

  /** Moves before the first partition that is not below a key. */
  public void seek(byte[] key) throws IOException {
    takerCount = 0;
    for (int i = 0; i < sources.length; i++) {
      taking[i] = false;
      stand(i, sources[i].seekAtOrAfter(key, key.length));
    }
  }

  private void stand(int source, boolean onEntry) {
    standing[source] = onEntry;
    long at =
        onEntry
            ? StoreKey.token(sources[source].keyBytes, sources[source].keyOffset)
            : Long.MAX_VALUE;
    if (at != tokens[source]) {
      tokens[source] = at;
      for (int node = (tokens.length + source) >>> 1; node > 0; node >>>= 1) {
        lowestOf[node] = lower(lowestOf[2 * node], lowestOf[2 * node + 1]);
      }
    }
  }

  /**
   * The source with the lower token. Computed without a branch, because it could not be predicted.
   */
  private int lower(int left, int right) {
    long one = tokens[right];
    long other = tokens[left];
    int isRight = (int) (((one & ~other) | (~(one ^ other) & (one - other))) >> 63);
    return (right & isRight) | (left & ~isRight);
  }

  /** Returns whether another source has the same token as the one with the lowest. */
  private boolean isShared(int least, long lowest) {
    for (int node = tokens.length + least; node > 1; node >>>= 1) {
      if (tokens[lowestOf[node ^ 1]] == lowest) {
        return true;
      }
    }
    return false;
  }

  /** Moves to the next partition; false at the end. */
  public boolean next() throws IOException {
    leavePartition();
    int least = lowestOf[1];
    token = tokens[least];
    boolean shared = isShared(least, token);
    if (shared || token == Long.MAX_VALUE) {
      least = leastAt(token);
      if (least < 0) {
        return false;
      }
    }
    EntryCursor first = sources[least];
    partition.clear();
    partition.put(
        first.keyBytes, first.keyOffset, StoreKey.partitionLength(first.keyBytes, first.keyOffset));
    taking[least] = true;
    takerCount = 1;
    for (int i = 0; shared && i < sources.length; i++) {
      if (i != least && tokens[i] == token && standing[i] && inPartition(sources[i])) {
        taking[i] = true;
        takerCount++;
      }
    }
    onlySource = least;
    loaded = false;
    return true;
  }

  /** The source with the least key among those with a token; -1 when all are at their end. */
  private int leastAt(long token) {
    int least = -1;
    for (int i = 0; i < sources.length; i++) {
      if (tokens[i] == token
          && standing[i]
          && (least < 0 || compareKeys(sources[i], sources[least]) < 0)) {
        least = i;
      }
    }
    return least;
  }

  /** The partition's part of the {@link StoreKey}, valid until the next partition. */
  public ByteWriter partition() {
    return partition;
  }

  public long token() {
    return token;
  }

  public byte[] key() {
    return Arrays.copyOfRange(partition.bytes, 10, partition.length);
  }

  /** Adds the data of the partition to a merger that has begun. */
  public void load(PartitionMerger merger) throws IOException {
    loaded = true;
    for (int i = 0; i < sources.length; i++) {
      if (!taking[i]) {
        continue;
      }
      EntryCursor source = sources[i];
      if (!source.isOfRow()) {
        stand(i, loadDeletions(source, merger));
        taking[i] = standing[i] && inPartition(source);
        takerCount -= taking[i] ? 0 : 1;
      }
      if (taking[i]) {
        rows[i].reset(partition.bytes, 0, partition.length).standsOnFirstRow();
        merger.addRows(rows[i]);
      }
    }
    merger.mergeDeletions();
  }

  /** Moves a source beyond the deletions of the partition. Returns false at its end. */
  private boolean loadDeletions(EntryCursor source, PartitionMerger merger) throws IOException {
    RangeTombstones all = null;
    boolean found = true;
    if (source.keyLength == partition.length) { // a scrub may have lost the head
      PartitionHead head =
          PartitionHead.read(source.valueBytes, source.valueOffset, source.valueLength);
      merger.addDeletion(head.deletion());
      all = head.hasRanges() ? source.rangeTombstones(partition.bytes) : null;
      found = source.next();
    }
    List<RangeTombstone> few = new ArrayList<>();
    while (found && inPartition(source) && !source.isOfRow()) {
      if (few.size() == FEW_RANGES) {
        merger.addRanges(source.rangeTombstones(partition.bytes));
        return seekInPartition(source, RowKeys.STATIC);
      }
      few.add(StoredRanges.read(source));
      found = source.next();
    }
    if (!few.isEmpty()) {
      merger.addRanges(new RangeTombstoneMap().addAll(few));
    } else if (all != null) {
      merger.addRanges(all); // those of a memtable are not entries
    }
    return found;
  }

  private boolean seekInPartition(EntryCursor source, byte[] rowBound) throws IOException {
    beyond.clear();
    beyond.put(partition.bytes, 0, partition.length);
    beyond.put(rowBound);
    return source.seekAtOrAfter(beyond.bytes, beyond.length);
  }

  /**
   * Returns whether only one source has the partition, and it has no deletions of ranges or of the
   * partition.
   */
  public boolean hasOnlySourceOfRows() {
    return takerCount == 1 && onlySource().isOfRow();
  }

  /** The source of such a partition. It is at the first row; {@link #nextOfOnlySource} moves it. */
  public EntryCursor onlySource() {
    return sources[onlySource];
  }

  /** Moves to the next row of the partition; false at its end. */
  public boolean nextOfOnlySource() throws IOException {
    stand(onlySource, sources[onlySource].next());
    boolean more =
        tokens[onlySource] == token && standing[onlySource] && inPartition(sources[onlySource]);
    taking[onlySource] = more;
    takerCount = more ? 1 : 0;
    return more;
  }

  /** Moves all sources of the partition behind it, wherever reads have left them. */
  private void leavePartition() throws IOException {
    for (int i = 0; takerCount > 0 && i < sources.length; i++) {
      if (!taking[i]) {
        continue;
      }
      taking[i] = false;
      takerCount--;
      boolean onEntry = !loaded || rows[i].onEntry();
      if (onEntry && inPartition(sources[i])) {
        onEntry = seekInPartition(sources[i], RowKeys.HIGHEST);
      }
      stand(i, onEntry);
    }
  }

  private boolean inPartition(EntryCursor source) {
    return StoreKey.hasPrefix(
        source.keyBytes, source.keyOffset, source.keyLength, partition.bytes, partition.length);
  }

  private static int compareKeys(EntryCursor left, EntryCursor right) {
    return Arrays.compareUnsigned(
        left.keyBytes,
        left.keyOffset,
        left.keyOffset + left.keyLength,
        right.keyBytes,
        right.keyOffset,
        right.keyOffset + right.keyLength);
  }
}
