package io.quorate.system.hostile;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * Makes small changes to valid messages. Random bytes already fail at the first check of a decoder.
 * A valid message with one changed number gets further.
 *
 * <p>Each call makes one change, sometimes up to four. The result differs from the input in most
 * cases, not in all. The same random source gives the same changes.
 */
final class Mutations {
  /** The most bytes by which one change makes a message longer. */
  private static final int MAX_GROWTH_BYTES = 64 << 10;

  /** Numbers at the limits of field sizes and signs. */
  private static final long[] EDGES = {
    0,
    1,
    -1,
    2,
    0x7F,
    0x80,
    0xFF,
    0x7FFF,
    0x8000,
    0xFFFF,
    0x10000,
    0x7FFF_FFFF,
    0x8000_0000L,
    0xFFFF_FFFFL,
    Long.MIN_VALUE,
    Long.MAX_VALUE
  };

  private final RandomGenerator random;

  Mutations(RandomGenerator random) {
    this.random = random;
  }

  /** Returns a changed copy; the message itself stays as it is. */
  byte[] mutate(byte[] message) {
    int changes = random.nextInt(3) > 0 ? 1 : 1 + random.nextInt(4);
    byte[] changed = message.clone();
    for (int i = 0; i < changes; i++) {
      changed = changeOnce(changed);
    }
    return changed;
  }

  private byte[] changeOnce(byte[] message) {
    if (message.length == 0) {
      return randomBytes(1 + random.nextInt(16));
    }
    int at = random.nextInt(message.length);
    return switch (random.nextInt(9)) {
      case 0 -> flipBit(message, at);
      case 1 -> setByte(message, at);
      case 2, 3, 4 -> setNumber(message, at);
      case 5 -> Arrays.copyOf(message, at);
      case 6 -> replace(message, at, stretchFrom(message, at), new byte[0]);
      case 7 -> replace(message, at, 0, randomBytes(1 + random.nextInt(32)));
      default -> repeat(message, at);
    };
  }

  private byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private byte[] flipBit(byte[] message, int at) {
    message[at] ^= (byte) (1 << random.nextInt(8));
    return message;
  }

  private byte[] setByte(byte[] message, int at) {
    message[at] = (byte) random.nextInt();
    return message;
  }

  /** Overwrites 1, 2, 4 or 8 bytes with a limit, or with a number close to the old one. */
  private byte[] setNumber(byte[] message, int at) {
    int width = Math.min(1 << random.nextInt(4), Integer.highestOneBit(message.length - at));
    ByteBuffer bytes = ByteBuffer.wrap(message);
    long before =
        switch (width) {
          case 1 -> bytes.get(at);
          case 2 -> bytes.getShort(at);
          case 4 -> bytes.getInt(at);
          default -> bytes.getLong(at);
        };
    long number =
        switch (random.nextInt(4)) {
          case 0 -> before + random.nextInt(-2, 3);
          case 1 -> message.length - at + random.nextInt(-2 * width, 3);
          default -> EDGES[random.nextInt(EDGES.length)];
        };
    switch (width) {
      case 1 -> bytes.put(at, (byte) number);
      case 2 -> bytes.putShort(at, (short) number);
      case 4 -> bytes.putInt(at, (int) number);
      default -> bytes.putLong(at, number);
    }
    return message;
  }

  private int stretchFrom(byte[] message, int at) {
    return 1 + random.nextInt(Math.min(64, message.length - at));
  }

  /** Repeats a part of the message, a few times or very often. */
  private byte[] repeat(byte[] message, int at) {
    int length = stretchFrom(message, at);
    int most = random.nextInt(8) == 0 ? MAX_GROWTH_BYTES / length : 4;
    byte[] repeated = new byte[length * (1 + random.nextInt(most))];
    for (int i = 0; i < repeated.length; i++) {
      repeated[i] = message[at + i % length];
    }
    return replace(message, at, 0, repeated);
  }

  private static byte[] replace(byte[] message, int at, int length, byte[] with) {
    byte[] changed = Arrays.copyOf(message, message.length - length + with.length);
    System.arraycopy(with, 0, changed, at, with.length);
    System.arraycopy(message, at + length, changed, at + with.length, message.length - at - length);
    return changed;
  }
}
