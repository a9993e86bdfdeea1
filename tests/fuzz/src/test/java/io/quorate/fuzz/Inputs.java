package io.quorate.fuzz;

import io.quorate.protocol.types.BigEndian;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Inputs whose first byte chooses how the rest is parsed, such as the type of a value. */
public final class Inputs {
  private Inputs() {}

  public static byte[] of(int choice, byte[] rest) {
    return ByteBuffer.allocate(1 + rest.length).put((byte) choice).put(rest).array();
  }

  public static int choice(byte[] input, int count) {
    return input.length == 0 ? 0 : Byte.toUnsignedInt(input[0]) % count;
  }

  public static <T> T choice(byte[] input, List<T> choices) {
    return choices.get(choice(input, choices.size()));
  }

  public static byte[] after(byte[] input, int skippedBytes) {
    return Arrays.copyOfRange(input, Math.min(skippedBytes, input.length), input.length);
  }

  /** Returns a number of a file's header; 0 if the file is too short. */
  public static long longAt(byte[] bytes, int offset) {
    return bytes.length < offset + Long.BYTES ? 0 : BigEndian.readLong(bytes, offset);
  }
}
