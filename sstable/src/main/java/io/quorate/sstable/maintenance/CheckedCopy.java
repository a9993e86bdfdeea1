package io.quorate.sstable.maintenance;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads whole files to verify them against a manifest, and copies valid files. Belongs to one task
 * and runs on a background thread.
 */
final class CheckedCopy {
  private static final int READ_BYTES = 1 << 20;

  private final FileSystem files;
  private final @Nullable StorageTask task;
  private final ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);

  /**
   * @param task counts the bytes read and can be cancelled; null when there is no task
   */
  CheckedCopy(FileSystem files, @Nullable StorageTask task) {
    this.files = files;
    this.task = task;
  }

  /** Counts bytes that were read or skipped. Fails when the task was cancelled. */
  void advance(long bytes) throws IOException {
    if (task != null) {
      task.advance(bytes);
      task.failIfCancelled();
    }
  }

  /** The CRC-32C of a whole file. */
  int crc(Path path) throws IOException {
    return read(path, null);
  }

  /** A description of the damage of a file; null when it is valid. */
  @Nullable String problem(Path path, SnapshotManifest.DataFile expected) throws IOException {
    if (!files.exists(path)) {
      advance(expected.bytes());
      return "it is missing";
    }
    long size = files.size(path);
    if (size != expected.bytes()) {
      advance(expected.bytes());
      return "it has " + size + " bytes instead of " + expected.bytes();
    }
    return crc(path) == expected.crc() ? null : "its checksum is wrong";
  }

  /**
   * Copies a file durably. It gets its name only when the copied bytes have the expected checksum.
   */
  void copy(Path from, Path to, SnapshotManifest.DataFile expected) throws IOException {
    Path staged = to.resolveSibling(to.getFileName() + ".tmp");
    if (files.exists(staged)) {
      files.delete(staged);
    }
    try (StoredFile out = files.open(staged, FileSystem.Mode.CREATE)) {
      if (read(from, out) != expected.crc() || out.size() != expected.bytes()) {
        throw new CorruptFileException(from, "its checksum is wrong");
      }
      out.sync();
    } catch (IOException e) {
      discard(staged, e);
      throw e;
    }
    files.rename(staged, to);
    files.syncDirectory(Objects.requireNonNull(to.getParent(), "a file has a directory"));
  }

  private void discard(Path staged, IOException cause) {
    try {
      files.delete(staged);
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  private int read(Path path, @Nullable StoredFile copy) throws IOException {
    CRC32C crc = new CRC32C();
    try (StoredFile file = files.open(path, FileSystem.Mode.READ)) {
      long position = 0;
      while (true) {
        buffer.clear();
        int count = file.read(buffer, position);
        if (count < 0) {
          return (int) crc.getValue();
        }
        crc.update(buffer.flip().duplicate());
        if (copy != null) {
          copy.write(buffer, position);
        }
        position += count;
        advance(count);
      }
    }
  }
}
