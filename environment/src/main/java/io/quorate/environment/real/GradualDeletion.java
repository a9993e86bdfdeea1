package io.quorate.environment.real;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the space of large files in small steps. A file system that discards the blocks of a whole
 * file at once can delay all reads of its disk, for up to a second for each gigabyte.
 *
 * <p>The name is deleted at once, but the file stays open, and a thread truncates it step by step.
 * If the process ends before, the operating system frees the rest. Safe for concurrent use.
 */
final class GradualDeletion {
  private static final Logger LOG = LoggerFactory.getLogger(GradualDeletion.class);

  static final int STEP_BYTES = 1 << 20;

  /** The pause after a step, as a multiple of the time that the step took. */
  private static final int PAUSE_FACTOR = 3;

  /** The files that wait take at most one part in so many of the free space. */
  private static final int FREE_SPACE_PARTS = 16;

  private final Executor thread;
  private final AtomicLong waitingBytes = new AtomicLong();

  GradualDeletion(Executor thread) {
    this.thread = thread;
  }

  /** See {@link io.quorate.environment.FileSystem#deleteGradually}. */
  void delete(Path path) throws IOException {
    long size = Files.size(path);
    boolean mayWait =
        size > STEP_BYTES
            && waitingBytes.get() + size < path.toFile().getUsableSpace() / FREE_SPACE_PARTS;
    LinuxFile file = mayWait ? LinuxFile.open(path) : null;
    if (file == null) {
      Files.delete(path);
      return;
    }
    try {
      Files.delete(path);
    } catch (IOException e) {
      file.close();
      throw e;
    }
    waitingBytes.addAndGet(size);
    thread.execute(() -> {
      try {
        shrink(file.name());
      } catch (IOException e) {
        LOG.debug("the space of {} is freed at once: {}", path, e.toString());
      } finally {
        file.close();
        waitingBytes.addAndGet(-size);
      }
    });
  }

  private static void shrink(Path deleted) throws IOException {
    // A snapshot may have a hard link to the file. A file without any name cannot get a new one.
    if ((int) Files.getAttribute(deleted, "unix:nlink") > 0) {
      return;
    }
    try (FileChannel file = FileChannel.open(deleted, StandardOpenOption.WRITE)) {
      for (long size = file.size() / STEP_BYTES * STEP_BYTES; size > 0; size -= STEP_BYTES) {
        long begunNanos = System.nanoTime();
        file.truncate(size);
        LockSupport.parkNanos(PAUSE_FACTOR * (System.nanoTime() - begunNanos));
      }
    }
  }
}
