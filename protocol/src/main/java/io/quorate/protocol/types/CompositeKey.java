package io.quorate.protocol.types;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes partition keys in the form that drivers hash: a single component as it is;
 * several components each as {@code length u16 | bytes | 0}.
 */
public final class CompositeKey {
  private CompositeKey() {}

  public static byte[] encode(List<byte[]> components) {
    if (components.size() == 1) {
      return components.get(0);
    }
    ByteSink key = new ByteSink(64);
    for (byte[] component : components) {
      key.writeShort(component.length);
      key.write(component);
      key.writeByte(0);
    }
    return key.toByteArray();
  }

  /**
   * Returns the components of a key. If the end of the key is missing, the last component is
   * incomplete, and those behind it are missing.
   */
  public static List<byte[]> decode(byte[] key, int count) {
    if (count == 1) {
      return List.of(key);
    }
    List<byte[]> components = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(key);
    while (components.size() < count && in.remaining() > Short.BYTES) {
      byte[] component = new byte[Math.min(Short.toUnsignedInt(in.getShort()), in.remaining())];
      in.get(component);
      components.add(component);
      if (in.hasRemaining()) {
        in.get(); // the end of the component
      }
    }
    return components;
  }
}
