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
 *   <li>{@link StrongCompressor}: the other {@link BlockCompressor}, for lasting SSTables. {@code
 *       DeltaEncoder} replaces keys and times by their difference from a {@code TimePrediction},
 *       and Zstandard compresses the result. {@code StrongDecompressor} and {@code DeltaDecoder}
 *       undo this.
 *   <li>{@link CompressionDictionary}: made by a {@link DictionaryTrainer}. A {@link
 *       StoredDictionary} reads it from its SSTable into the {@link DictionaryCache}.
 *   <li>{@link BlockCache}: the blocks of all SSTables that were used lately, in {@link
 *       NativeMemory}. Its {@code PlaceTable} finds them.
 * </ul>
 *
 * <p>Threads: the caches are safe for concurrent use. The other classes belong to one thread. A
 * shard reads from the cache only: {@link BlockNotResident} tells it to continue on another thread.
 */
@NullMarked
package io.quorate.sstable.block;

import org.jspecify.annotations.NullMarked;
