package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.Invariant;
import io.quorate.sstable.index.CandidateSearch;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An open SSTable. It is immutable; its index, filter and statistics are in memory, the first two
 * outside the heap. Safe for concurrent use.
 *
 * <p>References are counted. The version that lists the SSTable holds one, and each read on a pool
 * thread holds another. A read on a shard holds none, so a removed SSTable is released only after
 * each shard has run another task. With the last reference the memory is freed, and the file is
 * closed and, when it is {@link #obsolete}, deleted.
 */
public final class SSTable {
  private final FileSystem files;
  private final Path path;
  private final long number;
  private final StoredFile file;
  private final long fileBytes;
  private final boolean lacksEncryption;

  /** Holds the index and the filter. */
  private final NativeMemory memory;

  private final SSTableIndex index;
  private final BloomFilter filter;
  private final SSTableStatistics statistics;
  private final BlockCache cache;
  private final BlockCache.OfTable cachedBlocks;

  /** The segments of each secondary index, by its signature. */
  private final Map<String, List<PostingSegment>> postings;

  private final Map<SSTableIndex, BlockCache.OfTable> cachedPostings = new LinkedHashMap<>();
  private final Partitioner partitioner;

  private final AtomicInteger references = new AtomicInteger(1);
  private final LongAdder falsePositives = new LongAdder();
  private volatile boolean obsolete;

  /** See {@code CompactionCandidate}. Changed together with the manifest of the table. */
  private volatile int level;

  private SSTable(
      FileSystem files,
      Path path,
      long number,
      StoredFile file,
      NativeMemory memory,
      SSTableIndex index,
      BloomFilter filter,
      SSTableStatistics statistics,
      Map<String, List<PostingSegment>> postings,
      int level,
      BlockCache cache,
      Partitioner partitioner)
      throws IOException {
    this.files = files;
    this.path = path;
    this.number = number;
    this.file = file;
    this.fileBytes = file.size();
    this.lacksEncryption = files.lacksEncryption(path);
    this.memory = memory;
    this.index = index;
    this.filter = filter;
    this.statistics = statistics;
    this.level = level;
    this.cache = cache;
    this.cachedBlocks = cache.ofTable(index.blockCount());
    this.partitioner = partitioner;

    this.postings = postings;
    postings.values().stream()
        .flatMap(List::stream)
        .map(PostingSegment::blocks)
        .filter(Objects::nonNull)
        .forEach(blocks -> cachedPostings.put(blocks, cache.ofTable(blocks.blockCount())));
  }

  /**
   * Opens an SSTable and verifies all of it but the data blocks, which are verified when they are
   * read.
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
    StoredFile file = files.open(path, FileSystem.Mode.READ);
    NativeMemory memory = new NativeMemory();
    boolean isOpen = false;
    try {
      Sections sections = Sections.read(path, file);
      Sections.Extent filter = sections.extent(Sections.FILTER);
      SSTable table =
          new SSTable(
              files,
              path,
              number,
              file,
              memory,
              SSTableIndex.read(path, sections.content(Sections.INDEX), memory),
              BloomFilter.read(path, file, filter.position(), filter.storedLength(), memory),
              SSTableStatistics.read(sections.content(Sections.STATISTICS)),
              readPostings(path, sections, memory),
              level,
              cache,
              partitioner);
      isOpen = true;
      return table;
    } catch (MalformedException e) {
      throw new CorruptFileException(path, String.valueOf(e.getMessage()));
    } finally {
      if (!isOpen) { // also when there is no memory
        memory.free();
        file.close();
      }
    }
  }

  private static Map<String, List<PostingSegment>> readPostings(
      Path path, Sections sections, NativeMemory memory) throws IOException {
    Map<String, List<PostingSegment>> postings = new LinkedHashMap<>();
    for (String name : sections.names()) {
      if (name.startsWith(Sections.POSTINGS)) {
        postings.put(
            name.substring(Sections.POSTINGS.length()),
            PostingSegment.read(path, sections.content(name), memory));
      }
    }
    return postings;
  }

  /** Reads everything but the data blocks again, and verifies it. */
  public void verifySections() throws IOException {
    open(files, path, number, level, cache, partitioner).release();
    Sections sections = Sections.read(path, file);
    for (String name : sections.names()) {
      if (!name.equals(Sections.FILTER)) {
        sections.content(name); // also the sections that this version does not know
      }
    }
    for (SSTableIndex blocks : cachedPostings.keySet()) {
      BlockStretch stored = new BlockStretch(path, file, blocks, bytes -> {});
      for (int block = 0; block < blocks.blockCount(); block++) {
        stored.content(block);
      }
    }
  }

  public long number() {
    return number;
  }

  public Path path() {
    return path;
  }

  public long fileBytes() {
    return fileBytes;
  }

  /** The memory of the index and the filter. */
  public long indexBytes() {
    return index.memoryBytes()
        + filter.memoryBytes()
        + cachedPostings.keySet().stream().mapToLong(SSTableIndex::memoryBytes).sum();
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
  public double shareOf(TokenRange tokens) {
    double upToEnd = tokens.last() == Long.MAX_VALUE ? 1 : shareBelow(tokens.last() + 1);
    return upToEnd - shareBelow(tokens.first());
  }

  private double shareBelow(long token) {
    long min = statistics.minToken();
    long max = statistics.maxToken();
    if (token <= min) {
      return 0;
    }
    return token > max ? 1 : index.blocksBelow(token, min, max) / index.blockCount();
  }

  /** Returns whether a new file would have the same settings. */
  public boolean isWrittenAs(SSTableSettings settings) {
    return settings.equals(statistics.written());
  }

  /** Returns whether the file is unencrypted although new files are encrypted. */
  public boolean lacksEncryption() {
    return lacksEncryption;
  }

  boolean coversToken(long token) {
    return token >= statistics.minToken() && token <= statistics.maxToken();
  }

  /** Returns 0 if the SSTable does not have a partition, and 1 if {@link #mayContain} must tell. */
  public long firstFilterBit(long token) {
    return coversToken(token) ? filter.firstBit(BloomFilter.partitionHash(token)) : 0;
  }

  public boolean mayContain(long token) {
    return coversToken(token) && filter.mayContain(BloomFilter.partitionHash(token));
  }

  public boolean mayHaveHead(long token) {
    return statistics.hasHeads() && filter.mayContain(BloomFilter.headHash(token));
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
   * A cursor for a scan of the whole SSTable. It reads many blocks at once and bypasses the cache.
   *
   * @param bytesRead told the size of each read
   */
  public EntryCursor scanCursor(IntConsumer bytesRead) {
    return scan(bytesRead, null);
  }

  /**
   * Like {@link #scanCursor}, but skips damaged blocks.
   *
   * @param lost collects the tokens of the skipped blocks
   */
  public EntryCursor salvageCursor(IntConsumer bytesRead, LostTokens lost) {
    return scan(
        bytesRead,
        block ->
            lost.add(
                new TokenRange(
                    block == 0 ? statistics.minToken() : index.leastToken(block - 1),
                    index.leastToken(block))));
  }

  private EntryCursor scan(IntConsumer bytesRead, @Nullable IntConsumer passOver) {
    return new SSTableScan(
        index,
        new BlockStretch(path, file, index, bytesRead),
        partitioner,
        statistics.maxTimestampMicros(),
        passOver);
  }

  private EntryCursor cursor(BlockBuffers buffers, boolean waits) {
    return new SSTableCursor(
        index,
        new Blocks(index, cachedBlocks, buffers, waits),
        partitioner,
        buffers.next(),
        statistics.maxTimestampMicros());
  }

  /** Returns the signatures of the secondary indexes that the file has. */
  public Set<String> indexes() {
    return Collections.unmodifiableSet(postings.keySet());
  }

  /**
   * Returns the work of a search for one term, as the number of seeks. Returns {@link
   * Integer#MAX_VALUE} for all other searches, whose work is not known before.
   */
  public int seeks(CandidateSearch search) {
    List<PostingSegment> segments = postings.get(search.index().signature());
    if (segments == null || !search.terms().isOneTerm()) {
      return Integer.MAX_VALUE;
    }
    int seeks = 0;
    for (PostingSegment segment : segments) {
      if (!segment.isComplete()) {
        return Integer.MAX_VALUE;
      }
      seeks += search.wants(segment.above(), segment.last()) ? 1 : 0;
    }
    return seeks;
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
    List<PostingSegment> segments = postings.get(search.index().signature());
    if (segments == null) {
      search.scan(cursor(buffers, waits), RowKeys.LOWEST, null, effort);
      return;
    }
    ByteWriter buffer = buffers.next();
    int left = effort;
    for (PostingSegment segment : segments) {
      if (!search.wants(segment.above(), segment.last())) {
        continue;
      }
      SSTableIndex blocks = segment.blocks();
      if (segment.needsScan(search.terms())) {
        left -= search.scan(cursor(buffers, waits), segment.above(), segment.last(), left);
      } else if (blocks != null) {
        BlockCache.OfTable cached = Objects.requireNonNull(cachedPostings.get(blocks));
        Blocks stored = new Blocks(blocks, cached, buffers, waits);
        EntryCursor cursor = new SSTableCursor(blocks, stored, partitioner, buffer, Long.MAX_VALUE);
        left -= search.search(cursor, Integer.MAX_VALUE);
      }
      if (left <= 0) {
        search.endAt(segment.last());
        return;
      }
    }
  }

  /** The blocks for a cursor: the data blocks, or those of a segment of postings. */
  private final class Blocks implements SSTableCursor.Blocks {
    private final SSTableIndex index;
    private final BlockCache.OfTable cachedBlocks;
    private final BlockBuffers buffers;
    private final boolean waits;

    /**
     * @param waits whether blocks that are not in memory are read from the disk
     */
    Blocks(
        SSTableIndex index, BlockCache.OfTable cachedBlocks, BlockBuffers buffers, boolean waits) {
      this.index = index;
      this.cachedBlocks = cachedBlocks;
      this.buffers = buffers;
      this.waits = waits;
    }

    @Override
    public Path path() {
      return path;
    }

    @Override
    public void read(int block, ByteWriter buffer, boolean mayBePacked) throws IOException {
      if (cachedBlocks.find(block, buffer)) {
        return;
      }
      long position = index.position(block);
      int length = index.storedLength(block);
      boolean isAdmitted = cache.admits();
      boolean unpacks = isAdmitted || !mayBePacked;
      if (waits) {
        BlockReader.read(path, file, position, length, partitioner, buffer, unpacks);
      } else if (!buffers.mayUnpack()
          || !BlockReader.readFromPageCache(
              path, file, position, length, partitioner, buffer, unpacks)) {
        throw new BlockNotResident();
      }
      if (isAdmitted) {
        cachedBlocks.put(block, buffer.bytes(), buffer.length());
      }
    }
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
      cachedBlocks.close();
      cachedPostings.values().forEach(BlockCache.OfTable::close);
      memory.free();
      file.close();
      if (obsolete) {
        files.delete(path);
      }
    }
  }

  /** Lets the last reference delete the file. */
  public void obsolete() {
    obsolete = true;
  }

  @Override
  public String toString() {
    return String.valueOf(path.getFileName());
  }
}
