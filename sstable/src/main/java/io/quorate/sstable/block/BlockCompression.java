package io.quorate.sstable.block;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.quorate.sstable.row.ByteWriter;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import org.jspecify.annotations.Nullable;

/** The compression of a table's SSTables, and of archived commit logs. */
public enum BlockCompression implements BlockCompressor {
  NONE(0) {
    @Override
    public int compress(byte[] content, int length, ByteWriter out) {
      out.put(content, 0, length);
      return length;
    }

    @Override
    public int decompress(
        byte[] stored, int offset, int length, byte[] content, int contentLength) {
      System.arraycopy(stored, offset, content, 0, Math.min(length, contentLength));
      return length;
    }
  },

  LZ4(1) {
    @Override
    public int compress(byte[] content, int length, ByteWriter out) {
      int bound = LZ4_COMPRESSOR.maxCompressedLength(length);
      out.reserve(bound);
      int compressed =
          LZ4_COMPRESSOR.compress(content, 0, length, out.bytes(), out.length(), bound);
      out.setLength(out.length() + compressed);
      return compressed;
    }

    @Override
    public int decompress(
        byte[] stored, int offset, int length, byte[] content, int contentLength) {
      try {
        return LZ4_DECOMPRESSOR.decompress(stored, offset, length, content, 0, contentLength);
      } catch (LZ4Exception e) {
        return DAMAGED;
      }
    }
  },

  /** Zstandard at level 3: smaller than LZ4, but slower. */
  ZSTD(2) {
    @Override
    public int compress(byte[] content, int length, ByteWriter out) {
      int bound = (int) Zstd.compressBound(length);
      out.reserve(bound);
      int compressed =
          ZSTD_COMPRESSOR
              .get()
              .compressByteArray(out.bytes(), out.length(), bound, content, 0, length);
      out.setLength(out.length() + compressed);
      return compressed;
    }

    @Override
    public int decompress(
        byte[] stored, int offset, int length, byte[] content, int contentLength) {
      try {
        return ZSTD_DECOMPRESSOR
            .get()
            .decompressByteArray(content, 0, contentLength, stored, offset, length);
      } catch (ZstdException e) {
        return DAMAGED;
      }
    }
  };

  static final int DAMAGED = -1;
  private static final int ZSTD_LEVEL = 3;
  private static final LZ4Compressor LZ4_COMPRESSOR = LZ4Factory.fastestInstance().fastCompressor();
  private static final LZ4SafeDecompressor LZ4_DECOMPRESSOR =
      LZ4Factory.fastestInstance().safeDecompressor();

  /** Creating a context costs more than compressing a block, so each thread keeps one. */
  private static final ThreadLocal<ZstdCompressCtx> ZSTD_COMPRESSOR =
      ThreadLocal.withInitial(() -> new ZstdCompressCtx().setLevel(ZSTD_LEVEL));

  private static final ThreadLocal<ZstdDecompressCtx> ZSTD_DECOMPRESSOR =
      ThreadLocal.withInitial(ZstdDecompressCtx::new);

  private final int code;

  BlockCompression(int code) {
    this.code = code;
  }

  /** The number that stands for it in files. */
  public int code() {
    return code;
  }

  /**
   * Returns whether the format can store so much content in so few bytes. Ask before allocating.
   */
  public boolean canExpand(int storedBytes, int contentBytes) {
    long greatestRatio =
        switch (this) {
          case NONE -> 1;
          case LZ4 -> 255; // each further byte lengthens a match by at most 255
          case ZSTD -> 1 << 15; // a block of 128 KiB takes at least four bytes
        };
    return contentBytes >= 0 && contentBytes <= greatestRatio * storedBytes;
  }

  @Override
  public void store(ByteWriter content, ByteWriter out) {
    StoredBlock.append(out, content.bytes(), content.length(), this);
  }

  /** Appends the compressed content and returns its length in bytes. */
  public abstract int compress(byte[] content, int length, ByteWriter out);

  /**
   * Decompresses into the first {@code contentLength} bytes of {@code content}. Returns the number
   * of decompressed bytes, or a negative number if the bytes are damaged.
   */
  public abstract int decompress(
      byte[] stored, int offset, int length, byte[] content, int contentLength);

  public static @Nullable BlockCompression ofCode(int code) {
    return switch (code) {
      case 0 -> NONE;
      case 1 -> LZ4;
      case 2 -> ZSTD;
      default -> null;
    };
  }
}
