package io.quorate.sstable.memtable;

import io.quorate.environment.Invariant;
import io.quorate.sstable.index.CandidateSearch;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Deletion;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentReader.Entry;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionCursor;
import io.quorate.sstable.row.PartitionHead;
import io.quorate.sstable.row.PartitionMerger;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RangeTombstone;
import io.quorate.sstable.row.RowCursor;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The recent updates of one table on one shard, in order. A row is stored with the bytes of its
 * mutation; a second update of the row is merged into it at once. Deletions of partitions and
 * ranges are stored in front of the partition's rows ({@link PartitionHead}) and applied when it is
 * read.
 *
 * <p>Owned by the shard's thread until {@link #freeze}. Then it is immutable and safe for
 * concurrent reads.
 */
public final class Memtable {
  private static final byte[] NO_HEAD = PartitionHead.NONE.toBytes();

  private final Entries entries = new Entries();
  private final EntryTree tree = new EntryTree(entries);

  private final RowMerger merger = new RowMerger();
  private final ByteWriter key = new ByteWriter(128);
  private final ByteWriter range = new ByteWriter(64);
  private final ByteWriter headBytes = new ByteWriter(64);
  private long firstSegmentId = Long.MAX_VALUE;
  private boolean hasHeads;
  private long minTimestampMicros = Long.MAX_VALUE;
  private boolean frozen;
  private final List<Mutation> rejected = new ArrayList<>();
  private long rejectedBytes;

  private final Postings[] postings;

  /** Creates a memtable without secondary indexes. */
  public Memtable() {
    this(List.of());
  }

  public Memtable(List<SecondaryIndex> indexes) {
    this.postings = indexes.stream().map(Postings::new).toArray(Postings[]::new);
  }

  /** Notes that an update is in this segment of the commit log or in a later one. */
  public void noteSegment(long segmentId) {
    firstSegmentId = Math.min(firstSegmentId, segmentId);
  }

  /** Adds an update. */
  public void put(Mutation mutation) {
    Invariant.check(!frozen, "a frozen memtable takes no updates");
    byte[] bytes = mutation.bytes();
    key.clear();
    StoreKey.writePartition(
        key, mutation.token(), bytes, mutation.keyOffset(), mutation.keyLength());
    int partitionLength = key.length();
    for (Postings ofIndex : postings) {
      ofIndex.beginUpdate(postings.length);
    }
    // A new reader is cheaper than a reused one, whose references the collector has to track.
    FragmentReader fragment = new FragmentReader();
    fragment.reset(bytes, mutation.fragmentOffset(), mutation.fragmentLength());
    if (!fragment.partitionDeletion().isNone()) {
      putDeletion(fragment.partitionDeletion());
    }
    for (Entry entry = fragment.next(); entry != Entry.END; entry = fragment.next()) {
      key.setLength(partitionLength);
      if (entry == Entry.ROW) {
        key.put(bytes, fragment.keyOffset(), fragment.keyLength());
        putRow(bytes, fragment.bodyOffset(), fragment.bodyLength());
      } else {
        putRange(fragment.rangeTombstone());
      }
    }
  }

  private void putRow(byte[] body, int offset, int length) {
    noteTimestamps(body, offset, length);
    for (Postings ofIndex : postings) {
      ofIndex.addRow(key.bytes(), 0, key.length(), body, offset, length);
    }
    int entry = tree.findOrAdd(key.bytes(), key.length(), body, offset, length);
    if (tree.added) {
      return;
    }
    RowReader stored =
        new RowReader()
            .reset(
                entries.valueBytes(entry), entries.valueOffset(entry), entries.valueLength(entry));
    if (RowMerger.replaces(new RowReader().reset(body, offset, length), stored)) {
      entries.setValue(entry, body, offset, length, length * 2);
      return;
    }
    merger.begin();
    merger.add(entries.valueBytes(entry), entries.valueOffset(entry), entries.valueLength(entry));
    merger.add(body, offset, length);
    boolean remains = merger.merge(Deletion.NONE, RowMerger.NEVER_SECONDS, Purge.NONE);
    Invariant.check(remains, "a merged row says what its parts said");
    // The room is doubled, so that a row with many updates is not moved for each of them.
    entries.setValue(entry, merger.bytes(), merger.offset(), merger.length(), merger.length() * 2);
  }

