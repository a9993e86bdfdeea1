package io.quorate.environment.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, the end of a compaction delays reads, or destroys the files of a snapshot. */
class GradualDeletionTest {
  private static final int FILE_BYTES = 3 * GradualDeletion.STEP_BYTES + 5;

  @TempDir Path directory;

  private final List<Runnable> waiting = new ArrayList<>();
  private final GradualDeletion deletion = new GradualDeletion(waiting::add);
  private Path table;

  @BeforeEach
  void writeTable() throws IOException {
    assumeThat(Path.of("/proc/self/fd")).as("needs Linux").exists();
    table = Files.write(directory.resolve("table"), new byte[FILE_BYTES]);
  }

  @Test
  void theNameGoesAtOnceAndTheSpaceLater() throws IOException {
    try (FileChannel observer = FileChannel.open(table)) {
      deletion.delete(table);
      assertThat(table).doesNotExist();
      assertThat(observer.size()).isEqualTo(FILE_BYTES);

      waiting.forEach(Runnable::run);
      assertThat(observer.size()).isEqualTo(GradualDeletion.STEP_BYTES);
    }
  }

  @Test
  void aHardLinkKeepsItsContent() throws IOException {
    Path snapshot = Files.createLink(directory.resolve("snapshot"), table);
    deletion.delete(table);
    waiting.forEach(Runnable::run);
    assertThat(snapshot).hasSize(FILE_BYTES);
  }

  @Test
  void theTargetOfASymbolicLinkKeepsItsContent() throws IOException {
    deletion.delete(Files.createSymbolicLink(directory.resolve("link"), table));
    waiting.forEach(Runnable::run);
    assertThat(table).hasSize(FILE_BYTES);
  }

  @Test
  void spaceIsFreedAtOnceIfLittleIsFree() throws IOException {
    try (RandomAccessFile sparse = new RandomAccessFile(table.toFile(), "rw")) {
      sparse.setLength(Files.getFileStore(table).getUsableSpace() / 2);
    }
    deletion.delete(table);
    assertThat(table).doesNotExist();
    assertThat(waiting).isEmpty();
  }
}
