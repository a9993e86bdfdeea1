package io.quorate.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.environment.simulated.PowerLoss;
import io.quorate.environment.simulated.SimulatedFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** If this breaks, a node that lost power starts with a wrong list of its files, or with none. */
class CheckedFileTest {
  private static final Path FILE = Path.of("/data/MANIFEST");
  private static final CheckedFile FORMAT = new CheckedFile("a list", 0x5154_5354, 2);

  private static SimulatedFileSystem disk(long seed) throws IOException {
    SimulatedFileSystem disk =
        new SimulatedFileSystem(new SplittableRandom(seed)::nextLong, "host");
    disk.createDirectories(Path.of("/data"));
    return disk;
  }

  private static ByteBuffer body(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String read(FileSystem disk) throws IOException {
    return StandardCharsets.UTF_8.decode(FORMAT.read(disk, FILE)).toString();
  }

  private static void put(SimulatedFileSystem disk, byte[] bytes) throws IOException {
    disk.replace(FILE, bytes);
  }

  /** These bytes must stay readable: they are on the disks of nodes. */
  @Test
  void theFormatDoesNotChange() throws IOException {
    SimulatedFileSystem disk = disk(1);
    put(disk, HexFormat.of().parseHex("51545354" + "0002" + "6f6c64" + "56d4018b"));
    assertThat(read(disk)).isEqualTo("old");
  }

  @Test
  void aPowerLossAtAnyStepLeavesTheOldContentOrTheNew() throws IOException {
    Set<String> found = new TreeSet<>();
    for (long operation = 1; operation < 12; operation++) {
      for (long seed = 0; seed < 20; seed++) {
        SimulatedFileSystem disk = disk(seed);
        FORMAT.write(disk, FILE, body("old"));
        disk.losePowerAt(operation);
        try {
          FORMAT.write(disk, FILE, body("new"));
          disk.losePower();
        } catch (PowerLoss expected) {
          assertThat(expected).hasMessageContaining("power loss");
        }
        found.add(read(disk));
        FORMAT.write(disk, FILE, body("next")); // what the interrupted write left is no obstacle
        assertThat(read(disk)).isEqualTo("next");
      }
    }
    assertThat(found).containsExactly("new", "old");
  }

  @Test
  void aFileThatWasCutOffIsDamaged() throws IOException {
    byte[] whole = FORMAT.encode(body("content"));
    for (int length = 0; length < whole.length; length++) {
      SimulatedFileSystem disk = disk(length);
      put(disk, whole);
      disk.cutOff(FILE, length);
      assertThatThrownBy(() -> read(disk))
          .as("%d bytes", length)
          .isInstanceOf(CorruptFileException.class);
    }
  }

  @Test
  void aFileWithAFlippedBitIsDamaged() throws IOException {
    SimulatedFileSystem disk = disk(1);
    FORMAT.write(disk, FILE, body("content"));
    for (long bit = 0; bit < 8 * disk.size(FILE); bit++) {
      disk.flipBit(FILE, bit);
      assertThatThrownBy(() -> read(disk))
          .as("bit %d", bit)
          .isInstanceOf(CorruptFileException.class);
      disk.flipBit(FILE, bit);
    }
    assertThat(read(disk)).isEqualTo("content");
  }

  /** It is not damaged: a node must not put it aside, and the release that wrote it can read it. */
  @Test
  void aFileOfAnotherVersionIsRefusedButNotDamaged() throws IOException {
    SimulatedFileSystem disk = disk(1);
    for (int version : new int[] {1, 4, 0xFFFF}) {
      new CheckedFile("a list", FORMAT.magic(), version).write(disk, FILE, body("x"));
      assertThatThrownBy(() -> read(disk))
          .isExactlyInstanceOf(OtherVersionException.class)
          .hasMessage(
              "/data/MANIFEST was written by %s version of Quorate, and only that version can read it (format %d, not 2)",
              version < 2 ? "an earlier" : "a later", version);
    }
  }

  @Test
  void aFileWithAnotherContentIsRefused() throws IOException {
    SimulatedFileSystem disk = disk(1);
    new CheckedFile("a map", 7, 3).write(disk, FILE, body("x"));
    assertThatThrownBy(() -> read(disk))
        .isInstanceOf(CorruptFileException.class)
        .hasMessageContaining("it is not a list");
  }
}