  private void noteTimestamps(byte[] body, int offset, int length) {
    RowReader row = new RowReader().reset(body, offset, length);
    if (row.hasLiveness()) {
      minTimestampMicros = Math.min(minTimestampMicros, row.livenessTimestampMicros());
    }
    if (row.hasDeletion()) {
      minTimestampMicros = Math.min(minTimestampMicros, row.deletionTimestampMicros());
    }
    if (row.hasOriginalKey()) {
      minTimestampMicros = Math.min(minTimestampMicros, row.originalKeyMicros());
    }
    while (row.nextCell()) {
      minTimestampMicros = Math.min(minTimestampMicros, row.timestampMicros());
    }
  }

  private void putDeletion(Deletion deletion) {
    minTimestampMicros = Math.min(minTimestampMicros, deletion.timestampMicros());
    int entry = findOrAddHead();
    PartitionHead head = head(entry);
    writeHead(entry, new PartitionHead(head.deletion().or(deletion), head.ranges()));
  }

  private void putRange(RangeTombstone tombstone) {
    minTimestampMicros = Math.min(minTimestampMicros, tombstone.deletion().timestampMicros());
    int entry = findOrAddHead();
    range.clear();
    PartitionHead.writeRange(range, tombstone);
    if (entries.valueLength(entry) + range.length() > entries.valueCapacity(entry)) {
      writeHead(entry, head(entry).canonical());
    }
    int length = entries.valueLength(entry) + range.length();
    if (length > entries.valueCapacity(entry)) {
      entries.move(entry, 2 * length);
    }
    entries.appendValue(entry, range.bytes(), 0, range.length());
  }

  private int findOrAddHead() {
    hasHeads = true;
    return tree.findOrAdd(key.bytes(), key.length(), NO_HEAD, 0, NO_HEAD.length);
  }

  private PartitionHead head(int entry) {
    return PartitionHead.read(
        entries.valueBytes(entry), entries.valueOffset(entry), entries.valueLength(entry));
  }

  private void writeHead(int entry, PartitionHead head) {
    headBytes.clear();
    head.write(headBytes);
    entries.setValue(entry, headBytes.bytes(), 0, headBytes.length(), headBytes.length());
  }

  /**
   * Adds the rows and deletions of a partition to a merger. Valid until the next {@link #put}.
   *
   * @param singleRow key of the only wanted row; null when more rows are wanted
   * @return the single row; null when it is not here, or when more rows are wanted
   */
  public @Nullable RowCursor load(
      byte[] partition, byte @Nullable [] singleRow, PartitionMerger merger) {
    if (hasHeads) {
      int entry = tree.find(partition, partition.length);
      PartitionHead head = entry == Entries.NONE ? PartitionHead.NONE : head(entry);
      merger.addDeletion(head.deletion());
      merger.addRanges(head.ranges());
    }
    if (singleRow == null) {
      merger.addRows(new PartitionCursor(cursor()).reset(partition, 0, partition.length));
      return null;
    }
    RowCursor row = row(partition, singleRow);
    if (row != null) {
      merger.addRows(row);
    }
    return row;
  }

  /** The row with this key; null when there is none. */
  @Nullable RowCursor row(byte[] partition, byte[] rowKey) {
    byte[] wanted = Arrays.copyOf(partition, partition.length + rowKey.length);
    System.arraycopy(rowKey, 0, wanted, partition.length, rowKey.length);
    int entry = tree.find(wanted, wanted.length);
    return entry == Entries.NONE
        ? null
        : new FoundRow(
            entries.keyBytes(entry),
            Entries.keyOffset(entry) + partition.length,
            rowKey.length,
            entries.valueBytes(entry),
            entries.valueOffset(entry),
            entries.valueLength(entry));
  }

