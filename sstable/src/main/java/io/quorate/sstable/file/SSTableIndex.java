package io.quorate.sstable.file;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.StoreKey;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.nio.file.Path;

/**
 * The positions of the data blocks, and the keys that divide them. In memory while the SSTable is
 * open, outside the heap. Immutable.
 *
 * <pre>
 * Index := blockCount u32 | block*
 * Block := position i64 | storedLength u32 | dividerLength uvarint | divider
 * </pre>
 *
 * <p>A divider is the shortest key that is above the last key of a block and not above the first
 * key of the next one. In memory, the dividers are apart from the entries of the blocks, which have
 * a fixed length:
 *
 * <pre>
 * Entry := prefix i64 | position i64 | storedLength i32 | dividerEnd i32
 * </pre>
 *
 * <p>The prefix is the first eight bytes of the divider, which is enough for almost every search.
 *
 * <p>Tokens are hashes and spread evenly. So a search does not begin in the middle, but near the
 * expected position: the range of prefixes is divided into steps of equal width, and {@link
 * #stepStarts} has the first block of each step. There are between a quarter as many steps as
 * blocks and as many.
 */
final class SSTableIndex {
  private static final int POSITION = 8;
  private static final int STORED_LENGTH = 16;
  private static final int DIVIDER_END = 20;
  private static final int ENTRY_BYTES = 24;

  /** Length in the file of a block with an empty divider. */
  private static final int LEAST_BLOCK_BYTES = 13;

  private final int blockCount;
  private final MemorySegment entries;
  private final MemorySegment dividers;
  private final long firstPrefix;
  private final long lastPrefix;

  /** Width of a step, as a number of bits. */
  private final int stepBits;

  /**
   * The first block whose prefix is in a step or above it, for each step, and one more at the end.
   */
  private final MemorySegment stepStarts;

  private SSTableIndex(byte[] content, int blockCount, ByteReader in, SegmentAllocator memory) {
    this.blockCount = blockCount;
    this.entries = memory.allocate((long) blockCount * ENTRY_BYTES, Long.BYTES);
    this.dividers =
        memory.allocate(content.length - in.position() - (long) blockCount * LEAST_BLOCK_BYTES);
    int dividerEnd = 0;
    for (int i = 0; i < blockCount; i++) {
      long entry = entry(i);
      entries.set(JAVA_LONG, entry + POSITION, in.readLong());
      entries.set(JAVA_INT, entry + STORED_LENGTH, in.readInt());
      int length = in.readLength();
      entries.set(JAVA_LONG, entry, prefix(content, in.position(), length));
      MemorySegment.copy(content, in.position(), dividers, JAVA_BYTE, dividerEnd, length);
      in.skip(length);
      dividerEnd += length;
      entries.set(JAVA_INT, entry + DIVIDER_END, dividerEnd);
    }
    this.firstPrefix = leastToken(0);
    this.lastPrefix = leastToken(blockCount - 1);
    long range = lastPrefix - firstPrefix;
    this.stepBits = Math.max(0, bitsOf(range) - bitsOf(blockCount) + 1);
    this.stepStarts = stepStarts((int) (range >>> stepBits) + 2, memory);
  }

  /**
   * Reads an index.
   *
   * @param memory holds the index
   */
  static SSTableIndex read(Path file, byte[] content, SegmentAllocator memory) throws IOException {
    ByteReader in = new ByteReader();
    in.over(content, 0, content.length);
    int blockCount = in.readInt();
    if (blockCount <= 0 || blockCount > (content.length - in.position()) / LEAST_BLOCK_BYTES) {
      throw new CorruptFileException(file, "index of " + blockCount + " blocks");
    }
    try {
      return new SSTableIndex(content, blockCount, in, memory);
    } catch (MalformedException | IndexOutOfBoundsException e) {
      throw new CorruptFileException(file, "index is malformed: " + e.getMessage());
    }
  }

  private MemorySegment stepStarts(int count, SegmentAllocator memory) {
    MemorySegment starts = memory.allocate((long) count * Integer.BYTES, Integer.BYTES);
    int block = 0;
    for (int step = 0; step < count; step++) {
      while (block < blockCount && stepOf(leastToken(block)) < step) {
        block++;
      }
      starts.setAtIndex(JAVA_INT, step, block);
    }
    return starts;
  }

  private static int bitsOf(long number) {
    return Long.SIZE - Long.numberOfLeadingZeros(number);
  }

  private int stepOf(long prefix) {
    return (int) ((prefix - firstPrefix) >>> stepBits);
  }

  private static long entry(int block) {
    return (long) block * ENTRY_BYTES;
  }

  int blockCount() {
    return blockCount;
  }

  long position(int block) {
    return entries.get(JAVA_LONG, entry(block) + POSITION);
  }

  int storedLength(int block) {
    return entries.get(JAVA_INT, entry(block) + STORED_LENGTH);
  }

  /** The least token of a key that is not below a block's divider: the prefix of the divider. */
  long leastToken(int block) {
    return entries.get(JAVA_LONG, entry(block));
  }

  private int dividerEnd(int block) {
    return entries.get(JAVA_INT, entry(block) + DIVIDER_END);
  }

  long memoryBytes() {
    return entries.byteSize() + dividers.byteSize() + stepStarts.byteSize();
  }

  /** The only block that can have a key; {@link #blockCount} when the key is above all entries. */
  int blockOf(byte[] key, int length) {
    long prefix = prefix(key, 0, length);
    if (prefix < firstPrefix) {
      return 0;
    }
    if (prefix > lastPrefix) {
      return blockCount;
    }
    int step = stepOf(prefix);
    int low = stepStarts.getAtIndex(JAVA_INT, step);
    int high = stepStarts.getAtIndex(JAVA_INT, step + 1);
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = Long.compare(leastToken(middle), prefix);
      if (order == 0) {
        order = compareDivider(middle, key, length);
      }
      if (order <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Returns the number of blocks with tokens below a token. Within a block, the tokens are taken to
   * be spread evenly.
   *
   * @param token above {@code minToken}, and at most {@code maxToken}
   */
  double blocksBelow(long token, long minToken, long maxToken) {
    byte[] key = StoreKey.firstOf(token);
    int block = Math.min(blockOf(key, key.length), blockCount - 1);
    double first = block == 0 ? minToken : leastToken(block - 1);
    double last = block == blockCount - 1 ? maxToken : leastToken(block);
    return block + (last > first ? Math.clamp((token - first) / (last - first), 0, 1) : 0);
  }

  /** Compares the divider of a block with a key. */
  private int compareDivider(int block, byte[] key, int length) {
    int start = block == 0 ? 0 : dividerEnd(block - 1);
    int end = dividerEnd(block);
    int shared =
        (int) MemorySegment.mismatch(dividers, start, end, MemorySegment.ofArray(key), 0, length);
    if (shared < 0) {
      return 0;
    }
    return shared == Math.min(end - start, length)
        ? Integer.compare(end - start, length)
        : Byte.compareUnsigned(dividers.get(JAVA_BYTE, start + shared), key[shared]);
  }

  /**
   * The first eight bytes of a key. Missing bytes of a short key count as zeros; if that makes
   * prefixes equal, the whole keys are compared.
   */
  private static long prefix(byte[] key, int offset, int length) {
    long prefix = 0;
    if (length >= 8) {
      prefix = ByteReader.longAt(key, offset);
    } else {
      for (int i = 0; i < 8; i++) {
        prefix = prefix << 8 | (i < length ? key[offset + i] & 0xFF : 0);
      }
    }
    return prefix ^ Long.MIN_VALUE;
  }
}
