package io.quorate.metadata.codec;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;

/** The bytes that a {@link Codec} reads. Not thread-safe. */
final class MetadataInput extends DataInputStream {
  /** Far more than CQL allows. Malformed bytes must not overflow the stack. */
  private static final int MAX_DEPTH = 256;

  private int depth;

  MetadataInput(byte[] bytes) {
    super(new ByteArrayInputStream(bytes));
  }

  /** Moves into the next section if it has this tag. Returns whether it has. */
  boolean beginSection(int tag) throws IOException {
    mark(1);
    if (readUnsignedByte() == tag) {
      return true;
    }
    reset();
    return false;
  }

  /** Reads a value that may contain a value of its own type. */
  <T> T readNested(Codec<T> codec) throws IOException {
    if (++depth > MAX_DEPTH) {
      throw new IOException("a value is nested too deeply");
    }
    T value = codec.read(this);
    depth--;
    return value;
  }

  /** Returns the error for a tag, code or name that this release does not know. */
  static IOException unknown(String part) {
    return new IOException(part + " is unknown; a later release may have written it");
  }
}
