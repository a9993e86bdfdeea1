package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.block.BlockCache;
import io.quorate.sstable.block.BlockFile;
import io.quorate.sstable.block.StoredBlock;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.TokenSet;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Tells which partitions an SSTable does not have. A partition is entered under a hash of its
 * token. A partition with a head is entered a second time, under other bits on the same page. Safe
 * for concurrent use.
 *
 * <p>All bits of a key are in one run of 512 bits, so that a lookup reads one place in memory
 * (Putze, Sanders, Singler: Cache-, Hash- and Space-Efficient Bloom Filters, 2007). This lowers the
 * precision, which a tenth more bits makes up for.
 *
 * <p>The tokens are divided into ranges, and each range has a <em>group</em> of runs. The runs of a
 * group are stored in consecutive pages. Only the list of groups is in memory, and a shortcut into
 * the {@link BlockCache} for each page. A lookup finds the group by the token, computes the
 * position of the page from the hash, and tests the bits where the page lies in the block cache.
 *
 * <pre>
 * Section := probes u8 | (lastToken i64 | position i64 | runCount u32) * groupCount
 * Page    := kind u8 (2) | run * 64                 the last page of a group may have fewer runs
 * </pre>
 */
final class BloomFilter {
  static final int PAGE_KIND = 2;
  static final int RUN_BYTES = 64;
  static final int PAGE_RUNS = 64;

  private static final int STORED_PAGE_BYTES = storedBytes(PAGE_RUNS);
  private static final int GROUP_BYTES = 20;
  private static final long SALT = 0x9E37_79B9_7F4A_7C15L;

  /** The number of bits that {@link #glance} tests. One in eight absent keys has them all. */
  private static final int GLANCE_PROBES = 3;

  /** A lookup in the cache gives 0 for an absent key, 1 for a possible key, or this number. */
  private static final int NOT_CACHED = -1;

  private final BlockFile file;
  private final BlockCache.OfTable cached;
  private final int probes;
  private final long[] lastTokens;
  private final long[] positions;
  private final int[] runCounts;

  /** The index in {@link #shortcuts} of each group's first page. */
  private final int[] firstPages;

  private final AtomicLongArray shortcuts;

  /** Reads the section of the filter. */
  BloomFilter(BlockFile file, byte[] section, long fileBytes) throws CorruptFileException {
    if (section.length == 1 || section.length % GROUP_BYTES != 1) {
      throw new CorruptFileException(file.path(), "filter of " + section.length + " bytes");
    }
    this.file = file;
    this.cached = file.cached();
    ByteReader in = new ByteReader();
    in.over(section, 0, section.length);
    probes = in.readByte();
    int groupCount = section.length / GROUP_BYTES;
    lastTokens = new long[groupCount];
    positions = new long[groupCount];
    runCounts = new int[groupCount];
    firstPages = new int[groupCount];
    int pageCount = 0;
    for (int group = 0; group < groupCount; group++) {
      lastTokens[group] = in.readLong();
      positions[group] = in.readLong();
      runCounts[group] = in.readInt();
      firstPages[group] = pageCount;
      pageCount += Math.ceilDiv(runCounts[group], PAGE_RUNS);
      if (runCounts[group] < 0 || pageCount > groupCount + fileBytes / STORED_PAGE_BYTES) {
        throw new CorruptFileException(file.path(), "its filter is larger than the file");
      }
    }
    shortcuts = new AtomicLongArray(pageCount);
  }

  long memoryBytes() {
    return (long) lastTokens.length * (GROUP_BYTES + Integer.BYTES)
        + (long) shortcuts.length() * Long.BYTES;
  }

  static long partitionHash(long token) {
    return mix(token);
  }

  /** Returns the state from which the bits of a head are drawn. */
  static long headState(long token) {
    return mix(token ^ SALT);
  }

  /** Returns the run of a head: another run on the page of its partition. */
  static int headRun(int run, long state, int runCount) {
    int first = run / PAGE_RUNS * PAGE_RUNS;
    return first + run(state * SALT, Math.min(PAGE_RUNS, runCount - first));
  }

  /**
   * Tests the first bits of a partition, without a branch that depends on them. Returns 0 if it is
   * absent, and 1 if {@link #mayContain} must tell.
   */
  long glance(long token) {
    long hash = partitionHash(token);
    int group = groupOf(token);
    int run = run(hash, runCounts[group]);
    return test(group, run, firstState(hash), Math.min(probes, GLANCE_PROBES)) & 1;
  }

  /** Looks the head of a partition up in the cache alone. Returns true if it cannot tell. */
  boolean mayHaveHead(long token) {
    int group = groupOf(token);
    long state = headState(token);
    int run = headRun(run(partitionHash(token), runCounts[group]), state, runCounts[group]);
    return test(group, run, state, probes) != 0;
  }

