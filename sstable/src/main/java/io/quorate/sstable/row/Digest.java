package io.quorate.sstable.row;

import net.jpountz.xxhash.XXHash64;
import net.jpountz.xxhash.XXHashFactory;

/**
 * A hash of a fragment, by which replicas are compared: two 64-bit xxHashes with different seeds.
 * Equal canonical fragments have equal digests. Different fragments have equal ones as seldom as
 * 128 random bits collide.
 */
public record Digest(long high, long low) {
  /** In Java: most fragments are small, and a native call takes longer than their hash. */
  private static final XXHash64 HASH = XXHashFactory.fastestJavaInstance().hash64();

  private static final long HIGH_SEED = 0x9E37_79B9_7F4A_7C15L;
  private static final long LOW_SEED = 0xC2B2_AE3D_27D4_EB4FL;

  public static final int SIZE_BYTES = 16;

  /** The digest of a sequence that has no parts yet. */
  public static final Digest START = new Digest(HIGH_SEED, LOW_SEED);

  /** The digest of an answer: of its rows, and of the key at which it ended. */
  public static Digest of(ReadResult result) {
    Digest rows = of(result.fragment());
    byte[] reached = result.reached();
    if (reached == null) {
      return rows;
    }
    Digest end = of(reached);
    return new Digest(
        rows.high + Long.rotateLeft(end.high, 1), rows.low + Long.rotateLeft(end.low, 1));
  }

  public static Digest of(byte[] fragment) {
    return of(fragment, 0, fragment.length);
  }

  public static Digest of(byte[] bytes, int offset, int length) {
    return new Digest(
        HASH.hash(bytes, offset, length, HIGH_SEED), HASH.hash(bytes, offset, length, LOW_SEED));
  }

  /** Returns the digest of this sequence with one more part. */
  public Digest followedBy(byte[] part) {
    return new Digest(HASH.hash(part, 0, part.length, high), HASH.hash(part, 0, part.length, low));
  }
}
