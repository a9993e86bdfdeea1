package io.quorate.environment;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The checksum of Quorate's files and messages: CRC-32C (RFC 3720, appendix B.4). */
public final class Crc32c {
  private Crc32c() {}

  public static int of(byte[] bytes) {
    return of(bytes, 0, bytes.length);
  }

  public static int of(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  /** Returns the checksum of the remaining bytes, and consumes them. */
  public static int of(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
