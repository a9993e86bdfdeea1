package io.quorate.coordinator.counter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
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
}
