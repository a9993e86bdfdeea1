package io.quorate.sstable.file;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import java.util.Arrays;

/**
 * Tells how the data of an SSTable is spread over its tokens, without reading a page of the index.
 * A sample is the token at which a block begins. Every {@code stride}-th block has one, and the
 * stride is the least power of two that gives at most 512 samples. Immutable.
 *
 * <pre>
 * Section := blockCount u32 | stride u32 | token i64 * sampleCount
 * </pre>
 */
final class TokenSamples {
  private static final int MOST_SAMPLES = 512;

  /** Collects the samples while an SSTable is written. Not thread-safe. */
  static final class Collector {
    private final long[] tokens = new long[MOST_SAMPLES];
    private int count;
    private int blockCount;
    private int stride = 1;

    void addBlock(long firstToken) {
      if (blockCount++ % stride != 0) {
        return;
      }
      if (count == MOST_SAMPLES) {
        count /= 2;
        stride *= 2;
        for (int i = 0; i < count; i++) {
          tokens[i] = tokens[2 * i];
        }
      }
      tokens[count++] = firstToken;
    }

    /** Returns the content of the section. */
    ByteWriter finish() {
      ByteWriter out = new ByteWriter(Long.BYTES * (count + 1));
      out.putInt(blockCount);
      out.putInt(stride);
      for (int i = 0; i < count; i++) {
        out.putLong(tokens[i]);
      }
      return out;
    }
  }

  private final int blockCount;
  private final int stride;
  private final long[] tokens;
  private final long maxToken;

  /**
   * @param maxToken the greatest token of the SSTable
   */
  TokenSamples(byte[] section, long maxToken) {
    ByteReader in = new ByteReader();
    in.over(section, 0, section.length);
    this.blockCount = in.readInt();
    this.stride = in.readInt();
    this.tokens = new long[section.length / Long.BYTES - 1];
    Arrays.setAll(tokens, i -> in.readLong());
    this.maxToken = maxToken;
  }

  long memoryBytes() {
    return (long) tokens.length * Long.BYTES;
  }

  /** Estimates the share of the blocks below a token. Tokens between two samples count as even. */
  double shareBelow(long token) {
    if (token > maxToken) {
      return 1;
    }
    int low = 0;
    int high = tokens.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (tokens[middle] < token) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low == 0) {
      return 0;
    }
    double first = tokens[low - 1];
    double last = low == tokens.length ? maxToken : tokens[low];
    int before = (low - 1) * stride;
    double part = last > first ? (token - first) / (last - first) : 0;
    return (before + part * Math.min(stride, blockCount - before)) / blockCount;
  }
}
