package io.quorate.sstable.block;

import com.github.luben.zstd.ZstdDictDecompress;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The dictionaries that were used lately, in the form in which Zstandard decompresses with them.
 * They are outside the heap, and limited in bytes by the second-chance algorithm. SSTables with the
 * same dictionary share one entry. Safe for concurrent use; a hit takes no lock.
 */
public final class DictionaryCache {
  /** Enough for the inputs of several compactions, which would otherwise evict each other. */
  private static final long LEAST_BYTES = 8 << 20;

  /** The size of the decoding tables that Zstandard adds to a dictionary. */
  private static final int TABLE_BYTES = 28 << 10;

  private final long capacityBytes;
  private final Map<UUID, Entry> entries = new ConcurrentHashMap<>();

  /** The entries, beginning with the next one that may be evicted. Guarded by this cache. */
  private final ArrayDeque<Entry> queue = new ArrayDeque<>();

  private volatile long memoryBytes;

  /** A dictionary. The cache and each present user hold a reference; the last one frees it. */
  static final class Entry {
    final ZstdDictDecompress digested;
    private final UUID id;
    private final int bytes;
    private final AtomicInteger references = new AtomicInteger(2);
    private volatile boolean wasUsed;

    private Entry(UUID id, byte[] dictionary) {
      this.id = id;
      this.digested = new ZstdDictDecompress(dictionary);
      this.bytes = dictionary.length + TABLE_BYTES;
    }

    void release() {
      if (references.decrementAndGet() == 0) {
        digested.close();
      }
    }
  }

  /**
   * @param capacityBytes raised to 8 MiB if it is less; memory is allocated as needed
   */
  public DictionaryCache(long capacityBytes) {
    this.capacityBytes = Math.max(capacityBytes, LEAST_BYTES);
  }

  /** Returns an entry that the caller must release, or null if the cache does not have it. */
  @Nullable Entry retain(UUID id) {
    Entry entry = entries.get(id);
    if (entry == null || entry.references.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
      return null;
    }
    entry.wasUsed = true;
    return entry;
  }

  /** Adds a dictionary. The caller must release the result. */
  synchronized Entry add(UUID id, byte[] dictionary) {
    Entry present = retain(id);
    if (present != null) {
      return present;
    }
    Entry added = new Entry(id, dictionary);
    // Readers may mark the entries again and again, so each gets only one second chance.
    for (int chances = queue.size(); memoryBytes + added.bytes > capacityBytes; ) {
      Entry oldest = queue.remove();
      if (oldest.wasUsed && chances-- > 0) {
        oldest.wasUsed = false;
        queue.add(oldest);
      } else {
        evict(oldest);
      }
    }
    entries.put(id, added);
    queue.add(added);
    memoryBytes += added.bytes;
    return added;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // the callers are synchronized
  private void evict(Entry entry) {
    entries.remove(entry.id);
    memoryBytes -= entry.bytes;
    entry.release();
  }

  public long memoryBytes() {
    return memoryBytes;
  }

  /** Frees all dictionaries. */
  synchronized void clear() {
    while (!queue.isEmpty()) {
      evict(queue.remove());
    }
  }
}
