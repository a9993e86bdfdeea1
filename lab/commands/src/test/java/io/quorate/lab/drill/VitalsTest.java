package io.quorate.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

/** If this breaks, the drill "aging" misses a leak, or takes a cache that fills for one. */
class VitalsTest {
  private static boolean isLevel(IntToDoubleFunction megabytesAtMinute) {
    Vitals vitals = new Vitals();
    for (int minute = 1; minute <= 120; minute++) {
      vitals.add(Vitals.Kind.HEAP, "node1", minute, megabytesAtMinute.applyAsDouble(minute));
    }
    assertThat(VitalsChart.svg("a run", vitals)).contains("live heap, MB", "120 min", "<polyline");
    return vitals.trends().getFirst().isLevel();
  }

  @Test
  void aLeakIsNotLevel() {
    assertThat(isLevel(minute -> 30 + 0.2 * minute)).isFalse();
  }

  @Test
  void aCacheThatFillsIsLevel() {
    assertThat(isLevel(minute -> 30 + Math.min(minute, 40))).isTrue();
  }

  @Test
  void aSawtoothIsLevel() {
    assertThat(isLevel(minute -> 30 + 5 * (minute % 7))).isTrue();
  }
}
