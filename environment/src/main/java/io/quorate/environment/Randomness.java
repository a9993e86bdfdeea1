package io.quorate.environment;

import java.util.UUID;

/** Random numbers that a simulation can reproduce. Safe for concurrent use. */
public interface Randomness {

  long nextLong();

  /** Uniform in [0, bound). */
  default int nextInt(int bound) {
    return (int) Math.unsignedMultiplyHigh(nextLong(), bound);
  }

  /** Uniform in [0, bound). */
  default long nextLong(long bound) {
    return Math.unsignedMultiplyHigh(nextLong(), bound);
  }

  /** Uniform in [0, 1). */
  default double nextDouble() {
    return (nextLong() >>> 11) * 0x1.0p-53;
  }

  /**
   * Returns bytes for keys, salts and passwords. In a real process nobody can predict them, unlike
   * the other numbers of this interface. In a simulation they follow from the seed.
   */
  default byte[] secretBytes(int count) {
    byte[] bytes = new byte[count];
    for (int i = 0; i < count; i++) {
      bytes[i] = (byte) nextLong();
    }
    return bytes;
  }

  /** A random (version 4) UUID. */
  default UUID nextUuid() {
    long most = (nextLong() & ~0xF000L) | 0x4000L;
    long least = (nextLong() & 0x3FFF_FFFF_FFFF_FFFFL) | 0x8000_0000_0000_0000L;
    return new UUID(most, least);
  }
}
