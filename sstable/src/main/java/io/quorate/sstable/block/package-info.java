/**
 * The blocks of which SSTables consist: their layout, compression and cache.
 *
 * <ul>
 *   <li>{@link BlockPacker}: packs entries into a data block; a {@link KeyStep} says how a key
 *       differs from the one before it. {@link PackedEntries} reads them in order. {@link
 *       BlockUnpacker} makes a block searchable, and {@link BlockCursor} searches in it.
 *   <li>{@link StoredBlock}: compresses a block with a {@link BlockCompression}, and adds its
 *       checksum. {@link BlockReader} reads it back from a {@link BlockFile}, into {@link
 *       BlockBuffers}.
 *   <li>{@link BlockCache}: the blocks of all SSTables that were used lately, in {@link
 *       NativeMemory}. Its {@code PlaceTable} finds them.
 * </ul>
 *
 * <p>Threads: the cache is safe for concurrent use. The other classes belong to one thread. A shard
 * reads from the cache only: {@link BlockNotResident} tells it to continue on another thread.
 */
@NullMarked
package io.quorate.sstable.block;

import org.jspecify.annotations.NullMarked;
