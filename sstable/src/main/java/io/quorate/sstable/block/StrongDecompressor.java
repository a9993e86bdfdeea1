package io.quorate.sstable.block;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.MalformedException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Undoes the work of {@link StrongCompressor}. Each thread has one. */
final class StrongDecompressor {
  /** The arrays of a larger block are not kept. */
  private static final int KEPT_BYTES = 256 << 10;

  static final ThreadLocal<StrongDecompressor> OF_THREAD =
      ThreadLocal.withInitial(StrongDecompressor::new);

  private final ZstdDecompressCtx context = new ZstdDecompressCtx();
  private DeltaDecoder decoder = new DeltaDecoder();
  private ByteWriter deltas = new ByteWriter(8 << 10);

  private StrongDecompressor() {}

  /**
   * Replaces the content of {@code packed} by that of a block.
   *
   * @param waits see {@link StoredDictionary#retain}
   * @return false if the bytes are damaged
   */
  boolean decompress(
      byte[] stored,
      int offset,
      int length,
      int deltasLength,
      @Nullable StoredDictionary dictionary,
      boolean waits,
      ByteWriter packed)
      throws IOException {
    if (deltasLength > DeltaDecoder.MOST_BYTES) {
      return false;
    }
    DictionaryCache.Entry held = dictionary == null ? null : dictionary.retain(waits);
    try {
      context.setMagicless(true);
      if (held != null) {
        context.loadDict(held.digested);
      }
      deltas.clear();
      deltas.reserve(deltasLength);
      deltas.setLength(
          context.decompressByteArray(deltas.bytes(), 0, deltasLength, stored, offset, length));
      decoder.decode(deltas, packed);
      return deltas.length() == deltasLength;
    } catch (ZstdException | MalformedException | IndexOutOfBoundsException e) {
      return false;
    } finally {
      context.reset(); // gives the dictionary back
      if (held != null) {
        held.release();
      }
      if (deltasLength > KEPT_BYTES) {
        decoder = new DeltaDecoder();
        deltas = new ByteWriter(8 << 10);
      }
    }
  }
}
