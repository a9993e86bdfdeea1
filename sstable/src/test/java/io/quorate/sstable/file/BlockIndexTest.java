package io.quorate.sstable.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.simulated.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a search ends in the wrong block and does not find a row. Unevenly spread
 * dividers are the difficult case.
 */
class BlockIndexTest {
  private static final byte[] BYTES = {0, 1, 0x40, 0x7F, (byte) 0x80, (byte) 0xFF};

  /** A short or long key of few different bytes, so that many keys begin alike. */
  private static byte[] key(Random random) {
    byte[] key = new byte[1 + random.nextInt(12)];
    if (random.nextInt(3) == 0) {
      random.nextBytes(key);
    } else {
      for (int i = 0; i < key.length; i++) {
        key[i] = BYTES[random.nextInt(BYTES.length)];
      }
    }
    return key;
  }

  private final List<byte[]> pages = new ArrayList<>();
  private int pageReads;

  /** Returns the root of an index in which block {@code n} has the position {@code n}. */
  private byte[] write(Iterable<byte[]> dividers) throws IOException {
    pages.clear();
    IndexWriter writer =
        new IndexWriter(page -> {
          pages.add(page.toBytes());
          return new Extent(pages.size() - 1, page.length());
        });
    long block = 0;
    for (byte[] divider : dividers) {
      writer.add(new Extent(block++, 1), divider);
    }
    return IndexPage.checked(Path.of("test"), writer.finish().toBytes());
  }

  private IndexCursor cursor(byte[] root) {
    return new IndexCursor(
        root,
        (level, position, length) -> {
          pageReads++;
          return pages.get((int) position);
        });
  }

  @Test
  void aSearchStartsAfterAllDividersUpToTheKey() throws IOException {
    for (long seed = 0; seed < 300; seed++) {
      Random random = Seeds.random(seed);
      TreeSet<byte[]> dividers = new TreeSet<>(Arrays::compareUnsigned);
      // Long starts give pages with few entries, and so trees of many levels.
      byte[][] starts = new byte[1 << random.nextInt(7)][];
      int longest = 1 << random.nextInt(13);
      for (int i = 0; i < starts.length; i++) {
        starts[i] = new byte[random.nextInt(longest)];
        random.nextBytes(starts[i]);
      }
      for (int i = 1 + random.nextInt(1 << random.nextInt(11)); i > 0; i--) {
        byte[] start = starts[random.nextInt(starts.length)];
        byte[] rest = key(random);
        byte[] divider = Arrays.copyOf(start, start.length + rest.length);
        System.arraycopy(rest, 0, divider, start.length, rest.length);
        dividers.add(divider);
      }
      byte[] root = write(dividers);
      assertThat(root.length).isLessThanOrEqualTo(IndexWriter.PAGE_BYTES);
      IndexCursor index = cursor(root);
      List<byte[]> sorted = List.copyOf(dividers);
      List<byte[]> keys = new ArrayList<>(dividers);
      for (byte[] divider : dividers) {
        keys.add(Arrays.copyOf(divider, random.nextInt(divider.length + 1)));
        keys.add(Arrays.copyOf(divider, divider.length + 1));
        keys.add(key(random));
      }
      for (byte[] key : keys) {
        int found = Collections.binarySearch(sorted, key, Arrays::compareUnsigned);
        assertThat(index.seek(key, key.length)).as("seed %d", seed).isEqualTo(Math.abs(found + 1));
        if (random.nextInt(4) == 0) {
          int block = random.nextInt(sorted.size());
          index.moveTo(block);
          assertThat(index.position()).isEqualTo(block);
          assertThat(index.divider()).isEqualTo(sorted.get(block));
        }
      }
    }
  }

  @Test
  void aLongPartitionKeyIsStoredOncePerPage() throws IOException {
    IntFunction<byte[]> divider = row -> ByteBuffer.allocate(65_539).putInt(65_535, row).array();
    byte[] root = write(() -> IntStream.range(0, 2_000).mapToObj(divider).iterator());
    assertThat(root.length).isLessThan(200);
    assertThat(pages).hasSizeLessThan(2_000 / 50);

    assertThat(cursor(root).seek(divider.apply(1_234), 65_539)).isEqualTo(1_235);
    assertThat(pageReads).isEqualTo(2);
  }

  @Test
  void aMalformedRootIsNoticed() throws IOException {
    byte[] root = write(List.of(new byte[] {1, 2}, new byte[] {3}));
    for (int length = 0; length < root.length; length++) {
      byte[] cut = Arrays.copyOf(root, length);
      assertThatThrownBy(() -> IndexPage.checked(Path.of("test"), cut))
          .isInstanceOf(CorruptFileException.class);
    }
  }
}
