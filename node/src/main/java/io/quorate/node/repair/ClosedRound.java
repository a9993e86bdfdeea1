package io.quorate.node.repair;

import io.quorate.environment.CheckedFile;
import io.quorate.environment.FileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The last repair round that this node has closed, in {@code data/ROUND}.
 *
 * <pre>
 * body := number of the round i64 | is clean u8
 * </pre>
 *
 * @param number the round; 0 if there was none
 * @param isClean whether the node was stopped properly, and no other node lacked writes that this
 *     node had coordinated
 */
public record ClosedRound(long number, boolean isClean) {
  private static final String FILE_NAME = "ROUND";
  private static final CheckedFile FORMAT =
      new CheckedFile("the last repair round", 0x5152_4E44, 1);

  private static final ClosedRound NONE = new ClosedRound(0, false);

  /**
   * The state of a node at its first start. It has coordinated no writes that others could lack.
   */
  public static final ClosedRound OF_NEW_NODE = new ClosedRound(0, true);

  /** Reads the file in a data directory. */
  public static ClosedRound load(FileSystem files, Path directory) throws IOException {
    Path path = directory.resolve(FILE_NAME);
    if (!files.exists(path)) {
      return NONE;
    }
    ByteBuffer in = FORMAT.read(files, path);
    return new ClosedRound(in.getLong(), in.get() == 1);
  }

  /** Replaces the file. */
  public void store(FileSystem files, Path directory) throws IOException {
    ByteBuffer out = ByteBuffer.allocate(9);
    out.putLong(number).put((byte) (isClean ? 1 : 0));
    FORMAT.write(files, directory.resolve(FILE_NAME), out.flip());
  }

  /** Returns the same round with another value of {@link #isClean}. */
  public ClosedRound clean(boolean clean) {
    return new ClosedRound(number, clean);
  }
}
