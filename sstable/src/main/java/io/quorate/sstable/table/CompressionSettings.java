package io.quorate.sstable.table;

import com.github.luben.zstd.util.Native;
import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.strategy.OptionReader;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The CQL option {@code compression}.
 *
 * @param allowsStrong whether lasting SSTables may get strong compression
 * @param blockBytes target size of a data block before compression
 */
public record CompressionSettings(
    BlockCompression compression, boolean allowsStrong, int blockBytes) {
  private static final int DEFAULT_BLOCK_KIB = 4;
  private static final int MAX_BLOCK_KIB = 1 << 14;

  /**
   * Reads the option with Cassandra's names. An empty map means no compression.
   *
   * @throws IllegalArgumentException with a message for the user when a class or an option is
   *     unknown, or a value is out of range
   */
  public static CompressionSettings of(Map<String, String> options) {
    OptionReader in = new OptionReader("compression", options);
    boolean enabled = in.flag("enabled", !options.isEmpty());
    String compressor = in.text("class", "");
    if (enabled && compressor.isEmpty()) {
      throw new IllegalArgumentException(
          "Missing sub-option 'class' for the 'compression' option.");
    }
    int kib = in.whole("chunk_length_in_kb", DEFAULT_BLOCK_KIB, 1, MAX_BLOCK_KIB);
    if (Integer.bitCount(kib) != 1) {
      throw new IllegalArgumentException("chunk_length_in_kb must be a power of 2");
    }
    // Accepted without effect. A block that shrinks by less than an eighth is stored uncompressed.
    in.whole("compression_level", 3, -(1 << 17), 22);
    in.whole("lz4_high_compressor_level", 9, 1, 17);
    in.real("min_compress_ratio", 0, 0, Double.MAX_VALUE);

    // A user who writes "fast" wants LZ4 in all SSTables.
    boolean wantsSpeed =
        options.containsKey("lz4_compressor_type")
            && in.choice("lz4_compressor_type", "fast", "fast", "high").equals("fast");

    in.end();
    BlockCompression compression = enabled ? compressionOf(compressor) : BlockCompression.NONE;
    return new CompressionSettings(
        compression, compression != BlockCompression.NONE && !wantsSpeed, kib << 10);
  }

  /**
   * Loads the native library of Zstandard, from a copy in the directory that the system property
   * {@code ZstdTempFolder} names, or else in {@code java.io.tmpdir}.
   *
   * @return the reason why that has failed; null if it is loaded
   */
  public static @Nullable String loadZstandard() {
    try {
      Native.load();
      return null;
    } catch (LinkageError e) {
      return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }
  }

  /** The compression for the name of a Cassandra class, or the most similar one. */
  private static BlockCompression compressionOf(String name) {
    return switch (name.substring(name.lastIndexOf('.') + 1)) {
      case "", "NoopCompressor" -> BlockCompression.NONE;
      case "LZ4Compressor", "SnappyCompressor" -> BlockCompression.LZ4;
      case "ZstdCompressor", "DeflateCompressor" -> BlockCompression.ZSTD;
      default ->
          throw new IllegalArgumentException(
              "Could not find compressor '"
                  + name
                  + "'; there are LZ4Compressor, ZstdCompressor and NoopCompressor");
    };
  }
}
