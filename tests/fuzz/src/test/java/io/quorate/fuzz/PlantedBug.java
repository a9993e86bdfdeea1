package io.quorate.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.environment.CheckedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * A parser that trusts a length. The bug is behind a checksum and a tag of 64 bits, so a fuzzer
 * finds it only if it repairs checksums and sees the comparisons of the code.
 */
final class PlantedBug {
  private static final CheckedFile FORMAT = new CheckedFile("a planted bug", 1, 1);
  private static final int BODY_BYTES = 12;

  private PlantedBug() {}

  static List<byte[]> seeds() {
    return List.of(Checksums.mark(FORMAT.encode(ByteBuffer.wrap("an input 123".getBytes(UTF_8)))));
  }

  static void parse(byte[] input) throws IOException {
    ByteBuffer body = FORMAT.decode(Checksums.repair(input), Path.of("planted"));
    if (body.remaining() >= BODY_BYTES && body.getLong() == 0x1F2E_3D4C_5B6A_7988L) {
      body.get(new byte[body.getChar()]);
    }
  }
}
