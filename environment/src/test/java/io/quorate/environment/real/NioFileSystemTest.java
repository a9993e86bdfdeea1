package io.quorate.environment.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.quorate.environment.DiskFullException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.Mode;
import io.quorate.environment.FileSystem.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, errors do not name their file, or the commit log has other bytes than were
 * written.
 */
class NioFileSystemTest {

  @Test
  void aFullDiskErrorNamesTheFile() throws IOException {
    Path full = Path.of("/dev/full");
    assumeThat(full).as("needs Linux").exists();
    try (StoredFile file = new NioFileSystem().open(full, Mode.READ_WRITE)) {
      assertThatThrownBy(() -> file.write(ByteBuffer.allocate(10), 0))
          .isInstanceOf(DiskFullException.class)
          .hasMessageStartingWith("/dev/full: ");
    }
  }

  @Test
  @Tag("ci")
  void aFullDiskIsRecognisedInGerman(@TempDir Path locales) throws Exception {
    String compile = "localedef -i de_DE -f UTF-8 " + locales.resolve("de_DE.UTF-8");
    assumeThat(new ProcessBuilder("sh", "-c", compile).start().waitFor())
        .as("needs locales")
        .isZero();
    ProcessBuilder java =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-cp",
            System.getProperty("java.class.path"),
            FullDisk.class.getName());
    java.environment()
        .putAll(Map.of("LOCPATH", locales.toString(), "LC_ALL", "de_DE.UTF-8", "LANGUAGE", "de"));

    assertThat(java.redirectErrorStream(true).start().getInputStream())
        .asString(StandardCharsets.UTF_8)
        .contains("DiskFullException: /dev/full: Auf dem Gerät");
  }

  /** A process that ends with the error of a full disk. */
  static final class FullDisk {
    static void main() throws IOException {
      new NioFileSystem()
          .open(Path.of("/dev/full"), Mode.READ_WRITE)
          .write(ByteBuffer.allocate(10), 0);
    }
  }

  @Test
  void anErrorNamesTheFile() throws IOException {
    Path broken = Path.of("/proc/self/mem");
    assumeThat(broken).as("needs Linux").exists();
    try (StoredFile file = new NioFileSystem().open(broken, Mode.READ)) {
      // No memory is mapped at the first page.
      assertThatThrownBy(() -> file.readFully(ByteBuffer.allocate(10), 0))
          .hasMessageStartingWith("/proc/self/mem: ");
    }
  }

  @Test
  @Tag("ci")
  void bytesInThePageCacheAreReadWithoutWaiting(@TempDir Path directory) throws IOException {
    NioFileSystem files = new NioFileSystem();
    Path path = directory.resolve("table");
    byte[] content = new byte[300_000];
    new Random(1).nextBytes(content);
    try (StoredFile file = files.open(path, Mode.CREATE)) {
      file.write(ByteBuffer.wrap(content), 0);
    }
    try (StoredFile file = files.open(path, Mode.READ)) {
      byte[] target = new byte[5_000];
      boolean isRead = file.readCached(target, 5_000, 70_000);
      if (!Set.of("ext4", "xfs").contains(Files.getFileStore(path).type())) {
        assumeThat(isRead).as("needs ext4 or XFS").isTrue();
      }
      assertThat(isRead).isTrue();
      assertThat(target).isEqualTo(Arrays.copyOfRange(content, 70_000, 75_000));
      assertThat(file.readCached(target, 5_000, 296_000)).as("the file ends within").isFalse();
      assertThat(file.readCached(new byte[290_000], 290_000, 0)).as("too large").isFalse();
    }
  }

  @Test
  void directWritesAreVisibleToOrdinaryReads(@TempDir Path directory) throws IOException {
    NioFileSystem files = new NioFileSystem();
    Path path = directory.resolve("log");
    int block = FileSystem.BLOCK_BYTES;
    try (StoredFile file = files.open(path, Mode.CREATE)) {
      file.preallocate(8L * block);
    }
    // The last block of a log is rewritten when more records follow.
    ByteBuffer aligned = ByteBuffer.allocateDirect(3 * block).alignedSlice(block);
    try (StoredFile file = files.open(path, Mode.DIRECT)) {
      for (int round = 1; round <= 3; round++) {
        aligned.clear().limit(round < 3 ? block : 2 * block).put(round, (byte) round);
        file.write(aligned, 2L * block);
        file.sync();
      }
      assertThat(file.size()).isEqualTo(8L * block);
    }
    byte[] bytes = files.readAll(path);
    assertThat(Arrays.copyOfRange(bytes, 2 * block, 2 * block + 5)).containsExactly(0, 1, 2, 3, 0);
  }

  @Test
  void spaceIsReservedBetweenAnyTwoSizes(@TempDir Path directory) throws IOException {
    NioFileSystem files = new NioFileSystem();
    byte[] head = {1, 2, 3};
    for (int size : new int[] {3, 100, 4_096, 5_000, 8_192, (2 << 20) + 1}) {
      Path path = directory.resolve("log" + size);
      try (StoredFile file = files.createLog(path)) {
        file.write(ByteBuffer.wrap(head), 0);
        file.preallocate(size);
      }
      assertThat(files.readAll(path)).isEqualTo(Arrays.copyOf(head, size));
    }
  }
}
