package io.quorate.sstable.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.ZstdDecompressCtx;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** If this breaks, a node with thousands of SSTables runs out of memory, or uses freed memory. */
class DictionaryCacheTest {
  private static final int CAPACITY_BYTES = 8 << 20;
  private static final byte[] DICTIONARY = new byte[CompressionDictionary.MAX_BYTES];

  private final DictionaryCache cache = new DictionaryCache(CAPACITY_BYTES);

  private static void use(DictionaryCache.Entry entry) {
    try (ZstdDecompressCtx context = new ZstdDecompressCtx()) {
      context.loadDict(entry.digested);
    }
  }

  private void useAndRelease(int number) {
    UUID id = new UUID(0, number);
    DictionaryCache.Entry cached = cache.retain(id);
    DictionaryCache.Entry entry = cached == null ? cache.add(id, DICTIONARY) : cached;
    use(entry);
    entry.release();
  }

  @Test
  void fiveThousandDictionariesStayWithinTheLimitAndKeepTheHotOne() {
    useAndRelease(0);
    for (int number = 1; number <= 5_000; number++) {
      Objects.requireNonNull(cache.retain(new UUID(0, 0)), "the hot one").release();
      useAndRelease(number);
    }
    assertThat(cache.memoryBytes()).isBetween(CAPACITY_BYTES * 9L / 10, (long) CAPACITY_BYTES);
  }

  @Test
  void anEvictedDictionaryIsFreedByItsLastUser() {
    DictionaryCache.Entry held = cache.add(new UUID(1, 1), DICTIONARY);
    cache.clear();
    assertThat(cache.memoryBytes()).isZero();
    use(held);
    held.release();
    assertThatThrownBy(() -> use(held)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void threadsNeverGetAFreedDictionary() {
    IntStream.range(0, 20_000).parallel().forEach(step -> useAndRelease(step * step % 401));
    assertThat(cache.memoryBytes()).isLessThanOrEqualTo(CAPACITY_BYTES);
  }
}
