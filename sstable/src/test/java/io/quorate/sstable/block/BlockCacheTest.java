package io.quorate.sstable.block;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.sstable.row.ByteWriter;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, reads return rows of another block, or the cache outgrows its memory. */
class BlockCacheTest {
  private static final int BLOCK_BYTES = 1_000;
  private static final int BLOCKS = 200;

  private final ByteWriter buffer = new ByteWriter(16);

  private static byte[] block(int number, int length) {
    byte[] content = new byte[length];
    Arrays.fill(content, (byte) number);
    return content;
  }

  private static void put(BlockCache.OfTable table, int block) {
    table.put(block, block(block, BLOCK_BYTES), BLOCK_BYTES);
  }

  private boolean has(BlockCache.OfTable table, int block) {
    boolean found = table.find(block, buffer);
    if (found) {
      assertThat(Arrays.copyOf(buffer.bytes(), buffer.length()))
          .isEqualTo(block(block, BLOCK_BYTES));
    }
    return found;
  }

  private int foundIn(BlockCache.OfTable table) {
    int found = 0;
    for (int block = 0; block < BLOCKS; block++) {
      found += has(table, block) ? 1 : 0;
    }
    return found;
  }

  @Test
  void cachedBlocksAreFoundByTheirSSTable() {
    BlockCache cache = new BlockCache(1 << 20);
    assertThat(cache.memoryBytes()).isZero();
    BlockCache.OfTable one = cache.ofTable(BLOCKS);
    BlockCache.OfTable other = cache.ofTable(BLOCKS);
    for (int block = 0; block < BLOCKS; block++) {
      put(one, block);
    }
    assertThat(foundIn(one)).isEqualTo(BLOCKS);
    assertThat(foundIn(other)).isZero();
    one.close();
    assertThat(foundIn(one)).isZero();
    put(one, 3);
    assertThat(foundIn(one)).as("after the SSTable was closed").isZero();
  }

  @Test
  void blocksThatAreReadStay() {
    BlockCache cache = new BlockCache(40 * BLOCK_BYTES);
    BlockCache.OfTable table = cache.ofTable(BLOCKS);
    for (int hot = 0; hot < 5; hot++) {
      put(table, hot);
    }
    for (int turn = 0; turn < 10; turn++) {
      for (int block = 5; block < BLOCKS; block++) {
        put(table, block);
        for (int hot = 0; hot < 5; hot++) {
          assertThat(has(table, hot)).as("block %d, read all the time", hot).isTrue();
        }
      }
    }
    assertThat(foundIn(table)).isBetween(20, 40);
    assertThat(cache.memoryBytes()).isLessThanOrEqualTo(40 * BLOCK_BYTES);
  }

  /** New blocks are cached again after all cached blocks were read. */
  @Test
  void anOldSetOfHotBlocksMakesRoomForANewOne() {
    BlockCache.OfTable table = new BlockCache(40 * BLOCK_BYTES).ofTable(BLOCKS);
    for (int first = 0; first < BLOCKS; first += 20) {
      for (int turn = 0; turn < 20; turn++) {
        for (int block = first; block < first + 20; block++) {
          if (!has(table, block)) {
            put(table, block);
          }
        }
      }
      for (int block = first; block < first + 20; block++) {
        assertThat(has(table, block)).as("block %d", block).isTrue();
      }
    }
  }

  /** A scan adds many blocks, while nobody reads the pages of other SSTables. */
  @Test
  void aScanDoesNotPushPagesOut() {
    BlockCache cache = new BlockCache(40 * BLOCK_BYTES);
    BlockCache.OfTable pages = cache.ofTable(BLOCKS);
    BlockCache.OfTable scanned = cache.ofTable(BLOCKS);
    for (int page = 0; page < 15; page++) {
      pages.putPage(page, block(page, BLOCK_BYTES), BLOCK_BYTES);
    }
    putAll(scanned);
    assertThat(foundIn(pages)).isEqualTo(15);

    for (int page = 15; page < BLOCKS; page++) {
      pages.putPage(page, block(page, BLOCK_BYTES), BLOCK_BYTES);
    }
    putAll(scanned);
    assertThat(foundIn(pages)).as("unread pages keep half of the cache").isBetween(19, 20);

    pages.close();
    putAll(scanned);
    assertThat(foundIn(scanned)).as("after the SSTable was closed").isGreaterThan(30);
  }

  private static void putAll(BlockCache.OfTable table) {
    for (int block = 0; block < BLOCKS; block++) {
      put(table, block);
    }
  }

  @Test
  void withoutCapacityNothingIsCached() {
    BlockCache.OfTable table = new BlockCache(0).ofTable(BLOCKS);
    put(table, 3);
    assertThat(foundIn(table)).isZero();
  }

