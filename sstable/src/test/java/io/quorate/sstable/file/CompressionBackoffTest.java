package io.quorate.sstable.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.row.ByteWriter;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, random data costs CPU in each compaction, or other data is stored uncompressed.
 */
class CompressionBackoffTest {
  private final Random random = new Random(1);
  private final CompressionBackoff backoff = new CompressionBackoff();
  private final BlockOutput out = new BlockOutput(bytes -> {});

  /** Appends a block of zeros or of random bytes, and returns whether it was compressed. */
  private boolean append(boolean isRandom) throws IOException {
    byte[] bytes = new byte[1_000];
    if (isRandom) {
      random.nextBytes(bytes);
    }
    ByteWriter content = new ByteWriter(bytes.length);
    content.put(bytes);
    return backoff.append(content, BlockCompression.LZ4, out).storedLength() < bytes.length;
  }

  @Test
  void compressionPausesAfterRandomDataAndResumesWithin16Blocks() throws IOException {
    for (int i = 0; i < 1_000; i++) {
      assertThat(append(true)).isFalse();
    }
    int skipped = 0;
    while (skipped < 100 && !append(false)) {
      skipped++;
    }
    assertThat(skipped).isBetween(1, 15);
    for (int i = 0; i < 100; i++) {
      assertThat(append(false)).isTrue();
    }
  }

  @Test
  void aFewRandomBlocksDoNotStopCompression() throws IOException {
    for (int i = 0; i < 1_000; i++) {
      boolean isRandom = i % 4 != 0;
      assertThat(append(isRandom)).isEqualTo(!isRandom);
    }
  }
}
