package io.quorate.sstable.file;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.quorate.sstable.row.ByteWriter;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cache of searchable data blocks of all SSTables. It is outside the heap and limited in bytes.
 * Safe for concurrent use.
 *
 * <p>The memory is a ring of regions. Blocks are appended to the newest region. When it is full,
 * the oldest region becomes the newest: blocks that were read since they came there stay, and the
 * others are dropped. This is the second-chance algorithm (Corbató, A Paging Experiment with the
 * Multics System, 1968), for a region at a time.
 *
 * <p>An SSTable finds its blocks by number, in an array of <em>places</em>:
 *
 * <pre>
 * place := region number, 30 bits | offset / 8, 15 bits | length, 18 bits | was read, 1 bit
 * </pre>
 *
 * <p>A region gets a new number each time that it is reused, so a place occurs again only after
 * hundreds of millions of regions. Readers take no lock: they copy the block, and then check that
 * it still has the same place. It loses the place before its bytes are overwritten. The place has
 * the length, so that the copy need not wait for a first access to the region.
 */
public final class BlockCache {
  private static final Logger LOG = LoggerFactory.getLogger(BlockCache.class);

  /** Larger blocks are not cached. They have few, large rows, and the operating system has them. */
  private static final int MOST_REGION_BYTES = 256 << 10;

  private static final int LEAST_REGIONS = 8;

  private static final int NUMBER_SHIFT = 34;
  private static final int OFFSET_SHIFT = 19;
  private static final int LENGTH_SHIFT = 1;
  private static final long WAS_READ = 1;

  private static final long ABSENT = 0;

  private final int regionBytes;
  private final @Nullable Region[] regions;

  /** Holds the regions. */
  private final NativeMemory memory;

  /** The engine and the open SSTables. The last of them to leave frees the memory. */
  private final AtomicInteger users = new AtomicInteger(1);

  /** Held while a block is added. */
  private final ReentrantLock adding = new ReentrantLock();

  /** The newest region, as a number that counts on after the last one of the ring. */
  private long newest;

  private volatile int allocatedRegions;

  /** At first the length of {@link #regions}. Less when there was no memory for another region. */
  private volatile int mostRegions;

  /** Counts blocks. Threads may overwrite each other's counts, which does no harm. */
  private int refused;

  /** A part of the memory, and the blocks in it from its start to its end. */
  private static final class Region {
    final MemorySegment memory;
    OfTable[] tables = new OfTable[16];
    int[] blocks = new int[16];
    long[] places = new long[16];
    int count;
    int usedBytes;

    Region(MemorySegment memory) {
      this.memory = memory;
    }

    void add(OfTable table, int block, long place) {
      if (count == blocks.length) {
        tables = Arrays.copyOf(tables, 2 * count);
        blocks = Arrays.copyOf(blocks, 2 * count);
        places = Arrays.copyOf(places, 2 * count);
      }
      tables[count] = table;
      blocks[count] = block;
      places[count++] = place;
      usedBytes += storedBytes(lengthOf(place));
    }
  }

  /**
   * @param capacityBytes memory that the blocks take at most; it is allocated as needed
   */
  public BlockCache(long capacityBytes) {
    this(capacityBytes, new NativeMemory());
  }

  BlockCache(long capacityBytes, NativeMemory memory) {
    this.memory = memory;
    this.regionBytes =
        (int) Math.min(capacityBytes / LEAST_REGIONS, MOST_REGION_BYTES) / Long.BYTES * Long.BYTES;
    this.regions =
        new Region[regionBytes == 0 ? 0 : (int) Math.min(capacityBytes / regionBytes, 1 << 28)];
    this.mostRegions = regions.length;
    this.newest = regions.length;
  }

  private static int storedBytes(int length) {
    return (length + Long.BYTES - 1) / Long.BYTES * Long.BYTES;
  }

  /** Frees the memory as soon as no SSTable is open, since a read may still use it. */
  public void close() {
    leave();
  }

  private void leave() {
    if (users.decrementAndGet() == 0) {
      mostRegions = 0;
      memory.free();
    }
  }

  /** Creates the part of the cache for the blocks of an SSTable. */
  OfTable ofTable(int blockCount) {
    users.incrementAndGet();
    return new OfTable(blockCount);
  }

  /**
   * Returns whether the next missing block should be added. A full cache takes one of eight, so
   * that blocks which are read only once cost little. A block that is read often gets in soon.
   */
  boolean admits() {
    return mostRegions > 0 && (allocatedRegions < mostRegions || (++refused & 7) == 0);
  }

  /** The memory that the cache takes. */
  public long memoryBytes() {
    return (long) allocatedRegions * regionBytes;
  }

  /** The cached blocks of one SSTable. */
  final class OfTable {
    /** The places of the blocks; null after {@link #close}. */
    private volatile @Nullable AtomicLongArray places;

    private OfTable(int blockCount) {
      places = new AtomicLongArray(blockCount);
    }

