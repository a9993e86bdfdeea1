package io.quorate.sstable.snapshot;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.Pacer;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads whole files to verify them against a manifest, and copies valid files. Belongs to one task
 * and blocks. Safe for concurrent use.
 *
 * @param task counts the bytes read and can be cancelled; null when there is no task
 */
record CheckedCopy(FileSystem files, Pacer pacer, @Nullable StorageTask task) {
  private static final int READ_BYTES = 1 << 20;

  /** Counts bytes that were read or skipped. Fails when the task was cancelled. */
  void advance(long bytes) throws IOException {
    if (task != null) {
      task.advance(bytes);
      task.failIfCancelled();
    }
  }

  /** Opens a file or an object. */
  interface Source {
    StoredFile open() throws IOException;
  }

  Source file(Path path) {
    return () -> files.open(path, FileSystem.Mode.READ).forScans();
  }

  /** The CRC-32C of a whole file. */
  int crc(Path path) throws IOException {
    try (StoredFile file = file(path).open()) {
      return read(file, null);
    }
  }

  /** A description of the damage of a file; null when it is valid. */
  @Nullable String problem(Source source, SnapshotManifest.DataFile expected) throws IOException {
    try (StoredFile file = source.open()) {
      if (file.size() != expected.bytes()) {
        advance(expected.bytes());
        return "it has " + file.size() + " bytes instead of " + expected.bytes();
      }
      return read(file, null) == expected.crc() ? null : "its checksum is wrong";
    } catch (NoSuchFileException absent) {
      advance(expected.bytes());
      return "it is missing";
    }
  }

  /** Stores a file as an object, which appears only if the bytes have the expected checksum. */
  void upload(Path from, ObjectStore store, String key, SnapshotManifest.DataFile expected)
      throws IOException {
    try (StoredFile out = store.upload(key, expected.bytes())) {
      transfer(file(from), from, out, expected);
    }
  }

  /**
   * Copies an object to a file, durably. It gets its name only when the copied bytes have the
   * expected checksum.
   */
  void download(ObjectStore store, String key, Path to, SnapshotManifest.DataFile expected)
      throws IOException {
    Path staged = to.resolveSibling(to.getFileName() + ".tmp");
    files.deleteIfExists(staged);
    try (StoredFile out = files.open(staged, FileSystem.Mode.CREATE)) {
      transfer(() -> store.open(key), Path.of(store.describe(key)), out, expected);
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

  private void transfer(
      Source source, Path name, StoredFile out, SnapshotManifest.DataFile expected)
      throws IOException {
    try (StoredFile in = source.open()) {
      if (read(in, out) != expected.crc() || out.size() != expected.bytes()) {
        throw new CorruptFileException(name, "its checksum is wrong");
      }
    }
    out.sync();
  }

  private int read(StoredFile file, @Nullable StoredFile copy) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(Math.clamp(file.size(), 1, READ_BYTES));
    CRC32C crc = new CRC32C();
    Runnable pace = pacer.beginBlocking();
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
      pace.run();
    }
  }
}
