package io.quorate.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** If this breaks, the tour prints a Java record where a joining node expects a sentence. */
class TourTest {
  @Test
  void theOutcomeOfARequestIsPrintedAsItsText() {
    assertThat(Tour.attempt(() -> {})).hasToString("done");
  }
}
