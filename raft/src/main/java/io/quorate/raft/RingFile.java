package io.quorate.raft;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.environment.CheckedFile;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The file that names the ring of a member, and thereby the directory of its log. The log of ring 0
 * is in the member's directory itself. Each later ring has a subdirectory. The logs of superseded
 * rings are kept, so that lost changes can be examined.
 *
 * <pre>
 * directory   ring                         the current ring; replaced as a whole; none: ring 0
 *             snapshot, log-*.raft         of ring 0
 *             ring-0001-NONCE/             of ring 1: a snapshot and segments of its own
 *
 * ring        a CheckedFile, whose body is: u16 0 | ring, drawn at Ring
 * </pre>
 */
final class RingFile {
  private static final CheckedFile FORMAT = new CheckedFile("the name of a ring", 0x5152_4652, 1);

  private RingFile() {}

  private static Path path(Path directory) {
    return directory.resolve("ring");
  }

  /** The directory of a ring's log. */
  static Path logDirectory(Path directory, Ring ring) {
    return ring.number() == 0
        ? directory
        : directory.resolve(
            String.format(Locale.ROOT, "ring-%04d-%016x", ring.number(), ring.nonce()));
  }

  static Ring read(FileSystem files, Path directory) throws IOException {
    Path path = path(directory);
    if (!files.exists(path)) {
      return Ring.FIRST;
    }
    ByteBuffer body = FORMAT.read(files, path);
    try {
      body.getShort();
      return Ring.read(body);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new CorruptFileException(path, String.valueOf(e.getMessage()));
    }
  }

  /** Writes the file. The member belongs to the ring exactly when this method has returned. */
  static void write(FileSystem files, Path directory, Ring ring) throws IOException {
    ByteBuf out = Unpooled.buffer(128);
    ring.write(out.writeShort(0));
    FORMAT.write(files, path(directory), out.nioBuffer());
  }
}
