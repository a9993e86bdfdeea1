package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.Invariant;
import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.block.BlockCache;
import io.quorate.sstable.block.BlockFile;
import io.quorate.sstable.block.BlockNotResident;
import io.quorate.sstable.block.BlockReader;
import io.quorate.sstable.block.CompressionDictionary;
import io.quorate.sstable.block.DictionaryTrainer;
import io.quorate.sstable.block.StoredDictionary;
import io.quorate.sstable.index.CandidateSearch;
import io.quorate.sstable.index.CodeSearch;
import io.quorate.sstable.index.OrderedSearch;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.row.TokenSet;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An open SSTable. It is immutable. Only its sections are in memory, which take a few kilobytes.
 * The pages of its indexes and its filter are read through the block cache, like its data. Safe for
 * concurrent use.
 *
 * <p>References are counted. The version that lists the SSTable holds one, and each read on a pool
 * thread holds another. A read on a shard holds none, so a removed SSTable is released only after
 * each shard has run another task. With the last reference the file is closed and, when it is
 * {@link #obsolete}, deleted.
 */
public final class SSTable {
  /** A larger block takes long to read, and a dictionary would hardly make it smaller. */
  private static final int MOST_SAMPLE_BYTES = 64 << 10;

  /** Null for an SSTable of {@link #openForeign}. */
  private final @Nullable FileSystem files;

  private final long number;
  private final BlockFile blocks;
  private final long fileBytes;
  private final boolean lacksEncryption;
  private final SSTableStatistics statistics;
  private final TokenSamples samples;
  private final BloomFilter filter;

  /** The root of the index of the data blocks. */
  private final byte[] index;

  /** The root of the directory of each secondary index, by its signature. */
  private final Map<String, byte[]> postings = new LinkedHashMap<>();

  /** The root of the index of the segments of each vector index, by its signature. */
  private final Map<String, byte[]> codes = new LinkedHashMap<>();

  private final Set<String> signatures = new LinkedHashSet<>();
  private final AtomicInteger references = new AtomicInteger(1);
  private final LongAdder falsePositives = new LongAdder();
  private volatile boolean obsolete;

  /** See {@code CompactionCandidate}. Changed together with the manifest of the table. */
  private volatile int level;

  private SSTable(
      @Nullable FileSystem files, long number, int level, BlockFile blocks, Sections sections)
      throws IOException {
    Path path = blocks.path();
    this.files = files;
    this.number = number;
    this.level = level;
    this.blocks = blocks;
    this.fileBytes = blocks.file().size();
    this.lacksEncryption = files != null && files.lacksEncryption(path);

    this.statistics = SSTableStatistics.read(sections.content(Sections.STATISTICS));
    this.samples = new TokenSamples(sections.content(Sections.TOKENS), statistics.maxToken());
    this.filter = new BloomFilter(blocks, sections.content(Sections.FILTER), fileBytes);
    this.index = IndexPage.checked(path, sections.content(Sections.INDEX));
    for (String name : sections.names()) {
      if (name.startsWith(Sections.POSTINGS)) {
        String signature = name.substring(Sections.POSTINGS.length());
        postings.put(signature, IndexPage.checked(path, sections.content(name)));
      } else if (name.startsWith(Sections.CODES)) {
        String signature = name.substring(Sections.CODES.length());
        byte[] root = IndexPage.checked(path, sections.content(name));
        if (!CodeSegments.areOutdated(blocks, root)) {
          codes.put(signature, root);
        }
      }
    }
    signatures.addAll(postings.keySet());
    signatures.addAll(codes.keySet());
  }

  /**
   * Opens an SSTable and verifies its sections. Blocks and pages are verified when they are read.
   *
   * @throws CorruptFileException when the file is damaged
   */
  public static SSTable open(
      FileSystem files,
      Path path,
      long number,
      int level,
      BlockCache cache,
      Partitioner partitioner)
      throws IOException {
    return open(
        files.open(path, FileSystem.Mode.READ), files, path, number, level, cache, partitioner);
  }

  /**
   * Opens an SSTable that is not a file of this node, such as one of a backup. It takes over the
   * file, and must only be scanned.
   *
   * @param name for error messages
   */
  public static SSTable openForeign(StoredFile file, Path name, Partitioner partitioner)
      throws IOException {
    BlockCache cache = new BlockCache(0);
    try {
      return open(file, null, name, 0, 0, cache, partitioner);
    } finally {
      cache.close(); // its dictionary is freed with the SSTable
    }
  }

  private static SSTable open(
      StoredFile file,
      @Nullable FileSystem files,
      Path path,
      long number,
      int level,
      BlockCache cache,
      Partitioner partitioner)
      throws IOException {
    BlockCache.OfTable cached = null;
    boolean isOpen = false;
    try {
      cached = cache.ofTable(file.size());
      Sections sections = Sections.read(path, file);
      BlockFile blocks =
          new BlockFile(path, file, cached, partitioner, sections.dictionary(cache.dictionaries()));
      SSTable table = new SSTable(files, number, level, blocks, sections);
      isOpen = true;
      return table;
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new CorruptFileException(path, e);
    } finally {
      if (!isOpen) { // also when there is no memory
        if (cached != null) {
          cached.close();
        }
        file.close();
      }
    }
  }

  /** Reads everything but the data blocks from the file, and verifies it. */
  public void verifySections() throws IOException {
    try (StoredFile file = Objects.requireNonNull(files).open(path(), FileSystem.Mode.READ)) {
      Sections sections = Sections.read(path(), file);
      for (String name : sections.names()) {
        sections.content(name); // also the sections that this version does not know
      }
    }
    try {
      verifyPages();
    } catch (MalformedException | IndexOutOfBoundsException e) {
      throw new CorruptFileException(path(), e);
    }
  }

  private void verifyPages() throws IOException {
    StoredDictionary dictionary = dictionary();
    if (dictionary != null) {
      dictionary.verify();
    }
    filter.verify();
    IndexCursor pages = uncachedIndex();
    for (int block = 0; block < pages.blockCount(); block++) {
      pages.moveTo(block);
    }

    for (byte[] directory : postings.values()) {
      PostingSegments.verify(path(), blocks.file(), directory);
    }
    for (byte[] root : codes.values()) {
      CodeSegments.verify(blocks, root);
    }
  }

  public long number() {
    return number;
  }

  public Path path() {
    return blocks.path();
  }

  public String fileName() {
    return String.valueOf(path().getFileName());
  }

  public long fileBytes() {
    return fileBytes;
  }

  /** Returns the memory that the indexes and the filter take outside the block cache. */
  public long indexBytes() {
    return index.length
        + filter.memoryBytes()
        + samples.memoryBytes()
        + codes.values().stream().mapToLong(root -> root.length).sum()
        + postings.values().stream().mapToLong(root -> root.length).sum();
  }

  public int level() {
    return level;
  }

  public void moveTo(int next) {
    level = next;
  }

  public SSTableStatistics statistics() {
    return statistics;
  }

  /** Estimates the share of the data that is in a range of tokens. Reads no block. */
  public double shareOf(TokenRange range) {
    double upToEnd = range.last() == Long.MAX_VALUE ? 1 : samples.shareBelow(range.last() + 1);
    return upToEnd - samples.shareBelow(range.first());
  }

  /** Estimates the bytes of the file that are in ranges, which must not overlap. Reads no block. */
  public long bytesIn(List<TokenRange> ranges) {
    return Math.round(fileBytes * ranges.stream().mapToDouble(this::shareOf).sum());
  }

  /**
   * Returns a key just above the entries of the block that lies at a share of the data, 0 to 1. The
   * caller holds a reference.
   */
  public byte[] keyAbove(double share, BlockBuffers buffers) throws IOException {
    IndexCursor pages = new IndexCursor(index, new CachedBlocks(blocks, buffers, true));
    int high = pages.blockCount() - 1;
    pages.moveTo(high);
    double position = share * (pages.position() + pages.storedLength());
    int low = 0;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      pages.moveTo(middle);
      if (pages.position() <= position) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    pages.moveTo(low);
    return pages.divider();
  }

  /** Returns a range that has all tokens of the SSTable. */
  public TokenRange tokens() {
    return new TokenRange(statistics.minToken(), statistics.maxToken());
  }

  /** Returns whether one of some ranges meets the {@link #tokens} of the SSTable. */
  public boolean spans(List<TokenRange> ranges) {
    return TokenRange.anyMeets(ranges, statistics.minToken(), statistics.maxToken());
  }

  /**
   * Returns whether the SSTable has an entry in some ranges. Reads about one block for each range.
   * The caller holds a reference.
   */
  public boolean hasEntriesIn(List<TokenRange> ranges) throws IOException {
    return new TokenSet(TokenRange.intersection(ranges, List.of(tokens())))
        .seek(cursor(new BlockBuffers()), Long.MIN_VALUE);
  }

  /** Returns whether its data blocks have strong compression. */
  public boolean isStrong() {
    return statistics.written().isStrong();
  }

  /** Returns the dictionary of its strong compression; null if it has none. */
  public @Nullable StoredDictionary dictionary() {
    return blocks.dictionary();
  }

  /** Reads its dictionary from the file; null if it has none. The caller holds a reference. */
  public @Nullable CompressionDictionary readDictionary() throws IOException {
    StoredDictionary stored = dictionary();
    return stored == null ? null : stored.read();
  }

  /** Returns the number of its data blocks. */
  public int blockCount() {
    return IndexPage.endBlock(index);
  }

  /**
   * Gives data blocks from all parts of the file to a trainer. The caller holds a reference.
   *
   * @param share the wanted share of the blocks, above 0
   * @param bytesRead told the size of each read
   */
  public void sampleBlocks(double share, DictionaryTrainer trainer, IntConsumer bytesRead)
      throws IOException {
    IndexCursor pages = uncachedIndex();
    ByteWriter packed = new ByteWriter(8 << 10);
    double stride = Math.max(1, 1 / share);
    for (double block = stride / 2; block < blockCount(); block += stride) {
      pages.moveTo((int) block);
      if (pages.storedLength() <= MOST_SAMPLE_BYTES) {
        BlockReader.read(blocks, pages.position(), pages.storedLength(), packed, false);
        bytesRead.accept(pages.storedLength());
        try {
          trainer.add(packed);
        } catch (MalformedException | IndexOutOfBoundsException e) {
          throw new CorruptFileException(path(), e);
        }
      }
    }
  }

  /** Returns whether the file is unencrypted although new files are encrypted. */
  public boolean lacksEncryption() {
    return lacksEncryption;
  }

  public boolean coversToken(long token) {
    return token >= statistics.minToken() && token <= statistics.maxToken();
  }

  /** Returns 0 if the SSTable does not have a partition, and 1 if {@link #mayContain} must tell. */
  public long glanceAtFilter(long token) {
    return coversToken(token) ? filter.glance(token) : 0;
  }

  /**
   * Returns whether the SSTable may have a partition with a token.
   *
   * @param waits whether a page of the filter that is not in memory is read from the disk
   * @throws BlockNotResident if the page is not in memory and {@code waits} is false
   */
  public boolean mayContain(long token, BlockBuffers buffers, boolean waits) throws IOException {
    return coversToken(token) && filter.mayContain(token, buffers, waits);
  }

  /**
   * Returns whether a partition with a token may have a head. It reads no page: call {@link
   * #mayContain} before, which brings the page into the cache.
   */
  public boolean mayHaveHead(long token) {
    return statistics.hasHeads() && filter.mayHaveHead(token);
  }

  public void countFalsePositive() {
    falsePositives.increment();
  }

  public long falsePositives() {
    return falsePositives.sum();
  }

  /**
   * A cursor that does not wait for the disk. It throws {@link BlockNotResident} when a block is
   * neither in the cache nor in the memory of the operating system.
   *
   * @param buffers valid as long as the cursor is used
   */
  public EntryCursor residentCursor(BlockBuffers buffers) {
    return cursor(buffers, false);
  }

  /**
   * A cursor that reads missing blocks from the file into the cache. For pool threads; the caller
   * holds a reference.
   *
   * @param buffers valid as long as the cursor is used
   */
  public EntryCursor cursor(BlockBuffers buffers) {
    return cursor(buffers, true);
  }

  /**
   * Like {@link #cursor}, for a page of a long range of tokens. It uses the blocks that are in the
   * cache, but adds none.
   *
   * @param readsAhead whether it reads large pieces, which may bypass the page cache
   */
  public EntryCursor rangeCursor(BlockBuffers buffers, boolean readsAhead) {
    return new SSTableCursor(
        index,
        CachedBlocks.forScan(readsAhead ? blocks.forScans() : blocks, buffers),
        statistics.maxTimestampMicros());
  }

  /**
   * A cursor for a scan of the whole SSTable. It reads many blocks at once and bypasses the cache.
   *
   * @param bytesRead told the size of each read
   */
  public EntryCursor scanCursor(IntConsumer bytesRead) {
    return scan(bytesRead, null);
  }

  /**
   * Like {@link #scanCursor}, but skips damaged data blocks. A damaged page of the index is a
   * failure; {@link SalvagedTable} can do without it.
   *
   * @param lost collects the tokens of the skipped blocks
   */
  public EntryCursor salvageCursor(IntConsumer bytesRead, LostTokens lost) {
    lost.beginAt(statistics.minToken());
    return scan(bytesRead, lost);
  }

  private EntryCursor scan(IntConsumer bytesRead, @Nullable LostTokens lost) {
    return new SSTableScan(
        uncachedIndex(),
        new BlockStretch(path(), blocks.file(), dictionary(), bytesRead),
        blocks.partitioner(),
        statistics.maxTimestampMicros(),
        lost);
  }

  BlockFile blocks() {
    return blocks;
  }

  BloomFilter filter() {
    return filter;
  }

  /** Returns the root of the directory of a secondary index that the file has. */
  byte[] postings(String signature) {
    return Objects.requireNonNull(postings.get(signature));
  }

  boolean hasCodes(String signature) {
    return codes.containsKey(signature);
  }

  /** Returns the root of the index of the segments of a vector index that the file has. */
  byte[] codes(String signature) {
    return Objects.requireNonNull(codes.get(signature));
  }

  IndexCursor uncachedIndex() {
    return new IndexCursor(index, new UncachedPages(path(), blocks.file()));
  }

  /**
   * A page lies among its blocks, so a scan of these gets it without a further read of the disk.
   */
  IndexCursor scannedIndex() {
    return new IndexCursor(index, new UncachedPages(path(), blocks.file().forScans()));
  }

  private EntryCursor cursor(BlockBuffers buffers, boolean waits) {
    return new SSTableCursor(
        index, new CachedBlocks(blocks, buffers, waits), statistics.maxTimestampMicros());
  }

  /** Returns the signatures of the secondary indexes that the file has. */
  public Set<String> indexes() {
    return Collections.unmodifiableSet(signatures);
  }

  /**
   * Returns the work of a search for one term, as the number of seeks. Returns {@link
   * Integer#MAX_VALUE} for more than {@code most}, and for all other searches, whose work is not
   * known before.
   *
   * @throws BlockNotResident if a page of the directory is not in memory
   */
  public int seeks(CandidateSearch search, int most, BlockBuffers buffers) throws IOException {
    byte[] directory = postings.get(search.index().signature());
    if (directory == null || !search.terms().isOneTerm()) {
      return Integer.MAX_VALUE;
    }
    return new PostingSegments(directory, new CachedBlocks(blocks, buffers, false), search)
        .count(most);
  }

  /**
   * Adds the candidates of this SSTable to a search.
   *
   * @param effort the search ends soon after this number of postings and rows
   * @param waits whether blocks that are not in memory are read from the disk
   * @throws BlockNotResident if a block is not in memory and {@code waits} is false
   */
  public void search(CandidateSearch search, int effort, BlockBuffers buffers, boolean waits)
      throws IOException {
    byte[] directory = postings.get(search.index().signature());
    EntryCursor rows = cursor(buffers, waits);
    if (directory == null) {
      search.scan(rows, RowKeys.LOWEST, null, effort);
    } else {
      new PostingSegments(directory, new CachedBlocks(blocks, buffers, waits), search)
          .search(rows, effort);
    }
  }

  /**
   * Gives the vectors of this SSTable to a search. Its steps wait for the disk, and need a
   * reference.
   *
   * @param lists the buffers for lists of codes, which all SSTables of a search can share
   */
  public void addTo(CodeSearch search, BlockBuffers lists) {
    byte[] root = codes.get(search.space().signature());
    search.add(
        root == null
            ? CodeSearch.ofRows(scanCursor(bytes -> {}))
            : new CodeSegments(root, blocks, statistics.minToken(), lists));
  }

  /**
   * Adds the postings of an index that this SSTable has to an ordered search.
   *
   * @param effort the most postings of one segment that are read
   * @return the number of segments that the search needs; more than {@code most} if not all of them
   *     were searched
   * @throws BlockNotResident if a block is not in memory and {@code waits} is false
   */
  public int search(
      String signature,
      OrderedSearch search,
      int effort,
      int most,
      BlockBuffers buffers,
      boolean waits)
      throws IOException {
    return PostingSegments.search(
        postings(signature), new CachedBlocks(blocks, buffers, waits), search, effort, most);
  }

  public void retain() {
    int before = references.getAndIncrement();
    Invariant.check(before > 0, "a table in use is open", before, 1);
  }

  /**
   * Releases a reference. This may close and delete the file, so it must run on a background
   * thread.
   */
  public void release() throws IOException {
    int left = references.decrementAndGet();
    Invariant.check(left >= 0, "references are given back once", left, 0);
    if (left == 0) {
      blocks.cached().close();
      blocks.file().close();
      if (obsolete) {
        try {
          Objects.requireNonNull(files).deleteGradually(path());
        } catch (NoSuchFileException _) {
          // The directory of a dropped table is deleted without waiting for snapshots.
        }
      }
    }
  }

  /** Lets the last reference delete the file. */
  public void obsolete() {
    obsolete = true;
  }

  @Override
  public String toString() {
    return fileName();
  }
}
