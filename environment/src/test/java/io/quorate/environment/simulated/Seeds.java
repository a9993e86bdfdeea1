package io.quorate.environment.simulated;

import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * The seeds of a randomized test. A build always runs the same ones, so that it fails only because
 * of a change. Two system properties choose others: {@code seeds.first} is the first seed, and
 * {@code seeds.factor} multiplies their number. The soak sets both, for all tests with the tag
 * "seeded".
 */
public final class Seeds {
  private Seeds() {}

  /**
   * Returns consecutive seeds.
   *
   * @param count their number without {@code seeds.factor}
   * @throws IllegalArgumentException if a property is not a number, or would select no seed
   */
  public static List<Long> of(int count) {
    long first = Long.parseLong(System.getProperty("seeds.first", "1"));
    long factor = Long.parseLong(System.getProperty("seeds.factor", "1"));
    List<Long> seeds = LongStream.range(first, first + factor * count).boxed().toList();
    if (seeds.isEmpty()) {
      throw new IllegalArgumentException("seeds.factor is " + factor + ", so no seed would run");
    }
    return seeds;
  }

  /**
   * Returns the random numbers of a seed. Do not use {@code new Random(seed)}: its first number is
   * nearly the same for all small seeds, so the first choice of a test would never vary.
   */
  public static Random random(long seed) {
    return new Random(new SplittableRandom(seed).nextLong());
  }
}
