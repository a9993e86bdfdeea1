package io.quorate.sstable.block;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.quorate.environment.threads.IntendedRace;
import io.quorate.sstable.row.ByteWriter;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cache of all SSTables for searchable blocks, and for the pages of indexes and filters. It is
 * outside the heap and limited in bytes. Safe for concurrent use.
 *
 * <p>The memory is a ring of regions. Blocks are appended to the newest region. When it is full,
 * the oldest region becomes the newest: blocks that were read since they came there stay, and the
 * others are dropped. This is the second-chance algorithm (Corbató, A Paging Experiment with the
 * Multics System, 1968), for a region at a time.
 *
 * <p>A page serves many blocks, so a scan must not push it out. While pages take at most half of
 * the cache, they stay even if they were not read.
 *
 * <p>Each open SSTable has a range of <em>addresses</em>, one for each byte of its file. The {@link
 * PlaceTable} maps the address of a cached block to its <em>place</em>. So the heap holds about 80
 * bytes for each cached block, and nothing for the other blocks.
 *
 * <pre>
 * place := region number, 30 bits | offset / 8, 15 bits | length, 18 bits | was read, 1 bit
 * </pre>
 *
 * <p>A region gets a new number each time that it is reused, before its bytes are overwritten. The
 * low bits of the number are its index in the ring. Readers take no lock: they copy the block, and
 * then check that the region still has the number of the place. The place has the length, so that
 * the copy need not wait for a first access to the region.
 *
 * <p>A read asks the filters of many SSTables, for a few bits each. So a filter keeps a
 * <em>shortcut</em> to each page, and reads the bits in the region, without the hash table and
 * without a copy. A shortcut may be kept for any time, because its region number never recurs:
 *
 * <pre>
 * shortcut := region number, 49 bits | offset / 8, 15 bits
 * </pre>
 */
public final class BlockCache {
  private static final Logger LOG = LoggerFactory.getLogger(BlockCache.class);

  /** Larger blocks are not cached. They have few, large rows, and the operating system has them. */
  private static final int MOST_REGION_BYTES = 256 << 10;

  private static final int LEAST_REGIONS = 8;
  private static final int MOST_REGIONS = 1 << 22;
  private static final int REGIONS_PER_PART = 2_048;

  private static final int NUMBER_SHIFT = 34;
  private static final int OFFSET_SHIFT = 19;
  private static final int LENGTH_SHIFT = 1;
  private static final int OFFSET_BITS = 15;

  /** A shortcut that is never valid. */
  public static final long NO_SHORTCUT = 0;

  private final int regionBytes;
  private final DictionaryCache dictionaries;

  /** The ring. Its length is a power of two, so its end may stay unused. */
  private final @Nullable Region[] regions;

  /** Holds the regions. */
  private final NativeMemory memory;

  /** The engine and the open SSTables. The last of them to leave frees the memory. */
  private final AtomicInteger users = new AtomicInteger(1);

  private final AtomicLong nextAddress = new AtomicLong(1);
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  /**
   * The parts of the hash table; their number is a power of two. A part is replaced when it is
   * full. That may happen on a shard, so a large cache has many parts.
   */
  private final AtomicReferenceArray<PlaceTable> places;

  /** Held while a block is added. */
  private final ReentrantLock adding = new ReentrantLock();

  /** The newest region, as a number that counts on after the last one of the ring. */
  private long newest;

  /** The memory that pages take. */
  private long pageBytes;

  private volatile int allocatedRegions;

  /** The regions that fit the capacity. Less when there was no memory for another region. */
  private volatile int mostRegions;

  @IntendedRace("a lost count only changes the block that is admitted")
  private int refused;

  /** A part of the memory, and the blocks in it from its start to its end. */
  private static final class Region {
    final MemorySegment memory;
    volatile long number;
    List<Cached> blocks = new ArrayList<>();
    int usedBytes;

    Region(MemorySegment memory) {
      this.memory = memory;
    }
  }

  /** A block in a region. */
  private record Cached(OfTable table, long address, int length, boolean isPage) {}