    /** Copies a block to a buffer. Returns false if it is not in the cache. */
    boolean find(int block, ByteWriter target) {
      AtomicLongArray places = this.places;
      if (places == null) {
        return false;
      }
      long place = places.getAcquire(block);
      if (place == ABSENT) {
        return false;
      }
      Region region =
          Objects.requireNonNull(regions[(int) (place >>> NUMBER_SHIFT) % regions.length]);
      int length = lengthOf(place);
      target.clear();
      target.reserve(length);
      MemorySegment.copy(region.memory, JAVA_BYTE, offsetOf(place), target.bytes(), 0, length);
      VarHandle.acquireFence();
      if ((places.getOpaque(block) | WAS_READ) != (place | WAS_READ) || this.places == null) {
        return false; // overwritten meanwhile
      }
      if ((place & WAS_READ) == 0) {
        places.compareAndSet(block, place, place | WAS_READ);
      }
      target.setLength(length);
      return true;
    }

    /** Adds a block, unless another thread is adding one. */
    void put(int block, byte[] content, int length) {
      if (length < regionBytes && adding.tryLock()) {
        try {
          AtomicLongArray places = this.places;
          if (places != null && places.get(block) == ABSENT) {
            add(this, places, block, content, length);
          }
        } finally {
          adding.unlock();
        }
      }
    }

    /** Removes all blocks. Called once, after the last read. */
    void close() {
      places = null;
      leave();
    }
  }

  private void add(OfTable table, AtomicLongArray places, int block, byte[] content, int length) {
    Region region = regions[newestIndex()];
    if (region == null || region.usedBytes + storedBytes(length) > regionBytes) {
      region = nextRegion();
      if (region == null || region.usedBytes + storedBytes(length) > regionBytes) {
        return; // no memory, or full of blocks that were read; the next block gets another region
      }
    }
    int offset = region.usedBytes;

    MemorySegment.copy(content, 0, region.memory, JAVA_BYTE, offset, length);
    long place = place(offset, length);
    region.add(table, block, place);
    places.setRelease(block, place);
  }

  /** The place of a block in the newest region. */
  private long place(int offset, int length) {
    // A multiple of the length of the ring, so that the number still tells the index.
    long numbers = (1L << (Long.SIZE - NUMBER_SHIFT)) / regions.length * regions.length;
    return (newest % numbers) << NUMBER_SHIFT
        | (long) (offset / Long.BYTES) << OFFSET_SHIFT
        | (long) length << LENGTH_SHIFT;
  }

  private static int offsetOf(long place) {
    return ((int) (place >>> OFFSET_SHIFT) * Long.BYTES) & (MOST_REGION_BYTES - 1);
  }

  private static int lengthOf(long place) {
    return (int) (place >>> LENGTH_SHIFT) & (MOST_REGION_BYTES - 1);
  }

  private int newestIndex() {
    return (int) (newest % regions.length);
  }

  /** Begins another region. Returns null if there is no memory for any. */
  private @Nullable Region nextRegion() {
    Region added = allocatedRegions < mostRegions ? allocateRegion() : null;
    return added != null || allocatedRegions == 0 ? added : reuseOldestRegion();
  }

  /** Returns null if there is no memory. The cache then stays as large as it is. */
  private @Nullable Region allocateRegion() {
    int index = allocatedRegions;
    MemorySegment allocated;
    try {
      allocated = memory.allocate(regionBytes, Long.BYTES);
    } catch (OutOfMemoryError e) {
      mostRegions = index;
      LOG.warn("no memory for a larger block cache, it stays at {} bytes", memoryBytes());
      return null;
    }
    Region region = new Region(allocated);
    regions[index] = region;
    newest = (long) regions.length + index;
    allocatedRegions = index + 1;
    return region;
  }

  /** Makes the oldest region the newest, and drops the blocks in it that were not read. */
  private Region reuseOldestRegion() {
    newest++;
    if (newestIndex() == allocatedRegions) {
      newest += regions.length - allocatedRegions; // there was no memory for the rest of the ring
    }
    Region region = Objects.requireNonNull(regions[newestIndex()]);
    int count = region.count;
    boolean[] stays = removeBlocks(region);
    VarHandle.fullFence();
    region.count = 0;
    region.usedBytes = 0;
    for (int i = 0; i < count; i++) {
      if (stays[i]) {
        moveToStart(region, i);
      }
    }
    Arrays.fill(region.tables, region.count, region.tables.length, null);
    return region;
  }

  /** Takes the places of a region's blocks away. Returns which of the blocks were read. */
  private boolean[] removeBlocks(Region region) {

    boolean[] wereRead = new boolean[region.count];
    for (int i = 0; i < region.count; i++) {
      AtomicLongArray places = region.tables[i].places;
      long place = region.places[i];
      if (places != null && (places.get(region.blocks[i]) | WAS_READ) == (place | WAS_READ)) {
        wereRead[i] = (places.getAndSet(region.blocks[i], ABSENT) & WAS_READ) != 0;
      }
    }
    return wereRead;
  }

  /** Moves a block of the newest region behind the blocks that stay in it. */
  private void moveToStart(Region region, int i) {
    OfTable table = region.tables[i];
    AtomicLongArray places = table.places;
    if (places != null) {
      int block = region.blocks[i];
      int from = offsetOf(region.places[i]);
      int to = region.usedBytes;
      int length = lengthOf(region.places[i]);
      MemorySegment.copy(region.memory, from, region.memory, to, storedBytes(length));
      long place = place(to, length);
      region.add(table, block, place);
      places.setRelease(block, place);
    }
  }
}
