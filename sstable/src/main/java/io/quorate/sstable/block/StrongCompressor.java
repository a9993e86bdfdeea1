package io.quorate.sstable.block;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDictCompress;
import io.quorate.sstable.row.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The strong compression of packed blocks: {@link DeltaEncoder}, and then Zstandard with the
 * dictionary of the SSTable, if it has one. Not thread-safe.
 */
public final class StrongCompressor implements BlockCompressor, AutoCloseable {
  /** On text, level 3 takes 5 % more space. Level 6 saves 3 %, for half as much CPU again. */
  static final int LEVEL = 5;

  /**
   * A larger block keeps the compression of its table. The JVM cannot collect garbage while
   * Zstandard works on an array.
   */
  public static final int MOST_BLOCK_BYTES = 2 << 20;

  /** Creating a context costs more than compressing a block, so each thread keeps one. */
  private static final ThreadLocal<ZstdCompressCtx> CONTEXT =
      ThreadLocal.withInitial(ZstdCompressCtx::new);

  private final DeltaEncoder encoder = new DeltaEncoder();
  private final @Nullable ZstdDictCompress dictionary;

  public StrongCompressor(@Nullable CompressionDictionary dictionary) {
    this.dictionary = dictionary == null ? null : new ZstdDictCompress(dictionary.bytes(), LEVEL);
  }

  @Override
  public void store(ByteWriter packed, ByteWriter out) {
    int start = out.length();
    ByteWriter deltas = encoder.encode(packed);
    if (StoredBlock.isWorthwhile(compress(deltas.bytes(), deltas.length(), out), packed.length())) {
      StoredBlock.end(out, start, deltas.length(), StoredBlock.STRONG);
    } else {
      out.setLength(start);
      BlockCompression.NONE.store(packed, out);
    }
  }

  /** Appends the compressed streams, and returns their length in bytes. */
  int compress(byte[] deltas, int length, ByteWriter out) {
    int bound = (int) Zstd.compressBound(length);
    out.reserve(bound);
    ZstdCompressCtx context = CONTEXT.get();
    try {
      // The trailer and the SSTable tell all that these fields of a frame would.
      context.setLevel(LEVEL).setMagicless(true).setContentSize(false).setDictID(false);
      if (dictionary != null) {
        context.loadDict(dictionary);
      }
      int compressed =
          context.compressByteArray(out.bytes(), out.length(), bound, deltas, 0, length);
      out.setLength(out.length() + compressed);
      return compressed;
    } finally {
      context.reset(); // gives the dictionary back
    }
  }

  /** Frees memory outside the heap. Otherwise the garbage collector does that, but later. */
  @Override
  public void close() {
    if (dictionary != null) {
      dictionary.close();
    }
  }
}