  /**
   * @param capacityBytes memory that the blocks take at most; it is allocated as needed
   */
  public BlockCache(long capacityBytes) {
    this(capacityBytes, new NativeMemory());
  }

  BlockCache(long capacityBytes, NativeMemory memory) {
    this.memory = memory;
    this.dictionaries = new DictionaryCache(capacityBytes / 16);
    this.regionBytes =
        (int) Math.min(capacityBytes / LEAST_REGIONS, MOST_REGION_BYTES) / Long.BYTES * Long.BYTES;
    this.mostRegions =
        regionBytes == 0 ? 0 : (int) Math.min(capacityBytes / regionBytes, MOST_REGIONS);
    this.regions = new Region[Integer.highestOneBit(2 * mostRegions + 1)];
    this.newest = regions.length;
    this.places = new AtomicReferenceArray<>(Math.max(1, regions.length / REGIONS_PER_PART));
    for (int part = 0; part < places.length(); part++) {
      places.set(part, new PlaceTable());
    }
  }

  /** Uses another hash function than {@link PlaceTable}, so that each part fills evenly. */
  private int partOf(long address) {
    return (int) ((address * 0xC2B2_AE3D_27D4_EB4FL) >>> 48) & (places.length() - 1);
  }

  private PlaceTable placesOf(long address) {
    return places.get(partOf(address));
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
      dictionaries.clear();
    }
  }

  /** Creates the part of the cache for the blocks of an SSTable. */
  public OfTable ofTable(long fileBytes) {
    users.incrementAndGet();
    return new OfTable(nextAddress.getAndAdd(fileBytes));
  }

  /** The cache of the dictionaries. It takes up to a sixteenth of the capacity in addition. */
  public DictionaryCache dictionaries() {
    return dictionaries;
  }

  /** The memory that the cache takes. */
  public long memoryBytes() {
    return (long) allocatedRegions * regionBytes;
  }

  /** The number of searches that have found their block. */
  public long hits() {
    return hits.sum();
  }

  /** The number of searches that have not found their block. */
  public long misses() {
    return misses.sum();
  }

  /** The cached blocks of one SSTable. A block is known by its position in the file. */
  public final class OfTable {
    private final long firstAddress;
    private volatile boolean isClosed;

    private OfTable(long firstAddress) {
      this.firstAddress = firstAddress;
    }

    /** Copies a block to a buffer. Returns false if it is not in the cache. */
    public boolean find(long position, ByteWriter target) {
      boolean isFound = copy(position, target);
      (isFound ? hits : misses).increment();
      return isFound;
    }

    private boolean copy(long position, ByteWriter target) {
      long place = placesOf(firstAddress + position).read(firstAddress + position);
      if (place == PlaceTable.ABSENT || isClosed) {
        return false;
      }
      Region region = region(place >>> NUMBER_SHIFT);
      int length = lengthOf(place);
      target.clear();
      target.reserve(length);
      MemorySegment.copy(region.memory, JAVA_BYTE, offsetOf(place), target.bytes(), 0, length);
      target.setLength(length);
      VarHandle.acquireFence();
      return hasNumber(place, region.number);
    }

    /**
     * Returns a shortcut to a block, or {@link #NO_SHORTCUT} if it is not in the cache. The block
     * counts as read for as long as the shortcut is valid.
     */
    public long shortcut(long position) {
      long place = placesOf(firstAddress + position).read(firstAddress + position);
      if (place == PlaceTable.ABSENT) {
        return NO_SHORTCUT;
      }
      long number = region(place >>> NUMBER_SHIFT).number;
      return hasNumber(place, number)
          ? number << OFFSET_BITS | offsetOf(place) / Long.BYTES
          : NO_SHORTCUT;
    }

    /** Returns a byte of a block. It is right only if the shortcut {@link #isValid} afterwards. */
    public byte byteAt(long shortcut, int offset) {
      long start = (shortcut & ((1 << OFFSET_BITS) - 1)) * Long.BYTES;
      return region(shortcut >>> OFFSET_BITS).memory.get(JAVA_BYTE, start + offset);
    }

    public boolean isValid(long shortcut) {
      VarHandle.acquireFence();
      return region(shortcut >>> OFFSET_BITS).number == shortcut >>> OFFSET_BITS;
    }

    /**
     * Returns whether the next missing block should be added. A full cache takes one of eight, so
     * that blocks which are read only once cost little. A block that is read often gets in soon.
     */
    public boolean admits() {
      return mostRegions > 0 && (allocatedRegions < mostRegions || (++refused & 7) == 0);
    }

    /** Adds a block of rows or postings, unless another thread is adding a block. */
    public void put(long position, byte[] content, int length) {
      tryToAdd(new Cached(this, firstAddress + position, length, false), content);
    }

    /** Adds a page of an index or a filter, unless another thread is adding a block. */
    public void putPage(long position, byte[] content, int length) {
      tryToAdd(new Cached(this, firstAddress + position, length, true), content);
    }

    /** Gives up all blocks. Called once, after the last read. */
    public void close() {
      isClosed = true;
      leave();
    }
  }

  private Region region(long number) {
    return Objects.requireNonNull(regions[(int) number & (regions.length - 1)]);
  }

  /** Returns whether a place was made while its region had a number. */
  private static boolean hasNumber(long place, long number) {
    return (place ^ number << NUMBER_SHIFT) >>> NUMBER_SHIFT == 0;
  }

  private void tryToAdd(Cached block, byte[] content) {
    if (block.length() < regionBytes && adding.tryLock()) {
      try {
        if (!block.table().isClosed && !placesOf(block.address()).contains(block.address())) {
          add(block, content);
        }
      } finally {
        adding.unlock();
      }
    }
  }

  private void add(Cached block, byte[] content) {
    int bytes = storedBytes(block.length());
    Region region = regions[newestIndex()];
    if (region == null || region.usedBytes + bytes > regionBytes) {
      region = nextRegion();
      if (region == null || region.usedBytes + bytes > regionBytes) {
        return; // no memory, or full of blocks that stay; the next block gets another region
      }
    }
    int part = partOf(block.address());
    if (places.get(part).isFull()) {
      places.set(part, places.get(part).doubled());
    }
    MemorySegment.copy(content, 0, region.memory, JAVA_BYTE, region.usedBytes, block.length());
    publish(region, block);
  }

  /** Gives a place to a block that was copied to the end of the newest region. */
  private void publish(Region region, Cached block) {
    placesOf(block.address()).add(block.address(), place(region.usedBytes, block.length()));
    region.blocks.add(block);
    region.usedBytes += storedBytes(block.length());
    pageBytes += block.isPage() ? block.length() : 0;
  }

  /** The place of a block in the newest region. */
  private long place(int offset, int length) {
    return newest << NUMBER_SHIFT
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
    newest = (long) regions.length + index;
    region.number = newest;
    regions[index] = region;
    allocatedRegions = index + 1;
    return region;
  }

  /** Makes the oldest region the newest, and drops the blocks in it that do not stay. */
  private Region reuseOldestRegion() {
    newest++;
    if (newestIndex() == allocatedRegions) {
      newest += regions.length - allocatedRegions; // the rest of the ring is unused
    }
    Region region = region(newest);
    region.number = newest;
    VarHandle.storeStoreFence();
    List<Cached> blocks = region.blocks;
    region.blocks = new ArrayList<>();
    region.usedBytes = 0;
    // The blocks move towards the start, so each one overwrites only blocks that were removed.
    for (Cached block : blocks) {
      long place = placesOf(block.address()).remove(block.address());
      boolean isProtected = block.isPage() && pageBytes <= memoryBytes() / 2;
      pageBytes -= block.isPage() ? block.length() : 0;
      if (!block.table().isClosed && (isProtected || (place & PlaceTable.WAS_READ) != 0)) {
        MemorySegment.copy(
            region.memory, offsetOf(place), region.memory, region.usedBytes, block.length());
        publish(region, block);
      }
    }
    return region;
  }
}
