package io.quorate.lab.demo;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds a state that several nodes had at one moment, although they are asked at different moments.
 *
 * <p>Example: the leader reports 7 entries, appends an eighth, and then a follower reports 8. The
 * follower was never ahead. So all nodes are asked again, until two rounds have equal answers. Then
 * no node has changed between its two answers, and all had these states at the moment between the
 * rounds. This is the <em>double collect</em> of Afek et al., "Atomic snapshots of shared memory".
 * It needs states that do not come back, such as Raft logs with their terms.
 */
final class StableSample {
  private static final int MAX_ROUNDS = 5;

  private StableSample() {}

  /**
   * Returns the later of two equal rounds; empty if the nodes keep changing.
   *
   * @param compared selects the part of a round that must be equal
   */
  static <T> Optional<T> of(Supplier<T> round, Function<T, ?> compared) {
    T before = round.get();
    for (int rounds = 1; rounds < MAX_ROUNDS; rounds++) {
      T after = round.get();
      if (compared.apply(after).equals(compared.apply(before))) {
        return Optional.of(after);
      }
      before = after;
    }
    return Optional.empty();
  }
}
