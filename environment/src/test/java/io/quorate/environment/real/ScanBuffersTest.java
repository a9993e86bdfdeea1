package io.quorate.environment.real;

import static io.quorate.environment.real.ScanBuffers.CHUNK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.Mode;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.encrypted.EncryptedFiles;
import io.quorate.environment.encrypted.MasterKeys;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a scan reads wrong bytes, or pushes hot rows out of the page cache. */
class ScanBuffersTest {
  private static final int FILE_BYTES = 40 * CHUNK_BYTES;

  @TempDir Path directory;

  private final byte[] content = new byte[FILE_BYTES];

  ScanBuffersTest() {
    new Random(1).nextBytes(content);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("ci")
  void aScanFillsThePageCacheOnlyWhileTheOpenFilesFit(boolean isEncrypted) throws IOException {
    assumeThat(Files.getFileStore(directory).type())
        .as("needs ext4 or XFS")
        .isIn(Set.of("ext4", "xfs"));
    NioFileSystem disk = new NioFileSystem(() -> {}, FILE_BYTES * 3 / 2);
    MasterKeys keys = MasterKeys.parse("test", "A".repeat(43) + "=");
    FileSystem files = isEncrypted ? new EncryptedFiles(disk, new Random(1)::nextLong, keys) : disk;
    Path path = directory.resolve("table");
    try (StoredFile file = files.open(path, Mode.CREATE)) {
      file.write(ByteBuffer.wrap(content), 0);
      file.sync();
    }
    // A direct write removes its pages from the page cache.
    ByteBuffer stored = disk.blocks(FILE_BYTES).put(disk.readAll(path), 0, FILE_BYTES).flip();
    try (StoredFile file = disk.open(path, Mode.DIRECT)) {
      file.write(stored, 0);
    }

    try (StoredFile file = files.open(path, Mode.READ)) {
      try (StoredFile _ = files.open(path, Mode.READ)) {
        assertReads(file.forScans(), 0, FILE_BYTES);
        assertThat(isInPageCache(path)).as("the file is open twice").isFalse();
      }
      assertReads(file.forScans(), 0, FILE_BYTES);
      assertThat(isInPageCache(path)).as("the file is open once").isTrue();
    }
  }

  private static boolean isInPageCache(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path);
        Arena arena = Arena.ofConfined()) {
      return channel.map(FileChannel.MapMode.READ_ONLY, FILE_BYTES / 2, 1, arena).isLoaded();
    }
  }

  /** The file has more chunks than there are buffers, so the threads take them from each other. */
  @Test
  void concurrentScansReadTheBytesOfTheFile() throws IOException {
    NioFileSystem files = new NioFileSystem(() -> {}, 0);
    int size = FILE_BYTES - 1_234;
    Path path = Files.write(directory.resolve("table"), Arrays.copyOf(content, size));
    try (StoredFile file = files.open(path, Mode.READ).forScans()) {
      Files.delete(path);
      Files.write(path, new byte[CHUNK_BYTES]); // another file gets the name
      IntStream.range(0, 400)
          .parallel()
          .forEach(seed -> {
            int start = new Random(seed).nextInt(size);
            assertReads(file, start, Math.min(size - start, 1 + seed * 1_000));
          });
      assertReads(file, size - 10, 10);
      assertThat(file.read(ByteBuffer.allocate(1), size)).isEqualTo(-1);
    }
  }

  private void assertReads(StoredFile file, int start, int length) {
    ByteBuffer read = ByteBuffer.allocate(length);
    assertThatCode(() -> file.readFully(read, start)).doesNotThrowAnyException();
    assertThat(read.flip().mismatch(ByteBuffer.wrap(content, start, length))).isEqualTo(-1);
  }
}
