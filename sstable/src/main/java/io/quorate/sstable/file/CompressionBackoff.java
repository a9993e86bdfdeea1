package io.quorate.sstable.file;

import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.block.BlockCompressor;
import io.quorate.sstable.block.StoredBlock;
import io.quorate.sstable.row.ByteWriter;
import java.io.IOException;

/**
 * Skips the compression of data that does not compress, such as images or encrypted values. Each
 * flush and compaction would otherwise compress it, and discard the result.
 *
 * <p>The more blocks in a row have failed to compress, the more blocks are stored without an
 * attempt. One success ends this. So a table with mixed data loses little space. Not thread-safe.
 */
final class CompressionBackoff {
  /** After each such number of failures in a row, one more block is skipped between attempts. */
  private static final int FAILURES_PER_SKIP = 4;

  private static final int MAX_SKIPPED = 15;

  private int failures;
  private int skipsLeft;

  /** Appends a data block, compressed if that is worth an attempt. */
  Extent append(ByteWriter content, BlockCompressor wanted, BlockOutput out) throws IOException {
    if (skipsLeft > 0) {
      skipsLeft--;
      return out.append(content, BlockCompression.NONE);
    }
    Extent stored = out.append(content, wanted);
    boolean isCompressed = stored.storedLength() < content.length() + StoredBlock.TRAILER_BYTES;
    failures = isCompressed ? 0 : Math.min(failures + 1, MAX_SKIPPED * FAILURES_PER_SKIP);
    skipsLeft = failures / FAILURES_PER_SKIP;
    return stored;
  }
}
