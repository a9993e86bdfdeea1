package io.quorate.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** If this breaks, the playground shows a follower that is ahead of its leader. */
class StableSampleTest {
  /** Asks a leader and then its follower. Between the answers, both may get another entry. */
  private static Supplier<List<Integer>> logsThatGrowUpTo(int lastIndex) {
    int[] index = {7};
    return () -> {
      int leader = index[0];
      index[0] = Math.min(index[0] + 1, lastIndex);
      return List.of(leader, index[0]);
    };
  }

  @Test
  void aSingleRoundCanHaveAStateThatNeverExisted() {
    assertThat(logsThatGrowUpTo(9).get()).containsExactly(7, 8);
  }

  @Test
  void twoEqualRoundsHaveAStateOfOneMoment() {
    assertThat(StableSample.of(logsThatGrowUpTo(9), all -> all)).contains(List.of(9, 9));
  }

  @Test
  void logsThatKeepGrowingGiveNoSample() {
    assertThat(StableSample.of(logsThatGrowUpTo(Integer.MAX_VALUE), all -> all)).isEmpty();
  }
}