  /** A process may open and close many engines, as the simulation does. */
  @Test
  void aClosedCacheFreesItsMemoryWithTheLastSSTable() {
    LimitedArena memory = new LimitedArena(BLOCKS);
    BlockCache cache = new BlockCache(1 << 20, new NativeMemory(memory));
    BlockCache.OfTable one = cache.ofTable(BLOCKS);
    BlockCache.OfTable other = cache.ofTable(BLOCKS);
    put(one, 3);
    put(other, 3);
    one.close();
    cache.close();
    assertThat(has(other, 3)).as("a read that has not ended").isTrue();
    other.close();
    assertThat(memory.scope().isAlive()).isFalse();
  }

  /** A shard reads and adds blocks. An Error there would leave the read without an answer. */
  @Test
  void withoutMemoryForMoreTheCacheStaysAsLargeAsItIs() {
    for (int regions = 0; regions < 5; regions++) {
      LimitedArena memory = new LimitedArena(regions);
      BlockCache cache = new BlockCache(40 * BLOCK_BYTES, new NativeMemory(memory));
      BlockCache.OfTable table = cache.ofTable(BLOCKS);
      for (int put = 0; put < 5 * BLOCKS; put++) {
        put(table, put % BLOCKS);
      }
      assertThat(has(table, BLOCKS - 1)).isEqualTo(regions > 0);
      assertThat(foundIn(table)).isBetween(4 * regions, 5 * regions);
      assertThat(cache.memoryBytes()).isEqualTo(regions * 5_000L);
      assertThat(memory.refused).as("attempts to grow").isEqualTo(1);
    }
  }

  /** Has memory for a number of allocations. */
  private static final class LimitedArena implements Arena {
    private final Arena arena = Arena.ofShared();
    private int left;
    private int refused;

    LimitedArena(int allocations) {
      left = allocations;
    }

    @Override
    public MemorySegment allocate(long bytes, long alignment) {
      if (left == 0) {
        refused++;
        throw new OutOfMemoryError("for this test");
      }
      left--;
      return arena.allocate(bytes, alignment);
    }

    @Override
    public MemorySegment.Scope scope() {
      return arena.scope();
    }

    @Override
    public void close() {
      arena.close();
    }
  }

  @Test
  void aBlockThatIsLargerThanARegionIsNotCached() {
    BlockCache.OfTable table = new BlockCache(1 << 20).ofTable(BLOCKS);
    table.put(3, block(3, 200_000), 200_000);
    assertThat(table.find(3, buffer)).isFalse();
    table.put(3, block(3, 130_000), 130_000);
    assertThat(table.find(3, buffer)).isTrue();
    assertThat(buffer.length()).isEqualTo(130_000);
  }

  /** Each block has one value in all its bytes, so a mixture of two is noticed. */
  @Test
  @Tag("ci")
  void aReaderNeverSeesBytesOfAnotherBlock() throws Exception {
    BlockCache cache = new BlockCache(30 * BLOCK_BYTES);
    BlockCache.OfTable table = cache.ofTable(BLOCKS);
    List<Callable<Integer>> readers = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      SplittableRandom random = new SplittableRandom(i);
      readers.add(() -> {
        ByteWriter target = new ByteWriter(16);
        long[] shortcuts = new long[BLOCKS];
        int found = 0;
        for (int turn = 0; turn < 300_000; turn++) {
          int block = random.nextInt(random.nextInt(BLOCKS) + 1);
          int length = BLOCK_BYTES - block;
          if (shortcuts[block] == BlockCache.NO_SHORTCUT) {
            shortcuts[block] = table.shortcut(block);
          } else if (table.byteAt(shortcuts[block], length - 1) != (byte) block) {
            boolean isValid = table.isValid(shortcuts[block]);
            shortcuts[block] = BlockCache.NO_SHORTCUT;
            if (isValid) {
              throw new AssertionError("block " + block + " has a byte of another one");
            }
          }
          if (!table.find(block, target)) {
            table.put(block, block(block, length), length);
          } else if (target.length() != length
              || !Arrays.equals(target.bytes(), 0, length, block(block, length), 0, length)) {
            throw new AssertionError("block " + block + " has bytes of another one");
          } else {
            found++;
          }
        }
        return found;
      });
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(readers.size())) {
      for (Future<Integer> reader : threads.invokeAll(readers)) {
        assertThat(reader.get()).isPositive();
      }
    }
  }

  /** One hash table for 30 million blocks would stop a shard while it is copied. */
  @Test
  void aLargeCacheGrowsInSmallSteps() {
    BlockCache cache = new BlockCache(120L << 30);
    BlockCache.OfTable table = cache.ofTable(1L << 40);
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    byte[] content = new byte[64];
    table.put(0, content, content.length);
    long mostBytes = 0;
    for (long block = 1; block < 100_000; block++) {
      long before = threads.getCurrentThreadAllocatedBytes();
      table.put(block << 12, content, content.length);
      mostBytes = Math.max(mostBytes, threads.getCurrentThreadAllocatedBytes() - before);
    }
    assertThat(mostBytes).isBetween(1L, 1L << 20);
    assertThat(LongStream.range(0, 100_000).allMatch(block -> table.find(block << 12, buffer)))
        .isTrue();
    table.close();
    cache.close();
  }
}
