package io.quorate.coordinator.counter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** If this breaks, an increment that the network delivers twice counts twice, or not at all. */
class SeenNumbersTest {
  private final SeenNumbers seen = new SeenNumbers();

  @Test
  void eachNumberIsFirstOnceInAnyOrder() {
    Random random = new Random(1);
    Set<Long> before = new HashSet<>();
    for (long latest = 1; latest < 500_000; latest += 1 + random.nextInt(30)) {
      long number = Math.max(1, latest - random.nextInt(SeenNumbers.WINDOW / 2));
      assertThat(seen.isFirst(7, number)).isEqualTo(before.add(number));
    }
  }

  @Test
  void numbersBeforeTheWindowCountAsSeen() {
    assertThat(seen.isFirst(7, SeenNumbers.WINDOW + 5)).isTrue();
    assertThat(seen.isFirst(7, 6)).isTrue();
    assertThat(seen.isFirst(7, 5)).isFalse();
  }

  @Test
  void numbersBeginAgainWhenTheSenderRestarts() {
    assertThat(seen.isFirst(7, 1)).isTrue();
    assertThat(seen.isFirst(8, 1)).isTrue();
    assertThat(seen.isFirst(8, 1)).isFalse();
    assertThat(seen.isFirst(7, 2)).as("of the life before").isFalse();
  }

  /** One shard of a large node was busy for a second, while the others went on. */
  @Test
  void aRequestThatManyHaveOvertakenCountsOnce() {
    SeenNumbers window = new SeenNumbers();
    for (long late = 1; late < 4_000_000; late += 500_001) {
      assertThat(window.isFirst(1, late + 500_000)).isTrue();
      LongPredicate countsOnce = number -> window.isFirst(1, number) && !window.isFirst(1, number);
      assertThat(LongStream.range(late, late + 500_000).allMatch(countsOnce)).isTrue();
      assertThat(LongStream.range(Math.max(1, late - 600_000), late).noneMatch(countsOnce))
          .isTrue();
    }
  }
}
