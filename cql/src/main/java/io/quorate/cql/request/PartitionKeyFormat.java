package io.quorate.cql.request;

import io.quorate.protocol.types.BigEndian;
import io.quorate.protocol.types.CompositeKey;
import java.util.List;

/**
 * The encoding of partition keys, which Cassandra's partitioner and the drivers hash.
 *
 * <pre>
 * one column       its value
 * several columns  for each: u16 length | value | 00
 * </pre>
 */
public final class PartitionKeyFormat {
  private PartitionKeyFormat() {}

  private static final int MAX_LENGTH = 0xFFFF;

  public static byte[] encode(List<byte[]> values) {
    if (values.size() == 1) {
      return checked(values.get(0));
    }
    int length = 0;
    for (byte[] value : values) {
      length += value.length;
      checkLength(length);
    }
    return checked(CompositeKey.encode(values));
  }

  private static byte[] checked(byte[] key) {
    if (key.length == 0) {
      throw RequestException.invalid("Key may not be empty");
    }
    checkLength(key.length);
    return key;
  }

  public static void checkLength(long length) {
    if (length > MAX_LENGTH) {
      throw RequestException.invalid(
          "Key length of " + length + " is longer than maximum of " + MAX_LENGTH);
    }
  }

  /** Stores the component with an index in {@code out}. */
  public static void component(byte[] key, int index, int count, ValueSlot out) {
    if (count == 1) {
      out.set(key, 0, key.length);
      return;
    }
    int at = 0;
    for (int i = 0; i < index; i++) {
      at += 2 + BigEndian.readUnsignedShort(key, at) + 1;
    }
    out.set(key, at + 2, BigEndian.readUnsignedShort(key, at));
  }
}
