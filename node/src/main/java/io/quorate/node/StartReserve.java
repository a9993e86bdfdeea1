package io.quorate.node;

import io.quorate.environment.DiskFullException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The file {@code data/RESERVE}, which keeps disk space for the next start. Each start replaces a
 * few small files, and needs space for both versions of one of them. On a full disk it takes this
 * space from the reserve, and returns it before the storage engine can use it.
 */
final class StartReserve {
  private static final String FILE_NAME = "RESERVE";
  private static final int BYTES = 256 << 10;

  private StartReserve() {}

  /** Deletes the reserve if the disk is full. */
  static void release(FileSystem files, Path directory) throws IOException {
    Path path = directory.resolve(FILE_NAME);
    if (files.exists(path) && files.usableBytes(directory) < BYTES) {
      files.delete(path);
      files.syncDirectory(directory);
    }
  }

  /** Creates the reserve, or as much of it as the disk has space for. */
  static void keep(FileSystem files, Path directory) throws IOException {
    Path path = directory.resolve(FILE_NAME);
    boolean exists = files.exists(path);
    if (exists && files.size(path) >= BYTES) {
      return;
    }
    try (StoredFile file =
        files.open(path, exists ? FileSystem.Mode.READ_WRITE : FileSystem.Mode.CREATE)) {
      file.write(ByteBuffer.allocate(BYTES), 0);
      file.sync();
      files.syncDirectory(directory);
    } catch (DiskFullException e) {
      // The node serves reads on a full disk. The next start completes the reserve.
    }
  }
}
