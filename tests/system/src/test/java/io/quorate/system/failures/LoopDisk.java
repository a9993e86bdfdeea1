package io.quorate.system.failures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** An ext4 file system in a file. Skips the test without the right to mount it. */
record LoopDisk(Path path) implements AutoCloseable {
  static LoopDisk mount(Path directory, long bytes) throws IOException {
    String image = directory.resolve("image").toString();
    try (RandomAccessFile file = new RandomAccessFile(image, "rw")) {
      file.setLength(bytes);
    }
    Path point = Files.createDirectories(directory.resolve("disk"));
    if (run("mkfs.ext4", "-q", "-m", "0", image) != 0
        || run("mount", "-o", "loop", image, point.toString()) != 0) {
      abort("needs root, to mount a file system");
    }
    return new LoopDisk(point);
  }

  /** Each write to a frozen disk blocks, and its process cannot be killed. */
  void setFrozen(boolean isFrozen) throws IOException {
    assertThat(run("fsfreeze", isFrozen ? "--freeze" : "--unfreeze", path.toString())).isZero();
  }

  @Override
  public void close() throws IOException {
    assertThat(run("umount", path.toString())).isZero();
  }

  private static int run(String... command) throws IOException {
    return new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue();
  }
}