  /** A cursor over all entries in order. Valid until the next {@link #put}. */
  public EntryCursor cursor() {
    return tree.cursor();
  }

  /** Like {@link #cursor}, but faster when all entries are read. */
  public EntryCursor scanCursor() {
    return tree.scanCursor();
  }

  /**
   * Adds the candidates of this memtable to a search.
   *
   * @param effort the most postings, and the most rows, that are read
   */
  public void search(CandidateSearch search, int effort) throws IOException {
    for (Postings ofIndex : postings) {
      if (ofIndex.index().signature().equals(search.index().signature())
          && ofIndex.isComplete()
          && search.search(ofIndex.cursor(), effort) < effort) {
        return;
      }
    }
    search.scan(cursor(), RowKeys.LOWEST, null, effort);
  }

  public void freeze() {
    frozen = true;
  }

  public boolean isEmpty() {
    return tree.entryCount() == 0 && rejected.isEmpty();
  }

  public long memoryBytes() {
    long bytes = rejectedBytes + entries.memoryBytes() + tree.memoryBytes();
    for (Postings ofIndex : postings) {
      bytes += ofIndex.memoryBytes();
    }
    return bytes;
  }

  /** Returns whether any partition has a deletion or range tombstones. */
  public boolean hasHeads() {
    return hasHeads;
  }

  /** The first segment of the commit log that may hold updates of this memtable. */
  public long firstSegmentId() {
    return firstSegmentId;
  }

  /** The least timestamp of all updates; {@link Long#MAX_VALUE} when empty. */
  public long minTimestampMicros() {
    return minTimestampMicros;
  }

  // ---- updates that are set aside ----

  /**
   * Keeps an update that {@link #put} cannot apply. A part of it may have been applied, so its
   * partition must not be read.
   */
  public void reject(Mutation mutation) {
    rejected.add(mutation);
    rejectedBytes += mutation.bytes().length;
    minTimestampMicros = -Long.MAX_VALUE; // its timestamps may be unreadable
  }

  public List<Mutation> rejected() {
    return Collections.unmodifiableList(rejected);
  }

  /** Returns the content of some tokens as updates. Rows are copied without decoding them. */
  public List<Mutation> toMutations(UUID tableId, TokenRange tokens) throws IOException {
    List<Mutation> mutations = new ArrayList<>(rejected);
    mutations.removeIf(mutation -> !tokens.contains(mutation.token()));
    FragmentWriter out = new FragmentWriter();
    EntryCursor at = cursor();
    byte[] start = StoreKey.firstOf(tokens.first());
    for (boolean found = at.seekAtOrAfter(start, start.length); found; found = at.next()) {
      byte[] entryKey =
          Arrays.copyOfRange(at.keyBytes(), at.keyOffset(), at.keyOffset() + at.keyLength());
      long token = StoreKey.token(entryKey, 0);
      if (token > tokens.last()) {
        break;
      }
      int rowStart = StoreKey.partitionLength(entryKey, 0);
      out.begin(tableId, token, Arrays.copyOfRange(entryKey, StoreKey.KEY_OFFSET, rowStart));
      if (rowStart == entryKey.length) {
        PartitionHead head =
            PartitionHead.read(at.valueBytes(), at.valueOffset(), at.valueLength()).canonical();
        if (!head.deletion().isNone()) {
          out.partitionDeletion(head.deletion().timestampMicros(), head.deletion().localSeconds());
        }
        head.ranges()
            .forEach(each ->
                out.rangeTombstone(
                    each.start(),
                    each.end(),
                    each.deletion().timestampMicros(),
                    each.deletion().localSeconds()));
      } else {
        out.row(
            entryKey,
            rowStart,
            entryKey.length - rowStart,
            at.valueBytes(),
            at.valueOffset(),
            at.valueLength());
      }
      mutations.add(Mutation.of(out.finish()));
    }
    return mutations;
  }
}
