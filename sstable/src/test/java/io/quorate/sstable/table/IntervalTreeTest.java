package io.quorate.sstable.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** If this breaks, a read misses an SSTable, or looks at all SSTables of a large table. */
class IntervalTreeTest {
  @Test
  void aSearchFindsTheSameAsALookAtEachInterval() {
    Random random = Seeds.random(1);
    List<TokenRange> all = new ArrayList<>();
    for (int size = 0; size < 100; size++) {
      IntervalTree<TokenRange> tree = new IntervalTree<>(all, TokenRange::first, TokenRange::last);
      long first = random.nextInt(-100, 100);
      long last = first + random.nextInt(1 << random.nextInt(8));
      assertThat(tree.between(first, last))
          .containsExactlyInAnyOrderElementsOf(
              all.stream().filter(each -> each.first() <= last && each.last() >= first).toList());
      all.add(new TokenRange(first, last));
    }
  }

  @Test
  void aSearchLooksAtFewOf5000Intervals() {
    List<TokenRange> all = new ArrayList<>(List.of(TokenRange.ALL));
    LongStream.range(0, 5_000).forEach(i -> all.add(new TokenRange(10 * i, 10 * i + 9)));
    AtomicInteger looks = new AtomicInteger();
    IntervalTree<TokenRange> tree =
        new IntervalTree<>(
            all,
            each -> {
              looks.incrementAndGet();
              return each.first();
            },
            TokenRange::last);
    looks.set(0);
    assertThat(tree.between(31_415, 31_415)).hasSize(2);
    assertThat(looks).hasValueLessThan(30);
  }
}
