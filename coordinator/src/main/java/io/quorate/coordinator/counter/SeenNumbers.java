package io.quorate.coordinator.counter;

/**
 * Recognises requests of one sender that arrive twice. The sender numbers its requests, and this
 * class remembers which of the latest million numbers have arrived. A request with an older number
 * counts as seen (the anti-replay window of RFC 4303, section 3.4.3).
 *
 * <p>The numbers begin again with each start of the sender. They need not survive a start of this
 * node, because no copy of a message does. Safe for concurrent use.
 */
final class SeenNumbers {
  /** The shards of a large sender use this many numbers in two seconds, and overtake each other. */
  static final int WINDOW = 1 << 20;

  private final long[] seen = new long[WINDOW / Long.SIZE];
  private long generation = Long.MIN_VALUE;
  private long greatest;

  /**
   * Records a request. Returns whether it has arrived for the first time.
   *
   * @param senderGeneration grows with each start of the sender
   * @param number greater than 0
   */
  synchronized boolean isFirst(long senderGeneration, long number) {
    if (senderGeneration < generation) {
      return false;
    }
    if (senderGeneration > generation) {
      generation = senderGeneration;
      greatest = 0;
    }
    if (number <= greatest - WINDOW) {
      return false;
    }
    long skipped = Math.max(greatest, number - WINDOW) + 1;
    while (skipped <= number) {
      boolean isWholeWord = skipped % Long.SIZE == 0 && number - skipped >= Long.SIZE;
      seen[word(skipped)] &= isWholeWord ? 0 : ~bit(skipped);
      skipped += isWholeWord ? Long.SIZE : 1;
    }
    greatest = Math.max(greatest, number);
    boolean isFirst = (seen[word(number)] & bit(number)) == 0;
    seen[word(number)] |= bit(number);
    return isFirst;
  }

  private static int word(long number) {
    return (int) (number % WINDOW) / Long.SIZE;
  }

  private static long bit(long number) {
    return 1L << number;
  }
}
