package io.quorate.sstable.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sstable.row.EntryCursor;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** If this breaks, postings are out of order, and a search through an index misses rows. */
class AlikeKeysTest {
  private static final byte[] BYTES = {0, 1, 0x7F, (byte) 0x80, (byte) 0xFF};

  @Test
  void keysThatBeginAlikeAreFoundInTheirOrder() throws IOException {
    Random random = new Random(1);
    for (int round = 0; round < 50; round++) {
      byte[] common = key(random, new byte[0], 1 + random.nextInt(80));
      EntryTree tree = new EntryTree(new Entries(), true);
      TreeSet<byte[]> expected = new TreeSet<>(Arrays::compareUnsigned);
      for (int i = 0; i < 2_000; i++) {
        byte[] key = i == 0 ? common : key(random, common, 1 + random.nextInt(6));
        tree.findOrAdd(key, key.length, key, 0, 1);
        assertThat(tree.added).isEqualTo(expected.add(key));

        byte[] bound = key(random, common, random.nextInt(6));
        EntryCursor cursor = tree.cursor();
        byte[] found = cursor.seekAtOrAfter(bound, bound.length) ? keyOf(cursor) : null;
        assertThat(found).isEqualTo(expected.ceiling(bound));
      }
    }
  }

  /** Returns a part of the common bytes, followed by random ones. */
  private static byte[] key(Random random, byte[] common, int randomBytes) {
    int kept = random.nextInt(common.length + 1);
    byte[] key = Arrays.copyOf(common, kept + randomBytes);
    for (int i = kept; i < key.length; i++) {
      key[i] = BYTES[random.nextInt(BYTES.length)];
    }
    return key;
  }

  private static byte[] keyOf(EntryCursor cursor) {
    int offset = cursor.keyOffset();
    return Arrays.copyOfRange(cursor.keyBytes(), offset, offset + cursor.keyLength());
  }
}
