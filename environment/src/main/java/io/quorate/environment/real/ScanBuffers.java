package io.quorate.environment.real;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps scans out of the page cache, while the open files are too large for it. A scan would
 * otherwise push out the pages that are read often. Safe for concurrent use.
 *
 * <p>Scans read chunks of files by direct I/O into a few buffers, which replace the read-ahead of
 * the operating system. The buffers belong to no scan. So the next page of a query finds the chunks
 * at which the last page has ended, in each of its SSTables. The buffer that was not used for the
 * longest time gets the next chunk.
 */
final class ScanBuffers {
  static final int CHUNK_BYTES = 256 << 10;

  private static final int LEAST_BUFFERS = 32;

  /** A large node merges hundreds of files at once. The JVM limits such buffers by its heap. */
  private static final int MOST_BUFFERS =
      (int) Math.max(256, Runtime.getRuntime().maxMemory() / 32 / CHUNK_BYTES);

  /** The buffers take one part in so many of the memory. */
  private static final int MEMORY_PARTS = 32;

  private record Chunk(LinuxFile file, long position) {}

  /** Guarded by its own lock, which is held during a read of the disk. */
  private static final class Buffer {
    private final LinuxFile.Target target = new LinuxFile.Target(CHUNK_BYTES);
    private @Nullable Chunk content;
    private int length;

    synchronized int read(Chunk chunk, int offset, ByteBuffer to) {
      if (!chunk.equals(content)) {
        length = chunk.file().readDirect(target, chunk.position());
        content = chunk;
      }
      int count = Math.clamp(length - offset, 0, to.remaining());
      to.put(target.bytes.asSlice(offset, count).asByteBuffer());
      return count;
    }
  }

  private final long memoryBytes;
  private final int mostBuffers;
  private final AtomicLong openBytes = new AtomicLong();

  /** In the order of their last use. Guarded by this. */
  private final LinkedHashMap<Chunk, Buffer> buffers = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * @param memoryBytes the memory in which files can be cached
   */
  ScanBuffers(long memoryBytes) {
    this.memoryBytes = memoryBytes;
    this.mostBuffers =
        Math.clamp(memoryBytes / MEMORY_PARTS / CHUNK_BYTES, LEAST_BUFFERS, MOST_BUFFERS);
  }

  /** Counts the size of a file that was opened for reading; negative when it was closed. */
  void countOpen(long bytes) {
    openBytes.addAndGet(bytes);
  }

  /**
   * Reads bytes of a file that does not change.
   *
   * @return their number. It is 0 if an ordinary read has to do the work: while the files fit into
   *     memory, at the end of the file, and after an error
   */
  int read(LinuxFile file, ByteBuffer target, long position) {
    if (openBytes.get() <= memoryBytes) {
      return 0;
    }
    int offset = (int) (position % CHUNK_BYTES);
    Chunk chunk = new Chunk(file, position - offset);
    return bufferFor(chunk).read(chunk, offset, target);
  }

  private synchronized Buffer bufferFor(Chunk chunk) {
    Buffer buffer = buffers.get(chunk);
    if (buffer == null) {
      buffer = buffers.size() < mostBuffers ? new Buffer() : buffers.pollFirstEntry().getValue();
      buffers.put(chunk, buffer);
    }
    return buffer;
  }
}
