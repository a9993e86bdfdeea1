package io.quorate.sstable.memtable;

import io.quorate.environment.Invariant;
import java.util.Arrays;

/**
 * The memory of one memtable: bytes are allocated from large arrays and never freed one by one. An
 * address is an int with the number of the chunk and an offset in units of four bytes. Chunks grow
 * with the memtable, so that a table with few rows needs little memory.
 *
 * <p>The chunks of a large memtable fill whole regions of the G1 collector. G1 never copies such
 * <i>humongous</i> arrays, whereas it copies small ones while all requests wait.
 *
 * <p>Owned by its memtable; not thread-safe.
 */
final class Slab {
  private static final int OFFSET_BITS = 20;
  private static final int LARGEST_CHUNK_BYTES = 4 << OFFSET_BITS;
  private static final int FIRST_CHUNK_BYTES = 512;

  /** The launcher gives G1 regions of this size, whatever the size of the heap. */
  private static final int REGION_BYTES = 1 << 20;

  /** Chunks double up to this size, and keep it until the memtable would fill two regions. */
  private static final int MEDIUM_CHUNK_BYTES = 256 << 10;

  private static final int MAX_CHUNKS = 1 << (32 - OFFSET_BITS);
  private static final int ARRAY_HEADER_BYTES = 16;

  private byte[][] chunks = new byte[8][];
  private int chunkCount;
  private int fillingChunk;
  private int freeOffset;
  private int freeEnd;
  private long memoryBytes;
  private long allocatedBytes;

  int allocate(int length) {
    int rounded = rounded(length);
    allocatedBytes += rounded;
    if (rounded > freeEnd - freeOffset) {
      int size = nextChunkBytes();
      if (rounded > Math.max(size, MEDIUM_CHUNK_BYTES) / 4) {
        return allocateAlone(rounded);
      }
      addChunk(Math.max(rounded, size));
      freeOffset = 0;
      freeEnd = chunks[chunkCount - 1].length;
      fillingChunk = chunkCount - 1;
    }
    int address = fillingChunk << OFFSET_BITS | freeOffset >>> 2;
    freeOffset += rounded;
    return address;
  }

  private int nextChunkBytes() {
    long eighth = Long.highestOneBit(memoryBytes / 8);
    return memoryBytes >= 2 * REGION_BYTES
        ? Math.clamp(eighth, REGION_BYTES, LARGEST_CHUNK_BYTES) - ARRAY_HEADER_BYTES
        : FIRST_CHUNK_BYTES << Math.min(chunkCount, 9);
  }

  /** Allocates a chunk for one large record. The current chunk remains in use. */
  private int allocateAlone(int length) {
    addChunk(length);
    return (chunkCount - 1) << OFFSET_BITS;
  }

  private void addChunk(int size) {
    Invariant.check(chunkCount < MAX_CHUNKS, "a memtable is flushed in time", chunkCount, size);
    if (chunkCount == chunks.length) {
      chunks = Arrays.copyOf(chunks, 2 * chunkCount);
    }
    chunks[chunkCount++] = new byte[size];
    memoryBytes += size + ARRAY_HEADER_BYTES;
  }

  /** The length that an allocation really takes. */
  static int rounded(int length) {
    return (length + 3) & -4;
  }

  byte[] chunk(int address) {
    return chunks[address >>> OFFSET_BITS];
  }

  static int offset(int address) {
    return (address & ((1 << OFFSET_BITS) - 1)) << 2;
  }

  long memoryBytes() {
    return memoryBytes;
  }

  long allocatedBytes() {
    return allocatedBytes;
  }

  /** Returns whether half of the addresses are used. The rest is for the updates under way. */
  boolean isFull() {
    return chunkCount >= MAX_CHUNKS / 2;
  }
}
