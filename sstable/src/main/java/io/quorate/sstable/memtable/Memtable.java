package io.quorate.sstable.memtable;

import io.quorate.environment.Invariant;
import io.quorate.sstable.index.CandidateSearch;
import io.quorate.sstable.index.CodeList;
import io.quorate.sstable.index.CodeSearch;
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
import io.quorate.sstable.row.RangeTombstone;
import io.quorate.sstable.row.RangeTombstoneMap;
import io.quorate.sstable.row.RangeTombstones;
import io.quorate.sstable.row.RowCursor;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.RowPieces;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.RowSizes;
import io.quorate.sstable.row.StoreKey;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.row.TokenSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The recent updates of one table on one shard, in order. A row is stored with the bytes of its
 * mutation; a second update of the row is merged into it at once. A large row is stored in pieces
 * ({@link RowPieces}), and an update is merged only into those that it concerns. Deletions of
 * partitions and ranges are kept apart from the rows, and applied when they are read.
 *
 * <p>Owned by the shard's thread until {@link #freeze}. Then it is immutable and safe for
 * concurrent reads.
 */
public final class Memtable {
  private static final byte[] NO_HEAD = PartitionHead.NONE.toBytes();

  /** Pieces are smaller than in an SSTable by this factor, since each update rewrites one. */
  private static final int PIECES_PER_ENTRY = 16;

  private static final byte[] NO_CELLS = RowPieces.head(new byte[1], 0, 1);

  private final Entries entries = new Entries();
  private final EntryTree tree = new EntryTree(entries);

  private final ByteWriter key = new ByteWriter(128);

  /** The range tombstones of each partition that has some, by the address of its head. */
  private final Map<Integer, RangeTombstoneMap> ranges = new HashMap<>();

  /** Null until a row is merged. A node may have 100,000 memtables with a few rows each. */
  private @Nullable RowMerger rowMerger;

  private final int entryBytes;
  private long rangeBytes;

  /** The greatest timestamp in the pieces of rows; the least value while no row is split. */
  private long newestPieceMicros = Long.MIN_VALUE;

  private long firstSegmentId = Long.MAX_VALUE;
  private boolean hasHeads;
  private boolean hasExpiringValues;
  private final OldestWrites oldest = new OldestWrites();

  /** The token of the update that is being added. */
  private long updatedToken;

  private long newestDeletionMicros = Long.MIN_VALUE;
  private long minTimestampMicros = Long.MAX_VALUE;
  private long maxTimestampMicros = Long.MIN_VALUE;
  private boolean frozen;
  private final List<Mutation> rejected = new ArrayList<>();
  private long rejectedBytes;

  private final Postings[] postings;
  private final Codes[] codes;

  /** Creates a memtable without secondary indexes. */
  public Memtable() {
    this(List.of(), RowSizes.DEFAULT);
  }

  public Memtable(List<SecondaryIndex> indexes, RowSizes sizes) {
    this.entryBytes = sizes.entryBytes();
    this.postings =
        indexes.stream()
            .filter(index -> index.vectors() == null)
            .map(Postings::new)
            .toArray(Postings[]::new);
    this.codes =
        indexes.stream()
            .map(SecondaryIndex::vectors)
            .filter(Objects::nonNull)
            .map(Codes::new)
            .toArray(Codes[]::new);
  }

  /** Notes that an update is in this segment of the commit log or in a later one. */
  public void noteSegment(long segmentId) {
    firstSegmentId = Math.min(firstSegmentId, segmentId);
  }

  /** Adds an update. */
  public void put(Mutation mutation) {
    Invariant.check(!frozen, "a frozen memtable takes no updates");
    byte[] bytes = mutation.bytes();
    updatedToken = mutation.token();
    key.clear();
    StoreKey.writePartition(key, updatedToken, bytes, mutation.keyOffset(), mutation.keyLength());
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
    List<RangeTombstone> deleted = null;
    boolean isFirstRow = true;
    for (Entry entry = fragment.next(); entry != Entry.END; entry = fragment.next()) {
      if (entry == Entry.RANGE_TOMBSTONE) {
        deleted = deleted == null ? new ArrayList<>() : deleted;
        deleted.add(fragment.rangeTombstone());
      } else if (!fragment.isEmptyRow()) {
        key.put(bytes, fragment.keyOffset(), fragment.keyLength());
        putRow(bytes, fragment.bodyOffset(), fragment.bodyLength(), isFirstRow);
        key.setLength(partitionLength);
        isFirstRow = false;
      }
    }
    if (deleted != null) {
      putRanges(deleted);
    }
  }