  /** Tests bits of a run in the cache. Returns 1 if all are set, 0, or {@link #NOT_CACHED}. */
  private int test(int group, int run, long firstState, int count) {
    int page = firstPages[group] + run / PAGE_RUNS;
    long shortcut = shortcuts.getAcquire(page);
    if (shortcut == BlockCache.NO_SHORTCUT) {
      return NOT_CACHED;
    }
    int all = 1;
    long state = firstState;
    for (int probe = 0; probe < count; probe++) {
      int bit = bit(state);
      all &= cached.byteAt(shortcut, offset(run, bit)) >> (bit & 7);
      state = nextState(state, probe);
    }
    return cached.isValid(shortcut) ? all : NOT_CACHED;
  }

  /** Looks a partition up, and loads its page if necessary. */
  boolean mayContain(long token, BlockBuffers buffers, boolean waits) throws IOException {
    long hash = partitionHash(token);
    int group = groupOf(token);
    int run = run(hash, runCounts[group]);
    int found = test(group, run, firstState(hash), probes);
    return found == NOT_CACHED ? load(group, run, hash, buffers, waits) : found == 1;
  }

  /** Tests the bits of a partition in a copy of its page, and renews the shortcut to the page. */
  private boolean load(int group, int run, long hash, BlockBuffers buffers, boolean waits)
      throws IOException {
    long position = pagePosition(group, run);
    byte[] page =
        new CachedBlocks(file, buffers, waits)
            .page(position, storedLength(group, run), buffers.scratch());
    shortcuts.setRelease(firstPages[group] + run / PAGE_RUNS, cached.shortcut(position));
    long state = firstState(hash);
    for (int probe = 0; probe < probes; probe++) {
      int bit = bit(state);
      if ((page[offset(run, bit)] >> (bit & 7) & 1) == 0) {
        return false;
      }
      state = nextState(state, probe);
    }
    return true;
  }

  /** Reads all pages from the file, and verifies them. */
  void verify() throws IOException {
    for (int group = 0; group < runCounts.length; group++) {
      for (int run = 0; run < runCounts[group]; run += PAGE_RUNS) {
        StoredBlock.read(
            file.path(), file.file(), pagePosition(group, run), storedLength(group, run));
      }
    }
  }

  int groupCount() {
    return runCounts.length;
  }

  /** Returns the section of a filter with the same probes, to which groups can be copied. */
  ByteWriter emptySection() {
    ByteWriter section = new ByteWriter(64);
    section.putByte(probes);
    return section;
  }

  /** Copies the pages of a group to another SSTable, unless the group has none of its tokens. */
  void copyGroup(
      int group, TokenSet tokens, BlockStretch pages, BlockOutput out, ByteWriter section)
      throws IOException {
    if (!tokens.meets(group == 0 ? Long.MIN_VALUE : lastTokens[group - 1] + 1, lastTokens[group])) {
      return;
    }
    section.putLong(lastTokens[group]);
    section.putLong(out.position());
    section.putInt(runCounts[group]);
    for (int run = 0; run < runCounts[group]; run += PAGE_RUNS) {
      pages.copy(pagePosition(group, run), storedLength(group, run), out);
    }
  }

  /** Returns the first group that does not end before a token, or else the last group. */
  private int groupOf(long token) {
    int low = 0;
    for (int count = lastTokens.length; count > 1; count -= count / 2) {
      low += lastTokens[low + count / 2 - 1] < token ? count / 2 : 0;
    }
    return low;
  }

  private long pagePosition(int group, int run) {
    return positions[group] + (long) (run / PAGE_RUNS) * STORED_PAGE_BYTES;
  }

  private int storedLength(int group, int run) {
    return storedBytes(Math.min(PAGE_RUNS, runCounts[group] - run / PAGE_RUNS * PAGE_RUNS));
  }

  private static int storedBytes(int runs) {
    return 1 + runs * RUN_BYTES + StoredBlock.TRAILER_BYTES;
  }

  /** Returns the offset of a bit's byte in its page. */
  private static int offset(int run, int bit) {
    return 1 + run % PAGE_RUNS * RUN_BYTES + (bit >>> 3);
  }

  /** Returns the run of a key within its group. */
  static int run(long hash, int runCount) {
    return (int) Math.unsignedMultiplyHigh(hash, runCount);
  }

  /** Returns the state from which the bits of a key are drawn. */
  static long firstState(long hash) {
    return hash * SALT;
  }

  static long nextState(long state, int probe) {
    return Long.rotateLeft(state, 9) * 5 + probe;
  }

  /** Returns the bit within the run that a state selects. */
  static int bit(long state) {
    return (int) (state >>> 55);
  }

  /** The finalizer of Murmur3. It spreads tokens that were chosen with equal high bits. */
  private static long mix(long value) {
    long hash = value;
    hash = (hash ^ hash >>> 33) * 0xFF51_AFD7_ED55_8CCDL;
    hash = (hash ^ hash >>> 33) * 0xC4CE_B9FE_1A85_EC53L;
    return hash ^ hash >>> 33;
  }
}
