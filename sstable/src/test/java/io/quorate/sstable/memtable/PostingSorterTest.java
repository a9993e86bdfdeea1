package io.quorate.sstable.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sstable.index.PostingKeys;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.RowReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, the index of an SSTable is not sorted, and searches miss rows. */
class PostingSorterTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final byte[] LETTERS = {0, 0x7F, (byte) 0x80, (byte) 0xFF};
  private static final byte END = 1;

  /** An index whose terms the test sets before each row. */
  private static final class GivenTerms implements SecondaryIndex {
    final List<byte[]> terms = new ArrayList<>();

    @Override
    public String signature() {
      return "given";
    }

    @Override
    public boolean isOfPartitions() {
      return false;
    }

    @Override
    public void terms(byte[] key, int keyOffset, int keyLength, RowReader row, Terms out) {
      terms.forEach(term -> out.add(term, 0, term.length));
    }
  }

  /** The longest common starts make terms that are cut. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 4, 5, 9, 250, 255})
  void postingsAreSortedAsBytes(int commonBytes) throws IOException {
    Random random = new Random(commonBytes);
    GivenTerms index = new GivenTerms();
    PostingSorter sorter = new PostingSorter(index);
    FragmentReader row = new FragmentReader();
    byte[] fragment =
        new FragmentWriter()
            .begin()
            .beginRow(new byte[] {0x40})
            .cell(0, null, 1, LETTERS)
            .endRow()
            .finish();
    row.reset(fragment);
    row.next();
    List<String> expected = new ArrayList<>();
    for (int number = 0; number < 2_000; number++) {
      ByteWriter key = new ByteWriter(4);
      key.putInt(number);
      index.terms.clear();
      for (int i = random.nextInt(4); i > 0; i--) {
        byte[] term = term(commonBytes, random);
        index.terms.add(term);
        int stored = Math.min(term.length, PostingKeys.MAX_TERM_BYTES);
        expected.add(HEX.formatHex(term, 0, stored) + HEX.formatHex(key.toBytes()) + " " + stored);
      }
      sorter.beginUpdate(1);
      sorter.addRow(key.bytes(), 0, key.length(), fragment, row.bodyOffset(), row.bodyLength());
    }

    List<String> sorted = new ArrayList<>();
    sorter.drain((key, offset, length, termLength) ->
        sorted.add(HEX.formatHex(key, offset, offset + length) + " " + termLength));

    assertThat(sorted).isEqualTo(expected.stream().sorted().toList());
  }

  private static byte[] term(int commonBytes, Random random) {
    byte[] term = new byte[commonBytes + 1 + random.nextInt(8)];
    Arrays.fill(term, (byte) 'a');
    for (int i = commonBytes; i < term.length; i++) {
      term[i] = i + 1 == term.length ? END : LETTERS[random.nextInt(LETTERS.length)];
    }
    return term;
  }
}