  private void putRow(byte[] body, int offset, int length, boolean isFirstRow) {
    noteTimestamps(body, offset, length);
    for (Postings ofIndex : postings) {
      ofIndex.addRow(key.bytes(), 0, key.length(), body, offset, length);
    }
    for (Codes ofIndex : codes) {
      ofIndex.addRow(key.bytes(), key.length(), body, offset, length);
    }
    if (RowPieces.isLarge(body, offset, length, entryBytes)) {
      putSplit(tree.findOrAdd(key.bytes(), key.length(), NO_CELLS, 0, 1), body, offset, length);
      return;
    }
    int entry =
        isFirstRow
            ? tree.findOrAdd(key.bytes(), key.length(), body, offset, length)
            : tree.findOrAddNext(key.bytes(), key.length(), body, offset, length);
    if (tree.added) {
      return;
    }
    if (isSplit(entry)) {
      putSplit(entry, body, offset, length);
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
    RowMerger merger = mergeWith(entry, body, offset, length);
    if (RowPieces.isLarge(merger.bytes(), merger.offset(), merger.length(), entryBytes)) {
      putSplit(entry, body, offset, length);
    } else {
      // The room is doubled, so that a row with many updates is not moved for each of them.
      entries.setValue(
          entry, merger.bytes(), merger.offset(), merger.length(), merger.length() * 2);
    }
  }

  private boolean isSplit(int entry) {
    return RowReader.isOfSplitRow(entries.valueBytes(entry), entries.valueOffset(entry));
  }

  private RowMerger mergeWith(int entry, byte[] body, int offset, int length) {
    if (rowMerger == null) {
      rowMerger = new RowMerger();
    }
    RowMerger merger = rowMerger;
    merger.merge(
        entries.valueBytes(entry),
        entries.valueOffset(entry),
        entries.valueLength(entry),
        body,
        offset,
        length);
    return merger;
  }

  /** Adds an update to a row that is stored in pieces from now on. */
  private void putSplit(int entry, byte[] body, int offset, int length) {
    if (!isSplit(entry)) {
      int start = entries.valueOffset(entry);
      byte[] stored =
          Arrays.copyOfRange(entries.valueBytes(entry), start, start + entries.valueLength(entry));
      entries.setValue(entry, NO_CELLS, 0, 1, 1);
      putSplit(entry, stored, 0, stored.length);
    }
    RowReader update = new RowReader().reset(body, offset, length);
    if (update.hasHead()) {
      byte[] head = RowPieces.head(body, offset, length);
      RowMerger merger = mergeWith(entry, head, 0, head.length);
      head = RowPieces.head(merger.bytes(), merger.offset(), merger.length());
      entries.setValue(entry, head, 0, head.length, 2 * head.length);
    }
    while (update.nextCell()) {
      newestPieceMicros = Math.max(newestPieceMicros, update.timestampMicros());
    }
    putCells(body, offset, length);
  }

  /** Merges the cells of a body into the pieces of its row. The last piece is above all cells. */
  private void putCells(byte[] body, int offset, int length) {
    RowPieces update = new RowPieces();
    update.begin(key, body, offset, length);
    while (update.hasNext()) {
      ByteWriter wanted = update.keyOfNextCell();
      EntryTree.Cursor piece = tree.cursor();
      if (piece.seekAtOrAfter(wanted.bytes(), wanted.length()) && update.isPieceOfRow(piece)) {
        update.nextInto(piece);
        RowMerger merger =
            mergeWith(piece.entry(), update.value().bytes(), 0, update.value().length());
        store(piece.entry(), merger.bytes(), merger.offset(), merger.length());
      } else {
        ByteWriter last = update.highestKey();
        store(tree.findOrAdd(last.bytes(), last.length(), NO_CELLS, 0, 1), body, offset, length);
        return;
      }
    }
  }

  /** Replaces a piece. If the cells are too many for it, the first ones become new pieces. */
  private void store(int piece, byte[] body, int offset, int length) {
    int pieceBytes = Math.max(entryBytes / PIECES_PER_ENTRY, 4 * key.length());
    RowPieces cells = new RowPieces();
    cells.begin(key, body, offset, length);
    while (true) {
      cells.next(length > pieceBytes ? pieceBytes / 2 : Integer.MAX_VALUE);
      ByteWriter value = cells.value();
      if (!cells.hasNext()) {
        entries.setValue(piece, value.bytes(), 0, value.length(), pieceBytes);
        return;
      }
      tree.findOrAdd(cells.key().bytes(), cells.key().length(), value.bytes(), 0, value.length());
    }
  }

  private void noteTimestamps(byte[] body, int offset, int length) {
    RowReader row = new RowReader().reset(body, offset, length);
    if (row.hasLiveness()) {
      noteTimestamp(row.livenessTimestampMicros());
      hasExpiringValues |= row.livenessExpires();
    }
    if (row.hasDeletion()) {
      noteDeletion(row.deletionTimestampMicros());
    }
    if (row.hasOriginalKey()) {
      noteTimestamp(row.originalKeyMicros());
    }
    while (row.nextCell()) {
      if (row.isTombstone() || row.isComplexDeletion()) {
        noteDeletion(row.timestampMicros());
      } else {
        noteTimestamp(row.timestampMicros());
      }
      hasExpiringValues |= row.isExpiring();
    }
  }

  private void noteDeletion(long micros) {
    newestDeletionMicros = Math.max(newestDeletionMicros, micros);
    noteTimestamp(micros);
  }

  private void noteTimestamp(long micros) {
    oldest.add(updatedToken, micros);
    minTimestampMicros = Math.min(minTimestampMicros, micros);
    maxTimestampMicros = Math.max(maxTimestampMicros, micros);
  }

  private void putDeletion(Deletion deletion) {
    noteDeletion(deletion.timestampMicros());
    int entry = findOrAddHead();
    PartitionHead head = head(entry);
    writeHead(entry, new PartitionHead(head.deletion().or(deletion), head.hasRanges()));
  }

  private void putRanges(List<RangeTombstone> deleted) {
    for (RangeTombstone range : deleted) {
      noteDeletion(range.deletion().timestampMicros());
    }
    int entry = findOrAddHead();
    RangeTombstoneMap ofPartition = ranges.get(entry);
    if (ofPartition == null) {
      ofPartition = new RangeTombstoneMap();
      ranges.put(entry, ofPartition);
      writeHead(entry, new PartitionHead(head(entry).deletion(), true));
    } else {
      rangeBytes -= ofPartition.memoryBytes();
    }
    rangeBytes += ofPartition.addAll(deleted).memoryBytes();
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
    byte[] value = head.toBytes();
    entries.setValue(entry, value, 0, value.length, value.length);
  }

  /**
   * Adds the rows and deletions of a partition to a merger. Valid until the next {@link #put}.
   *
   * @param singleRow key of the only wanted row; null when more rows are wanted
   * @return the single row; null when it is not here, is split, or when more rows are wanted
   */
  public @Nullable RowCursor load(
      byte[] partition, byte @Nullable [] singleRow, PartitionMerger merger) {
    if (hasHeads) {
      int entry = tree.find(partition, partition.length);
      PartitionHead head = entry == Entries.NONE ? PartitionHead.NONE : head(entry);
      merger.addDeletion(head.deletion());
      if (head.hasRanges()) {
        merger.addRanges(rangesOf(entry));
      }
    }
    if (singleRow != null) {
      byte[] wanted = Arrays.copyOf(partition, partition.length + singleRow.length);
      System.arraycopy(singleRow, 0, wanted, partition.length, singleRow.length);
      int entry = tree.find(wanted, wanted.length);
      if (entry == Entries.NONE) {
        return null;
      }
      if (!isSplit(entry)) {
        RowCursor row =
            new FoundRow(
                entries.keyBytes(entry),
                Entries.keyOffset(entry) + partition.length,
                singleRow.length,
                entries.valueBytes(entry),
                entries.valueOffset(entry),
                entries.valueLength(entry));
        merger.addRows(row);
        return row;
      }
    }
    merger.addRows(new PartitionCursor(cursor()).reset(partition, 0, partition.length));
    return null;
  }

  RangeTombstones rangesOf(int head) {
    return Objects.requireNonNull(ranges.get(head), "the head has ranges");
  }

  long newestPieceMicros() {
    return newestPieceMicros;
  }

  /** A cursor over all entries in order. Valid until the next {@link #put}. */
  public EntryCursor cursor() {
    return tree.cursor().of(this);
  }

  /** Returns whether the memtable has an entry in some ranges. */
  public boolean hasEntriesIn(List<TokenRange> ranges) {
    try {
      return new TokenSet(ranges).seek(cursor(), Long.MIN_VALUE);
    } catch (IOException e) {
      throw new UncheckedIOException("a memtable reads no file", e);
    }
  }

  /** Like {@link #cursor}, but faster when all entries are read. */
  public EntryCursor scanCursor() {
    return tree.scanCursor().of(this);
  }

  /**
   * Adds the candidates of this memtable to a search.
   *
   * @param effort the most postings, and the most rows, that are read
   */
  public void search(CandidateSearch search, int effort) throws IOException {
    EntryCursor complete = postings(search.index().signature());
    if (complete == null || search.search(complete, effort) >= effort) {
      search.scan(cursor(), RowKeys.LOWEST, null, effort);
    }
  }

  /**
   * Returns the present vectors of an index, as an action that adds them to a search on any thread.
   */
  public Consumer<CodeSearch> vectors(String signature) {
    for (Codes ofIndex : codes) {
      if (ofIndex.space().signature().equals(signature)) {
        List<CodeList> lists = ofIndex.lists();
        return search -> lists.forEach(list -> search.add(CodeSearch.ofCodes(list)));
      }
    }
    if (frozen) {
      return search -> search.add(CodeSearch.ofRows(cursor()));
    }
    // The index is new, and this memtable is about to be frozen.
    return isEmpty() ? _ -> {} : CodeSearch::abandon;
  }

  /** Returns whether some update has had a TTL. */
  public boolean hasExpiringValues() {
    return hasExpiringValues;
  }

  /** Returns a cursor over the postings of an index; null unless this memtable has all of them. */
  public @Nullable EntryCursor postings(String signature) {
    for (Postings ofIndex : postings) {
      if (ofIndex.index().signature().equals(signature) && ofIndex.isComplete()) {
        return ofIndex.cursor();
      }
    }
    return null;
  }

  public void freeze() {
    frozen = true;
  }

  public long entryCount() {
    return tree.entryCount();
  }

  public boolean isEmpty() {
    return tree.entryCount() == 0 && rejected.isEmpty();
  }

  public long memoryBytes() {
    long bytes = rejectedBytes + rangeBytes + entries.memoryBytes() + tree.memoryBytes();
    for (Postings ofIndex : postings) {
      bytes += ofIndex.memoryBytes();
    }
    for (Codes ofIndex : codes) {
      bytes += ofIndex.memoryBytes();
    }
    return bytes;
  }

  /** Returns the size of the keys and values, without postings and unused memory. */
  public long dataBytes() {
    return entries.dataBytes();
  }

  /** Returns whether the memtable must be frozen, because it runs out of addresses. */
  public boolean isFull() {
    return entries.isFull() || Arrays.stream(postings).anyMatch(Postings::isFull);
  }

  /** Returns the tokens of some evenly spaced entries. An entry may be taken several times. */
  public LongStream sampleTokens(int count) {
    LongStream.Builder tokens = LongStream.builder();
    EntryTree.Cursor at = tree.cursor();
    boolean found = at.seekAtOrAfter(RowKeys.LOWEST, 0);
    long entryCount = tree.entryCount();
    for (int i = 0; found; i++) {
      tokens.add(StoreKey.token(at.keyBytes(), at.keyOffset()));
      found = at.skip((int) (entryCount * (i + 1) / count - entryCount * i / count));
    }
    return tokens.build();
  }

  /** The first segment of the commit log that may hold updates of this memtable. */
  public long firstSegmentId() {
    return firstSegmentId;
  }

  /** The least timestamp of all updates; {@link Long#MAX_VALUE} when empty. */
  public long minTimestampMicros() {
    return minTimestampMicros;
  }

  public OldestWrites oldestWrites() {
    return oldest;
  }

  /** The greatest timestamp of all deletions; {@link Long#MIN_VALUE} if there are none. */
  public long newestDeletionMicros() {
    return newestDeletionMicros;
  }

  /** The greatest timestamp of all updates; {@link Long#MIN_VALUE} when empty. */
  public long maxTimestampMicros() {
    return maxTimestampMicros;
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
    newestDeletionMicros = Long.MAX_VALUE;
    oldest.addAnywhere(minTimestampMicros);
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
      byte[] partitionKey = Arrays.copyOfRange(entryKey, StoreKey.KEY_OFFSET, rowStart);
      out.begin(tableId, token, partitionKey);
      if (at.isOfRow()) {
        out.storedRow(at);
      } else {
        PartitionHead head =
            PartitionHead.read(at.valueBytes(), at.valueOffset(), at.valueLength());
        out.partitionDeletion(head.deletion());
        RangeTombstone range =
            head.hasRanges() ? at.rangeTombstones(entryKey).firstEndingAfter(RowKeys.LOWEST) : null;
        for (; range != null; range = at.rangeTombstones(entryKey).firstEndingAfter(range.end())) {
          out.rangeTombstone(range);
        }
      }
      if (!out.isEmpty()) {
        mutations.add(Mutation.of(out.finish()));
      }
    }
    return mutations;
  }
}
