package io.quorate.feed;

import io.quorate.fuzz.Checksums;
import io.quorate.fuzz.FileFuzzing;
import java.io.IOException;
import java.nio.file.Path;

/** The file {@code data/FEED}. A node that finds it damaged begins with a new one. */
public final class FeedStateFuzzing {
  private static final Path PATH = Path.of("/data/FEED");

  private FeedStateFuzzing() {}

  public static void parse(byte[] input) throws IOException {
    if (FeedState.load(FileFuzzing.diskWith(PATH, Checksums.repair(input)), PATH) == null) {
      throw new IOException("the file is damaged");
    }
  }
}
