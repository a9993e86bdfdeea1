package io.quorate.hintedhandoff;

import io.quorate.fuzz.Checksums;
import io.quorate.fuzz.FileFuzzing;
import io.quorate.fuzz.Inputs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/** A file of hints after a restart. The node that receives a hint parses its mutation. */
public final class HintFuzzing {
  private static final Path PATH = Path.of("/hints/file");

  private HintFuzzing() {}

  public static void parse(byte[] input) throws IOException {
    byte[] file = Checksums.repair(input);
    UUID target = new UUID(Inputs.longAt(file, 8), Inputs.longAt(file, 16));
    HintFile.recover(FileFuzzing.diskWith(PATH, file), PATH, target, 1, 0)
        .read(HintFile.HEADER_BYTES, 64);
  }
}
