package io.quorate.sstable;

import io.quorate.sstable.memtable.Memtable;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of all memtables of a node. Any shard and any table may use all of it. A memtable
 * reserves a little more than it needs, so most writes only read these counters.
 *
 * <p>Safe for concurrent use.
 */
final class MemtableMemory {
  /** The objects of a memtable that {@link Memtable#memoryBytes} leaves out. */
  private static final int OVERHEAD_BYTES = 1 << 10;

  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  /** The part of the used memory whose memtables were not handed over to a flush yet. */
  private final AtomicLong dirtyBytes = new AtomicLong();

  MemtableMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** Returns the memory that the flush of a memtable frees. */
  static long bytesOf(Memtable memtable) {
    return OVERHEAD_BYTES + memtable.memoryBytes();
  }

  long limitBytes() {
    return limitBytes;
  }

  long usedBytes() {
    return usedBytes.get();
  }

  double usedShare() {
    return (double) usedBytes.get() / limitBytes;
  }

  /** Returns the dirty memory above one half of the limit. A flush is due if it is positive. */
  long excessBytes() {
    return dirtyBytes.get() - limitBytes / 2;
  }

  /** The share of one table, on all shards. */
  final class OfTable {
    private final AtomicLong ownDirtyBytes = new AtomicLong();
    private final AtomicLong ownUsedBytes = new AtomicLong();

    long usedBytes() {
      return ownUsedBytes.get();
    }

    long dirtyBytes() {
      return ownDirtyBytes.get();
    }

    /** Adds dirty memory, or removes it if the size is negative. */
    void reserve(long bytes) {
      usedBytes.addAndGet(bytes);
      dirtyBytes.addAndGet(bytes);
      ownDirtyBytes.addAndGet(bytes);
      ownUsedBytes.addAndGet(bytes);
    }

    void handOver(Memtable frozen) {
      dirtyBytes.addAndGet(-bytesOf(frozen));
      ownDirtyBytes.addAndGet(-bytesOf(frozen));
    }

    void free(Memtable handedOver) {
      usedBytes.addAndGet(-bytesOf(handedOver));
      ownUsedBytes.addAndGet(-bytesOf(handedOver));
    }
  }
}
