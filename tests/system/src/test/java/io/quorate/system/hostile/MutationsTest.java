package io.quorate.system.hostile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, tests with mutated messages repeat themselves or change nothing. */
@Tag("soak")
class MutationsTest {
  private static final byte[] MESSAGE =
      "a message of some length, with numbers 0123".getBytes(UTF_8);

  @Test
  void mostMutationsDifferFromTheMessageAndEachOther() {
    Mutations mutations = new Mutations(new Random(1));
    byte[] message = MESSAGE.clone();
    long distinct =
        IntStream.range(0, 1_000)
            .mapToObj(i -> Arrays.toString(mutations.mutate(message)))
            .filter(changed -> !changed.equals(Arrays.toString(MESSAGE)))
            .distinct()
            .count();
    assertThat(distinct).isGreaterThan(700);
    assertThat(message).isEqualTo(MESSAGE);
  }

  @Test
  void theSameSeedGivesTheSameMutations() {
    Mutations one = new Mutations(new Random(2));
    Mutations other = new Mutations(new Random(2));
    for (int i = 0; i < 1_000; i++) {
      byte[] message = Arrays.copyOf(MESSAGE, i % 10);
      assertThat(one.mutate(message)).isEqualTo(other.mutate(message));
    }
  }
}
