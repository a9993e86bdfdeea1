package io.quorate.sstable.row;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** If this breaks, a repair or a search skips tokens, or passes through the ring for ever. */
class TokenRangeTest {
  @Test
  void theLastPartEndsWithTheRange() {
    assertThat(new TokenRange(3, 20).split(token -> token / 10 * 10 + 9))
        .containsExactly(new TokenRange(3, 9), new TokenRange(10, 19), new TokenRange(20, 20));
  }

  @Test
  void theLastPartOfTheRingIsNotFollowedByTheFirst() {
    assertThat(TokenRange.ALL.split(token -> token < 0 ? -1 : Long.MAX_VALUE))
        .containsExactly(new TokenRange(Long.MIN_VALUE, -1), new TokenRange(0, Long.MAX_VALUE));
  }
}
